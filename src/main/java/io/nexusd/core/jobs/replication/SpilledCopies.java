package io.nexusd.core.jobs.replication;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.jobs.store.Replica;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillRow;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Copy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The spilled jobs that are on their way to the standby. Their publishers or pages wait for them, which bounds them. Not thread-safe. */
final class SpilledCopies {
    private record Sent(long through, List<Replica.Spilled> jobs) {}

    private final Supplier<Replication.Volumes> volumes;
    private final Deque<Sent> sent = new ArrayDeque<>();
    /** Those that wait for the next standby. */
    private final List<Replica.Spilled> waiting = new ArrayList<>();

    /** Those that are not answered, and whose rows still exist. No hint would remove the others from the next standby. */
    private final Map<SpillRow, Replica.Spilled> open = new HashMap<>();

    SpilledCopies(Supplier<Replication.Volumes> volumes) {
        this.volumes = volumes;
    }

    private static SpillRow rowOf(Replica.Spilled job) {
        return new SpillRow(job.run(), job.row());
    }

    void onQueued(Replica.Spilled job) {
        open.put(rowOf(job), job);
    }

    void onRemoved(SpillRow row) {
        open.remove(row);
    }

    void onPurged(RunId run) {
        open.keySet().removeIf(row -> row.run().equals(run));
    }

    private void answer(List<Replica.Spilled> jobs, Optional<NodeId> storedAt, boolean wereResent) {
        jobs.forEach(job -> open.remove(rowOf(job), job));
        volumes.get().onAnswered(jobs, storedAt, wereResent);
    }

    void keep(Replica.Spilled job) {
        waiting.add(job);
    }

    /** Has the next standby store a row, even if it was answered or given up. */
    void repeat(Replica.Spilled job) {
        if (open.putIfAbsent(rowOf(job), job) == null) {
            keep(job);
        }
    }

    /** The standby has changed before it has answered. */
    void rewind(Collection<Replica> unsent) {
        sent.forEach(note -> waiting.addAll(note.jobs()));
        sent.clear();
        for (Replica replica : unsent) {
            if (replica instanceof Replica.Spilled job) {
                waiting.add(job);
            }
        }
    }

    List<Replica.Spilled> takeWaiting() {
        List<Replica.Spilled> jobs =
                waiting.stream().filter(job -> job.equals(open.get(rowOf(job)))).toList();
        waiting.clear();
        return jobs;
    }

    /** There is no standby, so they are copied from the disk later. */
    void giveUp() {
        if (!waiting.isEmpty()) {
            giveUp(takeWaiting());
        }
    }

    void giveUp(List<Replica.Spilled> jobs) {
        answer(jobs, Optional.empty(), false);
    }

    /** Adds jobs to a note, and returns false if its receiver cannot take them. */
    boolean send(List<Replica.Spilled> jobs, NodeId to, long through, Copy.Builder note, long nowNs) {
        if (!volumes.get().onSending(to)) {
            giveUp(jobs);
            return false;
        }
        sent.add(new Sent(through, jobs));
        encode(jobs, note, nowNs);
        return true;
    }

    static Copy.Builder encode(List<Replica.Spilled> jobs, Copy.Builder note, long nowNs) {
        jobs.forEach(job -> note.addSpilledTables(job.run().table().id()).addSpilledRows(job.row()));
        return note.setSpilled(
                JobCodec.encodeForOwner(jobs.stream().map(Replica.Spilled::job).toList(), nowNs));
    }

    void onAcknowledged(long through, Optional<NodeId> storedAt, boolean isSnapshot) {
        while (!sent.isEmpty() && sent.element().through() <= through) {
            answer(sent.remove().jobs(), storedAt, isSnapshot);
        }
    }
}
