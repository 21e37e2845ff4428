package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.Receipt;
import io.nexusd.client.Subscribe;
import io.nexusd.client.SubscriptionEvent;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What applications get from twelve nodes on one ring. */
@Simulated
@LongRun
class SparseSimulationTest {
    private static final int NODES = 12;
    private static final int NEIGHBOURS = 2;

    private Simulation sim;

    @BeforeEach
    void begin() {
        sim = new Simulation(1, NODES)
                .set("mesh.full-mesh-limit", NEIGHBOURS)
                .set("mqtt.port", SimNode.MQTT_PORT)
                .up();
    }

    @Test
    void shouldSpreadRetainedMessagesThroughNeighbours() {
        awaitIdle();
        List<String> live = subscribe(9);
        Application publisher = sim.application(0);

        numbers(0, 50)
                .forEach(version ->
                        publish(publisher, Message.of("state/a", version).retained()));
        Receipt receipt =
                publish(publisher, Message.of("unwanted", "b").retained().awaitDelivery(ofSeconds(60)));

        assertThat(receipt.nodes()).hasSizeLessThanOrEqualTo(1 + NEIGHBOURS);
        sim.await("both topics on each node", () -> sum("nexusd_retained_messages") == 2 * NODES);
        List<String> late = subscribe(5);
        sim.untilAsserted(() -> assertThat(live).isEqualTo(numbers(0, 50)));
        sim.untilAsserted(() -> assertThat(late).endsWith("49"));
        publish(publisher, Message.clearing("state/a"));
        publish(publisher, Message.clearing("unwanted"));
        sim.await("their removal", () -> sum("nexusd_retained_messages") == 0);
        sim.check();
    }

    @Test
    void shouldMoveAnMqttSessionToAnyNode() {
        GrpcClient publisher = sim.node(1).client();

        for (int node = 0; node < NODES; node += 4) {
            MqttDevice device = sim.mqtt(node);
            assertThat(device.connect("device").isSessionPresent())
                    .as("session on node %d", node)
                    .isEqualTo(node > 0);
            if (node > 0) {
                String expected = "after " + (node - 4);
                sim.await(expected, () -> device.texts().contains(expected));
            } else {
                device.subscribe("commands");
                sim.node(1).awaitInterest("commands", 1);
            }
            device.disconnect();
            publisher.publish("commands", "after " + node);
        }

        sim.check();
    }

    @Test
    void shouldLoseNoMessageAndNoJobWhileAQuarterOfTheNodesIsReplacedAtATime() {
        List<Subscriber> subscribers = new ArrayList<>();
        List<Publisher> publishers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            subscribers.add(sim.subscriber("numbers/" + i, from(i + 4)));
            sim.worker("workers", "numbers/+", from(i + 8));
            publishers.add(sim.publisher(from(i)).every(ofMillis(100), "numbers/" + i));
        }

        for (int quarter = 0; quarter < 4; quarter++) {
            sim.run(ofSeconds(1));
            List<SimNode> replaced = sim.select(quarter, quarter + 4, quarter + 8);
            replaced.forEach(SimNode::drain);
            sim.await("their exits", () -> replaced.stream().noneMatch(SimNode::isUp));
            replaced.forEach(SimNode::start);
            sim.await("their readiness", () -> replaced.stream().allMatch(node -> node.isStarted() && node.isReady()));
        }

        sim.checkNothingLost();
        publishers.forEach(Publisher::awaitConfirmed);
        assertThat(subscribers)
                .flatMap(Subscriber::events)
                .allMatch(event ->
                        event instanceof SubscriptionEvent.Interrupted || event instanceof SubscriptionEvent.Resumed);
        // An owner closes an idle segment after a minute, and tells the replica, which may be no neighbour any more.
        sim.run(ofSeconds(60));
        awaitIdle();
    }

    @Test
    void shouldTellAMemberOfADrainWhenNoNeighbourCanRelayIt() {
        int draining = 1;
        Subscriber subscriber = sim.subscriber("news/#", 0);
        awaitIdle();
        String id = sim.node(draining).daemon().node().id().value();
        Fault cut = sim.cutOneWay(
                sim.select(0, draining),
                sim.select(IntStream.range(1, NODES).filter(i -> i != draining).toArray()));
        sim.run(ofSeconds(3));

        sim.node(draining).drain();
        sim.run(ofSeconds(20));
        cut.last(ofSeconds(1));
        sim.run(ofSeconds(90));

        assertThat(subscriber.reported).noneMatch(gap -> gap.source().equals(id));
    }

    @Test
    void shouldReportWhatAMemberCouldNotSendForLackOfALink() {
        int origin = 1;
        Subscriber subscriber = sim.subscriber("news/#", 0);
        sim.publisher(origin).publish("news/a", 1);
        sim.run(ofSeconds(5));
        awaitIdle();
        Fault firewall = sim.blockDials(sim.select(origin), sim.select(0));
        sim.resetConnections(sim.node(origin), sim.node(0));
        sim.publisher(origin).publish("news/a", 100, 1_000_000);
        firewall.last(ofSeconds(200));
        sim.run(ofSeconds(30));

        assertThat(subscriber.arrivals).hasSizeLessThan(101);
        assertThat(subscriber.gaps()).isNotEmpty();
    }

    /** Three nodes of different quarters. */
    private static int[] from(int first) {
        return IntStream.of(0, 5, 10).map(step -> (first + step) % NODES).toArray();
    }

    private List<String> subscribe(int node) {
        List<String> received = new ArrayList<>();
        Subscribe options = Subscribe.to("state/#").withRetained().awaitInterest(Subscriber.INTEREST_WAIT);
        sim.application(node).await(client -> client.subscribeAsync(options, message -> received.add(message.text())));
        return received;
    }

    private static Receipt publish(Application publisher, Message message) {
        return publisher.await(client -> client.publishAsync(message));
    }

    private void awaitIdle() {
        sim.untilAsserted(() -> assertThat(sum("nexusd_mesh_links")).isLessThanOrEqualTo(NODES * NEIGHBOURS));
    }

    private double sum(String metric) {
        return sim.nodes().stream().mapToDouble(node -> node.metric(metric)).sum();
    }

    @Test
    void shouldKeepTheLinksOfARarePublisherAlmostSilent() {
        for (int node = 1; node < NODES; node++) {
            sim.subscriber("rare", node);
        }
        awaitIdle();
        double unlinked = sentInHalfAMinute();
        sim.publisher(0).publish("rare", 1).awaitConfirmed();
        sim.run(ofSeconds(3));

        assertThat(sentInHalfAMinute()).isLessThan(1.15 * unlinked);
        assertThat(sim.node(0).metric("nexusd_mesh_links")).isEqualTo(NODES - 1);
        assertThat(sum("nexusd_mesh_reconnects_total")).isZero();
        sim.checkNothingLost();
    }

    private double sentInHalfAMinute() {
        double before = sum("nexusd_mesh_bytes_sent_total");
        sim.run(ofSeconds(30));
        return sum("nexusd_mesh_bytes_sent_total") - before;
    }
}
