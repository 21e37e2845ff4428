# The listeners use every address of the machine, and accept everybody by default. Restrict the access with the machine's firewall.
apiVersion: v1
kind: ConfigMap
metadata:
  name: nexusd-config
  namespace: nexusd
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
    discovery:
      multicast:
        enabled: true
        group: 239.255.42.1
        port: 5670
    log:
      format: text
      level: INFO
    mesh:
      bind: 0.0.0.0
      outbound-queue-bytes: 8388608
      port: 5671
    retained:
      max-bytes: 33554432
