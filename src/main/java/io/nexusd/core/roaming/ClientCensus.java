package io.nexusd.core.roaming;

import io.nexusd.codec.MessageSlice;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.model.NodeId;
import io.nexusd.proto.admin.GetDurablesResponse;
import io.nexusd.proto.admin.GetMqttClientsResponse;
import io.nexusd.proto.admin.MqttClient;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Roll;
import io.nexusd.proto.notes.Wire.RollCall;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Lists and ends the sessions of all nodes for operators. Does no I/O. Not thread-safe. */
final class ClientCensus {
    private static final long TIMEOUT_NS = 3_000_000_000L;
    private static final int MAX_OPEN = 64;
    /** All answers to one question together, which may be merged into one note on their way. */
    private static final int MAX_ROWS = 4000;

    private final NotePeers peers;
    private final BiConsumer<RollCall, Consumer<Roll>> own;
    private final Polls<Roll> polls;

    /** Creates a census that gets the sessions of this node from {@code own}, which answers later or never. */
    ClientCensus(NotePeers peers, BiConsumer<RollCall, Consumer<Roll>> own) {
        this.peers = peers;
        this.own = own;
        polls = new Polls<>(peers, Roll.getDefaultInstance(), TIMEOUT_NS, MAX_OPEN);
    }

    /** Asks every node. In a large mesh, fewer sessions are listed than the limit allows. */
    void take(RollCall wanted, Consumer<GetMqttClientsResponse> reply) {
        List<NodeId> members = peers.members().stream()
                // The sessions of a sidecar that has ended are at its keeper.
                .filter(member -> !(peers.placement().isSidecar(member) && peers.isRefused(member)))
                .toList();
        int limit = Math.min(wanted.getLimit(), Math.max(1, MAX_ROWS / (members.size() + 1)));
        polls.ask(
                members,
                id -> {
                    RollCall call = wanted.toBuilder().setId(id).setLimit(limit).build();
                    own.accept(call, roll -> polls.onAnswer(peers.self(), id, roll));
                    return Note.newBuilder().setRollCall(call).build();
                },
                ClientCensus::sum,
                (sum, silent) -> reply.accept(GetMqttClientsResponse.newBuilder()
                        .addAllClients(sum.getFirstList().stream()
                                .sorted(Comparator.comparing(Roll.Client::getId)
                                        .thenComparing(Roll.Client::getPrincipal))
                                .limit(limit)
                                .map(row -> MessageSlice.of(row.toByteArray()).parsed(MqttClient.parser()))
                                .toList())
                        .setConnected(sum.getConnected())
                        .setAway(sum.getAway())
                        .addAllSilentNodes(silent)
                        .build()));
    }

    /** The result of a census of names. */
    static GetDurablesResponse durables(GetMqttClientsResponse found) {
        GetDurablesResponse.Builder response = GetDurablesResponse.newBuilder()
                .setConnected(found.getConnected())
                .setAway(found.getAway())
                .addAllSilentNodes(found.getSilentNodesList());
        for (MqttClient named : found.getClientsList()) {
            response.addDurablesBuilder()
                    .setName(named.getClientId())
                    .setNode(named.getNode())
                    .setPrincipal(named.getPrincipal())
                    .setAddress(named.getAddress())
                    .setConnected(named.getConnected())
                    .setFilters(named.getFilters())
                    .setQueued(named.getQueued())
                    .setSinceMs(named.getSinceMs())
                    .setExpiresInMs(named.getExpiresInMs());
        }
        return response.build();
    }

    static boolean isOfNames(RollCall call) {
        return !call.getNamePattern().isEmpty();
    }

    private static Roll sum(Roll some, Roll others) {
        return some.toBuilder()
                .addAllFirst(others.getFirstList())
                .setConnected(some.getConnected() + others.getConnected())
                .setAway(some.getAway() + others.getAway())
                .build();
    }

    void onRollCall(NodeId from, Note question) {
        own.accept(question.getRollCall(), roll -> {
            Roll.Builder answer = roll.toBuilder().setId(question.getRollCall().getId());
            peers.waves().answer(from, question, Note.newBuilder().setRoll(answer));
        });
    }

    void onRoll(NodeId from, Roll roll) {
        polls.onAnswer(from, roll.getId(), roll);
    }

    /** Answers what is complete or overdue; returns whether anything remains. */
    boolean advance() {
        return polls.advance();
    }
}
