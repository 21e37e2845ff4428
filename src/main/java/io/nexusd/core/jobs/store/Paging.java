package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Loads the jobs that are on disk alone into a store, as it has room: those of earlier processes, and spilled ones. Does no I/O. Not thread-safe. */
public final class Paging {
    private final JobStore store;
    private final Predicate<RunId> stays;
    private final Room room;
    private final DueJobs dueJobs;
    private final Shedding shedding;

    /** Creates the paging of a store. A run that {@code stays} is not loaded during a drain, because other volumes have it. */
    public Paging(JobParts parts, Room room, Predicate<RunId> stays) {
        store = parts.store();
        this.stays = stays;
        this.room = room;
        dueJobs = new DueJobs(parts, room, stays);
        shedding = new Shedding(parts, room);
    }

    /** A standby has had no room for the jobs in memory. */
    public void onDeclined() {
        shedding.begin();
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    public void onDown(NodeId member) {
        shedding.onDown(member);
    }

    /** Whether a job was taken from an owner that runs, or may only be cut off. */
    public boolean mayBeGivenBack(Job job) {
        return shedding.mayBeGivenBack(job);
    }

    /** Sets how many processes the directory has had, this one included. */
    public void setGeneration(long generation) {
        store.rows().setGeneration(generation);
    }

    public void restoreDelayedCount(Row row) {
        store.rows().restoreDelayedCount(row);
    }

    public void restore(Extent extent) {
        store.spill().restore(RunId.own(extent.table(), extent.key()), extent.rows());
    }

    /** Drops the rows of earlier processes that other nodes have taken over. Returns whether any of their jobs remain. */
    public boolean dropTaken(long throughRow, long ownThroughRow, List<JobId> named) {
        TakenRows taken = store.spill().takenRows();
        taken.add(throughRow, ownThroughRow, named);
        List<Job> found = store.select(job -> !store.hasWritten(job));
        found.stream()
                .filter(job -> (taken.covers(job.row) || taken.names(Table.JOBS, job.row, job.copy()))
                        && job.state != Job.State.LEASED)
                .forEach(job -> {
                    taken.drop(job.copy());
                    store.drop(job, Removal.MOVED);
                });
        return store.isRestoring() || found.stream().anyMatch(Job::isOpen);
    }

    public long bytes() {
        return store.spill().takenRows().bytes();
    }

    /** Whether all jobs that are left on the disk can stay there during a drain. */
    public boolean isDrained() {
        return store.spill().runs().stream().allMatch(run -> run.table() == Table.DELAYED_JOBS || stays.test(run))
                && dueJobs.isIdle();
    }

    /**
     * Reads the next page, and returns whether something waits for a timeout.
     *
     * @param isNeeded the rows of a table and a group that are loaded beyond the usual room
     */
    public boolean advance(Predicate<RunId> mayLoad, BiPredicate<Table, String> isNeeded) {
        store.confirmPending();
        shedding.advance();
        room.advance();
        boolean waits = dueJobs.advance(mayLoad);
        store.spill()
                .advance(
                        run -> mayLoad.test(run)
                                && !stays.test(run)
                                && (room.hasRoomForPage(run.table(), run.group())
                                        || isNeeded.test(run.table(), run.group())
                                        || (run.table() == Table.JOBS && shedding.passesFound(run.group()))),
                        room.pageBytes());
        return waits;
    }
}
