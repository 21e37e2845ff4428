apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
  labels:
    nexusd.io/sidecar: "true"
spec:
  replicas: 2
  selector:
    matchLabels:
      app: orders
  template:
    metadata:
      labels:
        app: orders
    spec:
      initContainers:
        # The component adds the rest of the sidecar.
        - name: nexusd
          env:
            - name: NEXUSD_JOBS_GROUPS
              value: billing/orders/placed,repair/failed/orders,reminders/reminders/due
      containers:
        - name: orders
          image: shop-orders:1
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            tcpSocket:
              port: http
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
            seccompProfile:
              type: RuntimeDefault
          resources:
            requests:
              cpu: 50m
              memory: 256Mi
            limits:
              memory: 512Mi
---
apiVersion: v1
kind: Service
metadata:
  name: orders
spec:
  selector:
    app: orders
  ports:
    - name: http
      port: 8080
      targetPort: http
