package io.nexusd.core.jobs;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Standby;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * The owner's side of the second copy. Gives the {@link Standby} every open job and then the changes, and tells publishers when their
 * jobs are safe. Without a suitable member, one copy has to do. Does no I/O. Not thread-safe.
 */
final class Replication implements Standby.Source {

    /** Most leases end sooner, and cost the standby nothing. */
    private static final long LEASE_NS = 20_000_000L;

    private static final int FEW_JOBS = 256;

    /** Longer than it takes to replace a silent standby. */
    private static final long LAG_NS = 3_000_000_000L;

    private record Waiter(long through, long sinceNs, IntConsumer proceed) {}

    private record Lease(Job job, long dueNs) {}

    /** The standby has all rows up to this one when it has this many of the queued jobs. */
    private record Mark(long queued, long row) {}

    private final NotePeers peers;
    private final Standby standby;
    private final Collection<Job> jobs;
    private final IdTable ids;
    private final JobRows rows;
    private final LongSupplier lastRow;
    private final Deque<Replica> unsent = new ArrayDeque<>();
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private final Deque<Runnable> impatient = new ArrayDeque<>();
    private final Deque<Lease> leases = new ArrayDeque<>();

    private final Deque<JobOutcome> changes = new ArrayDeque<>();

    /** Null while the standby knows of the last one. */
    private Mark mark;

    private long queued;
    /** The value of {@link #queued} after the jobs that were open when the standby was chosen. */
    private long initial;

    private boolean isEnabled;
    private boolean isUsed;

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
        standby = new Standby(peers, this);
    }

    void setEnabled(boolean enabled) {
        if (isEnabled && !enabled) {
            standby.abandon();
            standby.releaseFormer();
        }
        isEnabled = enabled;
    }

    /** Stops sending copies to a member. */
    void leave(NodeId node) {
        if (standby.node().equals(Optional.of(node))) {
            standby.abandon();
        }
    }

    /** A worker of this node has got a job. The standby and the disk count that as a delivery, since a job may take down both worker and owner. */
    void onLeasedHere(Job job) {
        if (!standby.exists() && !rows.isOn()) {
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
            standby.reconsider();
        }
    }

    private boolean hasOptions(Replica replica) {
        return replica instanceof Job job ? job.hasOptions(peers.clock()) : replica instanceof IdTable.Entry;
    }

    private void enqueue(Replica replica) {
        if (standby.exists()) {
            unsent.add(replica);
            queued++;
        }
    }

    /** Whether jobs wait for room in the standby's window. They have no second copy, so a drain sends them before anything else. */
    boolean isCongested() {
        return !unsent.isEmpty();
    }

    /** Whether there is a standby that keeps delays, ids and order. */
    boolean keepsOptions() {
        return standby.node()
                .filter(node -> peers.has(node, Capability.JOB_STATUS))
                .isPresent();
    }

    void onChanged(Job job, JobStatus status) {
        rows.update(job, status);
        if (standby.exists() && job.isCopied) {
            changes.add(new JobOutcome(job.id, Result.RETURNED, status));
        }
    }

    /** The standby no longer needs its copy of a closed job. */
    void discard(Job job) {
        copiedJobs -= job.wasCopied ? 1 : 0;
        if (standby.exists() && job.isCopied) {
            changes.add(new JobOutcome(job.id, Result.DONE));
        }
    }

    /** Runs an action when the standby has all jobs that were added so far, or there is none. It gets the number of nodes that have them. */
    void whenCopied(IntConsumer proceed) {
        waiters.add(new Waiter(queued, peers.clock().nowNs(), proceed));
    }

    /** As {@link #whenCopied}, or as soon as the standby lags. A draining owner that waited longer would end with jobs that it has not sent. */
    void whenCopiedOrLagging(Runnable proceed) {
        impatient.add(proceed);
        whenCopied(nodes -> {
            if (impatient.remove(proceed)) {
                proceed.run();
            }
        });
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

    /** Sends what the window allows, and releases publishers; returns whether some still wait. */
    boolean advance() {
        // The jobs of a draining node go to new owners instead.
        boolean isWanted = isEnabled && isUsed && !(peers.isDraining(peers.self()) && waiters.isEmpty());
        standby.choose(node -> !peers.canStandBy(node), isWanted);
        if (!standby.exists() && copiedJobs == 0) {
            standby.releaseFormer();
        }
        copyLeases();
        standby.flush();
        release();
        while (!waiters.isEmpty() && isAlone()) {
            waiters.remove().proceed().accept(1);
        }
        while (!impatient.isEmpty() && peers.clock().nowNs() - waiters.element().sinceNs() > LAG_NS) {
            impatient.remove().run();
        }
        return !waiters.isEmpty() || !leases.isEmpty();
    }

    /** Releases the publishers whose jobs the standby has confirmed. */
    void release() {
        while (!waiters.isEmpty() && standby.hasAcknowledged(waiters.peek().through())) {
            waiters.remove().proceed().accept(2);
        }
    }

    /** A standby before 0.4 keeps a job, but not its status. The failure domain counts first, unless jobs have options. */
    @Override
    public int preference(NodeId node) {
        return peers.has(node, Capability.JOB_STATUS) ? (hasOptions ? 8 : 1) : 0;
    }

    @Override
    public Capability capability() {
        return Capability.JOBS;
    }

    @Override
    public Note releaseNote() {
        return Note.newBuilder().setDiscard(true).build();
    }

    @Override
    public void restart() {
        mark = null;
        unsent.clear();
        changes.clear();
        if (standby.exists()) {
            jobs.forEach(job -> job.isCopied = false);
            unsent.addAll(jobs);
            ids.all().forEach(unsent::add);
            queued += unsent.size();
            initial = queued;
        }
    }

    @Override
    public boolean hasUnsent() {
        return !unsent.isEmpty() || !changes.isEmpty();
    }

    @Override
    public Standby.Sent send(NodeId to, long serial, boolean isFirst) {
        List<JobOutcome> outcomes = Job.takeForNote(changes);
        List<JobCopy> copies = new ArrayList<>();
        Map<String, Map<UUID, IdTable.Entry>> entries = new LinkedHashMap<>();
        boolean isPartial = hasOptions && !keepsOptions();
        boolean followsJob = false;
        // A job that has returned from the disk must not overtake the removal of its earlier copy.
        for (int room = Standby.NOTE_BYTES; changes.isEmpty() && !unsent.isEmpty(); unsent.remove()) {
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
                if (room < job.noteBytes() && room < Standby.NOTE_BYTES) {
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
        peers.send(to, Note.newBuilder().setCopy(copy));
        return new Standby.Sent(through, through >= initial, true);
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

    /** To be called about once a second. Publishers wait for a snapshot, so only a small one is sent for the sake of balance. */
    void tick() {
        standby.reconsider();
        if (standby.exists()
                && jobs.size() <= FEW_JOBS
                && ids.bytes() + jobs.stream().mapToLong(Job::noteBytes).sum() <= Standby.NOTE_BYTES) {
            standby.rebalance();
        }
    }

    Standby standby() {
        return standby;
    }

    /** Whether no member is the standby, or is about to become it. */
    private boolean isAlone() {
        return !standby.exists() && !(isEnabled && isUsed && peers.isAnyArriving());
    }

    /** Whether a new job can be expected to get a second copy. */
    boolean canCopy() {
        return isEnabled && (standby.exists() || peers.isAnyArriving() || standby.hasCandidate());
    }

    /** The number of nodes that have a job once it is confirmed. */
    int copies() {
        return isEnabled && (isUsed ? standby.hasAcknowledged(0) : standby.hasCandidate()) ? 2 : 1;
    }
}
