package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Table;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import java.util.Collection;
import java.util.Set;
import java.util.function.Consumer;

/** The rows of earlier processes whose jobs belong to other nodes now. Does no I/O. Not thread-safe. */
final class TakenRows {
    private static final int MAX_JOBS = 4096;
    private static final int JOB_BYTES = 96;

    private final JobRows rows;

    /** A job gets a new row when it enters or leaves the spill, and its standby may not have learned of that. */
    private final Set<JobId> jobs = BoundedMap.newSet(MAX_JOBS);

    private Consumer<JobCopy> onDropped = job -> {};
    private long through;

    /** It covers only the rows that the process of this row has written. */
    private long ownThrough;

    TakenRows(JobRows rows) {
        this.rows = rows;
    }

    void add(long throughRow, long ownThroughRow, Collection<JobId> named) {
        through = Math.max(through, throughRow);
        ownThrough = Math.max(ownThrough, ownThroughRow);
        jobs.addAll(named);
    }

    void onDropped(Consumer<JobCopy> action) {
        onDropped = action;
    }

    /** To be called in the turn in which a taken row is deleted. */
    void drop(JobCopy job) {
        onDropped.accept(job);
    }

    long through() {
        return through;
    }

    /** Whether a row of {@link Table#JOBS} was taken, whatever its job. */
    boolean covers(long row) {
        return row <= through || (row <= ownThrough && JobRows.generationOf(row) == JobRows.generationOf(ownThrough));
    }

    /** Whether another node has named the job of a row as its own. */
    boolean names(Table table, long row, JobCopy job) {
        return !jobs.isEmpty()
                && jobs.contains(job.id())
                && SpillPosition.START.precedes(table, row, job, rows.start());
    }

    /** No unread row is left. */
    void forgetNames() {
        jobs.clear();
    }

    long bytes() {
        return (long) JOB_BYTES * jobs.size();
    }
}
