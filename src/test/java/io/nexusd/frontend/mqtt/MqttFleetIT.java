package io.nexusd.frontend.mqtt;

import static io.nexusd.frontend.mqtt.RawClient.connect3;
import static io.nexusd.frontend.mqtt.RawClient.connected;
import static io.nexusd.frontend.mqtt.RawClient.packet;
import static io.nexusd.frontend.mqtt.RawClient.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.ShowLogs;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The states of devices in a mesh, and what operators see of them. */
@ExtendWith(ShowLogs.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@LongRun
class MqttFleetIT {
    private static MqttMesh mesh;

    @BeforeAll
    static void start() {
        mesh = new MqttMesh("mqtt-fleet", node -> node.environment("NEXUSD_JOBS_GROUP_LINGER_MS", "500"));
    }

    @AfterAll
    static void stop() {
        try (MqttMesh ending = mesh) {
            ending.assertSound();
        }
    }

    private static CliRun cli(String... arguments) {
        return CliRun.start("127.0.0.1", mesh.nodes.node(0).appPort(), "", arguments);
    }

    /** Connects with the retained will "offline", and retains "online". */
    private static RawClient online(int node, String id, String topic, boolean isClean) throws IOException {
        RawClient device = connected(
                mesh.port(node),
                packet(
                        0x10,
                        text("MQTT") + (isClean ? "042e0000" : "042c0000") + text(id) + text(topic) + text("offline")));
        assertThat(device.send(packet(
                                0x33, text(topic) + "0001" + text("online").substring(4)))
                        .read())
                .isEqualTo("400001");
        return device;
    }

    private static List<String> retained(int node, String filter, int count) {
        try (Device late = new Device("", mesh.port(node)).connect().subscribe(filter, 1)) {
            return late.take(count);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPublishTheWillOfATakeoverBeforeTheNextBirth(boolean isClean) throws IOException {
        String topic = "moving/" + isClean;
        try (Device watcher = new Device("", mesh.port(1)).connect().subscribe(topic, 1);
                RawClient first = online(0, topic, topic, isClean)) {
            assertThat(watcher.take(1)).containsExactly("online");
            double published = mesh.nodes.node(0).metric("nexusd_messages_published_total");
            online(1, topic, topic, isClean).send("e000").close();
            assertThat(first.read()).isEmpty();
            assertThat(watcher.take(2)).containsExactly("offline", "online");
            assertThat(mesh.nodes.node(0).metric("nexusd_messages_published_total"))
                    .as("the will and the birth have one origin")
                    .isEqualTo(published);
        }
    }

    @Test
    void shouldEndWithTheRetainedValueAfterTwoWriters() {
        int topics = 50;
        try (Device one = new Device("", mesh.port(0)).connect();
                Device other = new Device("", mesh.port(1)).connect();
                Device watcher = new Device("", mesh.port(1)).connect().subscribe("contested/+", 1)) {
            IntStream.range(0, topics)
                    .forEach(i -> CompletableFuture.allOf(retain(one, i, "a"), retain(other, i, "b"))
                            .join());
            await().atMost(LoopbackMesh.LIMIT).untilAsserted(() -> {
                List<String> seen = watcher.waiting();
                assertThat(seen.stream().distinct()).hasSize(2 * topics);
                for (String value : retained(1, "contested/+", topics)) {
                    assertThat(seen)
                            .filteredOn(any -> any.substring(1).equals(value.substring(1)))
                            .last()
                            .isEqualTo(value);
                }
            });
        }
    }

    private static CompletableFuture<?> retain(Device writer, int topic, String value) {
        return writer.client
                .toAsync()
                .publishWith()
                .topic("contested/" + topic)
                .payload((value + topic).getBytes(UTF_8))
                .qos(MqttQos.AT_LEAST_ONCE)
                .retain(true)
                .send();
    }

    @Test
    void shouldKeepAGroupAsLongAsTheSessionOfItsMember() {
        try (Device member = new Device("ingest", mesh.port(0));
                Device publisher = new Device("", mesh.port(1)).connect()) {
            member.resume();
            member.subscribe("$share/g/meters", 1).client.disconnect();
            // A group whose member has left later, and without a session, shows that the time to linger has passed.
            new Device("", mesh.port(0))
                    .connect()
                    .subscribe("$share/g/control", 1)
                    .close();
            await().atMost(LoopbackMesh.LIMIT)
                    .until(() -> !mesh.nodes.node(1).body("/api/v1/groups").contains("control"));
            publisher.publish("meters", "kept", 1);
            assertThat(member.resume()).isTrue();
            assertThat(member.take(1)).containsExactly("kept");
        }
        cli("MQTT", "END", "ingest").ends(0);
        await().atMost(LoopbackMesh.LIMIT)
                .until(() -> !mesh.nodes.node(1).body("/api/v1/groups").contains("meters"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldSpreadASharedSubscriptionOverTheMembersOfAllNodes(int qos) {
        String filter = "$share/g/spread/" + qos;
        try (Device here = new Device("", mesh.port(0)).connect().subscribe(filter, qos);
                Device one = new Device("", mesh.port(1)).connect().subscribe(filter, qos);
                Device other = new Device("", mesh.port(2)).connect().subscribe(filter, qos);
                Device publisher = new Device("", mesh.port(0)).connect()) {
            List<Device> members = List.of(here, one, other);
            IntStream.range(0, 300).forEach(i -> publisher.publish("spread/" + qos, String.valueOf(i), 1));
            await().atMost(LoopbackMesh.LIMIT)
                    .untilAsserted(() -> assertThat(members.stream().flatMap(member -> member.waiting().stream()))
                            .hasSize(300)
                            .doesNotHaveDuplicates());
            assertThat(members)
                    .allSatisfy(member -> assertThat(member.waiting()).hasSizeGreaterThan(10));
        }
    }

    @Test
    void shouldNotHoldJobsBackForAMemberThatTakesNoMore() throws IOException {
        try (RawClient stuck = connected(mesh.port(1), connect3("", true));
                Device here = new Device("", mesh.port(0)).connect().subscribe("$share/g/uneven", 1);
                Device publisher = new Device("", mesh.port(0)).connect()) {
            assertThat(stuck.send(packet(0x82, "0001" + text("$share/g/uneven") + "01"))
                            .read())
                    .isEqualTo("90000101");
            IntStream.range(0, 132).forEach(i -> publisher.publish("uneven", String.valueOf(i), 1));
            assertThat(here.take(100)).doesNotHaveDuplicates();
            stuck.send(packet(0xe0, ""));
            assertThat(here.take(32)).doesNotHaveDuplicates();
        }
    }

    @Test
    void shouldListAndEndTheSessionsOfAllNodes() throws Exception {
        connected(mesh.port(2), connect3("op-asleep", false)).close();
        try (Device publisher = new Device("op-publisher", mesh.port(1)).connect();
                Device other = new Device("other", mesh.port(1)).connect()) {
            publisher.publish("readings", "1", 1);
            List<JsonObject> rows =
                    cli("--json", "MQTT", "LIST", "op-*").ends(0).objects();
            assertThat(rows)
                    .extracting(row ->
                            row.getString("client_id") + " " + row.getString("state") + " " + row.getLong("published"))
                    .containsExactly("op-asleep away 0", "op-publisher connected 1");
            JsonObject page = new JsonObject(mesh.nodes.node(0).body("/api/v1/mqtt?pattern=op-*&after=op-asleep"));
            assertThat(page.getJsonArray("clients").size()).isEqualTo(1);
            assertThat(List.of(page.getInteger("connected"), page.getInteger("away")))
                    .containsExactly(1, 1);

            assertThat(end("pattern=")).isEqualTo(400);
            assertThat(end("pattern=op-*&away_only=true")).isEqualTo(400);
            assertThat(end("pattern=op-*&away=true")).isEqualTo(200);
            assertThat(end("pattern=op-asleep")).isEqualTo(404);
            assertThat(publisher.disconnects).isEmpty();
            assertThat(cli("--json", "MQTT", "END", "op-*")
                            .ends(0)
                            .objects()
                            .get(0)
                            .getInteger("ended"))
                    .isEqualTo(1);
            publisher.awaitDisconnect(Reason.ADMINISTRATIVE_ACTION);
            assertThat(other.disconnects).isEmpty();
        }
        mesh.nodes.node(0).awaitLogged("MQTT sessions ended");
    }

    private static int end(String query) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + mesh.nodes.node(0).adminAddress() + "/api/v1/mqtt?" + query);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .DELETE()
                                .version(HttpClient.Version.HTTP_1_1)
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void shouldLeaveOneOfSimultaneousConnectionsWithAnId() throws IOException {
        for (int round = 0; round < 20; round++) {
            List<RawClient> twins = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                twins.add(new RawClient(mesh.port((round + i) % 3)));
            }
            for (int i = 0; i < twins.size(); i++) {
                twins.get(i).send(connect3("twin", (round >> i & 1) == 0));
            }
            for (RawClient twin : twins) {
                assertThat(twin.read()).matches("200[01]00");
            }

            List<String> answers = new ArrayList<>();
            for (RawClient twin : twins) {
                try (twin) {
                    answers.add(twin.send("c000").read());
                }
            }
            assertThat(answers).containsOnly("", "d0").containsOnlyOnce("d0");
        }
    }

    @Test
    void shouldIgnoreAConnectThatItsClientGaveUpWhileTheNodeWasFrozen() throws IOException {
        try (RawClient device = connected(mesh.port(0), connect3("impatient", true))) {
            mesh.nodes.node(1).freeze();
            new RawClient(mesh.port(1)).send(connect3("impatient", true)).close();
            mesh.nodes.node(1).thaw();

            // Its claim follows that of the other one to the same node.
            connected(mesh.port(1), connect3("patient", true)).close();
            connected(mesh.port(1), connect3("patient", true)).close();
            assertThat(device.send("c000").read()).isEqualTo("d0");
        }
    }

    /** Last, because it freezes a node until the others have removed it. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldKeepTheStatesTrueWhileANodeIsFrozenAndAfterwards() throws IOException {
        try (RawClient stays = online(2, "stays", "state/stays", true);
                RawClient moves = online(2, "moves", "state/moves", true);
                RawClient random = online(2, "random-1", "state/random", true);
                Device watcher = new Device("", mesh.port(0)).connect().subscribe("state/+", 1)) {
            assertThat(watcher.take(3)).containsOnly("online");
            // The answers of this question follow the copies of the wills on the same links.
            cli("MQTT").ends(0);
            mesh.nodes.node(2).freeze();
            try (RawClient moved = online(1, "moves", "state/moves", true);
                    RawClient renamed = online(1, "random-2", "state/random", true)) {
                assertThat(watcher.take(3)).containsExactly("online", "online", "offline");
                mesh.nodes.node(2).thaw();
                assertThat(List.of(stays.read(), moves.read(), random.read()))
                        .as("all have to connect again")
                        .containsOnly("");
                online(2, "stays", "state/stays", true).send("e000").close();
                await().atMost(LoopbackMesh.LIMIT)
                        .untilAsserted(
                                () -> assertThat(retained(0, "state/+", 3)).containsOnly("online"));
                assertThat(watcher.waiting()).doesNotContain("offline");
                moved.send("e000");
                renamed.send("e000");
            }
        }
    }
}
