package io.nexusd.transport.connect;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.MonotonicClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import java.util.function.Supplier;

/** A timer that fails an exchange with DEADLINE_EXCEEDED at its {@link SilenceLimit}. Runs on the event loop of the connection. */
public final class SilenceWatch<T> {
    /** A timer that is later than this was delayed by a pause of this process. */
    private static final long PAUSE_MS = 250;

    private final Vertx vertx;
    private final Promise<T> promise;
    private final SilenceLimit limit;
    /** Supplies null while there is no connection. */
    private final Supplier<ConnectionActivity> activity;

    private final String exchange;
    private final long bytesBefore;
    private long dueMs;
    private long timer;

    private SilenceWatch(
            Vertx vertx,
            Promise<T> promise,
            SilenceLimit limit,
            Supplier<ConnectionActivity> activity,
            String exchange) {
        this.vertx = vertx;
        this.promise = promise;
        this.limit = limit;
        this.activity = activity;
        this.exchange = exchange;
        this.dueMs = limit.startedMs() + limit.silenceMs();
        ConnectionActivity now = activity.get();
        this.bytesBefore = now == null ? 0 : now.bytesRead();
    }

    /**
     * Watches a promise until it is completed.
     *
     * @param activity supplies null while there is no connection
     * @param exchange the name of the exchange, for the text of the failure
     * @return the future of the promise
     */
    public static <T> Future<T> over(
            Vertx vertx,
            Promise<T> promise,
            SilenceLimit limit,
            Supplier<ConnectionActivity> activity,
            String exchange) {
        SilenceWatch<T> watch = new SilenceWatch<>(vertx, promise, limit, activity, exchange);
        watch.check();
        return promise.future().onComplete(result -> vertx.cancelTimer(watch.timer));
    }

    private void check() {
        if (promise.future().isComplete()) {
            return;
        }
        ConnectionActivity heard = activity.get();
        long nowMs = MonotonicClock.nowMs();
        long bytes = heard == null ? 0 : heard.bytesRead() - bytesBefore;
        long remainingMs = limit.remainingMs(nowMs, heard == null ? Long.MIN_VALUE : heard.lastReadMonoMs(), bytes);
        if (remainingMs <= 0 && nowMs - dueMs > PAUSE_MS) {
            // The process itself was paused: bytes that have arrived are read first.
            remainingMs = PAUSE_MS;
        }
        if (remainingMs > 0) {
            dueMs = nowMs + remainingMs;
            timer = vertx.setTimer(remainingMs, fired -> check());
        } else {
            promise.tryFail(new GrpcStatusException(
                    GrpcStatus.DEADLINE_EXCEEDED,
                    exchange + ": no answer after " + (nowMs - limit.startedMs()) + " ms, " + bytes
                            + " bytes were read; the limit without a byte is " + limit.silenceMs() + " ms"));
        }
    }
}
