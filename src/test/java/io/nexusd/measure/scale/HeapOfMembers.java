package io.nexusd.measure.scale;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links;
import io.nexusd.codec.RumourCodec;
import io.nexusd.fakenet.FakeNetwork;
import io.nexusd.launch.Node;
import io.nexusd.measure.Table;
import io.nexusd.measure.Usage;
import io.nexusd.measure.Waiting;
import io.nexusd.mesh.gossip.Rumours;
import io.nexusd.model.Crc64;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.proto.mesh.GossipFrame.InterestPage;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The heap that one complete daemon needs for members and their interest. The members do not exist: their frames are put on the bus of
 * the daemon, as its inbound links would. It is on a network in memory, where their addresses lead nowhere.
 */
final class HeapOfMembers {
    private static final int FILTERS = 20;
    /** So long that no member is suspected during the measurement. */
    private static final int BEACON_INTERVAL_MS = 60_000;

    private static final String HOST = "10.9.0.1";

    private final Table table = new Table(
            "One daemon that knows members with " + FILTERS + " filters each",
            "nodes",
            "heap, MB for members and interest");

    Table table() {
        return table;
    }

    void measure(int nodes) {
        FakeNetwork network = new FakeNetwork();
        List<String> flags = List.of("--bind", HOST, "--advertise", HOST, "--app-port", "5672");
        Node node = InProcess.start(
                flags, Beacons.every(BEACON_INTERVAL_MS), network.addHost(HOST).transport());
        try (Applications applications =
                new Applications(network.addHost("10.9.0.2").transport())) {
            Applications.Connection connection = applications.connected(new Endpoint(HOST, 5672));
            Waiting.await("publishing", applications.publish(connection, "warm-up"));
            long before = Usage.ownHeapAfterCollection();
            introduce(busOf(node), nodes - 1);
            for (int i = 0; i < nodes - 1; i += Math.max(1, nodes / 20)) {
                Waiting.await("a route", applications.untilWanted(connection, topic(nodes - 2 - i, 0)));
            }
            Waiting.until("all members", () -> Waiting.await("asking", applications.seesAlive(connection, nodes - 1)));
            table.row(nodes, (Usage.ownHeapAfterCollection() - before) / 1e6);
        } finally {
            Waiting.await("the stop of the daemon", node.stop());
        }
    }

    private static void introduce(Bus bus, int members) {
        NodeIdentity first = member(0);
        bus.on(Gossip.SEND, frame -> {
            List<Rumour> pages = new ArrayList<>();
            for (Rumour rumour : RumourCodec.decode(frame.bytes())) {
                if (rumour.hasInterestRequest()) {
                    pages.add(page(new NodeId(rumour.getInterestRequest().getInstanceUuid())));
                }
            }
            receive(bus, first.id(), pages);
        });
        bus.publish(
                Links.PEER_CONNECTED,
                new Links.PeerConnected(first, first.mesh().host(), 0));
        List<Rumour> rumours = new ArrayList<>();
        for (int i = 0; i < members; i++) {
            rumours.add(Rumours.alive(member(i), 1, 0, List.of()));
        }
        for (int i = 0; i < members; i++) {
            rumours.add(Rumours.interestOffer(member(i).id(), 1));
        }
        receive(bus, first.id(), rumours);
    }

    private static void receive(Bus bus, NodeId from, List<Rumour> rumours) {
        RumourCodec.encode(rumours).forEach(bytes -> bus.publish(Gossip.RECEIVED, new Gossip.Frame(from, bytes)));
    }

    private static NodeIdentity member(int number) {
        NodeId id = new NodeId(String.format("00000000-0000-4000-8000-%012d", number));
        Endpoint mesh = new Endpoint("10.0." + number / 250 + "." + (1 + number % 250), 5671);
        return new NodeIdentity(id, "default", "service-7d9c8b6f5-" + number, mesh, 5672, 2, "0.6.0", 1)
                .withRole(Settings.Role.SERVER, false);
    }

    private static Rumour page(NodeId id) {
        int number = Integer.parseInt(id.value().substring(id.value().lastIndexOf('-') + 1));
        List<String> filters = IntStream.range(0, FILTERS)
                .mapToObj(i -> topic(number, i) + "/#")
                .sorted()
                .toList();
        return Rumour.newBuilder()
                .setInterestPage(InterestPage.newBuilder()
                        .setInstanceUuid(id.value())
                        .setRevision(1)
                        .setHash(Crc64.ofLines(filters))
                        .addAllFilters(filters))
                .build();
    }

    private static String topic(int member, int filter) {
        return "services/service-" + member + "/events-" + filter;
    }

    private static Bus busOf(Node node) {
        try {
            Field bus = Node.class.getDeclaredField("bus");
            bus.setAccessible(true);
            return (Bus) bus.get(node);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
