package io.nexusd.client;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Gets the reports of an application to the daemon when the JVM ends without the client being closed. */
final class ExitGuard {
    private static final long LIMIT_MS = 1000;

    private final Executor loop;
    /** Used on the event loop. */
    private final Set<Acknowledgements> calls = new HashSet<>();
    /** Null before the first call for reports. */
    private Thread hook;

    private boolean isClosed;

    ExitGuard(Executor loop) {
        this.loop = loop;
    }

    synchronized void add(Acknowledgements call) {
        calls.add(call);
        if (hook == null && !isClosed) {
            hook = new Thread(this::awaitAnswers, "nexusd-exit");
            unlessExiting(() -> Runtime.getRuntime().addShutdownHook(hook));
        }
    }

    void remove(Acknowledgements call) {
        calls.remove(call);
    }

    /** May be called on any thread. */
    synchronized void close() {
        isClosed = true;
        if (hook != null) {
            unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(hook));
        }
    }

    private void awaitAnswers() {
        CountDownLatch answered = new CountDownLatch(1);
        loop.execute(() -> {
            CompletionStage<Void> all = CompletableFuture.completedFuture(null);
            for (Acknowledgements call : List.copyOf(calls)) {
                all = all.runAfterBoth(call.answered(), () -> {});
            }
            all.thenRun(answered::countDown);
        });
        try {
            answered.await(LIMIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void unlessExiting(Runnable changeOfHooks) {
        try {
            changeOfHooks.run();
        } catch (IllegalStateException e) {
            // The hooks have started.
        }
    }
}
