package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.SteppedClock;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The wall clock of a real JVM is changed while messages with short lifetimes are delivered. The simulation has all directions. */
@ExtendWith(ShowLogs.class)
@LongRun
class SteppedClockLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final int MESSAGES = 10;

    /** Much longer than a delivery on a busy machine, much shorter than the changes of the clock. */
    private static final long TTL_MS = 20_000;

    private static final int STEP_S = 3_600;

    @ParameterizedTest
    @CsvSource({"publisher,-1", "receiver,1"})
    void shouldNotExpireFreshMessagesWhenTheClockChanges(String whose, int direction) {
        int port = FreePort.tcp();
        SteppedClock publishers = new SteppedClock();
        SteppedClock receivers = new SteppedClock();
        try (TestDaemon receiver = receivers
                        .on(TestDaemon.onLoopback("receiver").environment("NEXUSD_MESH_PORT", String.valueOf(port)))
                        .start();
                TestDaemon publisher = publishers
                        .on(TestDaemon.onLoopback("publisher").environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + port))
                        .start()) {
            MeshState.awaitFull(SOON, List.of(receiver, publisher));
            ForeignSubscription remote = receiver.client().subscribe("fresh");
            ForeignSubscription local = publisher.client().subscribe("fresh");
            MeshState.awaitInterest(publisher, "fresh", 1, SOON);
            awaitMeasured(receiver);
            retain(publisher, "kept", TTL_MS * 10);
            // Longer than any wait of the test and much shorter than the change: with times from the wall clock it
            // would have
            // expired.
            awaitRetained(receiver);

            int before = publish(publisher, 0);
            (whose.equals("publisher") ? publishers : receivers).setTo(direction * STEP_S);
            // From before the change until heartbeats have measured it.
            long aheadMs = (whose.equals("publisher") ? direction : -direction) * STEP_S * 1000L;
            int measured = publishUntil(publisher, before, () -> isAhead(receiver, aheadMs));
            measured = publish(publisher, measured);
            (whose.equals("publisher") ? publishers : receivers).setTo(0);
            int all = publish(publisher, publishUntil(publisher, measured, () -> isAhead(receiver, 0)));

            remote.awaitMessages(all);
            local.awaitMessages(all);
            List<String> expected =
                    IntStream.range(0, all).mapToObj(Integer::toString).toList();
            assertThat(remote.payloads()).isEqualTo(expected);
            assertThat(local.payloads()).isEqualTo(expected);
            for (TestDaemon daemon : List.of(publisher, receiver)) {
                assertThat(daemon.metric("nexusd_messages_dropped_total", "expired"))
                        .isZero();
                // With times from the wall clock each sample would be an hour.
                assertThat(daemon.metric("nexusd_message_latency_seconds_sum")).isLessThan(STEP_S / 2.0);
                awaitRetained(daemon);
            }
        }
    }

    private static int publish(TestDaemon daemon, int first) {
        for (int i = first; i < first + MESSAGES; i++) {
            daemon.client()
                    .publish(PublishRequest.newBuilder()
                            .setTopic("fresh")
                            .setPayload(ByteString.copyFromUtf8(Integer.toString(i)))
                            .setTtlMs(TTL_MS)
                            .build());
        }
        return first + MESSAGES;
    }

    /** Publishes until the condition holds; returns the next number. */
    private static int publishUntil(TestDaemon daemon, int first, BooleanSupplier condition) {
        int[] next = {first};
        await().atMost(SOON)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    next[0] = publish(daemon, next[0]);
                    return condition.getAsBoolean();
                });
        return next[0];
    }

    private static void retain(TestDaemon daemon, String topic, long ttlMs) {
        daemon.client()
                .publish(PublishRequest.newBuilder()
                        .setTopic(topic)
                        .setPayload(ByteString.copyFromUtf8("kept"))
                        .setRetain(true)
                        .setTtlMs(ttlMs)
                        .build());
    }

    private static void awaitRetained(TestDaemon daemon) {
        ForeignSubscription subscription = daemon.client()
                .subscribe(SubscribeRequest.newBuilder()
                        .addTopics("#")
                        .setReceiveRetained(true)
                        .build());
        await().atMost(SOON)
                .until(() -> !subscription.retained().isEmpty()
                        || !subscription.payloads().isEmpty());
        subscription.close();
    }

    /** Waits until heartbeats have compared the clocks. */
    private static void awaitMeasured(TestDaemon daemon) {
        await().atMost(SOON).until(() -> daemon.body("/peerz").contains("clock_ahead_ms"));
    }

    private static boolean isAhead(TestDaemon daemon, long aheadMs) {
        return new JsonObject(daemon.body("/peerz"))
                .getJsonArray("peers").stream()
                        .map(JsonObject.class::cast)
                        .anyMatch(peer ->
                                Math.abs(peer.getLong("clock_ahead_ms", Long.MAX_VALUE / 2) - aheadMs) < 60_000);
    }
}
