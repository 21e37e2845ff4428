package io.nexusd.measure;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Waits for conditions and results, and measures durations. */
public final class Waiting {
    /** A limit that only an operation without end reaches. */
    public static final Duration LIMIT = Duration.ofMinutes(5);

    private static final Duration POLL = Duration.ofMillis(20);

    private Waiting() {}

    /** Returns the seconds since a value of System.nanoTime. */
    public static double secondsSince(long startedNs) {
        return (System.nanoTime() - startedNs) / 1e9;
    }

    public static double millisSince(long startedNs) {
        return secondsSince(startedNs) * 1000;
    }

    /** Returns the seconds until a condition holds. */
    public static double until(String what, Callable<Boolean> condition) {
        return until(what, POLL, condition);
    }

    public static double until(String what, Duration poll, Callable<Boolean> condition) {
        long startedNs = System.nanoTime();
        if (!holdsWithin(LIMIT, poll, condition)) {
            throw new IllegalStateException("waited " + LIMIT.toSeconds() + " s for " + what);
        }
        return secondsSince(startedNs);
    }

    /** Waits for a condition, and returns whether it holds within the limit. */
    public static boolean holdsWithin(Duration limit, Callable<Boolean> condition) {
        return holdsWithin(limit, POLL, condition);
    }

    private static boolean holdsWithin(Duration limit, Duration poll, Callable<Boolean> condition) {
        try {
            Awaitility.await()
                    .dontCatchUncaughtExceptions()
                    .pollInSameThread()
                    .atMost(limit)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(poll)
                    .until(condition);
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    /** Waits for permits. */
    public static void acquire(String what, Semaphore semaphore, int permits) {
        try {
            if (!semaphore.tryAcquire(permits, LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("waited " + LIMIT.toSeconds() + " s for " + what);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Waits for a result. Must not be called on an event loop. */
    public static <T> T await(String what, Future<T> future) {
        try {
            return future.toCompletionStage().toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new IllegalStateException(what + " did not end within " + LIMIT.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(what + " failed: " + e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
