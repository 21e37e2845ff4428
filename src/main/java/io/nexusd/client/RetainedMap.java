package io.nexusd.client;

import io.nexusd.codec.MessageSlice;
import io.nexusd.proto.sidecar.WatchRetainedRequest;
import io.nexusd.proto.sidecar.WatchRetainedResponse;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The retained messages of a filter by topic, as a read-only map that follows their changes. Without a connection the map keeps its values,
 * and afterwards it loads them again. Thread-safe.
 */
public final class RetainedMap extends AbstractMap<String, ReceivedMessage> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedMap.class);

    /** With more responses waiting for the listener, further changes stay in the daemon. */
    private static final int MAX_WAITING = 4;

    private final RetainedCalls calls;
    private final ClientLoop loop;
    private final Executor executor;
    private final RetainedValues state;
    private final Map<String, ReceivedMessage> view;
    private final StandingCall call;
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();
    private final WatchRetainedRequest request;

    /** The breaks that wait behind changes for the listener. */
    private final AtomicInteger breaks = new AtomicInteger();

    private volatile boolean isLive;
    private volatile boolean isClosed;

    // Used on the event loop.
    private CompletableFuture<?> lastStep = CompletableFuture.completedFuture(null);
    private int waiting;

    RetainedMap(RetainedCalls calls, String filter, Consumer<RetainedChange> listener, Executor executor) {
        this.calls = calls;
        loop = calls.loop();
        this.executor = executor;
        state = new RetainedValues(change -> tell(listener, change));
        view = Collections.unmodifiableMap(state.values());
        request = WatchRetainedRequest.newBuilder().setFilter(filter).build();
        call = new StandingCall(calls, "WatchRetained", request, new Responses());
        call.ended().whenComplete((closed, failure) -> {
            isClosed = true;
            if (failure != null && loaded.isDone()) {
                loop.callbacks()
                        .run(() -> LOG.warn(
                                "a map follows no more changes filter={} reason={}", filter, failure.getMessage()));
            }
            loaded.completeExceptionally(
                    failure == null
                            ? new NexusdException(NexusdException.Reason.CLOSED, "the client was closed")
                            : failure);
        });
    }

    CompletableFuture<RetainedMap> start() {
        call.start().thenRun(calls::onStanding);
        return loaded.thenApply(done -> {
            calls.track(this, request.getFilter(), call.ended());
            return this;
        });
    }

    private void tell(Consumer<RetainedChange> listener, RetainedChange change) {
        isLive |= change.kind() == RetainedChange.Kind.CAUGHT_UP;
        try {
            if (!isClosed) {
                listener.accept(change);
            }
        } catch (RuntimeException | AssertionError e) {
            LOG.warn("the listener of a map has failed topic={}", change.topic(), e);
        }
    }

    private final class Responses implements StandingCall.Receiver {
        @Override
        public void onResponse(MessageSlice bytes, boolean isFirst) {
            WatchRetainedResponse response = bytes.parsed(WatchRetainedResponse.parser());
            step(() -> {
                if (isFirst) {
                    state.reload();
                }
                state.apply(response);
                if (response.getCaughtUp()) {
                    loaded.complete(null);
                }
            });
        }

        @Override
        public void onBreak() {
            // The listener may be far behind, and the map has stopped already.
            breaks.incrementAndGet();
            call.setRequest(request.toBuilder()
                    .setExpectsPresence(view.values().stream()
                            .anyMatch(value -> !value.holder().isEmpty()))
                    .build());
            step(() -> {
                isLive = false;
                breaks.decrementAndGet();
            });
        }

        /** Steps run in order, and the listener sees the map as each change has left it. */
        private void step(Runnable action) {
            if (++waiting >= MAX_WAITING) {
                call.pause(true);
            }
            lastStep = lastStep.thenRunAsync(action, executor)
                    .whenComplete((done, failure) -> loop.run(() -> {
                        if (failure != null) {
                            call.end(new NexusdException(
                                    NexusdException.Reason.FAILED, "the listener cannot run: " + failure, failure));
                        } else if (--waiting == MAX_WAITING - 1) {
                            call.pause(false);
                        }
                    }));
        }
    }

    /** Whether the map follows the changes at this moment. Otherwise it has the values from before its connection broke. */
    public boolean isLive() {
        return breaks.get() == 0 && isLive && !isClosed;
    }

    /** Completes when the map or its client is closed. Fails if the daemon ends the watch for good, as when the right to read is revoked. */
    public CompletionStage<Void> ended() {
        return loop.stages().relay(call.ended().toCompletableFuture().copy());
    }

    @Override
    public ReceivedMessage get(Object topic) {
        return view.get(topic);
    }

    @Override
    public boolean containsKey(Object topic) {
        return view.containsKey(topic);
    }

    @Override
    public Set<Entry<String, ReceivedMessage>> entrySet() {
        return view.entrySet();
    }

    /** Stops following the changes. The map keeps its values. */
    @Override
    public void close() {
        isClosed = true;
        loop.run(call::cancel);
    }
}
