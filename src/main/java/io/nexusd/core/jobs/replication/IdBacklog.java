package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.MeshClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;

/** The ids of whole groups that have yet to be sent. It keeps only their digests, since all entries at once could exceed the heap. Not thread-safe. */
final class IdBacklog {
    /** The pages of ids that are on their way at a time. */
    static final int WINDOW = 4;

    @SuppressWarnings("ArrayRecordComponent") // It is neither compared nor shared.
    private record OfGroup(String name, long[] digests) {}

    private final IdTable table;
    private final MeshClock clock;
    private final Deque<OfGroup> groups = new ArrayDeque<>();

    /** The next digest of the first group. */
    private int next;

    private long bytes;

    IdBacklog(IdTable table, MeshClock clock) {
        this.table = table;
        this.clock = clock;
    }

    /** Adds the ids that a group has now. */
    void add(String name) {
        long[] digests = table.digests(name);
        if (digests.length > 0) {
            groups.add(new OfGroup(name, digests));
            bytes += (long) Long.BYTES * digests.length;
        }
    }

    /** Removes up to a number of ids, and returns their present entries. Ids that have ended do not count. */
    List<IdTable.Entry> take(int most) {
        List<IdTable.Entry> entries = new ArrayList<>();
        while (entries.size() < most && !groups.isEmpty()) {
            OfGroup group = groups.element();
            IdTable.Entry entry =
                    table.get(group.name(), new UUID(group.digests()[next], group.digests()[next + 1]), clock.nowNs());
            if (entry != null) {
                entries.add(entry);
            }
            next += 2;
            if (next == group.digests().length) {
                bytes -= (long) Long.BYTES * groups.remove().digests().length;
                next = 0;
            }
        }
        return entries;
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    void clear() {
        groups.clear();
        next = 0;
        bytes = 0;
    }

    long bytes() {
        return bytes;
    }
}
