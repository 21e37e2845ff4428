package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.Job.State;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The jobs that this node owns, from their publish until a worker has done them. Only the owner reassigns a job. Does no I/O. Not thread-safe. */
final class Backlog {

    private final NodeId self;
    private final MeshClock clock;

    private final JobEffects effects;
    private final Replication replication;
    private final JobRows rows;
    private final Spill spill;
    private final Takeovers takeovers;
    private final KeyQueues keyQueues;
    private final OwnedIds ids;
    private final ErrorTexts errors = new ErrorTexts();
    private final PrincipalBytes byPrincipal = new PrincipalBytes();

    /** In the order of their arrival, on which a standby without room relies. */
    private final Map<JobId, Job> jobs = new LinkedHashMap<>();

    private final Map<String, GroupQueue> queues = new LinkedHashMap<>();
    /** The queues that may have something to offer. */
    private final Set<GroupQueue> changed = new LinkedHashSet<>();

    private long bytes;
    private long inheritedBytes;
    private long failedBytes;
    private long scheduledBytes;
    private long chargedBytes;
    private int expiring;

    Backlog(NotePeers peers, GroupTable groups, JobEffects effects, JobDisk disk) {
        this.self = peers.self();
        this.clock = peers.clock();

        this.effects = effects;
        rows = new JobRows(disk, clock);
        spill = new Spill(disk, rows, effects, (job, row) -> insert(job, State.WAITING, row));
        takeovers = new Takeovers(disk);
        IdTable idTable = new IdTable();
        replication = new Replication(peers, jobs.values(), idTable, rows, () -> spill.hasFound() ? 0 : rows.last());
        ids = new OwnedIds(clock, idTable, replication, disk);
        keyQueues = new KeyQueues(groups, this, disk);
    }

    KeyQueues keyQueues() {
        return keyQueues;
    }

    OwnedIds ids() {
        return ids;
    }

    JobRows rows() {
        return rows;
    }

    Spill spill() {
        return spill;
    }

    Takeovers takeovers() {
        return takeovers;
    }

    Replication replication() {
        return replication;
    }

    /** Null for a group that has had no job here. */
    GroupQueue queue(String group) {
        return queues.get(group);
    }

    Collection<GroupQueue> queues() {
        return queues.values();
    }

    Set<GroupQueue> changed() {
        return changed;
    }

    /** Null for a job that this node does not own. */
    Job get(JobId id) {
        return jobs.get(id);
    }

    /** A copy of the jobs that meet a condition. */
    List<Job> select(Predicate<Job> condition) {
        return jobs.values().stream().filter(condition).toList();
    }

    boolean isEmpty() {
        return jobs.isEmpty();
    }

    long bytes() {
        return bytes;
    }

    /** The memory of the jobs and of all that belongs to them. */
    long memory() {
        return bytes + errors.bytes() + keyQueues.indexBytes() + ids.table().bytes() + chargedBytes;
    }

    /** Adds to the {@link #memory}, or subtracts from it. */
    void charge(long change) {
        chargedBytes += change;
    }

    /** The part of the {@link #bytes} that is delayed at the request of publishers. */
    long scheduledBytes() {
        return scheduledBytes;
    }

    /** The part of the {@link #bytes} that failed jobs have. */
    long failedBytes() {
        return failedBytes;
    }

    /** The size of the jobs of a publisher that has a limit, in memory and on disk. */
    long bytesOf(String principal) {
        return byPrincipal.of(principal) + spill.bytesOf(principal);
    }

    ErrorTexts errors() {
        return errors;
    }

    /** The number of failed jobs of a group, in memory and on disk. */
    long failed(String group) {
        GroupQueue queue = queues.get(group);
        return (queue == null ? 0 : queue.failed().size()) + spill.jobs(Table.FAILED_JOBS, group);
    }

    /** Whether this node has a job of a group, in any state. */
    boolean has(String group) {
        GroupQueue queue = queues.get(group);
        return (queue != null && queue.bytes > 0) || spill.jobs(group) + failed(group) + spill.delayed(group) > 0;
    }

    /** The part of the {@link #bytes} that was published on other nodes. */
    long inheritedBytes() {
        return inheritedBytes;
    }

    /** Adds a job that this node does not own yet. Its status may overrule {@link State#WAITING}. */
    Job add(JobCopy copy, State state) {
        effects.entered(1);
        return insert(copy, state, 0);
    }

    /** Adds a held job whose row has a number, which the standby learns, but is written by the caller. */
    Job addUnwritten(JobCopy copy) {
        effects.entered(1);
        return insert(copy, State.HELD, rows.reserve());
    }

    /** Adds a job whose row a visitor is about to remove. */
    void addSpilled(JobCopy copy) {
        insert(copy, State.WAITING, 0);
    }

    /** Adds a job that is in the ledger already. It gets a row unless it has one. */
    private Job insert(JobCopy copy, State state, long row) {
        Job known = jobs.get(copy.id());
        if (known != null) {
            // It was on disk only, and has also been taken over from a node that had got it earlier.
            effects.superseded();
            rows.remove(copy.group(), row);
            return known;
        }
        Job job = new Job(copy);
        job.row = row;
        job.status = errors.retain(job.status);
        if (row == 0) {
            rows.store(job);
        }
        jobs.put(job.id, job);
        queues.computeIfAbsent(
                copy.group(), group -> new GroupQueue(group, clock.nowNs(), change -> scheduledBytes += change));
        count(job, 1);
        if (state == State.WAITING || job.status.isFailed()) {
            release(job);
        } else {
            move(job, state, null, 0);
        }
        replication.onAdded(job);
        return job;
    }

    private void count(Job job, int sign) {
        long size = (long) sign * Job.bytes(job.message);
        bytes += size;
        byPrincipal.add(job.principal, size);
        inheritedBytes += job.id.source().equals(self.value()) ? 0 : size;
        queues.get(job.id.group()).bytes += size;
        expiring += job.message.expiresNs() == Envelope.NEVER ? 0 : sign;
    }

    void move(Job job, State state, NodeId node, long dueNs) {
        GroupQueue queue = queues.get(job.id.group());
        setState(queue, job, job.isLeaving && state != State.LEASED ? State.HELD : state, node, dueNs);
        changed.add(queue);
    }

    private void setState(GroupQueue queue, Job job, State state, NodeId node, long dueNs) {
        if ((job.state == State.FAILED) != (state == State.FAILED)) {
            long change = state == State.FAILED ? Job.bytes(job.message) : -Job.bytes(job.message);
            failedBytes += change;
            queue.failedBytes += change;
        }
        queue.move(job, job.order == null ? state : keyQueues.admit(job, state), node, dueNs);
    }

    /** Makes a job waiting, delayed or failed, as its status says. */
    void release(Job job) {
        State state =
                switch (job.status.phase()) {
                    case READY -> State.WAITING;
                    case DELAYED -> State.DELAYED;
                    case FAILED -> State.FAILED;
                };
        move(job, state, null, job.status.atNs());
    }

    /** Changes the status of a job here, on its standby and on disk. */
    void setStatus(Job job, JobStatus status) {
        errors.release(job.status);
        job.status = errors.retain(status);
        replication.onChanged(job, job.status);
    }

    /** Keeps a job from the workers while it is on its way to another owner, or ends that. */
    void setLeaving(Job job, boolean isLeaving) {
        job.isLeaving = isLeaving;
        if (job.state == State.WAITING
                || job.state == State.DELAYED
                || job.state == State.AVOIDING
                || job.state == State.FAILED
                || job.state == State.BLOCKED
                || job.state == State.HELD) {
            release(job);
        }
    }

    /** Leases a job. Its publisher learns of a lease on another node at once, as it does for other messages. */
    void lease(Job job, NodeId node) {
        move(job, State.LEASED, node, 0);
        job.isInSession = node.equals(self);
        if (job.isInSession) {
            replication.onLeasedHere(job);
        } else {
            settle(job, node, true);
        }
    }

    /** The jobs that are leased to a node. */
    List<Job> leasedTo(NodeId node) {
        return queues.values().stream()
                .flatMap(queue -> queue.jobs(State.LEASED).stream())
                .filter(job -> job.node.equals(node))
                .toList();
    }

    /** Removes a job, and counts it unless the node of its worker does. */
    void drop(Job job, Removal reason) {
        if (job.state != State.LEASED) {
            effects.dropped(reason, job.copy());
        }
        settle(job, self, false);
        close(job);
    }

    /** Removes a job that continues elsewhere. The caller accounts for it. */
    void close(Job job) {
        detach(job);
        replication.discard(job);
    }

    /** Moves a job to the disk alone. The caller tells the standby once that is committed. */
    void stow(Job job) {
        spill.add(job.copy());
        detach(job);
    }

    /** As {@link #close}, but the standby keeps its copy until the caller has it discarded. */
    void detach(Job job) {
        jobs.remove(job.id);
        rows.remove(job);
        count(job, -1);
        setState(queues.get(job.id.group()), job, State.CLOSED, null, 0);
        errors.release(job.status);
        job.message = null;
    }

    /** Tells a publisher that waits for the outcome. */
    void settle(Job job, NodeId node, boolean isDelivered) {
        if (job.receipt != 0) {
            effects.settled(job.receipt, node, isDelivered);
            job.receipt = 0;
        }
    }

    boolean isExpired(Job job) {
        return expiring > 0
                && job.message.expiresNs() != Envelope.NEVER
                && job.message.expiresNs() - clock.nowNs() <= 0;
    }

    void removeExpired() {
        if (expiring > 0) {
            select(job -> job.state != State.LEASED && isExpired(job)).forEach(job -> drop(job, Removal.EXPIRED));
        }
    }

    /** Drops the jobs of a group that are neither running nor failed. */
    void purge(String group, Removal reason) {
        effects.dropped(reason, group, spill.remove(group));
        GroupQueue queue = queues.get(group);
        if (queue != null) {
            Stream.of(State.WAITING, State.DELAYED, State.BLOCKED, State.UNCERTAIN, State.HELD)
                    .forEach(state -> List.copyOf(queue.jobs(state)).forEach(job -> drop(job, reason)));
        }
    }

    /** Drops all jobs of a group, and forgets it. */
    void remove(String group, Removal reason) {
        purge(group, reason);
        effects.dropped(reason, group, spill.remove(Table.FAILED_JOBS, group));
        if (queues.containsKey(group)) {
            List.copyOf(queues.get(group).jobs(State.LEASED)).forEach(job -> drop(job, reason));
            List.copyOf(queues.get(group).failed()).forEach(job -> drop(job, reason));
            changed.remove(queues.remove(group));
        }
    }
}
