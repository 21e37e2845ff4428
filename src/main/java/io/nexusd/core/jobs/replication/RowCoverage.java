package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.SpillRow;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Copy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tells a standby which stored rows its copies stand for, so that these do not run again after a takeover. Not thread-safe. */
final class RowCoverage {
    private static final int MAX_WITHDRAWN = 32_768;
    private static final int WITHDRAWN_BYTES = 96;

    /** The standby has all rows up to this one when it has this many of the queued jobs. */
    private record Mark(long queued, long row) {}

    /** The rows from which unsent jobs were loaded. */
    private final Map<JobId, Wire.LoadedRow.Builder> loaded = new HashMap<>();

    /** The removed jobs of earlier processes. A standby keeps their old replicas until it has newer ones of all jobs. */
    private final Set<JobId> withdrawn = BoundedMap.newSet(MAX_WITHDRAWN);

    private final Takeovers takeovers;

    /** The revision of the takeovers that the standby has. */
    private long sentTakeovers;

    /** Null while the standby knows of the last one. */
    private Mark mark;

    private final NodeId self;
    private final Supplier<JobStore> store;

    RowCoverage(NodeId self, Supplier<JobStore> store, Takeovers takeovers) {
        this.self = self;
        this.store = store;
        this.takeovers = takeovers;
    }

    /** A snapshot begins. */
    void restart() {
        mark = null;
        sentTakeovers = 0;
        loaded.clear();
    }

    boolean hasUnsent() {
        return sentTakeovers != takeovers.revision();
    }

    void onWithdrawn(JobId job) {
        withdrawn.add(job);
    }

    /** A job may return from the spill or from another owner. */
    void onAdded(JobId job) {
        if (!withdrawn.isEmpty()) {
            withdrawn.remove(job);
        }
    }

    Stream<JobId> withdrawn() {
        return withdrawn.stream();
    }

    void forgetWithdrawn() {
        withdrawn.clear();
    }

    long bytes() {
        return (long) WITHDRAWN_BYTES * withdrawn.size();
    }

    void onLoaded(JobId job, SpillRow row, long stamp) {
        loaded.put(
                job,
                Wire.LoadedRow.newBuilder()
                        .setTable(row.run().table().id())
                        .setRow(row.row())
                        .setStamp(stamp));
    }

    void addLoaded(List<JobCopy> copies, Copy.Builder note, boolean isLast) {
        for (int i = 0; i < copies.size() && !loaded.isEmpty(); i++) {
            Wire.LoadedRow.Builder row = loaded.remove(copies.get(i).id());
            if (row != null) {
                note.addLoaded(row.setJobIndex(i));
            }
        }
        if (isLast && !loaded.isEmpty()) {
            loaded.clear();
        }
    }

    /** A takeover follows its jobs, and its end precedes their removal. So the standby has none in between. */
    void addTakeovers(Copy.Builder note, boolean isLast, boolean isPartial) {
        boolean statesOwnRows = store.get().isRestoring() && isLast && !isPartial;
        if (sentTakeovers != takeovers.revision() || statesOwnRows) {
            note.setTakeovers(isLast && !isPartial ? takeovers.all() : Wire.Takeovers.getDefaultInstance());
            sentTakeovers = isLast ? takeovers.revision() : sentTakeovers;
        }
        if (statesOwnRows) {
            note.getTakeoversBuilder()
                    .putThroughByOwner(
                            Takeovers.ownRowsOf(self).value(), store.get().lastRow());
        }
    }

    /** The row to state in a note that ends with this many of the queued jobs; 0 for none. */
    long storedThrough(long through, long queued) {
        long lastRow = store.get().isRestoring() ? 0 : store.get().lastRow();
        if (through == queued) {
            mark = null;
            return lastRow;
        }
        Mark reached = mark != null && mark.queued() <= through ? mark : null;
        if (mark == null || reached != null) {
            mark = new Mark(queued, lastRow);
        }
        return reached == null ? 0 : reached.row();
    }
}
