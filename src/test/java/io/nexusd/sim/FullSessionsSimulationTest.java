package io.nexusd.sim;

import static io.netty.handler.codec.mqtt.MqttConnectReturnCode.CONNECTION_ACCEPTED;
import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Durable subscriptions and MQTT sessions keep every confirmed message, and what does not fit is refused. */
@Simulated
@LongRun
class FullSessionsSimulationTest {
    private static final long MEMORY_BYTES = 32L << 20;
    private static final long DISK_BYTES = 48L << 20;
    private static final String PADDING = " ".repeat(20_000);
    /** Their payloads alone are more than the memory for stored sessions and the disk for their pages. */
    private static final int TOO_MANY = 1300;

    private static Simulation mesh(int size) {
        return new Simulation(1, size)
                .set("data.dir", "data")
                .set("mqtt.port", 1883)
                .set("memory.limit-bytes", MEMORY_BYTES)
                .set("data.max-bytes", DISK_BYTES)
                .set("delivery.subscriber-queue-limit", 20)
                .set("delivery.subscriber-queue-bytes", 100_000);
    }

    private static SubscribeRequest.Builder durable(String name, String filter) {
        return GrpcClient.awaiting(filter).setDurable(name).setAcceptPositions(true);
    }

    private static void leaveDurable(Simulation sim, int node, SubscribeRequest.Builder request) {
        GrpcClient client = sim.grpc(sim.node(node));
        client.subscribe(request);
        client.kill();
        sim.run(ofSeconds(2));
    }

    private static void leaveSession(Simulation sim, int node, String id, String filter) {
        MqttDevice device = sim.mqtt(node);
        device.connect(id);
        device.subscribe(filter);
        device.disconnect();
        sim.run(ofSeconds(2));
    }

    /** Publishes until the first refusal, and returns the number of confirmed messages. */
    private static int fill(GrpcClient publisher, String topic) {
        int confirmed = 0;
        while (confirmed < TOO_MANY
                && refusal(publisher, topic, confirmed + PADDING).isEmpty()) {
            confirmed++;
        }
        return confirmed;
    }

    /** Publishes a message; the result is empty if it was confirmed. */
    private static String refusal(GrpcClient publisher, String topic, String payload) {
        try {
            assertThat(publisher.publish(topic, payload).getSuccess()).isTrue();
            return "";
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            return e.getMessage();
        }
    }

    private static List<String> trimmed(List<String> payloads) {
        return payloads.stream().map(String::trim).toList();
    }

    private static void assertGets(Simulation sim, int node, SubscribeRequest.Builder request, int count) {
        GrpcSubscription successor = sim.grpc(sim.node(node)).subscribe(request).awaitMessages(count);
        sim.run(ofSeconds(1));
        assertThat(trimmed(successor.payloads())).isEqualTo(numbers(0, count));
        assertThat(successor.info().getMissedMessageCount()).isLessThanOrEqualTo(0);
    }

    @ParameterizedTest(name = "publisher on node {0}")
    @ValueSource(ints = {0, 1})
    void shouldRefuseThePublishersOfAFullSubscriptionUntilItHasCaughtUp(int node) {
        Simulation sim = mesh(2).up();
        leaveDurable(sim, 0, durable("my *index", "t/#"));
        GrpcClient publisher = sim.node(node).client();

        int confirmed = fill(publisher, "t/a");
        sim.run(ofSeconds(60));

        assertThat(confirmed).isBetween(300, TOO_MANY - 1);
        for (SimNode any : sim.nodes()) {
            assertThat(refusal(any.client(), "t/b", "m"))
                    .contains("'my *index'", "`nexusd-cli DURABLES DELETE 'my \\*index'`");
        }
        assertThat(sim.node(0).metric("nexusd_sessions_fill_ratio")).isGreaterThanOrEqualTo(1);
        assertThat(sim.node(0).view("/api/v1/health").encode()).contains("whose publishers are refused");
        assertGets(sim, node, durable("my *index", "t/#"), confirmed);
        sim.await("room", () -> refusal(publisher, "t/a", "m").isEmpty());
    }

    @Test
    void shouldLetNoJobOvertakeOneWithItsKeyThatAFullSubscriptionHasRefused() {
        Simulation sim = mesh(2).declare("workers", "+/job").up();
        leaveDurable(sim, 0, durable("index", "t/#"));
        GrpcClient publisher = sim.node(0).client();
        fill(publisher, "t/a");
        PublishRequest.Builder job = PublishRequest.newBuilder().putHeaders(JobHeaders.ORDER_KEY, "k");

        assertThatThrownBy(() -> publisher.publish(job.setTopic("t/job"))).hasMessageContaining("'index'");
        assertThatThrownBy(() -> publisher.publish(job.setTopic("u/job")))
                .hasMessageContaining("an earlier job with this order key was refused");

        sim.run(ofSeconds(2));
        assertThat(publisher.publish(job.setTopic("u/job")).getSuccess()).isTrue();
    }

    @Test
    void shouldKeepAFullSubscriptionThroughAPowerLossAndARollout() {
        Simulation sim = mesh(2).up();
        leaveDurable(sim, 0, durable("index", "t"));
        int confirmed = fill(sim.node(0).client(), "t");

        sim.nodes().forEach(SimNode::vanish);
        sim.up();
        for (int node = 0; node < 2; node++) {
            sim.node(node).stop();
            sim.up(node);
        }
        sim.run(ofSeconds(2));

        assertThat(refusal(sim.node(1).client(), "t", "m")).contains("'index'");
        assertGets(sim, 1, durable("index", "t"), confirmed);
    }

    @Test
    void shouldKeepWhatASlowHandlerHasNotTaken() {
        Simulation sim = mesh(1).up();
        GrpcClient slow = sim.grpc(sim.node(0));
        slow.subscribe(durable("index", "t").setAckMode(AckMode.ACK_EXPLICIT).setAckTimeoutMs(0));

        int confirmed = fill(sim.node(0).client(), "t");
        slow.kill();

        assertThat(confirmed).isBetween(300, TOO_MANY - 1);
        assertGets(sim, 0, durable("index", "t"), confirmed);
    }

    @ParameterizedTest(name = "on node {0}")
    @ValueSource(ints = {0, 1})
    void shouldBeFullBeforeTheDiskIfTheMemoryIsLarger(int home) {
        Simulation sim = mesh(2).set("memory.limit-bytes", 3 * DISK_BYTES);
        sim.node(1).set("node.role", "sidecar");
        sim.up();
        sim.grpc(sim.node(home))
                .subscribe(durable("slow", "t").setAckMode(AckMode.ACK_EXPLICIT).setAckTimeoutMs(0));
        leaveDurable(sim, 0, durable("other", "u"));
        GrpcClient publisher = sim.node(1).client();

        fill(publisher, "t");

        assertThat(refusal(publisher, "t", "m")).contains("'slow'");
        assertThat(refusal(sim.node(0).client(), "u", "m")).isEmpty();
    }

    @Test
    void shouldEndNoAbsentSessionWhoseBacklogHasYetToLeaveTheMemory() {
        Simulation sim = mesh(1).set("memory.limit-bytes", 3 * DISK_BYTES).set("data.max-bytes", 20 * DISK_BYTES);
        sim.up();
        int devices = 4;
        int each = 300;
        for (int device = 0; device < devices; device++) {
            leaveSession(sim, 0, "valve-" + device, "t/" + device);
            for (int i = 0; i < each; i++) {
                assertThat(refusal(sim.node(0).client(), "t/" + device, i + PADDING))
                        .isEmpty();
            }
        }

        sim.node(0).stop();
        sim.set("data.max-bytes", 3 * DISK_BYTES).up().run(ofSeconds(5));

        for (int device = 0; device < devices; device++) {
            MqttDevice valve = sim.mqtt(0);
            assertThat(valve.connect("valve-" + device).isSessionPresent()).isTrue();
            sim.untilAsserted(() -> assertThat(trimmed(valve.texts())).isEqualTo(numbers(0, each)));
        }
    }

    @Test
    void shouldLeaveRoomForTheSubscriptionsOfOtherTopics() {
        Simulation sim = mesh(1).up();
        leaveDurable(sim, 0, durable("forgotten", "t"));
        leaveDurable(sim, 0, durable("other", "u"));
        fill(sim.node(0).client(), "t");

        int confirmed = fill(sim.node(0).client(), "u");

        assertThat(confirmed).isGreaterThan(30);
        assertGets(sim, 0, durable("other", "u"), confirmed);
    }

    @Test
    void shouldRefuseForTheSubscriptionOfASidecar() {
        Simulation sim = mesh(2);
        sim.node(1).set("node.role", "sidecar").set("data.dir", "memory");
        leaveDurable(sim.up(), 1, durable("index", "t"));

        int confirmed = fill(sim.node(0).client(), "t");

        assertThat(confirmed).isBetween(300, TOO_MANY - 1);
        assertGets(sim, 1, durable("index", "t"), confirmed);
    }

    @Test
    void shouldServeTheTopicAgainWhenTheNodeOfAFullSubscriptionIsGone() {
        Simulation sim = mesh(2).up();
        leaveDurable(sim, 0, durable("index", "t"));
        fill(sim.node(1).client(), "t");

        sim.node(0).vanish();

        sim.await(
                "a confirmation", () -> refusal(sim.node(1).client(), "t", "m").isEmpty());
    }

    @Test
    void shouldDeliverQosZeroToOthersBesideAFullSubscription() {
        Simulation sim = mesh(1).up();
        leaveDurable(sim, 0, durable("index", "t"));
        fill(sim.node(0).client(), "t");
        GrpcSubscription live = sim.node(0).client().subscribe("t");
        MqttDevice sensor = sim.mqtt(0);
        sensor.connect("sensor");

        sensor.send(MqttDevice.message("t", "reading", 0, 0).build());

        assertThat(live.awaitMessages(1).payloads()).containsExactly("reading");
        assertThat(sensor.isOpen()).isTrue();
    }

    @Test
    void shouldDropInsteadIfTheOperatorOrTheSubscriberHasChosenThat() {
        Simulation sim = mesh(2);
        sim.node(0).set("delivery.stored-when-full", "drop");
        leaveDurable(sim.up(), 0, durable("by operator", "t"));
        leaveDurable(sim, 1, durable("by subscriber", "t").setMaxBufferSize(5));

        assertThat(fill(sim.node(0).client(), "t")).isEqualTo(TOO_MANY);

        for (SimNode node : sim.nodes()) {
            assertThat(node.metric("nexusd_messages_dropped_total", "reason", "queue_full"))
                    .isPositive();
        }
    }

    @Test
    void shouldKeepMoreMessagesForADeviceThanAQueueHolds() {
        Simulation sim = mesh(1).set("delivery.subscriber-queue-bytes", 1024).up();
        leaveSession(sim, 0, "valve", "t");
        sim.node(0).client().publishNumbers("t", 0, 300);

        MqttDevice valve = sim.mqtt(0);
        assertThat(valve.connect("valve").isSessionPresent()).isTrue();

        sim.await("all messages", () -> valve.packets(MqttMessageType.PUBLISH).size() >= 300);
        assertThat(valve.texts()).isEqualTo(numbers(0, 300));
    }

    @Test
    void shouldEndAForgottenMqttSessionAndStopNobody() {
        Simulation sim = mesh(1).up();
        leaveSession(sim, 0, "forgotten", "#");
        leaveSession(sim, 0, "valve", "u");
        sim.node(0).client().publish("u", "close");

        assertThat(fill(sim.node(0).client(), "t")).isEqualTo(TOO_MANY);

        assertThat(sim.node(0).view("/api/v1/health").encode()).contains("1 absent MQTT session ended");
        assertThat(sim.mqtt(0).connect("forgotten").isSessionPresent()).isFalse();
        MqttDevice valve = sim.mqtt(0);
        valve.connect("valve");
        sim.await("its message", () -> valve.texts().equals(List.of("close")));
    }

    @Test
    void shouldLetAFleetWithRandomIdsStopNobody() {
        Simulation sim = mesh(1).up();
        for (int i = 0; i < 40; i++) {
            leaveSession(sim, 0, "random-" + i, "t/" + i);
        }
        leaveDurable(sim, 0, durable("index", "u"));

        for (int i = 0; i < TOO_MANY; i++) {
            assertThat(sim.node(0).client().publish("t/" + i % 40, PADDING).getSuccess())
                    .isTrue();
        }

        assertThat(sim.node(0).client().publish("u", "0" + PADDING).getSuccess())
                .isTrue();
        assertThat(sim.node(0).metric("nexusd_mqtt_sessions_evicted_total")).isBetween(1.0, 39.0);
        assertGets(sim, 0, durable("index", "u"), 1);
    }

    @Test
    void shouldEndNoFurtherSessionBeforeASlowDiskHasFreedTheRoomOfOne() {
        Simulation sim = mesh(1).declare("a", "a").declare("b", "b").up();
        GrpcClient publisher = sim.node(0).client();
        for (int device = 0; device < 6; device++) {
            leaveSession(sim, 0, "valve-" + device, "t/" + device);
            for (int i = 0; i < 100; i++) {
                assertThat(refusal(publisher, "t/" + device, PADDING)).isEmpty();
            }
        }
        // The share of the sessions shrinks with the room that jobs leave.
        while (refusal(publisher, "a", PADDING.repeat(10)).isEmpty()) {
            sim.run(ofSeconds(1));
        }
        DoubleSupplier evicted = () -> sim.node(0).metric("nexusd_mqtt_sessions_evicted_total");
        assertThat(evicted.getAsDouble()).isZero();
        sim.node(0).disk().setLatency(ofSeconds(1));

        while (evicted.getAsDouble() == 0) {
            assertThat(refusal(publisher, "b", PADDING.repeat(10))).isEmpty();
            sim.run(ofSeconds(10));
        }

        assertThat(evicted.getAsDouble()).isOne();
    }

    @Test
    void shouldRefuseForAnMqttSessionThatTheOperatorHasNamed() {
        Simulation sim = mesh(1).set("mqtt.kept-sessions", "valve-*").up();
        leaveSession(sim, 0, "valve-1", "t");

        int confirmed = fill(sim.node(0).client(), "t");

        assertThat(refusal(sim.node(0).client(), "t", "m")).contains("`nexusd-cli MQTT END valve-1`");
        MqttDevice valve = sim.mqtt(0);
        valve.connect("valve-1");
        sim.await("all messages", () -> valve.texts().size() >= confirmed);
        assertThat(trimmed(valve.texts())).isEqualTo(numbers(0, confirmed));
    }

    @Test
    void shouldRefuseOnlyTheReadableTopicsOfAFullSessionWithAWideFilter(@TempDir Path directory) throws IOException {
        Path rules = Files.writeString(directory.resolve("acl.yaml"), """
                rules:
                  - {who: [anonymous], allow: [subscribe], topics: ['home/+/temp']}
                  - {who: [anonymous], allow: [publish], topics: ['#']}
                """);
        Simulation sim = mesh(1).set("mqtt.kept-sessions", "valve-*").set("acl.file", rules);
        sim.applicationNetwork = "127.";
        GrpcClient publisher = sim.up().node(0).client();
        leaveSession(sim, 0, "valve-1", "+/cellar/#");

        int confirmed = fill(publisher, "home/cellar/temp");

        assertThat(confirmed).isLessThan(TOO_MANY);
        assertThat(refusal(publisher, "home/cellar/temp", "m")).contains("`nexusd-cli MQTT END valve-1`");
        assertThat(List.of("home/cellar/alarm", "home/attic/temp"))
                .allMatch(topic -> refusal(publisher, topic, "m").isEmpty());
    }

    @Test
    void shouldRefuseTheReadableTopicsOfAFilterThatADenyRuleOverlaps(@TempDir Path directory) throws IOException {
        Path rules = Files.writeString(directory.resolve("acl.yaml"), """
                rules:
                  - {who: [anonymous], allow: [publish, subscribe], topics: ['home/#']}
                  - {who: [anonymous], deny: [subscribe], topics: ['home/alarm/#']}
                """);
        Simulation sim = mesh(2).set("mqtt.kept-sessions", "valve-*").set("acl.file", rules);
        sim.applicationNetwork = "127.";
        leaveSession(sim.up(), 0, "valve-1", "home/#");

        int confirmed = fill(sim.node(1).client(), "home/light");

        assertThat(confirmed).isLessThan(TOO_MANY);
        for (SimNode node : sim.nodes()) {
            assertThat(refusal(node.client(), "home/door", "m")).contains("`nexusd-cli MQTT END valve-1`");
            assertThat(refusal(node.client(), "home/alarm/code", "m")).isEmpty();
        }
        MqttDevice valve = sim.mqtt(0);
        valve.connect("valve-1");
        sim.untilAsserted(() -> assertThat(trimmed(valve.texts())).isEqualTo(numbers(0, confirmed)));
        sim.run(ofSeconds(2));
        assertThat(refusal(sim.node(1).client(), "home/door", "m")).isEmpty();
    }

    @Test
    void shouldFindAPlaceForANewClientWithoutVisitingEverySession() {
        int limit = 1000;
        Simulation sim = new Simulation(1, 1)
                .set("mqtt.port", 1883)
                .set("mqtt.max-sessions", limit)
                .set("mqtt.kept-sessions", "valve-*")
                .up();
        bytesToConnect(sim, 0, limit - 50);

        long belowLimit = bytesToConnect(sim, limit - 50, limit);
        long atLimit = bytesToConnect(sim, limit, limit + 50);

        assertThat(sim.node(0).metric("nexusd_mqtt_sessions_evicted_total")).isEqualTo(50);
        assertThat(atLimit).isLessThan(belowLimit * 3 / 2);
    }

    /** The whole simulation runs on this thread, so its allocations measure the work. */
    private static long bytesToConnect(Simulation sim, int from, int to) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = from; i < to; i++) {
            MqttDevice device = sim.mqtt(0);
            device.connect("sensor-" + i);
            device.disconnect();
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void shouldEndNoSessionWhoseClientHasReturnedSinceTheLastEviction() {
        Simulation sim = mesh(1).set("mqtt.max-sessions", 3).up();
        List.of("first", "second", "third").forEach(id -> leaveSession(sim, 0, id, "t"));
        sim.mqtt(0).connect("new-1");
        MqttDevice returned = sim.mqtt(0);
        returned.connect("second");

        sim.mqtt(0).connect("new-2");

        assertThat(returned.isOpen()).isTrue();
        assertThat(sim.mqtt(0).connect("new-3").connectReturnCode()).isNotEqualTo(CONNECTION_ACCEPTED);
        returned.disconnect();
        assertThat(sim.mqtt(0).connect("new-3").connectReturnCode()).isEqualTo(CONNECTION_ACCEPTED);
    }

    @Test
    void shouldEndTheLongestAbsentSessionForANewClient() {
        Simulation sim = mesh(1).set("mqtt.max-sessions", 2).up();
        leaveSession(sim, 0, "first", "t");
        leaveSession(sim, 0, "second", "t");

        leaveSession(sim, 0, "third", "t");

        assertThat(sim.mqtt(0).connect("second").isSessionPresent()).isTrue();
        assertThat(sim.mqtt(0).connect("first").isSessionPresent()).isFalse();
    }

    @Test
    void shouldEndOneSessionForEachNewClientOnANodeThatHasTakenSessionsOver() {
        Simulation sim = mesh(2).set("mqtt.max-sessions", 2).up();
        leaveSession(sim, 0, "first", "t");
        leaveSession(sim, 0, "second", "t");
        leaveSession(sim, 1, "third", "t");
        leaveSession(sim, 1, "fourth", "t");
        sim.node(1).stop();
        sim.run(ofSeconds(30));

        assertThat(sim.mqtt(0).connect("new").connectReturnCode()).isEqualTo(CONNECTION_ACCEPTED);
        var anew = MqttDevice.session("new", ofSeconds(60)).cleanSession(true);
        assertThat(sim.mqtt(0).connect(anew).connectReturnCode()).isEqualTo(CONNECTION_ACCEPTED);

        assertThat(List.of("second", "third", "fourth"))
                .allMatch(id -> sim.mqtt(0).connect(id).isSessionPresent());
    }
}
