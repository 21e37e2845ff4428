package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.bus.Recovery.Surveyed;
import io.nexusd.core.peers.MeshClock;
import io.nexusd.core.peers.NotePeers;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Position;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.note.ReplayNote.Fact;
import io.nexusd.model.note.ReplayNote.Status;
import io.nexusd.model.note.ReplayNote.Whereabouts;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The directory of origins, this node included: who holds their logs, on which topics they have published, and how they ended. Members
 * exchange it when they meet, so that a new node can judge a position from before its start. Reports each origin of which messages may be
 * missing. Does no I/O. Not thread-safe.
 */
final class Origins {
    private static final int MAX_ORIGINS = 8192;
    private static final int MAX_UNKNOWN = 16;
    private static final long CHECK_INTERVAL_NS = 1_000_000_000L;

    private final NotePeers peers;
    private final MeshClock clock;
    private final Consumer<Interrupted> interruptions;
    private final Map<String, Origin> origins = new LinkedHashMap<>();
    private final Origin own;
    private long forgottenThrough;

    Origins(NotePeers peers, Consumer<Interrupted> interruptions) {
        this.peers = peers;
        this.clock = peers.clock();
        this.interruptions = interruptions;
        own = obtain(peers.self().value());
        own.holders.add(peers.self());
    }

    Origin own() {
        return own;
    }

    /** Null for an unknown origin. */
    Origin get(String id) {
        return origins.get(id);
    }

    private Origin obtain(String id) {
        return origins.computeIfAbsent(id, unknown -> new Origin(id, clock.nowNs()));
    }

    /** Announces a topic of this node, unless the members know it. After a kill, they can then tell who may have lost something. */
    void onOwnTopic(String topic) {
        String added = own.topics.add(topic, 1);
        if (added != null) {
            announce(List.of(fact(own, List.of(added))));
        }
    }

    /** Announces the end of the log of this node. */
    void seal() {
        own.sealedAt = clock.next();
        own.endedNs = clock.nowNs();
        announce(List.of(fact(own)));
    }

    /** Announces that this node has inherited logs. */
    void onInherited(Collection<String> ids) {
        List<Origin> inherited =
                ids.stream().map(origins::get).filter(Objects::nonNull).toList();
        for (Origin origin : inherited) {
            hold(origin, peers.self());
            interrupt(origin);
        }
        announce(inherited.stream().map(this::fact).toList());
    }

    void announce(List<Fact> facts) {
        peers.sendToAll(new Status(clock.next(), false, facts, forgottenThrough));
    }

    Status greeting() {
        return new Status(
                clock.next(), true, origins.values().stream().map(this::fact).toList(), forgottenThrough);
    }

    private Fact fact(Origin origin) {
        return fact(origin, origin.topics.filters());
    }

    private Fact fact(Origin origin, List<String> topics) {
        Whereabouts whereabouts;
        if (origin.holders.contains(peers.self())) {
            whereabouts = Whereabouts.HELD;
        } else if (origin.holders.stream().anyMatch(peers::isReachable) || isExpected(origin)) {
            whereabouts = Whereabouts.REACHABLE;
        } else {
            whereabouts = origin.isGivenUp ? Whereabouts.LOST : Whereabouts.AWAY;
        }
        long agoMs = origin.sealedAt > 0 || origin.lostAt > 0 ? (clock.nowNs() - origin.endedNs) / 1_000_000 : 0;
        return new Fact(
                origin.id, whereabouts, topics, origin.sealedAt, origin.lostAt, agoMs, origin.isSilent, origin.isOlder);
    }

    /** Whether the log will probably be within reach in a moment. */
    boolean isExpected(Origin origin) {
        return origin.expectedUntilNs - clock.nowNs() > 0
                || origin.holders.stream().anyMatch(peers::isArriving);
    }

    void onStatus(NodeId from, Status status) {
        clock.observe(status.clock());
        forgottenThrough = Math.max(forgottenThrough, status.forgottenThrough());
        if (status.isGreeting()) {
            peers.onGreeted(from);
        }
        for (Fact fact : status.facts()) {
            if (origins.size() >= MAX_ORIGINS && !origins.containsKey(fact.origin())) {
                forgottenThrough = clock.next();
            } else if (!fact.origin().equals(own.id)) {
                merge(from, fact, status.isGreeting());
            }
        }
    }

    private void merge(NodeId from, Fact fact, boolean isGreeting) {
        boolean isNew = !origins.containsKey(fact.origin());
        boolean isOfSender = fact.origin().equals(from.value());
        Origin origin = obtain(fact.origin());
        boolean isInterrupted = isGreeting && isOfSender;
        for (String topic : fact.topics()) {
            isInterrupted |= origin.topics.add(topic, 1) != null && origin.isGivenUp;
        }
        long endedNs = clock.nowNs() - fact.endedAgoMs() * 1_000_000;
        if (fact.whereabouts() == Whereabouts.HELD) {
            isInterrupted |= hold(origin, from);
        } else if (isNew) {
            origin.isOlder = fact.isOlder();
            origin.isSilent = fact.isSilent();
            origin.isGivenUp = fact.whereabouts() == Whereabouts.LOST;
            origin.lostAt = fact.lostAt() > 0 ? fact.lostAt() : clock.next();
            origin.endedNs = endedNs;
            isInterrupted = origin.isGivenUp;
        }
        if (fact.whereabouts() == Whereabouts.REACHABLE && origin.holders.isEmpty() && !origin.isVouchedFor) {
            // A publisher may have moved from there to the sender, whose messages must not overtake the earlier ones.
            origin.isVouchedFor = true;
            origin.changedNs = clock.nowNs();
            origin.lostAt = clock.next();
            origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
            isInterrupted = true;
        }
        if (fact.sealedAt() > 0 && isOfSender) {
            peers.onDraining(from);
        }
        if (fact.sealedAt() > origin.sealedAt) {
            origin.sealedAt = fact.sealedAt();
            origin.endedNs = endedNs;
            isInterrupted = true;
            if (fact.whereabouts() != Whereabouts.LOST
                    && fact.endedAgoMs() * 1_000_000 < NotePeers.PATIENCE_NS
                    && !origin.topics.isEmpty()) {
                // Its publishers may come to this node next. This note precedes their messages on every link.
                origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
                announce(List.of(fact(origin)));
            }
        }
        if (isInterrupted) {
            interrupt(origin);
        }
    }

    private boolean hold(Origin origin, NodeId holder) {
        origin.changedNs = clock.nowNs();
        origin.lostAt = 0;
        origin.isGivenUp = false;
        origin.isVouchedFor = false;
        origin.isSilent = false;
        return origin.holders.add(holder);
    }

    /** Makes the subscriptions that the origin may concern read its log. */
    void interrupt(Origin origin) {
        List<String> topics = origin.isGivenUp && origin.hasUnknownTopics() ? List.of("#") : origin.topics.filters();
        interruptions.accept(new Interrupted(origin.id, topics, origin.received, origin.absentSince));
        if (!origin.holders.isEmpty()) {
            origin.absentSince = Long.MAX_VALUE;
        }
    }

    /**
     * A retained message was fetched from a store. Its origin forwards such messages to every member, so it may have removed this node, which
     * would learn that only from its next greeting.
     */
    void onRetainedFetched(String id, String topic) {
        Origin origin = origins.get(id);
        if (origin == null || origin == own || origin.isOlder || origin.holders.isEmpty() || origin.sealedAt > 0) {
            return;
        }
        if (origin.topics.add(topic, 1) != null || origin.checkedUntilNs - clock.nowNs() <= 0) {
            origin.checkedUntilNs = clock.nowNs() + CHECK_INTERVAL_NS;
            interrupt(origin);
        }
    }

    void onUp(NodeIdentity peer) {
        Origin origin = obtain(peer.id().value());
        origin.isOlder = !peer.has(Capability.REPLAY);
        origin.isRefused = false;
        hold(origin, peer.id());
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    void onDown(NodeId id, RemovalReason reason) {
        boolean hasFailed = reason == RemovalReason.DEAD || reason == RemovalReason.REPLACED;
        Origin member = obtain(id.value());
        for (Origin origin : List.copyOf(origins.values())) {
            if (!origin.holders.remove(id) || !origin.holders.isEmpty()) {
                continue;
            }
            lose(origin);
            if (peers.isDraining(id)) {
                // The announcement of its heir may still be on its way.
                origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
            } else if (!hasFailed) {
                // It has left in good order, so subscriptions that stay here miss nothing.
                origin.isGivenUp = true;
            } else if (reason == RemovalReason.REPLACED || member.isRefused || member.isOlder) {
                giveUp(origin);
            }
        }
    }

    private void lose(Origin origin) {
        origin.lostAt = clock.next();
        origin.changedNs = clock.nowNs();
        origin.endedNs = origin.sealedAt > 0 ? origin.endedNs : origin.changedNs;
    }

    private void giveUp(Origin origin) {
        origin.isGivenUp = true;
        origin.expectedUntilNs = clock.nowNs();
        interrupt(origin);
        if (origin.sealedAt == 0) {
            origin.absentSince = Math.min(origin.absentSince, origin.lostAt - ReplayLimits.DETECTION_NS);
        }
    }

    /** Gives up the logs that have stayed out of reach, and forgets origins that ended long ago. */
    void tick(ReplayLimits limits) {
        long nowNs = clock.nowNs();
        for (Origin origin : List.copyOf(origins.values())) {
            long unchangedNs = nowNs - origin.changedNs;
            if (origin.end() != Long.MAX_VALUE && origin != own && nowNs - origin.endedNs > limits.memoryNs()) {
                origins.remove(origin.id);
                forgottenThrough = Math.max(
                        forgottenThrough, origin.hasUnknownTopics() || !origin.topics.isEmpty() ? origin.end() : 0);
            } else if (origin.holders.isEmpty()) {
                if (!origin.isGivenUp && unchangedNs > limits.lingerNs() && !isExpected(origin)) {
                    giveUp(origin);
                }
            } else if (!origin.isOlder && unchangedNs > NotePeers.PATIENCE_NS) {
                // A status can come from a node that never becomes a member.
                origin.holders.removeIf(holder -> !holder.equals(peers.self()) && !peers.isMember(holder));
                if (origin.holders.isEmpty()) {
                    lose(origin);
                }
            }
        }
    }

    /** The origins that may have messages after a position, with those that only the position names. */
    Surveyed survey(Position position) {
        Set<String> ids = new TreeSet<>();
        position.numbers().keySet().stream().filter(origins::containsKey).forEach(ids::add);
        // One unknown origin is enough for a gap, and a client can name thousands.
        position.numbers().keySet().stream()
                .filter(id -> !origins.containsKey(id) && !position.reported().containsKey(id))
                .sorted()
                .limit(MAX_UNKNOWN)
                .forEach(ids::add);
        ids.add(position.home());
        origins.values().stream()
                .filter(origin -> origin.end() > position.floor())
                .forEach(origin -> ids.add(origin.id));
        return new Surveyed(List.copyOf(ids), forgottenThrough <= position.floor());
    }

    /** Forgets the other origins, because this node has changed its cluster. */
    void clear() {
        origins.values().removeIf(origin -> origin != own);
    }

    /** Whether a running node that is not reachable yet will probably be so in a moment. */
    boolean expectsPeers() {
        return origins.values().stream()
                .anyMatch(origin -> origin.sealedAt == 0
                        && isExpected(origin)
                        && origin.holders.stream().noneMatch(peers::isReachable));
    }
}
