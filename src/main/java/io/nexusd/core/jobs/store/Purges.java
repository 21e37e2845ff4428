package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The tracked jobs that a purge has found on the disk alone. Their outcomes need their bodies, so they stay reserved until they are read, one
 * segment at a time. Does no I/O. Not thread-safe.
 */
final class Purges {
    private record Purge(Segment segment, BitSet slots, Removal reason, List<Runnable> waits) {}

    private final JobStore store;
    private final SegmentReader reader;
    private final Deque<Purge> purges = new ArrayDeque<>();
    private boolean isBusy;
    private boolean hasFailed;

    Purges(JobStore store, SegmentReader reader) {
        this.store = store;
        this.reader = reader;
    }

    void add(Segment segment, BitSet slots, Removal reason) {
        if (!slots.isEmpty()) {
            purges.add(new Purge(segment, slots, reason, new ArrayList<>(0)));
        }
    }

    boolean has(Segment segment) {
        return purges.stream().anyMatch(purge -> purge.segment().equals(segment));
    }

    /** Runs an action, perhaps at once, when the jobs of the purges so far have ended. */
    void whenEnded(Runnable action) {
        if (purges.isEmpty()) {
            action.run();
        } else {
            purges.getLast().waits().add(action);
        }
    }

    void advance() {
        if (!isBusy && !hasFailed && !purges.isEmpty()) {
            isBusy = true;
            Purge purge = purges.element();
            reader.read(purge.segment(), purge.slots(), items -> onRead(purge, items));
        }
    }

    private void onRead(Purge purge, Optional<List<Item>> items) {
        Segment segment = purge.segment();
        hasFailed = items.isEmpty();
        for (Item item : items.orElse(List.of())) {
            purge.slots().clear(item.slot());
            store.endReserved(item.job(), new Place(segment, item.slot()), Ending.of(purge.reason()));
        }
        // A job that has changed during the read is read again.
        for (int slot : purge.slots().stream().filter(one -> !segment.has(one)).toArray()) {
            purge.slots().clear(slot);
            store.endReserved(new Place(segment, slot));
        }
        store.replace(List.of(), outcome -> {
            isBusy = false;
            if (purge.slots().isEmpty()) {
                purges.remove().waits().forEach(Runnable::run);
            }
        });
    }

    /** Begins anew after a failed read. To be called about once a second. */
    void tick() {
        hasFailed = false;
    }
}
