apiVersion: apps/v1
kind: Deployment
metadata:
  name: workers
  labels: {nexusd.io/sidecar: "true"}
spec:
  replicas: 2
  selector:
    matchLabels: {app: workers}
  template:
    metadata:
      labels: {app: workers, pace: slow}
    spec:
      containers:
        - name: program
          command: [java, io.nexusd.k8s.cluster.app.JobWorker]
          env:
            - {name: PACE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['pace']"}}}
