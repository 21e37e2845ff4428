package io.nexusd.bridge.model;

import io.nexusd.model.Endpoint;
import io.nexusd.model.Settings;
import java.util.List;
import java.util.Map;

/**
 * The effective configuration of a bridge. The sections are named as in its file, {@code conf/bridge.yaml}, which describes every key.
 *
 * @param engines by name
 * @param routes by name
 */
public record BridgeSettings(
        Identity bridge,
        Daemon daemon,
        Admin admin,
        Settings.Log log,
        Map<String, EngineSettings> engines,
        Map<String, RouteSettings> routes) {
    public BridgeSettings {
        engines = Map.copyOf(engines);
        routes = Map.copyOf(routes);
    }

    /**
     * Section {@code bridge}.
     *
     * @param cluster the cluster id of the daemon
     */
    public record Identity(String name, String cluster, int drainTimeoutMs) {}

    /**
     * Section {@code daemon}: the connection to the mesh. Paths are empty for none.
     *
     * @param addresses the daemon beside the bridge, and others for the time that it is not available
     */
    public record Daemon(
            List<Endpoint> addresses,
            boolean tls,
            String ca,
            String cert,
            String key,
            String tokenFile,
            int maxPayloadBytes) {
        public Daemon {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * Section {@code admin}.
     *
     * @param port 0: off
     * @param hostNames further names under which the views may be opened
     */
    public record Admin(String bind, int port, List<String> hostNames) {
        public Admin {
            hostNames = List.copyOf(hostNames);
        }
    }

    /** The kinds of engines. */
    public enum EngineType {
        NATS,
        KAFKA
    }

    /** How a user of Kafka proves the password. */
    public enum SaslMechanism {
        PLAIN,
        SCRAM_SHA_256,
        SCRAM_SHA_512;

        /** The name in the protocol, such as {@code SCRAM-SHA-512}. */
        public String text() {
            return name().replace('_', '-');
        }
    }

    /**
     * An engine. Paths and texts are empty for none.
     *
     * @param servers {@code host:port} each
     * @param credentials path of a NATS credentials file
     * @param options properties of the client library of the engine, which have precedence
     */
    public record EngineSettings(
            String name,
            EngineType type,
            List<Endpoint> servers,
            boolean tls,
            String ca,
            String cert,
            String key,
            String user,
            String passwordFile,
            SaslMechanism saslMechanism,
            String credentials,
            Map<String, String> options) {
        public EngineSettings {
            servers = List.copyOf(servers);
            options = Map.copyOf(options);
        }
    }

    /** The direction of a route. */
    public enum Direction {
        /** From the mesh to the engine. */
        SINK,
        /** From the engine to the mesh. */
        SOURCE,
        /** Retained messages, in both directions: the engine keeps them in a table, from which they are restored. */
        RETAINED
    }

    /** Where a source begins when its group is new to the engine. */
    public enum Start {
        EARLIEST,
        LATEST
    }

    /**
     * A route.
     *
     * @param engine the name of its engine
     * @param topics its rules in their order, at least one; for retained messages, all targets are the same table
     * @param group the group whose members share the work; empty for a route that works alone
     * @param deadLetter where messages go that the other side will never accept: a topic of the mesh for a sink, a name of the engine for a
     *     source; empty: such a message stops the route
     * @param maxHops how often a message may have been written to an engine before, to be written again or published
     * @param windowMessages the limit of messages in memory
     * @param windowBytes the limit of their payloads
     */
    public record RouteSettings(
            String name,
            Direction direction,
            String engine,
            List<TopicRule> topics,
            RecordKey key,
            String group,
            String deadLetter,
            int maxHops,
            Start start,
            int windowMessages,
            long windowBytes) {
        public RouteSettings {
            topics = List.copyOf(topics);
        }

        /** The filters of all rules, in their order. */
        public List<String> filters() {
            return topics.stream()
                    .map(rule -> rule.from().toString())
                    .distinct()
                    .toList();
        }

        /** The name of the records of retained messages, with a placeholder for the key if the engine has it in the name. */
        public String table() {
            return topics.stream()
                    .flatMap(rule -> rule.to().stream())
                    .map(NameTemplate::toString)
                    .findFirst()
                    .orElse("");
        }
    }
}
