package io.nexusd.core.jobs;

import io.nexusd.bus.Storage;
import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A data directory that commits and reads when {@link #answer} is called. Reads see committed rows only, and those with a size limit three at a time. */
public final class FakeDisk implements JobDisk {
    private static final List<Table> JOB_TABLES = List.of(Table.SEGMENT_JOBS, Table.SEGMENT_REPLICAS);

    public boolean isOn = true;
    public boolean hangs;
    public boolean isSlow;

    /** The tables that cannot be read. */
    public final Set<Table> unreadable = new HashSet<>();

    public Optional<String> failure = Optional.empty();
    /** The groups whose shares are full; the empty name stands for replicas. */
    public final Set<String> full = new HashSet<>();
    /** How far the wall clock has been set forward. */
    public long stepMs;

    /** What is added to the times in all rows. */
    public long correctionMs;
    /** The size limit of each read so far. */
    public final List<Integer> reads = new ArrayList<>();

    /** The rows of a read with a size limit. */
    int pageRows = 3;

    public int writes;
    int commits;
    private final Map<Table, Map<String, NavigableMap<Long, Row>>> tables = new EnumMap<>(Table.class);
    private final List<Runnable> uncommitted = new ArrayList<>();
    private final Deque<Runnable> callbacks = new ArrayDeque<>();
    private final LongSupplier nowMs;

    public FakeDisk(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    private NavigableMap<Long, Row> of(Table table, String key) {
        return tables.computeIfAbsent(table, absent -> new TreeMap<>()).computeIfAbsent(key, absent -> new TreeMap<>());
    }
    /** The rows of a table, after a commit. */
    public List<Row> rows(Table table) {
        commit();
        return tables.getOrDefault(table, Map.of()).values().stream()
                .flatMap(rows -> rows.values().stream())
                .toList();
    }

    /** The messages that a power loss would leave. */
    Stream<Envelope> committed() {
        return tables.values().stream()
                .flatMap(keys -> keys.values().stream())
                .flatMap(rows -> rows.values().stream())
                .flatMap(row -> row.message().stream());
    }

    public List<Extent> extents(Table table, String prefix) {
        return rows(table).stream()
                .map(Row::key)
                .distinct()
                .filter(key -> key.startsWith(prefix))
                .map(key -> new Extent(table, key, of(table, key).size()))
                .toList();
    }

    private void commit() {
        if (!hangs && !isFailing()) {
            commits += uncommitted.isEmpty() ? 0 : 1;
            uncommitted.forEach(Runnable::run);
            uncommitted.clear();
        }
    }
    /** Returns whether anything was waiting. */
    public boolean answer() {
        boolean answers = !hangs && !callbacks.isEmpty();
        commit();
        while (answers && !callbacks.isEmpty()) {
            callbacks.remove().run();
            commit();
        }
        return answers;
    }

    public void powerOff() {
        uncommitted.clear();
        callbacks.clear();
        hangs = false;
    }

    public void setFailing(boolean fails) {
        failure = Optional.of("broken disk").filter(text -> fails);
    }

    @Override
    public boolean isOn() {
        return isOn;
    }

    @Override
    public boolean isFailing() {
        return failure.isPresent();
    }

    @Override
    public long wallMs() {
        return rowMs() + stepMs;
    }

    @Override
    public long rowMs() {
        return nowMs.getAsLong();
    }

    @Override
    public long correctionMs(long writtenMs) {
        return correctionMs;
    }

    @Override
    public boolean isRefusing() {
        return isFailing();
    }

    @Override
    public Optional<String> refusal(String group) {
        return full.contains(group) ? Optional.of("full share") : failure;
    }

    @Override
    public void put(Table table, String key, long number, Bytes state, Envelope message) {
        write(() -> of(table, key).put(number, new Row(table, key, number, state, Optional.ofNullable(message))));
    }

    @Override
    public void delete(Table table, String key, long from, long to) {
        if (from <= to) {
            write(() -> {
                of(table, key).subMap(from, true, to, true).clear();
                tables.get(table).remove(key, Map.of());
            });
        }
    }

    private void write(Runnable change) {
        if (isOn) {
            writes++;
            uncommitted.add(change);
        }
    }

    @Override
    public void whenCommitted(Consumer<Optional<String>> proceed) {
        if (isOn) {
            callbacks.add(() -> proceed.accept(failure));
        } else {
            proceed.accept(Optional.empty());
        }
    }

    @Override
    public void read(Table table, String key, long afterNumber, int maxBytes, Consumer<Optional<List<Row>>> reply) {
        reads.add(maxBytes);
        List<Row> page = of(table, key).tailMap(afterNumber, false).values().stream()
                .limit(pageRows)
                .toList();
        callbacks.add(
                () -> reply.accept(Optional.of(page).filter(rows -> !isFailing() && !unreadable.contains(table))));
    }

    @Override
    public boolean takesReplicas() {
        return isOn && refusal("").isEmpty();
    }

    @Override
    public void count(Table table, String prefix, Consumer<Optional<List<Extent>>> reply) {
        callbacks.add(() -> reply.accept(Optional.of(extents(table, prefix)).filter(rows -> !isFailing())));
    }

    @Override
    public boolean isSlow() {
        return isSlow;
    }

    @Override
    public void select(Storage.Select wanted, Consumer<Optional<List<Row>>> reply) {
        reads.add(wanted.maxBytes());
        List<Row> page = wanted.ranges().stream()
                .flatMap(range ->
                        of(range.table(), range.key()).subMap(range.from(), true, range.to(), true).values().stream())
                .limit(wanted.maxBytes() == Integer.MAX_VALUE ? Long.MAX_VALUE : pageRows)
                .map(row -> wanted.hasMessages()
                        ? row
                        : new Row(row.table(), row.key(), row.number(), row.state(), Optional.empty()))
                .toList();
        Table table = wanted.ranges().get(0).table();
        callbacks.add(
                () -> reply.accept(Optional.of(page).filter(rows -> !isFailing() && !unreadable.contains(table))));
    }

    /** While it fails, it yields nothing. */
    @Override
    public void salvage(List<Storage.Range> ranges, Consumer<List<Row>> reply) {
        reply.accept(List.of());
    }

    /** The keys that have rows of jobs. */
    public List<Extent> jobExtents() {
        return JOB_TABLES.stream().flatMap(table -> extents(table, "").stream()).toList();
    }

    /** The rows with the body of a job, after a commit. */
    public List<Row> bodies() {
        return JOB_TABLES.stream()
                .flatMap(table -> rows(table).stream())
                .filter(row -> row.message().isPresent())
                .toList();
    }

    /** Loses the committed rows of a table that meet a condition. */
    public void lose(Table table, Predicate<Row> isLost) {
        tables.getOrDefault(table, Map.of())
                .values()
                .forEach(rows -> rows.values().removeIf(isLost));
        commits++;
    }

    /** Copies the committed rows, and returns the action that puts them back. */
    public Runnable backup() {
        List<Row> saved = tables.values().stream()
                .flatMap(keys -> keys.values().stream())
                .flatMap(rows -> rows.values().stream())
                .toList();
        return () -> {
            tables.clear();
            saved.forEach(row -> of(row.table(), row.key()).put(row.number(), row));
            commits++;
        };
    }

    /** Removes all rows, and returns them. */
    List<Row> takeRows() {
        List<Row> all =
                Stream.of(Table.values()).flatMap(table -> rows(table).stream()).toList();
        tables.clear();
        return all;
    }
}
