package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.telemetry.Meters;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.ObjLongConsumer;

/**
 * The jobs that are on disk only: those that an earlier process had in memory, and after them those for which the memory was full. They
 * return to the backlog in order, a page at a time. Does no I/O. Not thread-safe.
 */
final class Spill {
    /** The rows of one group in one table. */
    private static final class Run {
        private final Table table;

        /** The last row that has returned. */
        private long cursor;

        private long jobs;

        Run(Table table) {
            this.table = table;
        }
    }

    /** The jobs of one group. */
    private static final class Tail {
        private final Run found = new Run(Table.JOBS);
        private final Run spilled = new Run(Table.SPILLED_JOBS);

        /** The spilled jobs that a read may not find yet. Without them, a tail would not end while publishers continue. */
        private final NavigableMap<Long, JobCopy> uncommitted = new TreeMap<>();

        /** Whether a read has found nothing, so that the next one waits for a tick or a commit. */
        private boolean isPaused;

        private boolean awaitsCommit;

        long jobs() {
            return found.jobs + spilled.jobs;
        }
    }

    private final JobDisk disk;
    private final JobRows rows;
    private final JobEffects effects;
    private final ObjLongConsumer<JobCopy> backlog;

    /** The group whose turn it is comes first. */
    private final Map<String, Tail> tails = new LinkedHashMap<>();

    private long foundJobs;

    /** The rows of earlier processes up to this one belong to other nodes now. */
    private long takenThrough;

    private boolean isReading;

    /** Creates the spill of a backlog, which gets each job with the row that it keeps, or 0. */
    Spill(JobDisk disk, JobRows rows, JobEffects effects, ObjLongConsumer<JobCopy> backlog) {
        this.disk = disk;
        this.rows = rows;
        this.effects = effects;
        this.backlog = backlog;
    }

    void restore(Extent extent) {
        Tail tail = tails.computeIfAbsent(extent.key(), group -> new Tail());
        if (extent.table() == Table.JOBS) {
            tail.found.jobs = extent.rows();
            foundJobs += extent.rows();
        } else {
            tail.spilled.jobs = extent.rows();
        }
    }

    /** Whether jobs that an earlier process had in memory have yet to return. */
    boolean hasFound() {
        return foundJobs > 0;
    }

    void setTakenThrough(long row) {
        takenThrough = Math.max(takenThrough, row);
    }

    void add(JobCopy job) {
        Tail tail = tails.computeIfAbsent(job.group(), group -> new Tail());
        if (tail.spilled.jobs++ == 0) {
            tail.spilled.cursor = rows.last();
        }
        rows.spill(job);
        tail.uncommitted.put(rows.last(), job);
    }

    long jobs(String group) {
        Tail tail = tails.get(group);
        return tail == null ? 0 : tail.jobs();
    }

    long jobs() {
        return tails.values().stream().mapToLong(Tail::jobs).sum();
    }

    boolean isEmpty() {
        return tails.isEmpty();
    }

    /** Removes the jobs of a group, and returns their number. */
    long remove(String group) {
        Tail tail = tails.remove(group);
        if (tail == null) {
            return 0;
        }
        if (tail.found.jobs > 0) {
            foundJobs -= tail.found.jobs;
            disk.delete(Table.JOBS, group, tail.found.cursor + 1, rows.lastOfPredecessors());
        }
        disk.delete(Table.SPILLED_JOBS, group, 0, rows.last());
        return tail.jobs();
    }

    /**
     * Reads a page of the next group that may have one.
     *
     * @param mayReturn gets a group, and whether its next jobs were in the memory of an earlier process
     */
    void advance(BiPredicate<String, Boolean> mayReturn, int pageBytes) {
        if (tails.isEmpty() || disk.isFailing()) {
            return;
        }
        tails.values().forEach(this::forgetOnceCommitted);
        if (!isReading) {
            tails.entrySet().stream()
                    .filter(one ->
                            !one.getValue().isPaused && mayReturn.test(one.getKey(), one.getValue().found.jobs > 0))
                    .findFirst()
                    .ifPresent(one -> read(one.getKey(), one.getValue(), pageBytes));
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
        Run run = tail.found.jobs > 0 ? tail.found : tail.spilled;
        isReading = true;
        disk.read(run.table, group, run.cursor, pageBytes, page -> {
            isReading = false;
            if (tails.remove(group, tail)) {
                page.stream().limit(run.jobs).forEach(row -> take(run, row));
                if (run == tail.spilled) {
                    endPage(group, tail);
                }
                if (tail.jobs() > 0) {
                    tail.isPaused = page.isEmpty();
                    tails.put(group, tail);
                }
            }
        });
    }

    private void take(Run run, Row row) {
        boolean isFound = run.table == Table.JOBS;
        run.cursor = row.number();
        run.jobs--;
        foundJobs -= isFound ? 1 : 0;
        if (isFound && row.number() <= takenThrough) {
            effects.superseded();
        } else if (row.message().isEmpty()) {
            effects.dropped(Meters.Dropped.UNDELIVERABLE, row.key(), 1);
        } else {
            backlog.accept(JobRows.job(row), isFound ? row.number() : 0);
            return;
        }
        disk.delete(run.table, row.key(), row.number(), row.number());
    }

    private void endPage(String group, Tail tail) {
        Run run = tail.spilled;
        tail.uncommitted.headMap(run.cursor, true).clear();
        if (run.jobs > 0 && run.jobs == tail.uncommitted.size()) {
            run.cursor = tail.uncommitted.lastKey();
            run.jobs = 0;
            tail.uncommitted.values().forEach(job -> backlog.accept(job, 0));
        }
        disk.delete(Table.SPILLED_JOBS, group, 0, run.cursor);
    }
}
