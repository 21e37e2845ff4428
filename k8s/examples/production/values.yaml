# The mesh of kustomization.yaml, for the release nexusd in the namespace nexusd.
zoneLabel: topology.kubernetes.io/zone
serviceMonitor:
  enabled: true
resources:
  requests:
    memory: 512Mi
secrets:
  - {name: nexusd-tls, mountPath: /etc/nexusd-tls}
  - {name: nexusd-access, mountPath: /etc/nexusd-access}
config:
  tls:
    ca: /etc/nexusd-tls/ca.crt
    cert: /etc/nexusd-tls/tls.crt
    key: /etc/nexusd-tls/tls.key
  mesh:
    tls:
      mode: required
      peers: spiffe://nexusd.local/*/node/*,spiffe://nexusd.local/*/sidecar/*
  app:
    tls:
      mode: required
  admin:
    host-names: nexusd-headless.nexusd.svc
    tls:
      mode: optional
  auth:
    required: true
    tokens: /etc/nexusd-access/tokens.yaml
  acl:
    file: /etc/nexusd-access/acl.yaml
  jobs:
    groups: billing/orders/placed,repair/failed/orders,reminders/reminders/due
    min-copies: 2
