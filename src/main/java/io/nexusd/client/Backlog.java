package io.nexusd.client;

import io.nexusd.proto.sidecar.UnsubscribeRequest;
import io.nexusd.transport.grpc.GrpcFrames;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of a subscription without acknowledgements that its handler has not got yet. A drain waits for them, and what closing discards
 * is reported. Lives on the event loop of its client.
 */
final class Backlog {
    private static final Logger LOG = LoggerFactory.getLogger(Backlog.class);
    private static final long CHECK_MS = 10;
    private static final long RETRY_MS = 500;

    private final Subscriptions shared;
    private final Subscribe options;
    private final Dispatcher dispatcher;
    private long received;

    Backlog(Subscriptions shared, Subscribe options, Dispatcher dispatcher) {
        this.shared = shared;
        this.options = options;
        this.dispatcher = dispatcher;
    }

    void received() {
        received++;
    }

    /**
     * Has the daemon end the stream after the queued messages. A durable subscription keeps these instead.
     *
     * @param streaming returns the connection of the stream, or null once that has ended or is closed
     */
    void askForRest(String id, Supplier<Link> streaming) {
        Link link = streaming.get();
        if (link != null) {
            UnsubscribeRequest request = UnsubscribeRequest.newBuilder()
                    .setSubscriptionId(id)
                    .setDrain(true)
                    .setPause(!options.durableId().isEmpty())
                    .build();
            link.call(
                    "Unsubscribe",
                    GrpcFrames.frame(request),
                    response -> {},
                    (status, text) -> shared.loop().runAfter(RETRY_MS, () -> askForRest(id, streaming)));
        }
    }

    /** Runs the action when the last handler has started, or none will. */
    void whenEmpty(Runnable action) {
        if (dispatcher.started() == received || dispatcher.tasks().isStopped()) {
            action.run();
        } else {
            shared.loop().runAfter(CHECK_MS, () -> whenEmpty(action));
        }
    }

    /** To be called when no handler starts any more, and the stream has ended. */
    void reportDiscarded() {
        long discarded = received - dispatcher.started();
        if (discarded > 0) {
            received -= discarded;
            shared.counters().dropped(discarded);
            shared.loop()
                    .callbacks()
                    .run(() -> LOG.warn(
                            "closing has discarded received messages; drain handles them, given the time filters={} count={}",
                            options.filters(),
                            discarded));
        }
    }
}
