# The pod is that of k8s/base/statefulset.yaml, which explains its fields, in the role of a sidecar and without a CPU limit.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: nexusd-host
  namespace: nexusd
  labels:
    app.kubernetes.io/name: nexusd-host
    app.kubernetes.io/instance: nexusd
    app.kubernetes.io/part-of: nexusd
spec:
  # The new daemon of a host is ready before the old one drains, so its applications always have one.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: nexusd-host
      app.kubernetes.io/instance: nexusd
  template:
    metadata:
      labels:
        app.kubernetes.io/name: nexusd-host
        app.kubernetes.io/instance: nexusd
        nexusd.io/mesh: nexusd
    spec:
      serviceAccountName: nexusd
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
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
            - name: NEXUSD_APP_BIND
              value: ""
            # The options of the image, and threads for one processor instead of all those of the host.
            - name: NEXUSD_JAVA_OPTS
              value: >-
                -XX:MaxRAMPercentage=50 -XX:NewRatio=5 -XX:MaxDirectMemorySize=64m -XX:MaxMetaspaceSize=80m
                -XX:ReservedCodeCacheSize=48m -Xss512k -XX:+UseSerialGC -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError
                -XX:ActiveProcessorCount=1
            - name: NEXUSD_NODE_ROLE
              value: sidecar
            - name: NEXUSD_PEERS_DNS
              value: nexusd-seed:5671,nexusd-first:5671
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
          lifecycle:
            preStop:
              exec:
                command: ["sleep", "3"]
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
              memory: 256Mi
            limits:
              memory: 512Mi
          resizePolicy:
            - resourceName: memory
              restartPolicy: RestartContainer
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: config
              mountPath: /etc/nexusd
              readOnly: true
            - {name: tls, mountPath: /etc/nexusd-tls, readOnly: true}
            - {name: access, mountPath: /etc/nexusd-access, readOnly: true}
            - {name: nexusd-trust, mountPath: /etc/nexusd-trust, readOnly: true}
      volumes:
        - name: config
          configMap:
            name: nexusd-config
        # The shared ConfigMap names these files if the servers have TLS, also when an overlay has added that before this component.
        - name: tls
          secret: {secretName: nexusd-tls, optional: true, defaultMode: 0440}
        - name: access
          secret: {secretName: nexusd-access, optional: true, defaultMode: 0440}
        - name: nexusd-trust
          configMap: {name: nexusd-trust, optional: true}
