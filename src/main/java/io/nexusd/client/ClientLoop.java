package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.FileAccess;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * The event loop of a client, which owns the state of the connection and of all subscriptions. It belongs to a Vert.x instance with daemon
 * threads, so it does not keep a process alive.
 */
final class ClientLoop {
    private final Vertx vertx;
    private final Context context;
    private final Callbacks callbacks = new Callbacks();
    private final Stages stages = new Stages();
    private final ExitGuard exitGuard = new ExitGuard(this::run);
    /** Set by the first action on the event loop. */
    private volatile Thread thread;

    private volatile boolean isClosed;

    ClientLoop() {
        vertx = Vertx.currentContext() == null ? create() : createOnAnotherThread();
        context = EventLoops.newContext(vertx);
        run(() -> {
            thread = Thread.currentThread();
            thread.setName("nexusd-client");
        });
    }

    private static Vertx create() {
        return Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setUseDaemonThread(true)
                .setFileSystemOptions(FileAccess.withoutCache()));
    }

    /** An application that uses Vert.x itself gets a warning if another instance is created on its event loop. */
    private static Vertx createOnAnotherThread() {
        return CompletableFuture.supplyAsync(
                        ClientLoop::create, creation -> new Thread(creation, "nexusd-client-start").start())
                .join();
    }

    Callbacks callbacks() {
        return callbacks;
    }

    Stages stages() {
        return stages;
    }

    ExitGuard exitGuard() {
        return exitGuard;
    }

    Vertx vertx() {
        return vertx;
    }

    /**
     * Runs an action on the event loop, after those that were given before.
     *
     * @return false if the client is closed, so that the action does not run
     */
    boolean run(Runnable action) {
        try {
            context.runOnContext(v -> action.run());
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /**
     * Runs an action after a delay, on the event loop, unless that is being closed: it outlives the workers of Vert.x. To be called on the
     * event loop.
     */
    void runAfter(long delayMs, Runnable action) {
        vertx.setTimer(Math.max(1, delayMs), timer -> {
            if (!isClosed) {
                action.run();
            }
        });
    }

    /** As {@link #runAfter}, unless a result is complete by then. The timer ends with the result, so that it keeps nothing in memory. */
    void runUnlessDone(CompletableFuture<?> result, long delayMs, Runnable action) {
        if (!result.isDone()) {
            long timer = vertx.setTimer(Math.max(1, delayMs), id -> action.run());
            result.whenComplete((value, failure) -> vertx.cancelTimer(timer));
        }
    }

    boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    /**
     * Begins a call and waits for its result. An interrupt cancels the result.
     *
     * @throws NexusdException the failure, or CANNOT_WAIT on the event loop itself, where the call does not begin
     */
    <T> T await(Supplier<? extends CompletionStage<T>> call) {
        if (isCurrent()) {
            throw new NexusdException(
                    Reason.CANNOT_WAIT,
                    "a blocking method was called on the event loop of the client, which would wait for itself; use the"
                            + " asynchronous method, or a handlerExecutor with threads of its own");
        }
        CompletableFuture<T> future = call.get().toCompletableFuture();
        try {
            return future.get();
        } catch (ExecutionException | CompletionException e) {
            throw withCaller(e.getCause());
        } catch (InterruptedException e) {
            future.cancel(false);
            Thread.currentThread().interrupt();
            throw new NexusdException(Reason.CANNOT_WAIT, "interrupted while waiting for the daemon", e);
        }
    }

    Future<Void> close() {
        isClosed = true;
        exitGuard.close();
        return vertx.close();
    }

    /** Adds the stack trace of the caller, since a failure arises on the event loop. */
    private static RuntimeException withCaller(Throwable cause) {
        if (cause instanceof NoRespondersException
                || cause instanceof ResponderFailedException
                || cause instanceof JobException) {
            return (NexusdException) cause;
        }
        return cause instanceof NexusdException failure
                ? new NexusdException(failure.reason(), failure.getMessage(), failure)
                : new NexusdException(Reason.UNAVAILABLE, String.valueOf(cause.getMessage()), cause);
    }
}
