{{/*
The daemon's rules about several keys, which the schema cannot express. They need no cluster, unlike configcheck.yaml, which has all
rules. With variables or flags that may override `config`, that Job alone decides.
*/}}
{{- define "nexusd.rules" -}}
{{- if not (or .Values.extraArgs (contains "\"NEXUSD_" (toJson .Values.env))) }}
{{- $config := include "nexusd.config" . | fromYaml }}

{{- $beaconMs := dig "discovery" "beacon-interval-ms" 1000 $config | include "nexusd.ms" | int64 }}
{{- $timeoutMs := dig "discovery" "peer-timeout-ms" 5000 $config | include "nexusd.ms" | int64 }}
{{- if le $timeoutMs $beaconMs }}
{{- fail (printf "config.discovery.peer-timeout-ms (%d) must be greater than config.discovery.beacon-interval-ms (%d); change one of them" $timeoutMs $beaconMs) }}
{{- end }}

{{- $firstMs := dig "peers" "retry-interval-ms" 2000 $config | include "nexusd.ms" | int64 }}
{{- $longestMs := dig "peers" "retry-max-interval-ms" 60000 $config | include "nexusd.ms" | int64 }}
{{- if lt $longestMs $firstMs }}
{{- fail (printf "config.peers.retry-max-interval-ms (%d) must be at least config.peers.retry-interval-ms (%d); change one of them" $longestMs $firstMs) }}
{{- end }}

{{- $listenerByPort := dict }}
{{- range list "mesh" "app" "admin" }}
{{- $port := include "nexusd.port" (dict "root" $ "of" .) }}
{{- if hasKey $listenerByPort $port }}
{{- fail (printf "config.%s.port (%s) must differ from config.%s.port; change one of them" . $port (get $listenerByPort $port)) }}
{{- end }}
{{- $_ := set $listenerByPort $port . }}
{{- $mode := dig . "tls" "mode" "off" $config }}
{{- if and (ne $mode "off") (not (or (dig "tls" "cert" "" $config) (dig . "tls" "cert" "" $config))) }}
{{- fail (printf "config.%s.tls.mode (%s) needs a certificate; set config.tls.cert and config.tls.key to files of `secrets`" . $mode) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
