package io.nexusd.core.jobs;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.Job.State;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.JobId;
import io.nexusd.model.note.JobNote.Outcome;
import io.nexusd.model.note.JobNote.Result;
import io.nexusd.telemetry.Meters.Dropped;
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
    private static final long MAX_DELAY_MS = 10L * 365 * 24 * 3600 * 1000;

    private final NodeId self;
    private final MeshClock clock;
    private final GroupTable groups;
    private final JobEffects effects;
    private final Replication replication;
    private final JobRows rows;
    private final Spill spill;
    private final Takeovers takeovers;

    /** In the order of their arrival, on which a standby without room relies. */
    private final Map<JobId, Job> jobs = new LinkedHashMap<>();

    private final Map<String, GroupQueue> queues = new LinkedHashMap<>();
    /** The queues that may have something to offer. */
    private final Set<GroupQueue> changed = new LinkedHashSet<>();

    private long bytes;
    private long inheritedBytes;
    private int expiring;

    Backlog(NotePeers peers, GroupTable groups, JobEffects effects, JobDisk disk) {
        this.self = peers.self();
        this.clock = peers.clock();
        this.groups = groups;
        this.effects = effects;
        rows = new JobRows(disk);
        spill = new Spill(disk, rows, effects, (job, row) -> insert(job, State.WAITING, row));
        takeovers = new Takeovers(disk);
        replication = new Replication(peers, jobs.values(), rows, () -> spill.hasFound() ? 0 : rows.last());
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

    /** The part of the {@link #bytes} that was published on other nodes. */
    long inheritedBytes() {
        return inheritedBytes;
    }

    /** Adds a job that this node does not own yet. */
    Job add(JobCopy copy, State state) {
        effects.entered(1);
        return insert(copy, state, 0);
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
        if (row == 0) {
            rows.store(job);
        }
        jobs.put(job.id, job);
        queues.computeIfAbsent(copy.group(), group -> new GroupQueue(group, clock.nowNs()));
        count(job, 1);
        move(job, state, null, 0);
        replication.onAdded(job);
        return job;
    }

    private void count(Job job, int sign) {
        long size = (long) sign * Job.bytes(job.message);
        bytes += size;
        inheritedBytes += job.id.source().equals(self.value()) ? 0 : size;
        queues.get(job.id.group()).bytes += size;
        expiring += job.message.expiresNs() == Envelope.NEVER ? 0 : sign;
    }

    void move(Job job, State state, NodeId node, long dueNs) {
        GroupQueue queue = queues.get(job.id.group());
        queue.move(job, job.isLeaving && state != State.LEASED ? State.HELD : state, node, dueNs);
        changed.add(queue);
    }

    /** Keeps a job from the workers while it is on its way to another owner, or ends that. */
    void setLeaving(Job job, boolean isLeaving) {
        job.isLeaving = isLeaving;
        if (job.state == State.WAITING
                || job.state == State.DELAYED
                || job.state == State.AVOIDING
                || job.state == State.HELD) {
            move(job, State.WAITING, null, 0);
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

    /** Applies what a node reports. Returns whether a job came back from a session of this node, so that it stays in the ledger. */
    boolean onOutcome(NodeId from, Outcome outcome) {
        Job job = jobs.get(outcome.job());
        if (job == null) {
            return false;
        }
        GroupQueue queue = queues.get(job.id.group());
        switch (outcome.result()) {
            case RUNNING -> {
                if (job.state != State.LEASED) {
                    effects.superseded();
                    move(job, State.LEASED, from, 0);
                }
            }
            case DONE, GIVEN_UP -> {
                queue.progressNs = clock.nowNs();
                queue.deadLetters += outcome.result() == Result.GIVEN_UP && !isExpired(job) ? 1 : 0;
                settle(job, self, outcome.result() == Result.DONE);
                drop(job, Dropped.SUPERSEDED);
            }
            case RETURNED -> {
                if (job.state == State.LEASED && job.node.equals(from)) {
                    boolean wasInSession = job.isInSession;
                    takeBack(job, outcome.deliveries(), outcome.delayMs());
                    return wasInSession;
                }
            }
        }
        return false;
    }

    /** Ends the lease of a job that was not done. */
    void takeBack(Job job, int deliveries, long delayMs) {
        if (!job.isInSession) {
            effects.entered(1);
        }
        job.isInSession = false;
        NodeId avoided = null;
        if (deliveries > job.deliveries) {
            job.deliveries = deliveries;
            queues.get(job.id.group()).redelivered++;
            replication.onChanged(job, new Outcome(job.id, Result.RETURNED, deliveries, 0));
            GroupTable.Group group = groups.get(job.id.group());
            avoided = group != null && group.workers > 1 && group.workersOn(job.node) == 1 ? job.node : null;
        } else if (job.isLeaseCopied) {
            replication.onChanged(job, new Outcome(job.id, Result.RETURNED, job.deliveries, 0));
        }
        job.isLeaseCopied = false;
        move(
                job,
                delayMs <= 0 && avoided == null ? State.WAITING : State.DELAYED,
                avoided,
                clock.nowNs() + Math.min(MAX_DELAY_MS, delayMs) * 1_000_000);
    }

    /** The jobs that are leased to a node. */
    List<Job> leasedTo(NodeId node) {
        return queues.values().stream()
                .flatMap(queue -> queue.jobs(State.LEASED).stream())
                .filter(job -> job.node.equals(node))
                .toList();
    }

    /** Removes a job, and counts it unless the node of its worker does. */
    void drop(Job job, Dropped reason) {
        if (job.state != State.LEASED) {
            effects.dropped(reason, job.copy());
        }
        settle(job, self, false);
        close(job);
    }

    /** Removes a job for which the caller accounts. */
    void close(Job job) {
        jobs.remove(job.id);
        rows.remove(job);
        count(job, -1);
        queues.get(job.id.group()).move(job, State.CLOSED, null, 0);
        replication.onChanged(job, new Outcome(job.id, Result.DONE));
        job.message = null;
    }

    private void settle(Job job, NodeId node, boolean isDelivered) {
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
            select(job -> job.state != State.LEASED && isExpired(job)).forEach(job -> drop(job, Dropped.EXPIRED));
        }
    }

    /** Drops the jobs of a group that no worker has. */
    void purge(String group, Dropped reason) {
        effects.dropped(reason, group, spill.remove(group));
        GroupQueue queue = queues.get(group);
        if (queue != null) {
            Stream.of(State.WAITING, State.DELAYED, State.UNCERTAIN, State.HELD)
                    .forEach(state -> List.copyOf(queue.jobs(state)).forEach(job -> drop(job, reason)));
        }
    }

    /** Drops all jobs of a group, and forgets it. */
    void remove(String group, Dropped reason) {
        purge(group, reason);
        if (queues.containsKey(group)) {
            List.copyOf(queues.get(group).jobs(State.LEASED)).forEach(job -> drop(job, reason));
            changed.remove(queues.remove(group));
        }
    }
}
