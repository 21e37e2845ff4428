package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Paging;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Returned;
import io.nexusd.proto.notes.Wire.Succeeded;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The groups and jobs that a node finds in its data directory. A standby may have taken the jobs over, so no worker gets them until the
 * members were asked. Members that appear later are asked too, while any of the jobs is open. Does no I/O. Not thread-safe.
 */
public final class Restoration {
    private static final int MAX_PREDECESSORS = 32;

    private final NotePeers peers;
    private final JobDisk disk;
    private final GroupTable groups;
    private final JobStore store;
    private final Paging paging;
    private final Takeovers takeovers;
    private final Polls<Succeeded> polls;

    /** The earlier processes of the directory that may have had a standby, by generation. */
    private final NavigableMap<Long, NodeId> predecessors = new TreeMap<>();

    private long generation = 1;

    /** Whether jobs may be open that a standby has taken over. */
    private boolean isInDoubt;

    private boolean isStarted;
    private boolean hasSettled;
    private boolean wasAnswered;
    private boolean isAsking;
    private boolean isQuestionDue = true;
    private boolean isRegistered;

    public Restoration(JobParts parts, Paging paging, Takeovers takeovers) {
        peers = parts.peers();
        disk = parts.disk();
        groups = parts.groups();
        store = parts.store();
        this.paging = paging;
        this.takeovers = takeovers;
        polls = new Polls<>(peers, Succeeded.getDefaultInstance(), NotePeers.PATIENCE_NS, 1);
    }

    /** Takes a row of {@link Table#PROCESSES}. These come first, then {@link #begin}, then the other rows. */
    public void addProcess(Row row) {
        generation = row.number() + 1;
        if (!row.state().isEmpty()) {
            predecessors.put(row.number(), new NodeId(row.state().toUtf8String()));
        }
    }

    /** Numbers this process, before it writes any job. */
    public void begin() {
        while (predecessors.size() > MAX_PREDECESSORS) {
            predecessors.pollFirstEntry();
        }
        paging.setGeneration(generation);
    }

    /** Notes this process in its directory, after {@link #addJobs}. */
    public void storeProcess() {
        disk.delete(Table.PROCESSES, "", 0, generation);
        if (isInDoubt) {
            predecessors.forEach((number, id) -> disk.put(Table.PROCESSES, "", number, Bytes.utf8(id.value()), null));
        }
        disk.put(Table.PROCESSES, "", generation, Bytes.EMPTY, null);
    }

    public void setDelayedCount(Row row) {
        paging.restoreDelayedCount(row);
    }

    public void addTakeover(Row row) {
        takeovers.restore(row);
    }

    /** Takes a row of {@link Table#GROUPS}. */
    public void addGroup(Row row) {
        groups.restore(row);
    }

    public void addDeclarers(Row row) {
        groups.restoreDeclarers(row);
    }

    /** Takes the last part of what was found. The jobs themselves are read later. */
    public void addJobs(List<Extent> extents) {
        for (Extent extent : extents) {
            groups.obtain(extent.key(), peers.clock().next(), 0);
            paging.restore(extent);
        }
        isInDoubt = store.isRestoring() && !predecessors.isEmpty();
    }

    /** The node has started. Reading jobs earlier would delay that. */
    public void onStarted() {
        isStarted = true;
    }

    /** Whether an earlier process has used the data directory. */
    public boolean isRestart() {
        return generation > 1;
    }

    /** Whether jobs may return from the disk. */
    public boolean isCleared() {
        // The mesh may know of a pause.
        hasSettled = hasSettled || peers.joining().isSettled(false);
        return isStarted && hasSettled && (wasAnswered || !isInDoubt);
    }

    public void onSucceeded(NodeId from, Succeeded answer) {
        if (answer.getInheritedCount() > 0) {
            // After a partition each may have taken over the other. The named jobs end here, so its rows must stay.
            Takeovers.entriesOf(from).forEach(takeovers::remove);
        }
        polls.onAnswer(from, answer.getId(), answer);
    }

    /** A member is new, or notes to or from it may have been lost. */
    public void onMet() {
        isQuestionDue = true;
    }

    /** Notes this process as soon as a member could be its standby. The commit of its first jobs may begin before one is chosen. */
    public void noteStandby() {
        if (!isRegistered && disk.isOn() && store.replicator().canCopy()) {
            isRegistered = true;
            disk.put(Table.PROCESSES, "", generation, Bytes.utf8(peers.self().value()), null);
        }
    }

    /** Returns whether something waits for a timeout. The first question waits while this node {@code expectsServers}. */
    public boolean advance(BooleanSupplier expectsServers) {
        if (!isInDoubt) {
            return false;
        }
        if (isQuestionDue && !isAsking && peers.joining().isSettled(true) && !expectsServers.getAsBoolean()) {
            ask();
        }
        return polls.advance() || !wasAnswered;
    }

    private void ask() {
        isAsking = true;
        isQuestionDue = false;
        List<NodeId> owners = List.copyOf(predecessors.values());
        polls.ask(
                peers.placement().jobOwners(Capability.STORAGE).stream()
                        .filter(member -> !owners.contains(member))
                        .toList(),
                id -> {
                    polls.onAnswer(peers.self(), id, takeovers.takenFrom(owners));
                    Returned.Builder returned = Returned.newBuilder().setId(id).addAllOwners(NodeId.values(owners));
                    return Note.newBuilder().setReturned(returned).build();
                },
                (one, other) -> Succeeded.newBuilder()
                        .setThrough(Math.max(one.getThrough(), other.getThrough()))
                        .setOwnThrough(Math.max(one.getOwnThrough(), other.getOwnThrough()))
                        .addAllInherited(one.getInheritedList())
                        .addAllInherited(other.getInheritedList())
                        .build(),
                (taken, silent) -> onAnswers(taken));
    }

    private void onAnswers(Succeeded taken) {
        isAsking = false;
        wasAnswered = true;
        isInDoubt = paging.dropTaken(
                taken.getThrough(), taken.getOwnThrough(), JobCodec.decodeIds(taken.getInheritedList()));
    }

    /** How many processes the data directory has had, this one included. */
    public long generation() {
        return generation;
    }
}
