apiVersion: apps/v1
kind: Deployment
metadata: {name: traffic}
spec:
  selector:
    matchLabels: {app: traffic}
  template:
    metadata:
      labels: {app: traffic}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: program
          command: [sleep, "7200"]
