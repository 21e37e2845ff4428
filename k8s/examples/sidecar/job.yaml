apiVersion: batch/v1
kind: Job
metadata:
  name: set-price
  labels:
    nexusd.io/sidecar: "true"
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: set-price
          image: nexusd:0.6.0
          command: ["/app/nexusd-cli", "PUBLISH", "prices/apple", "0.40", "--retain"]
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
            seccompProfile:
              type: RuntimeDefault
