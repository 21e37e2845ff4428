package io.nexusd.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the states of one tracked job to a listener, one at a time. A listener that falls behind gets only the latest state. Thread-safe. */
public final class JobWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JobWatch.class);

    private final String id;
    private final Stages stages;
    private final Consumer<JobState> listener;

    /** Completes with the last state as soon as that arrives. Cancelling it ends the watch. */
    private final CompletableFuture<JobState> arrived = new CompletableFuture<>();

    /** Completes with the first state, or with the end of the watch. */
    private final CompletableFuture<Void> begun = new CompletableFuture<>();

    /** Completes after the last call of the listener. */
    private final CompletableFuture<JobState> ended = new CompletableFuture<>();

    /** Null while the listener has the latest state. These two fields are guarded by this object. */
    private JobState unread;

    private boolean isScheduled;

    JobWatch(String id, Stages stages, Consumer<JobState> listener) {
        this.id = id;
        this.stages = stages;
        this.listener = listener;
    }

    void start(JobWatches watches) {
        var _ = arrived.whenComplete((last, failure) -> {
            begun.complete(null);
            if (failure != null) {
                stages.addAll(List.<Runnable>of(() -> ended.completeExceptionally(failure)));
            }
        });
        watches.add(id, this::offer, arrived);
    }

    /** Fails the watch unless its first state comes in time. */
    void limitFirstState(ClientLoop loop, long timeoutMs, Supplier<NexusdException> failure) {
        loop.run(() -> loop.runUnlessDone(begun, timeoutMs, () -> arrived.completeExceptionally(failure.get())));
    }

    /**
     * Completes with the state in which the job {@linkplain JobState#hasEnded has ended}, after the listener has had that state. Fails if the
     * daemon refuses the watch, if the first state does not come in time, or if the watch or the client is closed before.
     */
    public CompletionStage<JobState> ended() {
        return ended.minimalCompletionStage();
    }

    /** Ends the watch, without an effect on the job. A call of the listener that has begun continues. */
    @Override
    public void close() {
        NexusdException closed = new NexusdException(NexusdException.Reason.CLOSED, "the watch was closed");
        ended.completeExceptionally(closed);
        arrived.completeExceptionally(closed);
    }

    private synchronized void offer(JobState state) {
        begun.complete(null);
        unread = state;
        if (!isScheduled) {
            isScheduled = true;
            stages.addAll(List.<Runnable>of(this::deliver));
        }
    }

    /** Returns null, and lets the next state schedule a further delivery, if there is none. */
    private synchronized JobState take() {
        JobState state = unread;
        unread = null;
        isScheduled = state != null;
        return state;
    }

    private void deliver() {
        for (JobState state = take(); state != null && !ended.isDone(); state = take()) {
            try {
                listener.accept(state);
            } catch (Throwable e) {
                LOG.warn("the listener of a job has failed jobId={}", id, e);
            }
            if (state.hasEnded()) {
                ended.complete(state);
            }
        }
    }
}
