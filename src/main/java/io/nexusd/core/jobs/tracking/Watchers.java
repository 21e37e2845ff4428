package io.nexusd.core.jobs.tracking;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.Deadlines;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobQuestion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The questions that the owner of a job answers again when the job changes. Each lapses unless its node repeats it. Not thread-safe. */
final class Watchers {
    /** A further watcher learns of changes only when its node asks again. */
    private static final int MAX_WATCHERS = 200_000;

    private static final int INDEX_BYTES = 80;
    private static final long LIFETIME_NS = 3 * Lookups.RENEWAL_NS;

    /**
     * A question that has had an answer.
     *
     * @param dueNs when the delay in that answer ends, or else when the watcher lapses
     */
    record Watcher(NodeId node, JobQuestion question, Place place, long dueNs, long untilNs) {
        long round() {
            return question.getRound();
        }
    }

    private record Key(NodeId node, long serial, String id) {
        static Key of(Watcher watcher) {
            JobQuestion question = watcher.question();
            return new Key(watcher.node(), question.getSerial(), question.getId());
        }
    }

    private final MeshClock clock;
    private final Map<String, Map<Key, Watcher>> byId = new LinkedHashMap<>();

    /** The watchers of the jobs of each segment. */
    private final Map<Segment, Set<Key>> bySegment = new HashMap<>();

    private final Set<Segment> changed = new LinkedHashSet<>();

    /** By id, when the next watcher is due or lapses. */
    private final Deadlines deadlines = new Deadlines();

    private int size;

    Watchers(MeshClock clock) {
        this.clock = clock;
    }

    /** The end of a watcher that begins now. */
    long nextExpiryNs() {
        return clock.nowNs() + LIFETIME_NS;
    }

    /** Adds a watcher, unless its node has asked again since. That node ignores the answers to an earlier round. */
    void add(Watcher watcher) {
        Key key = Key.of(watcher);
        Watcher before = byId.getOrDefault(key.id(), Map.of()).get(key);
        if (before == null ? size >= MAX_WATCHERS : before.round() > watcher.round()) {
            return;
        }
        if (before != null) {
            unindex(before);
        }
        byId.computeIfAbsent(key.id(), first -> new LinkedHashMap<>(2)).put(key, watcher);
        bySegment
                .computeIfAbsent(watcher.place().segment(), first -> new LinkedHashSet<>(2))
                .add(key);
        size++;
        deadlines.add(key.id(), watcher.dueNs());
    }

    private void unindex(Watcher watcher) {
        size--;
        bySegment.computeIfPresent(
                watcher.place().segment(),
                (same, keys) -> keys.remove(Key.of(watcher)) && keys.isEmpty() ? null : keys);
    }

    /** Has the next {@link #takeIf} visit the watchers of the jobs of a segment. */
    void onChanged(Segment segment) {
        if (bySegment.containsKey(segment)) {
            changed.add(segment);
        }
    }

    boolean has(String id) {
        return byId.containsKey(id);
    }

    /** Removes the watchers of a job. */
    Collection<Watcher> take(String id) {
        Map<Key, Watcher> taken = byId.remove(id);
        if (taken == null) {
            return List.of();
        }
        taken.values().forEach(this::unindex);
        deadlines.remove(id);
        return taken.values();
    }

    /**
     * Removes the watchers that have lapsed, and returns the others that meet a condition, which are removed too. It
     * visits only the jobs whose segments have changed, and those with a watcher that is due.
     */
    List<Watcher> takeIf(Predicate<Watcher> condition) {
        long nowNs = clock.nowNs();
        Set<String> ids = new LinkedHashSet<>(deadlines.takeDue(nowNs));
        changed.forEach(segment -> bySegment.getOrDefault(segment, Set.of()).forEach(key -> ids.add(key.id())));
        changed.clear();
        List<Watcher> taken = new ArrayList<>();
        for (String id : ids) {
            for (Watcher watcher : take(id)) {
                boolean hasLapsed = watcher.untilNs() - nowNs <= 0;
                if (!hasLapsed && condition.test(watcher)) {
                    taken.add(watcher);
                } else if (!hasLapsed) {
                    add(watcher);
                }
            }
        }
        return taken;
    }

    /** The memory of the indexes. */
    long indexBytes() {
        return deadlines.bytes() + (long) INDEX_BYTES * size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    int size() {
        return size;
    }
}
