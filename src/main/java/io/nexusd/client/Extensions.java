package io.nexusd.client;

import io.nexusd.model.MonotonicClock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps extending the deliveries that the application has started and not reported. Thread-safe. */
final class Extensions {
    private static final long DEFAULT_TIMEOUT_MS = 30_000;
    private static final int PER_TIMEOUT = 3;

    private final long totalMs;
    private final long timeoutMs;
    private final Map<ReceivedMessage, Long> startsMs = new ConcurrentHashMap<>();

    Extensions(Subscribe options) {
        timeoutMs =
                options.ackTimeoutMs() == Subscribe.DEFAULT_ACK_TIMEOUT ? DEFAULT_TIMEOUT_MS : options.ackTimeoutMs();
        totalMs = options.isAcknowledged() && timeoutMs > 0 ? options.autoExtendMs() : 0;
    }

    void started(ReceivedMessage message) {
        if (totalMs > 0) {
            startsMs.put(message, MonotonicClock.nowMs());
        }
    }

    /** Forgets a message that has its outcome before the next round would. */
    void forgetIfReported(ReceivedMessage message) {
        if (totalMs > 0 && message.isReported()) {
            startsMs.remove(message);
        }
    }

    /** Extends in rounds until the subscription has finished. To be called on the event loop. */
    void run(ClientLoop loop, CompletableFuture<Void> finished) {
        if (totalMs > 0 && !finished.isDone()) {
            long nowMs = MonotonicClock.nowMs();
            startsMs.entrySet().removeIf(start -> start.getKey().isReported() || nowMs - start.getValue() >= totalMs);
            startsMs.keySet().forEach(ReceivedMessage::extend);
            loop.runAfter(timeoutMs / PER_TIMEOUT, () -> run(loop, finished));
        }
    }
}
