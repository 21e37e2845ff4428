package io.nexusd.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread for listeners and loggers. They are code of the application, which may block or call the client, so they do not run on its event
 * loop. If they do not keep up, the oldest calls are left out. Thread-safe.
 */
final class Callbacks {
    private static final int MAX_WAITING = 1000;
    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_WITHIN_MS = 1000;

    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING),
            Callbacks::newThread,
            new ThreadPoolExecutor.DiscardOldestPolicy());

    void run(Runnable callback) {
        thread.execute(callback);
    }

    /** Takes no further calls. Completes after the waiting ones, or soon if one of them blocks. */
    CompletionStage<Void> close() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        run(() -> done.complete(null));
        thread.shutdown();
        return done.completeOnTimeout(null, CLOSE_WITHIN_MS, TimeUnit.MILLISECONDS);
    }

    private static Thread newThread(Runnable work) {
        Thread thread = new Thread(work, "nexusd-callbacks");
        thread.setDaemon(true);
        return thread;
    }
}
