package io.nexusd.bridge.config;

import static io.nexusd.config.schema.Units.HOUR;
import static io.nexusd.config.schema.Units.MIB;
import static io.nexusd.config.schema.ValueTypes.file;
import static io.nexusd.config.schema.ValueTypes.integer;
import static io.nexusd.config.schema.ValueTypes.longInteger;
import static io.nexusd.config.schema.ValueTypes.oneOf;
import static io.nexusd.config.schema.ValueTypes.optionalText;

import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.EngineType;
import io.nexusd.bridge.model.BridgeSettings.SaslMechanism;
import io.nexusd.bridge.model.BridgeSettings.Start;
import io.nexusd.bridge.model.RecordKey;
import io.nexusd.config.keys.HttpKeys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.schema.PeerListTypes;
import io.nexusd.config.schema.StructuredTypes;
import io.nexusd.config.schema.StructuredTypes.RawRule;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.App;
import io.nexusd.model.Settings.Format;
import io.nexusd.model.Settings.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The configuration keys of the bridge. Those of engines and routes exist for each name that the file has. */
final class BridgeKeys {
    static final String FILE_NAME = "bridge.yaml";
    static final String ENGINES = "engines";
    static final String ROUTES = "routes";

    private static final String BRIDGE = "bridge";
    private static final String NONE = "none";

    static final Key<String> NAME = Key.of(
                    "bridge.name",
                    ValueTypes.name(),
                    BRIDGE,
                    "Name of this bridge in logs, in the lists of clients, and in the header nexusd-via.")
            .defaultsTo(BRIDGE);
    static final Key<String> CLUSTER = Key.of(
                    "bridge.cluster",
                    ValueTypes.visible(128),
                    BRIDGE,
                    "The cluster.id of the daemon. Loops and the positions of sources are recognized by it, and for the default by an id that the bridge keeps in the mesh.")
            .defaultsTo(Settings.Cluster.UNNAMED)
            .environment("CLUSTER_ID");
    static final Key<Integer> DRAIN_TIMEOUT_MS = Key.of(
                    "bridge.drain-timeout-ms",
                    integer(0, HOUR),
                    BRIDGE,
                    "Time limit for messages in flight when the bridge stops or a route changes.")
            .defaultsTo(10_000)
            .in("ms");

    static final Key<List<Endpoint>> DAEMON_ADDRESSES = Key.of(
                    "daemon.addresses",
                    PeerListTypes.endpoints(),
                    BRIDGE,
                    "The application port of the daemon, and of others for the time that it is not available.")
            .defaultsTo("localhost:5672");
    static final Key<Boolean> DAEMON_TLS = Key.of(
                    "daemon.tls",
                    ValueTypes.trueOrFalse(),
                    BRIDGE,
                    "Whether the connection to the daemon uses TLS. daemon.ca and daemon.cert turn it on too.")
            .defaultsTo(false);
    static final Key<String> DAEMON_CA =
            path("daemon.ca", "Certificate authorities of the daemon, in PEM; by default those of the JVM.");
    static final Key<String> DAEMON_CERT = path("daemon.cert", "Certificate of the bridge, in PEM.");
    static final Key<String> DAEMON_KEY = path("daemon.key", "Private key of that certificate, in PEM.");
    static final Key<String> DAEMON_TOKEN_FILE = path("daemon.token-file", "File with the token of the bridge.");
    static final Key<Integer> DAEMON_MAX_PAYLOAD_BYTES = Key.of(
                    "daemon.max-payload-bytes",
                    integer(1, 256 * MIB),
                    BRIDGE,
                    "The app.max-payload-bytes of the daemon. A refused record within that size waits for room, and is no dead letter.")
            .defaultsTo(App.DEFAULT_MAX_PAYLOAD_BYTES)
            .in("bytes");

    static final Key<String> ADMIN_BIND = Key.of(
                    "admin.bind", ValueTypes.address(), BRIDGE, "Address of the HTTP server for probes and metrics.")
            .defaultsTo("127.0.0.1");
    static final Key<Integer> ADMIN_PORT = Key.of(
                    "admin.port",
                    integer(0, 65535),
                    BRIDGE,
                    "TCP port of the HTTP server for probes and metrics; 0 turns it off.")
            .defaultsTo(9091)
            .in("port");
    static final Key<List<String>> ADMIN_HOST_NAMES = Key.of(
                    "admin.host-names",
                    HttpKeys.hostNames(),
                    BRIDGE,
                    "Host names under which a proxy on this host passes on requests for /varz and /configz.")
            .defaultIs(NONE);
    static final Key<Level> LOG_LEVEL = Key.of(
                    "log.level", oneOf(Level.class, Level::name), BRIDGE, "Level from which log lines are written.")
            .defaultsTo("INFO")
            .environment("LOG_LEVEL");
    static final Key<Format> LOG_FORMAT = Key.of(
                    "log.format", oneOf(Format.class, ValueTypes::lowerCase), BRIDGE, "Format of log lines.")
            .defaultsTo("text");

    /** The keys of an engine. */
    record EngineKeys(
            String name,
            Key<EngineType> type,
            Key<List<Endpoint>> servers,
            Key<Boolean> tls,
            Key<String> ca,
            Key<String> cert,
            Key<String> key,
            Key<String> user,
            Key<String> passwordFile,
            Key<SaslMechanism> saslMechanism,
            Key<String> credentials,
            Key<Map<String, String>> options) {
        static EngineKeys of(String name) {
            String section = ENGINES + "." + name + ".";
            return new EngineKeys(
                    name,
                    Key.of(
                                    section + "type",
                                    oneOf(EngineType.class, ValueTypes::lowerCase),
                                    BRIDGE,
                                    "Kind of the engine: nats is NATS with JetStream, kafka is Apache Kafka.")
                            .defaultsTo("nats"),
                    Key.of(
                                    section + "servers",
                                    PeerListTypes.endpoints(),
                                    BRIDGE,
                                    "Its servers; one is enough to find the others.")
                            .defaultsTo("localhost:4222"),
                    Key.of(
                                    section + "tls",
                                    ValueTypes.trueOrFalse(),
                                    BRIDGE,
                                    "Whether connections to it use TLS. ca and cert turn it on too.")
                            .defaultsTo(false),
                    path(
                            section + "ca",
                            "Certificate authorities of its servers, in PEM; by default those of the JVM."),
                    path(section + "cert", "Certificate of the bridge for this engine, in PEM."),
                    path(section + "key", "Private key of that certificate, in PEM."),
                    text(section + "user", "Name of the user."),
                    path(section + "password-file", "File with the password of that user."),
                    Key.of(
                                    section + "sasl-mechanism",
                                    oneOf(SaslMechanism.class, SaslMechanism::text),
                                    BRIDGE,
                                    "How that user of Kafka proves the password.")
                            .defaultsTo("SCRAM-SHA-512"),
                    path(section + "credentials", "Credentials file of a NATS account (.creds)."),
                    Key.of(
                                    section + "options",
                                    StructuredTypes.properties(),
                                    BRIDGE,
                                    "Further properties of the client library of the engine. They have precedence.")
                            .defaultIs(NONE));
        }

        Stream<Key<?>> all() {
            return Stream.of(
                    type, servers, tls, ca, cert, key, user, passwordFile, saslMechanism, credentials, options);
        }
    }

    /** The keys of a route. */
    record RouteKeys(
            String name,
            Key<Direction> direction,
            Key<String> engine,
            Key<List<RawRule>> topics,
            Key<RecordKey> key,
            Key<String> group,
            Key<String> deadLetter,
            Key<Integer> maxHops,
            Key<Start> start,
            Key<Integer> windowMessages,
            Key<Long> windowBytes) {
        static RouteKeys of(String name) {
            String section = ROUTES + "." + name + ".";
            return new RouteKeys(
                    name,
                    Key.of(
                                    section + "direction",
                                    oneOf(Direction.class, ValueTypes::lowerCase),
                                    BRIDGE,
                                    "sink writes messages of the mesh to the engine, source publishes records of the engine in the mesh, retained keeps retained messages in the engine and restores them.")
                            .defaultsTo("sink"),
                    text(section + "engine", "Name of the engine. Not needed if there is only one."),
                    Key.of(
                                    section + "topics",
                                    StructuredTypes.rules(),
                                    BRIDGE,
                                    "Rules, of which the first matching one decides. 'from' is a filter of the side that is read, 'to' the name on the other side.")
                            .defaultIs(NONE),
                    Key.of(
                                    section + "key",
                                    ValueTypes.parsed(RecordKey.RULE, RecordKey::of),
                                    BRIDGE,
                                    "What the key of a record is taken from. Records with one key keep their order.")
                            .defaultsTo("topic"),
                    Key.of(
                                    section + "group",
                                    ValueTypes.optionalName(),
                                    BRIDGE,
                                    "Bridges with the same group share the messages of the route. Without it, a sink gets everything, also what was published during a restart.")
                            .defaultIs(NONE),
                    text(
                            section + "dead-letter",
                            "Where messages go that the other side will never accept: a topic of the mesh for a sink, a name of the engine for a source. Without it, such a message blocks the route."),
                    Key.of(
                                    section + "max-hops",
                                    integer(1, 64),
                                    BRIDGE,
                                    "How often a message may be written to an engine by any bridge.")
                            .defaultsTo(1)
                            .in("hops"),
                    Key.of(
                                    section + "start",
                                    oneOf(Start.class, ValueTypes::lowerCase),
                                    BRIDGE,
                                    "Where a source begins when its group is new: earliest or latest record.")
                            .defaultsTo("earliest"),
                    Key.of(
                                    section + "window-messages",
                                    integer(1, 10_000),
                                    BRIDGE,
                                    "Maximum number of messages without a confirmation; further ones are not read.")
                            .defaultsTo(2000)
                            .in("messages"),
                    Key.of(
                                    section + "window-bytes",
                                    longInteger(1024, 1024L * MIB),
                                    BRIDGE,
                                    "Maximum size of their payloads in total.")
                            .defaultsTo(32 * MIB)
                            .in("bytes"));
        }

        Stream<Key<?>> all() {
            return Stream.of(
                    direction, engine, topics, key, group, deadLetter, maxHops, start, windowMessages, windowBytes);
        }
    }

    private static final List<Key<?>> FIXED = List.of(
            NAME,
            CLUSTER,
            DRAIN_TIMEOUT_MS,
            DAEMON_ADDRESSES,
            DAEMON_TLS,
            DAEMON_CA,
            DAEMON_CERT,
            DAEMON_KEY,
            DAEMON_TOKEN_FILE,
            DAEMON_MAX_PAYLOAD_BYTES,
            ADMIN_BIND,
            ADMIN_PORT,
            ADMIN_HOST_NAMES,
            LOG_LEVEL,
            LOG_FORMAT);

    private final List<EngineKeys> engines;
    private final List<RouteKeys> routes;
    private final KeyTable table;

    /** Creates the keys for these engines and routes. */
    BridgeKeys(Collection<String> engineNames, Collection<String> routeNames) {
        engines = engineNames.stream().map(EngineKeys::of).toList();
        routes = routeNames.stream().map(RouteKeys::of).toList();
        List<Key<?>> all = new ArrayList<>(FIXED);
        engines.forEach(engine -> engine.all().forEach(all::add));
        routes.forEach(route -> route.all().forEach(all::add));
        table = KeyTable.of(FILE_NAME, all).withSections(List.of(ENGINES, ROUTES));
    }

    List<EngineKeys> engines() {
        return engines;
    }

    List<RouteKeys> routes() {
        return routes;
    }

    KeyTable table() {
        return table;
    }

    private static Key<String> path(String name, String effect) {
        return Key.of(name, file("the path of a file"), BRIDGE, effect).defaultIs(NONE);
    }

    private static Key<String> text(String name, String effect) {
        return Key.of(name, optionalText(256), BRIDGE, effect).defaultIs(NONE);
    }
}
