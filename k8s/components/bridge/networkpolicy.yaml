# The admin port shows the configuration and the routes without a credential, so it admits the same callers as that of the servers.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: nexusd-bridge
  namespace: nexusd
  labels:
    app.kubernetes.io/name: nexusd-bridge
    app.kubernetes.io/instance: nexusd
    app.kubernetes.io/part-of: nexusd
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: nexusd-bridge
      app.kubernetes.io/instance: nexusd
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              nexusd.io/mesh: nexusd
      ports:
        - protocol: TCP
          port: admin
