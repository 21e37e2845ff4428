package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The jobs that this node owns, from their publish until they end. Each {@link Transition} is a method here, except for those that keys
 * cause, and passes its change on to the disk and the standby. Does no I/O. Not thread-safe.
 */
public final class JobStore {
    /** Enough for an offer and a pull. */
    private static final long AVOID_NS = 250_000_000L;

    private final NotePeers peers;
    private final NodeId self;
    private final MeshClock clock;
    private final JobEffects effects;
    private final JobTable table;
    private final JobRows rows;
    private final Spill spill;
    private final OwnedIds ids;
    private final Replicator replicator;
    private final Durability durability;
    private final LeaseWrites leaseWrites;

    /** The jobs that have left the memory for the disk, until that is committed. A standby still needs them. */
    private final Map<Job, JobCopy> stowing = new LinkedHashMap<>();

    /** The loaded jobs and the successors for which no wait has begun. */
    private final List<Job> pending = new ArrayList<>();

    private final Successions successions;

    private final LoadDoubts doubts;

    private Consumer<Job> onFound = job -> {};
    private Consumer<Job> onInherited = job -> {};
    private Consumer<Job> onInheritedEnded = job -> {};
    private Consumer<JobId> onInheritedSpilled = job -> {};
    private long leftRows;
    private long chargedBytes;
    private long stowingBytes;

    public JobStore(NotePeers peers, GroupTable groups, JobEffects effects, JobDisk disk, Replicator replicator) {
        this.peers = peers;
        self = peers.self();
        clock = peers.clock();
        this.effects = effects;
        this.replicator = replicator;
        table = new JobTable(peers, groups);
        rows = new JobRows(disk, clock);
        successions = new Successions(rows);
        spill = new Spill(disk, rows, effects, replicator, this::load);
        doubts = new LoadDoubts(clock, spill, this::queue);
        ids = new OwnedIds(clock, new IdTable(), replicator, disk);
        table.keyQueues.keepHoldsIn(ids);
        durability = new Durability(disk, replicator);
        leaseWrites = new LeaseWrites(clock, this::write);
    }

    /** When the workers get a new job. */
    public enum Entry {
        AT_ONCE,
        /** After {@link #confirm}. */
        UNCONFIRMED,
        /** The same, and its row waits for {@link #writeRow}. The standby learns its number before. */
        UNWRITTEN
    }

    /** Adds a new job. */
    public Job admit(JobCopy copy, Entry entry) {
        effects.entered(1);
        return insert(
                copy,
                Transition.ADMIT,
                entry == Entry.AT_ONCE ? null : State.UNCONFIRMED,
                entry == Entry.UNWRITTEN ? rows.reserve() : 0);
    }

    /** Adds a job in the place of another one. It waits for {@link #replace} or {@link #confirmPending}, or a kill could revive the other one beside it. */
    public void admitSuccessor(JobCopy copy) {
        successions.add(admit(copy, Entry.UNWRITTEN));
    }

    /** Adds a job to the disk alone. */
    public void admitSpilled(JobCopy copy) {
        effects.entered(1);
        spill.add(copy);
    }

    public void writeRow(Job job) {
        rows.write(job);
    }

    /** Gives an unconfirmed job to the workers. */
    public void confirm(Job job) {
        table.rest(job, Transition.CONFIRM);
    }

    /**
     * Adds a job of another owner, or renews one that this node has already.
     *
     * @param mayRun whether a worker may have it, so that it waits for {@link #resolve}
     * @param takenFrom the owner that gets it back if it is alive, or null
     */
    public void adopt(JobCopy copy, boolean mayRun, NodeId takenFrom) {
        Job known = get(copy.id());
        if (known == null) {
            effects.entered(1);
            insert(copy, Transition.ADOPT, mayRun ? State.UNCERTAIN : null, 0).takenFrom = takenFrom;
        } else {
            known.isMerged = true;
            known.takenFrom = Objects.equals(known.takenFrom, takenFrom) ? takenFrom : null;
            // The other node may have taken it over from the present row, and is about to delete its own.
            rows.store(known);
        }
    }

    /** An adopted job is merged with that of its former owner if that is alive, and never just dropped. */
    public void keep(Job job) {
        job.isKept = true;
    }

    /** The former owner of an adopted job has returned. */
    public void forgetOrigin(Job job) {
        job.takenFrom = null;
    }

    /** Gives the uncertain jobs that meet a condition to the workers. */
    public void resolve(Predicate<Job> isFree) {
        for (Job job : select(any -> any.state == State.UNCERTAIN && isFree.test(any))) {
            table.rest(job, Transition.RESOLVE);
            table.queueOf(job).isRecovered |=
                    job.row <= rows.lastOfPredecessors() && job.status.delayMs(clock.nowNs()) == 0;
        }
    }

    /** Adds a spilled job with the row 0, or one that an earlier process had in memory. */
    void load(JobCopy copy, long row) {
        boolean mayRun = doubts.onLoading(copy, row != 0);
        boolean waits = row == 0 && !mayRun && awaitsDurability(copy);
        Job job = insert(copy, Transition.LOAD, mayRun ? State.UNCERTAIN : waits ? State.UNCONFIRMED : null, row);
        if (row != 0) {
            onFound.accept(job);
        } else if (waits) {
            pending.add(job);
        }
    }

    /** Gives successors, and the jobs that have returned from the spill, to the workers once disk and standby know of them. */
    public void confirmPending() {
        // The rows of the predecessors were deleted as they were read.
        Successions.Exchange ofRows = successions.begin(List.of());
        successions.write(ofRows);
        pending.addAll(ofRows.added);
        if (!pending.isEmpty()) {
            List<Job> jobs = List.copyOf(pending);
            pending.clear();
            durability.await(Durability.Scope.ADDITIONS, outcome -> confirmAll(jobs));
        }
    }

    private void confirmAll(List<Job> jobs) {
        jobs.stream().filter(job -> job.state == State.UNCONFIRMED).forEach(this::confirm);
    }

    /** A later owner that takes a job for spilled would start it without asking the workers. An ordered one waits in its fetch instead. */
    private boolean awaitsDurability(JobCopy loaded) {
        return !peers.isDraining(self)
                && !loaded.status().hasLease()
                && get(loaded.id()) == null
                && OrderKey.of(loaded.message()) == null;
    }

    /** Sets what gets each loaded job that an earlier process had in memory. */
    void onFound(Consumer<Job> action) {
        onFound = action;
    }

    /** Sets what gets each inherited job that enters the memory. */
    public void onInherited(Consumer<Job> action) {
        onInherited = action;
    }

    /** Sets what gets each inherited job that is done here, or that an operator deletes or replaces. */
    public void onInheritedEnded(Consumer<Job> action) {
        onInheritedEnded = action;
    }

    public void onInheritedSpilled(Consumer<JobId> action) {
        onInheritedSpilled = action;
    }

    public EndedJobs ended() {
        return spill.ended();
    }

    private void noteEnd(Job job) {
        if (job.isInherited) {
            onInheritedEnded.accept(job);
            spill.onEnded(job);
        }
    }

    /** Adds a job that is in the ledger already. It is {@code held} in a state unless that is null or it has failed. */
    private Job insert(JobCopy copy, Transition transition, State held, long row) {
        Job known = get(copy.id());
        if (known != null) {
            // It was on disk only, and has also been taken over from a node that had got it earlier.
            effects.superseded();
            rows.remove(copy.group(), row);
            if (row == 0 && !hasWritten(known)) {
                // A node that has taken the old row over may have given the job back into the spill.
                rows.store(known);
            }
            return known;
        }
        Job job = table.add(
                copy,
                transition == Transition.ADOPT
                        || (transition == Transition.LOAD
                                && !copy.message().source().equals(self.value())));
        job.row = row;
        if (row == 0) {
            rows.store(job);
        }
        if (held == null || (job.status.isFailed() && transition != Transition.ADMIT)) {
            table.rest(job, transition);
        } else {
            table.move(job, transition, held, null, 0);
        }
        replicator.onAdded(job);
        if (job.isInherited) {
            onInherited.accept(job);
        }
        return job;
    }

    /** Ends the delays of a queue that have passed. */
    public void wake(GroupQueue queue) {
        long nowNs = clock.nowNs();
        while (queue.wakesBy(nowNs)) {
            Job job = queue.firstTimed();
            if (job.state == State.DELAYED && job.node != null) {
                table.move(job, Transition.WAKE, State.AVOIDING, job.node, nowNs + AVOID_NS);
            } else {
                table.move(job, Transition.WAKE, State.WAITING, null, 0);
            }
        }
    }

    /** Gives a job to a node. If that ends, the job stays with its worker for {@code holdMs}. */
    public void lease(Job job, NodeId node, int holdMs) {
        job.holdMs = holdMs;
        table.move(job, Transition.LEASE, State.LEASED, node, 0);
        job.isInSession = node.equals(self);
        if (job.isInSession) {
            leaseWrites.add(job, rows.isOn() || replicator.node().isPresent());
        } else {
            leaseWrites.addRemote(job);
        }
        if (job.receipt != null && !node.equals(job.receipt.origin())) {
            job.receipt.settle(node, true);
            job.receipt = null;
        }
    }

    /** Notes that a node has got a job from an earlier owner. */
    public void claim(Job job, NodeId node, int attempt, int holdMs) {
        effects.superseded();
        continueAt(job, node, attempt, holdMs);
    }

    /** Grants a job again, to the node to which its worker has moved. */
    public void regrant(Job job, NodeId node, int attempt, int holdMs) {
        if (job.state == State.LEASED) {
            effects.entered(1);
        }
        job.isInSession = node.equals(self);
        if (!job.isInSession) {
            effects.forwarded(node, 1);
        }
        continueAt(job, node, attempt, holdMs);
    }

    /** An unconfirmed job may have no row yet. It needs one before it is claimed, merged or sent. */
    private void writeIfUnconfirmed(Job job) {
        if (job.state == State.UNCONFIRMED) {
            successions.writeAll();
            writeRow(job);
        }
    }

    private void continueAt(Job job, NodeId node, int attempt, int holdMs) {
        writeIfUnconfirmed(job);
        boolean isWritten = job.isLeaseCopied || job.status.hasLease() || node.equals(self);
        job.status = JobStatus.due(attempt - 1, 0, job.status.error(), 0);
        job.holdMs = holdMs;
        table.move(job, Transition.CLAIM, State.LEASED, node, 0);
        if (isWritten) {
            leaseWrites.write(job);
        } else {
            leaseWrites.addRemote(job);
        }
    }

    /** Sets the time for which a job that may be running stays with its worker, if the node of that one ends. */
    public void setHold(Job job, int holdMs) {
        if (job.holdMs != holdMs) {
            job.holdMs = holdMs;
            if (job.isLeaseCopied) {
                leaseWrites.write(job);
            }
        }
    }

    /** Keeps a job from the workers until the lease in its new status ends. */
    public void detach(Job job, JobStatus status) {
        endLease(job, status);
        table.rest(job, Transition.DETACH);
    }

    /** Remembers the holder of a lease that is about to end without a report. */
    public void noteLateHolder(Job job) {
        job.lateHolder = job.status.lease().holder();
    }

    /** Removes a detached job that its worker has done. */
    public void completeDetached(Job job) {
        countEnd(job, true);
        noteEnd(job);
        effects.delivered(job.copy());
        transfer(job);
    }

    /** Ends a lease, and offers the job again when it is due: if it {@code avoidsNode}, first to the other nodes. */
    public void retry(Job job, JobStatus status, boolean avoidsNode) {
        endLease(job, status);
        if (avoidsNode && !job.isLeaving) {
            long nowNs = clock.nowNs();
            table.move(job, Transition.RETRY, State.DELAYED, job.node, nowNs + status.delayMs(nowNs) * 1_000_000);
        } else {
            table.rest(job, Transition.RETRY);
        }
    }

    /** Ends a lease, and keeps the job for an operator. */
    public void fail(Job job, JobStatus status) {
        endLease(job, status);
        table.rest(job, Transition.FAIL);
    }

    private void endLease(Job job, JobStatus status) {
        if (job.state == State.LEASED && !job.isInSession) {
            effects.entered(1);
        }
        if (job.isLeaseCopied || !status.equals(job.status)) {
            setStatus(job, status);
        }
        job.isInSession = false;
        job.isLeaseCopied = false;
    }

    /** Gives a job that is neither leased nor failed the status of a later attempt. */
    public void merge(Job job, JobStatus status) {
        writeIfUnconfirmed(job);
        setStatus(job, status);
        if (job.state != State.UNCERTAIN || status.isFailed()) {
            table.rest(job, Transition.MERGE);
        }
    }

    private void setStatus(Job job, JobStatus status) {
        if (status.isFailed()) {
            countEnd(job, false);
        } else if (endedAttempts(status) > endedAttempts(job.status)) {
            table.queueOf(job).redelivered++;
        }
        table.errors.release(job.status);
        job.status = table.errors.retain(status);
        if (status.isFailed()) {
            effects.failed(job.copy());
        }
        write(job, job.status);
    }

    private static int endedAttempts(JobStatus status) {
        return status.deliveries() - (status.hasLease() ? 1 : 0);
    }

    private void write(Job job, JobStatus status) {
        rows.update(job, status);
        replicator.onChanged(job, status);
    }

    /** Removes a job that a worker has done, or has turned into a dead letter. */
    public void complete(Job job, boolean isDone) {
        countEnd(job, isDone);
        noteEnd(job);
        drop(job, isDone ? Removal.DONE : Removal.MOVED);
    }

    private void countEnd(Job job, boolean isDone) {
        GroupQueue queue = table.queueOf(job);
        queue.progressNs = clock.nowNs();
        queue.done += isDone ? 1 : 0;
        queue.deadLetters += isDone || isExpired(job) ? 0 : 1;
        settle(job, isDone);
    }

    /** Keeps a job from the workers while it is on its way to another owner. A running one follows when its lease ends. */
    public void send(Job job) {
        writeIfUnconfirmed(job);
        job.isLeaving = true;
        if (!job.mayRun() && job.state != State.LEAVING) {
            table.rest(job, Transition.SEND);
        }
    }

    /** Takes back a job that the other owner has not taken. */
    public void recall(Job job) {
        job.isLeaving = false;
        if (job.state == State.LEAVING) {
            table.rest(job, Transition.RECALL);
        }
    }

    /** Removes a job that continues on another node. The caller accounts for it. */
    public void transfer(Job job) {
        close(job, Transition.REMOVE);
        replicator.onRemoved(job);
    }

    /** As {@link #transfer}, but leaves its row and its replica to the next processes. */
    public void transferCopy(Job job) {
        leftRows++;
        table.close(job, Transition.REMOVE);
    }

    /** The number of rows whose jobs have left the memory, but which a restart would find. */
    long leftRows() {
        return leftRows + successions.staleRows();
    }

    /** Removes a job, and counts it unless the node of its worker does. */
    public void drop(Job job, Removal reason) {
        if (reason == Removal.DELETED) {
            holdKey(job);
            noteEnd(job);
        }
        if (job.state != State.LEASED) {
            effects.dropped(reason, job.copy());
        }
        settle(job, false);
        transfer(job);
    }

    /** Removes jobs whose successors were admitted, if they have any. The standby gets those first, also before the disk. The caller accounts for the jobs. */
    public void replace(List<Job> replaced, boolean haveSuccessors, Consumer<Durability.Outcome> proceed) {
        Successions.Exchange exchange = successions.begin(replaced);
        replicator.onReplaced(replaced, exchange.added);
        for (Job job : replaced) {
            holdKey(job);
            noteEnd(job);
            settle(job, false);
            table.close(job, Transition.REMOVE);
            replicator.onAdded(new Replica.Replaced(job.id));
        }

        durability.awaitStoredReplicaFirst(() -> successions.write(exchange), outcome -> {
            confirmAll(exchange.added);
            // Without a standby, the replica at a former one is the only second copy.
            if (!haveSuccessors || outcome.replica() != Replicator.Kept.NOWHERE) {
                replaced.forEach(replicator::onRemoved);
            }
            durability.await(Durability.Scope.CHANGES, proceed);
        });
    }

    /** Tells the standby of jobs that were removed before they were loaded. It may have their replicas from an earlier process. */
    public void withdrawReplicas(List<JobId> unloaded) {
        unloaded.forEach(replicator::onWithdrawn);
    }

    /** The handler of a job that an operator removes is not interrupted. */
    private void holdKey(Job job) {
        if (job.isInOrder() && job.state == State.LEASED) {
            table.keyQueues.hold(job.copy(), job.node, clock.nowNs() + job.holdMs * 1_000_000L);
        } else if (job.isInOrder() && job.state == State.DETACHED) {
            table.keyQueues.hold(job.copy(), null, job.dueNs);
        } else if (job.state == State.UNCERTAIN) {
            holdKey(job.copy(), true);
        }
    }

    /** The same for a job that an operator deletes from a table of the disk. */
    public void holdKey(JobCopy job, Table rows) {
        holdKey(job, rows == Table.JOBS && doubts.mayHaveStarted(job));
    }

    /** A lease is recorded only when it has lasted, so the first job of a key may run without one. */
    private void holdKey(JobCopy job, boolean mayRun) {
        if (OrderKey.of(job.message()) == null) {
            return;
        }
        long nowNs = clock.nowNs();
        if (job.status().hasLease()) {
            table.keyQueues.hold(job, null, job.status().inherited(nowNs).atNs());
        } else if (mayRun
                && !job.status().isFailed()
                && job.status().delayMs(nowNs) == 0
                && !table.keyQueues.isOnHold(job)) {
            table.keyQueues.hold(job, null, nowNs + JobStatus.DEFAULT_LEASE_MS * 1_000_000L);
        }
    }

    /** Moves a job to the disk alone. Once that is committed, call {@link #onStowed}. */
    void stow(Job job) {
        JobCopy copy = job.copy();
        stowing.put(job, copy);
        stowingBytes += Job.bytes(copy.message());
        replicator.onStowing(job.isInOrder() ? spill.addOrdered(copy) : spill.add(copy));
        close(job, Transition.SPILL);
        if (job.isInherited) {
            onInheritedSpilled.accept(job.id);
        }
    }

    void onStowed(Job job) {
        stowingBytes -= Job.bytes(stowing.remove(job).message());
        if (get(job.id) == null) {
            replicator.onRemoved(job);
        }
    }

    /** The jobs that are on their way from the memory to the disk, as they were. */
    public Map<Job, JobCopy> stowing() {
        return Collections.unmodifiableMap(stowing);
    }

    long stowingBytes() {
        return stowingBytes;
    }

    private void close(Job job, Transition transition) {
        table.close(job, transition);
        rows.remove(job);
    }

    /** Drops the jobs of a group that are neither running nor failed. */
    public void purge(String group, Removal reason) {
        effects.dropped(reason, group, spill.remove(group));
        dropAll(
                group,
                reason,
                List.of(
                        State.WAITING,
                        State.DELAYED,
                        State.BLOCKED,
                        State.UNCERTAIN,
                        State.UNCONFIRMED,
                        State.LEAVING));
    }

    /** Drops all jobs of a group, and forgets it. */
    public void remove(String group, Removal reason) {
        purge(group, reason);
        effects.dropped(reason, group, spill.remove(Table.FAILED_JOBS, group));
        dropAll(group, reason, List.of(State.LEASED, State.DETACHED, State.FAILED));
        table.changed.remove(table.queues.remove(group));
    }

    private void dropAll(String group, Removal reason, List<State> states) {
        if (queue(group) != null) {
            states.forEach(state -> List.copyOf(queue(group).jobs(state)).forEach(job -> drop(job, reason)));
        }
    }

    /** Reports the outcome of a job to its publisher. */
    public void follow(Job job, Job.Receipt receipt) {
        job.receipt = receipt;
    }

    private static void settle(Job job, boolean isDelivered) {
        if (job.receipt != null) {
            job.receipt.settle(job.receipt.origin(), isDelivered);
            job.receipt = null;
        }
    }

    /** Blocks and unblocks ordered jobs after the last changes. To be called before any job is leased. */
    public void advanceKeys() {
        table.keyQueues.advance(durability);
    }

    /** Writes the leases that have lasted; returns whether others wait for that. */
    public boolean advanceLeases(boolean isDraining) {
        return leaseWrites.advance(isDraining);
    }

    public LoadDoubts doubts() {
        return doubts;
    }

    /** To be called about once a second. */
    public void tick() {
        if (table.expiring > 0) {
            select(job -> job.state != State.LEASED && !job.status.hasLease() && isExpired(job))
                    .forEach(job -> drop(job, Removal.EXPIRED));
        }
        spill.tick();
        doubts.tick();
        ids.tick();
        table.keyQueues.endHolds(clock.nowNs());
        durability.tick();
    }

    /** The standby has acknowledged jobs that were confirmed before it was their standby. */
    public void onRepaired(long jobs) {
        replicator.node().ifPresent(standby -> effects.moved(JobEffects.Move.REPAIRED, peers.name(standby), jobs));
    }

    public void setErrorLimit(long bytes) {
        table.errors.setLimit(bytes);
    }

    /** Adds to the {@link #memory}, or subtracts from it. */
    public void charge(long change) {
        chargedBytes += change;
    }

    /** Shows a visitor the page of spilled jobs after a row. */
    public void visit(RunId run, long afterRow, RowVisitor visitor) {
        spill.visit(run, afterRow, visitor);
    }

    /** The runs that may have spilled jobs of a group in a table. */
    public List<RunId> runs(Table in, String group) {
        return spill.runs(in, group);
    }

    /** Runs an action, perhaps at once, when the other volumes in reach have learned of the removals of spilled jobs so far. */
    public void whenUnspilled(Runnable proceed) {
        spill.listener().whenLearned(proceed);
    }

    /** See {@link SpillListener#watchRemovals}. */
    public BooleanSupplier watchUnspilled() {
        return spill.listener().watchRemovals();
    }

    public Durability durability() {
        return durability;
    }

    public Replicator replicator() {
        return replicator;
    }

    public KeyQueues keyQueues() {
        return table.keyQueues;
    }

    public Horizons horizons() {
        return table.keyQueues.horizons();
    }

    public OwnedIds ids() {
        return ids;
    }

    JobTable table() {
        return table;
    }

    JobRows rows() {
        return rows;
    }

    Spill spill() {
        return spill;
    }

    /** Null for a job that is not in memory. */
    public Job get(JobId id) {
        return table.jobs.get(id);
    }

    /** The jobs in memory, by their serial. */
    public Collection<Job> all() {
        return Collections.unmodifiableCollection(table.jobs.values());
    }

    /** A copy of the jobs in memory that meet a condition. */
    public List<Job> select(Predicate<Job> condition) {
        return table.jobs.values().stream().filter(condition).toList();
    }

    public List<Job> leasedTo(NodeId node) {
        return queues().stream()
                .flatMap(queue -> queue.jobs(State.LEASED).stream())
                .filter(job -> job.node.equals(node))
                .toList();
    }

    /** Null for a group that has had no job here. */
    public GroupQueue queue(String group) {
        return table.queues.get(group);
    }

    public Collection<GroupQueue> queues() {
        return table.queues.values();
    }

    /** The queues that may have something to offer. The dispatch removes those that it has offered. */
    public Set<GroupQueue> changed() {
        return table.changed;
    }

    /** Whether no job is in memory. */
    public boolean isEmpty() {
        return table.jobs.isEmpty();
    }

    /** Whether this node has a job of a group, in any state. */
    public boolean has(String group) {
        return (queue(group) != null && queue(group).bytes > 0)
                || spill.jobs(group) + failed(group) + spill.delayed(group) > 0;
    }

    public boolean isExpired(Job job) {
        return table.expiring > 0
                && job.message.expiresNs() != Envelope.NEVER
                && job.message.expiresNs() - clock.nowNs() <= 0;
    }

    /** The number of failed jobs of a group, in memory and on disk. */
    public long failed(String group) {
        return (queue(group) == null ? 0 : queue(group).failed().size()) + spill.jobs(Table.FAILED_JOBS, group);
    }

    /** The number of jobs that are on disk alone. */
    public long spilled() {
        return spill.jobs();
    }

    /** Those of a group that are not known to be failed or delayed. */
    public long spilled(String group) {
        return spill.jobs(group);
    }

    public long spilled(RunId run) {
        return spill.jobs(run);
    }

    public long spilled(Table in, String group) {
        return spill.jobs(in, group);
    }

    /** The groups with spilled jobs in a table. */
    public List<String> spilledGroups(Table in) {
        return spill.isEmpty()
                ? List.of()
                : spill.runs().stream()
                        .filter(run -> run.table() == in)
                        .map(RunId::group)
                        .distinct()
                        .toList();
    }

    public long lastSerial() {
        return table.serial;
    }

    /** The highest number of a row so far. */
    public long lastRow() {
        return rows.last();
    }

    /** Whether jobs that an earlier process had in memory have yet to be loaded. */
    public boolean isRestoring() {
        return spill.hasFound();
    }

    /** Whether this process has written the row of a job. */
    public boolean hasWritten(Job job) {
        return job.row > rows.lastOfPredecessors();
    }

    /** Whether a job in memory is from another owner. */
    public boolean hasInherited() {
        return table.inheritedBytes > 0;
    }

    /** The size of the jobs in memory. */
    public long bytes() {
        return table.bytes;
    }

    /** The memory of the jobs and of all that belongs to them. */
    public long memory() {
        return table.bytes
                + table.errors.bytes()
                + table.keyQueues.indexBytes()
                + horizons().bytes()
                + ids.table().bytes()
                + stowingBytes
                + chargedBytes;
    }

    /** The size of the jobs of a publisher that has a limit, in memory and on disk. */
    public long bytesOf(String principal) {
        return table.byPrincipal.of(principal) + spill.bytesOf(principal);
    }
}
