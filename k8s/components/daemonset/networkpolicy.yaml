# Admits the same callers as the policy of the servers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nexusd-host
  namespace: nexusd
  labels:
    app.kubernetes.io/name: nexusd-host
    app.kubernetes.io/instance: nexusd
    app.kubernetes.io/part-of: nexusd
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: nexusd-host
      app.kubernetes.io/instance: nexusd
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: nexusd
              app.kubernetes.io/instance: nexusd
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
