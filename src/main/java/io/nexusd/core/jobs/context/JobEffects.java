package io.nexusd.core.jobs.context;

import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Sender;
import java.util.List;

/** What a {@code JobNode} does besides sending notes: deliveries, receipts and entries in the ledger. No method may call back into it. */
public interface JobEffects {
    /** How jobs come to another node. */
    enum Move {
        /** This node had the replicas of an owner that has ended. */
        TAKEN_OVER,
        HANDED_OVER,
        RECEIVED,
        /** A replica has got the jobs that lacked a second copy. */
        REPAIRED,
        /** Rows of format 1 have become segments. */
        MIGRATED
    }

    /** Gives a job to a worker of this node, which has started it already if it {@code isClaimed}. */
    void lease(long id, long handle, JobCopy job, boolean isClaimed);

    /** Tells a worker of this node that the job of a lease is cancelled. It may have been told before. */
    void stop(long lease, long handle);

    /** A worker without a session has done a job. */
    void delivered(JobCopy job);

    /** Jobs have entered the ledger of this node. */
    void entered(long jobs);

    /** The memory that is left for further jobs of this node, if those that it owns have this size. */
    long memoryLeft(long ownedBytes);

    /** Jobs have gone to another node. */
    void forwarded(NodeId to, int jobs);

    /** Jobs have changed their owner or their standby, which is worth a line in the log. */
    void moved(Move move, String otherNode, long jobs);

    /** The disk has lost rows of jobs. If they {@code haveReplicas}, another node is asked for them. */
    void damaged(String group, int jobs, boolean haveReplicas);

    /** A copy of a job is not needed. */
    void superseded();

    void dropped(Removal reason, JobCopy job);

    /** Spilled jobs were dropped unread. */
    void dropped(Removal reason, String group, long jobs);

    /** The publisher that waits under this number learns the outcome on a node. */
    void settled(long receipt, NodeId node, boolean isDelivered);

    /** The messages of this node that a group has missed, because they were published after {@code since} and before it was known here. */
    List<Packed> missedBy(String group, long since);

    /** The same for a group that began here at {@code until}, before this node had joined a mesh in which it was older. */
    List<Packed> missedBy(String group, long since, long until);

    /** The table of groups was full, and this many idle ones have ended early. With 0, a new group has found no room. */
    void groupsEvicted(int groups);

    /** This node has become the holder of the groups with a name. */
    void holding(String name);

    /** A job is kept as failed from now on. */
    void failed(JobCopy job);

    void warn(String text);

    /** Counts a publish that is refused because the memory of the node is full, and returns the reason. */
    String refusedForMemory();

    /** The same for a publisher that has reached its limit for jobs. */
    String refusedForLimit(Sender sender);
}
