package io.nexusd.core.jobs.store;

import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;

/** What an owner copies to its standby. */
public sealed interface Replica permits Job, IdTable.Entry, Replica.Spilled, Replica.Replaced, Replica.Barrier {
    /**
     * A job that is on disk alone, and goes only to a standby that stores it.
     *
     * @param position that of its directory with this row; the start if it is copied later
     */
    record Spilled(RunId run, long row, JobCopy job, SpillPosition position) implements Replica {}

    /** The end of a job, which must not overtake its successor. */
    record Replaced(JobId job) implements Replica {}

    /** Nothing. Its confirmation shows that the standby has all earlier changes. */
    record Barrier() implements Replica {}
}
