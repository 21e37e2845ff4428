apiVersion: cert-manager.io/v1
kind: ClusterIssuer
metadata:
  name: nexusd-ca
spec:
  ca:
    secretName: nexusd-ca
---
# By itself, a ClusterIssuer signs any name for any namespace, also that of a server.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: nexusd-sidecar-names
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [cert-manager.io]
        apiVersions: ["*"]
        operations: [CREATE, UPDATE]
        resources: [certificates]
      # Their specification cannot be changed.
      - apiGroups: [cert-manager.io]
        apiVersions: ["*"]
        operations: [CREATE]
        resources: [certificaterequests]
  matchConditions:
    - name: of-the-mesh
      expression: object.spec.issuerRef.name == 'nexusd-ca' && object.spec.issuerRef.?kind.orValue('') == 'ClusterIssuer'
    - name: of-a-team
      expression: request.namespace != 'nexusd'
  variables:
    - name: isRequest
      expression: request.resource.resource == 'certificaterequests'
    - name: own
      expression: "'spiffe://nexusd.local/default/sidecar/' + request.namespace"
  validations:
    # The names in a request are encoded, so a policy cannot read them. Only the controller derives them from a Certificate. Other programs
    # in its namespace, such as csi-driver, request whatever a pod states. Change the account if your installation has another.
    - expression: "!variables.isRequest || request.userInfo.username == 'system:serviceaccount:cert-manager:cert-manager'"
      message: only cert-manager may send requests to nexusd-ca, as the service account cert-manager/cert-manager; create a Certificate
    - expression: variables.isRequest || object.spec.?uris.orValue([]) == [variables.own]
      messageExpression: "'spec.uris must be [' + variables.own + ']'"
    - expression: >-
        variables.isRequest || (object.spec.?commonName.orValue('') == 'nexusd-sidecar' && !object.spec.?isCA.orValue(false)
        && !has(object.spec.dnsNames) && !has(object.spec.ipAddresses) && !has(object.spec.literalSubject))
      message: a sidecar certificate has the commonName nexusd-sidecar, and no dnsNames, ipAddresses, literalSubject or isCA
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: nexusd-sidecar-names
spec:
  policyName: nexusd-sidecar-names
  validationActions: [Deny]
