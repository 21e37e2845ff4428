apiVersion: batch/v1
kind: Job
metadata:
  name: publisher
  labels: {nexusd.io/sidecar: "true"}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: program
          command: [java, io.nexusd.k8s.cluster.app.JobPublisher]
