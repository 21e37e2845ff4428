package io.nexusd.model;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The effective configuration as a tree of values, one record per section. Key `a.b-c` is `a().bC()`. */
public record Settings(
        Cluster cluster,
        Node node,
        Mesh mesh,
        App app,
        Mqtt mqtt,
        Admin admin,
        Connections connections,
        Tls tls,
        Auth auth,
        Acl acl,
        Discovery discovery,
        Peers peers,
        Delivery delivery,
        History history,
        Retained retained,
        Jobs jobs,
        Data data,
        Memory memory,
        Metrics metrics,
        Tracing tracing,
        Log log) {

    /** A lifetime without an end. A century, so that sums of nanoseconds cannot overflow. */
    public static final long NEVER_MS = 36_500L * 86_400_000;

    /**
     * Section {@code memory}.
     *
     * @param limitBytes 0: as much as the heap and the container allow
     */
    public record Memory(long limitBytes) {}

    /**
     * Section {@code data}.
     *
     * @param dir a path, {@link #MEMORY}, or empty if the node has found no place for a directory
     */
    public record Data(String dir, long maxBytes, boolean outlivesHost) {
        /** The value by which an operator chooses to store nothing. */
        public static final String MEMORY = "memory";

        /** The file in a data directory that has its data. */
        public static final String DATABASE = "nexusd.db";

        /** The cause and the remedies of {@link #lacksPlace}. */
        public static final String NO_PLACE =
                "it has no data directory; mount a volume at /var/lib/nexusd or set data.dir to a"
                        + " writable directory, or set data.dir to memory to accept that data ends with the servers";

        public boolean hasDirectory() {
            return !dir.isEmpty() && !dir.equals(MEMORY);
        }

        /** Whether the node has no directory, although nobody has chosen that. */
        public boolean lacksPlace() {
            return dir.isEmpty();
        }
    }

    /** Section {@code cluster}. */
    public record Cluster(String id) {
        /** The id of a mesh that has no name. */
        public static final String UNNAMED = "default";
    }

    /**
     * Section {@code node}.
     *
     * @param advertise address that other nodes dial; empty: chosen from the bind address and the interfaces
     * @param zone the failure domain; empty: not stated
     */
    public record Node(String name, String advertise, String zone, Role role, Placement placement) {}

    /** What a node is to the others. */
    public enum Role {
        SERVER,
        SIDECAR
    }

    /** Whether the {@link Rank} of nodes decides which of them keep state. */
    public enum Placement {
        RANKED,
        EQUAL
    }

    /**
     * Section {@code mesh}.
     *
     * @param port 0: any free port
     * @param fullMeshLimit the most nodes of a mesh in which each keeps links to all others
     * @param outboundQueueLimit maximum number of queued messages per peer
     * @param outboundQueueBytes maximum size of the queued messages per peer
     * @param outboundTotalBytes maximum size of the queues of all peers together
     * @param linkIdleMs time without use after which a link that was opened on demand is closed
     * @param handshakeTimeoutMs time limit from the accept of a connection to the end of its TLS handshake and HTTP/2 preface
     */
    public record Mesh(
            String bind,
            int port,
            int fullMeshLimit,
            int outboundQueueLimit,
            long outboundQueueBytes,
            int handshakeTimeoutMs,
            MeshTls tls,
            long outboundTotalBytes,
            int linkIdleMs) {}

    /**
     * Section {@code mesh.tls}.
     *
     * @param peers patterns of the names of nodes; empty for any certificate of {@code tls.ca}
     * @param sidecars patterns of further names, whose holders are restricted sidecars
     */
    public record MeshTls(TlsMode mode, List<String> peers, List<String> sidecars) {
        public MeshTls {
            peers = List.copyOf(peers);
            sidecars = List.copyOf(sidecars);
        }
    }

    /**
     * Section {@code app}.
     *
     * @param port 0: any free port
     * @param maxConnections of this host, and as many of all others
     * @param maxConnectionsPerAddress of one other host
     * @param handshakeTimeoutMs time limit from the accept of a connection to the end of its TLS handshake and HTTP/2 preface
     * @param socket path of a unix socket besides the port, empty for none
     * @param socketMode permissions of that socket, octal
     */
    public record App(
            String bind,
            int port,
            int maxPayloadBytes,
            int maxSubscriptions,
            int maxTopicsPerSubscription,
            Http http,
            int maxConnections,
            int maxConnectionsPerAddress,
            int handshakeTimeoutMs,
            String socket,
            String socketMode,
            AppTls tls) {
        public static final int DEFAULT_PORT = 5672;
        public static final int DEFAULT_MAX_PAYLOAD_BYTES = 4 * 1024 * 1024;
    }

    /**
     * Section {@code app.http}.
     *
     * @param corsOrigins the origins of web pages that may send requests; {@code *} allows all
     * @param hostNames further names under which requests may come from this host
     */
    public record Http(boolean enabled, List<String> corsOrigins, List<String> hostNames) {
        public Http {
            corsOrigins = List.copyOf(corsOrigins);
            hostNames = List.copyOf(hostNames);
        }
    }

    /**
     * Section {@code app.tls}. Files by their paths, empty for none.
     *
     * @param clientCa certificate authorities of applications
     * @param cert certificate of the listener for applications; empty for {@code tls.cert}
     * @param key its private key
     */
    public record AppTls(TlsMode mode, String clientCa, String cert, String key) {}

    /**
     * Section {@code admin}.
     *
     * @param port 0: off
     * @param remote whether the AdminService accepts calls from other hosts
     * @param hostNames those under which browsers may open the web console, besides {@code localhost} and the name of the node
     * @param auth which paths of the admin port need a credential
     */
    public record Admin(String bind, int port, boolean remote, List<String> hostNames, AdminAuth auth, AdminTls tls) {
        public Admin {
            hostNames = List.copyOf(hostNames);
        }
    }

    /** Section {@code admin.tls}. */
    public record AdminTls(TlsMode mode) {}

    /**
     * Section {@code connections}: of every listener.
     *
     * @param keepaliveIntervalMs silence of the other side after which a keepalive is sent
     * @param keepaliveTimeoutMs time limit of the answer to a keepalive
     * @param requestTimeoutMs time limit of a handshake, and of an unfinished request without progress
     * @param idleTimeoutMs time after which a connection without open calls is closed
     * @param maxPerPort maximum number of connections per port
     * @param maxControlFramesPerSecond HTTP/2 frames without a request or data, a long-term mean for each connection
     * @param maxMetadataBytes headers of one request, as HTTP/2 counts them
     * @param maxRequestBytes memory of all requests together; 0 for a quarter of the heap
     */
    public record Connections(
            int keepaliveIntervalMs,
            int keepaliveTimeoutMs,
            int requestTimeoutMs,
            int idleTimeoutMs,
            int maxPerPort,
            int maxControlFramesPerSecond,
            int maxMetadataBytes,
            long maxRequestBytes) {
        /** The maximum of the key. A connection survives this amount of headers. */
        public static final int MAX_METADATA_BYTES = 256 * 1024;
    }

    /**
     * Section {@code tls}. Files by their paths, empty for none.
     *
     * @param cert certificate of this node, for all listeners and links
     * @param key its private key
     * @param ca certificate authorities of nodes
     * @param denied fingerprints of certificates that are refused
     */
    public record Tls(String cert, String key, String ca, String denied, TlsVersion minVersion, TlsEngine engine) {}

    /**
     * Section {@code auth}.
     *
     * @param required whether calls without a credential are refused
     * @param tokens path of the file of static tokens, empty for none
     * @param passwords path of the file of MQTT users, empty for none
     * @param tokensInClear where tokens are accepted without TLS
     */
    public record Auth(boolean required, String tokens, String passwords, TokensInClear tokensInClear, Jwt jwt) {}

    /**
     * Section {@code auth.jwt}.
     *
     * @param keys path or URL of a key set, empty for none
     * @param ca path of the authorities of the provider, empty for those of the JVM
     * @param tokenFile path of the token for the provider, empty for none
     * @param principal the claim with the name of the caller
     * @param roles the claim with its roles, empty for none
     * @param proxy URL of the forward proxy for the provider, empty for none
     * @param issuers further issuers
     */
    public record Jwt(
            String keys,
            String issuer,
            String audience,
            String audienceClaim,
            String principal,
            String roles,
            int leewayMs,
            String ca,
            String tokenFile,
            String proxy,
            int refreshMs,
            List<IssuerSettings> issuers) {
        public Jwt {
            issuers = List.copyOf(issuers);
        }
    }

    /**
     * Section {@code acl}.
     *
     * @param file path of the access rules, empty for none
     */
    public record Acl(String file) {}

    /**
     * Section {@code discovery}.
     *
     * @param keys path of the file with the keys that sign beacons, empty for none
     */
    public record Discovery(
            Multicast multicast, int beaconIntervalMs, int peerTimeoutMs, String keys, BeaconVerification verify) {}

    /**
     * Section {@code discovery.multicast}.
     *
     * @param networkInterface interface name, or {@code auto}
     */
    public record Multicast(Switch enabled, String group, int port, int ttl, String networkInterface) {
        public static final String DEFAULT_GROUP = "239.255.42.1";
        /** For networks without IPv4. Site-local, so routers may forward it within {@code discovery.multicast.ttl}. */
        public static final String SUGGESTED_IPV6_GROUP = "ff05::2a01";

        /** The interface that stands for all networks of the host. */
        public static final String ALL_INTERFACES = "auto";

        /** The interface that keeps beacons on the host. */
        public static final String LOOPBACK = "loopback";

        public boolean isOnHostOnly() {
            return isLoopback(networkInterface);
        }

        /** Linux calls its loopback interface lo, and macOS and the BSDs call it lo0. */
        public static boolean isLoopback(String networkInterface) {
            return List.of(LOOPBACK, "lo", "lo0").contains(networkInterface);
        }

        public static final int DEFAULT_PORT = 5670;

        /** Whether the group is an IPv6 address; sockets and beacons then use IPv6 too. */
        public boolean isIpv6() {
            return group.indexOf(':') >= 0;
        }
    }

    /**
     * Section {@code peers}.
     *
     * @param staticPeers endpoints that are always candidates, names resolved at each dial
     * @param dns names whose addresses, or whose SRV records, are candidates
     */
    public record Peers(
            List<Endpoint> staticPeers,
            List<PeerName> dns,
            int dnsRefreshMs,
            int retryCount,
            int retryIntervalMs,
            int retryMaxIntervalMs,
            int dialTimeoutMs) {
        public Peers {
            staticPeers = List.copyOf(staticPeers);
            dns = List.copyOf(dns);
        }
    }

    /** Section {@code delivery}. Times in milliseconds; a default TTL of 0 means no expiry. */
    public record Delivery(
            int subscriberQueueLimit,
            long subscriberQueueBytes,
            BackpressurePolicy backpressurePolicy,
            WhenFull storedWhenFull,
            int blockTimeoutMs,
            int slowSubscriberShare,
            long defaultMessageTtlMs,
            int ttlReaperIntervalMs,
            int drainTimeoutMs) {
        /** Maximum time that a publish may wait for a full queue. */
        public static final int MAX_BLOCK_TIMEOUT_MS = 3_600_000;
    }

    /** Section {@code history}. */
    public record History(long pausedSubscriptionTtlMs, long durableSubscriptionTtlMs, int lingerMs, long logBytes) {}

    /** Section {@code retained}. */
    public record Retained(int maxMessages, long maxBytes) {}

    /**
     * The backlog of acknowledged groups.
     *
     * @param groups the declared groups, each as {@code name/filter}
     * @param whenFull the policy of the declared groups
     */
    public record Jobs(
            long backlogBytes,
            boolean standby,
            int minCopies,
            long groupLingerMs,
            long failedRetentionMs,
            long dedupWindowMs,
            long holderWaitMs,
            List<String> groups,
            List<String> retries,
            BacklogPolicy whenFull,
            BacklogPolicy undeclaredWhenFull) {
        public Jobs {
            retries = List.copyOf(retries);
            groups = List.copyOf(groups);
        }
    }

    /**
     * Section {@code mqtt}.
     *
     * @param port 0: off
     * @param maxKeepAliveS 0: as the client chooses
     */
    public record Mqtt(
            String bind,
            int port,
            int maxConnections,
            int maxConnectionsPerAddress,
            int handshakeTimeoutMs,
            int maxKeepAliveS,
            int maxSessions,
            int maxSessionExpiryS,
            String keptSessions,
            RefusedPublish onRefusedPublish) {}

    /** What a full durable subscription or stored MQTT session does with a further message. */
    public enum WhenFull {
        REFUSE,
        DROP
    }

    /** What happens to an MQTT message that is refused, where the protocol has no answer that says so. */
    public enum RefusedPublish {
        DISCONNECT,
        DROP
    }

    /** What happens to a job for which the backlog has no room. */
    public enum BacklogPolicy {
        DROP_OLDEST,
        DROP_NEWEST,
        BLOCK,
        /** The publish fails, and reaches no subscriber. */
        REFUSE;

        /** Whether jobs are dropped at the limit, also confirmed ones. */
        public boolean dropsJobs() {
            return this != REFUSE;
        }

        /** The policy that treats a backlog as another one treats a queue. */
        public static BacklogPolicy of(BackpressurePolicy policy) {
            return valueOf(policy.name());
        }

        /** The policy with this {@link #text}; empty for any other text. */
        public static Optional<BacklogPolicy> named(String text) {
            return Arrays.stream(values())
                    .filter(policy -> policy.text().equals(text))
                    .findFirst();
        }

        /** The name in the configuration. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * Section {@code metrics}.
     *
     * @param topics maximum number of topics with metrics of their own
     */
    public record Metrics(int topics) {}

    /**
     * Section {@code tracing}.
     *
     * @param endpoint URL of a collector that takes OTLP over HTTP
     */
    public record Tracing(boolean enabled, String endpoint) {}

    /** Section {@code log}. */
    public record Log(Level level, Format format) {}

    /** A key with an automatic default. */
    public enum Switch {
        AUTO,
        TRUE,
        FALSE
    }

    /** Whether a listener uses TLS. */
    public enum TlsMode {
        OFF,
        /** Connections with and without TLS, on one port. */
        OPTIONAL,
        REQUIRED
    }

    /** Where tokens are accepted without TLS. */
    public enum TokensInClear {
        LOOPBACK,
        NEVER,
        ALWAYS
    }

    /** Which paths of the admin port need the right to administer. */
    public enum AdminAuth {
        /** All except probes and metrics. */
        VIEWS,
        /** All except probes. */
        ALL
    }

    /** The treatment of beacons without a valid signature. */
    public enum BeaconVerification {
        /** As REQUIRED where keys are configured, otherwise as OFF. */
        AUTO,
        REQUIRED,
        /** Unsigned beacons are accepted and counted. */
        WARN,
        OFF
    }

    /** The treatment of a message for a full queue. */
    public enum BackpressurePolicy {
        DROP_OLDEST,
        DROP_NEWEST,
        BLOCK;

        /** The policy as in the configuration. */
        public String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** The level from which log lines are written. */
    public enum Level {
        TRACE,
        DEBUG,
        INFO,
        WARN,
        ERROR,
        FATAL
    }

    /** The format of log lines. */
    public enum Format {
        TEXT,
        JSON
    }

    /** Whether multicast discovery is on. By default it is on when no other source of peers is configured. */
    public boolean multicastOn() {
        return switch (discovery.multicast.enabled) {
            case TRUE -> true;
            case FALSE -> false;
            case AUTO -> peers.staticPeers.isEmpty() && peers.dns.isEmpty();
        };
    }
}
