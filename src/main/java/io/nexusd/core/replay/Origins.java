package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.bus.Recovery.Surveyed;
import io.nexusd.bus.Recovery.Unheard;
import io.nexusd.core.cluster.ClockReadings;
import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Position;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.TopicCover;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The directory of origins, this node included: who holds their logs, on which topics they have published, and how they ended.
 * Reports each origin of which messages may be missing. Does no I/O. Not thread-safe.
 */
final class Origins {
    private static final int MAX_ORIGINS = 8192;
    private static final int MAX_UNKNOWN = 16;
    private static final int MAX_FORGOTTEN = 1024;
    private static final long CHECK_INTERVAL_NS = 1_000_000_000L;

    private record Absence(long received, long since, boolean isHeardToItsEnd) {}

    private final NotePeers peers;
    private final MeshClock clock;
    private final Supplier<ReplayLimits> limits;
    private final Consumer<Interrupted> interruptions;
    private final Map<String, Origin> origins = new LinkedHashMap<>();

    /** An origin may return from behind a partition with a log of which the subscriptions have read a part. */
    private final Map<String, Absence> forgotten = new BoundedMap<>(MAX_FORGOTTEN);

    /** The forgotten origins that have drained. A member that was away for long still takes them for running. */
    private final Set<String> drained = BoundedMap.newSet(MAX_FORGOTTEN);

    private final OriginNews news;
    private final Origin own;
    private final Freezes freezes;
    private final Absences absences;
    private final Silences silences;
    private boolean hasMetServer;
    private long forgottenThrough;
    private long tickedNs;

    Origins(NotePeers peers, Supplier<ReplayLimits> limits, Consumer<Interrupted> interruptions) {
        this.peers = peers;
        this.limits = limits;
        this.clock = peers.clock();
        this.interruptions = interruptions;
        tickedNs = clock.nowNs();
        freezes = new Freezes(clock);
        absences = new Absences(clock, limits);
        silences = new Silences(peers);
        news = new OriginNews(peers, this);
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

    Collection<Origin> all() {
        return origins.values();
    }

    OriginNews news() {
        return news;
    }

    Absences absences() {
        return absences;
    }

    Silences silences() {
        return silences;
    }

    boolean isFull() {
        return origins.size() >= MAX_ORIGINS;
    }

    /** The clock up to which origins may have published that this node or a member no longer knows. */
    long forgottenThrough() {
        return forgottenThrough;
    }

    void onForgotten(long through) {
        forgottenThrough = Math.max(forgottenThrough, through);
    }

    boolean hasDrainedLongAgo(String id) {
        return !origins.containsKey(id) && drained.contains(id);
    }

    Origin obtain(String id) {
        return origins.computeIfAbsent(id, unknown -> {
            Origin origin = new Origin(id, clock.nowNs());
            Absence absence = forgotten.remove(id);
            if (absence != null) {
                origin.received = absence.received();
                origin.absentSince = absence.since();
                origin.isRefused = absence.isHeardToItsEnd();
            }
            return origin;
        });
    }

    void setMute(NodeId id, boolean isMute) {
        Origin origin = origins.get(id.value());
        if (origin != null) {
            origin.isMute = isMute;
            origin.blocked = isMute ? origin.blocked : null;
            origin.heardNs = isMute ? origin.heardNs : clock.nowNs();
        }
    }

    /** Announces a topic of this node, unless the members know it. After a kill, they can then tell who may have lost something. */
    void onOwnTopic(String topic, long number) {
        own.firstAt = own.firstAt == 0 ? number : own.firstAt;
        String added = own.topics.add(topic, 1);
        if (added != null) {
            news.announceTopic(added);
        }
    }

    /** Announces the end of the log of this node. */
    void seal() {
        own.sealedAt = clock.next();
        own.endedNs = clock.nowNs();
        news.announce(List.of(own));
        nameNewcomers(origins.values());
    }

    /** Announces the members that have just joined. Sessions may move to one, so a node that has not met it must wait for its answer. */
    private void nameNewcomers(Collection<Origin> known) {
        List<Origin> newcomers = known.stream()
                .filter(origin -> origin.sealedAt == 0 && peers.hasJustJoined(new NodeId(origin.id)))
                .toList();
        if (!newcomers.isEmpty() && !peers.waves().dependsOnRelays()) {
            news.announce(newcomers);
        }
    }

    /** Announces that this node has inherited logs. */
    void onInherited(Collection<String> ids) {
        List<Origin> inherited =
                ids.stream().map(origins::get).filter(Objects::nonNull).toList();
        for (Origin origin : inherited) {
            hold(origin, peers.self());
            origin.addHeir(peers.self());
            interrupt(origin);
        }
        news.announce(inherited);
    }

    /** Whether the log will probably be within reach in a moment. */
    boolean isExpected(Origin origin) {
        return origin.expectedUntilNs - clock.nowNs() > 0
                || origin.holders.stream().anyMatch(peers::isArriving);
    }

    /** Whether the log of a running origin is read only for the topics that it has announced, since each read may open a link. */
    boolean isPassedOver(Origin origin) {
        return origin.sealedAt == 0 && peers.isOnDemand(new NodeId(origin.id));
    }

    boolean hold(Origin origin, NodeId holder) {
        absences.onHeld(origin, holder);
        origin.changedNs = clock.nowNs();
        origin.lostAt = 0;
        origin.isGivenUp = false;
        origin.isVouchedFor = false;
        return origin.holders.add(holder);
    }

    /** Makes the subscriptions that the origin may concern read its log. */
    void interrupt(Origin origin) {
        if (origin.end() != Long.MAX_VALUE
                && clock.nowNs() - origin.endedNs > limits.get().memoryNs() / 2) {
            // Its log is empty, and a subscription that reads it after it is forgotten would report a gap.
            return;
        }
        List<String> topics = origin.isGivenUp && origin.hasUnknownTopics() ? List.of("#") : origin.topics.filters();
        List<Unheard> unheard = new ArrayList<>();
        origin.unheard(true).filter(any -> origin.absentSince == 0).ifPresent(unheard::add);
        absences.justEnded(origin).ifPresent(unheard::add);
        interruptions.accept(
                new Interrupted(origin.id, topics, origin.received, origin.absentSince, false, 0, unheard));
    }

    /** Gives a gap to the subscriptions that want what a running origin cannot send. */
    void onBlocked(NodeId id, Map<String, Long> published) {
        if (get(id.value()) == null && !isFull()) {
            lose(obtain(id.value()));
        }
        Origin origin = get(id.value());
        if (origin == null || origin.sealedAt > 0) {
            return;
        }
        long known = Math.max(origin.received, origin.blocked == null ? 0 : origin.blocked.highest(List.of("#")));
        origin.blocked = new TopicCover(Origin.ANNOUNCED_TOPICS);
        published.forEach(origin.blocked::add);
        List<String> missed = published.keySet().stream()
                .filter(topic -> published.get(topic) > known)
                .toList();
        if (!missed.isEmpty()) {
            interruptions.accept(new Interrupted(origin.id, missed, origin.received, 0));
        }
    }

    /** A member has not forwarded some messages. */
    void onHole(NodeId id) {
        Origin origin = origins.get(id.value());
        if (origin == null) {
            return;
        }
        if (peers.isOnDemand(id)) {
            // Its silence was ordinary, so nothing tells for how long it could not open a link.
            origin.absentSince = 0;
            origin.absentNs = clock.nowNs();
        }
        interrupt(origin);
    }

    /**
     * A retained message was fetched from a store. Its origin forwards such messages to every member, so it may have removed this node, which
     * would learn that only from its next greeting.
     */
    void onRetainedFetched(String id, String topic) {
        Origin origin = origins.get(id);
        if (origin == null || origin == own || origin.holders.isEmpty() || origin.sealedAt > 0) {
            return;
        }
        if (origin.topics.add(topic, 1) != null || origin.checkedUntilNs - clock.nowNs() <= 0) {
            origin.checkedUntilNs = clock.nowNs() + CHECK_INTERVAL_NS;
            interrupt(origin);
        }
    }

    void onUp(NodeIdentity peer) {
        Origin origin = obtain(peer.id().value());
        origin.isRefused = false;
        origin.hasDisk = peer.hasDisk();
        hasMetServer |= !peers.placement().isSidecar(peer.id());
        hold(origin, peer.id());
        if (own.sealedAt > 0) {
            nameNewcomers(List.of(origin));
        }
        if (origin.sealedAt > 0) {
            peers.onDraining(peer.id());
        }
        if (origin.isRemoved) {
            // It does not know the subscriptions that began meanwhile, and they did not await it.
            origin.isRemoved = false;
            origin.outdatedUntilNs = clock.nowNs() + 2 * NotePeers.PATIENCE_NS;
            onUnconfirmed(
                    peer.id(),
                    clock.ago(clock.nowNs() - origin.endedNs + ReplayLimits.DETECTION_NS),
                    2 * NotePeers.PATIENCE_NS);
            if (peers.isOnDemand(peer.id())) {
                interrupt(origin);
            }
        }
        if (peers.isOnDemand(peer.id())) {
            // No greeting will name the logs that it has inherited.
            for (Origin inherited : origins.values()) {
                if (inherited.heirs.contains(peer.id()) && hold(inherited, peer.id())) {
                    interrupt(inherited);
                }
            }
        }
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    void onDown(NodeId id, RemovalReason reason) {
        boolean hasFailed = reason == RemovalReason.DEAD || reason == RemovalReason.REPLACED;
        Origin member = obtain(id.value());
        member.isRemoved = hasFailed;
        member.isReplaced = reason == RemovalReason.REPLACED;
        member.isSilent |= hasFailed && mayHaveRemovedThisNode(member);
        news.briefings.forget(id);
        if (hasFailed && (member.isSilent || member.isRefused)) {
            news.spread.relay(member, new LinkedHashSet<>());
        }
        for (Origin origin : List.copyOf(origins.values())) {
            if (!origin.holders.remove(id) || !origin.holders.isEmpty()) {
                continue;
            }
            lose(origin);
            if (peers.isDraining(id) || member.sealedAt > 0) {
                // The announcement of its heir may still be on its way.
                origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
            } else if (!hasFailed) {
                origin.isGivenUp = true;
                boolean lacksSeal = reason == RemovalReason.LEFT && origin == member;
                if (lacksSeal || peers.isOnDemand(id)) {
                    // Its seal may take another way than its departure.
                    origin.expectedUntilNs = clock.nowNs() + NotePeers.PATIENCE_NS;
                }
                if (lacksSeal) {
                    // Its last messages may not have arrived either.
                    interrupt(origin);
                }
            } else if (reason == RemovalReason.REPLACED || member.isRefused) {
                giveUp(origin);
            }
        }
        if (hasFailed
                && member.sealedAt == 0
                && (!member.topics.isEmpty() || member.isHeardToItsEnd())
                && !peers.isOnDemand(id)) {
            // This node may be the only one that has heard of its last topic, or that knows it had none.
            news.announce(List.of(member));
        }
    }

    /** Makes the subscriptions that began after a reading of the clock read the log of a member, also for its new topics of the next time. */
    void onUnconfirmed(NodeId id, long since, long forNs) {
        Origin origin = origins.get(id.value());
        if (origin != null) {
            boolean isPending = origin.unconfirmedUntilNs - clock.nowNs() > 0;
            origin.unconfirmedSince = isPending ? Math.min(since, origin.unconfirmedSince) : since;
            origin.unconfirmedUntilNs = clock.nowNs() + forNs;
            interruptions.accept(Interrupted.ofUnconfirmed(origin.id, origin.topics.filters(), since));
        }
    }

    private void lose(Origin origin) {
        origin.lostAt = clock.next();
        origin.changedNs = clock.nowNs();
        origin.endedNs = origin.sealedAt > 0 ? origin.endedNs : origin.changedNs;
    }

    void giveUp(Origin origin) {
        origin.isGivenUp = true;
        origin.expectedUntilNs = clock.nowNs();
        interrupt(origin);
    }

    /** Gives up the logs that have stayed out of reach, and forgets origins that ended long ago. */
    void tick() {
        long nowNs = clock.nowNs();
        freezes.onActive();
        news.briefings.trim();
        news.spread.tick();
        for (Origin origin : List.copyOf(origins.values())) {
            noteAbsence(origin, nowNs - tickedNs);
            long unchangedNs = nowNs - origin.changedNs;
            if (origin.end() != Long.MAX_VALUE
                    && origin != own
                    && nowNs - origin.endedNs > limits.get().memoryNs()) {
                forget(origin);
            } else if (origin.holders.isEmpty()) {
                if (!origin.isGivenUp && unchangedNs > limits.get().lingerNs() && !isExpected(origin)) {
                    giveUp(origin);
                }
            } else if (unchangedNs > NotePeers.PATIENCE_NS) {
                // A status can come from a node that never becomes a member.
                origin.holders.removeIf(holder -> !holder.equals(peers.self()) && !peers.isMember(holder));
                if (origin.holders.isEmpty()) {
                    lose(origin);
                }
            }
        }
        tickedNs = nowNs;
    }

    private void forget(Origin origin) {
        origins.remove(origin.id);
        if (origin.sealedAt > 0) {
            drained.add(origin.id);
        } else if (!origin.topics.isEmpty() || origin.isHeardToItsEnd()) {
            forgotten.put(origin.id, new Absence(origin.received, origin.absentSince, origin.isHeardToItsEnd()));
        }
        onForgotten(origin.hasUnknownTopics() || !origin.topics.isEmpty() ? origin.end() : 0);
    }

    /** Whether a link that seems open may have closed while this node was frozen, and other neighbours can tell better. */
    boolean leavesSilenceToOthers() {
        freezes.onActive();
        return freezes.isThawing() && peers.waves().dependsOnRelays();
    }

    /** A member announces nothing more to a node that was stopped for long. Where news is relayed, it has other neighbours. */
    private boolean mayHaveRemovedThisNode(Origin origin) {
        return clock.nowNs() - tickedNs >= NotePeers.PATIENCE_NS
                && !origin.isRefused
                && !peers.waves().dependsOnRelays()
                && peers.isMember(new NodeId(origin.id));
    }

    /** Remembers since when messages may be missing, until the origin has had the time to greet this node and to name its topics. */
    private void noteAbsence(Origin origin, long sinceTickNs) {
        NodeId id = new NodeId(origin.id);
        if (!peers.isReachable(id) || peers.isOnDemand(id)) {
            origin.heardNs = clock.nowNs();
        }
        if (peers.isLinked(id) && peers.isReachable(id)) {
            origin.linkedNs = OptionalLong.of(clock.nowNs());
        }
        origin.isSilent |= mayHaveRemovedThisNode(origin);
        silences.check(origin);
        // A member that cannot dial this node still answers on the link from here, but sends no notes.
        long unheardNs = clock.nowNs() - origin.heardNs;
        long awayNs = Math.max(
                sinceTickNs, unheardNs > ClockReadings.INTERVAL_NS + ReplayLimits.DETECTION_NS ? unheardNs : 0);
        // Members remove a node that was stopped for long.
        boolean isInReach = awayNs < NotePeers.PATIENCE_NS && !origin.isMute && hasHolderInReach(origin);
        if (!isInReach) {
            origin.absentNs = clock.nowNs();
            if (origin.sealedAt == 0) {
                origin.absentSince = Math.min(origin.absentSince, clock.ago(awayNs + ReplayLimits.DETECTION_NS));
            }
        } else if (clock.nowNs() - origin.absentNs > 2 * NotePeers.PATIENCE_NS) {
            origin.absentSince = Long.MAX_VALUE;
        }
    }

    private boolean hasHolderInReach(Origin origin) {
        for (NodeId holder : origin.holders) {
            if (holder.equals(peers.self()) || peers.isReachable(holder)) {
                return true;
            }
        }
        return false;
    }

    /** The origins that may have messages after a position, with those that only the position names. */
    Surveyed survey(Position position, List<String> filters) {
        Set<String> ids = new TreeSet<>();
        position.numbers().keySet().stream().filter(origins::containsKey).forEach(ids::add);
        // One unknown origin is enough for a gap, and a client can name thousands.
        position.numbers().keySet().stream()
                .filter(id -> !origins.containsKey(id) && !position.reported().containsKey(id))
                .sorted()
                .limit(MAX_UNKNOWN)
                .forEach(ids::add);
        position.numbers().forEach(this::onWitnessed);
        onWitnessed(position.home(), position.floor());
        ids.add(position.home());
        origins.values().stream()
                .filter(origin ->
                        origin.end() > position.floor() && !(isPassedOver(origin) && !origin.mayMatch(filters)))
                .forEach(origin -> ids.add(origin.id));
        boolean followsRestart = !origins.containsKey(position.home());
        // This node has begun with a clock that was behind.
        boolean isOwnLogNewer = !position.home().equals(own.id) && clock.hasSkipped(position.floor());
        Origin home = origins.get(position.home());
        List<Unheard> unheard = new ArrayList<>();
        for (Origin origin : origins.values()) {
            Optional<Unheard> apart = absences.between(origin, home, position.floor());
            Optional<Unheard> early = origin.unheard(false);
            if ((apart.isPresent() || early.isPresent()) && origin != home && origin.mayMatch(filters)) {
                apart.ifPresent(unheard::add);
                early.ifPresent(unheard::add);
            }
        }
        return new Surveyed(
                List.copyOf(ids), forgottenThrough <= position.floor(), followsRestart, isOwnLogNewer, unheard);
    }

    /** A subscriber from the other side of a partition shows that an origin was still running after this node had lost it. */
    private void onWitnessed(String id, long number) {
        Origin origin = origins.get(id);
        if (origin != null && origin.lostAt > 0 && origin.sealedAt == 0 && number >= origin.lostAt) {
            origin.lostAt = Math.min(number, clock.next()) + 1;
        }
    }

    /** Forgets the other origins, because this node has changed its cluster. */
    void clear() {
        origins.values().removeIf(origin -> origin != own);
    }

    /** Whether a node has fallen silent within this time, or was named but not met, and may still run behind a partition. */
    boolean isAnyCutOff(long withinNs) {
        return origins.values().stream()
                .anyMatch(origin -> origin.holders.isEmpty()
                        && !origin.isRefused
                        && origin.sealedAt == 0
                        && !origin.isGivenUp
                        && clock.nowNs() - origin.changedNs < withinNs);
    }

    /**
     * Whether a node with a data directory has ended within this time, whose sessions will read the logs when it returns. After a drain, they lack only the
     * numbers above its seal.
     */
    boolean mayStoredSessionsReturn(long withinNs, long lastNumber) {
        return origins.values().stream()
                .anyMatch(origin -> origin.hasDisk
                        && (origin.isRemoved || (origin.sealedAt > 0 && origin.sealedAt < lastNumber))
                        && !origin.isReplaced
                        && clock.nowNs() - origin.changedNs < withinNs);
    }

    /** Whether this node is a sidecar that has met only its like, so that it knows nothing of the sessions on its servers. */
    boolean awaitsFirstServer() {
        return !hasMetServer && peers.joining().hasMet() && peers.placement().needsServer();
    }

    /** Whether a running node that is not reachable yet will probably be so in a moment. */
    boolean expectsPeers() {
        return origins.values().stream()
                .anyMatch(origin -> origin.sealedAt == 0
                        && isExpected(origin)
                        && origin.holders.stream().noneMatch(peers::isReachable));
    }
}
