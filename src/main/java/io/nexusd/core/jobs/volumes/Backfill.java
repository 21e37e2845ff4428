package io.nexusd.core.jobs.volumes;

import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.core.jobs.store.RowVisitor;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillPosition;
import io.nexusd.model.JobCopy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Copies the spilled jobs of this node that have no replica, a page at a time: those written while no standby stored them, and all after
 * the loss of a volume. Does no I/O. Not thread-safe.
 */
final class Backfill implements RowVisitor {
    private final JobStore store;
    private final VolumeTable volumes;
    private final ReplicaRows rows;
    private final Deque<RunId> unread = new ArrayDeque<>();
    /** By run, the jobs that the present pass has read. */
    private final Map<RunId, Long> read = new HashMap<>();
    /** The volumes whose replicas the present pass replaces. */
    private final Set<Volume> replaced = new HashSet<>();

    /** All rows up to this one have a replica. */
    private SpillPosition copied = SpillPosition.START;
    /** The last that a standby has stored. */
    private SpillPosition latest = SpillPosition.START;
    /** The last that may have none; null if all have one. */
    private SpillPosition missing;
    /** The end of the present pass; null for none. */
    private SpillPosition end;

    private long row;
    private long pageJobs;
    private long sentJobs;
    private boolean isWaiting;
    private boolean isPageLost;

    Backfill(JobStore store, VolumeTable volumes, ReplicaRows rows) {
        this.store = store;
        this.volumes = volumes;
        this.rows = rows;
    }

    void begin() {
        copyAfter(new SpillPosition(volumes.own.getCopiedRow(), volumes.own.getCopiedDelayed()));
    }

    private void copyAfter(SpillPosition position) {
        copied = position;
        missing = rows.position();
        end = null;
        read.clear();
        save();
    }

    void copyDelayedAfter(long count) {
        copyAfter(new SpillPosition(copied.row(), Math.min(count, copied.delayedCount())));
    }

    /** Copies all rows, because this node does not record which of them a volume has. */
    void replace(Volume lost) {
        if (replaced.add(lost)) {
            copyAfter(SpillPosition.START);
        }
    }

    void onStored(SpillPosition position, Volume keeper) {
        replaced.remove(keeper);
        latest = latest.max(position);
        copied = missing == null ? copied.max(position) : copied;
    }

    void onNotStored(SpillPosition position) {
        if (position.equals(SpillPosition.START)) {
            isPageLost = true;
        } else {
            missing = missing == null ? position : missing.max(position);
        }
    }

    boolean isComplete() {
        return missing == null;
    }

    boolean isReplacing(Volume volume) {
        return replaced.contains(volume);
    }

    /** At most this many jobs of a run lack a replica. */
    long remaining(RunId run) {
        long jobs = isComplete() ? 0 : Math.max(0, store.spilled(run) - read.getOrDefault(run, 0L));
        return jobs == 0
                ? 0
                : Math.min(
                        jobs,
                        run.table().isSorted()
                                ? missing.delayedCount() - copied.delayedCount()
                                : missing.row() - copied.row());
    }

    /** Takes the next step. Reading needs a standby that stores. */
    void advance(BooleanSupplier mayRead) {
        if (isComplete() || isWaiting) {
            return;
        }
        if (end == null) {
            end = missing;
            row = 0;
            unread.clear();
            read.clear();
            rows.runs().filter(run -> run.isOwn() && remaining(run) > 0).forEach(unread::add);
        }
        while (!unread.isEmpty() && store.spilled(unread.element()) == 0) {
            unread.remove();
            row = 0;
        }
        if (unread.isEmpty()) {
            finish();
        } else if (mayRead.getAsBoolean()) {
            isWaiting = true;
            isPageLost = false;
            pageJobs = 0;
            sentJobs = 0;
            store.visit(unread.element(), isSorted() ? row : Math.max(row, copied.row()), this);
        }
    }

    private boolean isSorted() {
        return unread.element().table().isSorted();
    }

    private void finish() {
        missing = missing.equals(end) ? null : missing;
        copied = isComplete() ? end.max(latest) : end;
        end = null;
        read.clear();
        for (Volume volume : replaced) {
            volume.row.setHasReplicas(false);
            if (volume.equals(volumes.get(volume.id))) {
                volumes.store(volume);
            }
        }
        replaced.clear();
        save();
    }

    @Override
    public boolean take(JobCopy job, long itsRow) {
        RunId run = unread.element();
        pageJobs++;
        if (end != null && copied.precedes(run.table(), itsRow, job, end)) {
            sentJobs++;
            store.replicator().onAdded(new Replica.Spilled(run, itsRow, job, SpillPosition.START));
        }
        return false;
    }

    @Override
    public void onPage(long lastRow) {
        store.replicator().whenCopied(kept -> {
            isWaiting = false;
            if (end != null && lastRow >= 0 && !isPageLost) {
                row = lastRow;
                store.onRepaired(sentJobs);
                read.merge(unread.element(), pageJobs, Long::sum);
                if (lastRow == 0 || (!isSorted() && lastRow >= end.row())) {
                    unread.remove();
                    row = 0;
                }
            }
        });
    }

    /** Stores the position. A process that finds an earlier one only copies more. */
    void save() {
        if (volumes.own.getCopiedRow() != copied.row() || volumes.own.getCopiedDelayed() != copied.delayedCount()) {
            volumes.own.setCopiedRow(copied.row()).setCopiedDelayed(copied.delayedCount());
            volumes.storeOwn();
        }
    }
}
