package io.nexusd.core.jobs.store;

import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Corrects the due times of scheduled jobs, in memory and on disk, after the wall clock was set. Does no I/O. Not thread-safe. */
public final class ClockSteps implements RowVisitor {
    private static final long TOLERANCE_MS = 100;

    private final JobParts parts;
    private final JobStore store;

    /** The groups whose rows have yet to be read. */
    private final Deque<RunId> unread = new ArrayDeque<>();

    private final long startNumber;
    private boolean isDue;
    private boolean isReading;
    private boolean wasSetBack;
    private long row;

    public ClockSteps(JobParts parts) {
        this.parts = parts;
        store = parts.store();
        startNumber = parts.peers().clock().next();
    }

    public void onStep(long forwardMs) {
        isDue = true;
        wasSetBack = forwardMs < 0 && parts.disk().isOn();
        correctInMemory();
    }

    private void correctInMemory() {
        for (Job job : store.select(one -> one.state == Job.State.DELAYED)) {
            corrected(job.copy()).ifPresent(status -> store.merge(job, status));
        }
    }

    public void advance() {
        if (isDue && unread.isEmpty() && !store.isRestoring()) {
            isDue = false;
            correctInMemory();
            unread.addAll(store.spill().firstDueMs().keySet());
        }
        if (!unread.isEmpty() && !isReading && !parts.disk().isFailing()) {
            isReading = true;
            store.visit(unread.element(), row, this);
        }
    }

    /**
     * A time of day follows the clock. A delay keeps its length, unless it may come from the disk: a clock that was
     * ahead at the start has shortened that one.
     */
    private Optional<JobStatus> corrected(JobCopy job) {
        if (job.deliveries() > 0) {
            return Optional.empty();
        }
        Envelope message = job.message().unpack();
        long dueMs = JobOptions.of(message).dueMs();
        long nowNs = parts.peers().clock().nowNs();
        long delayMs = Math.max(0, dueMs + 1 - parts.disk().wallMs());
        long changeMs = delayMs - job.status().delayMs(nowNs);
        boolean isWrong = message.headers().containsKey(JobHeaders.DELIVER_AT)
                ? Math.abs(changeMs) > TOLERANCE_MS
                : wasSetBack && changeMs > TOLERANCE_MS && job.message().number() < startNumber;
        return dueMs > 0 && isWrong ? Optional.of(JobStatus.due(0, delayMs, "", nowNs)) : Optional.empty();
    }

    @Override
    public boolean take(JobCopy job, long itsRow) {
        Optional<JobStatus> status = corrected(job);
        status.ifPresent(due -> store.spill().add(new JobCopy(job.group(), job.message(), due, job.principal())));
        return status.isPresent();
    }

    @Override
    public void onPage(long lastRow) {
        isReading = false;
        row = lastRow < 0 ? row : lastRow;
        if (lastRow == 0) {
            unread.remove();
            // Rows may have been loaded before their turn.
            correctInMemory();
        }
    }
}
