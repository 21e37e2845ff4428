package io.nexusd.core.routing;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.SessionsContinued;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The wait of this node's publishes for the stored sessions that have left one node: they follow their clients, or their node drains or has ended.
 * Such a session has no route until it continues elsewhere, where it reads the origin log. A fleet takes long to continue, so publishes wait only
 * for the sessions that want their topics. Does no I/O. Not thread-safe.
 */
final class Takeover {
    /** How long publishes wait for sessions that another server can continue. It exceeds a drain, and is below the timeout of the clients. */
    static final long WAIT_NS = 20_000_000_000L;

    /** A round takes no further burst when its topics have this many characters. */
    private static final int ROUND_CHARS = 256 * 1024;

    private record Wait(AwaitedCommit publishes, long sinceNs, Promise<Optional<Unconfirmed>> outcome) {}

    private final NotePeers peers;
    private final NodeId holder;
    private final String name;
    private final boolean hasDisk;
    private final SessionRound.Questions questions;

    /** The bursts that the present round covers, and those that wait for the next one. */
    private final Deque<Wait> covered = new ArrayDeque<>();

    private final Deque<Wait> later = new ArrayDeque<>();

    /** The topics of the present round for which a node has reported a problem. */
    private final Set<String> lacking = new HashSet<>();

    /** Null while no publish waits. */
    private SessionRound ofPublishes;

    /** Finds out when all sessions have their routes again. Null unless the holder has ended. */
    private SessionRound ofAll;

    private String problem = "";
    private long endedNs;
    private boolean hasEnded;
    private boolean isOver;

    /** Whether the holder has handed over its sessions, or a server has their copies. Otherwise they are only on the disk of the holder. */
    private boolean hasSuccessor;

    /** Creates the wait for the sessions of a node, given whether that is a server which can return with them. */
    Takeover(NotePeers peers, NodeId holder, String name, boolean hasDisk, SessionRound.Questions questions) {
        this.peers = peers;
        this.holder = holder;
        this.name = name;
        this.hasDisk = hasDisk;
        this.questions = questions;
    }

    String name() {
        return name;
    }

    boolean hasDisk() {
        return hasDisk;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** The time since the holder has ended. */
    long ageNs() {
        return peers.clock().nowNs() - endedNs;
    }

    boolean hasSuccessor() {
        return hasSuccessor;
    }

    /** Whether the holder has ended, and all its sessions have their routes again. */
    boolean isOver() {
        return isOver;
    }

    boolean hasWaits() {
        return !covered.isEmpty() || !later.isEmpty();
    }

    /** Completes when the sessions that want some publishes have them, or else with the reason. */
    Future<Optional<Unconfirmed>> await(AwaitedCommit publishes) {
        Wait wait = new Wait(publishes, peers.clock().nowNs(), Promise.promise());
        later.add(wait);
        watch();
        return wait.outcome().future();
    }

    /** Begins to ask for all sessions, if the holder has ended. */
    void watch() {
        if (hasEnded && ofAll == null) {
            ofAll = new SessionRound(peers, holder, true, List.of(), questions);
        }
    }

    boolean isWatching() {
        return ofAll != null;
    }

    void onEnded(long agoNs, boolean hasHandedOver) {
        hasEnded = true;
        endedNs = peers.clock().nowNs() - agoNs;
        hasSuccessor = hasHandedOver;
        abandonRounds();
    }

    /** The holder is a member again. */
    void onReturned() {
        hasEnded = false;
        hasSuccessor = false;
        abandonRounds();
    }

    private void abandonRounds() {
        ofAll = null;
        ofPublishes = null;
        while (!covered.isEmpty()) {
            later.addFirst(covered.removeLast());
        }
    }

    /** Nobody will bring further sessions of the holder. */
    void onDismissed() {
        hasSuccessor = true;
        watch();
    }

    /** A server has ended, to which sessions of the holder may have gone. */
    void onServerDown() {
        if (ofAll != null) {
            ofAll.restart();
        }
        if (ofPublishes != null) {
            ofPublishes.restart();
        }
    }

    void onAnswer(NodeId from, SessionsContinued answer) {
        boolean isForPublishes = ofPublishes != null && ofPublishes.onAnswer(from, answer);
        if (isForPublishes || (ofAll != null && ofAll.onAnswer(from, answer))) {
            hasSuccessor |= hasEnded && (answer.getTookOver() || (hasDisk && name.equals(peers.name(from))));
        }
        if (isForPublishes && answer.getLackingCount() > 0) {
            lacking.addAll(answer.getLackingList());
            problem = "the node '" + peers.name(from) + "' reports: " + SafeText.of(answer.getProblem());
        }
    }

    /** Returns whether publishes wait. */
    boolean advance() {
        if (ofAll != null) {
            advanceAll();
        }
        if (ofPublishes != null && ofPublishes.isComplete()) {
            onRoundComplete();
        }
        endOverdue(covered);
        endOverdue(later);
        if (covered.isEmpty()) {
            ofPublishes = later.isEmpty() ? null : nextRound();
        }
        if (ofPublishes != null) {
            ofPublishes.askIfDue();
        }
        return hasWaits();
    }

    private void advanceAll() {
        // A server of the previous release continues the sessions of a sidecar too, and cannot say so.
        hasSuccessor |= !hasDisk && peers.members().stream().anyMatch(peers::isOfPreviousRelease);
        if (ofAll.isComplete() && hasSuccessor) {
            isOver = true;
            complete(covered, Optional.empty());
            complete(later, Optional.empty());
            return;
        }
        if (ofAll.isComplete()) {
            // The holder may be restarting, or a keeper may not have removed it yet.
            ofAll.repeat();
        }
        ofAll.askIfDue();
    }

    private void onRoundComplete() {
        if (!hasEnded || hasSuccessor) {
            complete(
                    covered,
                    Optional.of(Unconfirmed.at(name, problem).onlyFor(lacking)).filter(any -> !lacking.isEmpty()));
        } else if (ageNs() > WAIT_NS) {
            complete(covered, Optional.of(overdue()));
        } else {
            ofPublishes.repeat();
        }
    }

    private SessionRound nextRound() {
        lacking.clear();
        Set<String> topics = new LinkedHashSet<>();
        for (int chars = 0; chars < ROUND_CHARS && !later.isEmpty(); ) {
            chars += later.element()
                    .publishes()
                    .topics()
                    .mapToInt(topic -> topics.add(topic) ? topic.length() : 0)
                    .sum();
            covered.add(later.remove());
        }
        return new SessionRound(peers, holder, hasEnded, List.copyOf(topics), questions);
    }

    private void endOverdue(Deque<Wait> waits) {
        while (!waits.isEmpty() && peers.clock().nowNs() - waits.element().sinceNs() > WAIT_NS) {
            waits.remove().outcome().complete(Optional.of(overdue()));
        }
    }

    private Unconfirmed overdue() {
        return Unconfirmed.at(
                name,
                hasEnded && !hasSuccessor
                        ? "no server has a current copy of that session; start the nodes that have stopped or, if their data is lost, run"
                                + " `nexusd-cli CALL DismissNode '{\"name\": \"" + name + "\"}'`"
                        : Takeovers.NO_TAKEOVER);
    }

    /** Reports the waiting publishes as unconfirmed. */
    void giveUp(String cause) {
        if (hasWaits()) {
            Optional<Unconfirmed> failure = Optional.of(Unconfirmed.at(name, cause));
            complete(covered, failure);
            complete(later, failure);
        }
    }

    private static void complete(Deque<Wait> waits, Optional<Unconfirmed> outcome) {
        List<Wait> ended = List.copyOf(waits);
        waits.clear();
        ended.forEach(wait -> wait.outcome().complete(outcome));
    }
}
