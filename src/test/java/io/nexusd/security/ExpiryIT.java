package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.StreamObserver;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.RenewTokenRequest;
import io.nexusd.proto.sidecar.RenewTokenResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.OwnThread;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What an expiry, a renewal and an outage of the provider do, in a mesh of two nodes. Keys come only through a forward proxy. */
@ExtendWith(ShowLogs.class)
@LongRun
class ExpiryIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int BRIEF_S = 20;
    private static final int LONG_S = 3600;
    private static final String RULES = """
            rules:
              - {who: ["*"], allow: [publish, retain, subscribe], topics: ["open/#"]}
              - {who: ["role:staff"], allow: [publish, subscribe], topics: ["staff/#"]}
              - {who: [camera], limits: {retained-bytes: 4K}}
            """;
    private static final MethodDescriptor<RenewTokenRequest, RenewTokenResponse> RENEW =
            ForeignClient.PUBLISH.toBuilder(
                            ProtoUtils.marshaller(RenewTokenRequest.getDefaultInstance()),
                            ProtoUtils.marshaller(RenewTokenResponse.getDefaultInstance()))
                    .setFullMethodName("nexusd.sidecar.SidecarService/RenewToken")
                    .build();
    private static final List<TestDaemon> NODES = new ArrayList<>();
    private static final int MQTT_PORT = FreePort.tcp();
    private static final AtomicBoolean IS_PROVIDER_UP = new AtomicBoolean();
    private static Vertx proxy;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        proxy = Vertx.vertx();
        String keys = TestIssuer.jwks(TestIssuer.jwk(TestIssuer.KEYS.get("rsa").getPublic(), "\"kid\":\"rsa\""));
        String url = "http://127.0.0.1:" + FreePort.tcp() + "/keys";
        int proxyPort = proxy.createHttpServer()
                .requestHandler(request -> request.response()
                        .setStatusCode(IS_PROVIDER_UP.get() && request.uri().equals(url) ? 200 : 502)
                        .end(keys))
                .listen(0, "127.0.0.1")
                .await()
                .actualPort();
        Path rules = Files.writeString(directory.resolve("acl.yaml"), RULES);
        Path passwords = Files.writeString(directory.resolve("passwords"), "");
        int[] meshPorts = {FreePort.tcp(), FreePort.tcp()};
        for (int i = 0; i < 2; i++) {
            NODES.add(LiveFile.alone(directory.resolve(i + ".yaml"), FreePort.tcp(), FreePort.tcp(), meshPorts[i])
                    .set("cluster.id", "expiry")
                    .set("peers.static", "127.0.0.1:" + meshPorts[1 - i])
                    .set("mqtt.bind", "127.0.0.1")
                    .set("mqtt.port", i == 0 ? MQTT_PORT : 0)
                    .set("acl.file", rules)
                    .set("auth.passwords", passwords)
                    .set("auth.jwt.issuer", TestIssuer.RULES.issuer())
                    .set("auth.jwt.audience", "nexusd")
                    .set("auth.jwt.roles", "roles")
                    .set("auth.jwt.leeway-ms", 0)
                    .set("auth.jwt.refresh-ms", 1000)
                    .set("auth.jwt.keys", url)
                    .set("auth.jwt.proxy", "http://127.0.0.1:" + proxyPort)
                    .write()
                    .startDaemon("expiry-" + i));
        }
        assertRefusesForNow(token("app", LONG_S));
        IS_PROVIDER_UP.set(true);
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> NODES.stream()
                        .noneMatch(node -> node.client()
                                .withToken(token("app", LONG_S))
                                .peers()
                                .isEmpty()));
    }

    private static void assertRefusesForNow(String token) {
        assertThatThrownBy(() -> at(0, token).topics()).hasMessageStartingWith("UNAVAILABLE");
        assertThatThrownBy(() -> connect(token)).hasMessageContaining("SERVER_UNAVAILABLE");
        String admin = NODES.get(0).adminAddress();
        for (String path : List.of(
                "127.0.0.1:" + NODES.get(0).appPort() + "/v1/topics", admin + "/varz", admin + "/api/v1/health")) {
            assertThat(get(path, token).join().statusCode()).as(path).isEqualTo(503);
        }
    }

    @AfterAll
    static void stop() {
        NODES.forEach(TestDaemon::close);
        proxy.close().await();
    }

    @Test
    void shouldEndOnlyWhatWasNotRenewedAndCarryOutWhatWasOrdered() {
        ForeignClient other = at(0, token("other", LONG_S));
        ForeignSubscription orders = other.subscribe("open/will", "open/dead");
        ForeignSubscription slow = other.subscribe(acknowledged("open/slow").build());
        String brief = token("app", BRIEF_S);
        String fresh = token("app", LONG_S);
        ForeignSubscription here = stream("here", brief).subscribe("open/a");
        ForeignSubscription there = stream("there", brief).subscribe("open/a");
        ForeignSubscription ending = stream("ending", brief)
                .subscribe(acknowledged("open/a").setDurable("name").build());
        at(0, brief)
                .subscribe(acknowledged("open/job")
                        .setGroup("g")
                        .setMaxDeliveries(1)
                        .setDeadLetterTopic("open/dead")
                        .build());
        connect(brief);
        String events = "127.0.0.1:" + NODES.get(0).appPort() + "/v1/subscribe?filter=open/a";
        CompletableFuture<HttpResponse<String>> page = get(events, brief);
        CompletableFuture<PublishResponse> waiting = CompletableFuture.supplyAsync(
                () -> at(0, brief)
                        .publish(PublishRequest.newBuilder()
                                .setTopic("open/slow")
                                .setWaitFor(WaitFor.WAIT_DELIVERED)
                                .setWaitTimeoutMs(60_000)
                                .build()),
                OwnThread::start);
        assertThat(renew(0, fresh, "here")).isTrue();
        assertThat(renew(1, fresh, "there")).isTrue();
        assertThat(renew(0, token("other", LONG_S), "ending")).isFalse();
        other.publish("open/job", "unfinished");

        assertThat(ending.awaitEnd().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(orders.awaitMessages(2).payloads()).containsExactlyInAnyOrder("gone", "unfinished");
        assertThat(page.join().body()).contains("has expired");
        other.acknowledge(AckRequest.newBuilder()
                .setSubscriptionId(slow.id())
                .setUpTo(slow.awaitMessages(1).messages().get(0).getDeliveryId())
                .build());
        assertThat(waiting.join().getSuccess()).isTrue();
        other.publish("open/a", "later");
        ForeignSubscription successor =
                at(1, fresh).subscribe(acknowledged("open/a").setDurable("name").build());
        assertThat(List.of(here, there, successor))
                .allSatisfy(one -> assertThat(one.awaitMessages(1).payloads()).containsExactly("later"));
        String lastId = page.join()
                .body()
                .lines()
                .filter(line -> line.startsWith("id: "))
                .reduce("", (before, line) -> line.substring(4));
        try (Stream<String> resumed = send(
                        events + "&resume_after=" + URLEncoder.encode(lastId, StandardCharsets.UTF_8),
                        fresh,
                        HttpResponse.BodyHandlers.ofLines())
                .join()
                .body()) {
            assertThat(CompletableFuture.supplyAsync(
                            () -> resumed.anyMatch(line -> line.contains("later")), OwnThread::start))
                    .succeedsWithin(LIMIT)
                    .isEqualTo(true);
        }
    }

    @Test
    void shouldApplyTheRightsOfTheNewToken() {
        String staff = token("ann", LONG_S, "staff");
        SubscribeRequest named = acknowledged("staff/a").setDurable("kept").build();
        ForeignSubscription reading = stream("reading", staff).subscribe(named);
        StreamRecord responses = new StreamRecord();
        StreamObserver<PublishRequest> writing = stream("writing", staff).publishStream(responses);
        PublishRequest message = PublishRequest.newBuilder().setTopic("staff/a").build();
        writing.onNext(message);
        reading.awaitMessages(1);
        assertThat(List.of("reading", "writing")).allMatch(id -> renew(1, token("ann", LONG_S), id));
        writing.onNext(message);
        assertThat(reading.awaitEnd().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        await().atMost(LIMIT).untilAsserted(() -> assertThat(responses.codes).containsExactly("0", "7"));
        assertThat(at(0, staff).subscribe(named).awaitMessages(1).messages()).hasSize(1);
    }

    @Test
    void shouldNotCallAnExpiredTokenAWrongPassword() {
        assertThatThrownBy(() -> connect(token("app", -1))).hasMessageContaining("BAD_USER_NAME_OR_PASSWORD");
        NODES.get(0).awaitLogged("mqtt-device", "refused", "the token has expired");
    }

    @Test
    void shouldCountTheRetainedMessagesOfAPrincipalOnAllNodes() {
        String camera = token("camera", LONG_S);
        PublishRequest.Builder picture =
                PublishRequest.newBuilder().setRetain(true).setPayload(ByteString.copyFrom(new byte[3000]));
        at(0, camera).publish(picture.setTopic("open/1").build());
        await().atMost(LIMIT).until(() -> NODES.get(1).metric("nexusd_retained_messages") == 1);
        assertThatThrownBy(
                        () -> at(1, camera).publish(picture.setTopic("open/2").build()))
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "retained-bytes");
        assertThat(at(1, camera).publish(picture.setTopic("open/1").build()).getSuccess())
                .isTrue();
    }

    private static final class StreamRecord implements StreamObserver<PublishResponse> {
        private final List<String> codes = new CopyOnWriteArrayList<>();

        @Override
        public void onNext(PublishResponse response) {
            codes.add(String.valueOf(response.getErrorCode()));
        }

        @Override
        public void onError(Throwable failure) {
            codes.add(failure.toString());
        }

        @Override
        public void onCompleted() {
            codes.add("end");
        }
    }

    private static SubscribeRequest.Builder acknowledged(String topic) {
        return SubscribeRequest.newBuilder().addTopics(topic).setAckMode(AckMode.ACK_EXPLICIT);
    }

    private static String token(String principal, int seconds, String... roles) {
        return TestIssuer.token(
                "RS256",
                new JsonObject(TestIssuer.CLAIMS)
                        .put("sub", principal)
                        .put("exp", Instant.now().getEpochSecond() + seconds)
                        .put("roles", List.of(roles))
                        .encode());
    }

    private static ForeignClient at(int node, String token) {
        return NODES.get(node).client().withToken(token);
    }

    private static ForeignClient stream(String id, String token) {
        return at(0, token).withHeader(ServiceNames.STREAM_ID_HEADER, id);
    }

    private static boolean renew(int node, String token, String id) {
        return at(node, token)
                        .call(
                                RENEW,
                                RenewTokenRequest.newBuilder().addStreamIds(id).build())
                        .getNotRenewedCount()
                == 0;
    }

    private static void connect(String token) {
        Mqtt5Client.builder()
                .identifier("mqtt-device")
                .serverHost("127.0.0.1")
                .serverPort(MQTT_PORT)
                .buildBlocking()
                .connectWith()
                .simpleAuth()
                .username("any")
                .password(token.getBytes(StandardCharsets.UTF_8))
                .applySimpleAuth()
                .willPublish()
                .topic("open/will")
                .payload("gone".getBytes(StandardCharsets.UTF_8))
                .applyWillPublish()
                .send();
    }

    private static CompletableFuture<HttpResponse<String>> get(String path, String token) {
        return send(path, token, HttpResponse.BodyHandlers.ofString());
    }

    private static <T> CompletableFuture<HttpResponse<T>> send(
            String path, String token, HttpResponse.BodyHandler<T> body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("authorization", "Bearer " + token)
                .build();
        return HttpClient.newHttpClient().sendAsync(request, body).orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
}
