package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.jdi.ThreadReference;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import io.nexusd.client.Collector;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.testkit.Debugger;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.grpc.health.v1.HealthCheckRequest;
import io.vertx.grpc.health.v1.HealthCheckResponse;
import io.vertx.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Liveness and readiness of a node in each of its states, over HTTP and gRPC. */
@ExtendWith(ShowLogs.class)
@LongRun
class ProbesIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final MethodDescriptor<HealthCheckRequest, HealthCheckResponse> CHECK =
            MethodDescriptor.<HealthCheckRequest, HealthCheckResponse>newBuilder()
                    .setType(MethodType.UNARY)
                    .setFullMethodName("grpc.health.v1.Health/Check")
                    .setRequestMarshaller(ProtoUtils.marshaller(HealthCheckRequest.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(HealthCheckResponse.getDefaultInstance()))
                    .build();

    @Test
    void shouldBeReadyAfterTheFirstDiscoveryRound() throws IOException {
        // This peer accepts connections and never responds, so that the discovery round lasts until it is closed.
        try (ServerSocket mute = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
                TestDaemon daemon = TestDaemon.onLoopback("starting")
                        .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + mute.getLocalPort())
                        .environment("NEXUSD_PEERS_DIAL_TIMEOUT_MS", "300000")
                        .start()
                        .awaitServing()) {
            assertThat(daemon.body("/readyz"))
                    .contains("\"ready\":false")
                    .contains("first discovery round is not complete");
            assertThat(daemon.status("/readyz")).isEqualTo(503);
            assertThat(daemon.status("/livez")).isEqualTo(200);
            assertThat(daemon.status("/healthz")).isEqualTo(200);
            assertThat(daemon.status("/health")).isEqualTo(200);
            assertThat(daemon.status("/ready")).isEqualTo(503);
            assertThat(health(daemon)).isEqualTo(ServingStatus.NOT_SERVING);
            mute.close();
            await("ready without peers").atMost(LIMIT).until(() -> daemon.status("/readyz") == 200);
            assertThat(daemon.body("/readyz")).contains("\"reasons\":[]");
            assertThat(daemon.body("/ready")).isEqualTo(daemon.body("/readyz"));
            await().atMost(LIMIT).until(() -> health(daemon) == ServingStatus.SERVING);
            assertThat(daemon.status("/livez")).isEqualTo(200);
        }
    }

    @Test
    void shouldNotWaitForBeaconsWhileMulticastIsOff() {
        try (TestDaemon daemon = TestDaemon.onLoopback("alone")
                .environment("NEXUSD_DISCOVERY_BEACON_INTERVAL_MS", "600000")
                .environment("NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "3000000")
                .environment("NEXUSD_PEERS_DIAL_TIMEOUT_MS", "300000")
                .start()
                .awaitReady()) {
            assertThat(daemon.status("/configz"))
                    .as("the component that starts last")
                    .isEqualTo(200);
        }
    }

    @Test
    void shouldDetectABlockedEventLoop() {
        int debug = FreePort.tcp();
        try (TestDaemon daemon = TestDaemon.onLoopback("stuck")
                        .quickWith("-Xmx128m", Debugger.option(debug))
                        .start()
                        .awaitReady();
                Debugger debugger = Debugger.attach(debug)) {
            assertThat(daemon.status("/livez")).isEqualTo(200);
            ThreadReference stuck = suspendOneThatIsNotAdmins(daemon, debugger);
            await("503 because of a blocked event loop").atMost(LIMIT).until(() -> daemon.status("/livez") == 503);
            assertThat(daemon.body("/livez"))
                    .contains("\"status\":\"stuck\"")
                    .containsPattern("\"stuck\":\\[\"(routing|gossip|dialer|meshapi|grpc|discovery|config)\"");
            await("not ready").atMost(LIMIT).until(() -> daemon.status("/readyz") == 503);
            assertThat(daemon.body("/readyz")).contains("the event loop of").contains("is blocked");
            assertThat(daemon.metric("nexusd_event_loops_stuck")).isPositive();
            stuck.resume();
            await("alive again").atMost(LIMIT).until(() -> daemon.status("/livez") == 200);
            await("ready again").atMost(LIMIT).until(() -> daemon.status("/readyz") == 200);
            await().atMost(LIMIT).until(() -> health(daemon) == ServingStatus.SERVING);
            assertThat(daemon.awaitLogged("event loops running again"))
                    .anyMatch(line -> line.contains("ERROR") && line.contains("event loops blocked"));
        }
    }

    @Test
    void shouldBeAliveButNotReadyWhileDraining() {
        try (TestDaemon daemon = TestDaemon.onLoopback("draining")
                        .environment("NEXUSD_DELIVERY_DRAIN_TIMEOUT_MS", "30000")
                        .start()
                        .awaitReady();
                ForeignClient application = new ForeignClient("127.0.0.1", daemon.appPort())) {
            ForeignSubscription slow = application.subscribe("slow/#");
            slow.pause();
            publish(application, 3000);
            await("messages that delay the drain")
                    .atMost(LIMIT)
                    .until(() -> daemon.metric("nexusd_messages_queued", "subscribers") > 0);
            daemon.terminate();
            await("not ready").atMost(LIMIT).until(() -> daemon.status("/readyz") == 503);
            assertThat(daemon.body("/readyz")).contains("draining");
            assertThat(daemon.status("/livez")).isEqualTo(200);
            assertThat(health(daemon)).isEqualTo(ServingStatus.NOT_SERVING);
            slow.resume();
            assertThat(daemon.exitCode(LIMIT)).isZero();
        }
    }

    /** If the event loop of the admin server itself is blocked there is no response, which counts as a failure for a probe. */
    private static ThreadReference suspendOneThatIsNotAdmins(TestDaemon daemon, Debugger debugger) {
        // On a busy machine a healthy admin server may respond too late, hence several attempts.
        for (int attempt = 0; attempt < 5; attempt++) {
            for (ThreadReference thread : debugger.eventLoops()) {
                thread.suspend();
                if (daemon.status("/livez") != -1) {
                    return thread;
                }
                thread.resume();
            }
        }
        throw new AssertionError("no event loop but admin's");
    }

    private static void publish(ForeignClient application, int count) {
        Collector<PublishResponse> responses = new Collector<>();
        var requests = application.publishStream(responses);
        for (int i = 0; i < count; i++) {
            requests.onNext(PublishRequest.newBuilder()
                    .setTopic("slow/one")
                    .setPayload(com.google.protobuf.ByteString.copyFrom(new byte[4096]))
                    .build());
        }
        responses.awaitValues(count);
    }

    private static ServingStatus health(TestDaemon daemon) {
        return daemon.client()
                .call(CHECK, HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }
}
