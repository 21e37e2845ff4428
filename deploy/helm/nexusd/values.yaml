# The values of the chart. With these defaults, it creates the same objects as k8s/ in the source of NexusD.

# Number of pods.
replicas: 3

image:
  # Name of the image, with its registry.
  repository: nexusd
  # Tag of the image. Empty: the appVersion of the chart.
  tag: ""
  # When nodes pull the image: Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent
# Secrets with the credentials of the registry, each as `name: …`.
imagePullSecrets: []

# Replaces the name of the chart in object names and in the label app.kubernetes.io/name.
nameOverride: ""
# Replaces the complete object name. Empty: the name of the release, followed by the name of the chart unless it contains it.
fullnameOverride: ""
# Name of the mesh: the default of its cluster.id, and the label nexusd.io/mesh of its sidecars. Empty: see Releases in the README.
meshName: ""
# Additional labels of all objects and pods.
commonLabels: {}
# Additional objects, such as a Certificate.
extraObjects: []

# Discovery of other pods: dns (the addresses of the headless Service), static (a list derived from `replicas`; scaling restarts
# the pods) or multicast (pods on the network of their machines, one per machine).
discovery: dns

# The configuration file of the daemon as a map. Running daemons apply
# changes made by `helm upgrade`; only a changed port restarts the pods. Defaults of the chart: cluster.id (`default` for the mesh
# nexusd, otherwise its name); peers.dns with discovery dns or static; discovery.multicast with
# discovery multicast.
config:
  # Every address of the pod.
  app:
    bind: 0.0.0.0
    port: 5672
  mesh:
    bind: 0.0.0.0
    port: 5671
    # For each peer.
    outbound-queue-bytes: 8388608
  admin:
    bind: 0.0.0.0
    port: 9090
  delivery:
    # For each subscription.
    subscriber-queue-bytes: 8388608
    # Shorter than terminationGracePeriodSeconds.
    drain-timeout-ms: 10000
  retained:
    max-bytes: 33554432
  log:
    level: INFO
    format: text

# Additional environment variables of the container, as in a pod spec. Variables NEXUSD_… have precedence over `config`.
env: []
# Additional arguments of the daemon. Flags have precedence over variables and `config`.
extraArgs: []
# Options of the JVM, which keep it below the memory limit.
javaOpts: >-
  -XX:MaxRAMPercentage=50 -XX:NewRatio=5 -XX:MaxDirectMemorySize=64m -XX:MaxMetaspaceSize=80m
  -XX:ReservedCodeCacheSize=48m -Xss512k -XX:+UseSerialGC -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError

# Resource requests and limits of the container.
resources:
  requests:
    cpu: 100m
    memory: 128Mi
  limits:
    cpu: 500m
    memory: 512Mi
# Seconds until a stopping pod is killed. Must exceed config.delivery.drain-timeout-ms, with some time for the JVM to exit.
terminationGracePeriodSeconds: 20
# Seconds for which a stopping pod serves on, so that it has left the Services when its clients reconnect. At most what the
# grace period leaves beside the drain is used.
shutdownDelaySeconds: 3
# Whether a Job runs `--check-config` of the image before each install and upgrade, which fails if the configuration is refused.
# The image and the Secrets must exist by then.
checkConfig: true

# Secrets whose files the pods can read, each with name and mountPath: certificates, tokens, access rules. Changed files apply without a restart.
secrets: []
# Additional volumes of the daemons, as in a pod spec.
extraVolumes: []
# Mounts of these volumes.
extraVolumeMounts: []
# istio or linkerd: lets links, probes and scrapes bypass its proxy. Empty: none.
serviceMesh: ""

# Annotations of the pods.
podAnnotations: {}
# Additional labels of the pods.
podLabels: {}
# Security context of the pods.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
# Security context of the container.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: ["ALL"]

# Label of the machines, such as topology.kubernetes.io/zone, over whose values servers and the copies of jobs are spread. Empty: the
# failure domain is the machine.
zoneLabel: ""
# Distribution of the pods. A constraint without a labelSelector applies to the pods of the release.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
# Affinity of the pods. With discovery multicast, the default is a podAntiAffinity that puts them on different machines.
affinity: {}
# Required labels of the machines.
nodeSelector: {}
# Tolerations of the pods.
tolerations: []
# Priority class of the pods. Empty: the default of the cluster.
priorityClassName: ""

persistence:
  # Whether each pod has a claim for its data directory. Kubernetes cannot change the claims of an existing StatefulSet.
  enabled: true
  # Size of each claim; twice config.data.max-bytes.
  size: 2Gi
  # Storage class of the claims. Empty: the default of the cluster. If its volumes outlive their machine, set config.data.outlives-host.
  storageClass: ""

serviceAccount:
  # Whether to create the ServiceAccount.
  create: true
  # Whether the daemons get its token, for config.auth.jwt.token-file.
  automountToken: false
  # Name of the ServiceAccount. Empty: the full name if the chart creates it, otherwise `default`.
  name: ""
  # Annotations of the ServiceAccount.
  annotations: {}

service:
  # Type of the Service for applications: ClusterIP, NodePort or LoadBalancer. By default the daemon accepts everybody.
  type: ClusterIP
  # Networks that may use a LoadBalancer. Empty: all.
  loadBalancerSourceRanges: []
  # Protocol of the application port, for a gateway that needs one. With kubernetes.io/h2c, WebSockets do not pass.
  appProtocol: ""
  # Annotations of the Service for applications.
  annotations: {}

daemonSet:
  # Whether to add a daemon on each machine, behind the Service NAME-local. It has the configuration and Secrets of the servers.
  enabled: false
  # Resource requests and limits of these daemons.
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 512Mi
  # Required labels of their machines.
  nodeSelector: {}
  # Their tolerations. Applications on a machine without a daemon cannot connect.
  tolerations: []

podDisruptionBudget:
  # Whether to create a PodDisruptionBudget.
  enabled: true
  # Number or percentage of pods that may be unavailable while machines are drained.
  maxUnavailable: 1

networkPolicy:
  # Whether to create a NetworkPolicy that opens the mesh port only to the release and its sidecars. Not created with discovery
  # multicast, because policies do not apply to pods on the network of their machines.
  enabled: true
  # Peers, as in a NetworkPolicy, that can connect to the application port. Empty: the namespace of the release and those with
  # its label nexusd.io/mesh, or all if service.type is not ClusterIP.
  appFrom: []
  # Peers that can connect to the port for probes and metrics, such as the monitoring. Empty: the namespace of the release and
  # those with its label nexusd.io/mesh. Probes of the kubelet are always allowed.
  adminFrom: []
  # Additional rules for incoming connections, for example from nodes outside the cluster.
  extraIngress: []
  # Additional rules for outgoing connections. Name servers, the mesh, and the ports of the URLs in config.auth.jwt and
  # config.tracing are always allowed.
  extraEgress: []

serviceMonitor:
  # Whether to create a ServiceMonitor, and PodMonitors for sidecars and the DaemonSet. Requires the Prometheus operator.
  enabled: false
  # Scrape interval, such as 30s. Empty: the default of Prometheus.
  interval: ""
  # Additional labels of the ServiceMonitor, by which Prometheus selects it.
  labels: {}
  # Additional fields of the endpoint of servers and the DaemonSet, such as scheme, tlsConfig and authorization.
  endpoint: {}

bridge:
  # Whether to add a bridge between the mesh and engines that store messages. It has the image, the Java options, the security
  # contexts and the node selection of the daemons.
  enabled: false
  # Number of pods of the bridge. More than one only if every route has a group.
  replicas: 1
  # The configuration file of the bridge as a map, see conf/bridge.yaml. Without engines and routes, nothing is carried. A running
  # bridge applies changes. Defaults of the chart: bridge.cluster (the cluster.id of the release) and daemon.addresses (its pods).
  config:
    admin:
      bind: 0.0.0.0
      port: 9091
    bridge:
      name: bridge
      # Shorter than terminationGracePeriodSeconds.
      drain-timeout-ms: 10000
    log:
      level: INFO
      format: text
  # Resource requests and limits of the bridge.
  resources:
    requests:
      cpu: 100m
      memory: 128Mi
    limits:
      cpu: 500m
      memory: 512Mi
  # Secrets whose files the bridge can read, each with name and mountPath: credentials of engines, certificates, tokens.
  secrets: []
