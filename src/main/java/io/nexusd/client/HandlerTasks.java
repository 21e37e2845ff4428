package io.nexusd.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The executor of one subscription. Tracks the running tasks, so that closing can wait for them, and no task waits for itself. */
final class HandlerTasks implements Executor {
    private final Executor executor;
    /** A thread is listed once for each task, since a direct executor nests them. Guarded by this object. */
    private final List<Thread> running = new ArrayList<>();

    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private volatile boolean stopped;

    HandlerTasks(Executor executor) {
        this.executor = executor;
    }

    /** Whether no other subscription waits for these threads. */
    boolean hasOwnThreads() {
        return executor instanceof HandlerThreads;
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(() -> {
            enter();
            try {
                task.run();
            } finally {
                leave();
                completeIfFinished();
            }
        });
    }

    /** Whether the caller is one of the tasks. */
    synchronized boolean isCurrent() {
        return running.contains(Thread.currentThread());
    }

    /** Whether tasks must not start a handler any more. */
    boolean isStopped() {
        return stopped;
    }

    void stop() {
        stopped = true;
        completeIfFinished();
    }

    /** Completes when no task runs after {@link #stop}. */
    CompletionStage<Void> finished() {
        return finished;
    }

    private synchronized void enter() {
        running.add(Thread.currentThread());
    }

    private synchronized void leave() {
        running.remove(Thread.currentThread());
    }

    private synchronized boolean isIdle() {
        return running.isEmpty();
    }

    private void completeIfFinished() {
        if (stopped && isIdle()) {
            finished.complete(null);
        }
    }
}
