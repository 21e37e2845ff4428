package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A link that loses every tenth packet while the queue can hold all messages: nothing is lost or repeated, and the order is kept. */
@ExtendWith(ShowLogs.class)
@LongRun
@Tag("load")
class BrokenLinkLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final Duration RECOVERED = Duration.ofSeconds(60);
    private static final int STEP = 300;
    private static final int BAD_PERCENT = 10;

    @Test
    void shouldDeliverOnceOverALossyCable() {
        try (Lab lab = Lab.withHosts(3)) {
            List<TestDaemon> daemons = start(lab);
            TestDaemon publisher = daemons.get(0);
            ForeignSubscription behind = daemons.get(1).client().subscribe("steady/#");
            ForeignSubscription beside = daemons.get(2).client().subscribe("steady/#");
            MeshState.awaitInterest(publisher, "steady/#", 2, SOON);
            lab.loss(lab.host(1), BAD_PERCENT);
            int published = publish(publisher, 0);
            published = publish(publisher, published);
            beside.awaitMessages(published);
            behind.awaitMessages(published, RECOVERED);
            List<String> expected =
                    IntStream.range(0, published).mapToObj(Integer::toString).toList();
            assertThat(behind.payloads()).isEqualTo(expected);
            assertThat(beside.payloads()).isEqualTo(expected);
        }
    }

    private static List<TestDaemon> start(Lab lab) {
        // A silent link is closed and dialed again well before the peer is declared dead.
        Host.Options options = Host.Options.of("--peers", lab.host(0).endpoint())
                .with("NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", "15000")
                .with("NEXUSD_PEERS_RETRY_INTERVAL_MS", "500");
        List<TestDaemon> daemons =
                lab.hosts().stream().map(host -> host.start(options)).toList();
        MeshState.awaitFull(SOON, daemons);
        return daemons;
    }

    private static int publish(TestDaemon publisher, int from) {
        for (int i = from; i < from + STEP; i++) {
            assertThat(publisher
                            .client()
                            .publish("steady/a", Integer.toString(i))
                            .getSubscriberCount())
                    .isEqualTo(2);
        }
        return from + STEP;
    }
}
