package io.nexusd.core.routing;

import io.nexusd.bus.Membership;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire.Committed;
import io.nexusd.proto.notes.Wire.Note;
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
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Lets a publish wait until the stored sessions of other nodes have committed it. A node that is out of reach, or does not answer in time, is
 * not awaited: another server continues its sessions from the origin log. If there is no such server, the publish is unconfirmed. The windows
 * of the publishing calls bound the waits. Does no I/O. Not thread-safe.
 */
final class RemoteCommits implements NoteExchange.Protocol {

    /**
     * For this time after a server with stored sessions has ended, the origin logs keep what is confirmed for these. The server may have no
     * mirror, and then reads the logs itself when it has restarted.
     */
    private static final long RETURN_NS = 300_000_000_000L;

    private record Wait(long number, long untilNs, Promise<Optional<String>> problem) {}

    private final NotePeers peers;
    private final BiConsumer<NodeId, List<String>> setFilters;
    private final Map<NodeId, Deque<Wait>> waits = new LinkedHashMap<>();

    /** The question that each node has not answered in time. Publishers wait for it once, and again when it has answered. */
    private final Map<NodeId, Long> overdue = new HashMap<>();

    /** The names of the servers with disks that have left. Their filters are kept until another server can have their sessions. */
    private final Map<NodeId, String> departed = new HashMap<>();

    /** The members that have announced stored sessions. A drain withdraws their filters, but may not pass all of them on. */
    private final Set<NodeId> storing = new HashSet<>();

    /** When the last such server has ended. */
    private OptionalLong departedNs = OptionalLong.empty();

    /** Creates the waits of a node, which passes the filters of the stored sessions of each peer to its routes. */
    RemoteCommits(NotePeers peers, BiConsumer<NodeId, List<String>> setFilters) {
        this.peers = peers;
        this.setFilters = setFilters;
    }

    /** A member has announced the filters of its stored sessions. One that drains withdraws them, although they stay on its disk. */
    void onFilters(NodeId peer, List<String> filters) {
        if (!filters.isEmpty()) {
            storing.add(peer);
        }
        if (!peers.isDraining(peer) || hasServerFor(peer)) {
            setFilters.accept(peer, filters);
        }
    }

    /**
     * Waits for a node whose stored sessions want some publishes.
     *
     * @param number that of the last one; 0 if they were not forwarded to the node
     * @return why they are unconfirmed; empty if they are confirmed
     */
    Future<Optional<String>> await(NodeId peer, long number) {
        if (number == 0 || overdue.containsKey(peer) || !mayAnswer(peer)) {
            return Future.succeededFuture(withoutAnswer(peer));
        }
        Wait wait = new Wait(number, peers.clock().nowNs() + NotePeers.PATIENCE_NS, Promise.promise());
        waits.computeIfAbsent(peer, first -> new ArrayDeque<>()).add(wait);
        ask(peer, number);
        return wait.problem().future();
    }

    private boolean mayAnswer(NodeId peer) {
        return peers.isReachable(peer) || peers.isArriving(peer);
    }

    private void ask(NodeId peer, long number) {
        peers.send(peer, Note.newBuilder().setAwaitCommit(number));
    }

    /** Whether a server is in reach that has the sessions of a node, or can be their keeper. */
    private boolean hasServerFor(NodeId peer) {
        Rank rank = departed.containsKey(peer) ? Rank.SERVER_WITH_DISK : peers.rank(peer);
        Rank needed = rank == Rank.SIDECAR && peers.isRanked() ? Rank.SERVER : rank;
        return !peers.rank(peers.self()).isBelow(needed)
                || peers.standby(id ->
                                !overdue.containsKey(id) && !peers.rank(id).isBelow(needed))
                        .isPresent();
    }

    private Optional<String> withoutAnswer(NodeId peer) {
        return hasServerFor(peer)
                ? Optional.empty()
                : Optional.of(unconfirmed(peer, "no server of that session answers; start a server"));
    }

    private String unconfirmed(NodeId peer, String cause) {
        String name = departed.containsKey(peer) ? departed.get(peer) : peers.name(peer);
        return unconfirmed("the node '" + name + "'", cause);
    }

    static String unconfirmed(String place, String cause) {
        return "the message is unconfirmed: it was published, but a durable subscription or MQTT session on " + place
                + " may not have stored it, because " + cause;
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (!note.hasCommitted()) {
            return;
        }
        Committed committed = note.getCommitted();
        overdue.computeIfPresent(from, (peer, number) -> number <= committed.getNumber() ? null : number);
        Optional<String> problem = Optional.of(committed.getProblem())
                .filter(text -> !text.isEmpty())
                .map(text -> unconfirmed(from, "that node reports: " + SafeText.of(text)));
        Deque<Wait> open = waits.getOrDefault(from, new ArrayDeque<>(0));
        while (!open.isEmpty() && open.element().number() <= committed.getNumber()) {
            open.remove().problem().complete(problem);
        }
        if (open.isEmpty()) {
            waits.remove(from, open);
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
        overdue.remove(down.id());
        boolean hadSessions = storing.remove(down.id());
        if (peers.rank(down.id()) == Rank.SERVER_WITH_DISK) {
            departedNs = hadSessions ? OptionalLong.of(peers.clock().nowNs()) : departedNs;
            departed.put(down.id(), peers.name(down.id()));
        } else {
            setFilters.accept(down.id(), List.of());
        }
    }

    @Override
    public void tick() {
        if (departedNs.isPresent() && peers.clock().nowNs() - departedNs.getAsLong() < RETURN_NS) {
            peers.joining().onSessionsWait();
        }
    }

    /** The tick ends overdue waits, so that the usual short ones need no timer. */
    @Override
    public boolean advance() {
        for (NodeId peer : waits.isEmpty() ? List.<NodeId>of() : List.copyOf(waits.keySet())) {
            Wait first = waits.get(peer).element();
            boolean isOverdue = first.untilNs() - peers.clock().nowNs() <= 0;
            if (isOverdue && peers.isMember(peer)) {
                overdue.put(peer, first.number());
            }
            if (isOverdue || !mayAnswer(peer)) {
                Optional<String> problem = withoutAnswer(peer);
                waits.remove(peer).forEach(wait -> wait.problem().complete(problem));
            }
        }
        for (NodeId peer : departed.isEmpty() ? List.<NodeId>of() : List.copyOf(departed.keySet())) {
            if (peers.isMember(peer) || hasServerFor(peer)) {
                departed.remove(peer);
                if (!peers.isMember(peer)) {
                    setFilters.accept(peer, List.of());
                }
            }
        }
        return false;
    }

    /** The number of nodes for which publishes wait. */
    int size() {
        return waits.size();
    }
}
