# To change a running mesh from plain to TLS, begin with the mode optional for mesh and app, and set required when the metric
# nexusd_mesh_links{tls="false"} is 0 on all nodes. docs/operating/security.md describes the steps.
apiVersion: v1
kind: ConfigMap
metadata:
  name: nexusd-config
  namespace: nexusd
data:
  # The keys of the component would override this file.
  $patch: replace
  nexusd.yaml: |
    # conf/nexusd.yaml describes every key. Keep these consistent with other objects: the ports (StatefulSet, Services),
    # and delivery.drain-timeout-ms (below terminationGracePeriodSeconds). The memory budget follows the limit of the container.
    admin:
      bind: 0.0.0.0
      port: 9090
    app:
      bind: 0.0.0.0
      port: 5672
      tls:
        mode: required
    cluster:
      id: default
    delivery:
      drain-timeout-ms: 10000
      subscriber-queue-bytes: 8388608
    log:
      format: text
      level: INFO
    mesh:
      bind: 0.0.0.0
      outbound-queue-bytes: 8388608
      port: 5671
      tls:
        mode: required
        peers: '*.nexusd-headless.nexusd.svc.cluster.local'
    peers:
      dns: nexusd-headless:5671,nexusd-seed:5671,nexusd-first:5671
      dns-refresh-ms: 2000
      retry-interval-ms: 1000
    retained:
      max-bytes: 33554432
    # Files of the Secret nexusd-access, after it was created:
    # auth: {required: true, tokens: /etc/nexusd-access/tokens.yaml}
    # acl: {file: /etc/nexusd-access/acl.yaml}
    tls:
      ca: /etc/nexusd-tls/ca.crt
      cert: /etc/nexusd-tls/tls.crt
      key: /etc/nexusd-tls/tls.key
