package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.context.Deadlines;
import io.nexusd.proto.jobs.RememberedIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Remembered ids by the name of their group, each with a value and an end. Not thread-safe. */
public final class IdTable {
    /** The memory of an id, whatever its length. */
    public static final int ENTRY_BYTES = 64;

    /** No group has this name. The marks of keyless submissions are kept under it, and have no holder. */
    public static final String MARKS = "/";

    /** Nor has any group this name, under which the facts of {@link Twins} are kept. */
    static final String TWINS = "//";

    private static final int NUMBERS = 5;

    /**
     * The digest of an id, a value of 128 bits, and its end on the monotonic clock.
     *
     * @param version the clock of the mesh when it was written; 0 before that, and in a row of format 1
     */
    public record Entry(String group, UUID digest, long high, long low, long untilNs, long version) {
        public Entry(String group, UUID digest, long high, long low, long untilNs) {
            this(group, digest, high, low, untilNs, 0);
        }

        public String messageId() {
            return new UUID(high, low).toString();
        }

        /** Whether it replaces another entry for its id. */
        boolean follows(Entry other) {
            return version == 0 ? untilNs - other.untilNs > 0 : version > other.version;
        }
    }

    /** The entries of a group are roughly in the order of their ends. */
    private final Map<String, PackedIds> byGroup = new LinkedHashMap<>();

    /** The names whose holder this node is. Of the others it has only copies. */
    private final Set<String> held = new LinkedHashSet<>();

    /** The end of the first entry of each group. */
    private final Deadlines ends = new Deadlines();

    /** The groups that have got their first entry or lost their last one. */
    private final Set<String> changed = new LinkedHashSet<>();

    private long size;
    private long heldCount;

    /** Returns whether that is a change. */
    boolean setHeld(String name, boolean isHeld) {
        boolean isNew = isHeld ? held.add(name) : held.remove(name);
        heldCount += isNew ? (isHeld ? 1L : -1L) * of(name).size() : 0;
        return isNew;
    }

    Set<String> held() {
        return held;
    }

    long heldCount() {
        return heldCount;
    }

    private void count(String group, int change) {
        size += change;
        heldCount += change != 0 && held.contains(group) ? change : 0;
    }

    /** Null for an id that is unknown or has ended. */
    public Entry get(String group, UUID digest, long nowNs) {
        PackedIds entries = byGroup.get(group);
        Entry entry = entries == null ? null : entries.get(digest);
        return entry == null || entry.untilNs() - nowNs <= 0 ? null : entry;
    }

    /** Sets an entry, or removes its id if it has ended. */
    public void put(Entry entry, long nowNs) {
        PackedIds entries = byGroup.computeIfAbsent(entry.group(), PackedIds::new);
        int before = entries.size();
        if (entry.untilNs() - nowNs > 0) {
            entries.put(entry);
        } else {
            entries.delete(entry.digest());
        }
        onChanged(entry.group(), entries, before);
    }

    private void onChanged(String group, PackedIds entries, int sizeBefore) {
        count(group, entries.size() - sizeBefore);
        if (entries.isEmpty()) {
            byGroup.remove(group);
            ends.remove(group);
        } else {
            ends.add(group, entries.firstUntilNs());
        }
        if (entries.isEmpty() || sizeBefore == 0) {
            changed.add(group);
        }
    }

    /** Removes the entries that have ended, and returns the groups that may have had some. */
    List<String> expire(long nowNs) {
        List<String> due = ends.takeDue(nowNs);
        for (String group : due) {
            PackedIds entries = byGroup.get(group);
            int before = entries.size();
            entries.expire(nowNs);
            onChanged(group, entries, before);
        }
        return due;
    }

    /** The names that have got their first id or lost their last one since the last call. */
    public List<String> takeChangedNames() {
        List<String> names = namesAmong(changed);
        changed.clear();
        return names;
    }

    long deadlineBytes() {
        return ends.bytes();
    }

    /** The two halves of each digest of a group. */
    long[] digests(String group) {
        PackedIds entries = byGroup.get(group);
        return entries == null ? new long[0] : entries.digests();
    }

    public Set<String> groups() {
        return byGroup.keySet();
    }

    public Collection<Entry> of(String group) {
        PackedIds entries = byGroup.get(group);
        return entries == null ? List.of() : entries;
    }

    public Stream<Entry> all() {
        return byGroup.values().stream().flatMap(PackedIds::stream);
    }

    public long bytes() {
        return size * ENTRY_BYTES;
    }

    /** Encodes entries of one group, with their ends on a clock that reads {@code nowMs}. */
    public static RememberedIds encode(String group, Collection<Entry> entries, long nowMs, long nowNs) {
        RememberedIds.Builder out = RememberedIds.newBuilder().setGroup(group);
        for (Entry entry : entries) {
            out.addEntries(entry.digest().getMostSignificantBits())
                    .addEntries(entry.digest().getLeastSignificantBits())
                    .addEntries(entry.high())
                    .addEntries(entry.low())
                    .addEntries(nowMs + Math.max(0, (entry.untilNs() - nowNs + 999_999) / 1_000_000))
                    .addVersions(entry.version());
        }
        return out.build();
    }

    public static List<Entry> decode(RememberedIds in, long nowMs, long nowNs) {
        String group = in.getGroup().intern();
        List<Entry> entries = new ArrayList<>();
        for (int at = 0; at + NUMBERS <= in.getEntriesCount(); at += NUMBERS) {
            entries.add(new Entry(
                    group,
                    new UUID(in.getEntries(at), in.getEntries(at + 1)),
                    in.getEntries(at + 2),
                    in.getEntries(at + 3),
                    nowNs + (in.getEntries(at + 4) - nowMs) * 1_000_000,
                    at / NUMBERS < in.getVersionsCount() ? in.getVersions(at / NUMBERS) : 0));
        }
        return entries;
    }

    /** The names of the groups that have ids. */
    public List<String> names() {
        return namesAmong(byGroup.keySet());
    }

    private static List<String> namesAmong(Set<String> groups) {
        return groups.stream()
                .filter(name -> !name.equals(MARKS) && !name.equals(TWINS))
                .toList();
    }
}
