# The configuration of NexusD: every key with its default. No key is required; delete those that you do not change.
#
# Environment variables (NEXUSD_MESH_PORT for mesh.port, and so on) override this file, and command line flags override both.
# A key without a value counts as not set. Times are in milliseconds (ms), sizes in bytes or with a unit: 64K, 50M and 1G are
# powers of 1024 (64KB and 64KiB are the same).
# Edits take effect within seconds, without a restart and without disturbing what the edited keys do not concern. If the file
# has an error, none of its changes are applied.
# `nexusd --check-config` validates this file and prints the effective configuration with the source of each value.

cluster:
  # Only nodes with the same cluster id connect to each other. 1 to 128 visible characters without whitespace.
  id: default

node:
  # Name of this node in logs, metrics and the member lists of other nodes; it should be unique.
  # 1 to 253 visible characters without whitespace. Not set: the host name.
  name:
  # Address that other nodes dial to reach this node: an IP address or a host name, without port.
  # Not set: the first non-loopback address. Of several, the one that the routing table prefers counts as the first.
  advertise:

# The listener for other nodes.
mesh:
  # IP address or host name. 0.0.0.0 or "::": all addresses, IPv4 and IPv6.
  bind: 0.0.0.0
  # TCP port, 0 to 65535. 0: any free port.
  port: 5671
  # Maximum number of messages queued for one peer while its link is slow or broken; further ones are dropped and counted as
  # link_overflow. 1 to 10000000.
  outbound-queue-limit: 10000
  # Maximum size of that queue. Bytes, 1024 to 1099511627776.
  outbound-queue-bytes: 33554432
  # Time limit for the TLS handshake and HTTP preface of a new connection; connections.request-timeout-ms applies too. ms, 100 to 3600000.
  handshake-timeout-ms: 10000
  tls:
    # TLS between nodes: off, optional or required. optional: accept connections with and without it, and dial with TLS first.
    mode: off
    # Names that the certificates of nodes must have: DNS names such as *.mesh.example and URIs such as spiffe://example/node/*.
    # A star stands for one label or path segment. A list, or one text with commas. Not set: any certificate of tls.ca.
    peers:

# The listener for applications.
app:
  # IP address or host name. 127.0.0.1: this host only.
  bind: 127.0.0.1
  # TCP port, 0 to 65535. 0: any free port.
  port: 5672
  # Maximum payload of a message; it should be the same on all nodes. Bytes, 1 to 268435456.
  max-payload-bytes: 4194304
  # Maximum number of subscriptions, including paused ones. 1 to 10000000.
  max-subscriptions: 10000
  # Maximum number of topic filters of one subscription. 1 to 1000000.
  max-topics-per-subscription: 1000
  http:
    # Whether this port also serves HTTP requests, Server-Sent Events and WebSockets. true or false.
    enabled: true
    # Origins of web pages that may use it, such as https://app.example, separated by commas; '*' allows all.
    # Not set: none. Programs other than browsers need no entry.
    cors-origins:
    # Host names under which a proxy on this host passes on requests, without ports, separated by commas.
    # Not set: none. The hosts of cors-origins need no entry.
    host-names:
  # Maximum number of connections of other hosts, and as many again of this host. 1 to 10000000.
  max-connections: 10000
  # Maximum number of connections of one other host. 1 to 10000000.
  max-connections-per-address: 1000
  # Time limit for the TLS handshake and HTTP preface of a new connection; connections.request-timeout-ms applies too. ms, 100 to 3600000.
  handshake-timeout-ms: 10000
  # Path of a unix socket for applications on this host, besides the port. The caller is the user of the application,
  # unix:<name>. Not set: none.
  socket:
  # Permissions of that socket, in octal digits.
  socket-mode: 0660
  tls:
    # TLS for applications: off, optional (connections with and without it, on the same port) or required.
    mode: off
    # Certificate authorities of applications, in PEM. If set, clients are asked for a certificate, and its name is the
    # caller. Not set: none.
    client-ca:
    # Certificate and private key of this listener, in PEM, if they are not those of the section tls. Not set: none.
    cert:
    # Not set: none.
    key:

# The HTTP server for probes, metrics and views.
admin:
  # IP address or host name.
  bind: 127.0.0.1
  # TCP port, 0 to 65535. 0: off. Not set: 9090; if another process uses that port, the daemon starts without the server and
  # retries. If a port that is set here is in use, the daemon does not start.
  port:
  # Whether callers on other hosts may use the AdminService, on the application port, and /meshz, /explainz and /trafficz:
  # true or false. The AdminService shows subscriptions, the configuration, and messages.
  remote: false
  # Names under which the web console and the views may be opened, such as that of an ingress or a Service: host names without ports,
  # separated by commas. IP addresses, localhost and node.name are always accepted. Not set: none.
  host-names:
  # With access rules, the paths that need the right admin: views (all except probes and metrics) or all (all except probes).
  auth: views
  tls:
    # TLS for the admin port: off, optional or required. Probes stay available without TLS.
    mode: off

# Connections to any of the listeners above.
connections:
  # Time without received data after which an HTTP/2 ping is sent on a connection. ms, 100 to 86400000.
  keepalive-interval-ms: 10000
  # Time limit for the response to that ping; then the connection is closed. ms, 100 to 86400000.
  keepalive-timeout-ms: 20000
  # Time limit for the HTTP preface of a new connection, and for each 16 KiB of an incomplete request. ms, 100 to 86400000.
  request-timeout-ms: 30000
  # Time after which a connection without open calls is closed; clients reconnect when they need it. ms, 1000 to 2147483647.
  idle-timeout-ms: 3600000
  # Maximum number of connections to one port; further ones are closed at once. 1 to 10000000.
  max-per-port: 20000
  # Maximum rate of HTTP/2 frames other than requests and data on one connection; a cancelled call counts as two.
  # 100 to 10000000.
  max-control-frames-per-second: 10000
  # Maximum size of the headers of one call, with 32 bytes added for each header as in HTTP/2; larger calls are rejected.
  # Bytes, 1024 to 262144.
  max-metadata-bytes: 8192
  # Maximum memory for the requests of all connections: headers of open calls, incomplete and unanswered messages.
  # One connection can use all that the others leave free. Bytes, 0 to 1099511627776; 0 is a quarter of the heap, and
  # less than 1 MiB counts as 1 MiB.
  max-request-bytes: 0

# Certificates, for links to other nodes and for all listeners. Files are read again when they change; new connections use the
# new content, and links are renewed one after the other. docs/security.md describes the setup.
tls:
  # Certificate of this node in PEM, followed by those of intermediate authorities. Not set: none.
  cert:
  # Its private key in PEM, without a password. Not set: none.
  key:
  # Certificate authorities of nodes, in PEM. During a change, the file contains the old and the new one. Not set: none.
  ca:
  # SHA-256 fingerprints of certificates that are refused, one in each line. Not set: none.
  denied:
  # Lowest accepted version of TLS: 1.2 or 1.3.
  min-version: 1.2
  # Implementation of TLS: auto (OpenSSL if its library loads, otherwise that of the JDK), openssl or jdk.
  engine: auto

# Credentials of applications. A call may have a token (authorization: Bearer TOKEN); otherwise the certificate of the connection
# or the user behind a unix socket identifies the caller.
auth:
  # Whether calls without a credential are refused: true or false. Otherwise their caller is anonymous.
  required: false
  # File of static tokens, in YAML; nexusd token prints its entries. Not set: none.
  tokens:
  # Connections without TLS on which tokens are accepted: loopback (of this host), never or always.
  tokens-in-clear: loopback
  jwt:
    # File with the public keys of JSON Web Tokens (JWKS). It needs an issuer and an audience. Not set: none.
    keys:
    # Issuer that tokens must have (iss). Not set: none.
    issuer:
    # Audience that tokens must have (aud). Not set: none.
    audience:
    # Claim with the name of the caller.
    principal: sub
    # Claim with the roles of the caller. Not set: none.
    roles:
    # Allowed difference of clocks for the times in tokens. ms, 0 to 3600000.
    leeway-ms: 30000

acl:
  # File of access rules, in YAML. If set, everything that no rule allows is denied. Not set: none.
  file:

discovery:
  multicast:
    # Whether nodes discover each other by multicast: auto, true or false. auto: if neither static nor DNS peers are configured.
    enabled: auto
    # Multicast address of the beacons, IPv4 or IPv6 (such as ff05::2a01), the same on all nodes. Beacons announce addresses of
    # the same family.
    group: 239.255.42.1
    # UDP port of the beacons, 1 to 65535; several daemons on one host can share it.
    port: 5670
    # Multicast TTL of the beacons, 0 to 255. 0: this host only, 1: the local network.
    ttl: 1
    # Name of the network interface of the beacons. auto: all interfaces that support multicast.
    interface: auto
  # Interval of beacons and heartbeats; a node that is silent for two intervals is suspected. ms, 10 to 3600000.
  beacon-interval-ms: 1000
  # Time without heartbeats after which a node is removed as dead. ms, 20 to 86400000, greater than the beacon interval.
  peer-timeout-ms: 5000
  # File with one or two keys for the signatures of beacons, each 32 bytes or more in base64. The first signs, both verify.
  # Not set: none.
  keys:
  # Beacons without a valid signature: required (ignore them), warn (accept unsigned ones, and count them) or off. auto: required
  # if there are keys.
  verify: auto

peers:
  # Nodes that are always dialed; of two nodes, one needs to list the other. A list of host:port, or one text with commas. IPv6
  # addresses are written as "[address]:port", with quotes, and link-local ones as "[fe80::1%eth0]:port". At most 1000.
  # Not set: none.
  static:
  # DNS names, such as a headless Service, whose addresses are all dialed. host:port as above, or the name of a service such as
  # _mesh._tcp.name, for which every host and port of its SRV records is dialed. They are resolved periodically. Not set: none.
  dns:
  # Interval at which the names in dns are resolved. ms, 100 to 86400000.
  dns-refresh-ms: 5000
  # Number of failed dials at the fixed interval before a warning is logged and the interval grows. 0 to 1000000.
  retry-count: 10
  # The fixed interval. ms, 10 to 3600000.
  retry-interval-ms: 2000
  # Maximum interval of later dials, which never stop. ms, 10 to 86400000, at least the fixed interval.
  retry-max-interval-ms: 60000
  # Time limit for one dial: name resolution, connection and exchange of identities. ms, 10 to 600000.
  dial-timeout-ms: 5000

delivery:
  # Maximum number of messages queued for one subscription. 1 to 10000000.
  subscriber-queue-limit: 10000
  # Maximum size of that queue. Bytes, 1024 to 1099511627776.
  subscriber-queue-bytes: 33554432
  # Handling of a message for a subscription whose queue is full: drop-oldest (make space), drop-newest (drop this message) or
  # block (delay the publisher).
  backpressure-policy: drop-oldest
  # Maximum time that a publish waits for a slow receiver that makes progress. With the policy block it also waits for one that
  # does not, and then the oldest message is dropped. ms, 0 to 3600000. 0: publishes never wait.
  block-timeout-ms: 5000
  # Maximum share of the time for which a slow subscriber delays publishers that have other receivers too; beyond it the policy
  # applies to its queue. Percent, 0 to 100. 0: never. 100: no limit.
  slow-subscriber-share: 20
  # Lifetime of messages that do not set one. ms, 0 to 315360000000. 0: unlimited.
  default-message-ttl-ms: 0
  # Interval at which expired messages are removed from memory; they are never delivered, even before that. ms, 10 to 3600000.
  ttl-reaper-interval-ms: 1000
  # Time limit for delivering queued messages when the daemon stops. ms, 0 to 3600000. 0: stop at once.
  drain-timeout-ms: 10000

# Recent messages, kept for subscriptions that resume.
history:
  # Number of messages kept of each topic, 0 to 1000000. 0: none.
  messages-per-topic: 1000
  # Maximum size of the history of all topics; beyond it the least recently used topic is removed. Bytes, 0 to 1099511627776.
  # 0: no history.
  max-bytes: 52428800
  # Time for which a paused subscription can be resumed. ms, 0 to 315360000000.
  paused-subscription-ttl-ms: 300000
  # Time for which a subscription can be resumed after its stream broke. ms, 0 to 86400000.
  linger-ms: 30000
  # Maximum size of the origin log, from which subscribers on any node recover messages; at most a quarter of the heap.
  # Bytes, 0 to 1099511627776. 0: none.
  log-bytes: 58720256

# The last retained message of each topic, for later subscribers.
retained:
  # Maximum number of retained messages, 0 to 10000000. 0: none.
  max-messages: 100000
  # Maximum size of all retained messages. Bytes, 0 to 1099511627776. 0: none.
  max-bytes: 67108864

# Messages for acknowledged groups.
jobs:
  # Maximum size of the open jobs that were published on this node; at most a third of the heap.
  # Bytes, 1024 to 1099511627776.
  backlog-bytes: 67108864
  # Whether another node gets a copy of each job before its publish is confirmed.
  # true or false.
  standby: true
  # Time for which a group keeps and collects jobs after its last worker has left.
  # Milliseconds, 0 to 315360000000.
  group-linger-ms: 300000
  # Groups that collect jobs even without a worker, each as name/filter.
  # A list, such as [workers/jobs/#]. Not set: none.
  groups:
  # Handling of a job of a declared group when the backlog is full.
  # drop-oldest, drop-newest, block or refuse.
  when-full: refuse

metrics:
  # Number of topics with metrics of their own, in the order of their first message, 0 to 10000; the others are counted
  # together. 0: none.
  topics: 0

# OpenTelemetry spans (publish, route, forward, deliver).
tracing:
  # Whether trace spans are exported for messages that carry a sampled traceparent: true or false.
  enabled: false
  # URL of the OTLP/HTTP collector, such as http://host:4318/path.
  endpoint: http://127.0.0.1:4318/v1/traces

log:
  # Minimum severity of log messages: TRACE, DEBUG, INFO, WARN, ERROR or FATAL.
  level: INFO
  # Format of log lines: text or json.
  format: text
