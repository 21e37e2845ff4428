package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.ReplicaRows;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.StoredReplicas;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The rows of the copies that a standby has in memory for one owner. Does no I/O. Not thread-safe. */
public final class StoredCopies {
    /** Added to the key of the jobs, it gives that of their ids. Later rows of these override earlier ones. */
    public static final String IDS = "/ids";

    /** The memory of an entry of {@link #numbers}. */
    static final int ENTRY_BYTES = 64;

    /** A quarter of what is still free on a disk that counts as full. */
    private static final int MAX_RESERVE_BYTES = 8 * 1024 * 1024;

    /** The rows of ids up to one, and when the last of their ids ends. */
    private record Expiry(long row, long atNs) {}

    private final JobDisk disk;
    private final ReplicaRows rows;
    private final String key;
    private final StoredReplicas.Builder head;
    private final Map<JobId, Long> numbers = new HashMap<>();
    private final Deque<Expiry> expiries = new ArrayDeque<>();
    /** The sizes of the jobs that were stored on the full disk. */
    private final Map<JobId, Integer> inReserve = new HashMap<>();

    private long reserveBytes;
    private long lastRow;
    /** Null if no id was written since the last tick. */
    private Expiry latest;
    /** Whether the disk had no room for some. */
    private boolean isBehind;

    StoredCopies(JobParts parts, NodeId owner, String volume) {
        disk = parts.disk();
        rows = new ReplicaRows(parts);
        key = newKey(parts.peers());
        head = StoredReplicas.newBuilder().setOwner(owner.value()).setVolume(volume);
        storeHead();
    }

    /** Each row and each entry of the index has the key, so it is short. */
    public static String newKey(NotePeers peers) {
        return Long.toUnsignedString(
                peers.clock().next() ^ ((long) peers.self().value().hashCode() << Integer.SIZE), Character.MAX_RADIX);
    }

    void put(JobCopy job) {
        if (numbers.containsKey(job.id()) || disk.takesReplicas()) {
            rows.put(key, numbers.computeIfAbsent(job.id(), added -> ++lastRow), job);
        } else {
            isBehind = true;
        }
    }

    /** Stores a job that has left the spill of its owner even on a full disk, since the replica of its spilled row is about to be deleted. */
    void putLoaded(JobCopy job) {
        int bytes = Job.bytes(job.message());
        if (!numbers.containsKey(job.id()) && !disk.isFailing() && reserveBytes + bytes <= MAX_RESERVE_BYTES) {
            reserveBytes += bytes;
            inReserve.put(job.id(), bytes);
            putSuccessor(job);
        }
    }

    /** Stores the successor of a job even on a full disk, since the row of that job is about to be deleted. */
    void putSuccessor(JobCopy job) {
        numbers.put(job.id(), ++lastRow);
        put(job);
    }

    boolean has(JobId job) {
        return numbers.containsKey(job);
    }

    void remove(JobId job) {
        if (reserveBytes > 0) {
            reserveBytes -= Objects.requireNonNullElse(inReserve.remove(job), 0);
        }
        Long row = numbers.remove(job);
        if (row != null) {
            disk.delete(Table.JOB_REPLICAS, key, row, row);
        }
    }

    void putIds(String group, Collection<IdTable.Entry> ids, long nowNs) {
        if (!disk.takesReplicas()) {
            isBehind = true;
            return;
        }
        disk.put(
                Table.JOB_REPLICAS,
                key + IDS,
                ++lastRow,
                Bytes.wrap(IdTable.encode(group, ids, disk.rowMs(), nowNs).toByteArray()),
                null);
        long leftNs = ids.stream().mapToLong(id -> id.untilNs() - nowNs).max().orElse(0);
        latest = new Expiry(lastRow, nowNs + Math.max(leftNs, latest == null ? 0 : latest.atNs() - nowNs));
    }

    /** Writes what the disk had no room for, if it has now. */
    void catchUp(Collection<JobCopy> jobs, IdTable ids, long nowNs) {
        if (isBehind && disk.takesReplicas()) {
            isBehind = false;
            inReserve.clear();
            reserveBytes = 0;
            jobs.stream().filter(job -> !numbers.containsKey(job.id())).forEach(this::put);
            disk.delete(Table.JOB_REPLICAS, key + IDS, 0, lastRow);
            ids.groups().forEach(group -> putIds(group, ids.of(group), nowNs));
        }
    }

    /** Notes how far the copies reach, unless some are missing. */
    void setThrough(long row, boolean hasKeys) {
        long through = isBehind ? Math.min(row, head.getThrough()) : row;
        if (through != head.getThrough() || hasKeys != head.getHasKeys()) {
            head.setThrough(through).setHasKeys(hasKeys);
            storeHead();
        }
    }

    /** Notes the beginning of a snapshot. */
    void setSnapshot(long serial) {
        head.setSnapshot(serial);
        storeHead();
    }

    void setTakeovers(Map<String, Long> throughByOwner) {
        Map<String, Long> covered = isBehind ? Map.of() : throughByOwner;
        if (!covered.equals(head.getTakeoversMap())) {
            head.clearTakeovers().putAllTakeovers(covered);
            storeHead();
        }
    }

    private void storeHead() {
        storeHead(disk, key, head.build());
    }

    public static void storeHead(JobDisk disk, String key, StoredReplicas head) {
        disk.put(Table.REPLICA_OWNERS, key, 0, Bytes.wrap(head.toByteArray()), null);
    }

    boolean isComplete() {
        return !isBehind;
    }

    long bytes() {
        return (long) ENTRY_BYTES * (numbers.size() + inReserve.size());
    }

    /** To be called about once a second. */
    void expireIds(long nowNs) {
        if (latest != null) {
            expiries.add(latest);
            latest = null;
        }
        while (!expiries.isEmpty() && expiries.element().atNs() - nowNs <= 0) {
            disk.delete(Table.JOB_REPLICAS, key + IDS, 0, expiries.remove().row());
        }
    }

    void delete() {
        delete(disk, key);
    }

    public static void delete(JobDisk disk, String key) {
        disk.delete(Table.REPLICA_OWNERS, key, 0, 0);
        disk.delete(Table.JOB_REPLICAS, key, 0, Long.MAX_VALUE);
        disk.delete(Table.JOB_REPLICAS, key + IDS, 0, Long.MAX_VALUE);
    }
}
