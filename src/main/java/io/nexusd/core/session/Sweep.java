package io.nexusd.core.session;

import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SubscriberGauges;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import java.util.function.BiConsumer;

/** One pass of periodic work over sessions. It takes several ticks if there are many, so that they cannot occupy the event loop. */
final class Sweep {
    /** The default of app.max-subscriptions. A session takes about a microsecond. */
    static final int SESSIONS_PER_TICK = 10_000;

    private final Queue<Session> unvisited;
    private int deepest;
    private long queued;
    private long inFlight;

    Sweep(Collection<Session> sessions) {
        unvisited = new ArrayDeque<>(sessions);
    }

    /** Visits the next sessions. {@code onOver} must end a detached session whose time has passed. */
    void advance(long nowNs, BiConsumer<Session, Meters.Dropped> onOver) {
        for (int i = 0; i < SESSIONS_PER_TICK && !isComplete(); i++) {
            Session session = unvisited.remove();
            if (session.state() instanceof SessionState.Detached detached) {
                if (detached.isOver(nowNs)) {
                    onOver.accept(session, detached.outcome());
                    continue;
                }
                queued += detached.missed().count();
            }
            session.tick(nowNs);
            deepest = Math.max(deepest, session.mailbox().queued());
            queued += session.mailbox().queued();
            inFlight += session.mailbox().inFlight();
        }
    }

    boolean isComplete() {
        return unvisited.isEmpty();
    }

    /** Publishes the sums of a complete pass. */
    void report(SubscriberGauges.Counts gauges) {
        gauges.setQueued(queued, deepest);
        gauges.setUnacknowledged(inFlight);
    }
}
