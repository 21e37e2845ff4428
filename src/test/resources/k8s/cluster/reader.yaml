apiVersion: apps/v1
kind: Deployment
metadata:
  name: reader
  labels: {nexusd.io/sidecar: "true"}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: reader}
  template:
    metadata:
      labels: {app: reader, age: old}
    spec:
      containers:
        - name: program
          command: [java, io.nexusd.k8s.cluster.app.NamedReader]
