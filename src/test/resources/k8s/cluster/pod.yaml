# A patch for every workload of this directory: the JVM and the client of the image, and the classes of the ConfigMap.
apiVersion: apps/v1
kind: Deployment
metadata: {name: any}
spec:
  template:
    spec:
      containers:
        - name: program
          image: IMAGE
          env:
            - {name: CLASSPATH, value: "/programs:/app/nexusd.jar"}
            - {name: JDK_JAVA_OPTIONS, value: -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1}
          resources:
            requests: {cpu: 100m}
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          volumeMounts:
            - {name: programs, mountPath: /programs/io/nexusd/k8s/cluster/app}
      volumes:
        - {name: programs, configMap: {name: programs}}
