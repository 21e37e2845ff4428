package io.nexusd.core.routing;

import io.nexusd.bus.Membership;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.memory.Account;
import io.nexusd.core.replay.StoredGap;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.notes.Wire.Committed;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lets a publish wait until the stored sessions of other nodes have committed it. If sessions have left their node or are behind, the
 * publish waits for the {@link Takeover}. It is unconfirmed if that takes too long, or if no server is in reach. The windows of the publishing
 * calls bound the waits. Does no I/O. Not thread-safe.
 */
final class RemoteCommits implements NoteExchange.Protocol {

    private record Wait(AwaitedCommit publishes, long sinceNs, Promise<Optional<Unconfirmed>> problem) {

        long number() {
            return publishes.lastNumber();
        }
    }

    private final NotePeers peers;
    private final Takeovers takeovers;
    private final Account memory;
    private final Map<NodeId, Deque<Wait>> waits = new LinkedHashMap<>();

    /** All publishes that wait, here or for a takeover. */
    private final Set<AwaitedCommit> awaited = new LinkedHashSet<>();

    /** The nodes that have not answered in time. Publishers wait for such a node once, and again after its next report. */
    private final Set<NodeId> overdue = new LinkedHashSet<>();

    RemoteCommits(NotePeers peers, Takeovers takeovers, Account memory) {
        this.peers = peers;
        this.takeovers = takeovers;
        this.memory = memory;
    }

    /** Waits for a node whose stored sessions want some publishes. The result is empty if they are confirmed. */
    Future<Optional<Unconfirmed>> await(NodeId peer, AwaitedCommit publishes) {
        awaited.add(publishes);
        return awaitSessions(peer, publishes).andThen(any -> awaited.remove(publishes));
    }

    /** A session that has got a gap counts as caught up, so its node will report a commit that lacks these messages. */
    void onGap(StoredGap gap) {
        awaited.forEach(publishes -> publishes.onGap(gap));
    }

    private Future<Optional<Unconfirmed>> awaitSessions(NodeId peer, AwaitedCommit publishes) {
        if (publishes.lastNumber() == 0 || !peers.isMember(peer)) {
            return takeovers.await(peer, publishes);
        }
        if (overdue.contains(peer) || !(takeovers.mayAnswer(peer) || takeovers.hasServerFor(peer))) {
            return Future.succeededFuture(Optional.of(takeovers.withoutAnswer(peer)));
        }
        Wait wait = new Wait(publishes, peers.clock().nowNs(), Promise.promise());
        waits.computeIfAbsent(peer, first -> new ArrayDeque<>()).add(wait);
        ask(peer, wait.number());
        return wait.problem().future();
    }

    private void ask(NodeId peer, long number) {
        peers.send(peer, Note.newBuilder().setAwaitCommit(number));
    }

    @Override
    public void onNote(NodeId from, Note note) {
        switch (note.getKindCase()) {
            case SESSIONS_CONTINUED -> takeovers.onAnswer(from, note.getSessionsContinued());
            case SESSIONS_STAY -> takeovers.setKeeping(from, note.getSessionsStay());
            case COMMITTED -> onCommitted(from, note.getCommitted());
            default -> {}
        }
    }

    private void onCommitted(NodeId from, Committed committed) {
        overdue.remove(from);
        Optional<Unconfirmed> problem = Optional.of(committed.getProblem())
                .filter(text -> !text.isEmpty())
                .map(text -> Unconfirmed.at(peers.name(from), "that node reports: " + SafeText.of(text)));
        Deque<Wait> open = waits.getOrDefault(from, new ArrayDeque<>(0));
        while (!open.isEmpty() && open.element().number() <= committed.getNumber()) {
            if (committed.getSessionsLeft()) {
                awaitTakeover(from, open.remove());
            } else {
                open.remove().problem().complete(problem);
            }
        }
        if (open.isEmpty()) {
            waits.remove(from, open);
        }
    }

    private void awaitTakeover(NodeId peer, Wait wait) {
        takeovers.await(peer, wait.publishes()).onComplete(wait.problem());
    }

    @Override
    public void onUp(NodeIdentity peer) {
        takeovers.onUp(peer);
    }

    @Override
    public void onReset(NodeId peer) {
        if (waits.containsKey(peer)) {
            LongSummaryStatistics numbers =
                    waits.get(peer).stream().mapToLong(Wait::number).summaryStatistics();
            ask(peer, numbers.getMin());
            ask(peer, numbers.getMax());
        }
    }

    @Override
    public void onDown(Membership.PeerDown down) {
        NodeId peer = down.id();
        overdue.remove(peer);
        takeovers.onDown(down, waits.containsKey(peer));
        Optional.ofNullable(waits.remove(peer)).ifPresent(open -> open.forEach(wait -> awaitTakeover(peer, wait)));
    }

    @Override
    public void tick() {
        // The awaited message may never arrive, so the question is for whatever the node has.
        overdue.stream().filter(peers::isReachable).forEach(peer -> ask(peer, 0));
        waits.forEach(this::skipExpired);
        takeovers.tick();
        memory.set(takeovers.heldBytes());
    }

    private void skipExpired(NodeId peer, Deque<Wait> open) {
        long lowest = Long.MAX_VALUE;
        for (Wait wait : open) {
            if (wait.publishes().skipExpired(peers.clock().nowNs())) {
                lowest = Math.min(lowest, wait.number());
            }
        }
        if (lowest != Long.MAX_VALUE) {
            ask(peer, lowest);
        }
    }

    /** The tick ends overdue waits, so that the usual short ones need no timer. */
    @Override
    public boolean advance() {
        for (NodeId peer : waits.isEmpty() ? List.<NodeId>of() : List.copyOf(waits.keySet())) {
            endIfOverdue(peer);
        }
        return takeovers.advance();
    }

    private void endIfOverdue(NodeId peer) {
        Wait first = waits.get(peer).element();
        long waitedNs = peers.clock().nowNs() - first.sinceNs();
        if (waitedNs < NotePeers.PATIENCE_NS && takeovers.mayAnswer(peer)) {
            return;
        }
        if (waitedNs >= Takeover.WAIT_NS || !takeovers.hasServerFor(peer)) {
            if (waitedNs >= NotePeers.PATIENCE_NS) {
                overdue.add(peer);
            }
            Optional<Unconfirmed> problem = Optional.of(takeovers.withoutAnswer(peer));
            waits.remove(peer).forEach(wait -> wait.problem().complete(problem));
        }
    }

    /** The number of nodes for which publishes wait. */
    int size() {
        return waits.size() + takeovers.size();
    }
}
