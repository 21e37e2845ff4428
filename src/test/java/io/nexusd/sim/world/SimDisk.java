package io.nexusd.sim.world;

import io.nexusd.bus.Storage;
import io.nexusd.storage.Database;
import io.nexusd.storage.StorageException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The data directory of a machine. An operation takes effect at the end of its latency, so a kill before that loses it. */
public final class SimDisk implements Database {
    private static final long TOTAL_BYTES = 1L << 40;

    /** Gets each row that appears on the disk or disappears from it. */
    public interface Observer {
        /** Null stands for no row. */
        void onChange(Entry before, Entry after);
    }

    private record Key(int table, String key, long number) {
        static Key of(Entry entry) {
            return new Key(entry.table(), entry.key(), entry.number());
        }
    }

    /** The content of a row before a commit; null if the row did not exist. */
    private record Before(Key key, Entry entry) {}

    private record Commit(long atNs, long earlierAliveAtMs, List<Before> rows) {}

    private final Deque<Commit> history = new ArrayDeque<>();

    /** The rows that cannot be read, until they are deleted or written again. */
    private final Set<Key> unreadable = new HashSet<>();

    private boolean keepsHistory;
    private Observer observer = (before, after) -> {};

    private final NavigableMap<Key, Entry> rows = new TreeMap<>(
            Comparator.comparingInt(Key::table).thenComparing(Key::key).thenComparingLong(Key::number));

    Duration latency = Duration.ofMillis(3);

    private Duration delay = Duration.ZERO;

    /** Operations end in their order, also when the delay falls. */
    private long lastEndNs;

    private List<Storage.Extent> jobs = List.of();
    private long aliveAtMs = -1;
    private long bytes;
    private long commits;
    private long writtenBytes;
    private boolean isFailing;
    private boolean failsSelects;
    private boolean isFull;
    private final Map<Storage.Share, Long> shares = new HashMap<>();
    /** The operations that wait while it hangs; otherwise null. */
    private List<Runnable> held;

    /** Makes every commit fail, or ends that. */
    public void setFailing(boolean failing) {
        isFailing = failing;
    }

    /** Makes every read of ranges fail, or ends that. */
    public void setFailingSelects(boolean failing) {
        failsSelects = failing;
    }

    /** Lets other files take the free room of the volume, or ends that. */
    public void setFull(boolean full) {
        isFull = full;
    }

    /** Makes every operation hang. */
    public void stall() {
        held = new ArrayList<>();
    }

    /** Ends the operations that hang. */
    public void resume() {
        List<Runnable> due = held;
        held = null;
        due.forEach(Runnable::run);
    }

    /** Runs an operation of a process at the end of its latency. */
    void schedule(Host host, Runnable operation) {
        if (held == null) {
            long nowNs = World.current.nowNs();
            lastEndNs = Math.max(lastEndNs, nowNs + latency.plus(delay).toNanos());
            host.after(lastEndNs - nowNs, operation);
        } else {
            held.add(() -> schedule(host, operation));
        }
    }

    /** Sets the time of each later operation. */
    public void setLatency(Duration time) {
        latency = time;
    }

    /** Adds to the latency of later operations. */
    public void setDelay(Duration time) {
        delay = time;
    }

    public long rows(Storage.Table table) {
        return rows.subMap(new Key(table.id(), "", Long.MIN_VALUE), new Key(table.id() + 1, "", Long.MIN_VALUE))
                .size();
    }

    public boolean has(Storage.Table table, String key, long number) {
        return rows.containsKey(new Key(table.id(), key, number));
    }

    public long commits() {
        return commits;
    }

    Database open() {
        aliveAtMs = aliveAtMs < 0 ? Hooks.currentTimeMillis() : aliveAtMs;
        jobs = new ArrayList<>();
        for (Storage.Table table : JOB_TABLES) {
            rows.keySet().stream()
                    .filter(key -> key.table() == table.id())
                    .collect(Collectors.groupingBy(Key::key, TreeMap::new, Collectors.counting()))
                    .forEach((group, count) -> jobs.add(new Storage.Extent(table, group, count)));
        }
        return this;
    }

    @Override
    public long aliveAtMs() {
        return aliveAtMs;
    }

    @Override
    public List<Storage.Extent> jobs() {
        return jobs;
    }

    @Override
    public void commit(List<Storage.Range> deletes, List<Entry> puts) throws StorageException {
        if (isFailing) {
            throw new StorageException("disk I/O error");
        }
        Commit commit = new Commit(World.current.nowNs(), aliveAtMs, new ArrayList<>());
        // In this order, the observer does not see a job disappear that only changes its row.
        List<Key> deleted = deletes.stream()
                .flatMap(range -> rows
                        .subMap(
                                new Key(range.table().id(), range.key(), range.from()),
                                true,
                                new Key(range.table().id(), range.key(), range.to()),
                                true)
                        .keySet()
                        .stream())
                .collect(Collectors.toCollection(ArrayList::new));
        Set<Key> written = new HashSet<>();
        for (Entry entry : puts) {
            writtenBytes += size(entry);
            written.add(Key.of(entry));
            commit.rows.add(replace(Key.of(entry), entry));
        }
        deleted.removeIf(written::contains);
        deleted.forEach(key -> commit.rows.add(replace(key, null)));
        if (keepsHistory) {
            history.add(commit);
        }
        commits++;
        aliveAtMs = Hooks.currentTimeMillis();
    }

    /** Writes a row, or deletes it if the entry is null. */
    private Before replace(Key key, Entry entry) {
        Entry before = entry == null ? rows.remove(key) : rows.put(key, entry);
        long change = size(entry) - size(before);
        bytes += change;
        shares.merge(Storage.Share.of(Storage.Table.withId(key.table()).orElseThrow(), key.key()), change, Long::sum);
        observer.onChange(unreadable.remove(key) ? null : before, entry);
        return new Before(key, before);
    }

    @Override
    public List<Entry> read(Storage.Read wanted) throws StorageException {
        List<Entry> page = new ArrayList<>();
        long room = wanted.maxBytes();
        for (Entry entry : rows.tailMap(new Key(wanted.table().id(), wanted.key(), wanted.afterNumber()), false)
                .values()) {
            if (room <= 0
                    || entry.table() != wanted.table().id()
                    || (wanted.staysInKey() && !entry.key().equals(wanted.key()))) {
                break;
            }
            if (unreadable.contains(Key.of(entry))) {
                throw new StorageException("database disk image is malformed");
            }
            page.add(entry);
            room -= size(entry);
        }
        return page;
    }

    @Override
    public List<Entry> select(Storage.Select wanted) throws StorageException {
        if (failsSelects) {
            throw new StorageException("disk I/O error");
        }
        List<Entry> page = new ArrayList<>();
        long room = wanted.maxBytes();
        for (Storage.Range range : wanted.ranges()) {
            int table = range.table().id();
            for (Entry entry : rows.subMap(
                            new Key(table, range.key(), range.from()),
                            true,
                            new Key(table, range.key(), range.to()),
                            true)
                    .values()) {
                if (room <= 0) {
                    return page;
                }
                if (!unreadable.contains(Key.of(entry))) {
                    page.add(wanted.hasMessages() ? entry : entry.withoutMessage());
                    room -= size(entry);
                }
            }
        }
        return page;
    }

    @Override
    public void maintain(String cluster) {
        aliveAtMs = Hooks.currentTimeMillis();
    }

    @Override
    public long probe() throws StorageException {
        if (isFailing) {
            throw new StorageException("disk I/O error");
        }
        return latency.plus(delay).toMillis();
    }

    @Override
    public long jobBytes() {
        return shares.entrySet().stream()
                .filter(share -> share.getKey().table() == Storage.Table.JOBS
                        || share.getKey().table() == Storage.Table.JOB_REPLICAS)
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Override
    public Usage usage() {
        return new Usage(bytes, isFull ? 0 : TOTAL_BYTES - bytes, TOTAL_BYTES, new HashMap<>(shares));
    }

    @Override
    public void close() {
        aliveAtMs = Hooks.currentTimeMillis();
    }

    private static long size(Entry entry) {
        return entry == null ? 0 : 64L + entry.key().length() + entry.state().length + entry.message().length;
    }

    @Override
    public List<Storage.Extent> count(Storage.Keys keys) {
        return rows.keySet().stream()
                .filter(key -> key.table() == keys.table().id() && key.key().startsWith(keys.prefix()))
                .collect(Collectors.groupingBy(Key::key, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .map(key -> new Storage.Extent(keys.table(), key.getKey(), key.getValue()))
                .toList();
    }

    /** Lets {@link #rewind} undo the commits from now on. That keeps every deleted row in memory. */
    public void keepHistory() {
        keepsHistory = true;
    }

    public void observe(Observer changes) {
        observer = changes;
    }

    /** Replaces it by an empty one, while no process uses it. */
    public void destroy() {
        List.copyOf(rows.keySet()).forEach(key -> replace(key, null));
        history.clear();
        shares.clear();
        aliveAtMs = -1;
    }

    /**
     * Undoes the commits after a moment, as an earlier snapshot or a cut log does, while no process uses the disk. Returns the time of the first
     * commit that was undone, or the present time if there is none.
     */
    public long rewind(long toNs) {
        if (!keepsHistory) {
            throw new IllegalStateException(
                    "this disk has kept no commits to undo; call keepHistory before its node starts");
        }
        long firstNs = World.current.nowNs();
        while (!history.isEmpty() && history.getLast().atNs > toNs) {
            Commit undone = history.removeLast();
            for (int i = undone.rows.size() - 1; i >= 0; i--) {
                replace(undone.rows.get(i).key, undone.rows.get(i).entry);
            }
            aliveAtMs = undone.earlierAliveAtMs;
            firstNs = undone.atNs;
        }
        return firstNs;
    }

    /** Removes the identity of the volume, as {@code nexusd backup} does. */
    public void turnIntoBackup() {
        int table = Storage.Table.SERVERS.id();
        List.copyOf(rows.subMap(new Key(table, "", Long.MIN_VALUE), true, new Key(table, "", Long.MAX_VALUE), true)
                        .keySet())
                .forEach(key -> replace(key, null));
    }

    /** The rows that meet a condition, in their order on the disk. */
    public List<Entry> select(Predicate<Entry> condition) {
        return rows.values().stream().filter(condition).toList();
    }

    /** Gives a row a wrong checksum, so that it is read without its content. */
    public void damageRow(Entry row) {
        replace(Key.of(row), new Entry(row.table(), row.key(), row.number(), new byte[0], new byte[0]));
    }

    /** Makes each read fail that reaches one of these rows. */
    public void damagePage(List<Entry> page) {
        page.stream().filter(row -> unreadable.add(Key.of(row))).forEach(row -> observer.onChange(row, null));
    }

    /** The size of all rows that it has ever written. */
    public long writtenBytes() {
        return writtenBytes;
    }
}
