package io.nexusd.core.session.registry;

import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.SubscriberGauges;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** One pass of periodic work over sessions. It takes several ticks if there are many, so that they cannot occupy the event loop. */
final class Sweep {
    /** The default of app.max-subscriptions. A session takes about a microsecond. */
    static final int SESSIONS_PER_TICK = 10_000;

    /** Among more sessions, only each fourth pass visits the idle ones, and those whose subscribers are away. */
    static final int FEW_SESSIONS = 1000;

    private static final int PASSES_PER_IDLE_VISIT = 4;

    private final Queue<Session> unvisited;
    private final int passesWithoutIdle;
    private final boolean skipsIdle;
    private int deepest;
    private double fullest;
    private long queued;
    private long inFlight;

    Sweep(Collection<Session> sessions) {
        this(sessions, 0);
    }

    private Sweep(Collection<Session> sessions, int passesWithoutIdle) {
        this.passesWithoutIdle = passesWithoutIdle;
        // Passes of several ticks are too far apart to leave out a subscriber that is connected.
        skipsIdle = passesWithoutIdle > 0 && sessions.size() <= SESSIONS_PER_TICK;
        unvisited = new ArrayDeque<>(sessions);
    }

    /** The pass after this one. */
    Sweep next(Collection<Session> sessions) {
        return new Sweep(
                sessions, sessions.size() > FEW_SESSIONS ? (passesWithoutIdle + 1) % PASSES_PER_IDLE_VISIT : 0);
    }

    /**
     * Visits the next sessions.
     *
     * @param hasTime asked after every {@link #FEW_SESSIONS}; a process that gets little of its CPU would otherwise do nothing but these passes
     * @param onOver must end a detached session whose time has passed
     */
    void advance(long nowNs, BooleanSupplier hasTime, BiConsumer<Session, Meters.Dropped> onOver) {
        for (int i = 0; i < SESSIONS_PER_TICK && !isComplete(); i++) {
            if (i > 0 && i % FEW_SESSIONS == 0 && !hasTime.getAsBoolean()) {
                return;
            }
            Session session = unvisited.remove();
            if (skipsIdle && session.isIdle()) {
                continue;
            }
            Session.Asleep asleep = session.asleep();
            if (passesWithoutIdle > 0 && asleep != null) {
                count(asleep.queued(), asleep.inFlight());
                continue;
            }
            if (session.state() instanceof SessionState.Detached detached && detached.isOver(nowNs)) {
                onOver.accept(session, detached.outcome());
                continue;
            }

            session.tick(nowNs);
            fullest = Math.max(fullest, session.mailbox().fill());
            count(session.mailbox().queued(), session.mailbox().inFlight());
        }
    }

    private void count(int ownQueued, int ownInFlight) {
        deepest = Math.max(deepest, ownQueued);
        queued += ownQueued;
        inFlight += ownInFlight;
    }

    boolean isComplete() {
        return unvisited.isEmpty();
    }

    /** Publishes the sums of a complete pass. */
    void report(SubscriberGauges.Counts gauges) {
        gauges.setQueued(queued, deepest, fullest);
        gauges.setUnacknowledged(inFlight);
    }
}
