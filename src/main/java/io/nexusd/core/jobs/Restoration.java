package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.model.Bytes;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.Returned;
import io.nexusd.model.note.JobNote.Succeeded;
import io.nexusd.telemetry.Meters;
import java.util.Arrays;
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
    private final Grants grants;
    private final JobEffects effects;
    private final Polls<Long> polls;

    /** The earlier processes of the directory that had a standby, by generation. */
    private final NavigableMap<Long, NodeId> predecessors = new TreeMap<>();

    private long generation = 1;

    /** The last row of the jobs that were found; 0 once none of them is in doubt. */
    private long lastFound;

    private boolean isHolding;
    private boolean isAsking;
    private boolean isQuestionDue = true;
    private boolean isRegistered;

    Restoration(NotePeers peers, JobDisk disk, GroupTable groups, Backlog backlog, Grants grants, JobEffects effects) {
        this.peers = peers;
        this.disk = disk;
        this.groups = groups;
        this.backlog = backlog;
        this.grants = grants;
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

    public void addTakeover(Row row) {
        backlog.takeovers().restore(row);
    }

    /** The group waits for its workers as if they had just left. */
    public void addGroup(Row row) {
        GroupTable.Group group = groups.obtain(row.key(), peers.clock().next(), 0);
        if (group != null && group.whenFull.isEmpty()) {
            group.whenFull = Arrays.stream(BacklogPolicy.values())
                    .filter(policy -> policy.text().equals(row.state().toUtf8String()))
                    .findFirst();
            groups.store(group);
        }
    }

    public void addSpilled(Extent extent) {
        groups.obtain(extent.key(), peers.clock().next(), 0);
        backlog.spill().restore(extent);
        effects.entered(extent.rows());
    }

    /** Takes a row of {@link Table#JOBS}, after the spilled jobs. It joins them if this process has less memory than the last. */
    public void addJob(Row row) {
        JobCopy job = JobRows.job(row);
        groups.obtain(job.group(), peers.clock().next(), 0);
        effects.entered(1);
        if (effects.memoryLeft(backlog.bytes()) < Job.bytes(job.message())) {
            disk.delete(Table.JOBS, row.key(), row.number(), row.number());
            backlog.spill().append(job);
        } else if (predecessors.isEmpty()) {
            backlog.restore(job, Job.State.WAITING, row.number());
        } else {
            backlog.restore(job, Job.State.HELD, row.number());
            lastFound = Math.max(lastFound, row.number());
            isHolding = true;
        }
    }

    /** All rows were read. */
    public void end() {
        if (!isHolding) {
            disk.delete(Table.PROCESSES, "", 0, generation - 1);
        }
    }

    void onSucceeded(NodeId from, Succeeded answer) {
        polls.onAnswer(from, answer.id(), answer.through());
    }

    /** A member is new, or notes to or from it may have been lost. */
    void onMet() {
        isQuestionDue = true;
    }

    /** Returns whether something waits for a timeout. */
    boolean advance() {
        if (!isRegistered && disk.isOn() && backlog.replication().hasStandby()) {
            isRegistered = true;
            disk.put(Table.PROCESSES, "", generation, Bytes.utf8(peers.self().value()), null);
        }
        if (lastFound == 0) {
            return false;
        }
        if (isQuestionDue && !isAsking && peers.joining().isSettled(true)) {
            ask();
        }
        boolean wasAsking = isAsking;
        polls.advance();
        return wasAsking || isHolding;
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
                    return new Returned(id, owners);
                },
                Math::max,
                (through, silent) -> onAnswers(through));
    }

    private void onAnswers(long through) {
        isAsking = false;
        List<Job> found = backlog.select(job -> job.row <= lastFound);
        for (Job job : found) {
            if (job.row <= through && job.state != Job.State.LEASED) {
                backlog.drop(job, Meters.Dropped.SUPERSEDED);
            } else if (isHolding && job.state == Job.State.HELD) {
                backlog.move(job, Job.State.UNCERTAIN, null, 0);
            }
        }
        if (isHolding) {
            isHolding = false;
            grants.inquireOfAll();
        }
        lastFound = found.stream().allMatch(job -> job.state == Job.State.CLOSED) ? 0 : lastFound;
    }
}
