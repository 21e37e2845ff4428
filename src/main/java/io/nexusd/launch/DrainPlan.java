package io.nexusd.launch;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.Flush;
import io.nexusd.bus.Lifecycle.Flushed;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of a drain, in the order in which messages pass the components. Each step may take a share of the remaining time, so that
 * a step that hangs leaves time for the next ones. What a step leaves behind is logged.
 */
final class DrainPlan {
    private static final Logger LOG = LoggerFactory.getLogger(DrainPlan.class);

    /** Time for messages that peers have sent before the drain, and again before they learned of the departure. */
    private static final int PEERS_NOTICE_MS = 100;

    /** The longest wait for the links, during which publishers can neither publish here nor move. */
    private static final int LINKS_MS = 250;

    /** The share of the whole time that the steps before the handover leave, since only the handover saves what they cannot deliver. */
    private static final double RESERVED = 0.3;

    /** The most that the handover leaves for the steps after it. */
    private static final int LEAVING_MS = 400;

    private final Vertx vertx;
    private final Bus bus;
    private final LongSupplier clockNs;
    private final long handoverNs;
    private final long deadlineNs;

    DrainPlan(Vertx vertx, Bus bus, LongSupplier clockNs, long deadlineNs) {
        this.vertx = vertx;
        this.bus = bus;
        this.clockNs = clockNs;
        this.deadlineNs = deadlineNs;
        handoverNs = deadlineNs - (long) (RESERVED * (deadlineNs - clockNs.getAsLong()));
    }

    /** Runs all steps; never fails. */
    Future<Void> run() {
        return releaseClients().compose(v -> leave());
    }

    /** Runs the steps after which the node has no clients. */
    Future<Void> releaseClients() {
        return logged("publishes", bus.request(Lifecycle.FLUSH_PUBLISHES, share(0.35, handoverNs)))
                .compose(v -> logged("routes", bus.request(Lifecycle.FLUSH_ROUTES, share(0.35, handoverNs))))
                .compose(v -> bus.request(Lifecycle.FLUSH_LINKS, brief()).otherwiseEmpty())
                // A publisher that moved before the members know the seal could overtake its own messages.
                .compose(v ->
                        bus.request(Lifecycle.SEAL, share(0.35, handoverNs)).otherwiseEmpty())
                .andThen(v -> bus.publish(Lifecycle.SEALED))
                .compose(v -> vertx.timer(PEERS_NOTICE_MS, TimeUnit.MILLISECONDS))
                // Without a member to take them over, jobs are done here while there is time.
                .compose(v -> logged("jobs", bus.request(Lifecycle.FLUSH_ROUTES, share(0.85, handoverNs))))
                .compose(v -> logged("streams", bus.request(Lifecycle.FLUSH_STREAMS, share(1, handoverNs))));
    }

    /** Runs the other steps. */
    Future<Void> leave() {
        return logged("handover", bus.request(Lifecycle.HAND_OVER, untilLeaving()))
                .andThen(v -> bus.publish(Lifecycle.LEAVING))
                .compose(v -> vertx.timer(PEERS_NOTICE_MS, TimeUnit.MILLISECONDS))
                // Messages that members of groups have not processed are now sent to other nodes.
                .compose(v -> logged("routes", bus.request(Lifecycle.FLUSH_ROUTES, share(0.5, deadlineNs))))
                .compose(v -> logged("links", bus.request(Lifecycle.FLUSH_LINKS, share(1, deadlineNs))));
    }

    /** All the time but what the last steps need. */
    private Flush untilLeaving() {
        return new Flush(
                Math.max(share(0.8, deadlineNs).withinMs(), share(1, deadlineNs).withinMs() - LEAVING_MS));
    }

    private Flush brief() {
        return new Flush(Math.min(LINKS_MS, share(0.15, handoverNs).withinMs()));
    }

    /** A share, up to 1, of the time that remains until a moment. */
    private Flush share(double share, long untilNs) {
        long leftMs = (untilNs - clockNs.getAsLong()) / 1_000_000;
        return new Flush((int) Math.max(0, leftMs * share));
    }

    /** Logs what a step has left behind in the component {@code what}; never fails. */
    private static Future<Void> logged(String what, Future<Flushed> step) {
        return step.onSuccess(flushed -> {
                    if (flushed.messagesLeft() > 0) {
                        LOG.warn("drain left messages behind what={} messages={}", what, flushed.messagesLeft());
                    }
                })
                .onFailure(e -> LOG.warn("drain could not flush what={} error={}", what, e.getMessage()))
                .<Void>mapEmpty()
                .otherwiseEmpty();
    }
}
