package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A fault of three seconds at a random moment in the middle of 100,000 messages, with the default timeouts: each message arrives
 * once and in order. {@code -Dnexusd.rounds=10} sets the number of rounds.
 */
@Tag("load")
@ExtendWith(ShowLogs.class)
@LongRun
class FaultyLinkLabIT {
    private static final int ROUNDS = Integer.getInteger("nexusd.rounds", 1);
    private static final int MESSAGES = 100_000;
    private static final int PER_SECOND = 25_000;
    private static final long FAULT_MS = 3_000;
    private static final Duration SOON = Duration.ofSeconds(60);

    private final long seed = Long.getLong("nexusd.seed", System.nanoTime());
    private final Random random = new Random(seed);

    @Test
    void shouldDeliverOnceAndInOrderOverALossyCable() {
        try (Lab lab = Lab.withHosts(2)) {
            List<TestDaemon> daemons = start(lab, "NEXUSD_MESH_OUTBOUND_QUEUE_LIMIT", "200000");
            lab.loss(lab.host(1), 1);
            rounds(daemons, new Fault(() -> lab.cut(lab.host(1)), () -> {
                lab.heal(lab.host(1));
                lab.loss(lab.host(1), 1);
            }));
        }
    }

    private static List<TestDaemon> start(Lab lab, String key, String value) {
        Host.Options options =
                Host.Options.of("--peers", lab.host(0).endpoint()).with(key, value);
        List<TestDaemon> daemons =
                lab.hosts().stream().map(host -> host.start(options)).toList();
        MeshState.awaitFull(SOON, daemons);
        return daemons;
    }

    private void rounds(List<TestDaemon> daemons, Fault fault) {
        List<String> expected =
                IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList();
        for (int round = 0; round < ROUNDS; round++) {
            String topic = "round/" + round;
            // The receiving application is fast; this test is about the link.
            ForeignSubscription subscription = daemons.get(1)
                    .client()
                    .subscribe(SubscribeRequest.newBuilder()
                            .addTopics(topic)
                            .setAcceptBatches(true)
                            .build());
            MeshState.awaitInterest(daemons.get(0), topic, 1, SOON);
            Flood flood = Flood.start(daemons.get(0).client(), topic, MESSAGES, PER_SECOND);
            int after = random.nextInt(MESSAGES * 3 / 4);
            await().atMost(SOON).pollInterval(Duration.ofMillis(1)).until(() -> flood.published() >= after);
            fault.begin().run();
            TestDaemon sender = daemons.get(0);
            await("silence of the receiver")
                    .atMost(SOON)
                    .until(() -> sender.client().peers().stream()
                            .noneMatch(peer -> System.currentTimeMillis() - peer.getLastSeenMs() < FAULT_MS));
            fault.end().run();
            assertThat(flood.awaitEnd(Duration.ofSeconds(60))).isEqualTo(MESSAGES);
            subscription.awaitMessages(MESSAGES, Duration.ofSeconds(60));
            assertThat(subscription.payloads())
                    .as("seed %d, round %d, fault after %d", seed, round, after)
                    .isEqualTo(expected);
            subscription.close();
            daemons.forEach(LedgerCheck::awaitBalance);
        }
    }
}
