package io.nexusd.core.jobs.compat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobEffects.Move;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.KeyParcel;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Stands by for owners of older releases, and takes their jobs when they drain or die. No job goes the other way. Does no I/O. Not thread-safe. */
final class OlderOwners {
    private final JobParts parts;
    private final NotePeers peers;
    private final JobStore store;
    private final JobDisk disk;
    private final JobEffects effects;
    private final Arrivals arrivals;
    private final Takeovers takeovers;
    private final OlderVolumes volumes;
    private final Map<NodeId, StandbyCopies> byOwner = new LinkedHashMap<>();
    private long roomBytes = Long.MAX_VALUE;
    private long reserveBytes;

    OlderOwners(JobParts parts, Arrivals arrivals, Takeovers takeovers, OlderVolumes volumes) {
        this.parts = parts;
        this.volumes = volumes;
        peers = parts.peers();
        store = parts.store();
        disk = parts.disk();
        effects = parts.effects();
        this.arrivals = arrivals;
        this.takeovers = takeovers;
    }

    void setRoom(long bytes, long reserve) {
        roomBytes = bytes;
        reserveBytes = reserve;
    }

    /** A node up to release 0.4 takes a sidecar for a member like any other. */
    private boolean isSidecarOfServers() {
        return peers.placement().isSidecar(peers.self()) && peers.placement().isOutranked();
    }

    void onCopy(NodeId owner, Wire.Copy note, List<JobCopy> jobs) {
        if (!peers.isMember(owner)) {
            return;
        }
        Wire.Verdict.Builder verdict = Wire.Verdict.newBuilder().setSerial(note.getSerial());
        if (isSidecarOfServers()) {
            answerCopy(owner, verdict);
            return;
        }
        StandbyCopies copies = byOwner.computeIfAbsent(owner, first -> new StandbyCopies());
        verdict.setAccepted(copies.apply(note, jobs, roomBytes, peers.clock().nowNs()));
        if (note.getVolume().isEmpty()) {
            answerCopy(owner, verdict);
            return;
        }
        boolean isWritten = write(owner, note, copies, verdict.getAccepted());
        if (verdict.getAccepted() && note.getReceipt() != 0) {
            answerCopy(owner, Wire.Verdict.newBuilder().setReceipt(note.getReceipt()));
        }
        disk.whenCommitted(failure -> answerCopy(owner, verdict.setStored(isWritten && failure.isEmpty())));
    }

    /** Returns whether all jobs of a note have rows. With {@code jobs.min-copies} 2, an owner spills only beside a standby that stores them. */
    private boolean write(NodeId owner, Wire.Copy note, StandbyCopies copies, boolean isAccepted) {
        if (!volumes.keepReplicas(owner, note.getVolume())) {
            return false;
        }
        if (copies.stored == null) {
            copies.stored = new StoredCopies(parts, owner, note.getVolume());
        }
        boolean isWritten = copies.stored.complete(copies) && isAccepted && disk.takesReplicas();
        List<JobCopy> spilled = JobCodec.decode(note.getSpilled(), peers.clock().nowNs());
        for (int i = 0; i < spilled.size(); i++) {
            // A row that takes the place of a copy is written in any case.
            if (isWritten || copies.jobs.containsKey(spilled.get(i).id())) {
                copies.stored.putSpilled(
                        Table.withId(note.getSpilledTables(i)).orElseThrow(), note.getSpilledRows(i), spilled.get(i));
            }
        }
        return isWritten;
    }

    private void answerCopy(NodeId owner, Wire.Verdict.Builder verdict) {
        peers.send(owner, Note.newBuilder().setCopied(verdict));
    }

    void onDiscard(NodeId owner) {
        Optional.ofNullable(byOwner.remove(owner)).ifPresent(StandbyCopies::deleteRows);
    }

    void onTakeovers(Wire.Takeovers note) {
        note.getThroughByOwnerMap().forEach(takeovers::add);
        StandbyCopies copies = note.getDrained().isEmpty() ? null : byOwner.get(new NodeId(note.getDrained()));
        if (copies != null
                && copies.serial > 0
                && copies.serial < note.getReplicatedThrough()
                && (note.getStored() || copies.stored == null)) {
            // Another standby has all jobs of that owner.
            onDiscard(new NodeId(note.getDrained()));
        } else if (copies != null) {
            JobCodec.decodeIds(note.getHandedList()).forEach(copies::remove);
        }
    }

    /** Becomes the owner of the copies of a node, if it has any. */
    void takeOver(NodeId owner) {
        StandbyCopies copies = byOwner.remove(owner);
        if (copies != null) {
            copies.jobs.values().forEach(job -> arrivals.add(job, true));
            arrivals.addIds(copies.ids);
            copies.takeovers.forEach(takeovers::add);
            takeovers.add(owner.value(), copies.storedThrough);
            effects.moved(Move.TAKEN_OVER, peers.name(owner), copies.jobs.size());
            store.durability().awaitSuccess(copies::deleteRows);
        }
    }

    /** This node will not be there when the owners that are out of reach count as dead. */
    void takeOverSilent() {
        owners(copies -> true).stream()
                .filter(owner -> !peers.isReachable(owner))
                .forEach(this::takeOver);
    }

    /** A node of release 0.2 hands all its jobs to its standby. */
    void onTakeOver(NodeId owner, long serial) {
        boolean isTaken =
                !peers.isDraining(peers.self()) && byOwner.containsKey(owner) && byOwner.get(owner).serial == serial;
        if (isTaken) {
            takeOver(owner);
        }
        whenKept(isTaken, isKept -> answer(owner, serial, isKept));
    }

    void onHanded(NodeId owner, Wire.Handed parcel, List<JobCopy> jobs) {
        if (parcel.getDraining()) {
            peers.onDraining(owner);
        }
        boolean mayTurnToSidecar =
                peers.placement().isAbove(owner) || (peers.placement().statesRank(owner) && peers.isDraining(owner));
        boolean isTaken = !peers.isDraining(peers.self())
                && !parcel.getSurplus()
                && (mayTurnToSidecar || !isSidecarOfServers())
                && (parcel.getLastResort() || !disk.isRefusing())
                && take(owner, jobs, parcel.getMayRun(), parcel.getToDisk());
        whenKept(isTaken, isKept -> answer(owner, parcel.getSerial(), isKept || (isTaken && parcel.getLastResort())));
    }

    /** Takes ids and ordered jobs as the holder of their group. The reply is whether they are kept. */
    void onKeys(NodeId owner, KeyParcel parcel, List<JobCopy> jobs, Consumer<Boolean> reply) {
        boolean isTaken = !disk.isFailing() && take(owner, jobs, parcel.getMayRun(), parcel.getToDisk());
        if (isTaken) {
            for (int i = 0; i < Math.min(jobs.size(), parcel.getHoldMsCount()); i++) {
                Job job = store.get(jobs.get(i).id());
                if (job != null && job.state() == Job.State.UNCERTAIN) {
                    store.setHold(job, parcel.getHoldMs(i));
                }
            }
            arrivals.addIds(
                    parcel.getIds().getGroup(),
                    IdTable.decode(parcel.getIds(), 0, peers.clock().nowNs()));
        }
        whenKept(isTaken, reply);
    }

    private boolean take(NodeId owner, List<JobCopy> jobs, boolean mayRun, boolean needsDisk) {
        StandbyCopies copies = byOwner.getOrDefault(owner, new StandbyCopies());
        long bytes = disk.isOn()
                ? 0
                : jobs.stream()
                        .filter(job -> !copies.jobs.containsKey(job.id()))
                        .mapToLong(Job::noteBytes)
                        .sum();
        if (!peers.isMember(owner) || (needsDisk && !disk.isOn()) || (bytes > 0 && bytes - reserveBytes > roomBytes)) {
            return false;
        }
        for (JobCopy job : jobs) {
            copies.remove(job.id());
            arrivals.add(job, mayRun);
        }
        effects.moved(Move.RECEIVED, peers.name(owner), jobs.size());
        return true;
    }

    private void whenKept(boolean isTaken, Consumer<Boolean> reply) {
        if (isTaken) {
            store.durability().await(Durability.Scope.ADDITIONS, outcome -> reply.accept(outcome.isCommitted()));
        } else {
            reply.accept(false);
        }
    }

    private void answer(NodeId owner, long serial, boolean isKept) {
        peers.send(
                owner,
                Note.newBuilder()
                        .setTookOver(Wire.Verdict.newBuilder()
                                .setSerial(serial)
                                .setAccepted(isKept)
                                .setOwnedBytes(store.bytes())));
    }

    /** The processes that a node names have ended, although they may still be members. It deletes the rows that the answer covers. */
    void onReturned(NodeId from, Note question) {
        List<String> owners = question.getReturned().getOwnersList();
        NodeId.all(owners).forEach(this::takeOver);
        Wire.Succeeded.Builder taken = takeovers.takenFrom(owners);
        store.durability().await(Durability.Scope.ADDITIONS, outcome -> {
            // The rows of a node with a disk are safer than jobs that are on no disk here.
            boolean isSafe = outcome.isCommitted()
                    && (disk.isOn() || !peers.placement().isAbove(from) || peers.has(from, Capability.SEGMENTS));
            Wire.Succeeded.Builder answer = isSafe ? taken : Wire.Succeeded.newBuilder();
            peers.waves()
                    .answer(
                            from,
                            question,
                            Note.newBuilder()
                                    .setSucceeded(
                                            answer.setId(question.getReturned().getId())));
        });
    }

    List<NodeId> owners(Predicate<StandbyCopies> condition) {
        return byOwner.isEmpty()
                ? List.of()
                : byOwner.keySet().stream()
                        .filter(owner -> condition.test(byOwner.get(owner)))
                        .toList();
    }

    /** To be called about once a second. */
    void tick() {
        byOwner.values().forEach(copies -> copies.ids.expire(peers.clock().nowNs()));
    }

    long bytes() {
        return byOwner.isEmpty()
                ? 0
                : byOwner.values().stream().mapToLong(StandbyCopies::bytes).sum();
    }
}
