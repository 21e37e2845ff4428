package io.nexusd.core.jobs;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.memory.Heap;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** A job that this node owns. */
final class Job implements Replica {
    static final Comparator<Job> OLDEST_FIRST = (one, other) -> one.id.number() == other.id.number()
            ? one.id.source().compareTo(other.id.source())
            : Long.compare(one.id.number(), other.id.number());

    /** The objects and entries around the record of a message. */
    private static final int OVERHEAD_BYTES = 240;

    private static final int NOTE_ERROR_CHARS = 64 * 1024;

    enum State {
        WAITING,
        /** It waits until it is due for another delivery. */
        DELAYED,
        /** It waits for a moment for any node but the one that has returned it. */
        AVOIDING,
        /** It waits for an earlier job with its order key, or for the holder of its group. */
        BLOCKED,
        /** It was taken over, and may be running somewhere. */
        UNCERTAIN,
        /** No worker gets it, because it waits for its second copy or is on its way to another owner. */
        HELD,
        LEASED,
        /** It was given up, and waits for an operator. */
        FAILED,
        CLOSED
    }

    final JobId id;
    final String principal;

    /** Null unless it is ordered. */
    final OrderKey order;

    /** Null unless it is ordered, open and not failed. */
    KeyQueues.KeyQueue keyQueue;

    /** Whether it is delayed at the request of its publisher. */
    boolean isScheduled;
    /** Null once the job is closed, because a queue of the standby may still refer to it. */
    Packed message;

    State state = State.CLOSED;
    /** The node that has the lease, or that is avoided; otherwise null. */
    NodeId node;

    JobStatus status;

    /** When a delayed or avoiding job changes its state, or when a failed one has failed. */
    long dueNs;

    /** The number under which a publisher waits for the outcome, 0 for none. */
    long receipt;
    /** The number of its row in the data directory, 0 for none. */
    long row;

    /** Whether a session of this node accounts for it in the ledger. */
    boolean isInSession;
    /** Whether it was taken from its origin, which may be alive and still own it. */
    boolean isProvisional;
    /** Whether it was sent to the present standby. */
    boolean isCopied;

    /** Whether it was sent to any standby. */
    boolean wasCopied;

    /** Whether the standby counts its present lease as a delivery. */
    boolean isLeaseCopied;

    /** Whether it is on its way to another owner. */
    boolean isLeaving;

    Job(JobCopy copy) {
        id = copy.id();
        principal = copy.principal();
        message = copy.message();
        status = copy.status();
        order = OrderKey.of(message);
    }

    /** Whether a node before 0.4 would run it too early. */
    boolean hasOptions(MeshClock clock) {
        return order != null || (status.phase() == JobStatus.Phase.DELAYED && status.isScheduled(clock.nowNs()));
    }

    JobCopy copy() {
        return new JobCopy(id.group(), message, status, principal);
    }

    /** An upper bound of its size in a note. */
    int noteBytes() {
        return bytes(message) + 3 * status.error().length();
    }

    static int bytes(Envelope message) {
        return (int) Heap.ofArray(Packed.length(message, Packed.tail(message))) + OVERHEAD_BYTES;
    }

    static int bytes(Packed message) {
        return (int) Heap.ofArray(message.records().size()) + OVERHEAD_BYTES;
    }

    /** Removes as many outcomes as one note carries, which depends on their errors. */
    static List<JobOutcome> takeForNote(Deque<JobOutcome> outcomes) {
        List<JobOutcome> taken = new ArrayList<>();
        for (int room = NOTE_ERROR_CHARS; room > 0 && !outcomes.isEmpty(); taken.add(outcomes.remove())) {
            room -= outcomes.element().status().error().length();
        }
        return taken;
    }
}
