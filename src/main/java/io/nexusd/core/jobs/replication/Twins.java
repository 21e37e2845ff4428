package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges the jobs that have got two owners, whatever the cause. A node that has inherited a job hands it to the other owner if it has
 * the replica of that one, or if that one has admitted the job and still runs. Does no I/O. Not thread-safe.
 */
final class Twins {
    /** A handover or the end of a partition removes one of the two within this time. */
    private static final long SETTLE_NS = 1_000_000_000L;

    private final NotePeers peers;
    private final JobStore store;
    private final JobDisk disk;
    private final StandbyCopies copies;
    private final JobHandover handover;

    /** Since when each is known, the oldest first. */
    private final Map<JobId, Long> suspects = new LinkedHashMap<>();

    Twins(JobParts parts, StandbyCopies copies, JobHandover handover) {
        peers = parts.peers();
        store = parts.store();
        disk = parts.disk();
        this.copies = copies;
        this.handover = handover;
        store.onInherited(job -> {
            if (rivalOf(job) != null) {
                suspect(job);
            }
        });
    }

    /** The other owner of an inherited job; null if none is known. */
    private NodeId rivalOf(Job job) {
        NodeId owner = copies.ownerOf(job.id);
        return owner == null && !disk.isOn() ? originOf(job) : owner;
    }

    /** Without disks and keys, a job leaves the node that has admitted it only in a drain or for a higher rank. A taker gives back its own. */
    private NodeId originOf(Job job) {
        NodeId origin = NodeId.isValid(job.id.source()) ? new NodeId(job.id.source()) : peers.self();
        return peers.isMember(origin)
                        && !peers.isDraining(origin)
                        && !peers.placement().isBelow(origin)
                        && !origin.equals(job.takenFrom().orElse(null))
                        && !JobOptions.of(job.message().unpack()).isKeyed()
                ? origin
                : null;
    }

    /** A node that has returned from a partition has the jobs that its taker has passed on. */
    void onUp(NodeId member) {
        if (store.hasInherited()) {
            store.select(job -> job.isInherited() && job.id.source().equals(member.value()) && rivalOf(job) != null)
                    .forEach(this::suspect);
        }
    }

    private void suspect(Job job) {
        suspects.putIfAbsent(job.id, peers.clock().nowNs());
    }

    void onReplicas(NodeId owner, List<JobCopy> replicas) {
        if (!store.hasInherited()) {
            return;
        }
        List<Job> certain = new ArrayList<>(0);
        for (JobCopy replica : replicas) {
            Job job = store.get(replica.id());
            if (job != null && hasLostItsWayBack(job, owner)) {
                certain.add(job);
            } else if (job != null && job.isInherited()) {
                suspect(job);
            }
        }
        handover.sendBack(owner, certain);
    }

    /** The node that had taken a job from its origin during a partition has ended, so nobody else gives it back. */
    private boolean hasLostItsWayBack(Job job, NodeId owner) {
        return job.id.source().equals(owner.value())
                && job.takenFrom().filter(taker -> !peers.isMember(taker)).isPresent();
    }

    /** To be called about once a second. */
    void tick() {
        Map<NodeId, List<Job>> byOwner = new LinkedHashMap<>();
        suspects.entrySet().removeIf(suspect -> {
            Job job = store.get(suspect.getKey());
            NodeId owner = job == null ? null : rivalOf(job);
            if (owner == null || job.isLeaving()) {
                return true;
            }
            boolean isDue = peers.clock().nowNs() - suspect.getValue() >= patienceNs(owner)
                    && peers.canStandBy(owner)
                    && job.takenFrom().filter(owner::equals).isEmpty();
            if (isDue) {
                byOwner.computeIfAbsent(owner, first -> new ArrayList<>()).add(job);
            }
            return isDue;
        });
        byOwner.forEach(handover::sendBack);
    }

    /** Two nodes that sent each other the same job would both decline it, so one of them waits longer. */
    private long patienceNs(NodeId owner) {
        return peers.self().compareTo(owner) < 0 ? SETTLE_NS : 3 * SETTLE_NS;
    }

    long bytes() {
        return 2L * HandedJobs.JOB_BYTES * suspects.size();
    }
}
