package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.SegmentIndex;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Finds for order keys the first job that is only on the disk. No later job of such a key may start, so that job is read before others. Does
 * no I/O. Not thread-safe.
 */
final class KeyHorizons {
    /** One key whose first job in memory is in question. */
    static final class Search {
        private final KeyQueues.KeyQueue queue;
        private final int keyHash;
        private final long firstOrder;

        /** No job of the key on the disk has a number up to this one. */
        long horizon;

        private Place blocker;

        /** Creates the search for a key whose jobs in memory have the numbers in a range. */
        Search(KeyQueues.KeyQueue queue, String key, long firstOrder, long lastOrder) {
            this.queue = queue;
            this.firstOrder = firstOrder;
            keyHash = SegmentIndex.hash(key);
            horizon = lastOrder;
        }

        KeyQueues.KeyQueue queue() {
            return queue;
        }
    }

    private KeyHorizons() {}

    /** Lowers the horizons of some keys under one name. Only the groups in the same scope as a key count for it. */
    static void search(
            DiskBacklog backlog,
            String name,
            List<Search> searches,
            BiPredicate<KeyQueues.KeyQueue, String> sharesScope) {
        Map<Integer, List<Search>> byHash = new HashMap<>();
        BitSet keyBits = new BitSet();
        long lastOrder = 0;
        for (Search search : searches) {
            byHash.computeIfAbsent(search.keyHash, first -> new ArrayList<>(1)).add(search);
            keyBits.set(SegmentIndex.keyBit(search.keyHash));
            lastOrder = Math.max(lastOrder, search.horizon);
        }
        for (DiskBacklog.OfGroup group : backlog.withOrderedJobs(name)) {
            for (OwnedSegment owned : group.withWaiting) {
                SegmentIndex index = owned.segment.index();
                if (owned.segment.isOrdered() && index.firstOrder() <= lastOrder && index.mayHaveKeys(keyBits)) {
                    search(owned, byHash, keyBits, sharesScope);
                }
            }
        }
        searches.stream()
                .filter(search -> search.horizon < search.firstOrder)
                .forEach(search -> backlog.demand(search.blocker));
    }

    private static void search(
            OwnedSegment owned,
            Map<Integer, List<Search>> byHash,
            BitSet keyBits,
            BiPredicate<KeyQueues.KeyQueue, String> sharesScope) {
        SegmentIndex index = owned.segment.index();
        for (int slot = owned.waiting.nextSetBit(0); slot >= 0; slot = owned.waiting.nextSetBit(slot + 1)) {
            if (keyBits.get(SegmentIndex.keyBit(index.keyHash(slot)))) {
                for (Search search : byHash.getOrDefault(index.keyHash(slot), List.of())) {
                    if (index.order(slot) <= search.horizon && sharesScope.test(search.queue, owned.segment.group())) {
                        search.horizon = index.order(slot) - 1;
                        search.blocker = new Place(owned.segment, slot);
                    }
                }
            }
        }
    }
}
