package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.sidecar.MessageEvent;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A partition of 25 s between daemons with default settings, while messages are published on both sides. */
@LongRun
@ExtendWith(ShowLogs.class)
class PartitionRecoveryLabIT {
    private static final Duration SOON = Duration.ofSeconds(90);

    @Test
    void shouldDeliverEverythingOnceAndInOrder() {
        try (Lab lab = Lab.withHosts(3)) {
            List<TestDaemon> nodes = lab.hosts().stream()
                    .map(host -> host.start("--peers", lab.host(0).endpoint()))
                    .toList();
            MeshState.awaitFull(SOON, nodes);
            List<ForeignSubscription> streams = nodes.stream()
                    .map(node -> node.client()
                            .subscribe(SubscribeRequest.newBuilder()
                                    .addTopics("from/+")
                                    .setAwaitInterestMs(60_000)
                                    .build()))
                    .toList();
            List<String> published = new ArrayList<>();
            publish(nodes, published, 1);
            lab.cut(lab.host(2));
            publish(nodes, published, 25);
            lab.healAll();
            publish(nodes, published, 3);
            for (ForeignSubscription stream : streams) {
                stream.awaitMessages(2 * published.size(), SOON);
                for (String topic : List.of("from/1", "from/2")) {
                    assertThat(stream.messages().stream()
                                    .filter(message -> message.getTopic().equals(topic))
                                    .map(message -> message.getPayload().toStringUtf8())
                                    .toList())
                            .isEqualTo(published);
                }
                assertThat(stream.events().stream().filter(MessageEvent::hasBackpressureWarning))
                        .isEmpty();
            }
            assertThat(nodes.get(2).metric("nexusd_messages_recovered_total")).isPositive();
            nodes.forEach(LedgerCheck::awaitBalance);
        }
    }

    private static void publish(List<TestDaemon> nodes, List<String> published, int seconds) {
        for (long untilNs = System.nanoTime() + seconds * 1_000_000_000L;
                System.nanoTime() < untilNs;
                LockSupport.parkNanos(20_000_000)) {
            String payload = String.valueOf(published.size());
            nodes.get(1).client().publish("from/1", payload);
            nodes.get(2).client().publish("from/2", payload);
            published.add(payload);
        }
    }
}
