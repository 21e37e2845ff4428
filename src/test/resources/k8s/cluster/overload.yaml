apiVersion: batch/v1
kind: Job
metadata:
  name: overload
  labels: {nexusd.io/sidecar: "true"}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: program
          command: [java, -Xmx384m, io.nexusd.k8s.cluster.app.Overload, "1"]
