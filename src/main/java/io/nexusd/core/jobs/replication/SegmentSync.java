package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What this node has yet to send of one segment, and what other nodes have of it. An owner sends to its replica, and any other node to the
 * owner. That node is the target. Not thread-safe.
 */
final class SegmentSync {
    /**
     * What a digest has said of the copy of another node.
     *
     * @param lacking the number of the jobs of this node that the other node lacks
     * @param hasMore whether the other node has open jobs that this node lacks
     * @param isAcknowledgement whether the digest has followed a commit, and has all of this node's copy
     * @param lacksRoom whether the other node finds no room for a replica
     */
    record Report(
            Assignment assignment,
            int lacking,
            boolean hasMore,
            boolean isOnDisk,
            boolean isAcknowledgement,
            boolean lacksRoom) {}

    final Segment segment;
    final Progress progress = new Progress();
    final Map<NodeId, Report> reports = new HashMap<>(2);

    /** The new jobs whose publishers wait for the target, and those of them that have yet to be sent. */
    final BitSet unconfirmed = new BitSet(0);

    final BitSet unsent = new BitSet(0);
    final Map<Integer, JobStatus> unsentStatuses = new LinkedHashMap<>(0);

    /** By the slots of unconfirmed jobs, the jobs that these replace. */
    final Map<Integer, Place> predecessors = new HashMap<>(0);

    /** The older jobs that the target lacks, or has with an earlier status. */
    private final BitSet missing = new BitSet(0);

    /**
     * The jobs of the former targets that had room for only some. They keep these jobs until the present target has
     * them too. The map is immutable, so that the many segments without such a copy share the empty one.
     */
    Map<NodeId, BitSet> partialCopies = Map.of();

    /** Null while there is no target. */
    PeerLink target;

    /** Changes with the target, so that earlier answers do not count. */
    int generation;

    /** Whether {@link #missing} follows from a digest of the target. Until then it has all jobs. */
    boolean isCompared;

    boolean isTargetOnDisk = true;

    /** Whether the target has declined new jobs, so that its later answers confirm nothing. */
    boolean isDeclined;

    boolean isRepairing;

    /** The number of merges with unconfirmed jobs that may have been taken. */
    int exposures;

    /** Whether this node is the owner, and has compared its copy with those of the servers in reach. */
    boolean isCleared;

    /** The node that is to own the segment once it has all jobs; null if this node stays the owner. */
    NodeId heir;

    /** Whether this node has stopped granting jobs, because the heir has them all. */
    boolean isLeaving;

    /** Whether it has handed the segment over, and the new owner has yet to answer. */
    boolean isInTransit;

    /** The jobs that no worker had when this node last stopped granting; null once no new owner can need to know. */
    BitSet restingHere;

    /** The same from the node that has handed the segment to this one; null if there is none, or after its use. */
    BitSet restingThere;

    /** Whether this node has yet to grant a job since it was made the owner. */
    boolean isFresh;

    /** Whether this process has begun the segment. */
    boolean isAdmittedHere;

    /** Whether the copy is from an earlier process, so that other servers may have gone on since. */
    boolean isRestored;

    /** An owner that this node has only heard of may be about to become a member until then. */
    long ownerExpectedUntilNs;

    /** When this node became the owner, or last found no job missing. */
    long completeNs;

    /** Whether a publish waits until the target has the older jobs. */
    boolean isAwaited;

    /** The key holder to which the ids of its jobs were last lent, and the time of that; null if they have to be lent again. */
    NodeId lentTo;

    long lentNs;
    boolean hasLentIds;

    /** Whether its ids could not be lent, so that it has to move to the key holder. */
    boolean needsHolder;

    /** Whether its last review has left nothing to do, and it has not changed since. */
    boolean isSettled;

    boolean isRemoved;

    /** Where and with which sum the {@link SegmentTotals} have counted it, and whether they have to count it again. */
    SegmentTotals.Bucket bucket;

    SegmentTotals.Sum counted;
    boolean isStale;

    /** Ascends with the segments of which this node learns. */
    final long serial;

    SegmentSync(Segment segment, long serial, long nowNs) {
        this.segment = segment;
        this.serial = serial;
        ownerExpectedUntilNs = nowNs;
        completeNs = nowNs;
    }

    /** About the size of the jobs of this copy. */
    long bytes() {
        return segment.jobs() * segment.jobBytes();
    }

    /** The jobs that the target lacks, as far as they have not ended. The caller may change the set. */
    BitSet missing() {
        if (!missing.isEmpty()) {
            missing.and(segment.bodies());
        }
        return missing;
    }

    /** Whether memory has none of the jobs that a repair would bring. */
    boolean missesOnlyRows() {
        return missing().stream().allMatch(slot -> unconfirmed.get(slot) || segment.inMemory(slot) == null);
    }

    /** The missing jobs that no former target has either. */
    BitSet uncopied() {
        BitSet slots = (BitSet) missing().clone();
        partialCopies.values().forEach(slots::andNot);
        return slots;
    }

    /** Another node, or none, is about to become the target. */
    void notePartialCopy(PeerLink next) {
        Map<NodeId, BitSet> copies = new HashMap<>(partialCopies);
        if (target != null && isCompared) {
            // The other nodes delete the jobs that the target has.
            copies.values().removeIf(copy -> !copy.intersects(missing()));
            BitSet copy = segment.bodies();
            copy.andNot(missing());
            copy.andNot(unconfirmed);
            if (!missing().isEmpty() && !copy.isEmpty()) {
                copies.put(target.node, copy);
            }
        }
        partialCopies = Map.copyOf(copies);
        if (next != null) {
            forgetPartialCopy(next.node);
        }
    }

    void forgetPartialCopy(NodeId node) {
        if (partialCopies.containsKey(node)) {
            Map<NodeId, BitSet> copies = new HashMap<>(partialCopies);
            copies.remove(node);
            partialCopies = Map.copyOf(copies);
        }
    }

    /** Puts a due repair before the others of the target, if a publish waits for it. */
    void hurryIfAwaited() {
        if (isAwaited && target.behind.contains(this)) {
            target.behind.addFirst(this);
        }
    }

    /** Whether the target lacks an older job. */
    boolean lacks(int slot) {
        return missing.get(slot);
    }

    void setMissing(BitSet slots) {
        missing.clear();
        missing.or(slots);
    }

    /** Whether a damaged disk may have lost all bodies. A copy that was passed on has no bodies either, but its assignment names a replica. */
    boolean mayHaveLostAll() {
        return isRestored
                && segment.hasOpenJobs()
                && segment.assignment().replica().isEmpty();
    }

    /** Whether the target has acknowledged all that this node has. */
    boolean isComplete() {
        return target != null && isCompared && missing().isEmpty() && !progress.isOpen();
    }

    /** Whether a node has acknowledged the whole copy under the present assignment. Under an earlier one, it may have deleted jobs since. */
    boolean isAcknowledgedBy(NodeId node) {
        Report report = reports.get(node);
        return report != null
                && report.isAcknowledgement()
                && report.assignment().equals(segment.assignment());
    }

    /** Whether a node that the assignment does not name may delete its jobs. One faulty disk must not lose them, so both other nodes count. */
    boolean mayRelease(NodeId self) {
        Assignment assignment = segment.assignment();
        return !assignment.names(self)
                && isAcknowledgedBy(assignment.owner())
                && assignment
                        .replica()
                        .filter(replica -> isAcknowledgedBy(replica) && isAsSafeAt(replica))
                        .isPresent()
                && isAsSafeAt(assignment.owner());
    }

    /** Jobs leave a disk only for other disks. */
    boolean isAsSafeAt(NodeId node) {
        return !segment.hasRows() || reports.get(node).isOnDisk();
    }
}
