package io.nexusd.core.jobs.replication;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.cluster.Standby;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Copy;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the replicas of former standbys current until a new standby has the snapshot. Stale ones would take the room for a handover, and run
 * again after a failover. Does no I/O. Not thread-safe.
 */
final class FormerStandbys {
    /** A note with this serial is no part of the sequence between an owner and its standby. */
    static final long OUT_OF_SEQUENCE = Long.MAX_VALUE;

    private final NotePeers peers;
    private final Standby standby;
    private final Supplier<Replication.Volumes> volumes;
    private final Map<JobId, Replica.Spilled> stowing = new LinkedHashMap<>();
    /** The rows that take the place of removed jobs. A member that has declined for lack of memory can still store them. */
    private final Deque<Replica.Spilled> rows = new ArrayDeque<>();

    private final Deque<JobOutcome> removals = new ArrayDeque<>();

    /** The removals of those jobs. A silent member keeps its replicas instead, because a whole backlog would pile up in its link. */
    private final Deque<JobOutcome> replaced = new ArrayDeque<>();

    FormerStandbys(NotePeers peers, Standby standby, Supplier<Replication.Volumes> volumes) {
        this.peers = peers;
        this.standby = standby;
        this.volumes = volumes;
    }

    void onStowing(Replica.Spilled row) {
        stowing.put(row.job().id(), row);
    }

    boolean isStowing(JobId job) {
        return stowing.containsKey(job);
    }

    /** The rows of the jobs that are leaving the memory. */
    Collection<Replica.Spilled> stowing() {
        return stowing.values();
    }

    void onLoaded(JobId job) {
        stowing.remove(job);
        rows.removeIf(row -> row.job().id().equals(job));
    }

    void onRemoved(JobId job, boolean wasSent) {
        Replica.Spilled row = stowing.isEmpty() ? null : stowing.remove(job);
        if (wasSent && !standby.hasAcknowledged(0)) {
            (row == null ? removals : replaced).add(new JobOutcome(job, Result.DONE));
            if (row != null) {
                rows.add(row);
            }
        }
    }

    /** Has the replicas of moved jobs exchanged, which would run beside their successors. Returns the highest serial of those, or 0. */
    long sendSuccessors(List<Job> moved, List<Job> added) {
        Map<String, List<JobId>> byMessage =
                moved.stream().collect(groupingBy(job -> job.message().messageId(), mapping(job -> job.id, toList())));
        List<Job> successors = added.stream()
                .filter(job ->
                        job.isOpen() && byMessage.containsKey(job.message().messageId()))
                .toList();
        List<JobCopy> replicas = successors.stream().map(Job::replica).toList();
        for (List<JobCopy> page : Parts.of(replicas, Job::noteBytes, Standby.NOTE_BYTES)) {
            List<JobId> earlier = page.stream()
                    .flatMap(job -> byMessage.get(job.message().messageId()).stream())
                    .toList();
            send(
                    Copy.newBuilder()
                            .setJobs(JobCodec.encodeForOwner(page, peers.clock().nowNs()))
                            .addAllReplaced(JobCodec.encodeIds(earlier)),
                    member -> peers.isReachable(member) && peers.has(member, Capability.JOB_LEASES));
        }
        return successors.stream().mapToLong(job -> job.serial).max().orElse(0);
    }

    /** To be called before a standby is chosen, since a snapshot removes replicas too. */
    void sendRows() {
        if (!rows.isEmpty()) {
            List<Replica.Spilled> due = List.copyOf(rows);
            rows.clear();
            Parts.of(due, row -> Job.noteBytes(row.job()), Standby.NOTE_BYTES).forEach(this::sendPage);
        }
    }

    void sendRemovals() {
        sendRemovals(replaced, peers::isReachable);
        sendRemovals(removals, any -> true);
    }

    private void sendRemovals(Deque<JobOutcome> jobs, Predicate<NodeId> takesThem) {
        while (!jobs.isEmpty()) {
            Copy.Builder note = Copy.newBuilder()
                    .addAllOutcomes(JobCodec.encodeOutcomes(
                                    Job.takeForNote(jobs), peers.clock().nowNs())
                            .getOutcomesList());
            send(note, takesThem.and(member -> peers.has(member, Capability.JOB_LEASES)));
        }
    }

    private void sendPage(List<Replica.Spilled> page) {
        Copy.Builder note = Copy.newBuilder().setVolume(volumes.get().ownId());
        send(
                SpilledCopies.encode(page, note, peers.clock().nowNs()),
                member -> peers.isReachable(member)
                        && volumes.get().stores(member)
                        && volumes.get().onSending(member));
    }

    private void send(Copy.Builder note, Predicate<NodeId> takesIt) {
        note.setSerial(OUT_OF_SEQUENCE);
        standby.unreleased()
                .filter(takesIt)
                .forEach(member -> peers.send(member, Note.newBuilder().setCopy(note)));
    }
}
