package io.nexusd.core.jobs.store;

import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Gets the changes of a store in their order, and copies them to the standby. */
public interface Replicator {
    /** Where the standby has something. */
    enum Kept {
        NOWHERE,
        IN_MEMORY,
        ON_DISK
    }

    void onAdded(Replica added);

    /** A spilled row was removed. If its job is in memory, it was just added. */
    default void onLoaded(JobId job, SpillRow row, long stamp) {}

    /** All rows of a run were removed unread. */
    default void onPurged(RunId run) {}

    void onChanged(Job job, JobStatus status);

    /** The standby no longer needs its copy of a closed job. */
    void onRemoved(Job job);

    /** Runs an action when the standby has all that was added so far, or there is none.  */
    void whenCopied(Consumer<Kept> proceed);

    /** As {@link #whenCopied}, or as soon as the standby lags. */
    void whenCopiedOrLagging(Consumer<Kept> proceed);

    /** As {@link #whenCopied}, but does not wait for the commit of the standby. */
    void whenReceived(Runnable proceed);

    /** A job moves from the memory into this row. Its removal follows the commit, unless it is loaded first. */
    default void onStowing(Replica.Spilled row) {}

    /** Jobs that were added are about to take the place of others with the same messages. */
    default void onReplaced(List<Job> replaced, List<Job> successors) {}

    /** A job of an earlier process was removed before it was loaded. */
    default void onWithdrawn(JobId job) {}

    /** Jobs have left the memory, so a standby that has declined them may have room now. */
    default void onShrunk() {}

    /** Whether a new job can be expected to reach a second disk. */
    boolean canStore();

    /** The present standby. */
    Optional<NodeId> node();

    /** Whether there is a standby that keeps delays, ids and order. */
    boolean keepsOptions();

    /** Whether a new job can be expected to get a second copy. */
    boolean canCopy();

    /** The number of nodes that have a job once it is confirmed. */
    int copies();
}
