package io.nexusd.core.jobs.store;

import java.util.SortedMap;
import java.util.function.BooleanSupplier;

/** Gets the removals of spilled jobs, which their second volume has to learn. */
public interface SpillListener {
    /** That of a node without a data directory. */
    SpillListener NONE = new SpillListener() {};

    /** Rows were removed, each with the number of its message. */
    default void onRemoved(RunId run, SortedMap<Long, Long> rows) {}

    /** All rows up to one were removed. */
    default void onRemovedThrough(RunId run, long row) {}

    /** Runs an action, perhaps at once, when the volumes in reach have learned of the removals so far. */
    default void whenLearned(Runnable proceed) {
        proceed.run();
    }

    /** The removals so far must not wait for a standby, because this node needs them applied to shrink for one. */
    default void expedite() {}

    /** A condition that holds once the volumes in reach have learned of the removals so far, except for those whose disks lag. */
    default BooleanSupplier watchRemovals() {
        return () -> true;
    }
}
