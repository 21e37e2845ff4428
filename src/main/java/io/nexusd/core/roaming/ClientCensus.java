package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Census;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.Capability;
import io.nexusd.model.MqttClients;
import io.nexusd.model.MqttClients.Selection;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote.Roll;
import io.nexusd.model.note.RoamingNote.RollCall;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lists and ends the sessions of all nodes for operators. Does no I/O. Not thread-safe. */
public final class ClientCensus {
    private static final long TIMEOUT_NS = 3_000_000_000L;
    private static final int MAX_OPEN = 64;
    /** All answers to one question together, which a sparse mesh merges into single notes. */
    private static final int MAX_ROWS = 4000;

    /** A question of this node. */
    private static final class Open {
        private final Set<NodeId> awaited;
        private final int limit;
        private final long untilNs;
        private final Consumer<Census> reply;
        private MqttClients sum = MqttClients.NONE;

        Open(Set<NodeId> awaited, int limit, long untilNs, Consumer<Census> reply) {
            this.awaited = awaited;
            this.limit = limit;
            this.untilNs = untilNs;
            this.reply = reply;
        }
    }

    private final NotePeers peers;
    private final BiConsumer<Selection, Consumer<MqttClients>> own;
    private final Map<Long, Open> open = new LinkedHashMap<>();
    private long lastId;

    /** Creates a census that gets the sessions of this node from {@code own}, which answers later or never. */
    public ClientCensus(NotePeers peers, BiConsumer<Selection, Consumer<MqttClients>> own) {
        this.peers = peers;
        this.own = own;
    }

    /** Asks every node. In a large mesh, fewer sessions are listed than the limit allows. */
    public void take(Selection wanted, Consumer<Census> reply) {
        List<NodeId> members = peers.members(Capability.FLEET);
        int limit = Math.min(wanted.limit(), Math.max(1, MAX_ROWS / (members.size() + 1)));
        RollCall call = new RollCall(
                ++lastId, new Selection(wanted.pattern(), wanted.isAwayOnly(), wanted.after(), limit, wanted.ends()));
        Set<NodeId> awaited = new TreeSet<>(members);
        awaited.add(peers.self());
        long untilNs = peers.clock().nowNs() + (open.size() < MAX_OPEN ? TIMEOUT_NS : 0);
        open.put(call.id(), new Open(awaited, limit, untilNs, reply));
        own.accept(call.selection(), clients -> onRoll(peers.self(), new Roll(call.id(), clients)));
        peers.waves().ask(members, call, node -> open.containsKey(call.id()));
    }

    public void onRollCall(NodeId from, RollCall call) {
        own.accept(call.selection(), clients -> peers.waves().answer(from, call, new Roll(call.id(), clients)));
    }

    public void onRoll(NodeId from, Roll roll) {
        Open taking = open.get(roll.id());
        if (taking != null && taking.awaited.remove(from)) {
            taking.sum = taking.sum.plus(roll.clients(), taking.limit);
        }
    }

    /** Answers what is complete or overdue; returns whether anything remains. */
    public boolean advance() {
        open.values().removeIf(taking -> {
            boolean isOver =
                    taking.awaited.isEmpty() || taking.untilNs - peers.clock().nowNs() <= 0;
            if (isOver) {
                Stream<NodeId> older =
                        peers.members(Capability.ROAMING).stream().filter(node -> !peers.has(node, Capability.FLEET));
                taking.reply.accept(new Census(
                        taking.sum,
                        Stream.concat(taking.awaited.stream(), older)
                                .map(peers::name)
                                .toList()));
            }
            return isOver;
        });
        return !open.isEmpty();
    }
}
