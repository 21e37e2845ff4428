{{- include "nexusd.validate" . }}
{{- include "nexusd.rules" . }}
{{- $hostNetwork := eq .Values.discovery "multicast" }}
{{- /* `helm upgrade --reuse-values` of an earlier release has no persistence. */}}
{{- $persistence := default dict .Values.persistence }}
{{- if and $persistence.enabled (dig "data" "dir" "" .Values.config) }}
{{- fail (printf "config.data.dir (%s) has no effect with persistence.enabled, which uses the claim; remove it" .Values.config.data.dir) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "nexusd.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "nexusd.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas | int }}
  serviceName: {{ include "nexusd.fullname" . }}-headless
  # Pods start in parallel: a daemon serves its applications before it has found the others.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      {{- include "nexusd.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "nexusd.selectorLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- if $hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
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
      {{- $pods := dict "matchLabels" (include "nexusd.selectorLabels" . | fromYaml) }}
      {{- $affinity := deepCopy (default dict .Values.affinity) }}
      {{- if $hostNetwork }}
      {{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $pods }}
      {{- include "nexusd.addMissing" (list $affinity (dict "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $apart)))) }}
      {{- end }}
      {{- with $affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- range . }}
        {{- $constraint := deepCopy . }}
        {{- include "nexusd.addMissing" (list $constraint (dict "labelSelector" $pods)) }}
        - {{ toYaml $constraint | nindent 10 | trim }}
        {{- end }}
      {{- end }}
      {{- $podSecurity := deepCopy (default dict .Values.podSecurityContext) }}
      {{- if $persistence.enabled }}
      {{- /* Otherwise each start would give the group access to all files. */}}
      {{- include "nexusd.addMissing" (list $podSecurity (dict "fsGroupChangePolicy" "OnRootMismatch")) }}
      {{- end }}
      {{- with $podSecurity }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: nexusd
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: ["/app/nexusd"]
          args:
            - --config
            - /etc/nexusd
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            {{- if eq .Values.discovery "static" }}
            - name: SERVICE_NAME
              value: {{ include "nexusd.fullname" . }}-headless
            - name: REPLICA_COUNT
              value: {{ .Values.replicas | int | quote }}
            {{- end }}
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
            - name: NEXUSD_JAVA_OPTS
              value: {{ .Values.javaOpts | quote }}
            {{- if $persistence.enabled }}
            # The root of a volume belongs to root, so the daemon creates a directory of its own.
            - name: NEXUSD_DATA_DIR
              value: /var/lib/nexusd/data
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- $listeners := list "mesh" "app" "admin" }}
            {{- if include "nexusd.port" (dict "root" . "of" "mqtt") | int }}
            {{- $listeners = append $listeners "mqtt" }}
            {{- end }}
            {{- range $listeners }}
            {{- $port := include "nexusd.port" (dict "root" $ "of" .) }}
            - name: {{ . }}
              containerPort: {{ $port }}
              {{- if $hostNetwork }}
              hostPort: {{ $port }}
              {{- end }}
              protocol: TCP
            {{- end }}
          {{- $drainMs := dig "delivery" "drain-timeout-ms" 10000 .Values.config }}
          {{- $spareSeconds := div (sub (mul .Values.terminationGracePeriodSeconds 1000) (add1 $drainMs)) 1000 }}
          {{- with min .Values.shutdownDelaySeconds $spareSeconds }}
          lifecycle:
            preStop:
              exec:
                command: ["sleep", "{{ . }}"]
          {{- end }}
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
          # Ready means listening and not draining. It does not depend on peers.
          readinessProbe:
            httpGet:
              path: /readyz
              port: admin
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          {{- with .Values.resources }}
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
              mountPath: /etc/nexusd
              readOnly: true
            {{- if $persistence.enabled }}
            - name: data
              mountPath: /var/lib/nexusd
            {{- end }}
            {{- range $index, $secret := .Values.secrets }}
            - name: secret-{{ $index }}
              mountPath: {{ $secret.mountPath | quote }}
              readOnly: true
            {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ include "nexusd.fullname" . }}-config
        {{- range $index, $secret := .Values.secrets }}
        - name: secret-{{ $index }}
          secret:
            secretName: {{ $secret.name | quote }}
            defaultMode: 0440
        {{- end }}
  {{- if $persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $persistence.size | default "2Gi" }}
  {{- end }}
