package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.StreamObserver;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.UnsubscribeRequest;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls of one connection that reach different nodes. */
@LongRun
@ExtendWith(ShowLogs.class)
class CallBalancerIT {
    private static RestartableMesh mesh;

    @BeforeAll
    static void start() {
        mesh = new RestartableMesh("balanced");
        mesh.complete();
    }

    @AfterAll
    static void stop() {
        mesh.close();
    }

    @Test
    void shouldFinishTheJobsOfEachClientBehindNginx(@TempDir Path directory) throws IOException {
        Needs.NGINX.require();
        int port = FreePort.tcp();
        List<Application> applications = Application.inEachLanguage();
        try (Program nginx = nginx(directory, port);
                NexusdClient publisher = NexusdClient.connect(mesh.at(0))) {
            // One after the other, so that the two calls of each worker reach different nodes.
            for (Application application : applications) {
                JobQueue queue = new JobQueue(publisher, application);
                Role worker = queue.worker("127.0.0.1:" + port);
                queue.publish(100, "sleep 0");
                queue.assertEachRanOnce();
                assertThat(worker.events("resumed")).as(nginx.output()).isEmpty();
                worker.close();
                for (int node = 0; node < 3; node++) {
                    ForeignClient client = client(node);
                    Application.waitFor(
                            "the end of " + worker,
                            () -> client.topics().keySet().stream()
                                    .noneMatch(
                                            filter -> filter.endsWith(queue.topic()) && !filter.startsWith("dead/")));
                }
            }
        } finally {
            applications.forEach(Application::close);
        }
    }

    @Test
    void shouldMoveOnlyTheStreamsOfASilentNodeBehindHaproxy(@TempDir Path directory) throws IOException {
        List<Application> applications = Application.inEachLanguage();
        try (Haproxy proxy = new Haproxy(directory, mesh.at(0, 1, 2));
                NexusdClient direct = NexusdClient.connect(mesh.at(1))) {
            String at = " at=" + proxy.address();
            proxy.setReady(0, false);
            List<Role> idle = startEach(applications, "listen ack=true topic=idle" + at);
            // A client may open its stream of acknowledgements later, which would then lead to the silent node.
            awaitAcknowledgements("idle", 1);
            awaitAcknowledgements("idle", 2);
            proxy.setReady(0, true);
            proxy.setReady(1, false);
            proxy.setReady(2, false);
            List<Role> subscribers = startEach(applications, "listen topic=news" + at);
            List<Role> publishers = startEach(applications, "publish topic=numbers" + at);
            publishers.forEach(publisher -> publisher.awaitEvents("confirmed", 1));

            mesh.node(0).freeze();
            proxy.setReady(1, true);
            proxy.setReady(2, true);
            proxy.setReady(0, false);

            subscribers.forEach(subscriber -> subscriber.awaitEvents("resumed", 1));
            direct.publish("news", "late 0");
            subscribers.forEach(subscriber -> subscriber.awaitEvents("got", 1));
            publishers.forEach(publisher -> publisher.awaitEvents(
                    "confirmed", publisher.events("confirmed").size() + 10));
            assertThat(idle)
                    .allSatisfy(role -> assertThat(role.events("resumed")).isEmpty());
        } finally {
            applications.forEach(Application::close);
            mesh.node(0).thaw();
            mesh.complete();
        }
    }

    /** Returns when the subscribers of a topic at one node have acknowledged a message. */
    private static void awaitAcknowledgements(String topic, int node) {
        try (NexusdClient client = NexusdClient.connect(mesh.at(node))) {
            client.publish(Message.of(topic, "early " + node).awaitDelivery(Duration.ofMinutes(1)));
        }
    }

    private static List<Role> startEach(List<Application> applications, String command) {
        return applications.stream()
                .map(application -> application.start(command))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"NEXUSD_PEERS_DNS", "NEXUSD_PEERS"})
    void shouldLinkToTheAdvertisedAddressOfASeedBehindHaproxy(String source, @TempDir Path directory)
            throws IOException {
        try (Haproxy seed = new Haproxy(directory, mesh.peers());
                TestDaemon joiner = TestDaemon.onLoopback("balanced-joiner")
                        .environment(source, seed.address())
                        .start()) {
            for (String address : mesh.peers().split(",", -1)) {
                joiner.awaitLogged(" link ", "endpoint=" + address);
            }
            joiner.terminate();
            assertThat(joiner.exitCode(Application.LIMIT)).isZero();
        } finally {
            mesh.complete();
        }
    }

    @Test
    void shouldAcknowledgeAndUnsubscribeThroughOtherNodes() {
        try (ForeignSubscription subscription = client(0).subscribe(acknowledged("plain"))) {
            client(0).publish("plain", "one");
            AckRequest first = acknowledging(subscription.awaitMessages(1));

            assertThat(client(1).acknowledge(first).getAccepted()).isOne();
            assertThat(client(2).acknowledge(first).getUnknown()).isOne();
            assertThatThrownBy(() ->
                            client(1).acknowledge(first.toBuilder().setUpTo(-1).build()))
                    .hasMessageContaining("INVALID_ARGUMENT");

            assertThat(client(1).unsubscribe(subscription.id()).getSuccess()).isTrue();
            assertThat(subscription.awaitEnd().isOk()).isTrue();
            assertThat(client(1).unsubscribe(subscription.id()).getSuccess()).isFalse();
            assertThatThrownBy(() -> client(2).acknowledge(first)).hasMessageContaining("NOT_FOUND");
        }
    }

    @Test
    void shouldFollowASubscriptionToTheNodeOfItsStream() {
        SubscribeRequest options =
                acknowledged("moving").toBuilder().setGroup("g").build();
        ForeignSubscription before = client(0).subscribe(options);
        client(0).publish("moving", "one");
        AckRequest late = acknowledging(before.awaitMessages(1));
        assertThat(client(2).acknowledge(late).getAccepted()).isOne();
        before.cancel();

        try (ForeignSubscription after =
                client(1).resume(resuming(before).setOptions(options).build())) {
            client(1).publish("moving", "two");
            AckRequest current = acknowledging(after.awaitMessages(1));

            assertThat(client(2).acknowledge(late).getUnknown()).isOne();
            // This node still keeps the subscription, without a stream.
            assertThat(client(0).acknowledge(current).getAccepted()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldNotLetTheReportsOfAnEndedStreamStopItsSuccessor(int reportedAt) {
        String topic = "successor/" + reportedAt;
        SubscribeRequest options =
                acknowledged(topic).toBuilder().setGroup("g").setConcurrency(1).build();
        ForeignSubscription before = client(0).subscribe(options);
        AtomicInteger answers = new AtomicInteger();
        StreamObserver<AckRequest> reports = client(reportedAt).acknowledgeStream(new StreamObserver<>() {
            @Override
            public void onNext(AckResponse response) {
                answers.incrementAndGet();
            }

            @Override
            public void onError(Throwable failure) {
                answers.incrementAndGet();
            }

            @Override
            public void onCompleted() {}
        });
        AckRequest.Builder limit = AckRequest.newBuilder().setSubscriptionId(before.id());
        reports.onNext(limit.setConcurrency(1).build());
        Application.waitFor("the first answer", () -> answers.get() == 1);
        client(0).unsubscribe(before.id());

        try (ForeignSubscription after =
                client(1).resume(resuming(before).setOptions(options).build())) {
            reports.onNext(limit.setConcurrency(0).build());
            Application.waitFor("the second answer", () -> answers.get() == 2);
            client(1).publish(topic, "job");
            assertThat(after.awaitMessages(1).payloads()).containsExactly("job");
        }
    }

    @Test
    void shouldPauseThroughAnotherNode() {
        ForeignSubscription before = client(0).subscribe("paused");
        client(0).publish("paused", "one");
        before.awaitMessages(1);
        assertThat(client(1).pause(before.id()).getPauseTtlMs()).isPositive();
        before.awaitEnd();
        client(0).publish("paused", "two");

        try (ForeignSubscription after = client(0).resume(resuming(before).build())) {
            after.awaitEvents(events -> !after.replayed().isEmpty());
            assertThat(after.replayed()).containsExactly("two");
            assertThat(after.info().getGapDetected()).isFalse();
        }
    }

    @Test
    void shouldSendTheQueueBeforeADrainedSubscriptionEnds() {
        SubscribeRequest request =
                SubscribeRequest.newBuilder().addTopics("drained").build();
        try (ForeignSubscription subscription = client(0).subscribe(request).withoutPayloads()) {
            subscription.pause();
            // More than the windows of HTTP/2 hold.
            for (int i = 0; i < 100; i++) {
                client(0).publish("drained", "x".repeat(100_000));
            }
            UnsubscribeRequest drain = UnsubscribeRequest.newBuilder()
                    .setSubscriptionId(subscription.id())
                    .setDrain(true)
                    .build();
            assertThat(client(1).call(ForeignClient.UNSUBSCRIBE, drain).getSuccess())
                    .isTrue();
            assertThat(client(0).publish("drained", "late").getSubscriberCount())
                    .isZero();

            subscription.resume();
            assertThat(subscription.awaitEnd().isOk()).isTrue();
            assertThat(subscription.messages()).hasSize(100);
        }
    }

    private static ForeignClient client(int node) {
        return mesh.node(node).client();
    }

    private static SubscribeRequest acknowledged(String topic) {
        return SubscribeRequest.newBuilder()
                .addTopics(topic)
                .setAckMode(AckMode.ACK_EXPLICIT)
                .build();
    }

    private static AckRequest acknowledging(ForeignSubscription subscription) {
        return AckRequest.newBuilder()
                .setSubscriptionId(subscription.id())
                .addDeliveryIds(subscription.messages().get(0).getDeliveryId())
                .build();
    }

    private static ResumeSubscribeRequest.Builder resuming(ForeignSubscription subscription) {
        return ResumeSubscribeRequest.newBuilder().setSubscriptionId(subscription.id());
    }

    private static Program nginx(Path directory, int port) throws IOException {
        String documented =
                Files.readString(Path.of("docs/clients/guide.md")).replaceFirst("(?s).*```nginx(.*?)```.*", "$1");
        Path file = Files.writeString(
                directory.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; error_log stderr;
                events {}
                http {
                  access_log off;
                  client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                  upstream nexusd { server %s; server %s; server %s; }
                  server { listen 127.0.0.1:%d http2; %s }
                }
                """.formatted(mesh.at(0), mesh.at(1), mesh.at(2), port, documented));
        return new Program(List.of("nginx", "-p", directory.toString(), "-c", file.toString()));
    }
}
