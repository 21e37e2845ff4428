package io.nexusd.core.routing;

import io.nexusd.bus.Membership;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.notes.Wire.AwaitSessions;
import io.nexusd.proto.notes.Wire.Committed;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.SessionsContinued;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Lets a publish wait until the stored sessions of other nodes have committed it. If their node drains or ends, the publish waits for the
 * {@link Takeover}. It is unconfirmed if that takes too long, or if no server is in reach. The windows of the publishing calls bound the waits.
 * Does no I/O. Not thread-safe.
 */
final class RemoteCommits implements NoteExchange.Protocol {
    /** The filters of a node that has ended are kept for this time, unless its sessions continue earlier. One lost server must not stop its topics for good. */
    private static final long RETURN_NS = 300_000_000_000L;

    private static final String NO_SERVER = "no server of that session answers; start a server";
    private static final String NO_TAKEOVER =
            "no other server has continued that session yet; try again, or start that node";

    private record Wait(long number, long sinceNs, Promise<Optional<String>> problem) {}

    private final NotePeers peers;
    private final BiConsumer<NodeId, List<String>> setFilters;
    private final Function<AwaitSessions, Future<SessionsContinued>> askSelf;
    private final Runnable wake;
    private final Map<NodeId, Deque<Wait>> waits = new LinkedHashMap<>();

    /** The question that each node has not answered in time. Publishers wait for it once, and again when it has answered. */
    private final Map<NodeId, Long> overdue = new HashMap<>();

    /** The members that have stored sessions. */
    private final Set<NodeId> storing = new HashSet<>();

    private final Map<NodeId, Takeover> takeovers = new LinkedHashMap<>();

    /** When the nodes of takeovers were removed. */
    private final Map<NodeId, Long> endedNs = new HashMap<>();

    private long lastSerial;

    /** Creates the waits of a node, which passes the filters of the stored sessions of each peer to its routes. */
    RemoteCommits(
            NotePeers peers,
            BiConsumer<NodeId, List<String>> setFilters,
            Function<AwaitSessions, Future<SessionsContinued>> askSelf,
            Runnable wake) {
        this.wake = wake;
        this.peers = peers;
        this.setFilters = setFilters;
        this.askSelf = askSelf;
    }

    /** A member has announced the filters of its stored sessions. One that drains withdraws them before the sessions continue elsewhere. */
    void onFilters(NodeId peer, List<String> filters) {
        if (peers.isDraining(peer) && storing.contains(peer)) {
            return;
        }
        if (filters.isEmpty()) {
            storing.remove(peer);
        } else {
            storing.add(peer);
        }
        setFilters.accept(peer, filters);
    }

    /**
     * Waits for a node whose stored sessions want some publishes.
     *
     * @param number that of the last one; 0 if they were not forwarded to the node
     * @return why they are unconfirmed; empty if they are confirmed
     */
    Future<Optional<String>> await(NodeId peer, long number) {
        if (number == 0 || !peers.isMember(peer)) {
            return awaitTakeover(peer);
        }
        if (overdue.containsKey(peer) || !(mayAnswer(peer) || hasServerFor(peer))) {
            return Future.succeededFuture(withoutAnswer(peer));
        }
        Wait wait = new Wait(number, peers.clock().nowNs(), Promise.promise());
        waits.computeIfAbsent(peer, first -> new ArrayDeque<>()).add(wait);
        ask(peer, number);
        return wait.problem().future();
    }

    private Future<Optional<String>> awaitTakeover(NodeId peer) {
        if (!hasServerFor(peer)) {
            return Future.succeededFuture(withoutAnswer(peer));
        }
        wake.run();
        return takeover(peer).await().map(isStored -> isStored ? Optional.empty() : withoutAnswer(peer));
    }

    private Takeover takeover(NodeId peer) {
        return takeovers.computeIfAbsent(peer, first -> new Takeover(peers, peer, () -> ++lastSerial, this::ask));
    }

    private boolean mayAnswer(NodeId peer) {
        return peers.isReachable(peer) || peers.isArriving(peer);
    }

    private void ask(NodeId peer, long number) {
        peers.send(peer, Note.newBuilder().setAwaitCommit(number));
    }

    private void ask(NodeId node, AwaitSessions question) {
        if (node.equals(peers.self())) {
            askSelf.apply(question).onSuccess(answer -> {
                onContinued(node, answer);
                wake.run();
            });
        } else {
            peers.send(node, Note.newBuilder().setAwaitSessions(question));
        }
    }

    private void onContinued(NodeId from, SessionsContinued answer) {
        takeovers.values().forEach(takeover -> takeover.onAnswer(from, answer));
    }

    /** Whether another server is in reach that has the sessions of a node, or can be their keeper. */
    private boolean hasServerFor(NodeId peer) {
        Rank rank = peers.isMember(peer)
                ? peers.rank(peer)
                : takeovers.get(peer).hasDisk() ? Rank.SERVER_WITH_DISK : Rank.SIDECAR;
        Rank needed = rank == Rank.SIDECAR && peers.isRanked() ? Rank.SERVER : rank;
        return !peers.rank(peers.self()).isBelow(needed)
                || peers.standby(id -> !id.equals(peer) && !peers.rank(id).isBelow(needed))
                        .isPresent();
    }

    private Optional<String> withoutAnswer(NodeId peer) {
        return Optional.of(unconfirmed(peer, hasServerFor(peer) ? NO_TAKEOVER : NO_SERVER));
    }

    private String unconfirmed(NodeId peer, String cause) {
        String name = takeovers.containsKey(peer) ? takeovers.get(peer).name() : peers.name(peer);
        return unconfirmed("the node '" + name + "'", cause);
    }

    static String unconfirmed(String place, String cause) {
        return "the message is unconfirmed: it was published, but a durable subscription or MQTT session on " + place
                + " may not have stored it, because " + cause;
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (note.hasSessionsContinued()) {
            onContinued(from, note.getSessionsContinued());
        } else if (note.hasCommitted()) {
            onCommitted(from, note.getCommitted());
        }
    }

    private void onCommitted(NodeId from, Committed committed) {
        overdue.computeIfPresent(from, (peer, number) -> number <= committed.getNumber() ? null : number);
        Optional<String> problem = Optional.of(committed.getProblem())
                .filter(text -> !text.isEmpty())
                .map(text -> unconfirmed(from, "that node reports: " + SafeText.of(text)));
        Deque<Wait> open = waits.getOrDefault(from, new ArrayDeque<>(0));
        while (!open.isEmpty() && open.element().number() <= committed.getNumber()) {
            if (committed.getSessionsLeft()) {
                awaitTakeover(from).onComplete(open.remove().problem());
            } else {
                open.remove().problem().complete(problem);
            }
        }
        if (open.isEmpty()) {
            waits.remove(from, open);
        }
    }

    @Override
    public void onUp(NodeIdentity peer) {
        if (endedNs.remove(peer.id()) != null) {
            storing.add(peer.id());
            takeovers.get(peer.id()).setEnded(false, false);
        }
    }

    @Override
    public void onReset(NodeId peer) {
        if (waits.containsKey(peer)) {
            ask(peer, waits.get(peer).getLast().number());
        } else if (overdue.containsKey(peer)) {
            ask(peer, overdue.get(peer));
        }
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        NodeId peer = down.id();
        overdue.remove(peer);
        boolean hasSessions = storing.remove(peer);
        if (!hasSessions && !waits.containsKey(peer) && !takeovers.containsKey(peer)) {
            return;
        }
        boolean hasFailed = down.reason() == RemovalReason.DEAD || down.reason() == RemovalReason.REPLACED;
        endedNs.put(peer, peers.clock().nowNs());
        takeover(peer).setEnded(true, !hasSessions || (!hasFailed && hasServerFor(peer)));
        Optional.ofNullable(waits.remove(peer))
                .ifPresent(open -> open.forEach(wait -> awaitTakeover(peer).onComplete(wait.problem())));
        // A server forgets its takeovers when it restarts. Other nodes than neighbours ask only for a publish, since
        // questions open links.
        if (!peers.isOnDemand(peer)) {
            takeover(peer).begin();
        }
    }

    @Override
    public void tick() {
        for (NodeId peer : List.copyOf(endedNs.keySet())) {
            boolean hasDisk = takeovers.get(peer).hasDisk();
            if (peers.clock().nowNs() - endedNs.get(peer) < RETURN_NS) {
                if (hasDisk) {
                    // A server without a mirror reads the origin logs itself when it has restarted.
                    peers.joining().onSessionsWait();
                }
            } else if (!hasDisk || hasServerFor(peer)) {
                forget(peer);
            }
        }
    }

    private void forget(NodeId peer) {
        takeovers.get(peer).giveUp();
        takeovers.remove(peer);
        endedNs.remove(peer);
        setFilters.accept(peer, List.of());
    }

    /** The tick ends overdue waits, so that the usual short ones need no timer. */
    @Override
    public boolean advance() {
        for (NodeId peer : waits.isEmpty() ? List.<NodeId>of() : List.copyOf(waits.keySet())) {
            endIfOverdue(peer);
        }
        boolean isWaiting = false;
        for (NodeId peer : takeovers.isEmpty() ? List.<NodeId>of() : List.copyOf(takeovers.keySet())) {
            Takeover takeover = takeovers.get(peer);
            if (hasServerFor(peer)) {
                isWaiting |= takeover.advance();
            } else {
                takeover.giveUp();
            }
            if (takeover.isOver()) {
                forget(peer);
            }
        }
        return isWaiting;
    }

    private void endIfOverdue(NodeId peer) {
        Wait first = waits.get(peer).element();
        long waitedNs = peers.clock().nowNs() - first.sinceNs();
        if (waitedNs < NotePeers.PATIENCE_NS && mayAnswer(peer)) {
            return;
        }
        if (waitedNs >= Takeover.WAIT_NS || !hasServerFor(peer)) {
            if (waitedNs >= NotePeers.PATIENCE_NS) {
                overdue.put(peer, first.number());
            }
            Optional<String> problem = withoutAnswer(peer);
            waits.remove(peer).forEach(wait -> wait.problem().complete(problem));
        }
    }

    /** The number of nodes for which publishes wait. */
    int size() {
        return waits.size()
                + (int) takeovers.values().stream()
                        .filter(takeover -> takeover.size() > 0)
                        .count();
    }
}
