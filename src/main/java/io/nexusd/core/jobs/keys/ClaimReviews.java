package io.nexusd.core.jobs.keys;

import io.nexusd.core.jobs.groups.GroupChanges;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.replication.Whereabouts;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.SharedFilter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/** Chooses the names whose claims a tick visits, and leaves out those under which nothing has happened. Does no I/O. Not thread-safe. */
final class ClaimReviews {
    /** Each tick also visits this many claims in turn, since no event announces the end of a wait for an absent directory. */
    private static final int SWEEP = 32;

    private final GroupChanges.Reader groups;
    private final IdTable ids;
    private final Whereabouts whereabouts;
    private final Set<String> due = new LinkedHashSet<>();

    /** The names that have claims, in the order of their turns. */
    private final SequencedSet<String> turns = new LinkedHashSet<>();

    ClaimReviews(JobParts parts) {
        groups = parts.groups().changes().newReader();
        ids = parts.replication().ids().table();
        whereabouts = parts.replication().whereabouts();
    }

    void onAdded(String name) {
        turns.add(name);
    }

    void onRemoved(String name) {
        turns.remove(name);
    }

    /** Has the next tick visit a name. */
    void request(String name) {
        due.add(name);
    }

    /** The names for this tick. Each has a claim, or keys that need one. */
    List<String> next() {
        for (int left = Math.min(SWEEP, turns.size()); left > 0; left--) {
            due.add(turns.getFirst());
            turns.addLast(turns.getFirst());
        }
        groups.take().forEach(key -> due.add(SharedFilter.nameOf(key)));
        due.addAll(ids.takeChangedNames());
        due.addAll(whereabouts.takeChangedNames());
        List<String> names = due.stream()
                .filter(name -> turns.contains(name) || !ids.of(name).isEmpty() || whereabouts.isKeyed(name))
                .toList();
        due.clear();
        return names;
    }
}
