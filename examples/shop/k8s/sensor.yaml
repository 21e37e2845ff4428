apiVersion: apps/v1
kind: Deployment
metadata:
  name: sensor
  labels:
    nexusd.io/sidecar: "true"
spec:
  replicas: 1
  # Two pods would take the client id from each other.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: sensor
  template:
    metadata:
      labels:
        app: sensor
    spec:
      initContainers:
        # A real device would connect to the Service of k8s/components/mqtt instead.
        - name: nexusd
          env:
            - name: NEXUSD_MQTT_PORT
              value: "1883"
            - name: NEXUSD_MQTT_BIND
              value: 127.0.0.1
      containers:
        - name: sensor
          image: shop-sensor:1
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
            seccompProfile:
              type: RuntimeDefault
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 256Mi
