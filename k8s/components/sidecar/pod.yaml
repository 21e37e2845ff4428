# The target in kustomization.yaml replaces this kind and this name.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: any
spec:
  template:
    metadata:
      labels:
        # The NetworkPolicy of the mesh admits pods with this label.
        nexusd.io/mesh: nexusd
    spec:
      initContainers:
        - name: nexusd
          # A native sidecar: it starts before the application, is stopped after it, and does not keep a Job from completing.
          restartPolicy: Always
          image: nexusd:0.6.0
          imagePullPolicy: IfNotPresent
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
            # The options of the image, and threads for one processor instead of all those of the host.
            - name: NEXUSD_JAVA_OPTS
              value: >-
                -XX:MaxRAMPercentage=50 -XX:NewRatio=5 -XX:MaxDirectMemorySize=64m -XX:MaxMetaspaceSize=80m
                -XX:ReservedCodeCacheSize=48m -Xss512k -XX:+UseSerialGC -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError
                -XX:ActiveProcessorCount=1
          ports:
            - name: nexusd-mesh
              containerPort: 5671
            - name: nexusd-admin
              containerPort: 9090
          # The application starts when this succeeds, which is after the daemon has dialed the mesh.
          startupProbe:
            httpGet:
              path: /readyz
              port: nexusd-admin
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /livez
              port: nexusd-admin
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
            terminationGracePeriodSeconds: 5
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            # A CPU limit would stall messages while the JVM compiles.
            limits:
              memory: 512Mi
          # The JVM sizes its heap once. Leave this out of a pod with restartPolicy Never.
          resizePolicy:
            - resourceName: memory
              restartPolicy: RestartContainer
          securityContext:
            # The user is that of the pod, else that of the image.
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: nexusd-config
              mountPath: /etc/nexusd
              readOnly: true
      volumes:
        - name: nexusd-config
          configMap:
            name: nexusd-sidecar-config
