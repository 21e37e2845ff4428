package io.nexusd.core.jobs;

import io.nexusd.core.memory.Heap;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.JobId;
import java.util.Comparator;

/** A job that this node owns. */
final class Job {
    static final Comparator<Job> OLDEST_FIRST = (one, other) -> one.id.number() == other.id.number()
            ? one.id.source().compareTo(other.id.source())
            : Long.compare(one.id.number(), other.id.number());

    /** The objects and entries around the record of a message. */
    private static final int OVERHEAD_BYTES = 240;

    enum State {
        WAITING,
        /** It waits until it is due for another delivery. */
        DELAYED,
        /** It waits for a moment for any node but the one that has returned it. */
        AVOIDING,
        /** It was taken over, and may be running somewhere. */
        UNCERTAIN,
        /** No worker gets it, because it waits for its second copy or is on its way to another owner. */
        HELD,
        LEASED,
        CLOSED
    }

    final JobId id;
    /** Null once the job is closed, because a queue of the standby may still refer to it. */
    Packed message;

    State state = State.CLOSED;
    /** The node that has the lease, or that is avoided; otherwise null. */
    NodeId node;

    int deliveries;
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
        message = copy.message();
        deliveries = copy.deliveries();
    }

    JobCopy copy() {
        return new JobCopy(id.group(), message, deliveries);
    }

    static int bytes(Packed message) {
        return (int) Heap.ofArray(message.records().size()) + OVERHEAD_BYTES;
    }
}
