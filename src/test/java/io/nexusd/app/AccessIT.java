package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.admin.Admin;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.Sidecar;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.AllMethods;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import io.vertx.grpc.health.v1.HealthProto;
import io.vertx.grpc.reflection.v1.ServerReflectionProto;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A daemon with TLS, tokens and access rules, used by clients with and without credentials. */
@ExtendWith(ShowLogs.class)
@LongRun
class AccessIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String OPERATOR = "nxd_operator";
    private static final String GUEST = "nxd_guest";
    private static final int WAITING = 1000;
    private static final String RULES = """
            rules:
              - {who: [ops, "spiffe://nexusd.local/default/app/*"], allow: [admin, watch, publish, subscribe, retain], topics: ["#"]}
              - {who: [guest], allow: [publish, subscribe], topics: ["public/#"]}
            """;

    @TempDir
    Path dir;

    private TestCertificates certificates;
    private LiveFile file;
    private TestDaemon daemon;
    private int port;

    @BeforeEach
    void start() {
        certificates = new TestCertificates(dir).node("node").app("tool");
        certificates.write(
                "tokens.yaml", "ops: [" + TokenFile.hash(OPERATOR) + "]\nguest: [" + TokenFile.hash(GUEST) + "]\n");
        certificates.write("acl.yaml", RULES);
        port = FreePort.tcp();
        int admin = FreePort.tcp();
        file = LiveFile.alone(dir.resolve("nexusd.yaml"), port, admin, FreePort.tcp())
                .set("tls.cert", certificates.certificate("node"))
                .set("tls.key", certificates.key("node"))
                .set("app.tls.mode", "optional")
                .set("app.tls.client-ca", certificates.authorities())
                .set("auth.required", true)
                .set("auth.tokens", dir.resolve("tokens.yaml"))
                .set("acl.file", dir.resolve("acl.yaml"))
                .write();
        daemon = TestDaemon.builder("access")
                .reachedAt("127.0.0.1", port, admin)
                .arguments("--config", file.path().toString())
                .start()
                .awaitReady();
    }

    @AfterEach
    void stop() {
        daemon.close();
    }

    @Test
    void shouldDecideAboutEveryMethodByTheCredential() {
        for (Supplier<ForeignClient> connection :
                Stream.<Supplier<ForeignClient>>of(this::plain, this::tls).toList()) {
            try (ForeignClient client = connection.get()) {
                assertThat(statuses(client))
                        .allSatisfy((method, code) -> assertThat(code)
                                .as(method)
                                .satisfies(status -> assertThat(status == Code.UNAUTHENTICATED)
                                        .isEqualTo(!isHealth(method))));
                assertThat(statuses(client.withToken("nxd_wrong")))
                        .allSatisfy((method, code) -> assertThat(code)
                                .as(method)
                                .satisfies(status -> assertThat(status == Code.UNAUTHENTICATED)
                                        .isEqualTo(!isHealth(method))));
                assertThat(statuses(client.withToken(GUEST)))
                        .allSatisfy((method, code) -> assertThat(code == Code.PERMISSION_DENIED)
                                .as(method + " " + code)
                                .isEqualTo(method.startsWith("nexusd.admin.")));
                assertThat(statuses(client.withToken(OPERATOR)))
                        .allSatisfy((method, code) ->
                                assertThat(code).as(method).isNotIn(Code.UNAUTHENTICATED, Code.PERMISSION_DENIED));
            }
        }
        try (ForeignClient client = ForeignClient.withTls(
                "127.0.0.1",
                port,
                certificates.authorities(),
                certificates.certificate("tool"),
                certificates.key("tool"))) {
            assertThat(statuses(client))
                    .allSatisfy((method, code) ->
                            assertThat(code).as(method).isNotIn(Code.UNAUTHENTICATED, Code.PERMISSION_DENIED));
        }
    }

    @Test
    void shouldRefuseForbiddenTopicsAndNameTheCaller() {
        try (ForeignClient connection = tls()) {
            ForeignClient guest = connection.withToken(GUEST);
            ForeignClient operator = connection.withToken(OPERATOR);
            assertThat(guest.publish("public/a", "1").getSuccess()).isTrue();
            assertThat(refusal(() -> guest.publish("secret/a", "1")))
                    .contains("PERMISSION_DENIED", "'guest' may not publish on 'secret/a'");
            assertThat(refusal(() -> guest.publish(PublishRequest.newBuilder()
                            .setTopic("public/a")
                            .setRetain(true)
                            .build())))
                    .contains("PERMISSION_DENIED", "retained");
            assertThat(guest.trySubscribe(
                                    SubscribeRequest.newBuilder().addTopics("#").build())
                            .awaitEnd())
                    .extracting(Status::getCode)
                    .isEqualTo(Code.PERMISSION_DENIED);
            try (ForeignSubscription own = operator.subscribe("secret/#")) {
                assertThat(guest.topics()).doesNotContainKey("secret/#");
                assertThat(operator.topics()).containsKey("secret/#");
                // The response does not reveal whether an id of another principal exists.
                assertThat(guest.tryResume(ResumeSubscribeRequest.newBuilder()
                                        .setSubscriptionId(own.id())
                                        .build())
                                .awaitEnd()
                                .getCode())
                        .isEqualTo(Code.NOT_FOUND);
                assertThat(guest.unsubscribe(own.id()).getSuccess()).isFalse();
            }
            daemon.awaitLogged("audit denied action=publish principal=guest by=token", "topic=secret/a rule=none");
        }
    }

    /** Applications choose ids for subscriptions that later processes continue, and two of them may choose the same one. */
    @Test
    void shouldKeepTheSubscriptionsOfEachCallerApart() {
        ResumeSubscribeRequest claim = ResumeSubscribeRequest.newBuilder()
                .setSubscriptionId("billing")
                .addTopics("public/bills")
                .build();
        try (ForeignClient connection = tls()) {
            ForeignClient guest = connection.withToken(GUEST);
            ForeignClient operator = connection.withToken(OPERATOR);
            try (ForeignSubscription first = operator.resume(claim);
                    ForeignSubscription second = guest.resume(claim)) {
                assertThat(second.id()).isEqualTo(first.id()).isEqualTo("billing");
                assertThat(guest.unsubscribe("billing").getSuccess()).isTrue();
                operator.publish("public/bills", "1");
                assertThat(first.awaitMessages(1).payloads()).containsExactly("1");
                assertThat(second.payloads()).isEmpty();
            }
        }
    }

    @Test
    void shouldEndCallsThatAreNoLongerAllowed() {
        try (ForeignClient connection = tls()) {
            ForeignClient guest = connection.withToken(GUEST);
            ForeignClient operator = connection.withToken(OPERATOR);
            SubscribeRequest wanted =
                    SubscribeRequest.newBuilder().addTopics("public/#").build();
            ForeignSubscription reading = guest.subscribe(wanted);
            ForeignSubscription paused = guest.subscribe(wanted);
            String pausedId = paused.id();
            guest.pause(pausedId);
            operator.publish("public/a", "allowed");
            reading.awaitMessages(1);
            for (int i = 0; i < WAITING; i++) {
                operator.publish("public/waiting", "secret");
            }
            reading.awaitMessages(1 + WAITING);
            certificates.write("acl.yaml", RULES.replace("allow: [publish, subscribe]", "allow: [publish]"));
            Status end = reading.awaitEnd();
            assertThat(end.getCode()).isEqualTo(Code.PERMISSION_DENIED);
            assertThat(end.getDescription()).contains("'guest' may not subscribe to 'public/#'");
            operator.publish("public/a", "late");
            assertThat(reading.payloads()).hasSize(1 + WAITING).doesNotContain("late");
            // The messages that waited for the paused subscription are not delivered.
            assertThat(guest.tryResume(ResumeSubscribeRequest.newBuilder()
                                    .setSubscriptionId(pausedId)
                                    .addTopics("public/#")
                                    .build())
                            .awaitEnd()
                            .getCode())
                    .isEqualTo(Code.PERMISSION_DENIED);
            assertThat(guest.topics()).isEmpty();
            // Without its token, the caller is unknown.
            certificates.write("tokens.yaml", "ops: [" + TokenFile.hash(OPERATOR) + "]\n");
            await().atMost(LIMIT)
                    .until(() -> refusal(() -> guest.publish("public/a", "1")).contains("UNAUTHENTICATED"));
        }
    }

    @Test
    void shouldRefuseConnectionsWithoutTlsOnceItIsRequired() {
        try (ForeignClient plain = plain();
                ForeignClient tls = tls()) {
            assertThat(plain.withToken(OPERATOR).publish("a", "1").getSuccess()).isTrue();
            file.set("app.tls.mode", "required").write();
            await().atMost(LIMIT)
                    .until(() -> refusal(() -> plain.withToken(OPERATOR).publish("a", "1"))
                            .contains("this port requires TLS"));
            double before = daemon.metric("nexusd_connections_closed_total", "reason=\"plaintext\"");
            assertThat(refusal(() -> plain.withToken(OPERATOR).publish("a", "1")))
                    .contains("this port requires TLS");
            assertThat(daemon.metric("nexusd_connections_closed_total", "reason=\"plaintext\""))
                    .as("the client does not repeat the call on other connections")
                    .isEqualTo(before + 1);
            assertThat(tls.withToken(OPERATOR).publish("a", "1").getSuccess()).isTrue();
        }
    }

    private ForeignClient plain() {
        return new ForeignClient("127.0.0.1", port);
    }

    private ForeignClient tls() {
        return ForeignClient.withTls("127.0.0.1", port, certificates.authorities());
    }

    private static boolean isHealth(String method) {
        return method.startsWith("grpc.health.");
    }

    private static Map<String, Code> statuses(ForeignClient client) {
        Map<String, Code> statuses = AllMethods.statuses(
                client,
                Sidecar.getDescriptor(),
                Admin.getDescriptor(),
                HealthProto.getDescriptor(),
                ServerReflectionProto.getDescriptor());
        assertThat(statuses).hasSizeGreaterThan(20);
        return statuses;
    }

    private static String refusal(Supplier<?> call) {
        try {
            return "accepted: " + call.get();
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
        }
    }
}
