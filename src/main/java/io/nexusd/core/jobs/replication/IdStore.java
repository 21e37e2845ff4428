package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.proto.jobs.RememberedIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The deduplication ids and the marks of submissions that this node knows, in memory and on disk. Copies of them merge: of two entries for an
 * id the later one counts, and an entry is deleted only by its expiry. A row has many ids and is numbered by the last of their ends, so that
 * rows expire as a range. Does no I/O. Not thread-safe.
 */
public final class IdStore {
    /** The ids in a row or a note. */
    public static final int PAGE = 4096;

    private static final int COUNTER_BITS = 20;

    /** A tombstone outlasts the copies of its id, whose ends shift by the delays of notes. */
    private static final long TOMBSTONE_LEAD_NS = 1_000_000_000L;

    private final MeshClock clock;
    private final IdTable table;
    private final JobDisk disk;
    private final Consumer<IdTable.Entry> replicate;
    private final Consumer<String> replicateAll;

    /** The groups that have got rows since the last tick. */
    private final Set<String> stored = new LinkedHashSet<>();

    private Consumer<IdTable.Entry> onStray = entry -> {};
    private long counter;

    /** Creates a store, which passes single entries to {@code replicate}, and the name of each group that it begins to hold to {@code replicateAll}. */
    IdStore(
            MeshClock clock,
            JobDisk disk,
            IdTable table,
            Consumer<IdTable.Entry> replicate,
            Consumer<String> replicateAll) {
        this.table = table;
        this.replicateAll = replicateAll;
        this.clock = clock;
        this.disk = disk;
        this.replicate = replicate;
    }

    public IdTable table() {
        return table;
    }

    /** Sets what gets each id that this node writes although it is not the holder. */
    public void onStray(Consumer<IdTable.Entry> action) {
        onStray = action;
    }

    public void setHeld(String name, boolean isHeld) {
        if (table.setHeld(name, isHeld) && isHeld) {
            replicateAll.accept(name);
        }
    }

    /** Whether this node is the holder of any name. */
    public boolean holdsAny() {
        return !table.held().isEmpty();
    }

    /** The number of the entries under those names. */
    public long heldCount() {
        return table.heldCount();
    }

    /** Null for an id that is unknown, has ended or was freed. */
    public IdTable.Entry get(String group, UUID digest) {
        IdTable.Entry entry = table.get(group, digest, clock.nowNs());
        return entry == null || isTombstone(entry) ? null : entry;
    }

    private static boolean isTombstone(IdTable.Entry entry) {
        return entry.high() == 0 && entry.low() == 0;
    }

    /** Sets an entry here and at the replica, and returns it with its version. The caller has to {@link #store} that. */
    public IdTable.Entry put(IdTable.Entry entry) {
        IdTable.Entry known = table.get(entry.group(), entry.digest(), clock.nowNs());
        long version = Math.max(clock.next(), known == null ? 0 : known.version() + 1);
        IdTable.Entry written =
                new IdTable.Entry(entry.group(), entry.digest(), entry.high(), entry.low(), entry.untilNs(), version);
        table.put(written, clock.nowNs());
        replicate.accept(written);
        if (!table.held().contains(entry.group()) && !entry.group().equals(IdTable.MARKS)) {
            onStray.accept(written);
        }
        return written;
    }

    /** Sets and stores entries of a group. */
    public void putAll(String group, Collection<IdTable.Entry> entries) {
        store(group, entries.stream().map(this::put).toList());
    }

    /** Replaces entries of a group by tombstones. */
    public void remove(String group, Collection<IdTable.Entry> entries) {
        putAll(
                group,
                entries.stream()
                        .map(entry -> new IdTable.Entry(
                                entry.group(), entry.digest(), 0, 0, entry.untilNs() + TOMBSTONE_LEAD_NS))
                        .toList());
    }

    /** Frees the ids whose message ids meet a condition. */
    public void free(String group, Predicate<UUID> isDeleted) {
        remove(
                group,
                table.of(group).stream()
                        .filter(entry -> !isTombstone(entry) && isDeleted.test(new UUID(entry.high(), entry.low())))
                        .toList());
    }

    /** Writes entries of a group to the disk. */
    public void store(String group, List<IdTable.Entry> entries) {
        if (!disk.isOn()) {
            return;
        }
        for (List<IdTable.Entry> page : Parts.of(entries, entry -> 1, PAGE)) {
            long nowNs = clock.nowNs();
            long leftNs = Long.MIN_VALUE;
            for (IdTable.Entry entry : page) {
                leftNs = Math.max(leftNs, entry.untilNs() - nowNs);
            }
            long row = ((disk.rowMs() + leftNs / 1_000_000 + 1) << COUNTER_BITS) + ++counter % (1 << COUNTER_BITS);
            disk.put(
                    Table.JOB_IDS,
                    group,
                    row,
                    Bytes.wrap(IdTable.encode(group, page, disk.rowMs(), nowNs).toByteArray()),
                    null);
            stored.add(group);
        }
    }

    /** Adds the entries of another node that are later than the known ones. */
    public void merge(String group, Collection<IdTable.Entry> entries) {
        List<IdTable.Entry> added = new ArrayList<>();
        for (IdTable.Entry entry : entries) {
            if (add(entry)) {
                added.add(entry);
            }
        }
        store(group, added);
        if (table.held().contains(group)) {
            added.forEach(replicate);
        }
    }

    private boolean add(IdTable.Entry entry) {
        boolean isNew = isNew(entry);
        if (isNew) {
            table.put(entry, clock.nowNs());
        }
        return isNew;
    }

    /** Whether an entry of another node is later than the known one. */
    public boolean isNew(IdTable.Entry entry) {
        IdTable.Entry known = table.get(entry.group(), entry.digest(), clock.nowNs());
        return entry.untilNs() - clock.nowNs() > 0 && (known == null || entry.follows(known));
    }

    /** Takes a row of {@link Table#JOB_IDS}. */
    public void restore(Row row) {
        stored.add(row.key());
        IdTable.decode(RowStates.parse(row, RememberedIds.parser()), disk.rowMs(), clock.nowNs())
                .forEach(this::add);
    }

    /** To be called about once a second. */
    void tick() {
        stored.addAll(table.expire(clock.nowNs()));
        if (disk.isOn()) {
            for (String group : stored) {
                disk.delete(
                        Table.JOB_IDS,
                        group,
                        0,
                        table.of(group).isEmpty() ? Long.MAX_VALUE : disk.rowMs() << COUNTER_BITS);
            }
        }
        stored.clear();
    }
}
