{{/* The pod template of a daemon. Takes Values, Release and Chart, and the Labels that select the pod. */}}
{{- define "nexusd.pod" }}
{{- $hostNetwork := eq .Values.discovery "multicast" }}
{{- $persistence := default dict .Values.persistence }}
    metadata:
      labels:
        {{- .Labels | nindent 8 }}
        {{- with merge dict (default dict .Values.podLabels) (default dict .Values.commonLabels) }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with merge dict (default dict .Values.podAnnotations) (include "nexusd.proxyAnnotations" . | fromYaml) }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- if $hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      serviceAccountName: {{ include "nexusd.serviceAccountName" . }}
      automountServiceAccountToken: {{ default false .Values.serviceAccount.automountToken }}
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
      {{- $spread := default list .Values.topologySpreadConstraints }}
      {{- if and .Values.zoneLabel (not (contains (quote .Values.zoneLabel) (toJson $spread))) }}
      {{- $spread = prepend $spread (dict "maxSkew" 1 "topologyKey" .Values.zoneLabel "whenUnsatisfiable" "DoNotSchedule") }}
      {{- end }}
      {{- with $spread }}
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
            {{- if not (contains "\"NEXUSD_NODE_ZONE\"" (toJson .Values.env)) }}
            - name: NEXUSD_NODE_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: {{ with .Values.zoneLabel }}metadata.labels['{{ . }}']{{ else }}spec.nodeName{{ end }}
            {{- end }}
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
          {{- $drainMs := dig "delivery" "drain-timeout-ms" 10000 .Values.config | include "nexusd.ms" | int64 }}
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
          # Ready means listening, done with reading the stored jobs, and not draining. It needs no peer.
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
          # The JVM sizes its heap once.
          resizePolicy:
            - resourceName: memory
              restartPolicy: RestartContainer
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
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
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
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}

{{/* Lets links, probes and scrapes bypass the proxy of a service mesh. Sidecars listen on 5671, whatever the port of the servers. */}}
{{- define "nexusd.proxyAnnotations" -}}
{{- $mesh := include "nexusd.port" (dict "root" . "of" "mesh") }}
{{- $inbound := printf "%s,%s" $mesh (include "nexusd.port" (dict "root" . "of" "admin")) | quote }}
{{- $outbound := list $mesh "5671" | uniq | join "," | quote }}
{{- if eq (toString .Values.serviceMesh) "istio" }}
traffic.sidecar.istio.io/excludeInboundPorts: {{ $inbound }}
traffic.sidecar.istio.io/excludeOutboundPorts: {{ $outbound }}
sidecar.istio.io/nativeSidecar: "true"
{{- else if eq (toString .Values.serviceMesh) "linkerd" }}
config.linkerd.io/skip-inbound-ports: {{ $inbound }}
config.linkerd.io/skip-outbound-ports: {{ $outbound }}
{{- end }}
{{- end }}
