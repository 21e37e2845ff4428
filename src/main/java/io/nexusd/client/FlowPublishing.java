package io.nexusd.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;

/** Publishes all messages of a {@link Flow.Publisher}, with a limited number in flight. */
final class FlowPublishing implements Flow.Subscriber<Message> {
    private static final int WINDOW = 1024;

    private final NexusdClient client;
    private final CompletableFuture<Long> result = new CompletableFuture<>();
    /** Messages without a receipt, plus one until the publisher has completed. */
    private final AtomicLong open = new AtomicLong(1);

    private final AtomicLong confirmed = new AtomicLong();
    private Flow.Subscription source;
    private volatile boolean sourceFailed;

    FlowPublishing(NexusdClient client) {
        this.client = client;
    }

    /** Completes with the number of messages when all are confirmed, or fails with the first failure. */
    CompletableFuture<Long> result() {
        return result;
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        source = subscription;
        result.whenComplete((number, failure) -> {
            if (failure != null && !sourceFailed) {
                source.cancel();
            }
        });
        source.request(WINDOW);
    }

    @Override
    public void onNext(Message message) {
        if (result.isDone()) {
            return;
        }
        open.incrementAndGet();
        client.publishAsync(message).whenComplete((receipt, failure) -> {
            if (failure != null) {
                result.completeExceptionally(NexusdClient.unwrapped(failure));
                return;
            }
            confirmed.incrementAndGet();
            finished();
            source.request(1);
        });
    }

    @Override
    public void onError(Throwable failure) {
        sourceFailed = true;
        result.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        finished();
    }

    private void finished() {
        if (open.decrementAndGet() == 0) {
            result.complete(confirmed.get());
        }
    }
}
