package io.nexusd.core.cluster;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tells whether all of many items are done, for a caller that asks in each turn, such as a drain. Each call begins at the item at which the
 * previous call stopped, so a call costs one test until this item is done. Does no I/O. Not thread-safe.
 */
public final class Checklist<T> {
    private final Supplier<? extends Collection<T>> items;
    private final Deque<T> unchecked = new ArrayDeque<>();

    public Checklist(Supplier<? extends Collection<T>> items) {
        this.items = items;
    }

    /** Whether all present items pass a test now. The test may also get an item that has been removed since an earlier call. */
    public boolean all(Predicate<T> isDone) {
        if (!skip(isDone)) {
            return false;
        }
        // An item that an earlier call has skipped may have changed since.
        unchecked.addAll(items.get());
        return skip(isDone);
    }

    /** Drops the first items that are done, and returns whether none is left. */
    private boolean skip(Predicate<T> isDone) {
        while (!unchecked.isEmpty() && isDone.test(unchecked.getFirst())) {
            unchecked.removeFirst();
        }
        return unchecked.isEmpty();
    }
}
