# The daemons of a mesh have one job, because the alert rules compare and add their figures.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: nexusd
  namespace: nexusd
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: nexusd
  podMetricsEndpoints:
    - port: admin
      relabelings:
        - {action: replace, targetLabel: job, replacement: nexusd}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: nexusd-sidecars
  namespace: nexusd
spec:
  # Prometheus needs the right to get, list and watch pods in each namespace with sidecars.
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      nexusd.io/mesh: nexusd
  podMetricsEndpoints:
    - port: nexusd-admin
      relabelings:
        - {action: replace, targetLabel: job, replacement: nexusd}
        - {action: replace, targetLabel: mesh_role, replacement: sidecar}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: nexusd-host
  namespace: nexusd
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: nexusd-host
  podMetricsEndpoints:
    - port: admin
      relabelings:
        - {action: replace, targetLabel: job, replacement: nexusd}
        - {action: replace, targetLabel: mesh_role, replacement: sidecar}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: nexusd-bridge
  namespace: nexusd
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: nexusd-bridge
  podMetricsEndpoints:
    - port: admin
      relabelings:
        - {action: replace, targetLabel: job, replacement: nexusd-bridge}
