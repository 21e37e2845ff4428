package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.note.JobNote.JobCopy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The jobs that are on disk only, because the memory was full. They are the newest of their group, and return to the backlog in order. Does
 * no I/O. Not thread-safe.
 */
final class Spill {
    /** The spilled jobs of one group. */
    private static final class Tail {
        /** Those that a read may not find yet. Without them, a tail would not end while publishers continue. */
        private final NavigableMap<Long, JobCopy> uncommitted = new TreeMap<>();

        /** The last row that has returned. */
        private long cursor;

        private long jobs;

        /** Whether a read has found nothing, so that the next one waits for a tick. */
        private boolean isPaused;

        private boolean awaitsCommit;
    }

    private final JobDisk disk;
    private final JobRows rows;
    private final Consumer<JobCopy> backlog;

    /** The group whose turn it is comes first. */
    private final Map<String, Tail> tails = new LinkedHashMap<>();

    private boolean isReading;

    Spill(JobDisk disk, JobRows rows, Consumer<JobCopy> backlog) {
        this.disk = disk;
        this.rows = rows;
        this.backlog = backlog;
    }

    void restore(Extent extent) {
        tails.computeIfAbsent(extent.key(), group -> new Tail()).jobs += extent.rows();
    }

    void add(JobCopy job) {
        Tail tail = append(job);
        tail.uncommitted.put(rows.last(), job);
    }

    /** Adds a job without keeping it until its commit. */
    Tail append(JobCopy job) {
        Tail tail = tails.get(job.group());
        if (tail == null) {
            tail = new Tail();
            tail.cursor = rows.last();
            tails.put(job.group(), tail);
        }
        rows.spill(job);
        tail.jobs++;
        return tail;
    }

    long jobs(String group) {
        Tail tail = tails.get(group);
        return tail == null ? 0 : tail.jobs;
    }

    long jobs() {
        return tails.values().stream().mapToLong(tail -> tail.jobs).sum();
    }

    boolean isEmpty() {
        return tails.isEmpty();
    }

    /** Removes the jobs of a group, and returns their number. */
    long remove(String group) {
        long jobs = jobs(group);
        if (tails.remove(group) != null) {
            disk.delete(Table.SPILLED_JOBS, group, 0, rows.last());
        }
        return jobs;
    }

    /** Reads a page of the next group that has room in memory. */
    void advance(Predicate<String> hasRoom, int pageBytes) {
        if (tails.isEmpty() || disk.isFailing()) {
            return;
        }
        tails.values().forEach(this::forgetOnceCommitted);
        if (!isReading) {
            tails.entrySet().stream()
                    .filter(entry -> !entry.getValue().isPaused && hasRoom.test(entry.getKey()))
                    .findFirst()
                    .ifPresent(entry -> read(entry.getKey(), entry.getValue(), pageBytes));
        }
    }

    /** To be called about once a second. */
    void tick() {
        tails.values().forEach(tail -> tail.isPaused = false);
    }

    private void forgetOnceCommitted(Tail tail) {
        if (!tail.uncommitted.isEmpty() && !tail.awaitsCommit) {
            long through = tail.uncommitted.lastKey();
            tail.awaitsCommit = true;
            disk.whenCommitted(failure -> {
                tail.awaitsCommit = false;
                tail.isPaused = false;
                if (failure.isEmpty()) {
                    tail.uncommitted.headMap(through, true).clear();
                }
            });
        }
    }

    private void read(String group, Tail tail, int pageBytes) {
        isReading = true;
        disk.read(Table.SPILLED_JOBS, group, tail.cursor, pageBytes, page -> {
            isReading = false;
            if (tails.remove(group, tail)) {
                onPage(group, tail, page);
            }
        });
    }

    private void onPage(String group, Tail tail, List<Row> page) {
        page.forEach(row -> take(tail, row.number(), JobRows.job(row)));
        tail.uncommitted.headMap(tail.cursor, true).clear();
        if (tail.jobs == tail.uncommitted.size()) {
            tail.uncommitted.forEach((number, job) -> take(tail, number, job));
        }
        disk.delete(Table.SPILLED_JOBS, group, 0, tail.cursor);
        if (tail.jobs > 0) {
            tail.isPaused = page.isEmpty();
            tails.put(group, tail);
        }
    }

    private void take(Tail tail, long number, JobCopy job) {
        tail.cursor = number;
        tail.jobs--;
        backlog.accept(job);
    }
}
