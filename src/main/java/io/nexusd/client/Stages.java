package io.nexusd.client;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The thread that completes the stages of an application, in order. Their callbacks may block or call the client, so they do not run on its
 * event loop. If one blocks, another thread takes over the following ones. Thread-safe.
 */
final class Stages {
    /** The number of waiting completions at which the client sends no further message. */
    private static final int MAX_WAITING = 100_000;

    private static final int MAX_THREADS = 256;
    private static final long IDLE_SECONDS = 10;
    private static final long CLOSE_WITHIN_MS = 1000;
    /** The checks after which a callback counts as blocked although its thread can run: it computes, or reads from a socket. */
    private static final int CHECKS_WHILE_RUNNABLE = 10;

    /** The work of one thread, until nothing waits or another one takes over. */
    private final class Turn implements Runnable {
        /** Null until the first callback. */
        private Thread thread;

        @Override
        public void run() {
            for (Runnable completion = next(this); completion != null; completion = next(this)) {
                completion.run();
            }
        }
    }

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), Stages::newThread);
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    /** The turn that takes the next completion; null while nothing waits or runs. */
    private Turn current;

    private int turns;
    private long taken;
    private long takenAtCheck;
    private int stalledChecks;

    synchronized void addAll(Collection<? extends Runnable> completions) {
        waiting.addAll(completions);
        if (current == null) {
            beginTurn();
        }
    }

    /** Returns a stage for the application with the result of an internal one. Cancelling it, or limiting its time, fails that too. */
    <T> CompletableFuture<T> relay(CompletionStage<T> internal) {
        return relay(internal, new CompletableFuture<>());
    }

    /** As the other method, with a given stage. */
    <T> CompletableFuture<T> relay(CompletionStage<T> internal, CompletableFuture<T> stage) {
        if (internal.toCompletableFuture().isDone()) {
            internal.whenComplete((value, failure) -> complete(stage, value, failure));
            return stage;
        }
        internal.whenComplete((value, failure) -> addAll(List.<Runnable>of(() -> complete(stage, value, failure))));
        CompletionStage<T> given = stage;
        given.whenComplete((value, failure) -> {
            if (failure != null) {
                internal.toCompletableFuture().completeExceptionally(failure);
            }
        });
        return stage;
    }

    synchronized boolean isFull() {
        return waiting.size() >= MAX_WAITING;
    }

    /** Replaces a thread that is in the same callback as at the previous check. */
    synchronized void check() {
        boolean isStalled = current != null && current.thread != null && taken == takenAtCheck;
        stalledChecks = isStalled ? stalledChecks + 1 : 0;
        takenAtCheck = taken;
        if (isStalled
                && turns < MAX_THREADS
                && (stalledChecks >= CHECKS_WHILE_RUNNABLE || current.thread.getState() != Thread.State.RUNNABLE)) {
            replaceIfNeeded();
        }
    }

    /** Lets threads end when they are idle. Completes after the waiting completions, or soon if a callback blocks. */
    CompletionStage<Void> close() {
        // The stage of the closing itself is still to come.
        threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            if (current == null) {
                return CompletableFuture.completedFuture(null);
            }
            waiting.add(() -> done.complete(null));
        }
        // No check follows that would replace a blocked thread.
        return done.completeOnTimeout(null, CLOSE_WITHIN_MS, TimeUnit.MILLISECONDS)
                .thenRun(this::replaceIfNeeded);
    }

    private synchronized void replaceIfNeeded() {
        if (!waiting.isEmpty()) {
            beginTurn();
        }
    }

    private void beginTurn() {
        Turn turn = new Turn();
        threads.execute(turn);
        current = turn;
        turns++;
    }

    /** Returns null if the turn is over. */
    private synchronized Runnable next(Turn turn) {
        if (turn.equals(current) && !waiting.isEmpty()) {
            turn.thread = Thread.currentThread();
            taken++;
            return waiting.remove();
        }
        if (turn.equals(current)) {
            current = null;
        }
        turns--;
        return null;
    }

    private static <T> void complete(CompletableFuture<T> stage, T value, Throwable failure) {
        if (failure == null) {
            stage.complete(value);
        } else {
            stage.completeExceptionally(failure);
        }
    }

    private static Thread newThread(Runnable work) {
        Thread thread = new Thread(work, "nexusd-stages");
        thread.setDaemon(true);
        return thread;
    }
}
