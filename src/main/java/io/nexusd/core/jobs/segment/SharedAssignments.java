package io.nexusd.core.jobs.segment;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;

/** Lets segments with equal assignments share one object. Each note and row would otherwise leave its own, with the ids of two nodes. Not thread-safe. */
final class SharedAssignments {
    private final Map<Assignment, WeakReference<Assignment>> inUse = new WeakHashMap<>();

    Assignment of(Assignment assignment) {
        WeakReference<Assignment> known = inUse.get(assignment);
        Assignment shared = known == null ? null : known.get();
        if (shared == null) {
            inUse.put(assignment, new WeakReference<>(assignment));
        }
        return shared == null ? assignment : shared;
    }
}
