package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.model.FilterHint;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open subscriptions of a client, and what they share. Lives on the event loop of the client. */
final class Subscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);

    /** Short-lived programs end before it. */
    private static final long PREPARE_AFTER_MS = 1000;

    private static final long HOLD_MS = 100;

    private final ClientLoop loop;
    private final Connections connections;
    private final ClientSettings settings;
    private final ClientCounters counters;
    private final boolean reportsDiscards;
    private final MessageDecoder decoder = new MessageDecoder();
    /** Includes closed ones whose handlers still run. Other threads read it. */
    private final Set<SubscriptionStream> open = ConcurrentHashMap.newKeySet();

    private boolean closed;
    private boolean prepared;

    Subscriptions(
            ClientLoop loop,
            Connections connections,
            ClientSettings settings,
            ClientCounters counters,
            boolean reportsDiscards) {
        this.reportsDiscards = reportsDiscards;
        this.loop = loop;
        this.connections = connections;
        this.settings = settings;
        this.counters = counters;
    }

    /** Whether messages that closing discards are a loss. Late replies are none. */
    boolean reportsDiscards() {
        return reportsDiscards;
    }

    ClientLoop loop() {
        return loop;
    }

    Connections connections() {
        return connections;
    }

    ClientSettings settings() {
        return settings;
    }

    ClientCounters counters() {
        return counters;
    }

    /** The decoder, which is used for one read at a time. */
    MessageDecoder decoder() {
        return decoder;
    }

    /** Begins a subscription. May be called on any thread. */
    CompletionStage<Subscription> subscribe(
            Subscribe options, MessageHandler handler, Executor executor, TraceContext tracing) {
        return start(new SubscriptionStream(this, options, new HandlerReceiver(options, handler, tracing), executor));
    }

    /** As {@link #subscribe}, for callbacks of the application. Unless they block, they run before the first handler. */
    CompletionStage<Subscription> subscribeAsStage(
            Subscribe options, MessageHandler handler, Executor executor, TraceContext tracing) {
        SubscriptionStream stream =
                new SubscriptionStream(this, options, new HandlerReceiver(options, handler, tracing), executor);
        Runnable release = stream.handover().hold();
        stream.subscribed().whenComplete((subscription, failure) -> loop.run(() -> loop.runAfter(HOLD_MS, release)));
        CompletableFuture<Subscription> stage = new CompletableFuture<>() {
            @Override
            public boolean complete(Subscription subscription) {
                boolean isFirst = super.complete(subscription);
                if (!isFirst) {
                    // The application has given up the stage meanwhile.
                    stream.close();
                }
                loop.run(release);
                return isFirst;
            }
        };
        return loop.stages().relay(start(stream), stage);
    }

    private CompletionStage<Subscription> start(SubscriptionStream stream) {
        FilterHint.ofAny(stream.filters())
                .ifPresent(hint -> LOG.warn("the subscription may get no messages: {}", hint));
        return loop.run(stream::start)
                ? stream.subscribed()
                : CompletableFuture.failedFuture(new NexusdException(Reason.CLOSED, "the client is closed"));
    }

    void add(SubscriptionStream subscription) {
        if (closed) {
            subscription.end(new NexusdException(Reason.CLOSED, "the client is closed"));
        } else {
            open.add(subscription);
            // One more for the replies to requests.
            connections.streams(open.size() + 1);
            prepareResuming();
        }
    }

    /** The maps in a request to resume need the descriptors of the protocol, whose loading would lengthen the first interruption. */
    private void prepareResuming() {
        if (!prepared) {
            prepared = true;
            loop.runAfter(PREPARE_AFTER_MS, () -> loop.vertx().executeBlocking(ResumeSubscribeRequest::getDescriptor));
        }
    }

    void remove(SubscriptionStream subscription) {
        open.remove(subscription);
    }

    /** Starts no further handler. May be called on any thread. */
    void stopHandlers() {
        open.forEach(SubscriptionStream::close);
    }

    /** Refuses further subscriptions, and runs the action when all have drained. */
    void drain(Runnable then) {
        closed = true;
        List<SubscriptionStream> all = List.copyOf(open);
        all.forEach(SubscriptionStream::drainAsync);
        CompletableFuture.allOf(all.stream().map(SubscriptionStream::finished).toArray(CompletableFuture<?>[]::new))
                .thenRun(then);
    }

    /** Whether the caller is a handler. May be called on any thread. */
    boolean isHandling() {
        return open.stream().anyMatch(SubscriptionStream::isHandling);
    }

    /** Ends all subscriptions, and runs the action when their handlers have finished. */
    void close(Runnable then) {
        end(new NexusdException(Reason.CLOSED, "the client was closed"));
        CompletableFuture.allOf(open.stream().map(SubscriptionStream::finished).toArray(CompletableFuture<?>[]::new))
                .thenRun(then);
    }

    /** Ends all subscriptions, and refuses others. */
    void end(NexusdException failure) {
        closed = true;
        List.copyOf(open).forEach(subscription -> subscription.end(failure));
    }
}
