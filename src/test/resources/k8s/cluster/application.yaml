apiVersion: apps/v1
kind: Deployment
metadata:
  name: application
  labels: {nexusd.io/sidecar: "true"}
spec:
  selector:
    matchLabels: {app: application}
  template:
    metadata:
      labels: {app: application}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: program
          command: [sleep, "7200"]
