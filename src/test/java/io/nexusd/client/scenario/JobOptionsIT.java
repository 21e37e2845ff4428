package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.datatypes.Mqtt5UserProperty;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5PublishResult.Mqtt5Qos1Result;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Delays, deduplication ids, order keys and resent jobs, from all clients through two nodes. */
@LongRun
@ExtendWith(ShowLogs.class)
class JobOptionsIT {
    private static final int DELAY_MS = 2000;
    private static final int MQTT_PORT = FreePort.tcp();
    private static final List<TestDaemon> NODES = new ArrayList<>();
    private static List<Application> applications = List.of();
    private static NexusdClient observer;

    @BeforeAll
    static void start() {
        applications = Application.inEachLanguage();
        int seed = FreePort.tcp();
        NODES.add(TestDaemon.onLoopback("options-a")
                .environment("NEXUSD_MQTT_PORT", String.valueOf(MQTT_PORT))
                .environment("NEXUSD_MQTT_BIND", "127.0.0.1")
                .environment("NEXUSD_MESH_PORT", String.valueOf(seed))
                .start());
        NODES.add(TestDaemon.onLoopback("options-b")
                .environment("NEXUSD_PEERS", "127.0.0.1:" + seed)
                .start());
        NODES.forEach(TestDaemon::awaitReady);
        MeshState.awaitFull(Application.LIMIT, NODES);
        observer = NexusdClient.connect(at(0));
    }

    @AfterAll
    static void stop() {
        applications.forEach(Application::close);
        if (observer != null) {
            observer.close();
        }
        NODES.forEach(TestDaemon::close);
    }

    @Test
    void shouldNotStartADelayedJobEarly() {
        List<Long> lateByMs = new CopyOnWriteArrayList<>();
        observer.subscribe(
                workers("later"), job -> lateByMs.add(System.currentTimeMillis() - Long.parseLong(job.text())));
        for (Application application : applications) {
            long dueMs = System.currentTimeMillis() + DELAY_MS;
            for (String option : List.of("delay=" + DELAY_MS, "due=" + dueMs)) {
                assertThat(job(application, 1, "topic=later text=" + dueMs + " " + option)
                                .events("outcome"))
                        .containsExactly("copies 2");
            }
            assertThat(job(application, 1, "topic=nobody delay=1")
                            .events("outcome")
                            .get(0))
                    .contains("group");
        }
        Application.waitFor("all jobs", () -> lateByMs.size() == 2 * applications.size());
        assertThat(lateByMs).allMatch(ms -> ms >= 0);
    }

    @Test
    void shouldMakeOneJobOfOneId() {
        List<String> runs = new CopyOnWriteArrayList<>();
        observer.subscribe(workers("once"), job -> runs.add(job.id()));
        List<Role> publishers = new ArrayList<>();
        for (Application application : applications) {
            publishers.add(application.send("job topic=once id=7 required=1 at=" + at(0)));
            publishers.add(application.send("job topic=once id=7 required=1 awaits=1 at=" + at(1)));
        }
        publishers.forEach(role -> role.awaitEvents("did", 1));
        publishers.forEach(Role::close);
        String last = observer.publish(Message.of("once", "").dedupId("8")).messageId();
        Application.waitFor("both jobs", () -> runs.contains(last) && runs.size() > 1);

        List<String> first = events(publishers, "accepted");
        assertThat(first).as("%s", events(publishers, "outcome")).hasSize(1);
        assertThat(events(publishers, "duplicate"))
                .as("%s", events(publishers, "outcome"))
                .hasSize(publishers.size() - 1)
                .containsOnly(first.get(0));
        assertThat(runs).containsExactlyInAnyOrder(first.get(0), last);
    }

    @Test
    void shouldRunTheJobsOfAKeyInOrderWhileOtherKeysGoOn() {
        List<String> done = new CopyOnWriteArrayList<>();
        CountDownLatch otherKey = new CountDownLatch(1);
        observer.subscribe(workers("ordered").concurrency(4), job -> {
            if (job.text().equals("other")) {
                otherKey.countDown();
            } else if (job.text().equals("0") && job.deliveryCount() == 1) {
                otherKey.await();
                throw new IllegalStateException("a retry holds the key");
            } else {
                done.add(job.text());
            }
        });
        List<String> sent = new ArrayList<>();
        for (Application application : applications) {
            for (int node = 0; node < NODES.size(); node++) {
                assertThat(job(application, node, "topic=ordered key=a text=" + sent.size())
                                .events("outcome"))
                        .containsExactly("copies 2");
                sent.add(String.valueOf(sent.size()));
            }
        }
        observer.publish(Message.of("ordered", "other").orderKey("b"));
        Application.waitFor("all jobs", () -> done.size() >= sent.size());
        assertThat(done).isEqualTo(sent);
    }

    @Test
    void shouldRunAResentJobOnce() {
        for (Application application : applications) {
            String topic = "resent/" + application.language();
            List<ReceivedMessage> runs = new CopyOnWriteArrayList<>();
            observer.subscribe(workers(topic), runs::add);
            try (TcpProxy proxy = new TcpProxy(NODES.get(0).appPort())) {
                Role publisher =
                        application.start("job resends=1 required=1 topic=" + topic + " at=127.0.0.1:" + proxy.port());
                proxy.dropResponses();
                application.tell(publisher, "job");
                application.expect("the unconfirmed job", () -> runs.size() >= 2);
                proxy.cut();
                publisher.awaitEvents("outcome", 2);
                publisher.close();
                String last = observer.publish(topic, "").messageId();
                application.expect(
                        "the last job",
                        () -> runs.stream().anyMatch(job -> job.id().equals(last)));

                List<String> confirmed = Stream.of(
                                publisher.events("accepted"), publisher.events("duplicate"), List.of(last))
                        .flatMap(List::stream)
                        .toList();
                assertThat(runs)
                        .as("%s %s", publisher, publisher.events("outcome"))
                        .hasSize(3)
                        .allMatch(job -> job.headers().isEmpty())
                        .extracting(ReceivedMessage::id)
                        .isEqualTo(confirmed);
            }
        }
    }

    @Test
    void shouldShareIdsAmongTheCommandLineHttpAndMqtt() throws IOException, InterruptedException {
        observer.subscribe(workers("mixed"), job -> {});
        JsonObject first = cli("--json PUB mixed x --dedup-id 7 --delay 2h")
                .ends(0)
                .objects()
                .get(0);
        assertThat(first.getBoolean("duplicate")).isFalse();
        assertThat(cli("JOBS LIST workers/mixed --state delayed").ends(0).text())
                .contains(first.getString("id"));
        assertThat(cli("PUB mixed x --delay 367d").ends(2).err()).contains("366 days");
        cli("PUB mixed x --delay 1s --order-key a").ends(6);

        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + at(0) + "/v1/publish/mixed"))
                .header("Nexusd-Dedup-Id", "7")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(new JsonObject(HttpClient.newHttpClient()
                                .send(request, HttpResponse.BodyHandlers.ofString())
                                .body())
                        .getMap())
                .containsEntry("duplicate", true)
                .containsEntry("message_id", first.getString("id"));

        Mqtt5BlockingClient device = Mqtt5Client.builder()
                .serverHost("127.0.0.1")
                .serverPort(MQTT_PORT)
                .buildBlocking();
        device.connect();
        Mqtt5Qos1Result result = (Mqtt5Qos1Result) device.publishWith()
                .topic("mixed")
                .qos(MqttQos.AT_LEAST_ONCE)
                .userProperties()
                .add("nexusd-dedup-id", "7")
                .applyUserProperties()
                .send();
        device.disconnect();
        assertThat(result.getPubAck().getUserProperties().asList())
                .singleElement()
                .isEqualTo(Mqtt5UserProperty.of("nexusd-duplicate-of", first.getString("id")));
    }

    private static CliRun cli(String command) {
        return CliRun.start("127.0.0.1", NODES.get(1).appPort(), "", command.split(" ", -1));
    }

    private static Subscribe workers(String topic) {
        return Subscribe.to(topic).group("workers").acknowledged().awaitInterest(Duration.ofMinutes(1));
    }

    private static Role job(Application application, int node, String options) {
        Role publisher = application.start("job " + options + " at=" + at(node));
        publisher.close();
        return publisher;
    }

    private static List<String> events(List<Role> roles, String event) {
        return roles.stream().flatMap(role -> role.events(event).stream()).toList();
    }

    private static String at(int node) {
        return "127.0.0.1:" + NODES.get(node).appPort();
    }
}
