package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The jobs that are on disk only: those that an earlier process had in memory, after them those for which the memory was full, and apart
 * from both the failed and the delayed ones. They return to the backlog in order, a page at a time. So do the replicas of a volume that is away.
 * Does no I/O. Not thread-safe.
 */
final class Spill {
    private static final List<Table> OPEN =
            List.of(Table.JOBS, Table.SPILLED_JOBS, Table.DELAYED_JOBS, Table.ORDERED_JOBS);

    private record Visit(RunId key, long afterRow, RowVisitor visitor) {}

    /** The rows of one group in one table. */
    private static final class Run {
        private final RunId key;

        /** Of the rows that this process has written. */
        private final PrincipalBytes byPrincipal = new PrincipalBytes();

        /** The jobs that a read may not find yet. Without them, a run would not end while publishers continue. */
        private final NavigableMap<Long, JobCopy> uncommitted = new TreeMap<>();

        /** The last row that has returned. */
        private long cursor;

        private long jobs;

        /** Whether a read has found nothing, so that the next one waits for a tick or a commit. */
        private boolean isPaused;

        private boolean awaitsCommit;

        Run(RunId key, long cursor) {
            this.key = key;
            this.cursor = cursor;
        }

        boolean isDelayed() {
            return key.table() == Table.DELAYED_JOBS;
        }

        boolean isFound() {
            return key.table() == Table.JOBS;
        }
    }

    private final JobDisk disk;
    private final JobRows rows;
    private final TakenRows takenRows;
    private final EndedJobs ended = new EndedJobs();
    private final JobEffects effects;
    private final ObjLongConsumer<JobCopy> store;

    /** The run whose turn it is comes first. None is empty. */
    private final Map<RunId, Run> runs = new LinkedHashMap<>();

    /** Each visitor has at most one. */
    private final Deque<Visit> visits = new ArrayDeque<>();

    /** By group, a wall clock before which none of its delayed jobs is due. {@link DueJobs} reads them. */
    private final Map<RunId, Long> firstDueMs = new LinkedHashMap<>();

    /** The volumes whose replicas count as jobs of this node. */
    private final Set<String> served = new LinkedHashSet<>();

    private final Replicator replicator;
    private SpillListener listener = SpillListener.NONE;

    private long foundJobs;

    private boolean isReading;
    private boolean isTurnOfVisit;

    /** Creates the spill of a backlog, which gets each job with the row that it keeps, or 0. */
    Spill(JobDisk disk, JobRows rows, JobEffects effects, Replicator replicator, ObjLongConsumer<JobCopy> store) {
        this.replicator = replicator;
        this.disk = disk;
        this.rows = rows;
        takenRows = new TakenRows(rows);
        this.effects = effects;
        this.store = store;
    }

    void setListener(SpillListener added) {
        listener = added;
    }

    SpillListener listener() {
        return listener;
    }

    /** Adds rows that were found on the disk. */
    void restore(RunId key, long jobs) {
        count(runs.computeIfAbsent(key, absent -> new Run(key, 0)), jobs);
        noteDue(key, 0);
        effects.entered(jobs);
        if (!key.isOwn()) {
            served.add(key.volume());
        }
    }

    /** Leaves the jobs of a volume to their owner again. Their rows stay. */
    void release(String volume) {
        served.remove(volume);
        for (Run run : List.copyOf(runs.values())) {
            if (run.key.volume().equals(volume)) {
                effects.dropped(Removal.MOVED, run.key.group(), run.jobs);
                count(run, -run.jobs);
            }
        }
    }

    /** Whether the replicas of another volume count as jobs of this node. */
    boolean isServing() {
        return !served.isEmpty();
    }

    /** Whether some of them are unread. */
    boolean hasReplicas() {
        return isServing() && !runs.keySet().stream().allMatch(RunId::isOwn);
    }

    Set<RunId> runs() {
        return runs.keySet();
    }

    /** The runs that may have jobs of a group in a table, the own one last. */
    List<RunId> runs(Table table, String group) {
        return Stream.concat(
                        served.stream()
                                .map(volume -> new RunId(table, group, volume))
                                .filter(runs::containsKey),
                        Stream.of(RunId.own(table, group)))
                .toList();
    }

    Map<RunId, Long> firstDueMs() {
        return firstDueMs;
    }

    /** A delayed job of a group may be due at this wall clock. */
    void noteDue(RunId run, long dueMs) {
        if (run.table() == Table.DELAYED_JOBS && runs.containsKey(run)) {
            firstDueMs.merge(run, dueMs, Math::min);
        }
    }

    long delayed(String group) {
        return jobs(Table.DELAYED_JOBS, group);
    }

    private void count(Run run, long change) {
        run.jobs += change;
        foundJobs += run.isFound() ? change : 0;
        if (run.jobs == 0 && runs.remove(run.key, run) && run.isDelayed()) {
            firstDueMs.remove(run.key);
        }
    }

    /** Whether jobs that an earlier process had in memory have yet to return. */
    boolean hasFound() {
        return foundJobs > 0;
    }

    TakenRows takenRows() {
        return takenRows;
    }

    EndedJobs ended() {
        return ended;
    }

    void onEnded(Job inherited) {
        if (disk.isOn()) {
            ended.add(inherited);
        }
    }

    /** The job of a row. It is empty, and counted, if the row is unreadable, another node has the job, or it has ended. */
    private Optional<JobCopy> jobOf(Run run, Row row) {
        if (row.message().isEmpty()) {
            effects.dropped(Removal.UNREADABLE, run.key.group(), 1);
            return Optional.empty();
        }
        JobCopy job = rows.job(run.key.group(), row.state(), row);
        if (ended.contains(job.id())) {
            effects.superseded();
            return Optional.empty();
        }
        if (run.key.isOwn() && takenRows.names(run.key.table(), row.number(), job)) {
            takenRows.drop(job);
            effects.superseded();
            return Optional.empty();
        }
        return Optional.of(job);
    }

    Replica.Spilled add(JobCopy job) {
        return add(rows.tableOf(job.status()), job);
    }

    /** Adds an ordered job whose number has no row. */
    Replica.Spilled addOrdered(JobCopy job) {
        return add(Table.ORDERED_JOBS, SpillStamp.add(job, rows.nextCount()));
    }

    private Replica.Spilled add(Table table, JobCopy job) {
        Run run = runs.computeIfAbsent(
                RunId.own(table, job.group()), key -> new Run(key, table.isSorted() ? 0 : rows.last()));
        count(run, 1);
        long row = rows.spill(table, job);
        Replica.Spilled spilled = new Replica.Spilled(run.key, row, job, rows.position());
        replicator.onAdded(spilled);
        run.byPrincipal.add(job.principal(), Job.bytes(job.message()));
        if (run.isDelayed()) {
            noteDue(run.key, JobRows.dueSecondMs(row));
        } else if (!table.isSorted()) {
            run.uncommitted.put(row, job);
        }
        return spilled;
    }

    long jobs(RunId key) {
        Run run = runs.get(key);
        return run == null ? 0 : run.jobs;
    }

    long jobs(Table table, String group) {
        if (runs.isEmpty()) {
            return 0;
        }
        long jobs = jobs(RunId.own(table, group));
        for (String volume : served) {
            jobs += jobs(new RunId(table, group, volume));
        }
        return jobs;
    }

    /** The jobs of a group that are not known to be failed or delayed. */
    long jobs(String group) {
        return jobs(Table.JOBS, group) + jobs(Table.SPILLED_JOBS, group) + jobs(Table.ORDERED_JOBS, group);
    }

    long jobs() {
        return runs.values().stream().mapToLong(run -> run.jobs).sum();
    }

    long bytesOf(String principal) {
        return runs.values().stream()
                .mapToLong(run -> run.byPrincipal.of(principal))
                .sum();
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    /** Removes the jobs of a group that are not known to have failed, and returns their number. */
    long remove(String group) {
        return OPEN.stream().mapToLong(table -> remove(table, group)).sum();
    }

    long remove(Table table, String group) {
        long jobs = jobs(table, group);
        for (RunId key : runs(table, group)) {
            Run run = runs.get(key);
            if (run != null) {
                long through = run.isFound()
                        ? rows.lastOfPredecessors()
                        : table.isSorted() || !key.isOwn() ? Long.MAX_VALUE : rows.last();
                disk.delete(key.storedTable(), key.storedKey(), run.cursor + 1, through);
                count(run, -run.jobs);
                if (!run.isFound()) {
                    listener.onRemovedThrough(key, through);
                    replicator.onPurged(key);
                }
            }
        }
        return jobs;
    }

    /** Shows a visitor the page after a row. */
    void visit(RunId run, long afterRow, RowVisitor visitor) {
        visits.add(new Visit(run, afterRow, visitor));
    }

    /** Reads one page: of the next run that may return, or for a visitor, in turns. */
    void advance(Predicate<RunId> mayReturn, int pageBytes) {
        while (!visits.isEmpty()
                && (disk.isFailing() || !runs.containsKey(visits.element().key()))) {
            visits.remove().visitor().onPage(disk.isFailing() ? -1 : 0);
        }
        if (runs.isEmpty() || disk.isFailing()) {
            return;
        }
        runs.values().forEach(this::forgetOnceCommitted);
        if (isReading) {
            return;
        }
        Optional<Run> next = runs.values().stream()
                .filter(run -> !run.isPaused
                        && !run.key.table().isSorted()
                        && (run.isFound() || jobs(Table.JOBS, run.key.group()) == 0)
                        && mayReturn.test(run.key))
                .findFirst();
        isTurnOfVisit = !visits.isEmpty() && (next.isEmpty() || !isTurnOfVisit);
        if (isTurnOfVisit) {
            show(visits.remove(), pageBytes);
        } else {
            next.ifPresent(run -> read(run, pageBytes, mayReturn));
        }
    }

    /** To be called about once a second. */
    void tick() {
        runs.values().forEach(run -> run.isPaused = false);
        if (runs.isEmpty()) {
            takenRows.forgetNames();
        }
    }

    private void forgetOnceCommitted(Run run) {
        if (!run.uncommitted.isEmpty() && !run.awaitsCommit) {
            long through = run.uncommitted.lastKey();
            run.awaitsCommit = true;
            disk.whenCommitted(failure -> {
                run.awaitsCommit = false;
                run.isPaused = false;
                if (failure.isEmpty()) {
                    run.uncommitted.headMap(through, true).clear();
                }
            });
        }
    }

    /** The run is tested again with its page, because a command that has begun meanwhile would miss these jobs in memory. */
    private void read(Run run, int pageBytes, Predicate<RunId> mayReturn) {
        isReading = true;
        disk.read(run.key.storedTable(), run.key.storedKey(), run.cursor, pageBytes, page -> {
            isReading = false;
            if (mayReturn.test(run.key) && runs.remove(run.key, run)) {
                runs.put(run.key, run);
                run.isPaused = page.map(List::isEmpty).orElse(true);
                SortedMap<Long, Long> taken = new TreeMap<>();
                for (Row row : page.orElse(List.of()).stream().limit(run.jobs).toList()) {
                    take(run, row);
                    if (!run.key.isOwn()) {
                        taken.put(row.number(), numberOf(row));
                    }
                }
                report(run, taken);
                if (!run.isFound()) {
                    endPage(run);
                }
            }
        });
    }

    private void take(Run run, Row row) {
        run.cursor = row.number();
        uncount(run, row);
        if (run.isFound() && takenRows.covers(row.number())) {
            row.message().ifPresent(readable -> takenRows.drop(rows.job(row)));
            effects.superseded();
        } else {
            Optional<JobCopy> job = jobOf(run, row);
            if (job.isPresent()) {
                store.accept(job.get(), run.isFound() ? row.number() : 0);
                noteLoad(run, row.number(), job.get());
                return;
            }
        }
        disk.delete(row.table(), row.key(), row.number(), row.number());
    }

    private void noteLoad(Run run, long row, JobCopy job) {
        if (run.key.isOwn() && !run.isFound()) {
            replicator.onLoaded(job.id(), new SpillRow(run.key, row), SpillStamp.of(run.key.table(), job));
        }
    }

    private void uncount(Run run, Row row) {
        count(run, -1);
        row.message()
                .filter(any -> row.number() > rows.lastOfPredecessors())
                .ifPresent(message -> run.byPrincipal.add(message.sender().principal(), -Job.bytes(message)));
    }

    private void endPage(Run run) {
        run.uncommitted.headMap(run.cursor, true).clear();
        if (run.jobs > 0 && run.jobs == run.uncommitted.size()) {
            run.cursor = run.uncommitted.lastKey();
            count(run, -run.jobs);
            run.uncommitted.forEach((row, job) -> {
                store.accept(job, 0);
                noteLoad(run, row, job);
            });
        }
        disk.delete(run.key.storedTable(), run.key.storedKey(), 0, run.cursor);
        if (run.key.isOwn()) {
            listener.onRemovedThrough(run.key, run.cursor);
        }
    }

    /** Reads see committed rows only. So this one follows a commit, and the next one follows that of the rows that are taken. */
    private void show(Visit visit, int pageBytes) {
        Run run = runs.get(visit.key());
        long afterRow = Math.max(Math.max(visit.afterRow(), run.cursor), run.isFound() ? takenRows.through() : 0);
        isReading = true;
        disk.whenCommitted(earlier -> disk.read(
                run.key.storedTable(),
                run.key.storedKey(),
                afterRow,
                visit.visitor().pageBytes(pageBytes),
                page -> {
                    long lastRow = offer(run, page.orElse(List.of()), visit.visitor());
                    disk.whenCommitted(failure -> {
                        isReading = false;
                        visit.visitor()
                                .onPage(earlier.isPresent() || page.isEmpty() || failure.isPresent() ? -1 : lastRow);
                    });
                }));
    }

    private long offer(Run run, List<Row> page, RowVisitor visitor) {
        long lastRow = 0;
        SortedMap<Long, Long> taken = new TreeMap<>();
        for (Row row : page) {
            if (run.jobs == 0 || (run.isFound() && row.number() > rows.lastOfPredecessors())) {
                lastRow = 0;
                break;
            }
            lastRow = row.number();
            if (run.isFound() && takenRows.covers(lastRow)) {
                continue;
            }
            Optional<JobCopy> job = jobOf(run, row);
            if (job.isEmpty() || visitor.take(job.get(), lastRow)) {
                run.uncommitted.remove(lastRow);
                job.ifPresent(one -> noteLoad(run, row.number(), one));
                taken.put(
                        lastRow,
                        job.map(one -> SpillStamp.of(run.key.table(), one)).orElse(0L));
                disk.delete(row.table(), row.key(), lastRow, lastRow);
                uncount(run, row);
            }
        }
        report(run, taken);
        return lastRow;
    }

    private static long numberOf(Row row) {
        return row.message().map(Envelope::number).orElse(0L);
    }

    private void report(Run run, SortedMap<Long, Long> taken) {
        if (!taken.isEmpty() && !run.isFound()) {
            listener.onRemoved(run.key, taken);
        }
    }
}
