package io.nexusd.core.jobs.context;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The next time at which each group needs a visit, so that a tick leaves out the other groups. Does no I/O. Not thread-safe. */
public final class Deadlines {
    private static final int ENTRY_BYTES = 104;

    private record Deadline(String group, long dueNs) {}

    private final Map<String, Deadline> byGroup = new HashMap<>();
    private final NavigableSet<Deadline> byTime = new TreeSet<>((one, other) -> one.dueNs() == other.dueNs()
            ? one.group().compareTo(other.group())
            : Long.signum(one.dueNs() - other.dueNs()));

    /** Sets the deadline of a group, unless the group has an earlier one. */
    public void add(String group, long dueNs) {
        Deadline known = byGroup.get(group);
        if (known == null || dueNs - known.dueNs() < 0) {
            remove(group);
            Deadline added = new Deadline(group, dueNs);
            byGroup.put(group, added);
            byTime.add(added);
        }
    }

    public void remove(String group) {
        Deadline known = byGroup.remove(group);
        if (known != null) {
            byTime.remove(known);
        }
    }

    /** Removes the deadlines that have come, and returns their groups, the earliest first. */
    public List<String> takeDue(long nowNs) {
        List<String> due = new ArrayList<>();
        while (!byTime.isEmpty() && byTime.first().dueNs() - nowNs <= 0) {
            due.add(byTime.first().group());
            remove(due.getLast());
        }
        return due;
    }

    public long bytes() {
        return (long) ENTRY_BYTES * byGroup.size();
    }
}
