{{/* The value of the label app.kubernetes.io/name. */}}
{{- define "nexusd.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 52 | trimSuffix "-" }}
{{- end }}

{{/*
The name of the StatefulSet and the beginning of all other names. 52 characters: the label controller-revision-hash of the
pods has a hash of 10 characters and a dash behind it and is a label of at most 63. A dot of a release's name cannot be in the name
of a Service.
*/}}
{{- define "nexusd.fullname" -}}
{{- $name := include "nexusd.name" . }}
{{- $full := ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) }}
{{- default $full .Values.fullnameOverride | replace "." "-" | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "nexusd.selectorLabels" -}}
app.kubernetes.io/name: {{ include "nexusd.name" . }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "nexusd.labels" -}}
{{ include "nexusd.selectorLabels" . }}
{{ include "nexusd.commonLabels" . }}
{{- end }}

{{- define "nexusd.commonLabels" -}}
{{ merge dict (default dict .Values.commonLabels) (dict "app.kubernetes.io/part-of" "nexusd") | toYaml }}
{{- end }}

{{- define "nexusd.hostSelectorLabels" -}}
app.kubernetes.io/name: {{ include "nexusd.name" . }}-host
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Not empty if there is a DaemonSet. `helm upgrade --reuse-values` of an earlier release lacks the value. */}}
{{- define "nexusd.hasDaemonSet" -}}
{{- if (default dict .Values.daemonSet).enabled }}true{{ end }}
{{- end }}

{{/* The full name with the namespace, short enough for a label. */}}
{{- define "nexusd.qualifiedName" -}}
{{- $name := printf "%s.%s" (include "nexusd.fullname" .) .Release.Namespace }}
{{- ternary $name (printf "%s-%s" (trunc 54 $name) (sha256sum $name | trunc 8)) (le (len $name) 63) }}
{{- end }}

{{/*
The name of the mesh. It has the namespace only where the cluster shows that the release is new: running pods and old volumes are bound
to their cluster id. A chart that is only rendered cannot tell, and finds no list of ConfigMaps, not even an empty one.
*/}}
{{- define "nexusd.mesh" -}}
{{- $name := include "nexusd.fullname" . }}
{{- if .Values.meshName }}
{{- .Values.meshName }}
{{- else if not (.Capabilities.APIVersions.Has "v1/ConfigMap") }}
{{- /* Only a cluster reports kinds. Without one, some libraries would send a lookup to the current context. */}}
{{- $name }}
{{- else }}
{{- $former := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-config" $name) }}
{{- if and (not $former) (default dict .Values.persistence).enabled }}
{{- $former = lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name) }}
{{- end }}
{{- $qualified := include "nexusd.qualifiedName" . }}
{{- if $former }}
{{- dig "metadata" "annotations" "nexusd.io/mesh" $name $former }}
{{- else if and .Release.IsInstall (ne $qualified "nexusd.nexusd") (lookup "v1" "ConfigMap" .Release.Namespace "") }}
{{- $qualified }}
{{- else }}
{{- $name }}
{{- end }}
{{- end }}
{{- end }}

{{/* The ports of the identity providers and of the trace collector that `config` names, separated by blanks. */}}
{{- define "nexusd.egressPorts" -}}
{{- $urls := toJson (list (dig "auth" "jwt" dict .Values.config) (dig "tracing" "endpoint" "" .Values.config)) }}
{{- $ports := list }}
{{- range regexFindAll "https?://[^/\"\\\\]+" $urls -1 }}
{{- $ports = append $ports (regexFind ":[0-9]+$" . | trimPrefix ":" | default (ternary "443" "80" (hasPrefix "https" .))) }}
{{- if contains "//kubernetes.default" . }}
{{- /* Policies see the port of the API server, not that of its Service. */}}
{{- $ports = append $ports "6443" }}
{{- end }}
{{- end }}
{{- uniq $ports | join " " }}
{{- end }}

{{/* Sidecars as peers of a NetworkPolicy: those of this namespace, and those of namespaces with the label. */}}
{{- define "nexusd.sidecars" -}}
{{- $mesh := include "nexusd.mesh" . | quote -}}
- podSelector:
    matchExpressions:
      - {key: nexusd.io/mesh, operator: In, values: [{{ $mesh }}]}
- podSelector:
    matchExpressions:
      - {key: nexusd.io/mesh, operator: In, values: [{{ $mesh }}]}
  namespaceSelector:
    matchLabels:
      nexusd.io/mesh: {{ $mesh }}
{{- end }}

{{- define "nexusd.serviceAccountName" -}}
{{- default (ternary (include "nexusd.fullname" .) "default" .Values.serviceAccount.create) .Values.serviceAccount.name }}
{{- end }}

{{/* A port of the configuration, or the default of the daemon if it is not set: (dict "root" $ "of" "mesh"). */}}
{{- define "nexusd.port" -}}
{{- $defaults := dict "mesh" 5671 "app" 5672 "admin" 9090 "mqtt" 0 }}
{{- dig .of "port" (get $defaults .of) .root.Values.config | int }}
{{- end }}

{{/* Adds the keys of a map to another one that lacks them: (list target additions). Unlike merge, it keeps false and 0. */}}
{{- define "nexusd.addMissing" -}}
{{- $target := index . 0 }}
{{- range $key, $value := index . 1 }}
{{- if not (hasKey $target $key) }}
{{- $_ := set $target $key $value }}
{{- else if and (kindIs "map" $value) (kindIs "map" (get $target $key)) }}
{{- include "nexusd.addMissing" (list (get $target $key) $value) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The configuration file. Its defaults depend on the value `discovery`. */}}
{{- define "nexusd.config" -}}
{{- $name := include "nexusd.fullname" . }}
{{- $mesh := include "nexusd.mesh" . }}
{{- $additions := dict "cluster" (dict "id" (ternary "default" $mesh (eq $mesh "nexusd"))) }}
{{- $port := include "nexusd.port" (dict "root" . "of" "mesh") }}
{{- $seeds := printf "%s-seed:%s,%s-first:%s" $name $port $name $port }}
{{- if eq .Values.discovery "multicast" }}
{{- $_ := set $additions "discovery" (dict "multicast" (dict "enabled" true "group" "239.255.42.1" "port" 5670)) }}
{{- else if eq .Values.discovery "dns" }}
{{- $services := printf "%s-headless:%s,%s" $name $port $seeds }}
{{- $_ := set $additions "peers" (dict "dns" $services "dns-refresh-ms" 2000 "retry-interval-ms" 1000) }}
{{- else }}
{{- $_ := set $additions "peers" (dict "dns" $seeds "retry-interval-ms" 1000) }}
{{- end }}
{{- $config := deepCopy .Values.config }}
{{- include "nexusd.addMissing" (list $config $additions) }}
{{- toYaml $config }}
{{- end }}

{{/* The milliseconds of a time, which is a plain number or has a unit. */}}
{{- define "nexusd.ms" -}}
{{- $unit := regexFind "(ms|[smhd])$" (toString .) }}
{{- $number := toString . | trimSuffix $unit | trim | float64 }}
{{- mulf $number (get (dict "s" 1000 "m" 60000 "h" 3600000 "d" 86400000) $unit | default 1) | ceil | int64 }}
{{- end }}

{{/* Refuses a drain timeout that exceeds the grace period, because messages would be lost. */}}
{{- define "nexusd.validate" -}}
{{- $drainMs := dig "delivery" "drain-timeout-ms" 10000 .Values.config | include "nexusd.ms" | int64 }}
{{- if le (mul (.Values.terminationGracePeriodSeconds | int64) 1000) $drainMs }}
{{- fail (printf "terminationGracePeriodSeconds (%d) must be more than config.delivery.drain-timeout-ms (%d ms)" (.Values.terminationGracePeriodSeconds | int64) $drainMs) }}
{{- end }}
{{- end }}

{{- define "nexusd.bridgeSelectorLabels" -}}
app.kubernetes.io/name: {{ include "nexusd.name" . }}-bridge
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The configuration file of the bridge. The messages for a bridge that restarts wait at one pod, so its address is the first. */}}
{{- define "nexusd.bridgeConfig" -}}
{{- $name := include "nexusd.fullname" . }}
{{- $port := include "nexusd.port" (dict "root" . "of" "app") }}
{{- $addresses := printf "%s-0.%s-headless:%s,%s-lb:%s" $name $name $port $name $port }}
{{- $cluster := (include "nexusd.config" . | fromYaml).cluster.id }}
{{- $config := deepCopy .Values.bridge.config }}
{{- include "nexusd.addMissing" (list $config (dict "bridge" (dict "cluster" $cluster) "daemon" (dict "addresses" $addresses))) }}
{{- toYaml $config }}
{{- end }}

{{/* The ports of a Service for applications. */}}
{{- define "nexusd.appPorts" }}
    - name: app
      port: {{ include "nexusd.port" (dict "root" . "of" "app") }}
      targetPort: app
      protocol: TCP
      {{- with .Values.service.appProtocol }}
      appProtocol: {{ . }}
      {{- end }}
    {{- with include "nexusd.port" (dict "root" . "of" "mqtt") | int }}
    - name: mqtt
      port: {{ . }}
      targetPort: mqtt
      protocol: TCP
    {{- end }}
{{- end }}
