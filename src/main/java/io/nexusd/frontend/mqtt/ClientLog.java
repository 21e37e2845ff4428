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

    /** A client is known by its id, or by its host if it has sent none. */
    private record Line(Event event, String clientId, String host, String start) {}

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
        log(new Line(event, SafeText.excerpt(clientId), "", start(text)), clientId, from, text);
    }

    /** As {@link #log(Event, String, String, String)}, for a client that has sent no id. It gets another id and another port with each connection. */
    void logUnnamed(Event event, String assignedId, String from, String text) {
        log(new Line(event, "", from.replaceFirst(":\\d+$", ""), start(text)), assignedId, from, text);
    }

    private static String start(String text) {
        return text.substring(0, Math.min(text.length(), COMPARED_CHARS));
    }

    private void log(Line line, String clientId, String from, String text) {
        long nowNs = System.nanoTime();
        Long lastNs = loggedNs.get(line);
        if ((lastNs == null || nowNs - lastNs >= WINDOW_MS * 1_000_000)
                && limits.get(line.event()).tryAcquire()) {
            loggedNs.put(line, nowNs);
            LOG.warn(
                    "MQTT client={} event={} from={}: {}",
                    new LogValue(SafeText.excerpt(clientId)),
                    Meters.text(line.event()),
                    from,
                    LogValue.withoutFields(SafeText.escaped(text)));
        }
    }
}
