package io.nexusd.bus;

import io.nexusd.model.MonotonicClock;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import java.util.concurrent.TimeUnit;

/**
 * A repeating timer that fires at the multiples of its interval since the start of the process, so that the periodic work of an event loop
 * shares one wake-up. The first run may therefore come early. Runs that a pause has missed are skipped. Used on one event loop.
 */
public final class AlignedTimer {
    private final Vertx vertx;
    private final Runnable task;
    private long intervalMs;
    /** Null while it is stopped. */
    private Timer next;

    /** Creates a stopped timer. */
    public AlignedTimer(Vertx vertx, Runnable task) {
        this.vertx = vertx;
        this.task = task;
    }

    /** Starts the timer, or changes its interval. The task may call this too. */
    public void every(long newIntervalMs) {
        if (next == null || newIntervalMs != intervalMs) {
            stop();
            intervalMs = newIntervalMs;
            schedule();
        }
    }

    public void stop() {
        if (next != null) {
            next.cancel();
            next = null;
        }
    }

    private void schedule() {
        long intervalUs = intervalMs * 1000;
        next = vertx.timer(intervalUs - MonotonicClock.micros(System.nanoTime()) % intervalUs, TimeUnit.MICROSECONDS);
        next.onSuccess(due -> {
            schedule();
            task.run();
        });
    }
}
