package io.nexusd.core.replay;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The news about origins on its way through a sparse mesh. Neighbours get it at the end of the turn. Any other member learns it from its own
 * neighbours, but messages take the direct way and could overtake it, so such a member is briefed before the next message. Not thread-safe.
 */
final class Bulletins {
    private record Bulletin(long serial, Origin origin, List<String> topics, long atNs) {}

    private final Map<Origin, Set<String>> unrelayed = new LinkedHashMap<>();
    /** Bounded by the cover of the topics of this node. */
    private final List<Bulletin> ownTopics = new ArrayList<>();

    private final Deque<Bulletin> seals = new ArrayDeque<>();
    private final Map<NodeId, Long> briefedThrough = new HashMap<>();
    private long serial;

    /** Something about an origin has changed, or it has these further topics. */
    void relay(Origin origin, List<String> topics) {
        unrelayed.computeIfAbsent(origin, same -> new LinkedHashSet<>()).addAll(topics);
    }

    /** Removes what the neighbours have yet to learn: origins, each with its new topics. */
    Map<Origin, Set<String>> takeUnrelayed() {
        Map<Origin, Set<String>> taken = unrelayed.isEmpty() ? Map.of() : new LinkedHashMap<>(unrelayed);
        unrelayed.clear();
        return taken;
    }

    void onOwnTopic(Origin own, String topic, long nowNs) {
        ownTopics.add(new Bulletin(++serial, own, List.of(topic), nowNs));
    }

    /** An origin has begun its drain, and its publishers may come to this node. */
    void onSeal(Origin origin, long nowNs) {
        seals.add(new Bulletin(++serial, origin, origin.topics.filters(), nowNs));
    }

    /** Returns what a member has to know before the next message, and takes it as known from now on. */
    Map<Origin, Set<String>> brief(NodeId member) {
        long known = briefedThrough.getOrDefault(member, 0L);
        if (known == serial) {
            return Map.of();
        }
        briefedThrough.put(member, serial);
        Map<Origin, Set<String>> news = new LinkedHashMap<>();
        Stream.concat(ownTopics.stream(), seals.stream())
                .filter(bulletin -> bulletin.serial() > known)
                .forEach(bulletin -> news.computeIfAbsent(bulletin.origin(), same -> new LinkedHashSet<>())
                        .addAll(bulletin.topics()));
        return news;
    }

    /** Notes for a member may have been lost. */
    void forget(NodeId member) {
        briefedThrough.remove(member);
    }

    /** Forgets the seals that every member knows by now. */
    void trim(long nowNs) {
        seals.removeIf(seal -> nowNs - seal.atNs() > NotePeers.PATIENCE_NS);
    }
}
