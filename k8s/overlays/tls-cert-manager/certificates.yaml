# The names of this installation, in place of the wildcards of the component.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: nexusd
  namespace: nexusd
spec:
  dnsNames:
    - '*.nexusd-headless.nexusd.svc.cluster.local'
    - nexusd-headless.nexusd.svc
    - nexusd-lb
    - nexusd-lb.nexusd
    - nexusd-lb.nexusd.svc
    - nexusd-lb.nexusd.svc.cluster.local
    - nexusd-local.nexusd.svc
    - nexusd-local.nexusd.svc.cluster.local
    - localhost
