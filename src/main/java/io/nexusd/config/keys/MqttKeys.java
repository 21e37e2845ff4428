package io.nexusd.config.keys;

import static io.nexusd.config.schema.Units.MANY;
import static io.nexusd.config.schema.ValueTypes.address;
import static io.nexusd.config.schema.ValueTypes.integer;
import static io.nexusd.config.schema.ValueTypes.oneOf;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ValueTypes;
import io.nexusd.model.Settings.RefusedPublish;

/** The keys of the MQTT port. */
public final class MqttKeys {
    public static final Key<String> BIND = Key.of(
                    "mqtt.bind", address(), "frontend.grpc, launch", "Address of the listener for MQTT clients.")
            .defaultsTo("127.0.0.1")
            .defaultIs("that of app.bind")
            .flag("--mqtt-bind", "--bind")
            .environment("NEXUSD_BIND_ADDR");

    static final Key<Integer> PORT = Key.of(
                    "mqtt.port",
                    integer(0, 65535),
                    "frontend.grpc, launch",
                    "TCP port for MQTT, also with TLS and over WebSockets; 0 turns it off.")
            .defaultsTo(0)
            .flag("--mqtt-port")
            .in("port");

    static final Key<Integer> MAX_CONNECTIONS = Key.of(
                    "mqtt.max-connections",
                    integer(1, MANY),
                    "launch",
                    "Maximum number of MQTT connections of other hosts, and as many again of this host.")
            .defaultsTo(20_000)
            .in("connections");

    static final Key<Integer> MAX_CONNECTIONS_PER_ADDRESS = Key.of(
                    "mqtt.max-connections-per-address",
                    integer(1, MANY),
                    "launch",
                    "Maximum number of MQTT connections of one other host, which may be a load balancer.")
            .defaultsTo(15_000)
            .in("connections");

    static final Key<Integer> HANDSHAKE_TIMEOUT_MS = Key.of(
                    "mqtt.handshake-timeout-ms",
                    integer(100, 3_600_000),
                    "launch",
                    "Time limit for the TLS handshake and the CONNECT of a new connection; connections.request-timeout-ms applies too.")
            .defaultsTo(10_000)
            .in("ms");

    static final Key<Integer> MAX_KEEP_ALIVE_S = Key.of(
                    "mqtt.max-keep-alive-s",
                    integer(0, 65535),
                    "frontend.grpc",
                    "Keep-alive of MQTT 5 clients that ask for a longer one, or for none; 0 leaves the choice to them.")
            .defaultsTo(0)
            .in("s");

    static final Key<Integer> MAX_SESSIONS = Key.of(
                    "mqtt.max-sessions",
                    integer(1, MANY),
                    "frontend.grpc",
                    "Number of MQTT sessions, connected or not, from which a new one ends the session that has been absent longest, or is refused if all are connected.")
            .defaultsTo(20_000)
            .in("sessions");

    static final Key<Integer> MAX_SESSION_EXPIRY_S = Key.of(
                    "mqtt.max-session-expiry-s",
                    integer(0, Integer.MAX_VALUE),
                    "frontend.grpc",
                    "Longest time for which the session of a disconnected MQTT client is kept, and that of version 3.1.1.")
            .in("s")
            .defaultsToNever(Integer.MAX_VALUE);

    static final Key<String> KEPT_SESSIONS = Key.of(
                    "mqtt.kept-sessions",
                    ValueTypes.optionalText(512),
                    "frontend.grpc",
                    "Client ids whose absent sessions never end for lack of room, so that their publishers are refused instead; * stands for any text.")
            .defaultsTo("");

    static final Key<RefusedPublish> ON_REFUSED_PUBLISH = Key.of(
                    "mqtt.on-refused-publish",
                    oneOf(RefusedPublish.class, ValueTypes::lowerCase),
                    "frontend.grpc",
                    "Handling of a denied, invalid or too large PUBLISH of version 3 or with QoS 0: disconnect the client, or acknowledge, drop and count the message.")
            .defaultsTo("disconnect");

    private MqttKeys() {}
}
