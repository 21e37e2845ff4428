{{- if .Values.bridge.enabled }}
{{- $drainMs := dig "bridge" "drain-timeout-ms" 10000 .Values.bridge.config | include "nexusd.ms" | int64 }}
{{- if le (mul (.Values.terminationGracePeriodSeconds | int64) 1000) $drainMs }}
{{- fail (printf "terminationGracePeriodSeconds (%d) must be more than bridge.config.bridge.drain-timeout-ms (%d ms)" (.Values.terminationGracePeriodSeconds | int64) $drainMs) }}
{{- end }}
{{- $port := dig "admin" "port" 9091 .Values.bridge.config | int }}
# Mounted as a directory; a running bridge applies changes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "nexusd.fullname" . }}-bridge-config
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "nexusd.bridgeSelectorLabels" . | nindent 4 }}
    {{- include "nexusd.commonLabels" . | nindent 4 }}
data:
  bridge.yaml: |
    # conf/bridge.yaml describes every key. Add the sections engines and routes; without routes, nothing is carried.
    # The first address is always the same pod, because the messages for a bridge that restarts wait there.
    {{- include "nexusd.bridgeConfig" . | nindent 4 }}
---
# For Prometheus. The bridge has no other clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "nexusd.fullname" . }}-bridge
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "nexusd.bridgeSelectorLabels" . | nindent 4 }}
    {{- include "nexusd.commonLabels" . | nindent 4 }}
spec:
  clusterIP: None
  # A bridge whose engine is not available is not ready, and has to be monitored all the more.
  publishNotReadyAddresses: true
  selector:
    {{- include "nexusd.bridgeSelectorLabels" . | nindent 4 }}
  ports:
    - name: admin
      port: {{ $port }}
      targetPort: admin
      protocol: TCP
      appProtocol: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "nexusd.fullname" . }}-bridge
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "nexusd.bridgeSelectorLabels" . | nindent 4 }}
    {{- include "nexusd.commonLabels" . | nindent 4 }}
spec:
  replicas: {{ .Values.bridge.replicas | int }}
  # The old pod ends first: a route without a group continues its subscription, which has one reader at a time.
  strategy:
    type: Recreate
  selector:
    matchLabels:
      {{- include "nexusd.bridgeSelectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "nexusd.bridgeSelectorLabels" . | nindent 8 }}
        {{- with .Values.commonLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "nexusd.serviceAccountName" . }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds | int }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: bridge
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: ["/app/nexusd-bridge"]
          args: ["--config", "/etc/nexusd-bridge"]
          env:
            # Empty counts as not set. The image sets it for the daemon; the bridge would warn that it does not have this key.
            - name: NEXUSD_APP_BIND
              value: ""
            - name: NEXUSD_JAVA_OPTS
              value: {{ .Values.javaOpts | quote }}
          ports:
            - name: admin
              containerPort: {{ $port }}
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
          {{- with .Values.bridge.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.securityContext }}
          securityContext:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            # The whole directory, not a file (subPath), because only directories receive changes of the ConfigMap.
            - name: config
              mountPath: /etc/nexusd-bridge
              readOnly: true
            {{- range $index, $secret := .Values.bridge.secrets }}
            - name: secret-{{ $index }}
              mountPath: {{ $secret.mountPath | quote }}
              readOnly: true
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ include "nexusd.fullname" . }}-bridge-config
        {{- range $index, $secret := .Values.bridge.secrets }}
        - name: secret-{{ $index }}
          secret:
            secretName: {{ $secret.name | quote }}
            defaultMode: 0440
        {{- end }}
{{- end }}
