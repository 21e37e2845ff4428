package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.groups.GroupChanges;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The jobs in memory, with their indexes and sizes. Each change of a state passes {@link #move}. Not thread-safe. */
final class JobTable {
    /** In the order of their arrival. */
    final SequencedMap<JobId, Job> jobs = new LinkedHashMap<>();

    final Map<String, GroupQueue> queues = new LinkedHashMap<>();
    /** The queues that may have something to offer. */
    final Set<GroupQueue> changed = new LinkedHashSet<>();

    final ErrorTexts errors;
    final PrincipalBytes byPrincipal = new PrincipalBytes();
    final KeyQueues keyQueues;
    long bytes;
    /** The parts of that which was taken over, which has failed, and which publishers have delayed. */
    long inheritedBytes;

    long failedBytes;
    long scheduledBytes;
    /** The jobs with a lifetime, by its end. */
    final NavigableSet<Job> expiring = new TreeSet<>(Job.FIRST_TO_EXPIRE);

    /** The number of leased jobs. */
    int leased;

    /** The leased jobs, by the node of their worker. */
    final Map<NodeId, Set<Job>> leasedByNode = new LinkedHashMap<>();

    /** The uncertain jobs, without those that are known to wait for the claims of workers. */
    final Set<Job> unresolved = new LinkedHashSet<>();

    /** The number of uncertain jobs that another owner may have admitted too. */
    int uncertainTwins;

    /** Gets each tracked job that has moved. */
    Consumer<Job> onTrackedMoved = job -> {};

    private final NotePeers peers;
    private final GroupChanges changes;
    private final DiskBacklog backlog;
    long serial;

    JobTable(NotePeers peers, GroupTable groups, DiskBacklog backlog, JobDisk disk) {
        this.peers = peers;
        this.backlog = backlog;
        errors = new ErrorTexts(disk::isOn);
        changes = groups.changes();
        keyQueues = new KeyQueues(groups, this, backlog);
    }

    /** Adds a job that is {@link State#NEW}. */
    Job add(JobCopy copy, OwnedSegment owned, int slot, boolean isInherited) {
        Job job = new Job(copy, ++serial, owned, slot);
        owned.put(slot, job);
        job.revision = owned.segment.revision(slot);
        job.isInherited = isInherited;
        job.status = errors.retain(job.status.inherited(peers.clock().nowNs()));
        jobs.put(job.id, job);
        queues.computeIfAbsent(
                copy.group(),
                group -> new GroupQueue(group, peers.clock().nowNs(), change -> scheduledBytes += change));
        count(job, 1);
        backlog.askAgainAbout(copy.group());
        if (job.message.expiresNs() != Envelope.NEVER) {
            expiring.add(job);
        }
        return job;
    }

    void close(Job job, Transition transition) {
        move(job, transition, State.CLOSED, null, 0);
        jobs.remove(job.id);
        job.owned.put(job.slot, null);
        count(job, -1);
        expiring.remove(job);
        errors.release(job.status);
        job.message = null;
    }

    private void count(Job job, int sign) {
        long size = (long) sign * Job.bytes(job.message);
        bytes += size;
        byPrincipal.add(job.principal, size);
        inheritedBytes += job.isInherited ? size : 0;
        queueOf(job).bytes += size;
    }

    /** The jobs whose lifetime has ended. */
    List<Job> expired() {
        List<Job> expired = new ArrayList<>();
        for (Job job : expiring) {
            if (job.message.expiresNs() - nowNs() > 0) {
                break;
            }
            expired.add(job);
        }
        return expired;
    }

    GroupQueue queueOf(Job job) {
        return queues.get(job.id.group());
    }

    /** Gives a job the state in which it rests, as its status says. */
    void rest(Job job, Transition transition) {
        State state =
                switch (job.status.phase()) {
                    case READY -> State.WAITING;
                    case DELAYED -> job.status.hasLease() ? State.DETACHED : State.DELAYED;
                    case FAILED -> State.FAILED;
                };
        move(job, transition, state, null, job.status.atNs());
    }

    /** Changes the state of a job. Its key blocks a job that would be offered out of turn. */
    void move(Job job, Transition transition, State wanted, NodeId node, long dueNs) {
        if (!transition.allows(job.state, wanted)) {
            throw new IllegalStateException(
                    transition + " does not lead from " + job.state + " to " + wanted + ": " + job.id);
        }
        GroupQueue queue = queueOf(job);
        if ((job.state == State.FAILED) != (wanted == State.FAILED)) {
            long change = wanted == State.FAILED ? Job.bytes(job.message) : -Job.bytes(job.message);
            failedBytes += change;
            queue.failedBytes += change;
        }
        changes.add(queue.group);
        State state = job.order == null || transition == Transition.WAKE ? wanted : keyQueues.admit(job, wanted);
        removeFromIndexes(job);
        queue.move(job, state, node, dueNs);
        addToIndexes(job);
        if (wanted != State.CLOSED) {
            changed.add(queue);
        }
        if (job.isTracked) {
            onTrackedMoved.accept(job);
        }
    }

    private void addToIndexes(Job job) {
        if (job.state == State.LEASED) {
            leased++;
            leasedByNode
                    .computeIfAbsent(job.node, first -> new LinkedHashSet<>())
                    .add(job);
        } else if (job.state == State.UNCERTAIN) {
            unresolved.add(job);
            uncertainTwins += job.mayHaveTwin ? 1 : 0;
        }
    }

    private void removeFromIndexes(Job job) {
        if (job.state == State.LEASED) {
            leased--;
            leasedByNode.computeIfPresent(job.node, (node, all) -> all.remove(job) && all.isEmpty() ? null : all);
        } else if (job.state == State.UNCERTAIN) {
            unresolved.remove(job);
            uncertainTwins -= job.mayHaveTwin ? 1 : 0;
        }
    }

    long nowNs() {
        return peers.clock().nowNs();
    }
}
