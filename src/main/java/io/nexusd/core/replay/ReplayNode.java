package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Found;
import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.bus.Recovery.Read;
import io.nexusd.bus.Recovery.Survey;
import io.nexusd.bus.Recovery.Surveyed;
import io.nexusd.core.cluster.ClockReadings;
import io.nexusd.core.cluster.Joining;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.store.OriginLog.Page;
import io.nexusd.core.store.Store;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Position;
import io.nexusd.model.Rank;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.TopicCover;
import io.nexusd.proto.notes.Wire.Claimed;
import io.nexusd.proto.notes.Wire.Fetch;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Status.Occasion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The part of a node in the recovery of messages: it numbers and keeps what is published here, serves the logs that it holds, and reads
 * those of others for local subscriptions. After each input the caller invokes {@link #advance}. Callbacks must not call back into this
 * class. Does no I/O. Not thread-safe.
 */
public final class ReplayNode {
    /** A longer time between two ticks means that the process was stopped. */
    private static final long PAUSE_NS = 2_000_000_000L;

    /** A node that only listens for beacons is often meant to be alone, so it keeps just this part of its log for a mesh. */
    private static final int UNNAMED_DIVISOR = 16;

    static final int SMALL_LOG_BYTES = 512 * 1024;

    /** In a drain that has not reached its handover this long after the seal, the logs go ahead. */
    private static final long SLOW_DRAIN_NS = 500_000_000L;

    private record AfterStart(boolean expectsPeers, Runnable action) {}

    private final NotePeers peers;
    private boolean hasLeft;
    private final MeshClock clock;
    private final ClockReadings readings;
    private final Origins origins;
    private final OriginNews news;
    private final OriginMerge merge;
    private final UnheardOrigins unheard;
    private final LogStore logs;
    private final LogReads reads;
    private final LogHandover handover;
    /** The members whose interest is known. */
    private final Set<NodeId> routed = new HashSet<>();
    /** The members that are no neighbours and have needed no greeting so far, with the time of their first interest. */
    private final Map<NodeId, Long> ungreeted = new HashMap<>();
    /** The members that have not yet repeated the seal of this node. */
    private final Set<NodeId> unaware = new HashSet<>();
    /** At most one for each subscription. */
    private final List<AfterStart> afterStart = new ArrayList<>();

    private ReplayLimits limits;
    /** Null until {@link #lastNumbers} is called, because it costs a lookup for each message. */
    private TopicCover lastNumbers;

    private int cluster;
    private long firstNumber = Long.MAX_VALUE;
    private long lastNumber;
    private long trimmedNs;

    /** When this node last knew of no mesh that it may have. */
    private long aloneNs;

    private boolean isHandingOver;
    private boolean isSealDue;

    /**
     * Creates the state of a node that has just started.
     *
     * @param isRouted whether this node passes the messages of all these filters to a peer, or to its own subscriptions
     */
    public ReplayNode(
            NotePeers peers,
            Store store,
            String clusterId,
            ReplayLimits limits,
            BiPredicate<NodeId, List<String>> isRouted,
            Consumer<Interrupted> interruptions) {
        this.peers = peers;
        this.clock = peers.clock();
        this.limits = limits;
        cluster = clusterId.hashCode();
        origins = new Origins(peers, () -> this.limits, interruptions);
        news = origins.news();
        unheard = new UnheardOrigins(peers, origins, () -> this.limits);
        merge = new OriginMerge(peers, origins, unheard, interruptions);
        logs = new LogStore(peers, store, isRouted);
        reads = new LogReads(peers, origins, logs, () -> this.limits);
        handover = new LogHandover(peers, origins, logs, () -> this.limits);
        readings = new ClockReadings(peers);
        trimmedNs = clock.nowNs();
        aloneNs = trimmedNs;
    }

    /** Changes the limits. Logs that are larger lose messages at once. */
    public void setLimits(ReplayLimits changed) {
        limits = changed;
        handover.shrink();
        logs.shrink(changed);
    }

    /** Sets the cluster. The messages of one cluster are never replayed in another. */
    public void setCluster(String clusterId) {
        if (cluster != clusterId.hashCode()) {
            cluster = clusterId.hashCode();
            logs.clear();
            origins.clear();
        }
    }

    /** Numbers a message that is published here, and keeps it. */
    public Envelope append(Envelope message, long nowNs) {
        lastNumber = clock.next(nowNs);
        Envelope numbered = message.numbered(lastNumber, logs.own().intern(message.topic()));
        if (logs.own().append(numbered, limits.logBytes())) {
            firstNumber = Math.min(firstNumber, lastNumber);
            origins.onOwnTopic(message.topic(), lastNumber);
        }
        if (lastNumbers != null) {
            lastNumbers.add(message.topic(), lastNumber);
        }
        return numbered;
    }

    /** Filters that cover what this node has published, each with a number that its messages do not exceed. */
    public Map<String, Long> lastNumbers() {
        if (lastNumbers == null) {
            lastNumbers = new TopicCover(Origin.ANNOUNCED_TOPICS);
            origins.own().topics.filters().forEach(filter -> lastNumbers.add(filter, lastNumber));
        }
        return lastNumbers.numbers();
    }

    /** A running origin has stated its {@link #lastNumbers} through a server, because it has had no link to this node for some time. */
    public void onBlocked(NodeId id, Map<String, Long> published, long ageNs) {
        Origin known = origins.get(id.value());
        // Sidecars that have never met are probably closed to each other. Any other link may be interrupted for a time.
        boolean isStranger = !peers.isMember(id) && (known == null || !known.isRemoved);
        if ((isStranger && peers.placement().isOutranked()) || ageNs >= limits.lingerNs()) {
            origins.onBlocked(id, published);
        }
    }

    /** Runs code that appends messages but forwards none, and announces their new topics in one note. */
    public <T> T inBurst(Supplier<T> appending) {
        news.setInBurst(true);
        try {
            return appending.get();
        } finally {
            news.setInBurst(false);
        }
    }

    /** How often this node has announced topics. */
    public long announcements() {
        return news.witnesses.announced();
    }

    /** Whether another node has this many of the {@link #announcements}, or none can be expected to confirm them. */
    public boolean isWitnessed(long announcements) {
        return news.witnesses.isSettled(announcements);
    }

    /** A member has not confirmed the subscriptions that began within this time. */
    public void onUnconfirmed(NodeId id, long withinNs) {
        origins.onUnconfirmed(id, clock.ago(withinNs), limits.floorLagNs());
    }

    /** The number of the first message of this node; the largest number before it. */
    public long firstNumber() {
        return firstNumber;
    }

    /** Sets what learns of the gaps of stored sessions in the log of this node, before these sessions do. */
    public void onStoredGap(Consumer<StoredGap> action) {
        logs.onStoredGap(action);
    }

    /** The matching messages of this node after a number, as far as its log has them. */
    public Page publishedAfter(long number, String filter) {
        return logs.read(
                Fetch.newBuilder()
                        .setOrigin(peers.self().value())
                        .addFilters(filter)
                        .setAfter(number)
                        .setMaxBytes(Integer.MAX_VALUE)
                        .build(),
                true);
    }

    /** Notes the last numbered message of a burst that its origin has forwarded. */
    public void onForwarded(Envelope message) {
        clock.observe(message.number());
        Origin origin = origins.get(message.source());
        if (origin != null) {
            origin.received = Math.max(origin.received, message.number());
        }
    }

    /** To be called before subscriptions get a retained message from the store of a peer, which must not overtake earlier messages. */
    public void onRetainedFetched(Envelope message) {
        origins.onRetainedFetched(message.source(), message.topic());
    }

    /** The position of a subscription that begins now. */
    public Position start() {
        return position(clock.next());
    }

    /** Whether this node is missing its mesh or has only just found it, so that other origins may have old messages for its subscriptions. */
    public boolean isLate() {
        return origins.own().isLate
                && (peers.joining().hasJoined() || peers.joining().isMissingItsMesh());
    }

    /** The position before which a subscription that is up to date needs no entries. */
    public Position floor() {
        return position(clock.ago(limits.floorLagNs()));
    }

    private Position position(long floor) {
        return new Position(
                cluster,
                peers.self().value(),
                floor,
                Map.of(),
                Map.of(),
                peers.joining().hasMet() ? Set.of(Position.Flag.MESHED) : Set.of());
    }

    public void survey(Survey survey, Consumer<Surveyed> reply) {
        Position position = survey.position();
        Runnable action = () -> reply.accept(origins.survey(position, survey.filters()));
        if (position.home().equals(peers.self().value())) {
            action.run();
        } else {
            afterStart.add(new AfterStart(position.is(Position.Flag.MESHED), action));
        }
    }

    public void read(Read read, Consumer<Found> reply) {
        reads.read(read, reply);
    }

    public void onUp(NodeIdentity peer) {
        origins.onUp(peer);
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    public void onDown(NodeId id, RemovalReason reason) {
        routed.remove(id);
        ungreeted.remove(id);
        origins.onDown(id, reason);
        handover.onDown(id, reason);
    }

    /** A member has become silent, or was heard again. */
    public void onSuspected(NodeId id, boolean isSuspected) {
        Origin origin = origins.get(id.value());
        if (origin != null) {
            origin.isSilent |= isSuspected && peers.isLinked(id) && !hasLeft && !origins.leavesSilenceToOthers();
            origins.silences().check(origin);
        }
    }

    /** This node has left the mesh. It no longer learns that a link has closed, so it cannot tell a killed member from a silent one. */
    public void onLeft() {
        hasLeft = true;
    }

    /** The host of a member has refused a connection to it, or has accepted one. */
    public void onDialed(NodeId id, boolean isRefused) {
        Optional.ofNullable(origins.get(id.value())).ifPresent(origin -> origin.isRefused = isRefused);
    }

    /** False if {@link #beforeForward} has nothing to do for any member. */
    public boolean mayPrecedeMessages() {
        return news.mayBrief();
    }

    /** To be called before messages are forwarded to a member. */
    public void beforeForward(NodeId id) {
        news.brief(id);
    }

    /** The routes to a member have changed. To be called before messages are forwarded by them. */
    public void onInterest(NodeId id, List<String> filters) {
        boolean isFirst = routed.add(id);
        if (isFirst) {
            ungreeted.put(id, clock.nowNs());
        }
        // A member that wants none of the topics of this node has missed nothing. Its first interest may be an outdated
        // one.
        if (ungreeted.containsKey(id) && (peers.wantsAll(id) || origins.own().mayMatch(filters))) {
            ungreeted.remove(id);
            news.greet(id);
        }
        if (isFirst && !peers.hasJustJoined(id) && origins.own().mayMatch(filters)) {
            // Unless it has awaited a greeting, it cannot tell that its interest was unknown here.
            peers.send(id, Note.newBuilder().setHole(true));
        }
        logs.onInterest(id);
    }

    /** Notes to or from a member may have been lost. */
    public void onReset(NodeId id) {
        if (routed.contains(id)) {
            ungreeted.remove(id);
            news.greet(id);
        }
        news.witnesses.onReset(id);
        reads.onReset(id);
        handover.onReset(id);
    }

    public void onNote(NodeId from, Note note) {
        switch (note.getKindCase()) {
            case STATUS, AWARE, HOLE, UNROUTED, FETCH, PAGE, BEQUEST, INHERITED, CLAIM, CLAIMED ->
                origins.setMute(from, false);
            default -> {}
        }
        switch (note.getKindCase()) {
            case STATUS -> onStatus(from, note);
            case AWARE -> unaware.remove(from);
            case HOLE -> origins.onHole(from);
            case UNROUTED -> {
                if (logs.isAnyWanted(note.getUnrouted().getFiltersList())) {
                    origins.onHole(from);
                }
            }
            case FETCH -> onFetch(from, note.getFetch());
            case PAGE -> {
                news.witnesses.onPage(note.getPage().getId());
                Optional.ofNullable(origins.get(from.value()))
                        .ifPresent(origin ->
                                origins.silences().onPage(origin, note.getPage().getId()));
                reads.onPage(from, note.getPage());
            }
            // A node of release 0.6 would wait for this answer.
            case CLAIM ->
                peers.waves()
                        .answer(
                                from,
                                note,
                                Note.newBuilder()
                                        .setClaimed(Claimed.newBuilder()
                                                .setId(note.getClaim().getId())));
            case BEQUEST -> handover.onPart(from, note.getBequest());
            case INHERITED -> handover.onTaken(from, note.getInherited());
            default -> {}
        }
    }

    private void onStatus(NodeId from, Note note) {
        merge.onStatus(from, note);
        String self = peers.self().value();
        if (note.getStatus().getFactsList().stream()
                .anyMatch(fact -> fact.getSealedAt() > 0 && fact.getOrigin().equals(self))) {
            unaware.remove(from);
        }
        if (note.getStatus().getOccasion() == Occasion.SEAL) {
            peers.waves().answer(from, note, Note.newBuilder().setAware(true));
        }
    }

    private void onFetch(NodeId from, Fetch fetch) {
        if (clock.nowNs() - trimmedNs > PAUSE_NS) {
            // Positions no longer tell which of the messages beyond the age of the log a subscriber has.
            trim();
        }
        if (peers.isMember(from)) {
            news.brief(from);
        }
        logs.onFetch(from, fetch);
    }

    /** Announces that applications publish no more on this node. */
    public void seal() {
        peers.onDraining(peers.self());
        origins.seal();
        // A member reports a gap if no neighbour relays the seal, even for a node without messages.
        if (!origins.own().topics.isEmpty() || peers.waves().dependsOnRelays()) {
            unaware.addAll(peers.members());
            peers.waves().confirmAnnouncement(() -> news.ownStatus(Occasion.SEAL), unaware::contains);
        }
    }

    /** The number of members on which a publisher of this node could still overtake its own messages. */
    public long unaware() {
        return unaware.stream()
                .filter(id ->
                        peers.isReachable(id) || (peers.isMember(id) && !peers.isRefused(id) && !peers.isDraining(id)))
                .count();
    }

    /** Begins to hand the logs to other members. */
    public void handOver() {
        // Dead letters can follow the seal.
        boolean hasGrown = lastNumber >= origins.own().sealedAt;
        // Readers would skip to a new seal, although its heir has the log only up to the old one.
        isSealDue = hasGrown && handover.hasSentLogs();
        if (hasGrown && !isSealDue) {
            seal();
        }
        handover.handOver(hasGrown);
        isHandingOver = true;
    }

    /** Whether logs are left, and a member can take them or may need them. */
    public boolean isHandingOver() {
        return isHandingOver
                && !handover.isPlaced()
                && (origins.expectsPeers()
                        || !peers.placement().heirs(any -> true, false).isEmpty()
                        || (unplacedMessages() > 0
                                && (mayBeMissed()
                                        || origins.awaitsFirstServer()
                                        || origins.mayStoredSessionsReturn(
                                                limits.logAgeNs(), logs.own().lastNumber()))));
    }

    /** Whether nodes that this one does not reach may lack its messages. */
    public boolean mayBeMissed() {
        return peers.joining().isMissingItsMesh()
                || !peers.joining().isSettled(false)
                || peers.isAnyOutOfReach()
                || origins.isAnyCutOff(limits.logAgeNs());
    }

    /** The number of messages in the logs that no heir has yet. */
    public long unplacedMessages() {
        return handover.unplacedMessages();
    }

    /** Does what the last inputs allow; returns whether something waits for a timeout. */
    public boolean advance() {
        afterStart.removeIf(waiting -> {
            boolean isDue = peers.joining().isSettled(waiting.expectsPeers());
            if (isDue) {
                waiting.action().run();
            }
            return isDue;
        });
        if (isSealOutdated()) {
            origins.seal();
        }
        unheard.advance();
        news.relay();
        if (readings.isUrgent()) {
            announceClock();
        }
        boolean waits = logs.answerDue();
        waits |= reads.advance();
        waits |= handover.advance();
        if (isSealDue && handover.isPlaced()) {
            isSealDue = false;
            seal();
        }
        return waits || !afterStart.isEmpty();
    }

    /** To be called about once a second. */
    public void tick() {
        origins.tick();
        unheard.tick();
        if (maySendLogsAhead()) {
            handover.sendLogs();
        }
        logs.inherited().keySet().removeIf(id -> origins.get(id) == null);
        trim();
        ungreeted.values().removeIf(sinceNs -> clock.nowNs() - sinceNs > 2 * NotePeers.PATIENCE_NS);
        if (readings.isDue()) {
            announceClock();
        }
    }

    /** Whether the clock has jumped since the seal, so that subscriptions of that time would take the log for older than they are. */
    private boolean isSealOutdated() {
        return origins.own().sealedAt > lastNumber
                && !clock.jumps(clock.nowNs() - origins.own().endedNs).isEmpty();
    }

    /** A large log would hold up the jobs of a server that has no disk for them. */
    private boolean maySendLogsAhead() {
        return origins.own().sealedAt > lastNumber
                && clock.nowNs() - origins.own().endedNs > SLOW_DRAIN_NS
                && (peers.rank(peers.self()) != Rank.SERVER || bytes() <= SMALL_LOG_BYTES || !peers.hasJobsToSend());
    }

    private void trim() {
        trimmedNs = clock.nowNs();
        Joining joining = peers.joining();
        boolean isAlone = joining.isMissingItsMesh()
                || (joining.mayHaveMesh() && logs.own().bytes() <= limits.logBytes() / UNNAMED_DIVISOR);
        if (isAlone) {
            aloneNs = trimmedNs;
        }
        origins.own().isLate =
                isAlone || (origins.own().isLate && joining.hasJoined() && trimmedNs - aloneNs < limits.logAgeNs());
        boolean awaitsSessions = joining.wasIncomplete(limits.logAgeNs());
        // A log has the only copy of what was confirmed for a session that waits in a mirror.
        boolean keepsAll = joining.haveSessionsWaited(limits.logAgeNs());
        logs.trim(limits, id -> keepsAll || isAwaitedByMesh(id) || (awaitsSessions && id.equals(origins.own().id)));
    }

    /** Whether subscribers may not yet have had their time to read a log, because its origin joined late. */
    private boolean isAwaitedByMesh(String id) {
        Origin origin = origins.get(id);
        return origin != null
                && origin.isLate
                && (origin.sealedAt == 0 || clock.nowNs() - origin.endedNs < limits.logAgeNs());
    }

    private void announceClock() {
        readings.onSent();
        news.announce(List.of());
    }

    /** How far back the log of this node is complete for every topic. */
    public long coveredNs() {
        return Math.min(limits.logAgeNs(), clock.next() - logs.own().displacedThrough());
    }

    /** The size of all logs that this node holds. */
    public long bytes() {
        return ownBytes() + inheritedBytes();
    }

    public long ownBytes() {
        return logs.own().bytes();
    }

    /** The size of the logs of other nodes, also of those that are still arriving. */
    public long inheritedBytes() {
        return LogStore.bytes(logs.inherited().values()) + handover.arrivingBytes();
    }
}
