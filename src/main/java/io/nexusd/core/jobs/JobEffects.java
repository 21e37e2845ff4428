package io.nexusd.core.jobs;

import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.telemetry.Meters;
import java.util.List;

/** What a {@link JobNode} does besides sending notes: deliveries, receipts and entries in the ledger. No method may call back into it. */
public interface JobEffects {
    /** Gives a job to a worker of this node. */
    void lease(long id, long handle, JobCopy job);

    /** Jobs have entered the ledger of this node. */
    void entered(long jobs);

    /** The memory that is left for further jobs of this node, if those that it owns have this size. */
    long memoryLeft(long ownedBytes);

    /** Jobs have gone to another node. */
    void forwarded(NodeId to, int jobs);

    /** A copy of a job is not needed. */
    void superseded();

    void dropped(Meters.Dropped reason, JobCopy job);

    /** Spilled jobs were dropped unread. */
    void dropped(Meters.Dropped reason, String group, long jobs);

    /** The publisher that waits under this number learns the outcome on a node. */
    void settled(long receipt, NodeId node, boolean isDelivered);

    /** The messages of this node that a group has missed, because they were published after {@code since} and before it was known here. */
    List<Packed> missedBy(String group, long since);

    /** The same for a group that began here at {@code until}, before this node had joined a mesh in which it was older. */
    List<Packed> missedBy(String group, long since, long until);
}
