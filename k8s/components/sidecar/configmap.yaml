# Can be changed at any time, like nexusd-config.
apiVersion: v1
kind: ConfigMap
metadata:
  name: nexusd-sidecar-config
data:
  nexusd.yaml: |
    # conf/nexusd.yaml describes every key.
    admin:
      # The kubelet sends its probes to the address of the pod.
      bind: 0.0.0.0
    app:
      # Only for the containers of this pod.
      bind: 127.0.0.1
    cluster:
      id: default
    delivery:
      subscriber-queue-bytes: 8388608
    mesh:
      outbound-queue-bytes: 8388608
    node:
      role: sidecar
    peers:
      # Services of the mesh in the namespace nexusd.
      dns: nexusd-seed.nexusd:5671,nexusd-first.nexusd:5671
      retry-interval-ms: 1000
    retained:
      max-bytes: 33554432
