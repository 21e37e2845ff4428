apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: nexusd
  labels:
    app.kubernetes.io/name: nexusd
spec:
  # The number of pods is set only here.
  replicas: 3
  serviceName: nexusd-headless
  # Pods start in parallel: a daemon serves its applications before it has found the others.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: nexusd
  template:
    metadata:
      labels:
        app.kubernetes.io/name: nexusd
    spec:
      serviceAccountName: nexusd
      automountServiceAccountToken: false
      # No variables for the Services of the namespace; DNS provides the same information.
      enableServiceLinks: false
      # Longer than the preStop hook and delivery.drain-timeout-ms, with some time for the JVM to exit.
      terminationGracePeriodSeconds: 20
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: nexusd
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # Otherwise each start would give the group access to all files.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: nexusd
          image: nexusd:0.6.0
          imagePullPolicy: IfNotPresent
          command: ["/app/nexusd"]
          args: ["--config", "/etc/nexusd"]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: NEXUSD_NODE_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            # Empty counts as not set. The image sets it to 0.0.0.0, which would override app.bind of the ConfigMap.
            - name: NEXUSD_APP_BIND
              value: ""
            # Keeps the JVM below the memory limit: heap 50%, limits for buffers, classes and code, and about 60 MB for threads and
            # the JVM itself. The daemon fits its memory budget into the old generation, which has five sixths of the heap.
            - name: NEXUSD_JAVA_OPTS
              value: >-
                -XX:MaxRAMPercentage=50 -XX:NewRatio=5 -XX:MaxDirectMemorySize=64m -XX:MaxMetaspaceSize=80m
                -XX:ReservedCodeCacheSize=48m -Xss512k -XX:+UseSerialGC -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError
            # The root of a volume belongs to root, so the daemon creates a directory of its own.
            - name: NEXUSD_DATA_DIR
              value: /var/lib/nexusd/data
          ports:
            - name: mesh
              containerPort: 5671
              protocol: TCP
            - name: app
              containerPort: 5672
              protocol: TCP
            - name: admin
              containerPort: 9090
              protocol: TCP
          # The daemon serves on until every machine has taken the pod out of the Services. Otherwise its clients would come back to it.
          lifecycle:
            preStop:
              exec:
                command: ["sleep", "3"]
          # One request per second until the daemon has started; the other probes begin after that.
          startupProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 60
          # Checks only that the event loops respond. A daemon that hangs cannot drain, so its grace period is shorter.
          livenessProbe:
            httpGet:
              path: /livez
              port: admin
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
            terminationGracePeriodSeconds: 5
          # Ready means listening, done with reading the stored jobs, and not draining. It needs no peer.
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              cpu: 500m
              memory: 512Mi
          # The JVM sizes its heap once.
          resizePolicy:
            - resourceName: memory
              restartPolicy: RestartContainer
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            # The whole directory, not a file (subPath), because only directories receive changes of the ConfigMap.
            - name: config
              mountPath: /etc/nexusd
              readOnly: true
            - name: data
              mountPath: /var/lib/nexusd
      volumes:
        - name: config
          configMap:
            name: nexusd-config
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # Twice data.max-bytes, which leaves room for the log of the database.
            storage: 2Gi
