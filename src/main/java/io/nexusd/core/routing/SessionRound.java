package io.nexusd.core.routing;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.AwaitSessions;
import io.nexusd.proto.notes.Wire.SessionsContinued;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Asks whether stored sessions that have left a node have committed all that this node has published. A running holder is asked first. If it drains
 * or has ended, each server is asked too. Does no I/O. Not thread-safe.
 */
final class SessionRound {

    /** The pause between two questions. It grows with the age of the round, up to a limit that is lower while publishes wait. */
    private static final long FIRST_PAUSE_NS = 10_000_000L;

    private static final long URGENT_NS = 100_000_000L;
    private static final long CALM_NS = 1_000_000_000L;

    /** Numbers and sends the questions of all rounds. */
    interface Questions {
        long nextSerial();

        /** Also reaches this node. */
        void ask(NodeId node, AwaitSessions question);
    }

    private final NotePeers peers;
    private final NodeId holder;
    private final boolean hasEnded;
    private final List<String> topics;
    private final Questions questions;
    private final long beganNs;

    /** The nodes that have answered that they are done, and those whose answer is open. */
    private final Set<NodeId> done = new HashSet<>();

    private final Set<NodeId> asked = new HashSet<>();

    /** The nodes that have handed over their sessions. */
    private final Set<NodeId> drained = new HashSet<>();

    private long serial;
    private long askedNs;
    private boolean isDue;

    /** Begins a round for the sessions that want some topics, or without topics for all sessions. */
    SessionRound(NotePeers peers, NodeId holder, boolean hasEnded, List<String> topics, Questions questions) {
        this.peers = peers;
        this.holder = holder;
        this.hasEnded = hasEnded;
        this.topics = topics;
        this.questions = questions;
        beganNs = peers.clock().nowNs();
        restart();
    }

    /** Sessions may have reached a server that has answered already. */
    void restart() {
        serial = questions.nextSerial();
        done.clear();
        asked.clear();
        isDue = true;
    }

    /** Asks all nodes again after the next pause. */
    void repeat() {
        done.clear();
    }

    /** Returns whether the answer belongs to this round. */
    boolean onAnswer(NodeId from, SessionsContinued answer) {
        if (answer.getSerial() != serial) {
            return false;
        }
        asked.remove(from);
        if (answer.getDone() && knows(answer.getSuccessor())) {
            done.add(from);
            if (answer.getDrained() && drained.add(from)) {
                restart();
            }
        }
        return true;
    }

    /** The holder may have restarted, and met its keeper before this node. */
    private boolean knows(String successor) {
        return successor.isEmpty() || successor.equals(peers.self().value()) || peers.isMember(new NodeId(successor));
    }

    boolean isComplete() {
        return undone().isEmpty();
    }

    private List<NodeId> undone() {
        Stream<NodeId> nodes = !hasEnded && !drained.contains(holder)
                ? Stream.of(holder)
                : Stream.concat(
                                Stream.of(peers.self()),
                                peers.members().stream().filter(this::mayAnswer))
                        .filter(node ->
                                !node.equals(holder) && !peers.placement().isSidecar(node));
        return nodes.filter(node -> !done.contains(node) && !drained.contains(node))
                .toList();
    }

    private boolean mayAnswer(NodeId member) {
        return !peers.isRefused(member) && !peers.isOfPreviousRelease(member);
    }

    void askIfDue() {
        long nowNs = peers.clock().nowNs();
        if (nowNs - askedNs >= CALM_NS) {
            // A note may have been lost.
            asked.clear();
        }
        long pauseNs = Math.clamp((nowNs - beganNs) / 4, FIRST_PAUSE_NS, topics.isEmpty() ? CALM_NS : URGENT_NS);
        if (isDue || (asked.isEmpty() && nowNs - askedNs >= pauseNs)) {
            isDue = false;
            askedNs = nowNs;
            AwaitSessions question = AwaitSessions.newBuilder()
                    .setSerial(serial)
                    .setEnded(hasEnded ? holder.value() : "")
                    .addAllTopics(topics)
                    .build();
            undone().stream().filter(asked::add).forEach(node -> questions.ask(node, question));
        }
    }
}
