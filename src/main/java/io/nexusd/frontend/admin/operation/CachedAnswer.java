package io.nexusd.frontend.admin.operation;

import io.nexusd.model.MonotonicClock;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** An expensive answer that all requests within a few seconds share. Failures are not kept. */
final class CachedAnswer<T> {
    private static final long KEPT_MS = 5_000;

    private final Supplier<Future<T>> source;
    private Future<T> answer;
    private long askedMs;

    CachedAnswer(Supplier<Future<T>> source) {
        this.source = source;
    }

    void clear() {
        answer = null;
    }

    Future<T> get() {
        long nowMs = MonotonicClock.nowMs();
        if (answer == null || answer.failed() || answer.isComplete() && nowMs - askedMs >= KEPT_MS) {
            askedMs = nowMs;
            answer = source.get();
        }
        return answer;
    }
}
