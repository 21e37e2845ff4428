# The configuration of NexusD: every key, with its default as a comment. To set a key, write a value after its colon.
#
# Environment variables (NEXUSD_MESH_PORT for mesh.port, and so on) override this file, and command line flags override both.
# A key without a value counts as not set. Times are in milliseconds (ms), sizes in bytes or with a unit: 64K, 50M and 1G are
# powers of 1024 (64KB and 64KiB are the same).
# Edits take effect within seconds, without a restart and without disturbing what the edited keys do not concern. If the file
# has an error, none of its changes are applied.
# `nexusd --check-config` validates this file and prints the effective configuration with the source of each value.

cluster:
  # Only nodes with the same cluster id connect to each other. Setting it, even to default, opens the mesh port and the beacons to
  # other hosts.
  # Value: 1 to 128 visible characters without whitespace.
  id: # default

node:
  # Name of this node in logs, metrics and the member lists of other nodes; it should be unique.
  # Value: 1 to 253 visible characters without whitespace. Not set: host name.
  name:
  # Address that other nodes dial to reach this node; by default the one that the routing table prefers.
  # Value: an IP address or a host name, without port; empty chooses one. Not set: first non-loopback address.
  advertise:
  # Failure domain of this node, such as its host or rack. Replicas of jobs, durable subscriptions and wills go to another one
  # where there is one.
  # Value: at most 253 characters; empty for none. Not set: none.
  zone:
  # A sidecar runs beside an application; servers keep the state of the mesh, and give sidecars the access rules. A change takes
  # effect at the next start.
  # Value: one of server, sidecar.
  role: # server
  # Which nodes keep state: ranked prefers servers with a data directory, then other servers; equal treats all nodes alike. A
  # change takes effect at the next start.
  # Value: one of ranked, equal.
  placement: # ranked

# The listener for other nodes.
mesh:
  # Address of the listener for other nodes. 0.0.0.0 and "::" stand for all addresses, IPv4 and IPv6.
  # Value: an IP address or a host name, without port. Not set: 127.0.0.1, or 0.0.0.0 with a cluster id or an address of another
  # host.
  bind:
  # TCP port of the listener for other nodes; 0 chooses a free port.
  # Value: an integer from 0 to 65535.
  port: # 5671
  # Up to this number of nodes, each keeps links to all others; in a larger mesh only to its neighbours, and other links open on
  # demand.
  # Value: an integer from 2 to 4096.
  full-mesh-limit: # 32
  # Maximum number of messages queued for one peer; publishers wait for a slow link first, then messages are dropped and counted
  # as link_overflow.
  # Value: an integer from 1 to 10000000.
  outbound-queue-limit: # 10000
  # Maximum size of the queue of one peer, with the same effect.
  # Value: an integer from 1024 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  outbound-queue-bytes: # 33554432
  # Time limit for the TLS handshake and HTTP preface of a new connection; connections.request-timeout-ms applies too.
  # Value: an integer from 100 to 3600000 or a time such as 30s, 10m or 2h.
  handshake-timeout-ms: # 10000
  tls:
    # TLS between nodes: optional accepts connections with and without it and dials with TLS first; required refuses others.
    # Value: one of off, optional, required.
    mode: # off
    # Names that the certificates of nodes must have; * stands for one path segment or one DNS label. Examples: *.mesh.example,
    # spiffe://example/node/*.
    # Value: a list of DNS names such as *.mesh.example and URIs such as spiffe://example/node/*. Not set: any certificate of
    # tls.ca.
    peers:
    # Further names that may join the mesh, as sidecars with only the rights that the access rules give to their name. Example:
    # spiffe://example/ns/*/sa/*. A name that mesh.tls.peers has without a * remains that of a node.
    # Value: a list of DNS names such as *.mesh.example and URIs such as spiffe://example/node/*. Not set: none.
    sidecars:
  # Maximum size of the queues of all peers together; the largest ones are full first. At least 1.5 times
  # mesh.outbound-queue-bytes applies, and at most half of the memory limit.
  # Value: an integer from 1024 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  outbound-total-bytes: # 268435456
  # In a sparse mesh, the time without use after which a link that was opened on demand is closed.
  # Value: an integer from 100 to 86400000 or a time such as 30s, 10m or 2h.
  link-idle-ms: # 90000

# The listener for applications.
app:
  # Address of the listener for applications. 127.0.0.1 serves this host only.
  # Value: an IP address or a host name, without port.
  bind: # 127.0.0.1
  # TCP port of the listener for applications; 0 chooses a free port.
  # Value: an integer from 0 to 65535.
  port: # 5672
  # Maximum payload of a message; it should be the same on all nodes.
  # Value: an integer from 1 to 268435456 or a size such as 64K, 50M or 1G (powers of 1024).
  max-payload-bytes: # 4194304
  # Maximum number of subscriptions, including paused ones.
  # Value: an integer from 1 to 10000000.
  max-subscriptions: # 10000
  # Maximum number of topic filters of one subscription.
  # Value: an integer from 1 to 1000000.
  max-topics-per-subscription: # 1000
  http:
    # Whether the listener for applications also serves HTTP requests, Server-Sent Events and WebSockets.
    # Value: true or false.
    enabled: # true
    # Origins of web pages that may use HTTP on the listener for applications; * allows all. Programs other than browsers need no
    # entry.
    # Value: a list of origins such as https://app.example or http://localhost:3000, or * for all. Not set: none.
    cors-origins:
    # Host names under which a proxy on this host passes on HTTP requests, besides those of the allowed origins.
    # Value: a list of host names such as console.example, without ports. Not set: none.
    host-names:
  # Maximum number of connections of applications on other hosts, and as many again of this host.
  # Value: an integer from 1 to 10000000.
  max-connections: # 10000
  # Maximum number of connections of applications on one other host.
  # Value: an integer from 1 to 10000000.
  max-connections-per-address: # 1000
  # Time limit for the TLS handshake and HTTP preface of a new connection; connections.request-timeout-ms applies too.
  # Value: an integer from 100 to 3600000 or a time such as 30s, 10m or 2h.
  handshake-timeout-ms: # 10000
  # Unix socket for applications on this host, besides the port. They are identified by their user. The caller is unix: followed
  # by the name of the user.
  # Value: a path; empty for none. Not set: none.
  socket:
  # Permissions of that socket.
  # Value: three octal digits with or without a leading 0, such as 0660.
  socket-mode: # 0660
  tls:
    # TLS for applications: optional accepts connections with and without it on the same port; required refuses others.
    # Value: one of off, optional, required.
    mode: # off
    # Certificate authorities of applications, in PEM. If set, clients are asked for a certificate, which identifies them.
    # Value: the path of a file; empty for none. Not set: none.
    client-ca:
    # Certificate of the listener for applications, if it is not that of the node, in PEM.
    # Value: the path of a file; empty for none. Not set: none.
    cert:
    # Private key of that certificate, in PEM.
    # Value: the path of a file; empty for none. Not set: none.
    key:

mqtt:
  # Address of the listener for MQTT clients.
  # Value: an IP address or a host name, without port. Not set: that of app.bind.
  bind:
  # TCP port for MQTT, also with TLS and over WebSockets; 0 turns it off.
  # Value: an integer from 0 to 65535.
  port: # 0
  # Maximum number of MQTT connections of other hosts, and as many again of this host.
  # Value: an integer from 1 to 10000000.
  max-connections: # 20000
  # Maximum number of MQTT connections of one other host, which may be a load balancer.
  # Value: an integer from 1 to 10000000.
  max-connections-per-address: # 15000
  # Time limit for the TLS handshake and the CONNECT of a new connection; connections.request-timeout-ms applies too.
  # Value: an integer from 100 to 3600000 or a time such as 30s, 10m or 2h.
  handshake-timeout-ms: # 10000
  # Keep-alive of MQTT 5 clients that ask for a longer one, or for none; 0 leaves the choice to them.
  # Value: an integer from 0 to 65535 or a time such as 30s, 10m or 2h.
  max-keep-alive-s: # 0
  # Number of MQTT sessions, connected or not, from which a new one ends the session that has been absent longest, or is refused
  # if all are connected.
  # Value: an integer from 1 to 10000000.
  max-sessions: # 20000
  # Longest time for which the session of a disconnected MQTT client is kept, and that of version 3.1.1.
  # Value: an integer from 0 to 2147483647 or a time such as 30s, 10m or 2h, or never.
  max-session-expiry-s: # never
  # Client ids whose absent sessions never end for lack of room, so that their publishers are refused instead; * stands for any
  # text.
  # Value: at most 512 characters; empty for none.
  kept-sessions: # 
  # Handling of a denied, invalid or too large PUBLISH of version 3 or with QoS 0: disconnect the client, or acknowledge, drop and
  # count the message.
  # Value: one of disconnect, drop.
  on-refused-publish: # disconnect

# The HTTP server for probes, metrics and views.
admin:
  # Address of the HTTP server for probes, metrics and views.
  # Value: an IP address or a host name, without port.
  bind: # 127.0.0.1
  # TCP port of the HTTP server for probes, metrics and views; 0 turns it off. If the key is not set and another process uses the
  # default port, the daemon starts without the server and retries. If a port that is set is in use, the daemon does not start.
  # Value: an integer from 0 to 65535.
  port: # 9090
  # Whether callers on other hosts may use the AdminService, /meshz, /explainz and /trafficz. The AdminService is on the
  # application port, and shows subscriptions, the configuration and messages.
  # Value: true or false.
  remote: # false
  # Names under which the web console and the views may be opened, besides localhost and node.name. An ingress or a Service needs
  # an entry; IP addresses are always accepted.
  # Value: a list of host names such as console.example, without ports. Not set: none.
  host-names:
  # Paths of the admin port for which access rules require the right admin: views, or all including metrics. Probes are always
  # open.
  # Value: one of views, all.
  auth: # views
  tls:
    # TLS for the admin port: optional or required, as for applications. Probes stay available without it.
    # Value: one of off, optional, required.
    mode: # off

# Connections to any of the listeners above.
connections:
  # Time without received data after which an HTTP/2 ping is sent on a connection.
  # Value: an integer from 100 to 86400000 or a time such as 30s, 10m or 2h.
  keepalive-interval-ms: # 10000
  # Time limit for the response to that ping; then the connection is closed.
  # Value: an integer from 100 to 86400000 or a time such as 30s, 10m or 2h.
  keepalive-timeout-ms: # 20000
  # Time limit for the HTTP preface of a new connection, and for each 16 KiB of an incomplete request.
  # Value: an integer from 100 to 86400000 or a time such as 30s, 10m or 2h.
  request-timeout-ms: # 30000
  # Time after which a connection without open calls is closed; clients reconnect when they need it.
  # Value: an integer from 1000 to 2147483647 or a time such as 30s, 10m or 2h.
  idle-timeout-ms: # 3600000
  # Maximum number of connections to one port; further ones are closed at once.
  # Value: an integer from 1 to 10000000.
  max-per-port: # 20000
  # Maximum rate of HTTP/2 control frames on one connection; a cancelled call counts as two. These are all frames other than
  # requests and data.
  # Value: an integer from 100 to 10000000.
  max-control-frames-per-second: # 10000
  # Maximum size of the headers of one call, with 32 bytes added for each header as in HTTP/2; larger calls are rejected.
  # Value: an integer from 1024 to 262144 or a size such as 64K, 50M or 1G (powers of 1024).
  max-metadata-bytes: # 8192
  # Maximum memory for the requests of all connections: headers of open calls, incomplete and unanswered messages; 0 is a third of
  # the memory limit. One connection can use all that the others leave free. Less than 1 MiB counts as 1 MiB.
  # Value: an integer from 0 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  max-request-bytes: # 0

# Certificates, for links to other nodes and for all listeners. Files are read again when they change; new connections use the new
# content, and links are renewed one after the other.
tls:
  # Certificate of this node, in PEM, for all listeners and for links to other nodes. The certificates of intermediate authorities
  # follow it.
  # Value: the path of a file; empty for none. Not set: none.
  cert:
  # Private key of that certificate, in PEM. It must not have a password.
  # Value: the path of a file; empty for none. Not set: none.
  key:
  # Certificate authorities of nodes, in PEM. During a change, it contains the old and the new one.
  # Value: the path of a file; empty for none. Not set: none.
  ca:
  # SHA-256 fingerprints of certificates that are refused, one in each line.
  # Value: the path of a file; empty for none. Not set: none.
  denied:
  # Lowest accepted version of TLS.
  # Value: one of 1.2, 1.3.
  min-version: # 1.2
  # Implementation of TLS: auto uses OpenSSL if its library loads, otherwise that of the JDK.
  # Value: one of auto, openssl, jdk.
  engine: # auto

# Credentials of applications. A call may have a token (authorization: Bearer TOKEN); otherwise the certificate of the connection
# or the user behind a unix socket identifies the caller.
auth:
  # Whether calls without a credential are refused. Otherwise their caller is anonymous.
  # Value: true or false.
  required: # false
  # Static tokens: principals with the SHA-256 hashes of their tokens, in YAML. The command nexusd token prints entries for it.
  # Value: the path of a file; empty for none. Not set: none.
  tokens:
  # Users of MQTT clients with the hashes of their passwords, as mosquitto_passwd writes them.
  # Value: the path of a file; empty for none. Not set: none.
  passwords:
  # Connections without TLS on which tokens and passwords are accepted: those of this host, none or all.
  # Value: one of loopback, never, always.
  tokens-in-clear: # loopback
  jwt:
    # Public keys of JSON Web Tokens, as a JWKS file or its URL. Requires an issuer and an audience. A URL must use https, except
    # on the loopback interface.
    # Value: the path of a file, or a URL; empty for none. Not set: discovered from the issuer.
    keys:
    # Issuer that tokens must have (iss). Without auth.jwt.keys, its keys are found by OpenID Connect discovery.
    # Value: at most 1024 characters; empty for none. Not set: none.
    issuer:
    # Audience that tokens must have.
    # Value: at most 1024 characters; empty for none. Not set: none.
    audience:
    # Claim with the audience, such as client_id for the access tokens of Amazon Cognito.
    # Value: 1 to 128 visible characters without whitespace.
    audience-claim: # aud
    # Claim with the name of the caller.
    # Value: 1 to 128 visible characters without whitespace.
    principal: # sub
    # Claim with the roles of the caller.
    # Value: at most 1024 characters; empty for none. Not set: none.
    roles:
    # Allowed difference of clocks for the times in tokens.
    # Value: an integer from 0 to 3600000 or a time such as 30s, 10m or 2h.
    leeway-ms: # 30000
    # Certificate authorities of the identity provider, in PEM, in place of those of the JVM.
    # Value: the path of a file; empty for none. Not set: none.
    ca:
    # Bearer token with which the keys are fetched, if the provider requires one, as Kubernetes does.
    # Value: the path of a file; empty for none. Not set: none.
    token-file:
    # Forward proxy through which the keys of auth.jwt.issuer are fetched, as http://HOST:PORT.
    # Value: the URL of an HTTP proxy. Not set: none.
    proxy:
    # Interval at which the keys are fetched. A token with an unknown key causes a fetch too.
    # Value: an integer from 1000 to 86400000 or a time such as 30s, 10m or 2h.
    refresh-ms: # 60000
    # Further issuers, each with its own keys, audiences and claims. Its name and a colon precede its principals and roles.
    # Value: a list of at most 32 mappings with name, issuer and audience, and optionally audience-claim, principal, roles, keys,
    # ca, token-file, proxy. Not set: none.
    issuers:

acl:
  # Access rules, in YAML. If set, everything that no rule allows is denied; otherwise everything is allowed.
  # Value: the path of a file; empty for none. Not set: none.
  file:

discovery:
  multicast:
    # Whether nodes discover each other by multicast; auto means only if neither static nor DNS peers are configured.
    # Value: one of auto, true, false.
    enabled: # auto
    # Multicast address of the beacons. It must be the same on all nodes. Beacons announce addresses of the same family, IPv4 or
    # IPv6.
    # Value: a multicast address (224.0.0.0 to 239.255.255.255, or IPv6 ff02:: to ff0e::) without zone.
    group: # 239.255.42.1
    # UDP port of the beacons; several daemons on one host can share it.
    # Value: an integer from 1 to 65535.
    port: # 5670
    # Multicast TTL of the beacons: 0 reaches this host only, 1 the local network.
    # Value: an integer from 0 to 255.
    ttl: # 1
    # Network interface of the beacons; auto uses all interfaces that support multicast, and loopback stays on this host.
    # Value: auto, loopback, or the name of a network interface (1 to 64 characters without whitespace, '/' or ','). Not set:
    # loopback, or auto with a cluster id or an address of another host.
    interface:
  # Interval of beacons and heartbeats; a node that is silent for two intervals is suspected.
  # Value: an integer from 10 to 3600000 or a time such as 30s, 10m or 2h.
  beacon-interval-ms: # 1000
  # Time without heartbeats after which a node is removed as dead, in a sparse mesh from its accusation on; greater than the
  # beacon interval.
  # Value: an integer from 20 to 86400000 or a time such as 30s, 10m or 2h.
  peer-timeout-ms: # 5000
  # One or two keys for the signatures of beacons, each 32 bytes or more in base64. The first signs, both verify.
  # Value: the path of a file; empty for none. Not set: none.
  keys:
  # Treatment of beacons without a valid signature: required ignores them, warn accepts and counts unsigned ones; auto means
  # required if there are keys.
  # Value: one of auto, required, warn, off.
  verify: # auto

peers:
  # Nodes that are always dialed; of two nodes, one needs to list the other. An IPv6 address needs brackets, and quotes in YAML:
  # "[fe80::1%eth0]:5671".
  # Value: host:port or [ipv6]:port, several separated by commas, at most 1000. Not set: none.
  static:
  # DNS names, such as a headless Service, whose addresses are all dialed; names starting with _ are looked up as SRV records.
  # They are resolved periodically. For a name such as _mesh._tcp.name, every host and port of its records is dialed.
  # Value: host:port, [ipv6]:port or a service such as _mesh._tcp.name, several separated by commas, at most 1000. Not set: none.
  dns:
  # Interval at which the names in peers.dns are resolved.
  # Value: an integer from 100 to 86400000 or a time such as 30s, 10m or 2h.
  dns-refresh-ms: # 5000
  # Number of failed dials at the fixed interval before a warning is logged and the interval grows.
  # Value: an integer from 0 to 1000000.
  retry-count: # 10
  # Interval of the first retry-count dials of a peer, and of all dials of a member.
  # Value: an integer from 10 to 3600000 or a time such as 30s, 10m or 2h.
  retry-interval-ms: # 2000
  # Maximum interval of later dials, which never stop; at least the retry interval. A sidecar without a server dials every 2 s.
  # Value: an integer from 10 to 86400000 or a time such as 30s, 10m or 2h.
  retry-max-interval-ms: # 60000
  # Time limit for one dial: name resolution, connection and exchange of identities.
  # Value: an integer from 10 to 600000 or a time such as 30s, 10m or 2h.
  dial-timeout-ms: # 5000

delivery:
  # Maximum number of messages queued for one subscription.
  # Value: an integer from 1 to 10000000.
  subscriber-queue-limit: # 10000
  # Maximum size of the queue of one subscription.
  # Value: an integer from 1024 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  subscriber-queue-bytes: # 33554432
  # Handling of a message for a subscription whose queue is full. drop-oldest makes room, drop-newest drops this message, block
  # delays the publisher.
  # Value: one of drop-oldest, drop-newest, block.
  backpressure-policy: # drop-oldest
  # Handling of a message for a full durable subscription or stored MQTT session. With refuse, it keeps all messages and its
  # publishers are refused. With drop, it has the limits and the policy of a plain subscription.
  # Value: one of refuse, drop.
  stored-when-full: # refuse
  # Maximum time that a publish waits for a slow receiver; with the policy block, the oldest message is dropped then. Only the
  # policy block also waits for a receiver that makes no progress. With 0, publishes never wait.
  # Value: an integer from 0 to 3600000 or a time such as 30s, 10m or 2h.
  block-timeout-ms: # 5000
  # Maximum share of the time for which a slow subscriber delays publishers that have other receivers too. Beyond it the policy
  # applies to its queue. With 0 it never delays them, with 100 without a limit.
  # Value: an integer from 0 to 100.
  slow-subscriber-share: # 20
  # Lifetime of messages that do not set one; 0 is unlimited.
  # Value: an integer from 0 to 315360000000 or a time such as 30s, 10m or 2h.
  default-message-ttl-ms: # 0
  # Interval at which expired messages are removed from memory; they are never delivered, even before that.
  # Value: an integer from 10 to 3600000 or a time such as 30s, 10m or 2h.
  ttl-reaper-interval-ms: # 1000
  # Time limit for delivering queued messages when the daemon stops. With 0 it stops at once.
  # Value: an integer from 0 to 3600000 or a time such as 30s, 10m or 2h.
  drain-timeout-ms: # 10000

# What subscriptions resume from, and for how long.
history:
  # Time for which a paused subscription can be resumed.
  # Value: an integer from 0 to 315360000000 or a time such as 30s, 10m or 2h.
  paused-subscription-ttl-ms: # 300000
  # Time for which a durable subscription and its messages last without a subscriber. Downtime of its node does not count.
  # Value: an integer from 0 to 315360000000 or a time such as 30s, 10m or 2h, or never.
  durable-subscription-ttl-ms: # never
  # Time for which a subscription can be resumed after its stream broke.
  # Value: an integer from 0 to 86400000 or a time such as 30s, 10m or 2h.
  linger-ms: # 30000
  # Maximum size of the origin log, from which subscribers on any node recover messages. With 0 there is no log.
  # Value: an integer from 0 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  log-bytes: # 58720256

# The last retained message of each topic, for later subscribers.
retained:
  # Number of topics with a retained message from which new topics are refused; 0 retains none.
  # Value: an integer from 0 to 10000000.
  max-messages: # 100000
  # Size of all retained messages from which new or larger ones are refused. A reserve of half as much is for wills, small
  # replacements and small principals. With 0 all are refused.
  # Value: an integer from 0 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  max-bytes: # 67108864

# Messages for consumer groups of workers.
jobs:
  # Memory for the open jobs that this node owns; at most a third of the memory limit. With a data directory, further jobs wait on
  # disk.
  # Value: an integer from 1024 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  backlog-bytes: # 67108864
  # Whether another node gets a copy of each job before its publish is confirmed.
  # Value: true or false.
  standby: # true
  # Nodes that must have a job before its publish is confirmed. With 2, it is refused otherwise, as is every publish before the
  # node has joined its mesh. A server with a disk counts disks.
  # Value: an integer from 1 to 2.
  min-copies: # 1
  # Time for which a group keeps and collects jobs after its last worker has left.
  # Value: an integer from 0 to 315360000000 or a time such as 30s, 10m or 2h, or never.
  group-linger-ms: # never
  # Time for which a failed job stays in its group.
  # Value: an integer from 0 to 315360000000 or a time such as 30s, 10m or 2h, or never.
  failed-retention-ms: # never
  # Time after a publish in which another one with its deduplication id is a duplicate. Use one value on all nodes.
  # Value: an integer from 1 to 31622400000 or a time such as 30s, 10m or 2h.
  dedup-window-ms: # 300000
  # Longest wait for a missing server whose data directory may have ids, ordered jobs, or the record that stored jobs have ended.
  # Value: an integer from 0 to 315360000000 or a time such as 30s, 10m or 2h.
  holder-wait-ms: # 600000
  # Groups that collect jobs even without a worker, each as name/filter.
  # Value: a list of groups, each as its name, a slash and a topic filter, such as workers/jobs/#. Not set: none.
  groups:
  # Attempts and backoff for all workers of declared groups.
  # Value: a list of names of declared groups, each with attempts=N, backoff-ms=N or max-backoff-ms=N, such as mail attempts=5
  # backoff-ms=1000. Not set: none.
  retries:
  # Handling of a job of a declared group when the backlog is full.
  # Value: one of drop-oldest, drop-newest, block, refuse.
  when-full: # refuse
  # The same for other groups, unless a worker chooses a policy.
  # Value: one of drop-oldest, drop-newest, block, refuse.
  undeclared-when-full: # refuse

data:
  # Directory in which retained messages, jobs, MQTT sessions and durable subscriptions survive a restart; memory stores nothing.
  # Each node needs its own. A change takes effect at the next start.
  # Value: a path, or memory; empty for none. Not set: usual place of the platform.
  dir:
  # Size of the stored data from which publishes that need the disk are refused.
  # Value: an integer from 65536 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  max-bytes: # 1073741824
  # Whether the directory survives the loss of its host, as a network volume does. The disk then counts as a second copy for
  # jobs.min-copies.
  # Value: true or false.
  outlives-host: # false

memory:
  # Maximum memory of everything that grows with clients, topics and messages; 0 follows the heap and the limit of the container.
  # All other sizes are upper limits within it.
  # Value: an integer from 0 to 1099511627776 or a size such as 64K, 50M or 1G (powers of 1024).
  limit-bytes: # 0

metrics:
  # Number of topics with metrics of their own, in the order of their first message; 0 is none. The other topics are counted
  # together.
  # Value: an integer from 0 to 10000.
  topics: # 0

# OpenTelemetry spans (publish, route, forward, deliver).
tracing:
  # Whether trace spans are exported for messages that carry a sampled traceparent.
  # Value: true or false.
  enabled: # false
  # URL of the collector to which spans are sent by OTLP/HTTP.
  # Value: a URL such as http://host:4318/path.
  endpoint: # http://127.0.0.1:4318/v1/traces

log:
  # Minimum severity of log messages.
  # Value: one of TRACE, DEBUG, INFO, WARN, ERROR, FATAL.
  level: # INFO
  # Format of log lines: text or JSON.
  # Value: one of text, json.
  format: # text
