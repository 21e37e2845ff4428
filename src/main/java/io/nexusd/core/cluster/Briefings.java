package io.nexusd.core.cluster;

import io.nexusd.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The announcements that no message may overtake. In a sparse mesh, a {@link Spread} takes them through the neighbours while messages take
 * the direct way, so a member is briefed before its next message. Does no I/O. Not thread-safe.
 *
 * @param <K> what an announcement is about
 * @param <V> its elements
 */
public final class Briefings<K, V> {
    private record Item<K, V>(long serial, K key, List<V> elements, long atNs) {}

    private final NotePeers peers;
    private final List<Item<K, V>> lasting = new ArrayList<>();
    private final Deque<Item<K, V>> passing = new ArrayDeque<>();
    private final Map<NodeId, Long> briefedThrough = new HashMap<>();
    private long serial;

    public Briefings(NotePeers peers) {
        this.peers = peers;
    }

    /** Adds an announcement for all members, also future ones. The caller bounds their number. */
    public void addLasting(K key, List<V> elements) {
        lasting.add(new Item<>(++serial, key, elements, peers.clock().nowNs()));
    }

    /** Adds an announcement that matters only until it has reached every member through the neighbours. */
    public void addPassing(K key, List<V> elements) {
        passing.add(new Item<>(++serial, key, elements, peers.clock().nowNs()));
    }

    /** False if {@link #take} has nothing for any member. */
    public boolean mayHaveAny() {
        return peers.isSparse() && serial > 0;
    }

    /** Returns what a member has to know before the next message, and takes it as known from now on. */
    public Map<K, Set<V>> take(NodeId member) {
        if (!mayHaveAny()) {
            return Map.of();
        }
        long known = briefedThrough.getOrDefault(member, 0L);
        if (known == serial) {
            return Map.of();
        }
        briefedThrough.put(member, serial);
        Map<K, Set<V>> news = new LinkedHashMap<>();
        Stream.concat(lasting.stream(), passing.stream())
                .filter(item -> item.serial() > known)
                .forEach(item -> news.computeIfAbsent(item.key(), same -> new LinkedHashSet<>())
                        .addAll(item.elements()));
        return Collections.unmodifiableMap(news);
    }

    /** Notes for a member may have been lost. */
    public void forget(NodeId member) {
        briefedThrough.remove(member);
    }

    /** To be called about once a second. */
    public void trim() {
        long nowNs = peers.clock().nowNs();
        passing.removeIf(item -> nowNs - item.atNs() > NotePeers.PATIENCE_NS);
    }
}
