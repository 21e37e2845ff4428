# Every key of the bridge with its default. `bin/nexusd-bridge --check-config` validates this file. Changes are applied while the
# bridge runs. Each key has an environment variable: NEXUSD_ and its path in capitals, such as NEXUSD_LOG_LEVEL.

bridge:
  # Name of this bridge in logs, in the lists of clients, and in the header nexusd-via. Letters, digits, '_' and single '-'.
  name: bridge
  # The cluster.id of the daemon. Loops and the positions of sources are recognized by it, and for the default by an id that the
  # bridge keeps in the mesh.
  cluster: default
  # Time limit for messages in flight when the bridge stops or a route changes, 0 to 3600000 ms.
  drain-timeout-ms: 10000

# The connection to the mesh.
daemon:
  # The application port of the daemon beside the bridge, and of others for the time that it is not available.
  addresses: localhost:5672
  # Whether the connection uses TLS: true or false. ca and cert turn it on too.
  tls: false
  # Certificate authorities of the daemon, in PEM. Not set: those of the JVM.
  ca:
  # Certificate of the bridge, in PEM. Not set: none.
  cert:
  # Private key of that certificate, in PEM. Not set: none.
  key:
  # File with the token of the bridge. Not set: none.
  token-file:
  # The app.max-payload-bytes of the daemon. A refused record within that size waits for room, and is no dead letter.
  max-payload-bytes: 4194304

# The HTTP server for /livez, /readyz, /metrics, /varz and /configz.
admin:
  # Its address.
  bind: 127.0.0.1
  # Its TCP port, 0 to 65535; 0 turns it off.
  port: 9091
  # Host names under which a proxy on this host passes on requests for /varz and /configz. Not set: none.
  host-names:

log:
  # TRACE, DEBUG, INFO, WARN, ERROR or FATAL.
  level: INFO
  # text or json.
  format: text

# The engines, each with a name of your choice. Remove the '#' in front of the lines below to begin with an example.
#engines:
#  nats:
#    # Kind of the engine: nats is NATS with JetStream, whose streams have to exist; kafka is Apache Kafka.
#    type: nats
#    # Its servers; one is enough to find the others. Kafka: localhost:9092, for example.
#    servers: localhost:4222
#    # Whether connections use TLS: true or false. ca and cert turn it on too.
#    tls: false
#    # Certificate authorities of the servers, in PEM. Not set: those of the JVM.
#    ca:
#    # Certificate of the bridge for this engine, in PEM. Not set: none.
#    cert:
#    # Private key of that certificate, in PEM. Not set: none.
#    key:
#    # Name of the user. Not set: none.
#    user:
#    # File with the password of that user. Not set: none.
#    password-file:
#    # How that user of Kafka proves the password: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.
#    sasl-mechanism: SCRAM-SHA-512
#    # Credentials file of a NATS account (.creds). Not set: none.
#    credentials:
#    # Further properties of the client library of the engine, as NAME: VALUE. They have precedence. Not set: none.
#    options:

# The routes, each in one direction and with a name of your choice.
#routes:
#  plant:
#    # sink writes messages of the mesh to the engine, source publishes records of the engine in the mesh. retained keeps the retained
#    # messages of the mesh in the engine, and restores those that the mesh has lost.
#    direction: sink
#    # Name of the engine. Not needed if there is only one.
#    engine: nats
#    # Rules, of which the first matching one decides. 'from' is a filter of the side that is read: with + and # for a sink, with * and
#    # > for a source. 'to' is the name on the other side: {1} stands for the first wildcard, {topic} for the whole name, {key} for the
#    # key of the record, {header:NAME} for a header. A rule without 'to' leaves messages out. With retained, 'from' is a filter of the
#    # mesh, and 'to' the name of a key-value bucket (NATS) or of a compacted topic (Kafka), the same in all rules.
#    topics:
#      - from: sensors/internal/#
#      - from: sensors/+/temp
#        to: "plant.{1}"
#    # What the key of a record is taken from: topic, source, correlation, header:NAME, level:N or none. Records with one key keep
#    # their order.
#    key: topic
#    # Bridges with the same group share the messages of the route. Not set: none; a sink then gets everything, also what was published
#    # during a restart, and a source keeps its position under the names of the route and the mesh.
#    group:
#    # Where messages go that the other side will never accept: a topic of the mesh for a sink, a name of the engine for a source.
#    # Not set: none; such a message then blocks the route.
#    dead-letter:
#    # How often a message may be written to an engine by any bridge, 1 to 64.
#    max-hops: 1
#    # Where a source begins when its group is new: earliest or latest record.
#    start: earliest
#    # Maximum number of messages without a confirmation, 1 to 10000; further ones are not read.
#    window-messages: 2000
#    # Maximum size of their payloads in total, 1024 to 1073741824 bytes, or a size such as 32M.
#    window-bytes: 33554432
