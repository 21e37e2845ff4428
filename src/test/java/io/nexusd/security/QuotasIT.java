package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.nexusd.client.Collector;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Principals that reach their limits, beside one that has none. */
@ExtendWith(ShowLogs.class)
@LongRun
class QuotasIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final HttpClient HTTP = http1();
    private static final String BEHIND = "an earlier job with this order key was refused";
    private static final String RULES = """
            rules:
              - {who: ["*"], allow: [publish, subscribe], topics: ["#"]}
              - {who: [anonymous], allow: [admin, watch], topics: ["#"]}
              - {who: [connector], limits: {connections: 2}}
              - {who: [subscriber], limits: {subscriptions: 2}}
              - {who: [holder], limits: {held-bytes: 256K}}
              - {who: [publisher, orderer], limits: {publish-rate: 5}}
            """;

    @TempDir
    static Path dir;

    private static TestDaemon daemon;

    @BeforeAll
    static void start() throws IOException {
        String tokens = Stream.of("free", "connector", "subscriber", "publisher", "orderer", "holder", "later")
                .map(name -> name + ": [" + TokenFile.hash("nxd_" + name) + "]\n")
                .collect(Collectors.joining());
        daemon = LiveFile.alone(dir.resolve("nexusd.yaml"), FreePort.tcp(), FreePort.tcp(), FreePort.tcp())
                .set("auth.tokens", Files.writeString(dir.resolve("tokens.yaml"), tokens))
                .set("acl.file", Files.writeString(dir.resolve("acl.yaml"), RULES))
                .write()
                .startDaemon("quotas");
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    void shouldLimitConnectionsOfAllProtocolsTogether() {
        try (ForeignClient first = connect();
                ForeignClient third = connect()) {
            try (ForeignClient second = connect()) {
                assertThat(publish(first, "connector").getCode()).isEqualTo(Code.OK);
                assertThat(publish(second, "connector").getCode()).isEqualTo(Code.OK);
                assertLimited(
                        publish(third, "connector"),
                        "connections",
                        "'connector' has reached its limit of 2 connections");
                assertClosedWith(postNothing(http1(), "connector"), 429);
                assertThat(publish(first, "connector").getCode()).isEqualTo(Code.OK);
                assertThat(post("free").statusCode()).isEqualTo(200);
            }
            await().atMost(LIMIT).until(() -> publish(third, "connector").isOk());
        }
    }

    @Test
    void shouldSayThatAConnectionClosesAfterTooManyInvalidTokens() {
        HttpClient own = http1();
        for (int i = 1; i < 100; i++) {
            assertThat(postNothing(own, "unknown").headers().map()).doesNotContainKey("connection");
        }
        assertClosedWith(postNothing(own, "unknown"), 401);
        assertThat(postNothing(own, "unknown").statusCode()).isEqualTo(401);
    }

    @Test
    void shouldLimitSubscriptions() {
        ForeignClient client = as("subscriber");
        ForeignSubscription first = client.subscribe("a");
        ForeignSubscription paused = client.subscribe("b");
        assertThat(client.pause(paused.id()).getSuccess()).isTrue();
        assertLimited(refusedSubscription(client), "subscriptions", "limit of 2 subscriptions");
        assertThat(send(HTTP, request("/v1/subscribe?filter=a"), "subscriber").statusCode())
                .isEqualTo(429);
        as("free").subscribe("a").close();

        // A cancelled subscription lingers, and gives way.
        first.close();
        await().atMost(LIMIT).until(() -> daemon.metric("nexusd_active_subscriptions") == 0);
        try (ForeignSubscription next = client.subscribe("c")) {
            assertThat(client.unsubscribe(first.id()).getSuccess()).isFalse();
            assertThat(client.unsubscribe(next.id()).getSuccess()).isTrue();
        }
    }

    @Test
    void shouldLimitThePublishRateOfAllCallsTogether() {
        int count = 1000;
        try (ForeignSubscription all = as("free").subscribe("rate")) {
            long startNs = System.nanoTime();
            Collector<PublishResponse> limited = stream("publisher", count);
            double seconds = (System.nanoTime() - startNs) / 1e9;
            int accepted = (int) limited.values().stream()
                    .filter(PublishResponse::getSuccess)
                    .count();
            assertThat(accepted).isBetween(5, (int) (5 + 5 * seconds));
            assertThat(limited.values())
                    .anyMatch(response -> response.getErrorMessage().contains("5 messages a second"));
            assertThat(stream("free", count).values()).allMatch(PublishResponse::getSuccess);
            all.awaitMessages(accepted + count);
            assertThat(all.messages()).hasSize(accepted + count);
        }
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> post("publisher").statusCode() == 429);
        assertLimited(
                await().atMost(LIMIT)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> publish(daemon.client(), "publisher"), status -> !status.isOk()),
                "publish-rate",
                "publish more slowly");
        await().atMost(LIMIT).until(() -> post("publisher").statusCode() == 200);
    }

    @Test
    void shouldNotLetTheOrderedJobsOfAPrincipalOvertakeOneAboveItsRate() {
        SubscribeRequest worker = SubscribeRequest.newBuilder()
                .addTopics("ordered")
                .setGroup("workers")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .build();
        try (var _ = as("free").subscribe(worker)) {
            List<String> refusals = stream("orderer", 100, QuotasIT::orderedJob).values().stream()
                    .filter(response -> !response.getSuccess())
                    .map(PublishResponse::getErrorMessage)
                    .toList();

            assertThat(refusals.getFirst()).contains("5 messages a second").doesNotContain(BEHIND);
            assertThat(refusals).anyMatch(text -> text.contains(BEHIND));
            assertThat(as("free").publish(orderedJob(100)).getSuccess()).isTrue();
        }
        await().atMost(LIMIT).until(() -> daemon.metric("nexusd_active_subscriptions") == 0);
    }

    private static PublishRequest orderedJob(int number) {
        return PublishRequest.newBuilder()
                .setTopic("ordered")
                .setPayload(ByteString.copyFromUtf8("job " + number))
                .putHeaders(JobHeaders.ORDER_KEY, "key")
                .build();
    }

    @Test
    void shouldLimitWhatAllSubscriptionsOfAPrincipalHold() {
        int count = 200;
        SubscribeRequest stalled = SubscribeRequest.newBuilder()
                .addTopics("held")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setMaxInFlight(1)
                .build();
        List<ForeignSubscription> limited =
                List.of(as("holder").subscribe(stalled), as("holder").subscribe(stalled));
        ForeignSubscription free = as("free").subscribe(stalled);
        ForeignSubscription reading = as("holder").subscribe("held");
        for (int i = 1; i <= count; i++) {
            as("free").publish("held", "x".repeat(10_240));
            reading.awaitMessages(i);
        }
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(queued(limited.get(0)) + queued(limited.get(1)))
                        .isBetween(10, 25));
        assertThat(queued(free)).isEqualTo(count - 1);
        limited.forEach(
                one -> one.awaitEvents(events -> events.stream().anyMatch(MessageEvent::hasBackpressureWarning)));
        assertThat(daemon.metric("nexusd_quota_exceeded_total", "limit=\"held-bytes\""))
                .isPositive();
        Stream.concat(limited.stream(), Stream.of(free))
                .forEach(one -> as(one == free ? "free" : "holder").unsubscribe(one.id()));
        as("holder").unsubscribe(reading.id());
    }

    private static int queued(ForeignSubscription subscription) {
        return new JsonObject(daemon.body("/subz"))
                .getJsonArray("subscriptions").stream()
                        .map(JsonObject.class::cast)
                        .filter(one -> one.getString("id").equals(subscription.id()))
                        .findFirst()
                        .orElseThrow()
                        .getInteger("queue_depth");
    }

    @Test
    void shouldCountWhatIsOpenWhenALimitIsSet() throws IOException {
        try (ForeignSubscription open = as("later").subscribe("later");
                ForeignClient other = connect()) {
            double rules = daemon.metric("nexusd_access_rules");
            Path changed = Files.writeString(
                    dir.resolve("acl.new"), RULES + "  - {who: [later], limits: {connections: 1, subscriptions: 1}}\n");
            Files.move(changed, dir.resolve("acl.yaml"), StandardCopyOption.ATOMIC_MOVE);
            await().atMost(LIMIT).until(() -> daemon.metric("nexusd_access_rules") > rules);
            assertLimited(refusedSubscription(as("later")), "subscriptions", "limit of 1");
            assertLimited(publish(other, "later"), "connections", "limit of 1");
            as("free").publish("later", "x");
            open.awaitMessages(1);
        }
    }

    /** A client that is not told of the close would lose its next request. */
    private static void assertClosedWith(HttpResponse<String> response, int status) {
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.headers().firstValue("connection")).hasValue("close");
    }

    private static void assertLimited(Status status, String limit, String text) {
        assertThat(status.getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(status.getDescription()).contains(text, "(" + limit + ")");
        assertThat(daemon.metric("nexusd_quota_exceeded_total", "limit=\"" + limit + "\""))
                .isPositive();
        await().atMost(LIMIT)
                .until(() -> daemon.logLines().stream().anyMatch(line -> line.contains("limited limit=" + limit)));
    }

    private static Collector<PublishResponse> stream(String principal, int count) {
        return stream(
                principal,
                count,
                _ -> PublishRequest.newBuilder().setTopic("rate").build());
    }

    private static Collector<PublishResponse> stream(String principal, int count, IntFunction<PublishRequest> request) {
        Collector<PublishResponse> responses = new Collector<>();
        var requests = as(principal).publishStream(responses);
        for (int i = 0; i < count; i++) {
            requests.onNext(request.apply(i));
        }
        responses.awaitValues(count);
        requests.onCompleted();
        return responses;
    }

    private static Status refusedSubscription(ForeignClient client) {
        return client.trySubscribe(SubscribeRequest.newBuilder().addTopics("c").build())
                .awaitEnd();
    }

    private static ForeignClient as(String principal) {
        return daemon.client().withToken("nxd_" + principal);
    }

    private static ForeignClient connect() {
        return new ForeignClient("127.0.0.1", daemon.appPort());
    }

    private static Status publish(ForeignClient connection, String principal) {
        try {
            connection.withToken("nxd_" + principal).publish("x", "x");
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private static HttpResponse<String> post(String principal) {
        return send(HTTP, request("/v1/publish/x").POST(HttpRequest.BodyPublishers.ofString("x")), principal);
    }

    /** A body that comes after the answer would be another reason to close the connection. */
    private static HttpResponse<String> postNothing(HttpClient client, String principal) {
        return send(client, request("/v1/publish/x").POST(HttpRequest.BodyPublishers.noBody()), principal);
    }

    private static HttpClient http1() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + daemon.appPort() + path));
    }

    private static HttpResponse<String> send(HttpClient client, HttpRequest.Builder request, String principal) {
        return client.sendAsync(
                        request.header("authorization", "Bearer nxd_" + principal)
                                .timeout(LIMIT)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join();
    }
}
