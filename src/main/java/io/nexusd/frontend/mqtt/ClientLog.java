package io.nexusd.frontend.mqtt;

import io.nexusd.model.BoundedMap;
import io.nexusd.telemetry.LogValue;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.RateLimitedLog;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Vertx;
import java.util.EnumMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log lines about single clients. Each kind of event has a limit of its own, and a client that repeats an event is named once a minute,
 * so that one device in a loop does not hide the others. Lives on the event loop of the sessions.
 */
final class ClientLog {
    private static final Logger LOG = LoggerFactory.getLogger(ClientLog.class);
    private static final int LINES_PER_WINDOW = 30;
    private static final long WINDOW_MS = 60_000;
    /** Texts that begin alike count as the same event. */
    private static final int COMPARED_CHARS = 24;

    /** The kinds of events. */
    enum Event {
        /** A CONNECT is refused. */
        REFUSED,
        TAKEOVER,
        KEEP_ALIVE,
        /** The node ends a connection for another reason. */
        CLOSED,
        /** Something concerns a client that stays connected, or is away. */
        PROBLEM
    }

    private record Line(Event event, String clientId, String start) {}

    private final Map<Event, RateLimitedLog> limits = new EnumMap<>(Event.class);
    private final Map<Line, Long> loggedNs = new BoundedMap<>(LINES_PER_WINDOW * Event.values().length);

    ClientLog(Vertx vertx) {
        for (Event event : Event.values()) {
            limits.put(
                    event,
                    new RateLimitedLog(
                            vertx,
                            LINES_PER_WINDOW,
                            WINDOW_MS,
                            count -> LOG.warn(
                                    "more events of MQTT clients event={} count={}", Meters.text(event), count)));
        }
    }

    /**
     * Logs an event, unless a limit is reached.
     *
     * @param from the address of the client, or the last one
     */
    void log(Event event, String clientId, String from, String text) {
        String id = SafeText.excerpt(clientId);
        Line line = new Line(event, id, text.substring(0, Math.min(text.length(), COMPARED_CHARS)));
        long nowNs = System.nanoTime();
        Long lastNs = loggedNs.get(line);
        if ((lastNs == null || nowNs - lastNs >= WINDOW_MS * 1_000_000)
                && limits.get(event).tryAcquire()) {
            loggedNs.put(line, nowNs);
            LOG.warn(
                    "MQTT client={} event={} from={}: {}",
                    new LogValue(id),
                    Meters.text(event),
                    from,
                    LogValue.withoutFields(SafeText.escaped(text)));
        }
    }
}
