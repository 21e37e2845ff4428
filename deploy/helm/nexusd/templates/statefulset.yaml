{{- include "nexusd.validate" . }}
{{- include "nexusd.rules" . }}
{{- $persistence := default dict .Values.persistence }}
{{- if and $persistence.enabled (dig "data" "dir" "" .Values.config) }}
{{- fail (printf "config.data.dir (%s) has no effect with persistence.enabled, which uses the claim; remove it, or set persistence.enabled to false" .Values.config.data.dir) }}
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
    {{- include "nexusd.pod" (dict "Values" .Values "Release" .Release "Chart" .Chart "Labels" (include "nexusd.selectorLabels" .)) }}
  {{- if $persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- if eq (include "nexusd.mesh" .) (include "nexusd.qualifiedName" .) }}
        annotations:
          nexusd.io/mesh: {{ include "nexusd.mesh" . | quote }}
        {{- end }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $persistence.size | default "2Gi" }}
  {{- end }}
