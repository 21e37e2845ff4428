package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.JobData;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** A job that this node owns and has in memory. Only its {@link JobStore} changes it. */
public final class Job {
    public static final Comparator<Job> OLDEST_FIRST = (one, other) -> one.id.number() == other.id.number()
            ? one.id.source().compareTo(other.id.source())
            : Long.compare(one.id.number(), other.id.number());

    static final Comparator<Job> FIRST_TO_EXPIRE =
            Comparator.<Job>comparingLong(job -> job.message.expiresNs()).thenComparingLong(job -> job.serial);

    private static final int NOTE_ERROR_CHARS = 64 * 1024;

    /** See {@link Transition} for the ways between them. */
    public enum State {
        /** It is not in the store yet. */
        NEW,
        /** Its publish waits for the disk or the replica, and may still fail. A successor, or a job that was read from the disk, waits for them too. */
        UNCONFIRMED,
        WAITING,
        /** It waits until it is due for another delivery. */
        DELAYED,
        /** It waits for a moment for any node but the one that has returned it. */
        AVOIDING,
        /** It waits for an earlier job with its order key, or for the holder of its group. */
        BLOCKED,
        /** It was taken over, and may be running somewhere. */
        UNCERTAIN,

        LEASED,
        /** It runs without a connection until its lease ends: a poll has taken it, or the node of its worker has ended. */
        DETACHED,
        /** It was given up, and waits for an operator. */
        FAILED,
        CLOSED
    }

    public final JobId id;
    /** Ascends with the jobs that enter the store. */
    public final long serial;

    final String principal;
    final OwnedSegment owned;
    final int slot;

    /** Null unless it is ordered. */
    public final OrderKey order;

    public final boolean isTracked;

    /** Null unless it is ordered, open and not failed. */
    KeyQueues.KeyQueue keyQueue;

    /** Whether it is delayed at the request of its publisher. */
    boolean isScheduled;
    /** Null once the job is closed, because a queue of leases may still refer to it. */
    Packed message;

    State state = State.NEW;
    /** The node that has the lease, or that is avoided; otherwise null. */
    NodeId node;

    JobStatus status;

    /** When a delayed or avoiding job changes its state, or when a failed one has failed. */
    long dueNs;

    /** Null unless a publisher waits for the outcome. */
    Receipt receipt;
    /** The revision of its status in its segment. */
    long revision;

    /** How long a leased job stays with its worker if the node of that worker ends. */
    int holdMs;

    /** Whether a session of this node accounts for it in the ledger. */
    boolean isInSession;
    /** Whether another owner has had it in memory, so that it takes no room from new jobs. */
    boolean isInherited;

    /** Whether its segment counts its present lease as a delivery. */
    boolean isLeaseCopied;

    /** Whether it leaves the memory once it is confirmed. */
    boolean isSurplus;

    /** Whether an owner that its sender has lost may have admitted it too. */
    boolean mayHaveTwin;

    boolean isDone;

    /** A publisher that waits for the outcome of a job. */
    public interface Receipt {
        /** The node of the publisher. A lease on any other one counts as the delivery, as it does for plain messages. */
        NodeId origin();

        void settle(NodeId node, boolean isDelivered);
    }

    Job(JobCopy copy, long serial, OwnedSegment owned, int slot) {
        this.owned = owned;
        this.slot = slot;
        this.serial = serial;
        id = copy.id();
        principal = copy.principal();
        message = copy.message();
        status = copy.status();
        order = OrderKey.of(message);
        isTracked = owned.segment.isTracked(slot);
    }

    /** The holder of the last lease that has ended without a report; 0 for none. */
    public long lateHolder() {
        return owned.segment.index().lateHolder(slot);
    }

    public State state() {
        return state;
    }

    public JobStatus status() {
        return status;
    }

    public Packed message() {
        return message;
    }

    public NodeId node() {
        return node;
    }

    public boolean isInSession() {
        return isInSession;
    }

    public boolean isInherited() {
        return isInherited;
    }

    /** Whether this node has stopped granting the jobs of its segment, and keeps it only until its worker or its publisher is answered. */
    public boolean isLeaving() {
        return !owned.isOwned;
    }

    public Place place() {
        return new Place(owned.segment, slot);
    }

    /** Whether it is cancelled, so that no further attempt may begin. */
    public boolean isCancelled() {
        return isTracked && owned.segment.isCancelled(slot);
    }

    /** The attempts that have begun, a running one included. */
    public int attempts() {
        return status.deliveries() + (state == State.LEASED ? 1 : 0);
    }

    /** Whether it waits for an inquiry, because an earlier admission of it may be done. */
    public boolean mayBeDoneElsewhere() {
        return mayHaveTwin && state == State.UNCERTAIN;
    }

    /** Whether it has an order key or a deduplication id. */
    public boolean isKeyed() {
        return order != null || owned.segment.id(slot) != null;
    }

    public boolean isOpen() {
        return state != State.CLOSED;
    }

    /** Whether it has ended because a worker has done it. */
    public boolean isDone() {
        return isDone;
    }

    /** Whether a worker has it, or may have it. */
    public boolean mayRun() {
        return state == State.LEASED || state == State.UNCERTAIN;
    }

    /** Whether it only waits for a worker, its key or its time. */
    boolean isResting() {
        return state == State.WAITING || state == State.BLOCKED || state == State.DELAYED;
    }

    /** Whether it has a place in the order of a key. */
    public boolean isInOrder() {
        return keyQueue != null;
    }

    /** The status that a leased job has if the node of its worker ends. */
    public JobStatus running() {
        return status.started().with(new JobStatus.Lease(0, holdMs));
    }

    public JobCopy copy() {
        return new JobCopy(id.group(), message, status, principal);
    }

    /** An upper bound of its size in a note. */
    public int noteBytes() {
        return noteBytes(message, status);
    }

    public static int noteBytes(JobCopy job) {
        return noteBytes(job.message(), job.status());
    }

    private static int noteBytes(Packed message, JobStatus status) {
        return bytes(message) + 3 * status.error().length();
    }

    public static int bytes(Envelope message) {
        return Segment.bytes(Packed.length(message, Packed.tail(message)));
    }

    public static int bytes(Packed message) {
        return Segment.bytes(message.records().size());
    }

    /** Removes as many outcomes as one note carries, which depends on their errors and results. */
    public static List<JobOutcome> takeForNote(Deque<JobOutcome> outcomes) {
        List<JobOutcome> taken = new ArrayList<>();
        for (int room = NOTE_ERROR_CHARS; room > 0 && !outcomes.isEmpty(); taken.add(outcomes.remove())) {
            room -= outcomes.element().status().error().length()
                    + outcomes.element().data().map(JobData::getSerializedSize).orElse(0);
        }
        return taken;
    }
}
