package io.nexusd.core.jobs.tracking;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobQuestion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The questions that the owner of a job answers again when the job changes. Each lapses unless its node repeats it. Not thread-safe. */
final class Watchers {
    /** A further watcher learns of changes only when its node asks again. */
    private static final int MAX_WATCHERS = 200_000;

    private static final long LIFETIME_NS = 3 * Lookups.RENEWAL_NS;

    /**
     * A question that has had an answer.
     *
     * @param dueMs when the delay in that answer ends; 0 for none
     */
    record Watcher(NodeId node, JobQuestion question, Place place, long dueMs, long untilNs) {}

    private record Key(NodeId node, long serial) {}

    private final MeshClock clock;
    private final Map<String, Map<Key, Watcher>> byId = new LinkedHashMap<>();
    private int size;

    Watchers(MeshClock clock) {
        this.clock = clock;
    }

    /** The end of a watcher that begins now. */
    long nextExpiryNs() {
        return clock.nowNs() + LIFETIME_NS;
    }

    void add(Watcher watcher) {
        if (size < MAX_WATCHERS) {
            Watcher before = byId.computeIfAbsent(watcher.question().getId(), first -> new LinkedHashMap<>(2))
                    .put(new Key(watcher.node(), watcher.question().getSerial()), watcher);
            size += before == null ? 1 : 0;
        }
    }

    boolean has(String id) {
        return byId.containsKey(id);
    }

    /** Removes the watchers of a job. */
    Collection<Watcher> take(String id) {
        Map<Key, Watcher> taken = byId.remove(id);
        size -= taken == null ? 0 : taken.size();
        return taken == null ? List.of() : taken.values();
    }

    /** Removes the watchers that have lapsed, and returns the others that meet a condition, which are removed too. */
    List<Watcher> takeIf(Predicate<Watcher> condition) {
        List<Watcher> taken = new ArrayList<>();
        long nowNs = clock.nowNs();
        size = 0;
        byId.values().removeIf(ofJob -> {
            ofJob.values()
                    .removeIf(watcher ->
                            watcher.untilNs() - nowNs <= 0 || (condition.test(watcher) && taken.add(watcher)));
            size += ofJob.size();
            return ofJob.isEmpty();
        });
        return taken;
    }

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }
}
