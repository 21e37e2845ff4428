package io.nexusd.core.jobs.compat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.replication.IdStore;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.RememberedIds;
import io.nexusd.proto.jobs.StoredReplicas;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows of the copies that this node keeps for one owner of release 0.5. They have format 1, so {@link Migration} deals with those that a later
 * process finds. Does no I/O. Not thread-safe.
 */
final class StoredCopies {
    /** Added to the key of the jobs, it gives that of their ids. Later rows of these override earlier ones. */
    static final String IDS = "/ids";

    private static final int ENTRY_BYTES = 64;

    /** The ids are written anew when this many more are in rows than in memory. */
    private static final int SPARE_IDS = 100_000;

    private final JobDisk disk;
    private final MeshClock clock;
    private final OlderRows rows;
    private final String key;
    private final StoredReplicas owner;
    private final Map<JobId, Long> numbers = new HashMap<>();
    private StoredReplicas head;
    private long lastRow;
    private long writtenIds;

    /** Whether some copies have no row. */
    private boolean isBehind = true;

    StoredCopies(JobParts parts, NodeId node, String volume) {
        disk = parts.disk();
        clock = parts.peers().clock();
        rows = new OlderRows(disk, clock);
        key = Long.toUnsignedString(clock.next(), Character.MAX_RADIX);
        owner = StoredReplicas.newBuilder()
                .setOwner(node.value())
                .setVolume(volume)
                .build();
    }

    void put(JobCopy job) {
        if (numbers.containsKey(job.id()) || disk.takesReplicas()) {
            disk.put(rows.replicaRow(key, numbers.computeIfAbsent(job.id(), added -> ++lastRow), job));
        } else {
            isBehind = true;
        }
    }

    void remove(JobId job) {
        Long row = numbers.remove(job);
        if (row != null) {
            disk.delete(Table.JOB_REPLICAS, key, row, row);
        }
    }

    void putIds(String group, Collection<IdTable.Entry> ids) {
        if (disk.takesReplicas()) {
            writtenIds += ids.size();
            for (List<IdTable.Entry> page : Parts.of(List.copyOf(ids), id -> 1, IdStore.PAGE)) {
                RememberedIds state = IdTable.encode(group, page, disk.rowMs(), clock.nowNs());
                disk.put(Table.JOB_REPLICAS, key + IDS, ++lastRow, Bytes.wrap(state.toByteArray()), null);
            }
        } else {
            isBehind = true;
        }
    }

    /** Writes what is missing as far as the disk has room, and returns whether all copies have rows. */
    boolean complete(StandbyCopies copies) {
        boolean hasExpiredIds = writtenIds > SPARE_IDS + 2 * copies.ids.bytes() / IdTable.ENTRY_BYTES;
        if ((isBehind || hasExpiredIds) && disk.takesReplicas()) {
            isBehind = false;
            copies.jobs.values().stream()
                    .filter(job -> !numbers.containsKey(job.id()))
                    .forEach(this::put);
            long formerRows = lastRow;
            writtenIds = 0;
            copies.ids.groups().forEach(group -> putIds(group, copies.ids.of(group)));
            disk.delete(Table.JOB_REPLICAS, key + IDS, 0, formerRows);
        }
        StoredReplicas.Builder stated = owner.toBuilder().setHasKeys(copies.hasKeys);
        if (!isBehind) {
            stated.setThrough(copies.storedThrough).putAllTakeovers(copies.takeovers);
        }
        if (!stated.build().equals(head)) {
            head = stated.build();
            disk.put(Table.REPLICA_OWNERS, key, 0, Bytes.wrap(head.toByteArray()), null);
        }
        return !isBehind;
    }

    /** Writes the replica of a spilled job under the row that it has at its owner. */
    void putSpilled(Table table, long row, JobCopy job) {
        Run run = new Run(table, job.group(), owner.getVolume());
        disk.put(Row.ofJob(run.storedTable(), run.storedKey(), row, rows.state(job.status()), job));
    }

    /** Deletes the rows, except those of spilled jobs. */
    void delete() {
        delete(disk, key);
    }

    static void delete(JobDisk disk, String key) {
        disk.delete(Table.JOB_REPLICAS, key, 0, Long.MAX_VALUE);
        disk.delete(Table.JOB_REPLICAS, key + IDS, 0, Long.MAX_VALUE);
        disk.delete(Table.REPLICA_OWNERS, key, 0, 0);
    }

    long bytes() {
        return (long) ENTRY_BYTES * numbers.size();
    }
}
