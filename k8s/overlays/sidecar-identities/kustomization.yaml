# kubectl apply -k k8s/overlays/sidecar-identities
# A mesh with TLS and the access rules of the Secret nexusd-access, whose authority also certifies the sidecars of other namespaces.
# It needs Kubernetes 1.30, and cert-manager in the namespace cert-manager. See docs/operating/security.md#rights-of-sidecars.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - issuer.yaml
components:
  - ../../components/cert-manager
  - ../../components/tls
patches:
  # A ClusterIssuer reads its key from the namespace of cert-manager.
  - target: {kind: Issuer, name: nexusd-selfsigned}
    patch: |-
      - {op: replace, path: /metadata/namespace, value: cert-manager}
  - target: {kind: Certificate, name: nexusd-ca}
    patch: |-
      - {op: replace, path: /metadata/namespace, value: cert-manager}
  - patch: |-
      $patch: delete
      apiVersion: cert-manager.io/v1
      kind: Issuer
      metadata: {name: nexusd-ca, namespace: nexusd}
  - target: {kind: Certificate, name: nexusd}
    patch: |-
      - {op: replace, path: /spec/issuerRef/kind, value: ClusterIssuer}
  - target: {kind: ConfigMap, name: nexusd-config}
    patch: |-
      - {op: add, path: /data/NEXUSD_ACL_FILE, value: /etc/nexusd-access/acl.yaml}
