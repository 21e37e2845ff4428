apiVersion: apps/v1
kind: Deployment
metadata:
  name: nexusd-bridge
  namespace: nexusd
  labels:
    app.kubernetes.io/name: nexusd-bridge
    app.kubernetes.io/instance: nexusd
    app.kubernetes.io/part-of: nexusd
spec:
  # More than one only if every route has a group; the pods then share the messages.
  replicas: 1
  # The old pod ends first: a route without a group continues its subscription, which has one reader at a time.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: nexusd-bridge
      app.kubernetes.io/instance: nexusd
  template:
    metadata:
      labels:
        app.kubernetes.io/name: nexusd-bridge
        app.kubernetes.io/instance: nexusd
    spec:
      # The account of the daemons, which has no rights either.
      serviceAccountName: nexusd
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Longer than bridge.drain-timeout-ms, with some time for the JVM to exit.
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: bridge
          image: nexusd:0.6.0
          imagePullPolicy: IfNotPresent
          command: ["/app/nexusd-bridge"]
          args: ["--config", "/etc/nexusd-bridge"]
          env:
            # Empty counts as not set. The image sets it for the daemon; the bridge would warn that it does not have this key.
            - name: NEXUSD_APP_BIND
              value: ""
            # Keeps the JVM below the memory limit, as for the daemon.
            - name: NEXUSD_JAVA_OPTS
              value: >-
                -XX:MaxRAMPercentage=50 -XX:NewRatio=5 -XX:MaxDirectMemorySize=64m -XX:MaxMetaspaceSize=80m
                -XX:ReservedCodeCacheSize=48m -Xss512k -XX:+UseSerialGC -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError
          ports:
            - name: admin
              containerPort: 9091
              protocol: TCP
          startupProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
            terminationGracePeriodSeconds: 5
          # Ready means that every route runs. A restart would not help against an engine that is not available.
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              cpu: 500m
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            # The whole directory, not a file (subPath), because only directories receive changes of the ConfigMap.
            - name: config
              mountPath: /etc/nexusd-bridge
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: nexusd-bridge-config
