{{- define "nexusd.beaconRule" }}
    {{- if eq (dig "discovery" "multicast" "enabled" false .Values.config | toString) "true" }}
    - ports:
        - protocol: UDP
          port: {{ dig "discovery" "multicast" "port" 5670 .Values.config | int }}
    {{- end }}
{{- end }}
{{- define "nexusd.neighbours" -}}
- podSelector: {}
- namespaceSelector:
    matchLabels:
      nexusd.io/mesh: {{ include "nexusd.mesh" . | quote }}
{{- end }}
{{- define "nexusd.adminRule" }}
    - ports:
        - protocol: TCP
          port: admin
      from:
        {{- with .Values.networkPolicy.adminFrom }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        {{- include "nexusd.neighbours" . | nindent 8 }}
        {{- end }}
{{- end }}
{{- define "nexusd.ingress" }}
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
      {{- else }}
      {{- /* A policy cannot tell the clients of a load balancer from pods. */}}
      {{- if eq .Values.service.type "ClusterIP" }}
      from:
        {{- include "nexusd.neighbours" . | nindent 8 }}
      {{- end }}
      {{- end }}
    {{- include "nexusd.adminRule" . }}
    {{- with .Values.networkPolicy.extraIngress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "nexusd.beaconRule" . }}
{{- end }}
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
    {{- include "nexusd.ingress" . }}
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
        {{- if and (include "nexusd.hasDaemonSet" .) (ne (include "nexusd.port" (dict "root" . "of" "mesh")) "5671") }}
        - protocol: TCP
          port: mesh
        {{- end }}
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
    {{- include "nexusd.beaconRule" . }}
    {{- with include "nexusd.egressPorts" . }}
    - ports:
        {{- range splitList " " . }}
        - protocol: TCP
          port: {{ . }}
        {{- end }}
    {{- end }}
    {{- with .Values.serviceMesh }}
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ ternary "istio-system" "linkerd" (eq . "istio") }}
    {{- end }}
    {{- with .Values.networkPolicy.extraEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- if include "nexusd.hasDaemonSet" . }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "nexusd.fullname" . }}-host
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "nexusd.hostSelectorLabels" . | nindent 4 }}
    {{- include "nexusd.commonLabels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "nexusd.hostSelectorLabels" . | nindent 6 }}
  policyTypes: ["Ingress"]
  ingress:
    {{- include "nexusd.ingress" . }}
{{- end }}
{{- end }}
{{- if and .Values.networkPolicy.enabled .Values.bridge.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "nexusd.fullname" . }}-bridge
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "nexusd.bridgeSelectorLabels" . | nindent 4 }}
    {{- include "nexusd.commonLabels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "nexusd.bridgeSelectorLabels" . | nindent 6 }}
  policyTypes: ["Ingress"]
  ingress:
    {{- include "nexusd.adminRule" . }}
{{- end }}
