package io.nexusd.core.routing;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.notes.Wire.AwaitSessions;
import io.nexusd.proto.notes.Wire.SessionsContinued;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The wait of this node's publishes for the stored sessions of a node that drains or has ended. Those sessions have no route until they continue
 * on a server, where they read the origin log. A <em>round</em> asks their holder until no session is on its way from it, and then each server
 * until its sessions have read and committed the log of this node. Does no I/O. Not thread-safe.
 */
final class Takeover {
    /** How long publishes wait for sessions that another server can continue. It exceeds a drain, and is below the timeout of the clients. */
    static final long WAIT_NS = 20_000_000_000L;

    /** The pause between two questions while publishes wait, and otherwise. */
    private static final long URGENT_NS = 100_000_000L;

    private static final long CALM_NS = 1_000_000_000L;

    private enum Step {
        IDLE,
        HOLDER,
        SERVERS
    }

    private final NotePeers peers;
    private final NodeId holder;
    private final String name;
    private final boolean hasDisk;
    private final LongSupplier serials;
    private final BiConsumer<NodeId, AwaitSessions> ask;

    /** The publishes that the present round covers, and those that have come since its start. */
    private final List<Promise<Boolean>> covered = new ArrayList<>();

    private final List<Promise<Boolean>> later = new ArrayList<>();

    /** The nodes that have answered in this step that they are done, and those whose answer is open. */
    private final Set<NodeId> done = new HashSet<>();

    private final Set<NodeId> asked = new HashSet<>();

    private Step step = Step.IDLE;
    private long serial;
    private long beganNs;
    private long askedNs;
    private boolean isDue;
    private boolean hasEnded;
    private boolean isOver;

    /** Whether the holder has handed over its sessions, or a server has their copies. Otherwise they are only on the disk of the holder. */
    private boolean hasSuccessor;

    /** Creates the wait for the sessions of a member. {@code ask} also reaches this node. */
    Takeover(NotePeers peers, NodeId holder, LongSupplier serials, BiConsumer<NodeId, AwaitSessions> ask) {
        this.peers = peers;
        this.holder = holder;
        this.serials = serials;
        this.ask = ask;
        name = peers.name(holder);
        hasDisk = peers.placement().hasDisk(holder) && !peers.placement().isSidecar(holder);
    }

    String name() {
        return name;
    }

    /** Whether the holder is a server that can return with its sessions. */
    boolean hasDisk() {
        return hasDisk;
    }

    /** Whether the holder has ended, and all its sessions have their routes again. */
    boolean isOver() {
        return isOver;
    }

    /** The number of bursts that wait. */
    int size() {
        return covered.size() + later.size();
    }

    /** Completes with whether the sessions have all that this node has published so far. Publishers wait only once for a slow takeover. */
    Future<Boolean> await() {
        Promise<Boolean> outcome = Promise.promise();
        later.add(outcome);
        begin();
        return outcome.future();
    }

    /** Begins a round, unless one runs. */
    void begin() {
        if (step == Step.IDLE) {
            beganNs = peers.clock().nowNs();
            covered.addAll(later);
            later.clear();
            enter(hasEnded ? Step.SERVERS : Step.HOLDER);
        }
    }

    private void enter(Step next) {
        step = next;
        serial = serials.getAsLong();
        done.clear();
        asked.clear();
        isDue = true;
    }

    /** The holder was removed, or is a member again. */
    void setEnded(boolean ended, boolean hasHandedOver) {
        hasEnded = ended;
        hasSuccessor = hasHandedOver;
        if (step != Step.IDLE) {
            enter(hasEnded ? Step.SERVERS : Step.HOLDER);
        }
    }

    void onAnswer(NodeId from, SessionsContinued answer) {
        if (step != Step.IDLE && answer.getSerial() == serial) {
            asked.remove(from);
            hasSuccessor |= answer.getTookOver() || (hasDisk && name.equals(peers.name(from)));
            if (answer.getDone()) {
                done.add(from);
            }
        }
    }

    /** Returns whether publishes wait. */
    boolean advance() {
        if (step == Step.HOLDER && done.contains(holder)) {
            enter(Step.SERVERS);
        }
        if (step == Step.SERVERS && undone().isEmpty()) {
            if (hasEnded && !hasSuccessor) {
                // The holder may be restarting, or a keeper may not have removed it yet.
                done.clear();
            } else {
                end();
            }
        }
        if (step != Step.IDLE) {
            askIfDue();
            if (peers.clock().nowNs() - beganNs > WAIT_NS) {
                giveUp();
            }
        }
        return size() > 0;
    }

    private List<NodeId> undone() {
        Stream<NodeId> nodes = step == Step.HOLDER
                ? Stream.of(holder)
                : Stream.concat(
                                Stream.of(peers.self()),
                                peers.members().stream().filter(this::mayAnswer))
                        .filter(node ->
                                !node.equals(holder) && !peers.placement().isSidecar(node));
        return nodes.filter(node -> !done.contains(node)).toList();
    }

    /** A node of the previous release ignores the question. */
    private boolean mayAnswer(NodeId member) {
        return !peers.isRefused(member) && !isOfPreviousRelease(member);
    }

    private boolean isOfPreviousRelease(NodeId member) {
        return peers.identity(member).orElseThrow().protocolVersion() <= NodeIdentity.OLDEST_PROTOCOL_VERSION;
    }

    private void askIfDue() {
        long pauseNs = peers.clock().nowNs() - askedNs;
        if (pauseNs >= CALM_NS) {
            // A note may have been lost.
            asked.clear();
        }
        if (isDue || pauseNs >= (size() > 0 && asked.isEmpty() ? URGENT_NS : CALM_NS)) {
            isDue = false;
            askedNs = peers.clock().nowNs();
            AwaitSessions question = AwaitSessions.newBuilder()
                    .setSerial(serial)
                    .setEnded(hasEnded ? holder.value() : "")
                    .build();
            // Such a server continues the sessions of a sidecar too, and cannot say so.
            hasSuccessor |= !hasDisk && peers.members().stream().anyMatch(this::isOfPreviousRelease);
            undone().stream().filter(asked::add).forEach(node -> ask.accept(node, question));
        }
    }

    private void end() {
        step = Step.IDLE;
        isOver = hasEnded;
        complete(covered, true);
        if (isOver) {
            complete(later, true);
        } else if (!later.isEmpty()) {
            begin();
        }
    }

    /** Reports the waiting publishes as unconfirmed. The round continues. */
    void giveUp() {
        complete(covered, false);
        complete(later, false);
    }

    private static void complete(List<Promise<Boolean>> waits, boolean isStored) {
        List<Promise<Boolean>> ended = List.copyOf(waits);
        waits.clear();
        ended.forEach(wait -> wait.complete(isStored));
    }
}
