# Only daemons can connect to the mesh port. Applications and Prometheus can connect from this namespace, and from those with the
# label nexusd.io/mesh. The daemons can connect only to each other and to name servers.
# Sidecars count as daemons: pods with the label nexusd.io/mesh, in this namespace or in one with that label. Their selectors are
# expressions, to which kustomize does not add the labels of this installation.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nexusd
  labels:
    app.kubernetes.io/name: nexusd
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: nexusd
  policyTypes: ["Ingress", "Egress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: nexusd
        - podSelector:
            matchExpressions:
              - {key: nexusd.io/mesh, operator: In, values: [nexusd]}
        - podSelector:
            matchExpressions:
              - {key: nexusd.io/mesh, operator: In, values: [nexusd]}
          namespaceSelector:
            matchLabels:
              nexusd.io/mesh: nexusd
      ports:
        - protocol: TCP
          port: mesh
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              nexusd.io/mesh: nexusd
      ports:
        - protocol: TCP
          port: app
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              nexusd.io/mesh: nexusd
      ports:
        - protocol: TCP
          port: admin
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: nexusd
      ports:
        - protocol: TCP
          port: mesh
    # By number, because not every network plugin resolves the port names of sidecars.
    - to:
        - podSelector:
            matchExpressions:
              - {key: nexusd.io/mesh, operator: In, values: [nexusd]}
        - podSelector:
            matchExpressions:
              - {key: nexusd.io/mesh, operator: In, values: [nexusd]}
          namespaceSelector:
            matchLabels:
              nexusd.io/mesh: nexusd
      ports:
        - protocol: TCP
          port: 5671
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
