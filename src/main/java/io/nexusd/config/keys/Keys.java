package io.nexusd.config.keys;

import static io.nexusd.config.schema.Units.MANY;
import static io.nexusd.config.schema.Units.MIB;
import static io.nexusd.config.schema.Units.ONE_TIB;
import static io.nexusd.config.schema.ValueTypes.address;
import static io.nexusd.config.schema.ValueTypes.integer;
import static io.nexusd.config.schema.ValueTypes.longInteger;
import static io.nexusd.config.schema.ValueTypes.oneOf;
import static io.nexusd.config.schema.ValueTypes.visible;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.Format;
import io.nexusd.model.Settings.Level;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The table of all configuration keys in the order of the documentation, and those of the node, its listeners, metrics, tracing and log.
 */
public final class Keys {
    public static final Key<String> CLUSTER_ID = Key.of(
                    "cluster.id",
                    visible(128),
                    "core.routing, frontend.grpc, launch, mesh.discovery, mesh.gossip, mesh.link, storage",
                    "Only nodes with the same cluster id connect to each other.")
            .defaultsTo(Settings.Cluster.UNNAMED)
            .flag("--cluster")
            .environment("NEXUSD_CLUSTER", "CLUSTER_ID")
            .explained("Setting it, even to default, opens the mesh port and the beacons to other hosts.");

    public static final Key<String> NODE_NAME = Key.of(
                    "node.name",
                    visible(253),
                    "core.routing, frontend.admin, frontend.grpc, launch, mesh.gossip, tracing",
                    "Name of this node in logs, metrics and the member lists of other nodes; it should be unique.")
            .defaultIs("host name")
            .flag("--name")
            .environment("POD_NAME");
    public static final Key<String> NODE_ADVERTISE = Key.of(
                    "node.advertise",
                    ValueTypes.optionalAddress(),
                    "mesh.discovery, mesh.gossip",
                    "Address that other nodes dial to reach this node; by default the one that the routing table prefers.")
            .defaultIs("first non-loopback address")
            .flag("--advertise")
            .environment("POD_IP");

    static final Key<String> NODE_ZONE = Key.of(
                    "node.zone",
                    ValueTypes.optionalText(253),
                    "mesh.gossip",
                    "Failure domain of this node, such as its host or rack. Replicas of jobs, durable subscriptions and wills go to another one where there is one.")
            .defaultIs("none");

    public static final Key<Settings.Role> NODE_ROLE = Key.of(
                    "node.role",
                    oneOf(Settings.Role.class, ValueTypes::lowerCase),
                    "config, core.routing, frontend.grpc, launch, mesh.dialer, mesh.gossip, mesh.link",
                    "A sidecar runs beside an application; servers keep the state of the mesh, and give sidecars the access rules.")
            .defaultsTo("server")
            .flag("--role")
            .explained("A change takes effect at the next start.");
    public static final Key<Settings.Placement> NODE_PLACEMENT = Key.of(
                    "node.placement",
                    oneOf(Settings.Placement.class, ValueTypes::lowerCase),
                    "config, core.routing, frontend.grpc, mesh.dialer",
                    "Which nodes keep state: ranked prefers servers with a data directory, then other servers; equal treats all nodes alike.")
            .defaultsTo("ranked")
            .explained("A change takes effect at the next start.");

    public static final Key<String> MESH_BIND = Key.of(
                    "mesh.bind",
                    address(),
                    "launch, mesh.dialer, mesh.discovery, mesh.gossip, mesh.link",
                    "Address of the listener for other nodes.")
            .defaultsTo("127.0.0.1")
            .defaultIs("127.0.0.1, or 0.0.0.0 with a cluster id or an address of another host")
            .flag("--bind")
            .environment("NEXUSD_BIND_ADDR")
            .explained("0.0.0.0 and \"::\" stand for all addresses, IPv4 and IPv6.");
    public static final Key<Integer> MESH_PORT = Key.of(
                    "mesh.port",
                    integer(0, 65535),
                    "frontend.grpc, mesh.dialer, mesh.gossip, mesh.link",
                    "TCP port of the listener for other nodes; 0 chooses a free port.")
            .defaultsTo(5671)
            .flag("--mesh-port")
            .environment("MESH_PORT")
            .in("port");
    static final Key<Integer> MESH_FULL_MESH_LIMIT = Key.of(
                    "mesh.full-mesh-limit",
                    integer(2, 4096),
                    "mesh.gossip",
                    "Up to this number of nodes, each keeps links to all others; in a larger mesh only to its neighbours, and other links open on demand.")
            .defaultsTo(32)
            .in("nodes");
    static final Key<Integer> MESH_OUTBOUND_QUEUE_LIMIT = Key.of(
                    "mesh.outbound-queue-limit",
                    integer(1, MANY),
                    "core.routing, mesh.dialer",
                    "Maximum number of messages queued for one peer; publishers wait for a slow link first, then messages are dropped and counted as link_overflow.")
            .defaultsTo(10_000)
            .in("messages");
    static final Key<Long> MESH_OUTBOUND_QUEUE_BYTES = Key.of(
                    "mesh.outbound-queue-bytes",
                    longInteger(1024, ONE_TIB),
                    "core.routing, mesh.dialer",
                    "Maximum size of the queue of one peer, with the same effect.")
            .defaultsTo(32 * MIB)
            .in("bytes");
    static final Key<Long> MESH_OUTBOUND_TOTAL_BYTES = Key.of(
                    "mesh.outbound-total-bytes",
                    longInteger(1024, ONE_TIB),
                    "mesh.dialer",
                    "Maximum size of the queues of all peers together; the largest ones are full first. At least 1.5 times mesh.outbound-queue-bytes applies, and at most half of the memory limit.")
            .defaultsTo(256 * MIB)
            .in("bytes");
    static final Key<Integer> MESH_LINK_IDLE_MS = Key.of(
                    "mesh.link-idle-ms",
                    integer(100, 86_400_000),
                    "mesh.dialer",
                    "In a sparse mesh, the time without use after which a link that was opened on demand is closed.")
            .defaultsTo(90_000)
            .in("ms");

    public static final Key<String> APP_BIND = Key.of(
                    "app.bind", address(), "frontend.grpc, launch", "Address of the listener for applications.")
            .defaultsTo("127.0.0.1")
            .flag("--app-bind", "--bind")
            .environment("NEXUSD_BIND_ADDR")
            .explained("127.0.0.1 serves this host only.");
    public static final Key<Integer> APP_PORT = Key.of(
                    "app.port",
                    integer(0, 65535),
                    "frontend.grpc",
                    "TCP port of the listener for applications; 0 chooses a free port.")
            .defaultsTo(Settings.App.DEFAULT_PORT)
            .flag("--app-port")
            .environment("APP_PORT")
            .in("port");
    static final Key<Integer> APP_MAX_PAYLOAD_BYTES = Key.of(
                    "app.max-payload-bytes",
                    integer(1, 256 * MIB),
                    "core.routing, frontend.admin, frontend.grpc, mesh.link",
                    "Maximum payload of a message; it should be the same on all nodes.")
            .defaultsTo(Settings.App.DEFAULT_MAX_PAYLOAD_BYTES)
            .flag("--max-payload")
            .in("bytes");
    static final Key<Integer> APP_MAX_SUBSCRIPTIONS = Key.of(
                    "app.max-subscriptions",
                    integer(1, MANY),
                    "frontend.grpc",
                    "Maximum number of subscriptions, including paused ones.")
            .defaultsTo(10_000)
            .in("subscriptions");
    static final Key<Integer> APP_MAX_TOPICS = Key.of(
                    "app.max-topics-per-subscription",
                    integer(1, 1_000_000),
                    "frontend.grpc",
                    "Maximum number of topic filters of one subscription.")
            .defaultsTo(1000)
            .in("filters");

    static final Key<String> ADMIN_BIND = Key.of(
                    "admin.bind",
                    address(),
                    "frontend.admin, launch",
                    "Address of the HTTP server for probes, metrics and views.")
            .defaultsTo("127.0.0.1");
    public static final Key<Integer> ADMIN_PORT = Key.of(
                    "admin.port",
                    integer(0, 65535),
                    "frontend.admin, launch",
                    "TCP port of the HTTP server for probes, metrics and views; 0 turns it off.")
            .defaultsTo(9090)
            .flag("--admin-port")
            .in("port")
            .explained(
                    "If the key is not set and another process uses the default port, the daemon starts without the server and retries. If a port that is set is in use, the daemon does not start.");
    static final Key<Boolean> ADMIN_REMOTE = Key.of(
                    "admin.remote",
                    ValueTypes.trueOrFalse(),
                    "config",
                    "Whether callers on other hosts may use the AdminService, /meshz, /explainz and /trafficz.")
            .defaultsTo(false)
            .explained(
                    "The AdminService is on the application port, and shows subscriptions, the configuration and messages.");

    public static final Key<Integer> METRICS_TOPICS = Key.of(
                    "metrics.topics",
                    integer(0, 10_000),
                    "core.routing",
                    "Number of topics with metrics of their own, in the order of their first message; 0 is none.")
            .defaultsTo(0)
            .in("topics")
            .explained("The other topics are counted together.");

    static final Key<Boolean> TRACING_ENABLED = Key.of(
                    "tracing.enabled",
                    ValueTypes.trueOrFalse(),
                    "tracing",
                    "Whether trace spans are exported for messages that carry a sampled traceparent.")
            .defaultsTo(false);
    public static final Key<String> TRACING_ENDPOINT = Key.of(
                    "tracing.endpoint",
                    ValueTypes.httpUrl(),
                    "tracing",
                    "URL of the collector to which spans are sent by OTLP/HTTP.")
            .defaultsTo("http://127.0.0.1:4318/v1/traces");

    public static final Key<Level> LOG_LEVEL = Key.of(
                    "log.level", oneOf(Level.class, Enum::name), "launch", "Minimum severity of log messages.")
            .defaultsTo("INFO")
            .flag("--log-level")
            .environment("LOG_LEVEL");
    static final Key<Format> LOG_FORMAT = Key.of(
                    "log.format",
                    oneOf(Format.class, ValueTypes::lowerCase),
                    "launch",
                    "Format of log lines: text or JSON.")
            .defaultsTo("text")
            .flag("--log-format");

    /** The keys that the static fields of these classes declare, in the order of their components in {@link Settings}. */
    public static final List<Key<?>> ALL = SettingsFactory.ordered(declaredIn(
            Keys.class,
            ConnectionKeys.class,
            DataKeys.class,
            DeliveryKeys.class,
            DiscoveryKeys.class,
            HttpKeys.class,
            JobKeys.class,
            MqttKeys.class,
            SecurityKeys.class));

    /** The keys whose values differ between the nodes of a mesh by nature: names, addresses, ports, and the files of one node. */
    public static final Set<Key<?>> OF_ONE_NODE = Set.of(
            NODE_NAME,
            NODE_ADVERTISE,
            NODE_ZONE,
            NODE_ROLE,
            MESH_BIND,
            MESH_PORT,
            APP_BIND,
            APP_PORT,
            MqttKeys.BIND,
            MqttKeys.PORT,
            SecurityKeys.APP_SOCKET,
            SecurityKeys.APP_TLS_CERT,
            SecurityKeys.APP_TLS_KEY,
            ADMIN_BIND,
            ADMIN_PORT,
            DeliveryKeys.MEMORY_LIMIT_BYTES,
            DataKeys.DIR,
            DataKeys.MAX_BYTES,
            SecurityKeys.TLS_CERT,
            SecurityKeys.TLS_KEY,
            SecurityKeys.JWT_TOKEN_FILE,
            DiscoveryKeys.MULTICAST_INTERFACE,
            DiscoveryKeys.PEERS_STATIC);

    public static final KeyTable TABLE = KeyTable.of("nexusd.yaml", ALL).withRemovals(RemovedSettings.all());

    public static final Map<String, Key<?>> BY_PATH = TABLE.byPath();

    /** Every proper prefix of a path. These are the mappings of the YAML file. */
    public static final Set<String> SECTIONS = TABLE.sections();

    private Keys() {}

    private static List<Key<?>> declaredIn(Class<?>... tables) {
        List<Key<?>> keys = new ArrayList<>();
        for (Class<?> table : tables) {
            for (Field field : table.getDeclaredFields()) {
                if (field.getType() == Key.class) {
                    keys.add(declaredBy(field));
                }
            }
        }
        return keys;
    }

    private static Key<?> declaredBy(Field field) {
        try {
            return Objects.requireNonNull((Key<?>) field.get(null), field.getName() + " must be declared before ALL");
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("a key must not be private: " + field, e);
        }
    }
}
