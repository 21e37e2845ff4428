package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.lab.Flood;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.Figures;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Pods with the resource limits of the manifests, under a load of 10,000 messages per second between them. However many of these
 * the machine can deliver, every message is accounted for and the limits hold. {@code scripts/nexusd-measure} prints the throughput.
 * {@code -Dnexusd.pod-load-seconds=60} sets the duration.
 */
@Tag("pods")
@ExtendWith(ShowLogs.class)
class LimitsPodIT {
    private static final int PER_SECOND = 10_000;
    private static final int SECONDS = Integer.getInteger("nexusd.pod-load-seconds", 5);

    /** Messages can wait in the queues between the daemons and for the subscriber, up to their limits. */
    private static final Duration LIMIT = Duration.ofSeconds(120L + 3L * SECONDS);

    @Test
    void shouldStayWithinTheLimitsUnderLoad() {
        try (PodSet cluster = new PodSet()) {
            cluster.apply(Manifests.render(KustomizationTest.BASE));
            cluster.scale(2);
            List<RunningPod> pods = cluster.awaitReady(2);
            MeshState.awaitFull(PodSet.SOON, cluster.daemons());
            int count = PER_SECOND * SECONDS;
            ForeignSubscription subscription = pods.get(1)
                    .daemon()
                    .client()
                    .subscribe(SubscribeRequest.newBuilder()
                            .addTopics("load")
                            .setAcceptBatches(true)
                            .build())
                    .counting();
            MeshState.awaitInterest(pods.get(0).daemon(), "load", 1, PodSet.SOON);
            Flood flood = Flood.start(pods.get(0).daemon().client(), "load", count, PER_SECOND);
            assertThat(flood.awaitEnd(LIMIT)).isEqualTo(count);
            await("each message received or counted as dropped")
                    .atMost(LIMIT)
                    .until(() -> subscription.received() + dropped(pods) == count);
            for (RunningPod pod : pods) {
                LedgerCheck.awaitBalance(pod.daemon());
            }
            Figures.note("received %d, dropped %d of %d".formatted(subscription.received(), dropped(pods), count));
            for (RunningPod pod : pods) {
                long peakBytes = pod.peakBytes();
                Figures.note("%s: peak %d MiB of %d MiB"
                        .formatted(pod.name(), peakBytes >> 20, pod.memoryLimitBytes() >> 20));
                assertThat(pod.restarts()).as("restarts of %s", pod.name()).isZero();
                assertThat(pod.hasStayedReady()).as("%s ready", pod.name()).isTrue();
                assertThat(peakBytes).isLessThan(pod.memoryLimitBytes());
            }
        }
    }

    private static long dropped(List<RunningPod> pods) {
        return pods.stream()
                .mapToLong(pod -> (long) pod.daemon().metric("nexusd_messages_dropped_total", ""))
                .sum();
    }
}
