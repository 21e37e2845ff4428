package io.nexusd.config.keys;

import static io.nexusd.config.schema.Units.DAY;
import static io.nexusd.config.schema.Units.HOUR;
import static io.nexusd.config.schema.Units.MANY;
import static io.nexusd.config.schema.Units.ONE_TIB;
import static io.nexusd.config.schema.Units.SECOND;
import static io.nexusd.config.schema.ValueTypes.integer;
import static io.nexusd.config.schema.ValueTypes.longInteger;

import io.nexusd.config.schema.Key;
import io.nexusd.model.Settings;

/** The configuration keys of connections and their limits. */
final class ConnectionKeys {
    static final Key<Integer> KEEPALIVE_INTERVAL_MS = Key.of(
                    "connections.keepalive-interval-ms",
                    integer(100, DAY),
                    "launch",
                    "Time without received data after which an HTTP/2 ping is sent on a connection.")
            .defaultsTo(10 * SECOND)
            .in("ms");

    static final Key<Integer> KEEPALIVE_TIMEOUT_MS = Key.of(
                    "connections.keepalive-timeout-ms",
                    integer(100, DAY),
                    "launch",
                    "Time limit for the response to that ping; then the connection is closed.")
            .defaultsTo(20 * SECOND)
            .in("ms");

    static final Key<Integer> REQUEST_TIMEOUT_MS = Key.of(
                    "connections.request-timeout-ms",
                    integer(100, DAY),
                    "launch",
                    "Time limit for the HTTP preface of a new connection, and for each 16 KiB of an incomplete request.")
            .defaultsTo(30 * SECOND)
            .in("ms");

    static final Key<Integer> IDLE_TIMEOUT_MS = Key.of(
                    "connections.idle-timeout-ms",
                    integer(1000, Integer.MAX_VALUE),
                    "launch",
                    "Time after which a connection without open calls is closed; clients reconnect when they need it.")
            .defaultsTo(HOUR)
            .in("ms");

    static final Key<Integer> MAX_PER_PORT = Key.of(
                    "connections.max-per-port",
                    integer(1, MANY),
                    "launch",
                    "Maximum number of connections to one port; further ones are closed at once.")
            .defaultsTo(20_000)
            .in("connections");

    static final Key<Integer> MAX_CONTROL_FRAMES_PER_SECOND = Key.of(
                    "connections.max-control-frames-per-second",
                    integer(100, MANY),
                    "launch",
                    "Maximum rate of HTTP/2 control frames on one connection; a cancelled call counts as two.")
            .defaultsTo(10_000)
            .in("frames")
            .explained("These are all frames other than requests and data.");

    static final Key<Integer> MAX_METADATA_BYTES = Key.of(
                    "connections.max-metadata-bytes",
                    integer(1024, Settings.Connections.MAX_METADATA_BYTES),
                    "frontend.admin, frontend.grpc, mesh.link",
                    "Maximum size of the headers of one call, with 32 bytes added for each header as in HTTP/2; larger calls are rejected.")
            .defaultsTo(8 * 1024)
            .in("bytes");

    static final Key<Long> MAX_REQUEST_BYTES = Key.of(
                    "connections.max-request-bytes",
                    longInteger(0, ONE_TIB),
                    "launch",
                    "Maximum memory for the requests of all connections: headers of open calls, incomplete and unanswered messages; 0 is a third of the memory limit.")
            .defaultsTo(0L)
            .in("bytes")
            .explained("One connection can use all that the others leave free. Less than 1 MiB counts as 1 MiB.");

    private ConnectionKeys() {}
}
