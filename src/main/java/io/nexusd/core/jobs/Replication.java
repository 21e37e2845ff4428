package io.nexusd.core.jobs;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Capability;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The owner's side of the second copy. Chooses the standby, sends it every open job and then the changes, and tells publishers when their
 * jobs are safe. Without a suitable member, one copy has to do. Does no I/O. Not thread-safe.
 */
final class Replication {
    private static final int NOTE_BYTES = 256 * 1024;
    /** The number of unconfirmed notes. */
    private static final int WINDOW = 8;

    private static final long DECLINED_NS = 10_000_000_000L;
    private static final int MAX_FORMER = 64;

    /** Most leases end sooner, and cost the standby nothing. */
    private static final long LEASE_NS = 20_000_000L;

    /** A note that is not confirmed, and the number of jobs that were queued up to its last one. */
    private record Sent(long serial, long through, boolean isComplete) {}

    private record Waiter(long through, IntConsumer proceed) {}

    private record Lease(Job job, long dueNs) {}

    /** The standby has all rows up to this one when it has this many of the queued jobs. */
    private record Mark(long queued, long row) {}

    private final NotePeers peers;
    private final Collection<Job> jobs;
    private final IdTable ids;
    private final JobRows rows;
    private final LongSupplier lastRow;
    private final Deque<Replica> unsent = new ArrayDeque<>();
    private final Deque<Sent> sent = new ArrayDeque<>();
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private final Deque<Lease> leases = new ArrayDeque<>();
    private final Map<NodeId, Long> declinedUntilNs = new BoundedMap<>(MAX_FORMER);
    /** The nodes that may still have copies. They keep them until the present standby has all. */
    private final Set<NodeId> former = BoundedMap.newSet(MAX_FORMER);

    private final Deque<JobOutcome> changes = new ArrayDeque<>();
    /** Null while there is none. */
    private NodeId standby;

    /** Null while the standby knows of the last one. */
    private Mark mark;

    private long serial;
    private long queued;
    private long confirmed;
    /** The value of {@link #queued} after the jobs that were open when the standby was chosen. */
    private long initial;

    private long progressNs;
    private boolean isEnabled;
    private boolean isUsed;
    private boolean isFirst;
    private boolean isSynced;
    private boolean areFormerReleased;

    /** Whether this node has had an id, or a job that a standby before 0.4 would run too early. Such a standby gets neither. */
    private boolean hasOptions;

    /** The open jobs that any standby has got. */
    private int copiedJobs;

    /** Creates the replication of a live view of jobs, which has all rows up to {@code lastRow}. */
    Replication(NotePeers peers, Collection<Job> jobs, IdTable ids, JobRows rows, LongSupplier lastRow) {
        this.ids = ids;
        this.lastRow = lastRow;
        this.rows = rows;
        this.peers = peers;
        this.jobs = jobs;
    }

    void setEnabled(boolean enabled) {
        if (isEnabled && !enabled) {
            abandon();
            releaseFormer();
        }
        isEnabled = enabled;
    }

    private void releaseFormer() {
        if (!areFormerReleased) {
            areFormerReleased = true;
            former.forEach(node -> peers.send(node, Note.newBuilder().setDiscard(true)));
        }
    }

    /** Stops sending copies to a member. */
    void leave(NodeId node) {
        if (node.equals(standby)) {
            abandon();
        }
    }

    /** A worker of this node has got a job. The standby and the disk count that as a delivery, since a job may take down both worker and owner. */
    void onLeasedHere(Job job) {
        if (standby == null && !rows.isOn()) {
            job.isLeaseCopied = true;
        } else if (job.status.deliveries() > 0
                || !job.id.source().equals(peers.self().value())) {
            copyLease(job);
        } else {
            leases.add(new Lease(job, peers.clock().nowNs() + LEASE_NS));
        }
    }

    private void copyLease(Job job) {
        job.isLeaseCopied = true;
        onChanged(job, job.status.started());
    }

    private void copyLeases() {
        long nowNs = peers.clock().nowNs();
        for (; !leases.isEmpty(); leases.remove()) {
            Job job = leases.element().job();
            if (job.state == Job.State.LEASED && job.isInSession && !job.isLeaseCopied) {
                if (leases.element().dueNs() - nowNs > 0) {
                    return;
                }
                copyLease(job);
            }
        }
    }

    void onAdded(Replica added) {
        isUsed = true;
        enqueue(added);
        if (!hasOptions && hasOptions(added)) {
            hasOptions = true;
            reconsider();
        }
    }

    private boolean hasOptions(Replica replica) {
        return replica instanceof Job job ? job.hasOptions(peers.clock()) : replica instanceof IdTable.Entry;
    }

    private void enqueue(Replica replica) {
        if (standby != null) {
            unsent.add(replica);
            queued++;
        }
    }

    /** Whether there is a standby that keeps delays, ids and order. */
    boolean keepsOptions() {
        return standby != null && peers.has(standby, Capability.JOB_STATUS);
    }

    void onChanged(Job job, JobStatus status) {
        rows.update(job, status);
        if (standby != null && job.isCopied) {
            changes.add(new JobOutcome(job.id, Result.RETURNED, status));
        }
    }

    /** The standby no longer needs its copy of a closed job. */
    void discard(Job job) {
        copiedJobs -= job.wasCopied ? 1 : 0;
        if (standby != null && job.isCopied) {
            changes.add(new JobOutcome(job.id, Result.DONE));
        }
    }

    /** Runs an action when the standby has all jobs that were added so far, or there is none. It gets the number of nodes that have them. */
    void whenCopied(IntConsumer proceed) {
        waiters.add(new Waiter(queued, proceed));
    }

    /** As {@link #whenCopied}, after the standby has also discarded these closed jobs. */
    void discard(List<Job> closed, IntConsumer proceed) {
        closed.forEach(this::discard);
        whenCurrent(proceed);
    }

    /** As {@link #whenCopied}, after the standby has also applied all changes so far. */
    void whenCurrent(IntConsumer proceed) {
        enqueue(new Replica.Barrier());
        whenCopied(proceed);
    }

    void onCopied(NodeId from, Verdict copied) {
        if (from.equals(standby) && copied.equals(Verdict.getDefaultInstance())) {
            decline();
        }
        if (!from.equals(standby) || sent.isEmpty() || sent.peek().serial() != copied.getSerial()) {
            return;
        }
        if (!copied.getAccepted()) {
            decline();
            return;
        }
        Sent note = sent.remove();
        confirmed = note.through();
        progressNs = peers.clock().nowNs();
        if (note.isComplete() && !isSynced) {
            isSynced = true;
            former.remove(standby);
            releaseFormer();
        }
    }

    /** The standby cannot serve, and is not asked again for some time. */
    private void decline() {
        declinedUntilNs.put(standby, peers.clock().nowNs() + DECLINED_NS);
        abandon();
    }

    /** Notes to or from a member were lost. */
    void onReset(NodeId node) {
        if (node.equals(standby)) {
            begin(node);
        } else if (former.contains(node) && areFormerReleased) {
            peers.send(node, Note.newBuilder().setDiscard(true));
        }
    }

    /** Changes to a standby in another failure domain, or of a newer release, if one has appeared. */
    void reconsider() {
        if (standby != null && !peers.isDraining(peers.self())) {
            choose().filter(node -> rank(node) > rank(standby)).ifPresent(this::begin);
        }
    }

    /** Sends what the window allows, and releases publishers; returns whether some still wait. */
    boolean advance() {
        if (standby != null && !peers.canStandBy(standby)) {
            abandon();
        }
        if (!sent.isEmpty() && peers.clock().nowNs() - progressNs > 2 * NotePeers.PATIENCE_NS) {
            decline();
        }
        // The jobs of a draining node go to new owners instead.
        if (standby == null && isEnabled && isUsed && !(peers.isDraining(peers.self()) && waiters.isEmpty())) {
            choose().ifPresent(this::begin);
        }
        if (standby == null && copiedJobs == 0) {
            releaseFormer();
        }
        copyLeases();
        while (standby != null && sent.size() < WINDOW && (isFirst || !unsent.isEmpty() || !changes.isEmpty())) {
            sendNext();
        }
        release();
        while (!waiters.isEmpty() && isAlone()) {
            waiters.remove().proceed().accept(1);
        }
        return !waiters.isEmpty() || !leases.isEmpty();
    }

    /** Releases the publishers whose jobs the standby has confirmed. */
    void release() {
        while (!waiters.isEmpty() && isSynced && waiters.peek().through() <= confirmed) {
            waiters.remove().proceed().accept(2);
        }
    }

    private Optional<NodeId> choose() {
        long nowNs = peers.clock().nowNs();
        Predicate<NodeId> isWilling =
                node -> peers.has(node, Capability.JOBS) && declinedUntilNs.getOrDefault(node, nowNs) - nowNs <= 0;
        return peers.standby(isWilling)
                .map(any -> peers.standby(isWilling.and(node -> rank(node) > rank(any)))
                        .orElse(any));
    }

    /** A standby before 0.4 keeps a job, but not its status. The failure domain counts first, unless jobs have options. */
    private int rank(NodeId node) {
        return 2 * peers.distance(node) + (peers.has(node, Capability.JOB_STATUS) ? (hasOptions ? 8 : 1) : 0);
    }

    private void begin(NodeId node) {
        abandon();
        standby = node;
        isFirst = true;
        jobs.forEach(job -> job.isCopied = false);
        unsent.addAll(jobs);
        ids.all().forEach(unsent::add);
        queued += unsent.size();
        initial = queued;
    }

    private void abandon() {
        if (standby != null) {
            former.add(standby);
            areFormerReleased = false;
        }
        standby = null;
        isSynced = false;
        mark = null;
        unsent.clear();
        sent.clear();
        changes.clear();
    }

    private void sendNext() {
        List<JobOutcome> outcomes = Job.takeForNote(changes);
        List<JobCopy> copies = new ArrayList<>();
        Map<String, Map<UUID, IdTable.Entry>> entries = new LinkedHashMap<>();
        boolean isPartial = hasOptions && !keepsOptions();
        boolean followsJob = false;
        // A job that has returned from the disk must not overtake the removal of its earlier copy.
        for (int room = NOTE_BYTES; changes.isEmpty() && !unsent.isEmpty(); unsent.remove()) {
            if (isPartial && hasOptions(unsent.peek())) {
                continue;
            }
            if (unsent.peek() instanceof IdTable.Entry entry) {
                // An id is in the note of its job.
                if (room < 0 && !followsJob) {
                    break;
                }
                room -= IdTable.ENCODED_BYTES;
                followsJob = false;
                entries.computeIfAbsent(entry.group(), group -> new LinkedHashMap<>())
                        .put(entry.digest(), entry);
            } else if (unsent.peek() instanceof Job job && job.state != Job.State.CLOSED) {
                if (room < job.noteBytes() && room < NOTE_BYTES) {
                    break;
                }
                room -= job.noteBytes();
                followsJob = true;
                job.isCopied = true;
                copiedJobs += job.wasCopied ? 0 : 1;
                job.wasCopied = true;
                copies.add(new JobCopy(
                        job.id.group(), job.message, job.isLeaseCopied ? job.status.started() : job.status));
            }
        }
        long through = queued - unsent.size();
        progressNs = sent.isEmpty() ? peers.clock().nowNs() : progressNs;
        sent.add(new Sent(++serial, through, through >= initial));
        List<RememberedIds> encoded = new ArrayList<>(entries.size());
        entries.forEach((group, latest) -> encoded.add(
                IdTable.encode(group, latest.values(), 0, peers.clock().nowNs())));
        Copy.Builder copy = Copy.newBuilder()
                .setSerial(serial)
                .setFirst(isFirst)
                .setComplete(through >= initial)
                .setJobs(JobCodec.encode(copies, peers.clock().nowNs()))
                .addAllOutcomes(
                        JobCodec.encodeOutcomes(outcomes, peers.clock().nowNs()).getOutcomesList())
                .setStoredThrough(isPartial ? 0 : storedThrough(through))
                .addAllIds(encoded);
        peers.send(standby, Note.newBuilder().setCopy(copy));
        isFirst = false;
    }

    /** The row to state in a note that ends with this many of the queued jobs; 0 for none. */
    private long storedThrough(long through) {
        if (through == queued) {
            mark = null;
            return lastRow.getAsLong();
        }
        Mark reached = mark != null && mark.queued() <= through ? mark : null;
        if (mark == null || reached != null) {
            mark = new Mark(queued, lastRow.getAsLong());
        }
        return reached == null ? 0 : reached.row();
    }

    Optional<NodeId> standby() {
        return Optional.ofNullable(standby);
    }

    /** Whether no member is the standby, or is about to become it. */
    private boolean isAlone() {
        return standby == null && !(isEnabled && isUsed && peers.isAnyArriving());
    }

    /** Whether a standby has yet to confirm a change. */
    boolean isBehind() {
        return standby != null && !(isSynced && sent.isEmpty() && unsent.isEmpty() && changes.isEmpty());
    }

    /** Whether a new job can be expected to get a second copy. */
    boolean canCopy() {
        return isEnabled && (standby != null || peers.isAnyArriving() || choose().isPresent());
    }

    /** The number of nodes that have a job once it is confirmed. */
    int copies() {
        return isEnabled && (isUsed ? isSynced : choose().isPresent()) ? 2 : 1;
    }
}
