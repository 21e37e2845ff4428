package io.nexusd.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.model.BridgeSettings.Identity;
import io.nexusd.client.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Messages in a ring of clusters and engines, where every bridge carries everything in both directions. */
class LoopTest {
    private static final int LIMIT = 1000;

    /** A message that is about to arrive in a cluster or an engine. */
    private record Arrival(String place, String name, Map<String, String> headers) {}

    private record Link(String cluster, String engine) {
        Identity bridge() {
            return new Identity("bridge", "default", 0);
        }

        MeshIds mesh() {
            return new Ids(cluster);
        }
    }

    private record Ids(String own) implements MeshIds {
        @Override
        public boolean mayContain(String id) {
            return id.equals(own);
        }
    }

    private final List<String> arrivals = new ArrayList<>();

    @Test
    void shouldCarryAMessageOnceBetweenTwoClustersWithOneEngine() {
        List<Link> links = List.of(new Link("A", "E"), new Link("B", "E"));
        run(links, 1, new Arrival("A", "x", Map.of()));
        assertThat(arrivals).containsExactlyInAnyOrder("A", "E", "B");
    }

    @Test
    void shouldCarryARecordOfAForeignProgramOnceToEachCluster() {
        List<Link> links = List.of(new Link("A", "E"), new Link("B", "E"));
        run(links, 1, new Arrival("E", "x", Map.of()));
        assertThat(arrivals).containsExactlyInAnyOrder("E", "A", "B");
    }

    @Test
    void shouldGoThroughAsManyEnginesAsAllowed() {
        List<Link> ring = List.of(
                new Link("A", "E"),
                new Link("B", "E"),
                new Link("B", "F"),
                new Link("C", "F"),
                new Link("C", "G"),
                new Link("A", "G"));
        run(ring, 1, new Arrival("A", "x", Map.of()));
        Set<String> oneHop = new TreeSet<>(arrivals);
        assertThat(oneHop).containsExactly("A", "B", "C", "E", "G");
        arrivals.clear();
        run(ring, 9, new Arrival("A", "x", Map.of()));
        assertThat(new TreeSet<>(arrivals)).containsExactly("A", "B", "C", "E", "F", "G");
        assertThat(arrivals).as("it ends").hasSizeLessThan(LIMIT);
    }

    @Test
    void shouldGoByTheClusterIdWhereOneSideLacksTheIdOfTheMesh() {
        assertThat(Via.of("default/old").hasPassed("default", new Ids("1"))).isTrue();
        assertThat(Via.of("default/new@2").hasPassed("default", MeshIds.UNKNOWN))
                .isTrue();
        assertThat(Via.of("other/new@1").hasPassed("default", new Ids("1"))).isFalse();
        assertThat(Via.of("a@b/new@2").hasPassed("a@b", new Ids("2"))).isTrue();
    }

    private void run(List<Link> links, int maxHops, Arrival first) {
        Deque<Arrival> queue = new ArrayDeque<>(List.of(first));
        while (!queue.isEmpty() && arrivals.size() < LIMIT) {
            Arrival arrival = queue.poll();
            arrivals.add(arrival.place());
            for (Link link : links) {
                if (link.cluster().equals(arrival.place())) {
                    write(link, maxHops, arrival, queue::add);
                } else if (link.engine().equals(arrival.place())) {
                    read(link, maxHops, arrival, queue::add);
                }
            }
        }
    }

    private static void write(Link link, int maxHops, Arrival message, Consumer<Arrival> next) {
        SinkMapper mapper = new SinkMapper(link.bridge(), link.mesh(), Routes.sink("#", "{topic}", maxHops));
        MeshMessage received = new MeshMessage("id", message.name(), new byte[0], "", "", message.headers(), 0, "node");
        if (mapper.map(received) instanceof Decision.Forward<OutboundRecord> forward) {
            next.accept(new Arrival(
                    link.engine(), forward.value().target(), forward.value().headers()));
        }
    }

    private static void read(Link link, int maxHops, Arrival record, Consumer<Arrival> next) {
        SourceMapper mapper = new SourceMapper(link.bridge(), link.mesh(), Routes.source(">", "{topic}", maxHops));
        InboundRecord read = new InboundRecord(record.name(), "0", 1, "", new byte[0], record.headers(), 0);
        if (mapper.map(read) instanceof Decision.Forward<Message> forward) {
            next.accept(new Arrival(
                    link.cluster(), forward.value().topic(), forward.value().headers()));
        }
    }

    @Test
    void shouldLeaveOutADeadLetterOnlyOnItsOwnTopic() {
        SinkMapper mapper = new SinkMapper(new Identity("b", "A", 0), MeshIds.UNKNOWN, Routes.sink("#", "{topic}", 1));
        Map<String, String> headers = Map.of(BridgeHeaders.DEAD_LETTER_ROUTE, "b/route");

        assertThat(mapper.map(new MeshMessage("1", "dead/letters", new byte[0], "", "", headers, 0, "node")))
                .isEqualTo(new Decision.Skip<>(Skipped.LOOP));
        assertThat(mapper.map(new MeshMessage("2", "orders", new byte[0], "", "", headers, 0, "node")))
                .isInstanceOf(Decision.Forward.class);
    }

    @Test
    void shouldForwardWhatAHandlerPublishesWithTheHeadersOfABridgedMessage() {
        Identity bridge = new Identity("b", "A", 0);
        Decision<Message> read = new SourceMapper(bridge, MeshIds.UNKNOWN, Routes.source(">", "{topic}", 1))
                .map(new InboundRecord("orders", "0", 1, "", new byte[0], Map.of(), 0));
        Map<String, String> headers = ((Decision.Forward<Message>) read).value().headers();
        SinkMapper sink = new SinkMapper(bridge, MeshIds.UNKNOWN, Routes.sink("#", "{topic}", 1));

        assertThat(sink.map(new MeshMessage("1", "orders", new byte[0], "", "", headers, 0, "node")))
                .isEqualTo(new Decision.Skip<>(Skipped.LOOP));
        Decision<OutboundRecord> written =
                sink.map(new MeshMessage("2", "invoices", new byte[0], "", "", headers, 0, "node"));
        assertThat(((Decision.Forward<OutboundRecord>) written).value().headers())
                .containsEntry(BridgeHeaders.VIA, "A/b")
                .doesNotContainKey(BridgeHeaders.VIA_TOPIC);
    }
}
