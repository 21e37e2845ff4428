package io.nexusd.client;

import io.nexusd.model.MonotonicClock;
import io.nexusd.proto.sidecar.SubscriptionInfo;
import io.nexusd.transport.grpc.ClientCall;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the deliveries of a subscription to its streams: the calls for reports, and the timer for stale ones. Lives on the event loop. */
final class Worker {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final long CHECK_MS = Deliveries.STALE_MS / 4;
    /** The time in which the stream of a subscription that was removed or revoked ends with its own status. */
    private static final long OWN_END_MS = 500;

    private final ClientLoop loop;
    private final Deliveries deliveries;
    private final TimeLimits limits;
    /** The call of the current stream, and those to draining daemons. */
    private final List<Acknowledgements> calls = new ArrayList<>();
    /** Null while there is no stream. */
    private Acknowledgements current;

    private boolean checking;
    private boolean hasTrackedJobs;

    Worker(ClientLoop loop, Deliveries deliveries, TimeLimits limits) {
        this.limits = limits;
        this.loop = loop;
        this.deliveries = deliveries;
    }

    Acknowledger acknowledger() {
        return current == null ? Acknowledger.NONE : current;
    }

    /** Opens the call for the reports about a stream at once, since its connection may take no calls when the first one is due. */
    void begin(Link link, ClientCall stream, SubscriptionInfo info) {
        String id = info.getSubscriptionId();
        // A lost report would occupy its slot for ever, so the subscription needs a new stream.
        current = new Acknowledgements(loop, id, this::onAcknowledged, (status, text) -> {
            if (status != GrpcStatus.UNAVAILABLE) {
                loop.callbacks().run(() -> LOG.warn("acknowledgements were refused status={} reason={}", status, text));
            }
            loop.runAfter(status == GrpcStatus.UNAVAILABLE ? 0 : OWN_END_MS, stream::cancel);
        });
        calls.removeIf(Acknowledgements::isEnded);
        calls.add(current);
        deliveries.attach(current);
        current.claim(deliveries.claims().renew());
        link.open("AcknowledgeStream", current);
    }

    /** Called on any thread. */
    private void onAcknowledged(ReceivedMessage message, JobOutput result) {
        if (result == null) {
            deliveries.acknowledged(message);
        } else {
            deliveries.acknowledged(message, result);
        }
        limits.onAcknowledged(message);
    }

    /**
     * Whether the stream must be read although the handlers are busy, because a cancellation may come. The stated concurrency then limits the
     * messages.
     */
    boolean awaitsCancellations() {
        return hasTrackedJobs && deliveries.concurrency() > 0;
    }

    void arrived(ReceivedMessage message) {
        if (deliveries.isInGroup() && TrackedDelivery.hasHeaders(message)) {
            message.setTracking(new TrackedDelivery(message, loop));
            hasTrackedJobs = true;
        }
        deliveries.arrived(message, MonotonicClock.nowMs());
        if (!checking) {
            checking = true;
            loop.runAfter(CHECK_MS, this::check);
        }
    }

    /** The stream has ended. A draining daemon still takes the outcomes of running handlers, and ends that call itself. */
    void interrupted(boolean isDraining) {
        if (current != null && !isDraining) {
            current.end();
        }
        current = null;
        deliveries.detach();
    }

    /** Ends all calls, and runs the action when the daemons have processed the reports or cannot be reached. */
    void end(Runnable then) {
        CompletionStage<Void> all = CompletableFuture.completedFuture(null);
        for (Acknowledgements call : calls) {
            all = all.runAfterBoth(call.end(), () -> {});
        }
        all.thenRun(then);
    }

    private void check() {
        checking = deliveries.releaseStale(MonotonicClock.nowMs());
        if (checking) {
            loop.runAfter(CHECK_MS, this::check);
        }
    }
}
