package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.memory.Account;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Dropped;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends messages of groups to other members, as {@link GroupRedelivery} decides, and repeats the attempt for messages without a member. Lives
 * on the event loop of the router.
 */
final class GroupMessages {
    private static final long RETRY_MS = 100;

    private final Vertx vertx;
    private final Meters meters;
    private final Account memory;
    private final GroupRedelivery redelivery;
    private final Bus bus;
    private final Forwarder forwarder;
    private final Confirmations confirmations;
    private final AtomicInteger waiting = new AtomicInteger();
    private boolean isRetryScheduled;

    GroupMessages(
            Vertx vertx,
            Meters meters,
            Account memory,
            GroupRedelivery redelivery,
            Bus bus,
            Forwarder forwarder,
            Confirmations confirmations) {
        this.vertx = vertx;
        this.meters = meters;
        this.memory = memory;
        this.redelivery = redelivery;
        this.bus = bus;
        this.forwarder = forwarder;
        this.confirmations = confirmations;
        meters.gauge(MeterId.MESSAGES_QUEUED, waiting, "groups");
    }

    /**
     * Assigns messages to other members. They are counted as targets already.
     *
     * @param waitMs how long a message waits for a member if there is none
     */
    void redeliver(List<Redelivery> messages, int waitMs) {
        carryOut(redelivery.decide(messages, waitMs * 1_000_000L, System.nanoTime()));
    }

    /** Limits the messages that wait for a member. */
    void setLimits(int messages, long bytes) {
        redelivery.setLimits(messages, bytes);
    }

    private void retry() {
        isRetryScheduled = false;
        carryOut(redelivery.retry(System.nanoTime()));
    }

    private void carryOut(GroupRedelivery.Decisions decisions) {
        decisions.unassignable().forEach(message -> drop(message, Dropped.DISCONNECTED));
        decisions.expired().forEach(message -> drop(message, Dropped.EXPIRED));
        if (!decisions.deliveries().isEmpty()) {
            bus.request(Routing.DELIVER, new Routing.Deliver(decisions.deliveries(), false, false));
        }
        if (!decisions.forwardings().isEmpty()) {
            forwarder.forward(decisions.forwardings());
            confirmations.onForwarded(decisions.forwardings());
        }
        waiting.set(redelivery.waiting());
        memory.set(redelivery.waitingBytes());
        if (redelivery.waiting() > 0 && !isRetryScheduled) {
            isRetryScheduled = true;
            vertx.setTimer(RETRY_MS, timer -> retry());
        }
    }

    private void drop(Redelivery message, Dropped reason) {
        meters.dropped(reason, message.envelope().topic(), 1);
        confirmations.onDropped(message.receipt());
    }
}
