package io.nexusd.core.jobs.replication;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Succeeded;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Tells owners that return with their disks which jobs were taken over from them. Does no I/O. Not thread-safe. */
final class TakeoverReports {
    /** It is the latest jobs that enter the spill, or have just left it. */
    private static final int NAMED_JOBS = 2048;

    /** The owner remembers few names, and each member answers. */
    private static final int FEW_JOBS = 256;

    private final NotePeers peers;
    private final JobStore store;
    private final JobDisk disk;
    private final Takeovers takeovers;

    /** The answers on which returning owners delete their rows. They wait until the jobs are on a disk again. */
    private final Map<NodeId, Runnable> afterMovingUp = new HashMap<>();

    /** The inherited jobs that have last gone into the spill. No other node can have their only row unless a member has ended since. */
    private final Set<JobId> spilled = BoundedMap.newSet(FEW_JOBS);
    /** The revision of the takeovers that an heir has got. */
    private long passedOn = -1;

    TakeoverReports(JobParts parts, Takeovers takeovers) {
        peers = parts.peers();
        store = parts.store();
        disk = parts.disk();
        this.takeovers = takeovers;
        store.onInheritedSpilled(this::onSpilled);
    }

    void onSpilled(JobId inherited) {
        spilled.add(inherited);
    }

    long bytes() {
        return 2L * HandedJobs.JOB_BYTES * spilled.size();
    }

    /** Answers the question about some ended processes, and returns whether anything was taken from them. */
    boolean answer(NodeId from, Note question, List<NodeId> owners) {
        Succeeded taken = takeovers.takenFrom(owners);
        Succeeded nothing = Succeeded.getDefaultInstance();
        Consumer<Succeeded> answer = stated -> peers.waves()
                .answer(
                        from,
                        question,
                        Note.newBuilder()
                                .setSucceeded(stated.toBuilder()
                                        .setId(question.getReturned().getId())));
        // A node with a disk may have loaded spilled jobs, whatever else it has taken.
        if (taken.equals(nothing)
                && !(disk.isOn()
                        && (store.hasInherited() || !store.ended().all().isEmpty()))) {
            answer.accept(nothing);
        } else if (peers.placement().isAbove(from)) {
            afterMovingUp.put(from, () -> {
                answer.accept(taken);
                sendTakeovers(from);
            });
        } else {
            Succeeded withJobs = taken.toBuilder()
                    .addAllInherited(latestInherited(owners, taken.equals(nothing) ? FEW_JOBS : NAMED_JOBS))
                    .addAllInherited(JobCodec.encodeIds(store.ended().all()))
                    .addAllInherited(spilledOf(owners))
                    .build();
            disk.whenCommitted(failure -> answer.accept(failure.isEmpty() ? withJobs : nothing));
        }
        return !taken.equals(nothing);
    }

    /** Only jobs that this node neither gives back nor drops on such an answer from another one. */
    private List<Wire.Outcome> latestInherited(List<NodeId> owners, int most) {
        List<Job> jobs = store.select(job -> job.isInherited()
                && store.hasWritten(job)
                && !job.isLeaving()
                && job.takenFrom().map(owners::contains).orElse(true));
        return JobCodec.encodeIds(jobs.stream()
                .skip(Math.max(0, jobs.size() - most))
                .map(job -> job.id)
                .toList());
    }

    private List<Wire.Outcome> spilledOf(List<NodeId> owners) {
        List<String> sources = NodeId.values(owners);
        return JobCodec.encodeIds(
                spilled.stream().filter(job -> sources.contains(job.source())).toList());
    }

    /** An owner may have returned meanwhile, and asks again on this note. */
    void announce() {
        peers.members(Capability.VOLUMES).stream()
                .filter(peers.placement()::hasDisk)
                .forEach(member ->
                        peers.send(member, Note.newBuilder().setTakeovers(Wire.Takeovers.getDefaultInstance())));
    }

    void onDown(NodeId owner) {
        afterMovingUp.remove(owner);
        spilled.clear();
    }

    /** Reports takeovers once their jobs are with other nodes. A draining node may be gone when the owners return. */
    void advance() {

        if (!afterMovingUp.isEmpty() && !store.hasInherited()) {
            afterMovingUp.values().forEach(Runnable::run);
            afterMovingUp.clear();
        }
        if (passedOn != takeovers.revision()
                && peers.isDraining(peers.self())
                && store.isEmpty()
                && (!takeovers.isEmpty() || hasOutlivedItsStandby())) {
            // Without a disk among the heirs, the rows of the owners remain the only stored copies.
            Optional<NodeId> heir = peers.standby(node -> peers.has(node, Capability.STORAGE)
                    && (disk.isOn() || !peers.isRanked() || peers.placement().isAbove(node)));
            passedOn = heir.isPresent() ? takeovers.revision() : passedOn;
            heir.ifPresent(this::sendTakeovers);
        }
    }

    private void sendTakeovers(NodeId to) {
        Wire.Takeovers.Builder all = takeovers.all().toBuilder();
        if (hasOutlivedItsStandby()) {
            all.putThroughByOwner(peers.self().value(), store.lastRow());
        }
        peers.send(to, Note.newBuilder().setTakeovers(all));
    }

    /** Whether this node has handed all its rows over without a standby to record that. The last one may return with their replicas. */
    private boolean hasOutlivedItsStandby() {
        return disk.isOn()
                && peers.isDraining(peers.self())
                && store.isEmpty()
                && store.stowing().isEmpty()
                && !store.isRestoring()
                && store.lastSerial() > 0
                && store.replicator().node().isEmpty();
    }
}
