# The peers are derived from REPLICA_COUNT, SERVICE_NAME and POD_NAME in the environment of the pod.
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
    peers:
      dns: nexusd-seed:5671,nexusd-first:5671
      retry-interval-ms: 1000
    retained:
      max-bytes: 33554432
