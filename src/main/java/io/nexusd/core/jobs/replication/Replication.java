package io.nexusd.core.jobs.replication;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Standby;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.core.jobs.store.Replicator;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillRow;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The owner's side of the second copy. Gives the {@link Standby} every open job and then the changes, and tells publishers when their
 * jobs are safe. Without a suitable member, one copy has to do. Does no I/O. Not thread-safe.
 */
public final class Replication implements Replicator, Standby.Source {

    private static final int FEW_JOBS = 256;

    /** Longer than it takes to replace a silent standby. */
    private static final long LAG_NS = 3_000_000_000L;

    /** For this time, another standby is preferred to one whose disk has not taken a replica. */
    private static final long UNSTORED_NS = 60_000_000_000L;

    /** The data directories of this node and its members. */
    public interface Volumes {
        String ownId();

        /** Whether a member stores the replicas of this node. */
        boolean stores(NodeId member);

        /** Whether a member has a working volume that it is not retiring. */
        boolean keepsVolume(NodeId member);

        /** All such members. */
        Set<NodeId> members();

        /** Spilled jobs are about to go to a standby. Returns false if its volume is not known. */
        boolean onSending(NodeId standby);

        /** Spilled jobs were stored by a standby, or not. An earlier one may have those that were resent. */
        void onAnswered(List<Replica.Spilled> jobs, Optional<NodeId> storedAt, boolean wereResent);
    }

    /** It waits for the queued jobs after one position, up to another. */
    private record Waiter(long after, long through, long sinceNs, Consumer<Kept> proceed) {}

    private final NotePeers peers;
    private final Standby standby;
    private final Supplier<JobStore> store;
    private final Deque<Replica> unsent = new ArrayDeque<>();
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    /** Those that do not wait for the commit of the standby. */
    private final Deque<Waiter> earlyWaiters = new ArrayDeque<>();

    private final Supplier<Volumes> volumes;
    private final SpilledCopies spilled;
    private final Map<NodeId, Long> unstoredUntilNs = new HashMap<>();
    private final Deque<Consumer<Kept>> impatient = new ArrayDeque<>();

    private final Deque<JobOutcome> changes = new ArrayDeque<>();

    private final FormerStandbys former;

    private long queued;
    /** The last of these that a standby has received, and the last that it has not stored. */
    private long received;

    private long unstored = -1;
    /** Whether the standby has stored its last note. */
    private boolean isStored;
    /** The value of {@link #queued} after the jobs that were open when the standby was chosen. */
    private long initial;

    private boolean isEnabled;
    private boolean isUsed;

    /** Whether this node has had an id, or a job that a standby before 0.4 would run too early. Such a standby gets neither. */
    private boolean hasOptions;

    private final RowCoverage coverage;

    /** Jobs are sent in the order of their serials. This is the last one that the present standby has got. */
    private long sentSerial;
    /** The same for any standby. */
    private long everSentSerial;

    /** Creates the replication of the store that is created with it. */
    /** The jobs of the last snapshot that had been confirmed when it began. */
    private long confirmedInSnapshot;

    public Replication(NotePeers peers, Supplier<JobStore> store, Supplier<Volumes> volumes, Takeovers takeovers) {
        coverage = new RowCoverage(peers.self(), store, takeovers);
        this.volumes = volumes;
        spilled = new SpilledCopies(volumes);
        this.peers = peers;
        this.store = store;
        standby = new Standby(peers, this);
        former = new FormerStandbys(peers, standby, volumes);
    }

    boolean isEnabled() {
        return isEnabled;
    }

    public void setEnabled(boolean enabled) {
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

    @Override
    public void onAdded(Replica added) {
        isUsed |= !(added instanceof Replica.Barrier);
        if (added instanceof Job job) {
            coverage.onAdded(job.id);
        }
        enqueue(added);
        if (!hasOptions && hasOptions(added)) {
            hasOptions = true;
            standby.reconsider();
        }
    }

    @Override
    public void onLoaded(JobId job, SpillRow row, long stamp) {
        spilled.onRemoved(row);
        former.onLoaded(job);
        if (!unsent.isEmpty() && store.get().get(job) != null) {
            coverage.onLoaded(job, row, stamp);
        }
    }

    private boolean hasOptions(Replica replica) {
        return replica instanceof Job job ? job.hasOptions(peers.clock()) : replica instanceof IdTable.Entry;
    }

    private void enqueue(Replica replica) {
        if (replica instanceof Replica.Spilled row) {
            spilled.onQueued(row);
            enqueueRow(row);
        } else if (standby.exists()) {
            unsent.add(replica);
            queued++;
        }
    }

    /** The standby gets hints from this commit on, since a row may be removed while it waits here. */
    private void enqueueRow(Replica.Spilled row) {
        if (!standby.exists()) {
            spilled.keep(row);
        } else if (volumes.get().onSending(standby.node().orElseThrow())) {
            unsent.add(row);
            queued++;
        } else {
            spilled.giveUp(List.of(row));
            enqueue(new Replica.Barrier());
            unstored = queued;
        }
    }

    @Override
    public void onPurged(RunId run) {
        spilled.onPurged(run);
    }

    @Override
    public Optional<NodeId> node() {
        return standby.node();
    }

    @Override
    public boolean keepsOptions() {
        return standby.node()
                .filter(node -> peers.has(node, Capability.JOB_STATUS))
                .isPresent();
    }

    @Override
    public void onChanged(Job job, JobStatus status) {
        if (job.serial <= sentSerial) {
            changes.add(new JobOutcome(job.id, Result.RETURNED, status));
        }
    }

    @Override
    public void onRemoved(Job job) {
        if (job.serial <= sentSerial) {
            changes.add(new JobOutcome(job.id, Result.DONE));
        }
        // The old replica of a job that has spilled may be its only second copy.
        if (store.get().isRestoring() && !store.get().hasWritten(job) && !former.isStowing(job.id)) {
            coverage.onWithdrawn(job.id);
        }
        former.onRemoved(job.id, job.serial <= everSentSerial);
    }

    @Override
    public void onWithdrawn(JobId job) {
        coverage.onWithdrawn(job);
        onAdded(new Replica.Replaced(job));
    }

    @Override
    public void onReplaced(List<Job> replaced, List<Job> successors) {
        if (!standby.hasAcknowledged(0)) {
            List<Job> sent = replaced.stream()
                    .filter(job -> job.serial <= everSentSerial)
                    .toList();
            everSentSerial = Math.max(everSentSerial, former.sendSuccessors(sent, successors));
        }
    }

    @Override
    public void onStowing(Replica.Spilled row) {
        former.onStowing(row);
    }

    @Override
    public void whenCopied(Consumer<Kept> proceed) {
        waiters.add(new Waiter(standby.acknowledged(), queued, peers.clock().nowNs(), proceed));
    }

    @Override
    public void whenReceived(Runnable proceed) {
        earlyWaiters.add(new Waiter(0, queued, 0, kept -> proceed.run()));
    }

    @Override
    public void onShrunk() {
        standby.retry();
    }

    /** Returns whether the running sender of jobs is to keep them as copies, because this node has no standby. */
    public boolean leaveCopiesIfSingle(NodeId sender, List<JobCopy> jobs) {
        boolean isSingle = !jobs.isEmpty() && !peers.isDraining(sender) && !standby.exists();
        if (isSingle) {
            onCopiesLeft(sender, jobs);
        }
        return isSingle;
    }

    /** Counts the sender of jobs as a former standby, since it keeps them as copies. */
    void onCopiesLeft(NodeId member, List<JobCopy> jobs) {
        standby.onStaleReplica(member);
        for (JobCopy copy : jobs) {
            Job job = store.get().get(copy.id());
            if (job == null) {
                former.onRemoved(copy.id(), true);
            } else {
                everSentSerial = Math.max(everSentSerial, job.serial);
            }
        }
    }

    /** This node has stored jobs that need a standby. */
    public void use() {
        isUsed = true;
    }

    /** Whether the standby has the snapshot and its last note on its disk. */
    public boolean isStored() {
        return isStored && standby.hasAcknowledged(0);
    }

    /** A condition that holds while the standby has all jobs so far on its disk. */
    public BooleanSupplier watchStored() {
        long through = queued;
        return () -> isStored && standby.hasAcknowledged(through);
    }

    @Override
    public boolean canStore() {
        for (NodeId member : volumes.get().members()) {
            if (isEnabled && peers.canStandBy(member) && !unstoredUntilNs.containsKey(member)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the present standby has got a job. */
    boolean hasSent(Job job) {
        return job.serial <= sentSerial;
    }

    /** Whether a standby that stays has jobs, so that it takes them over if this node leaves with them. */
    boolean covers(List<Job> jobs) {
        return standby.hasAcknowledged(0)
                && keepsOptions()
                && node().filter(peers::canStandBy).isPresent()
                && jobs.stream().allMatch(this::hasSent);
    }

    /** Whether the next process of a member will find its data directory. */
    boolean returnsWithDisk(NodeId member) {
        return isEnabled && volumes.get().keepsVolume(member);
    }

    public void onVerdict(NodeId from, Wire.Verdict verdict) {
        if (verdict.getVacancy() != Wire.Verdict.Vacancy.NO_VACANCY) {
            standby.onVacancy(from, verdict.getVacancy() == Wire.Verdict.Vacancy.IN_EXCHANGE);
            return;
        }
        if (!node().equals(Optional.of(from))) {
            return;
        }
        if (verdict.getReceipt() != 0) {
            received = Math.max(received, verdict.getReceipt());
            return;
        }
        if (verdict.getAccepted() && !verdict.getStored() && volumes.get().stores(from)) {
            unstoredUntilNs.putIfAbsent(from, peers.clock().nowNs() + UNSTORED_NS);
            // Its acknowledgement would release the former standby, which has the jobs on its disk.
            standby.reconsider();
            appointLastDisk();
            if (!node().equals(Optional.of(from))) {
                return;
            }
        }
        boolean isSnapshot = !standby.hasAcknowledged(0);
        standby.onVerdict(from, verdict);
        if (isSnapshot && standby.hasAcknowledged(0)) {
            store.get().onRepaired(confirmedInSnapshot);
        }
        if (verdict.getAccepted()) {
            isStored = verdict.getStored();
            unstored = isStored ? unstored : Math.max(unstored, standby.acknowledged());
            spilled.onAcknowledged(standby.acknowledged(), Optional.of(from).filter(any -> isStored), isSnapshot);
            if (isStored) {
                unstoredUntilNs.remove(from);
            }
        }
    }

    /** A draining member whose disk is the only other one that works and has room. It keeps its replicas while it is away. */
    private Optional<NodeId> lastDisk() {
        NodeId last = null;
        for (NodeId member : volumes.get().members()) {
            last = peers.isDraining(member)
                            && peers.isReachable(member)
                            && (last == null || node().equals(Optional.of(member)))
                    ? member
                    : last;
        }
        return Optional.ofNullable(last)
                .filter(draining -> volumes.get().members().stream()
                        .noneMatch(member -> peers.canStandBy(member)
                                && !standby.hasDeclined(member)
                                && !(unstoredUntilNs.containsKey(member) && storesBetter(draining))));
    }

    private boolean storesBetter(NodeId draining) {
        return !unstoredUntilNs.containsKey(draining) && volumes.get().keepsVolume(draining);
    }

    private Optional<NodeId> appointLastDisk() {
        Optional<NodeId> last = lastDisk();
        last.filter(any -> isEnabled && isUsed && !peers.isDraining(peers.self()))
                .ifPresent(standby::appoint);
        return last;
    }

    @Override
    public void whenCopiedOrLagging(Consumer<Kept> proceed) {
        impatient.add(proceed);
        whenCopied(kept -> {
            if (impatient.remove(proceed)) {
                proceed.accept(kept);
            }
        });
    }

    /** Sends what the window allows, and releases publishers; returns whether some still wait. */
    public boolean advance() {
        former.sendRows();
        // The jobs of a draining node go to new owners instead.
        boolean isWanted = isEnabled && isUsed && !(peers.isDraining(peers.self()) && waiters.isEmpty());
        Optional<NodeId> lastDisk = appointLastDisk();
        standby.choose(node -> !peers.canStandBy(node) && !lastDisk.equals(Optional.of(node)), isWanted);
        former.sendRemovals();
        if (!standby.exists()
                && store.get().stowing().isEmpty()
                && (store.get().isEmpty() || store.get().all().iterator().next().serial > everSentSerial)) {
            standby.releaseFormer();
        }

        standby.flush();
        release();
        if (!standby.exists() && (waiters.isEmpty() || isAlone())) {
            spilled.giveUp();
        }
        while (!earlyWaiters.isEmpty() && isAlone()) {
            earlyWaiters.remove().proceed().accept(Kept.NOWHERE);
        }
        while (!waiters.isEmpty() && isAlone()) {
            waiters.remove().proceed().accept(Kept.NOWHERE);
        }
        while (!impatient.isEmpty() && peers.clock().nowNs() - waiters.element().sinceNs() > LAG_NS) {
            impatient.remove().accept(Kept.NOWHERE);
        }
        return !waiters.isEmpty();
    }

    /** Releases the publishers whose jobs the standby has confirmed. */
    public void release() {
        while (!earlyWaiters.isEmpty()
                && standby.hasAcknowledged(
                        earlyWaiters.peek().through() <= received
                                ? 0
                                : earlyWaiters.peek().through())) {
            earlyWaiters.remove().proceed().accept(Kept.IN_MEMORY);
        }
        while (!waiters.isEmpty() && standby.hasAcknowledged(waiters.peek().through())) {
            Waiter waiter = waiters.remove();
            waiter.proceed().accept(isStored && unstored <= waiter.after() ? Kept.ON_DISK : Kept.IN_MEMORY);
        }
    }

    /** A standby before 0.4 keeps a job, but not its status. The failure domain counts first, unless jobs have options. */
    @Override
    public int preference(NodeId node) {
        return (peers.has(node, Capability.JOB_STATUS) ? (hasOptions ? 8 : 1) : 0)
                - (unstoredUntilNs.containsKey(node) ? 8 : 0);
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
        coverage.restart();
        isStored = false;
        spilled.rewind(unsent);
        unsent.clear();
        sentSerial = 0;

        changes.clear();
        if (standby.exists()) {
            Stream.concat(store.get().all().stream(), store.get().stowing().keySet().stream())
                    .sorted(Comparator.comparingLong(job -> job.serial))
                    .forEach(this::enqueue);
            store.get().ids().table().all().forEach(this::enqueue);
            // The standby deletes its replicas of these jobs once they have left the memory.
            former.stowing().forEach(spilled::repeat);
            spilled.takeWaiting().forEach(this::enqueueRow);
            coverage.withdrawn().map(Replica.Replaced::new).forEach(this::enqueue);
            initial = queued;
            confirmedInSnapshot = store.get().all().stream()
                    .filter(job -> job.state() != Job.State.UNCONFIRMED)
                    .count();
        }
    }

    @Override
    public boolean hasUnsent() {
        return !unsent.isEmpty() || !changes.isEmpty() || coverage.hasUnsent();
    }

    @Override
    public Standby.Sent send(NodeId to, long serial, boolean isFirst) {
        List<JobOutcome> outcomes = Job.takeForNote(changes);
        List<JobCopy> copies = new ArrayList<>();
        List<Replica.Spilled> rows = new ArrayList<>(0);
        Map<String, Map<UUID, IdTable.Entry>> entries = new LinkedHashMap<>();
        boolean isPartial = hasOptions && !keepsOptions();
        List<JobId> replaced = new ArrayList<>(0);
        boolean followsJob = false;
        // A job that has returned from the disk must not overtake the removal of its earlier copy.
        for (int room = Standby.NOTE_BYTES; changes.isEmpty() && !unsent.isEmpty(); unsent.remove()) {
            if (isPartial && hasOptions(unsent.peek())) {
                continue;
            }
            if (unsent.peek() instanceof IdTable.Entry entry) {
                // Replicate an id together with its job.
                if (room < 0 && !followsJob) {
                    break;
                }
                room -= IdTable.ENCODED_BYTES;
                followsJob = false;
                entries.computeIfAbsent(entry.group(), group -> new LinkedHashMap<>())
                        .put(entry.digest(), entry);
            } else if (unsent.peek() instanceof Job job
                    && (job.isOpen() || store.get().stowing().containsKey(job))) {
                JobCopy replica =
                        job.isOpen() ? job.replica() : store.get().stowing().get(job);
                if (room < Job.noteBytes(replica) && room < Standby.NOTE_BYTES) {
                    break;
                }
                room -= Job.noteBytes(replica);
                followsJob = true;
                sentSerial = job.serial;
                everSentSerial = Math.max(everSentSerial, sentSerial);
                copies.add(replica);
            } else if (unsent.peek() instanceof Replica.Spilled row) {
                int bytes = Job.noteBytes(row.job());
                if (room < bytes && room < Standby.NOTE_BYTES) {
                    break;
                }
                room -= bytes;
                rows.add(row);
            } else if (unsent.peek() instanceof Replica.Replaced old) {
                replaced.add(old.job());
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
                .setJobs(JobCodec.encodeForOwner(copies, peers.clock().nowNs()))
                .addAllOutcomes(
                        JobCodec.encodeOutcomes(outcomes, peers.clock().nowNs()).getOutcomesList())
                .setStoredThrough(isPartial ? 0 : coverage.storedThrough(through, queued))
                .addAllIds(encoded);
        if (!replaced.isEmpty()) {
            copy.addAllReplaced(JobCodec.encodeIds(replaced));
        }
        coverage.addLoaded(copies, copy, unsent.isEmpty());
        coverage.addTakeovers(copy, unsent.isEmpty(), isPartial);
        if (volumes.get().stores(to)) {
            copy.setVolume(volumes.get().ownId()).setReceipt(earlyWaiters.isEmpty() ? 0 : through);
        }
        if (!rows.isEmpty()
                && !spilled.send(rows, to, through, copy, peers.clock().nowNs())) {
            unstored = Math.max(unstored, through);
        }
        peers.send(to, Note.newBuilder().setCopy(copy));
        return new Standby.Sent(through, through >= initial, true);
    }

    /** To be called about once a second. Publishers wait for a snapshot, so only a small one is sent for the sake of balance. */
    public void tick() {
        unstoredUntilNs.values().removeIf(untilNs -> untilNs - peers.clock().nowNs() <= 0);
        if (!isStored
                && !standby.isBehind()
                && node().filter(volumes.get()::stores).isPresent()) {
            // Its answer says whether its disk has recovered.
            enqueue(new Replica.Barrier());
        }
        if (isStored() && !store.get().isRestoring()) {
            coverage.forgetWithdrawn();
        }
        Collection<Job> jobs = store.get().all();
        standby.reconsider();
        if (standby.exists()
                && jobs.size() <= FEW_JOBS
                && store.get().ids().table().bytes()
                                + jobs.stream().mapToLong(Job::noteBytes).sum()
                        <= Standby.NOTE_BYTES) {
            standby.rebalance();
        }
    }

    public long bytes() {
        return coverage.bytes();
    }

    public Standby standby() {
        return standby;
    }

    /** Whether no member is the standby, or is about to become it. */
    private boolean isAlone() {
        return !standby.exists() && !(isEnabled && isUsed && peers.isAnyArriving());
    }

    @Override
    public boolean canCopy() {
        return isEnabled && (standby.exists() || peers.isAnyArriving() || standby.hasCandidate());
    }

    @Override
    public int copies() {
        return isEnabled && (isUsed ? standby.hasAcknowledged(0) : standby.hasCandidate()) ? 2 : 1;
    }
}
