package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Returned;
import io.nexusd.proto.notes.Wire.Succeeded;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The groups and jobs that a node finds in its data directory. A standby may have taken the jobs over, so no worker gets them until the
 * members were asked. Members that appear later are asked too, while any of the jobs is open. Does no I/O. Not thread-safe.
 */
public final class Restoration {
    private static final int MAX_PREDECESSORS = 32;

    private final NotePeers peers;
    private final JobDisk disk;
    private final GroupTable groups;
    private final Backlog backlog;
    private final JobEffects effects;
    private final Polls<Long> polls;

    /** The earlier processes of the directory that had a standby, by generation. */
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

    Restoration(NotePeers peers, JobDisk disk, GroupTable groups, Backlog backlog, JobEffects effects) {
        this.peers = peers;
        this.disk = disk;
        this.groups = groups;
        this.backlog = backlog;
        this.effects = effects;
        polls = new Polls<>(peers, 0L, NotePeers.PATIENCE_NS, 1);
    }

    /** Takes a row of {@link Table#PROCESSES}. These come first, then {@link #begin}, then the other rows. */
    public void addProcess(Row row) {
        generation = row.number() + 1;
        if (!row.state().isEmpty()) {
            predecessors.put(row.number(), new NodeId(row.state().toUtf8String()));
        }
    }

    /** Notes this process, before it writes any row. */
    public void begin() {
        while (predecessors.size() > MAX_PREDECESSORS) {
            predecessors.pollFirstEntry();
        }
        disk.delete(Table.PROCESSES, "", 0, generation);
        predecessors.forEach((number, id) -> disk.put(Table.PROCESSES, "", number, Bytes.utf8(id.value()), null));
        disk.put(Table.PROCESSES, "", generation, Bytes.EMPTY, null);
        backlog.rows().setGeneration(generation);
    }

    public void setDelayedCount(Row row) {
        backlog.rows().restoreDelayedCount(row);
    }

    public void addTakeover(Row row) {
        backlog.takeovers().restore(row);
    }

    /** The group waits for its workers as if they had just left. */
    public void addGroup(Row row) {
        GroupTable.Group group = groups.obtain(row.key(), peers.clock().next(), 0);
        if (group != null && group.whenFull.isEmpty()) {
            group.whenFull = BacklogPolicy.named(row.state().toUtf8String());
            groups.store(group);
        }
    }

    /** Takes the last part of what was found. The jobs themselves are read later. */
    public void addJobs(List<Extent> extents) {
        for (Extent extent : extents) {
            groups.obtain(extent.key(), peers.clock().next(), 0);
            backlog.spill().restore(extent);
            effects.entered(extent.rows());
        }
        isInDoubt = backlog.spill().hasFound() && !predecessors.isEmpty();
        if (!isInDoubt) {
            disk.delete(Table.PROCESSES, "", 0, generation - 1);
        }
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
    boolean isCleared() {
        // The mesh may know of a pause.
        hasSettled = hasSettled || peers.joining().isSettled(false);
        return isStarted && hasSettled && (wasAnswered || !isInDoubt);
    }

    void onSucceeded(NodeId from, Succeeded answer) {
        polls.onAnswer(from, answer.getId(), answer.getThrough());
    }

    /** A member is new, or notes to or from it may have been lost. */
    void onMet() {
        isQuestionDue = true;
    }

    /** Returns whether something waits for a timeout. */
    boolean advance() {
        if (!isRegistered
                && disk.isOn()
                && backlog.replication().standby().node().isPresent()) {
            isRegistered = true;
            disk.put(Table.PROCESSES, "", generation, Bytes.utf8(peers.self().value()), null);
        }
        if (!isInDoubt) {
            return false;
        }
        if (isQuestionDue && !isAsking && peers.joining().isSettled(true)) {
            ask();
        }
        return polls.advance() || !wasAnswered;
    }

    private void ask() {
        isAsking = true;
        isQuestionDue = false;
        List<NodeId> owners = List.copyOf(predecessors.values());
        polls.ask(
                peers.members(Capability.STORAGE).stream()
                        .filter(member -> !owners.contains(member))
                        .toList(),
                id -> {
                    polls.onAnswer(peers.self(), id, backlog.takeovers().through(owners));
                    Returned.Builder returned = Returned.newBuilder().setId(id).addAllOwners(NodeId.values(owners));
                    return Note.newBuilder().setReturned(returned).build();
                },
                Math::max,
                (through, silent) -> onAnswers(through));
    }

    private void onAnswers(long through) {
        isAsking = false;
        wasAnswered = true;
        backlog.spill().setTakenThrough(through);
        List<Job> found = backlog.select(job -> job.row <= backlog.rows().lastOfPredecessors());
        found.stream()
                .filter(job -> job.row <= through && job.state != Job.State.LEASED)
                .forEach(job -> backlog.drop(job, Removal.MOVED));
        isInDoubt = backlog.spill().hasFound() || found.stream().anyMatch(job -> job.state != Job.State.CLOSED);
    }
}
