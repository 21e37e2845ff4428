package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.segment.Item;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.JobStatus;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Corrects the due times of scheduled jobs, in memory and on disk, after the wall clock was set. Does no I/O. Not thread-safe. */
public final class ClockSteps {
    private static final long TOLERANCE_MS = 100;

    private final JobParts parts;
    private final JobStore store;

    /** The segments whose delayed jobs on the disk have yet to be read. */
    private final Deque<OwnedSegment> unread = new ArrayDeque<>();

    private final long startNumber;
    private boolean isDue;
    private boolean isReading;
    private boolean hasFailed;
    private boolean wasSetBack;

    /** The correction of the oldest rows, with which the indexes were built. */
    private long correctionMs;

    public ClockSteps(JobParts parts) {
        this.parts = parts;
        store = parts.store();
        startNumber = parts.peers().clock().next();
        correctionMs = parts.disk().correctionMs(0);
    }

    public void onStep(long forwardMs) {
        isDue = true;
        wasSetBack = forwardMs < 0 && parts.disk().isOn();
        if (correctionMs != parts.disk().correctionMs(0)) {
            correctionMs = parts.disk().correctionMs(0);
            parts.replication().reader().readAgain();
        }
        correctInMemory();
    }

    private void correctInMemory() {
        for (Job job : store.select(one -> one.state == Job.State.DELAYED)) {
            corrected(job.copy()).ifPresent(status -> store.merge(job, status));
        }
    }

    public void advance() {
        if (isDue
                && unread.isEmpty()
                && !isReading
                && !parts.replication().reader().isScanning()) {
            isDue = false;
            correctInMemory();
            store.segments().all().stream().filter(OwnedSegment::hasUnloaded).forEach(unread::add);
        }
        while (!unread.isEmpty() && !isReading && !parts.disk().isFailing()) {
            OwnedSegment owned = unread.remove();
            BitSet slots = new BitSet();
            owned.unloaded().stream()
                    .filter(slot -> owned.segment.index().dueSecond(slot) != Integer.MIN_VALUE)
                    .forEach(slots::set);
            isReading = true;
            parts.replication().reader().read(owned.segment, slots, items -> {
                isReading = false;
                items.orElse(List.of()).forEach(item -> correct(owned, item));
                hasFailed |= items.isEmpty();
                if (unread.isEmpty()) {
                    // Jobs may have been loaded before their turn.
                    correctInMemory();
                }
            });
        }
    }

    /** Begins anew after a failed read. To be called about once a second. */
    public void tick() {
        isDue |= hasFailed;
        hasFailed = false;
    }

    private void correct(OwnedSegment owned, Item item) {
        if (owned.isUnloaded(item.slot())) {
            corrected(item.job()).ifPresent(status -> {
                store.backlog().remove(owned, item.slot());
                parts.replication().update(owned.segment, item.slot(), status);
                store.backlog().add(owned, item.slot());
            });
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
}
