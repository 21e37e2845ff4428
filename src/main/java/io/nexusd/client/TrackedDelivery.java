package io.nexusd.client;

import io.nexusd.model.JobHeaders;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a worker keeps for the delivery of a tracked job: its result, its progress and its cancellation. Thread-safe. */
final class TrackedDelivery {
    private static final Logger LOG = LoggerFactory.getLogger(TrackedDelivery.class);
    private static final long PROGRESS_INTERVAL_MS = 100;

    private final ReceivedMessage job;
    private final ClientLoop loop;

    /** Null for none. */
    private volatile JobOutput result;

    private volatile boolean isCancelled;

    /** Null unless the handler is running. This field and the following ones are guarded by this object. */
    private Thread handler;

    /** Null for none. */
    private JobOutput progress;

    private boolean isProgressUnsent;
    private boolean isSendDue;
    private boolean hasWarned;

    TrackedDelivery(ReceivedMessage job, ClientLoop loop) {
        this.job = job;
        this.loop = loop;
    }

    static boolean hasHeaders(ReceivedMessage job) {
        return job.header(JobHeaders.TRACKED_BY) != null && job.header(JobHeaders.KEEP_MS) != null;
    }

    /** The handler is about to run on this thread. Returns false if the job is cancelled, so that the handler must not run. */
    synchronized boolean enter() {
        handler = isCancelled ? null : Thread.currentThread();
        return !isCancelled;
    }

    /** The handler has ended. No interrupt follows. */
    synchronized void leave() {
        handler = null;
    }

    /** Interrupts the handler, only once: the daemon repeats a cancellation on each new stream. */
    synchronized void cancel() {
        if (!isCancelled) {
            isCancelled = true;
            if (handler != null) {
                handler.interrupt();
            }
        }
    }

    boolean isCancelled() {
        return isCancelled;
    }

    JobOutput result() {
        return result;
    }

    void setResult(JobOutput output) {
        result = output;
    }

    /** Why the job fails instead of being acknowledged; empty if it does not. */
    String problemWith(JobOutput output) {
        String problem = output.problem("result", JobOutput.MAX_RESULT_BYTES);
        if (!problem.isEmpty()) {
            warn("a job fails without a retry", problem);
        }
        return problem;
    }

    synchronized void setProgress(JobOutput output) {
        String problem = output.problem("progress", JobOutput.MAX_PROGRESS_BYTES);
        if (problem.isEmpty()) {
            progress = output;
            sendProgress();
        } else if (!hasWarned) {
            hasWarned = true;
            warn("the progress of a job is dropped", problem);
        }
    }

    /** Sends the latest progress as soon as the interval allows. Also for a later delivery, whose node may not have the progress. */
    synchronized void sendProgress() {
        isProgressUnsent = progress != null;
        if (isProgressUnsent && !isSendDue) {
            isSendDue = true;
            loop.run(this::send);
        }
    }

    private void send() {
        JobOutput unsent = takeProgress();
        if (unsent != null) {
            ReceivedMessage delivery = job.delivery();
            delivery.acknowledger().progress(delivery, unsent);
            loop.runAfter(PROGRESS_INTERVAL_MS, this::send);
        }
    }

    /** Returns null if there is nothing to send. */
    private synchronized JobOutput takeProgress() {
        isSendDue = isProgressUnsent && !job.isReported();
        isProgressUnsent = false;
        return isSendDue ? progress : null;
    }

    private void warn(String effect, String problem) {
        loop.callbacks()
                .run(() -> LOG.warn("{} topic={} messageId={} reason={}", effect, job.topic(), job.id(), problem));
    }
}
