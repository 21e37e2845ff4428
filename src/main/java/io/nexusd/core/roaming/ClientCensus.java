package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Census;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.model.Capability;
import io.nexusd.model.MqttClients;
import io.nexusd.model.MqttClients.Selection;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote.Roll;
import io.nexusd.model.note.RoamingNote.RollCall;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lists and ends the sessions of all nodes for operators. Does no I/O. Not thread-safe. */
public final class ClientCensus {
    private static final long TIMEOUT_NS = 3_000_000_000L;
    private static final int MAX_OPEN = 64;
    /** All answers to one question together, which may be merged into one note on their way. */
    private static final int MAX_ROWS = 4000;

    private final NotePeers peers;
    private final BiConsumer<Selection, Consumer<MqttClients>> own;
    private final Polls<MqttClients> polls;

    /** Creates a census that gets the sessions of this node from {@code own}, which answers later or never. */
    public ClientCensus(NotePeers peers, BiConsumer<Selection, Consumer<MqttClients>> own) {
        this.peers = peers;
        this.own = own;
        polls = new Polls<>(peers, MqttClients.NONE, TIMEOUT_NS, MAX_OPEN);
    }

    /** Asks every node. In a large mesh, fewer sessions are listed than the limit allows. */
    public void take(Selection wanted, Consumer<Census> reply) {
        List<NodeId> members = peers.members(wanted.isOfNames() ? Capability.NAMES : Capability.FLEET);
        int limit = Math.min(wanted.limit(), Math.max(1, MAX_ROWS / (members.size() + 1)));
        Selection selection = wanted.limitedTo(limit);
        polls.ask(
                members,
                id -> {
                    own.accept(selection, clients -> polls.onAnswer(peers.self(), id, clients));
                    return new RollCall(id, selection);
                },
                (sum, clients) -> sum.plus(clients, limit),
                (sum, silent) -> reply.accept(new Census(
                        sum,
                        Stream.concat(silent.stream(), wanted.isOfNames() ? Stream.empty() : olderNodes())
                                .toList())));
    }

    /** The names of the members that have sessions and cannot be asked for them. */
    private Stream<String> olderNodes() {
        return peers.members(Capability.ROAMING).stream()
                .filter(node -> !peers.has(node, Capability.FLEET))
                .map(peers::name);
    }

    public void onRollCall(NodeId from, RollCall call) {
        own.accept(call.selection(), clients -> peers.waves().answer(from, call, new Roll(call.id(), clients)));
    }

    public void onRoll(NodeId from, Roll roll) {
        polls.onAnswer(from, roll.id(), roll.clients());
    }

    /** Answers what is complete or overdue; returns whether anything remains. */
    public boolean advance() {
        return polls.advance();
    }
}
