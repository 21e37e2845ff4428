package io.nexusd.core.jobs.replication;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What an heir remembers of the last jobs of a handover, so that they run once. It recognises a repeated parcel, and tells the standby of a sender
 * that is killed before it has done so itself. Does no I/O. Not thread-safe.
 */
final class HandedJobs {
    /** More than the window of a handover usually holds. */
    private static final int MAX_JOBS = 4096;

    static final int JOB_BYTES = 48;

    /** The most that the window of a handover holds, if they are small. */
    private static final int MAX_TAKEN = 32_768;

    private static final int TAKEN_BYTES = 144;

    private final NotePeers peers;
    private final JobStore store;
    private final StandbyCopies copies;
    private final ReplicaRows rows;
    private final Map<NodeId, Deque<JobId>> bySender = new LinkedHashMap<>();

    /** The last jobs that were taken from each draining node. It sends them again if a reset may have lost the answer. */
    private final Map<NodeId, Set<JobId>> taken = new HashMap<>();

    HandedJobs(JobParts parts, StandbyCopies copies) {
        peers = parts.peers();
        store = parts.store();
        this.copies = copies;
        rows = new ReplicaRows(parts);
    }

    /** Notes a job of a parcel. Returns false if it has come before, and has since ended or left the memory. */
    boolean take(NodeId sender, JobId job) {
        return !peers.isDraining(sender)
                || taken.computeIfAbsent(sender, first -> BoundedMap.newSet(MAX_TAKEN))
                        .add(job)
                || store.get(job) != null;
    }

    /** These jobs of a node never return to it: it drains and they are on disk and standby here, or they have ended. */
    void onKept(NodeId sender, List<JobId> jobs) {
        Deque<JobId> latest = bySender.computeIfAbsent(sender, first -> new ArrayDeque<>());
        latest.addAll(jobs);
        while (latest.size() > MAX_JOBS) {
            latest.remove();
        }
    }

    void onDown(NodeId sender, boolean hasLeft) {
        taken.remove(sender);
        if (hasLeft) {
            bySender.remove(sender);
        }
    }

    /** Names the jobs of the senders that are out of reach, which precedes their takeover. */
    void advance() {
        if (!bySender.isEmpty()) {
            bySender.keySet().stream()
                    .filter(sender -> !peers.isReachable(sender))
                    .toList()
                    .forEach(sender -> announce(peers, sender, bySender.remove(sender)));
        }
    }

    /** Tells the standbys of a node that these of its jobs have another owner. */
    static void announce(NotePeers peers, NodeId former, Collection<JobId> jobs) {
        Wire.Takeovers.Builder note =
                Wire.Takeovers.newBuilder().setDrained(former.value()).addAllHanded(JobCodec.encodeIds(jobs));
        peers.waves()
                .tell(
                        Capability.JOB_LEASES,
                        Wire.Note.newBuilder().setTakeovers(note).build());
    }

    /** Removes the replicas of jobs that an heir has named, or the jobs that they have become. */
    void onAnnounced(NodeId sender, List<JobId> jobs) {
        // One that is in reach may have got them again since.
        if (!peers.isReachable(sender)) {
            copies.twins(sender).takeInherited(jobs).forEach(rows::removeTaken);
        }
        for (JobId id : jobs) {
            copies.remove(sender, id);
            Job job = store.get(id);
            if (job != null
                    && job.takenFrom().equals(Optional.of(sender))
                    && job.state() != Job.State.LEASED
                    && !job.isLeaving()) {
                store.drop(job, Removal.MOVED);
            }
        }
    }

    long bytes() {
        return bytes(bySender, JOB_BYTES) + bytes(taken, TAKEN_BYTES);
    }

    private static long bytes(Map<NodeId, ? extends Collection<JobId>> jobs, long each) {
        return jobs.isEmpty()
                ? 0
                : each * jobs.values().stream().mapToLong(Collection::size).sum();
    }
}
