package io.nexusd.telemetry;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.function.Supplier;

/**
 * The catalogue of this project's meters: name, kind, help text and labels of each. A test compares it with the table in
 * {@code docs/reference/metrics.md}. The meters of the JVM, the process and Vert.x are not in it.
 */
public enum MeterId {
    MESSAGES_PUBLISHED("nexusd.messages.published", Kind.COUNTER, "Publishes accepted from applications"),
    MESSAGES_TARGETS(
            "nexusd.messages.targets", Kind.COUNTER, "Pairs of a message and a subscription or peer it was for"),
    MESSAGES_DELIVERED(
            "nexusd.messages.delivered",
            Kind.COUNTER,
            "Messages written to subscriber streams, or acknowledged where subscribers acknowledge",
            "delivery_type"),
    MESSAGES_FORWARDED("nexusd.messages.forwarded", Kind.COUNTER, "Messages acknowledged by a peer", "peer"),
    MESSAGES_DROPPED(
            "nexusd.messages.dropped", Kind.COUNTER, "Messages that did not reach a target, by reason", "reason"),
    MESSAGES_REDELIVERED(
            "nexusd.messages.redelivered",
            Kind.COUNTER,
            "Messages that were delivered again because they were not acknowledged, by reason",
            "reason"),
    MESSAGES_DEAD_LETTERED("nexusd.messages.dead.lettered", Kind.COUNTER, "Messages published on dead letter topics"),
    MESSAGES_QUEUED("nexusd.messages.queued", Kind.GAUGE, "Messages that wait for subscribers or links", "where"),
    MESSAGES_RECOVERED(
            "nexusd.messages.recovered", Kind.COUNTER, "Messages that subscriptions of this node got from origin logs"),
    GAPS("nexusd.gaps", Kind.COUNTER, "Reports to subscribers that messages cannot be recovered, by reason", "reason"),
    DRAIN_UNPLACED(
            "nexusd.drain.unplaced",
            Kind.COUNTER,
            "Jobs, MQTT sessions and logged messages that no member has taken over from this draining node",
            "what"),
    ORIGIN_LOG_COVERED(
            "nexusd.origin.log.covered.seconds", Kind.GAUGE, "How far back the origin log is complete for every topic"),
    ORIGIN_LOG_BYTES(
            "nexusd.origin.log.bytes",
            Kind.GAUGE,
            "Size of the origin log and of the logs that drained nodes have handed over"),
    JOBS_BACKLOG("nexusd.jobs.backlog", Kind.GAUGE, "Jobs of this node that wait for a worker", "group", "filter"),
    JOBS_WAITING(
            "nexusd.jobs.waiting", Kind.GAUGE, "Jobs of this node that a free worker would get", "group", "filter"),
    JOBS_DELAYED("nexusd.jobs.delayed", Kind.GAUGE, "Jobs of this node that are not due yet", "group", "filter"),
    JOBS_FAILED("nexusd.jobs.failed", Kind.GAUGE, "Failed jobs that this node keeps", "group", "filter"),
    JOBS_DONE("nexusd.jobs.done", Kind.COUNTER, "Jobs of this node that workers have completed", "group", "filter"),
    JOBS_DEDUP_IDS("nexusd.jobs.dedup.ids", Kind.GAUGE, "Deduplication ids that this node remembers"),
    JOBS_LOST(
            "nexusd.jobs.lost", Kind.COUNTER, "Jobs that this node has removed although nobody asked for it", "cause"),
    JOBS_PAUSED_SECONDS(
            "nexusd.jobs.paused.seconds",
            Kind.GAUGE,
            "Time for which a group has been paused, or 0",
            "group",
            "filter"),
    JOBS_QUEUE(
            "nexusd.jobs.queue", Kind.TIMER, "Time from the publish of a job to its first delivery", "group", "filter"),
    JOBS_HANDLER(
            "nexusd.jobs.handler", Kind.TIMER, "Time from the start of a handler to its outcome", "group", "filter"),
    JOBS_RUNNING("nexusd.jobs.running", Kind.GAUGE, "Jobs of this node that a worker has", "group", "filter"),
    JOBS_OLDEST_AGE_SECONDS(
            "nexusd.jobs.oldest.age.seconds",
            Kind.GAUGE,
            "Age of the oldest waiting job of this node",
            "group",
            "filter"),
    JOBS_WORKERS("nexusd.jobs.workers", Kind.GAUGE, "Workers on this node", "group", "filter"),
    JOBS_OVERDUE_HANDLERS(
            "nexusd.jobs.overdue.handlers",
            Kind.GAUGE,
            "Handlers of workers on this node that ignore their time limit",
            "group",
            "filter"),
    JOBS_REDELIVERED(
            "nexusd.jobs.redelivered",
            Kind.COUNTER,
            "Jobs of this node that came back after they were started",
            "group",
            "filter"),
    JOBS_DEAD_LETTERS(
            "nexusd.jobs.dead.letters", Kind.COUNTER, "Jobs of this node that were given up", "group", "filter"),
    DURABLE_SUBSCRIPTIONS("nexusd.durable.subscriptions", Kind.GAUGE, "Durable subscriptions on this node", "state"),
    DURABLE_BACKLOG(
            "nexusd.durable.backlog",
            Kind.GAUGE,
            "Messages that a durable subscription has yet to process",
            "name",
            "principal"),
    DURABLE_OLDEST_AGE_SECONDS(
            "nexusd.durable.oldest.age.seconds",
            Kind.GAUGE,
            "Age of the oldest of these messages",
            "name",
            "principal"),
    DURABLE_EXPIRED("nexusd.durable.expired", Kind.COUNTER, "Durable subscriptions that have expired with messages"),
    DATA_BYTES("nexusd.data.bytes", Kind.GAUGE, "Size of the data in the data directory"),
    DATA_MAX_BYTES("nexusd.data.max.bytes", Kind.GAUGE, "The limit of that size"),
    DATA_REFUSING(
            "nexusd.data.refusing",
            Kind.GAUGE,
            "1 while the data directory or a share of it is full, or its disk fails or hangs, otherwise 0"),
    DATA_STALLED(
            "nexusd.data.stalled", Kind.GAUGE, "1 while the disk of the data directory does not answer, otherwise 0"),
    DATA_SLOW("nexusd.data.slow", Kind.GAUGE, "1 while the disk of the data directory is slow to sync, otherwise 0"),
    DATA_REPAIRS("nexusd.data.repairs", Kind.COUNTER, "Rebuilds of a damaged database"),
    JOBS_BYTES("nexusd.jobs.bytes", Kind.GAUGE, "Memory of the open jobs of this node"),
    JOBS_LIMIT_BYTES("nexusd.jobs.limit.bytes", Kind.GAUGE, "The limit of that memory"),
    JOBS_COPIES(
            "nexusd.jobs.copies",
            Kind.GAUGE,
            "Nodes that have each confirmed job of this node: 2 if no job lacks its replica, otherwise 1"),
    JOBS_UNREPLICATED(
            "nexusd.jobs.unreplicated", Kind.GAUGE, "Spilled jobs that may have no replica on a running node"),
    MESSAGE_SIZE("nexusd.message.size.bytes", Kind.SUMMARY, "Payload size of accepted publishes"),
    MESSAGE_LATENCY(
            "nexusd.message.latency",
            Kind.TIMER,
            "From publish to the write to a subscriber; one sample a write, of its oldest message",
            "delivery_type"),
    ACTIVE_SUBSCRIPTIONS("nexusd.active.subscriptions", Kind.GAUGE, "Subscriptions that have a stream"),
    ACTIVE_TOPICS("nexusd.active.topics", Kind.GAUGE, "Distinct filters held by local subscriptions"),
    SUBSCRIBER_QUEUE_DEPTH("nexusd.subscriber.queue.depth.max", Kind.GAUGE, "Messages in the deepest subscriber queue"),
    SUBSCRIBER_QUEUE_FILL_RATIO(
            "nexusd.subscriber.queue.fill.ratio",
            Kind.GAUGE,
            "Full share of the fullest subscriber queue, in messages or in bytes"),
    TOPIC_MESSAGES(
            "nexusd.topic.messages",
            Kind.COUNTER,
            "Messages of a topic, published at this node (local) or at another one",
            "topic",
            "source"),
    TOPIC_BYTES("nexusd.topic.bytes", Kind.COUNTER, "Payload bytes of the messages of a topic", "topic"),
    RETAINED_MESSAGES("nexusd.retained.messages", Kind.GAUGE, "Topics that hold a retained message"),
    RETAINED_BYTES("nexusd.retained.messages.bytes", Kind.GAUGE, "Bytes of the retained messages"),
    RETAINED_FILL_RATIO(
            "nexusd.retained.fill.ratio",
            Kind.GAUGE,
            "Used part of the room for retained messages; new ones are refused from 1"),
    RETAINED_MISSING(
            "nexusd.retained.missing",
            Kind.GAUGE,
            "Retained messages of the mesh for which this node has no room, at least"),
    RETAINED_UNSTORED(
            "nexusd.retained.unstored",
            Kind.COUNTER,
            "Retained MQTT publishes that were delivered without being stored"),

    MESH_PEERS("nexusd.mesh.peers", Kind.GAUGE, "Members of the mesh besides this node, by state", "state"),
    MESH_PEERS_GONE("nexusd.mesh.peers.gone", Kind.COUNTER, "Members that left the membership, by reason", "reason"),
    MESH_UNREACHABLE(
            "nexusd.mesh.unreachable",
            Kind.GAUGE,
            "1 for two nodes that reach a server, of which one cannot send to the other",
            "from",
            "to"),
    MESH_RECONNECTS("nexusd.mesh.reconnects", Kind.COUNTER, "Links that came up again after they had been up"),
    MESH_RPC_REQUESTS(
            "nexusd.mesh.rpc.requests", Kind.COUNTER, "Calls of other nodes, by method and status", "method", "status"),
    MESH_RPC_DURATION(
            "nexusd.mesh.rpc.duration",
            Kind.TIMER,
            "Duration of calls of other nodes; of a link, how long it lasted",
            "method"),
    MESH_BYTES_SENT("nexusd.mesh.bytes.sent", Kind.COUNTER, "Bytes written to links, in gRPC frames"),
    MESH_BYTES_RECEIVED("nexusd.mesh.bytes.received", Kind.COUNTER, "Bytes read from links, in gRPC frames"),
    MESH_MESSAGES_REFUSED(
            "nexusd.mesh.messages.refused",
            Kind.COUNTER,
            "Messages of other nodes that were refused, by reason",
            "reason"),
    MESH_FETCHES(
            "nexusd.mesh.fetches",
            Kind.COUNTER,
            "Fetches from peers, by what was fetched and result",
            "what",
            "result"),
    BEACONS_SENT("nexusd.discovery.beacons.sent", Kind.COUNTER, "Multicast beacons sent"),
    BEACONS_RECEIVED(
            "nexusd.discovery.beacons.received",
            Kind.COUNTER,
            "Datagrams received on the beacon port, by result",
            "result"),
    SYNC_OPERATIONS(
            "nexusd.discovery.sync.operations", Kind.COUNTER, "Fetches of a peer's interest, by trigger", "trigger"),
    SYNC_DURATION("nexusd.discovery.sync.duration", Kind.TIMER, "Time to fetch a peer's interest"),

    CONNECTIONS_CLOSED(
            "nexusd.connections.closed", Kind.COUNTER, "Connections closed by this node, by reason", "reason"),
    CONNECTIONS_REQUEST_BYTES(
            "nexusd.connections.request.bytes",
            Kind.GAUGE,
            "Memory that the requests of all connections hold, and answers that were not read"),
    MQTT_CONNECTIONS("nexusd.mqtt.connections", Kind.GAUGE, "Connected MQTT clients"),
    MQTT_SESSIONS("nexusd.mqtt.sessions", Kind.GAUGE, "MQTT sessions on this node, connected or not"),
    SESSIONS_SINGLE_DISK(
            "nexusd.sessions.single.disk",
            Kind.GAUGE,
            "1 while this server has stored sessions without a current mirror"),
    SESSIONS_FILL_RATIO(
            "nexusd.sessions.fill.ratio",
            Kind.GAUGE,
            "Used part of the room of one stored session; publishers may be refused from 1"),
    MQTT_SESSIONS_EVICTED(
            "nexusd.mqtt.sessions.evicted", Kind.COUNTER, "Absent MQTT sessions that were ended for lack of room"),
    MQTT_CONNECTS("nexusd.mqtt.connects", Kind.COUNTER, "CONNECT packets of MQTT clients, by result", "result"),
    MQTT_TAKEOVERS(
            "nexusd.mqtt.takeovers",
            Kind.COUNTER,
            "MQTT connections that another one with the same client id has ended"),
    MQTT_PUBLISHES_DROPPED(
            "nexusd.mqtt.publishes.dropped",
            Kind.COUNTER,
            "Refused MQTT messages that were dropped without a notice to their publishers"),
    MEMORY_HELD_BYTES(
            "nexusd.memory.held.bytes", Kind.GAUGE, "Memory that is charged to the budget, by holder", "holder"),
    MEMORY_LIMIT_BYTES("nexusd.memory.limit.bytes", Kind.GAUGE, "The limit of the memory of all holders"),
    MEMORY_COMMITTED_RATIO(
            "nexusd.memory.committed.ratio",
            Kind.GAUGE,
            "Memory that the node cannot give back, as a part of that from which it refuses jobs"),
    MEMORY_PRESSURE(
            "nexusd.memory.pressure",
            Kind.COUNTER,
            "Messages, streams and requests that gave way because memory was short, by action",
            "action"),
    TLS_HANDSHAKES(
            "nexusd.tls.handshakes",
            Kind.COUNTER,
            "TLS handshakes with clients of a listener, by result",
            "listener",
            "result"),
    TLS_CONNECTIONS(
            "nexusd.tls.connections",
            Kind.GAUGE,
            "Open connections of a listener, by whether they use TLS",
            "listener",
            "tls"),
    TLS_CERTIFICATE_EXPIRY(
            "nexusd.tls.certificate.expiry.timestamp.seconds",
            Kind.GAUGE,
            "End of the validity of the certificate that expires first, in seconds since 1970, by use",
            "use"),
    TLS_CERTIFICATE_LIFETIME(
            "nexusd.tls.certificate.lifetime.seconds",
            Kind.GAUGE,
            "Whole time of validity of the certificate that expires first, by use",
            "use"),
    MESH_CONFIG_DIFFERS(
            "nexusd.mesh.config.differs",
            Kind.GAUGE,
            "Members whose configuration differs from that of this node where it should be the same"),
    MESH_LINKS("nexusd.mesh.links", Kind.GAUGE, "Links to peers, by whether they use TLS", "tls"),
    AUTHENTICATIONS(
            "nexusd.authentications",
            Kind.COUNTER,
            "Authentications of callers, by credential and result",
            "by",
            "result"),
    JWT_KEY_FETCHES(
            "nexusd.jwt.key.fetches",
            Kind.COUNTER,
            "Fetches of the keys of the identity provider, by result",
            "result"),
    JWT_KEYS_LAST_FETCH(
            "nexusd.jwt.keys.last.fetch.successful",
            Kind.GAUGE,
            "0 while the keys of the identity provider cannot be fetched, otherwise 1"),
    ACCESS_DENIED("nexusd.access.denied", Kind.COUNTER, "Actions that the access rules denied", "action"),
    QUOTA_EXCEEDED(
            "nexusd.quota.exceeded",
            Kind.COUNTER,
            "Times that a principal reached a limit of the access rules, by limit",
            "limit"),
    ACCESS_RULES("nexusd.access.rules", Kind.GAUGE, "Access rules in force"),
    ACCESS_RULES_LAST_RELOAD(
            "nexusd.access.rules.last.reload.successful",
            Kind.GAUGE,
            "1 if the files of tokens and access rules were valid at the last reload"),
    CONFIG_RELOADS("nexusd.config.reloads", Kind.COUNTER, "Reloads of the configuration, by result", "result"),
    CONFIG_LAST_RELOAD(
            "nexusd.config.last.reload.successful", Kind.GAUGE, "Whether the last reload was applied: 1 yes, 0 no"),
    EVENT_LOOPS_STUCK("nexusd.event.loops.stuck", Kind.GAUGE, "Verticles whose event loop is blocked"),
    LOG_LINES_DROPPED(
            "nexusd.log.lines.dropped",
            Kind.COUNTER,
            "Log lines that were not written, because standard error was not read or not writable"),
    BUS_HANDLER_FAILURES(
            "nexusd.bus.handler.failures",
            Kind.COUNTER,
            "Exceptions thrown by handlers of the bus; each is an error in this software"),
    BUILD_INFO("nexusd.build.info", Kind.GAUGE, "Always 1; the label is the version of the software", "version"),
    UPTIME("nexusd.uptime.seconds", Kind.GAUGE, "Time since the start of the process");

    /** The kinds of meters. */
    public enum Kind {
        COUNTER,
        GAUGE,
        /** A histogram of durations. */
        TIMER,
        /** A histogram of sizes. */
        SUMMARY
    }

    private final String id;
    private final Kind kind;
    private final String help;
    private final List<String> labels;

    MeterId(String id, Kind kind, String help, String... labels) {
        this.id = id;
        this.kind = kind;
        this.help = help;
        this.labels = List.of(labels);
    }

    /** The name in the registry, with dots. Scrapes show it with underscores and a suffix for the kind. */
    public String id() {
        return id;
    }

    public Kind kind() {
        return kind;
    }

    public String help() {
        return help;
    }

    /** The names of the labels, in the order in which their values are given. */
    public List<String> labels() {
        return labels;
    }

    /** Labels with these values. */
    public Tags tags(String... values) {
        if (values.length != labels.size()) {
            throw new IllegalArgumentException(id + " has the labels " + labels + ", not " + values.length);
        }
        Tags tags = Tags.empty();
        for (int i = 0; i < values.length; i++) {
            tags = tags.and(labels.get(i), values[i]);
        }
        return tags;
    }

    /** Registers a counter, or returns the registered one with these label values. */
    public Counter counter(MeterRegistry registry, String... labelValues) {
        return Counter.builder(id).description(help).tags(tags(labelValues)).register(registry);
    }

    /** Registers a gauge of a number, which its owner keeps in memory. */
    public void gauge(MeterRegistry registry, Number value, String... labelValues) {
        Gauge.builder(id, value, Number::doubleValue)
                .description(help)
                .tags(tags(labelValues))
                .register(registry);
    }

    /** Registers a gauge whose value is computed at each scrape, on another thread. */
    public void gauge(MeterRegistry registry, Supplier<Number> value, String... labelValues) {
        Gauge.builder(id, value).description(help).tags(tags(labelValues)).register(registry);
    }

    /** Begins a timer, whose buckets the caller chooses. */
    public Timer.Builder timer(String... labelValues) {
        return Timer.builder(id).description(help).tags(tags(labelValues));
    }
}
