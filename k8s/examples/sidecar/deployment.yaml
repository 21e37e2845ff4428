apiVersion: apps/v1
kind: Deployment
metadata:
  name: display
  labels:
    nexusd.io/sidecar: "true"
spec:
  selector:
    matchLabels:
      app: display
  template:
    metadata:
      labels:
        app: display
    spec:
      containers:
        - name: display
          image: nexusd:0.6.0
          command: ["/app/nexusd-cli", "SUBSCRIBE", "prices/#", "--retained"]
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
            seccompProfile:
              type: RuntimeDefault
