# Can be changed at any time: `kubectl -n nexusd edit configmap nexusd-config`. The kubelet copies a change to the pods within about a
# minute, and the daemons apply it within two more seconds, without a restart. An invalid change has no effect. For this reason the
# name has no hash. The keys are in the order in which Helm writes them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: nexusd-config
data:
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
      dns: nexusd-headless:5671,nexusd-seed:5671,nexusd-first:5671
      dns-refresh-ms: 2000
      retry-interval-ms: 1000
    retained:
      max-bytes: 33554432
