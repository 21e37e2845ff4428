package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.segment.Segment;
import java.util.BitSet;

/** Gets the segments whose jobs this node may grant. No method may call back into the {@link Replication}, except to change jobs. */
public interface Ownership {
    /**
     * This node owns a segment, and the servers in reach know of no later assignment and of no further end.
     *
     * @param resting the jobs of which the last owner has said in its handover that no worker has them
     */
    void onOwned(Segment segment, BitSet resting);

    /** Another node has supplied jobs, statuses or ends of such a segment, or the disk has lost some of its jobs. */
    void onMerged(Segment segment);

    /** No further job of a segment may be granted. The jobs that run may still end here. Returns the jobs that no worker has. */
    BitSet onDisowned(Segment segment);

    /** Whether the first jobs after a takeover are about to start, so that the repair of an owned segment should wait a moment. */
    boolean isStarting(Segment segment);

    /** Whether the next owner of a disowned segment would learn of all its leases. Asked until that is so. */
    boolean mayHandOver(Segment segment);

    /** Whether a job of a disowned segment is still running, or still waits for its confirmation. */
    boolean isInUse(Segment segment);

    /** Whether ordered jobs under a name stay here for now, because an operator is moving them. */
    boolean isPinned(String name);
}
