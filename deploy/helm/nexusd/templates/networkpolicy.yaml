{{- if and .Values.networkPolicy.enabled (ne .Values.discovery "multicast") }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "nexusd.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "nexusd.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "nexusd.selectorLabels" . | nindent 6 }}
  policyTypes: ["Ingress", "Egress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{- include "nexusd.selectorLabels" . | nindent 14 }}
        {{- include "nexusd.sidecars" . | nindent 8 }}
      ports:
        - protocol: TCP
          port: mesh
    - ports:
        - protocol: TCP
          port: app
        {{- if include "nexusd.port" (dict "root" . "of" "mqtt") | int }}
        - protocol: TCP
          port: mqtt
        {{- end }}
      {{- with .Values.networkPolicy.appFrom }}
      from:
        {{- toYaml . | nindent 8 }}
        {{- if $.Values.bridge.enabled }}
        - podSelector:
            matchLabels:
              {{- include "nexusd.bridgeSelectorLabels" $ | nindent 14 }}
        {{- end }}
      {{- end }}
    - ports:
        - protocol: TCP
          port: admin
      {{- with .Values.networkPolicy.adminFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "nexusd.selectorLabels" . | nindent 14 }}
      ports:
        - protocol: TCP
          port: mesh
    # By number, because not every network plugin resolves the port names of sidecars.
    - to:
        {{- include "nexusd.sidecars" . | nindent 8 }}
      ports:
        - protocol: TCP
          port: 5671
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
    {{- with .Values.networkPolicy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
