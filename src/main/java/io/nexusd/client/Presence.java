package io.nexusd.client;

import com.google.protobuf.ByteString;
import io.nexusd.client.NexusdException.Reason;
import io.nexusd.proto.sidecar.AnnounceRequest;
import io.nexusd.proto.sidecar.AnnounceResponse;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A retained message that lasts as long as its client is connected. The client announces the value again after each reconnect. A present
 * value is no lock: several clients can hold one topic, and watchers see the newest value. Thread-safe.
 */
public final class Presence implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Presence.class);

    private final RetainedCalls calls;
    private final String topic;
    private final String holderId = UUID.randomUUID().toString();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    // Used on the event loop.
    /** Null until the first value is confirmed. */
    private StandingCall held;

    private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(null);

    Presence(RetainedCalls calls, String topic) {
        this.calls = calls;
        this.topic = topic;
    }

    public String topic() {
        return topic;
    }

    /** Replaces the value by a text, and waits for the confirmation. */
    public void update(String text) {
        update(Message.of(topic, text));
    }

    /**
     * Replaces the value, and waits for the confirmation.
     *
     * @throws NexusdException if the value was refused or not confirmed; the earlier value stays then
     */
    public void update(Message value) {
        calls.loop().await(() -> set(value));
    }

    /** Replaces the value. Changes take effect in the order of the calls. */
    public CompletionStage<Void> updateAsync(Message value) {
        return calls.loop().stages().relay(set(value));
    }

    CompletableFuture<Void> set(Message value) {
        if (!value.topic().equals(topic)) {
            throw new IllegalArgumentException(
                    "the topic is '" + value.topic() + "'; a new value must have the topic '" + topic + "'");
        }
        if (value.payload().length == 0) {
            throw new IllegalArgumentException("the payload is empty; a present value needs a payload");
        }
        if (value.ttlMs() != 0 || !value.correlationId().isEmpty() || value.waitMs() != 0 || value.requiresJob()) {
            throw new IllegalArgumentException(
                    "a present value has a payload, a content type and headers; remove its other options");
        }
        AnnounceRequest request = request()
                .setPayload(ByteString.copyFrom(value.payload()))
                .setContentType(value.contentType())
                .putAllHeaders(value.headers())
                .build();
        return inTurn(() -> replace(request));
    }

    private AnnounceRequest.Builder request() {
        return AnnounceRequest.newBuilder()
                .setTopic(topic)
                .setHolder(calls.holder())
                .setHolderId(holderId);
    }

    private CompletableFuture<Void> inTurn(Supplier<CompletableFuture<Void>> change) {
        return calls.run(() -> {
            CompletableFuture<Void> result =
                    lastChange.handle((any, failure) -> topic).thenCompose(any -> change.get());
            lastChange = result;
            return result;
        });
    }

    /** The earlier call stays open until the daemon has the new value, so watchers see no departure. */
    private CompletableFuture<Void> replace(AnnounceRequest request) {
        if (ended.isDone()) {
            return CompletableFuture.failedFuture(new NexusdException(Reason.CLOSED, "the presence has ended"));
        }
        StandingCall earlier = held;
        StandingCall next = new StandingCall(calls, "Announce", request, (response, isFirst) -> {});
        if (earlier != null) {
            earlier.suspend(true);
        }
        return next.start().toCompletableFuture().whenComplete((confirmed, failure) -> {
            if (failure == null) {
                held = next;
                calls.onStanding();
                calls.track("present value " + topic, next.ended());
                next.ended().whenComplete((closed, reason) -> onEnded(next, reason));
            }
            if (earlier != null && failure == null) {
                earlier.cancel();
            } else if (earlier != null) {
                earlier.suspend(false);
            }
        });
    }

    private void onEnded(StandingCall call, Throwable failure) {
        if (call.equals(held) && failure == null) {
            ended.complete(null);
        } else if (call.equals(held)) {
            ended.completeExceptionally(failure);
            calls.loop()
                    .callbacks()
                    .run(() -> LOG.warn("a present value has ended topic={} reason={}", topic, failure.getMessage()));
        }
    }

    /** Completes when the value is withdrawn or its client is closed. Fails if the daemon refuses the value for good after a reconnect or a change of rights. */
    public CompletionStage<Void> ended() {
        return calls.loop().stages().relay(ended.copy());
    }

    /** Withdraws the value. Without a connection it completes at once, and the value ends by itself. */
    public CompletionStage<Void> withdrawAsync() {
        return calls.loop().stages().relay(withdraw());
    }

    private CompletableFuture<Void> withdraw() {
        return ended.isDone()
                ? CompletableFuture.completedFuture(null)
                : inTurn(() -> {
                    held.suspend(true);
                    CompletableFuture<?> confirmed = calls.connections().state().isConnected()
                            ? calls.ask("Announce", request().build(), AnnounceResponse.parser())
                            : CompletableFuture.completedFuture(null);
                    // The end of the call withdraws the value too, only without a confirmation.
                    return confirmed.handle((response, failure) -> topic).thenRun(held::cancel);
                });
    }

    /** Withdraws the value as {@link #withdrawAsync}, and waits for that. */
    @Override
    public void close() {
        CompletableFuture<Void> withdrawn = withdraw();
        if (!calls.loop().isCurrent()) {
            calls.loop().await(() -> withdrawn);
        }
    }
}
