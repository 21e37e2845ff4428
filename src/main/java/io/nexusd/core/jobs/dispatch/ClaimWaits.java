package io.nexusd.core.jobs.dispatch;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The time that workers get to claim uncertain jobs. An owner records a lease only when it has lasted, so after the end of both the owner and the
 * worker's node, the worker alone knows of it. Does no I/O. Not thread-safe.
 */
public final class ClaimWaits {
    /** A machine that has rebooted resets a connection only at the next ping, which clients send every five seconds. */
    private static final long RETURN_NS = Attempts.CLAIM_MS * 1_000_000L;

    /** From the return of a worker until its claims have reached each owner. */
    private static final long CLAIM_NS = 1_000_000_000L;

    private static final int ID_BYTES = 48;

    private final NotePeers peers;
    private final GroupTable groups;
    private final Map<String, Long> untilNsByGroup = new HashMap<>();

    /** No wait of a group ends before this time. The groups of a member share their time, so few steps visit them. */
    private long firstEndNs;

    /** The uncertain jobs whose workers repeat a rejection while others may still claim them. */
    private final Set<JobId> claimed = new HashSet<>();

    /** The workers at the end of the last process, while ordered jobs wait for them; otherwise 0. */
    private int formerWorkers;

    private long orderedUntilNs;

    ClaimWaits(NotePeers peers, GroupTable groups) {
        this.peers = peers;
        this.groups = groups;
    }

    /** A member may have ended. Its workers notice a silent connection only after this node does. */
    public void onLost(NodeId member) {
        if (!peers.isDraining(member) || peers.isRefused(member)) {
            long untilNs = peers.refusedNs(member).orElse(peers.clock().nowNs()) + RETURN_NS;
            groups.all().stream()
                    .filter(group -> group.workersOn(member) > 0)
                    .forEach(group -> await(group.key, untilNs));
        }
    }

    /** The last process of this data directory has ended with workers. Unless they return, a key waits for a whole lease. */
    public void onRestart(int workers) {
        if (workers > 0) {
            long nowNs = peers.clock().nowNs();
            groups.all().forEach(group -> await(group.key, nowNs + RETURN_NS));
            formerWorkers = workers;
            orderedUntilNs = nowNs + JobStatus.DEFAULT_LEASE_MS * 1_000_000L;
        }
    }

    private void await(String group, long untilNs) {
        firstEndNs = untilNsByGroup.isEmpty() ? untilNs : Math.min(firstEndNs, untilNs);
        untilNsByGroup.merge(group, untilNs, Math::max);
    }

    /** The workers for which a restart would have to wait. */
    public int workers() {
        return Math.max(formerWorkers, groups.workers());
    }

    /** Returns whether a wait has ended. */
    boolean expire() {
        if (isEmpty()) {
            return false;
        }
        long nowNs = peers.clock().nowNs();
        boolean isOver = formerWorkers > 0 && orderedUntilNs - nowNs <= 0;
        if (isOver) {
            formerWorkers = 0;
        } else if (formerWorkers > 0 && groups.workers() >= formerWorkers) {
            orderedUntilNs = Math.min(orderedUntilNs, nowNs + CLAIM_NS);
        }
        if (!untilNsByGroup.isEmpty() && firstEndNs - nowNs <= 0) {
            isOver |= untilNsByGroup.values().removeIf(untilNs -> untilNs - nowNs <= 0);
            firstEndNs = untilNsByGroup.values().stream().reduce(Math::min).orElse(nowNs);
        }
        if (isOver) {
            claimed.removeIf(job -> !awaits(job.group()));
        }
        return isOver;
    }

    void onRejection(Job job) {
        if (job.state() == Job.State.UNCERTAIN && awaits(job.id.group())) {
            claimed.add(job.id);
        }
    }

    /** The status of a job whose worker has returned it. After a repeated rejection it waits, since another worker may have got it since. */
    JobStatus deferred(Job job, JobStatus status) {
        if (claimed.isEmpty() || !claimed.remove(job.id) || status.deliveries() == 0) {
            return status;
        }
        long nowNs = peers.clock().nowNs();
        long waitMs = (untilNsByGroup.get(job.id.group()) - nowNs) / 1_000_000;
        return waitMs > status.delayMs(nowNs)
                ? JobStatus.due(status.deliveries(), waitMs, status.error(), nowNs)
                : status;
    }

    long bytes() {
        return (long) ID_BYTES * claimed.size();
    }

    boolean awaits(String group) {
        return untilNsByGroup.containsKey(group);
    }

    boolean holds(Job job) {
        return (awaits(job.id.group()) || (formerWorkers > 0 && job.isInOrder()))
                && job.status().delayMs(peers.clock().nowNs()) == 0;
    }

    boolean isEmpty() {
        return untilNsByGroup.isEmpty() && formerWorkers == 0;
    }
}
