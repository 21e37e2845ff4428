package io.nexusd.core.routing;

import io.nexusd.bus.Membership;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.roaming.Successions;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.notes.Wire.AbsentHolders.Holder;
import io.nexusd.proto.notes.Wire.AwaitSessions;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.SessionsContinued;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The other nodes that have stored sessions, and the {@link Takeover} of each that sessions have left. The filters of a server with a disk stay in
 * the routes after its end, until its sessions continue or an operator dismisses it. Does no I/O. Not thread-safe.
 */
final class Takeovers implements SessionRound.Questions {

    static final String NO_SERVER = "no server of that session answers; start a server";
    static final String NO_TAKEOVER = "that session has not continued on another node yet; try again";

    /** The sessions of a node without a disk are lost if no server has them within this time, and no server is missing. */
    private static final long RETURN_NS = 300_000_000_000L;

    /** A sidecar that this node has only heard of is met within this time, or reported as dead, unless both are closed to each other. */
    private static final long MEETING_NS = 3 * NotePeers.PATIENCE_NS;

    private static final int ENTRY_BYTES = 600;

    private final NotePeers peers;
    private final RouteTable routes;
    private final Successions successions;
    private final Function<AwaitSessions, Future<SessionsContinued>> askSelf;
    private final Runnable wake;
    private final Map<NodeId, Takeover> byHolder = new LinkedHashMap<>();

    /** The members that have stored sessions. */
    private final Set<NodeId> storing = new LinkedHashSet<>();

    /** The members whose drain leaves sessions on their disks. */
    private final Set<NodeId> keeping = new HashSet<>();

    /** The holders that are no members, and were running according to another node. */
    private final Set<NodeId> unmet = new HashSet<>();

    /** The names of the servers that have ended with what their disks had, which may be the sessions of sidecars. */
    private final Set<String> lostServers = new LinkedHashSet<>();

    private long lastSerial;

    Takeovers(
            NotePeers peers,
            RouteTable routes,
            Successions successions,
            Function<AwaitSessions, Future<SessionsContinued>> askSelf,
            Runnable wake) {
        this.peers = peers;
        this.routes = routes;
        this.successions = successions;
        this.askSelf = askSelf;
        this.wake = wake;
    }

    /** A member has announced the filters of its stored sessions. One that drains withdraws them before the sessions continue elsewhere. */
    void onFilters(NodeId peer, List<String> filters) {
        if (peers.isDraining(peer) && storing.contains(peer)) {
            addFilters(peer, filters);
            return;
        }
        if (filters.isEmpty()) {
            storing.remove(peer);
        } else {
            storing.add(peer);
        }
        routes.setStoredFilters(peer, filters);
    }

    private void addFilters(NodeId holder, List<String> filters) {
        if (!filters.stream().allMatch(filter -> routes.isStored(holder, filter))) {
            routes.setStoredFilters(
                    holder,
                    Stream.concat(filtersOf(holder).stream(), filters.stream()).toList());
        }
    }

    List<String> filtersOf(NodeId holder) {
        return routes.storedFiltersOf(holder);
    }

    /** Waits for the sessions that have left a node, which may be this one. */
    Future<Optional<Unconfirmed>> await(NodeId holder, AwaitedCommit publishes) {
        if (!mayContinue(holder)) {
            return Future.succeededFuture(Optional.of(withoutAnswer(holder)));
        }
        wake.run();
        return of(holder).await(publishes);
    }

    private Takeover of(NodeId holder) {
        return byHolder.computeIfAbsent(
                holder, first -> new Takeover(peers, holder, peers.name(holder), isServerWithDisk(holder), this));
    }

    private boolean isServerWithDisk(NodeId member) {
        return peers.placement().hasDisk(member) && !peers.placement().isSidecar(member);
    }

    /** Whether a node has ended, and its sessions are not known to run again. */
    boolean isAwaited(NodeId holder) {
        return byHolder.containsKey(holder) && byHolder.get(holder).hasEnded();
    }

    /** As {@link #isAwaited}, and asks for these sessions until they run. */
    boolean watch(NodeId holder) {
        if (isAwaited(holder)) {
            of(holder).watch();
        }
        return isAwaited(holder);
    }

    boolean mayAnswer(NodeId peer) {
        return peers.isReachable(peer) || peers.isArriving(peer);
    }

    private boolean mayContinue(NodeId holder) {
        return holder.equals(peers.self())
                || (mayAnswer(holder) && !peers.isDraining(holder) && !isAwaited(holder))
                || hasServerFor(holder);
    }

    /** Whether another server is in reach that has the sessions of a node, or can be their keeper. */
    boolean hasServerFor(NodeId peer) {
        Rank rank = peers.isMember(peer) ? peers.rank(peer) : of(peer).hasDisk() ? Rank.SERVER_WITH_DISK : Rank.SIDECAR;
        Rank needed = rank == Rank.SIDECAR && peers.isRanked() ? Rank.SERVER : rank;
        return !peers.rank(peers.self()).isBelow(needed)
                || peers.standby(id -> !id.equals(peer) && !peers.rank(id).isBelow(needed))
                        .isPresent();
    }

    Unconfirmed withoutAnswer(NodeId peer) {
        return Unconfirmed.at(
                byHolder.containsKey(peer) ? of(peer).name() : peers.name(peer),
                hasServerFor(peer) ? NO_TAKEOVER : NO_SERVER);
    }

    @Override
    public long nextSerial() {
        return ++lastSerial;
    }

    @Override
    public void ask(NodeId node, AwaitSessions question) {
        if (node.equals(peers.self())) {
            askSelf.apply(question).onSuccess(answer -> {
                onAnswer(node, answer);
                wake.run();
            });
        } else {
            peers.send(node, Note.newBuilder().setAwaitSessions(question));
        }
    }

    void onAnswer(NodeId from, SessionsContinued answer) {
        byHolder.values().forEach(takeover -> takeover.onAnswer(from, answer));
    }

    /** A member is at the end of its drain, and says whether it still has sessions. */
    void setKeeping(NodeId member, boolean keepsSessions) {
        if (keepsSessions && peers.isMember(member)) {
            keeping.add(member);
        } else {
            keeping.remove(member);
        }
    }

    void onUp(NodeIdentity peer) {
        lostServers.remove(peer.name());
        unmet.remove(peer.id());
        if (isAwaited(peer.id())) {
            storing.add(peer.id());
            of(peer.id()).onReturned();
        }
    }

    /** A member was removed, given whether publishes wait for its commit. The table of peers still has it. */
    void onDown(Membership.PeerDown down, boolean isCommitAwaited) {
        NodeId peer = down.id();
        boolean hasFailed = down.reason() == RemovalReason.DEAD || down.reason() == RemovalReason.REPLACED;
        boolean hasHandedOver = !keeping.remove(peer) && !hasFailed && hasServerFor(peer);
        if (isServerWithDisk(peer) && !hasHandedOver && !isSucceeded(peers.name(peer), peer)) {
            lostServers.add(peers.name(peer));
        }
        if (!peers.placement().isSidecar(peer)) {
            byHolder.values().forEach(Takeover::onServerDown);
        }
        boolean hasSessions = storing.remove(peer);
        if (hasSessions || isCommitAwaited || byHolder.containsKey(peer)) {
            of(peer).onEnded(0, !hasSessions || hasHandedOver);
            // Other nodes than neighbours ask only for a publish, since questions open links.
            if (!peers.isOnDemand(peer) || of(peer).hasWaits()) {
                of(peer).watch();
            }
        }
    }

    private boolean isSucceeded(String name, NodeId former) {
        return Stream.concat(Stream.of(peers.self()), peers.members().stream())
                .anyMatch(node -> !node.equals(former) && peers.name(node).equals(name));
    }

    /** The holders that have ended, as far as this node has been told by their removal or by a node that has removed them. */
    Stream<Holder> ended() {
        return byHolder.entrySet().stream()
                .filter(entry -> entry.getValue().hasEnded() && !unmet.contains(entry.getKey()))
                .map(entry -> Holder.newBuilder()
                        .setNode(entry.getKey().value())
                        .setName(entry.getValue().name())
                        .setHasDisk(entry.getValue().hasDisk())
                        .setHasSuccessor(entry.getValue().hasSuccessor())
                        .setEndedAgoMs(
                                TimeUnit.NANOSECONDS.toMillis(entry.getValue().ageNs()))
                        .build());
    }

    Stream<Holder> running() {
        return storing.stream()
                .map(member -> Holder.newBuilder()
                        .setNode(member.value())
                        .setName(peers.name(member))
                        .setHasDisk(isServerWithDisk(member))
                        .setRunning(true)
                        .build());
    }

    List<String> lostServers() {
        return List.copyOf(lostServers);
    }

    void onLostServer(String name) {
        if (!isSucceeded(name, null)) {
            lostServers.add(name);
        }
    }

    /** Takes a holder of which another node or the own disk tells. Returns whether it is new. */
    boolean adopt(Holder told) {
        NodeId holder = new NodeId(told.getNode());
        if (holder.equals(peers.self()) || peers.isMember(holder)) {
            return false;
        }
        boolean isNew = !byHolder.containsKey(holder);
        if (isNew) {
            byHolder.put(holder, new Takeover(peers, holder, told.getName(), told.getHasDisk(), this));
        }
        if (isNew || (!told.getRunning() && unmet.remove(holder))) {
            of(holder).onEnded(TimeUnit.MILLISECONDS.toNanos(told.getEndedAgoMs()), told.getHasSuccessor());
        }
        if (isNew && told.getRunning()) {
            unmet.add(holder);
        }
        return isNew;
    }

    /** The disk of this node has copies of sessions with these filters, whose holder may not have restarted. */
    void onStored(Holder holder, List<String> filters) {
        if (!filters.isEmpty() && adopt(holder)) {
            addFilters(new NodeId(holder.getNode()), filters);
        }
    }

    /** Adds filters of a holder that has been adopted. */
    void onToldFilters(NodeId holder, List<String> filters) {
        if (isAwaited(holder)) {
            addFilters(holder, filters);
        }
    }

    /** An operator has stated that a node will not return. Returns whether sessions have waited for it. */
    boolean dismiss(String name) {
        List<NodeId> named = byHolder.keySet().stream()
                .filter(holder -> isAwaited(holder) && of(holder).name().equals(name))
                .toList();
        for (NodeId holder : named) {
            of(holder).onDismissed();
            if (!hasServerFor(holder)) {
                forget(holder);
            }
        }
        wake.run();
        return lostServers.remove(name) || !named.isEmpty();
    }

    /** To be called about once a second. */
    void tick() {
        for (NodeId holder : byHolder.isEmpty() ? List.<NodeId>of() : List.copyOf(byHolder.keySet())) {
            if (isAwaited(holder)) {
                review(holder, of(holder));
            }
        }
    }

    private void review(NodeId holder, Takeover takeover) {
        boolean isRecent = takeover.ageNs() < (unmet.contains(holder) ? MEETING_NS : returnNs(takeover));
        if (isRecent && takeover.hasDisk() && !unmet.contains(holder)) {
            // A server without a mirror reads the origin logs itself when it has restarted.
            peers.joining().onSessionsWait();
        }
        if (!isRecent && hasLapsed(holder, takeover)) {
            forget(holder);
        } else if (!isRecent || (!peers.waves().dependsOnRelays() && !unmet.contains(holder))) {
            takeover.watch();
        }
    }

    /** In a mesh without disks, no node can restart with a session, so the publishers wait only for a takeover. */
    private long returnNs(Takeover takeover) {
        boolean hasAnyDisk = takeover.hasDisk()
                || Stream.concat(Stream.of(peers.self()), peers.members().stream())
                        .anyMatch(this::isServerWithDisk);
        return hasAnyDisk ? RETURN_NS : Takeover.WAIT_NS;
    }

    private boolean hasLapsed(NodeId holder, Takeover takeover) {
        if (!takeover.hasDisk()) {
            return unmet.contains(holder) || lostServers.isEmpty();
        }
        return takeover.hasSuccessor()
                && !takeover.isWatching()
                && !peers.joining().haveSessionsWaited(NotePeers.PATIENCE_NS);
    }

    private void forget(NodeId holder) {
        byHolder.remove(holder).giveUp(NO_TAKEOVER);
        unmet.remove(holder);
        routes.setStoredFilters(holder, List.of());
    }

    /** Returns whether publishes wait. */
    boolean advance() {
        boolean isWaiting = false;
        for (NodeId holder : byHolder.isEmpty() ? List.<NodeId>of() : List.copyOf(byHolder.keySet())) {
            Takeover takeover = of(holder);
            if (!takeover.hasWaits() && !takeover.isWatching()) {
                continue;
            }
            if (mayContinue(holder)) {
                isWaiting |= takeover.advance();
            } else {
                takeover.giveUp(NO_SERVER);
            }
            if (takeover.isOver()) {
                successions.add(holder);
                forget(holder);
            }
        }
        return isWaiting;
    }

    /** The number of nodes for which publishes wait. */
    int size() {
        return (int) byHolder.values().stream().filter(Takeover::hasWaits).count();
    }

    /** The memory with the filters of all holders. */
    long heldBytes() {
        return (long) ENTRY_BYTES * (byHolder.size() + lostServers.size()) + routes.storedFilterBytes();
    }
}
