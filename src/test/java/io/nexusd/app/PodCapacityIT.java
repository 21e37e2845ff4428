package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.Message;
import io.nexusd.testkit.AbsentSubscriber;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.PodDaemon;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The promised capacities of a pod, all at the same time, and then the drain of a neighbour. */
@Tag("load")
@ExtendWith(ShowLogs.class)
@LongRun
class PodCapacityIT {
    private static final int JOBS = 100_000;
    private static final int EVENTS = 150_000;

    @Test
    void shouldHoldReplayJobsAndCopiesTogether() {
        // The size of the log is what is tested, so its messages must not age on a slow machine.
        try (LoopbackMesh mesh = new LoopbackMesh(
                "capacity",
                node -> PodDaemon.sized(node, 512)
                        .environment("NEXUSD_HISTORY_LINGER_MS", "300000")
                        .environment("NEXUSD_JOBS_GROUPS", "workers/jobs"))) {
            mesh.complete();
            TestDaemon first = mesh.node(0);
            TestDaemon second = mesh.node(1);
            mesh.stop(2);
            AbsentSubscriber subscriber = AbsentSubscriber.of(first, "devices/#");

            PodDaemon.publish(first, JOBS, i -> Message.of("jobs", new byte[256]));
            PodDaemon.publish(second, JOBS, i -> Message.of("jobs", new byte[256]));
            // The publishes of the first seconds are kept for older nodes, for less time than the promised events take.
            await().atMost(LoopbackMesh.LIMIT).until(() -> PodDaemon.held(first, "links") == 0);
            PodDaemon.publish(first, EVENTS, i -> Message.of("devices/" + i % 10_000 + "/state", new byte[256]));

            assertThat(second.metric("nexusd_jobs_copies")).isEqualTo(2);
            // The pool of the replicas also has the index of all jobs.
            double backlogBytes = second.metric("nexusd_jobs_bytes");
            assertThat((double) PodDaemon.held(first, "job_copies")).isBetween(backlogBytes, 1.02 * backlogBytes);
            assertThat(first.metric("nexusd_memory_held_bytes")).isLessThan(first.metric("nexusd_memory_limit_bytes"));
            try (ForeignSubscription resumed = subscriber.resume(first)) {
                await().atMost(LoopbackMesh.LIMIT)
                        .until(() -> first.metric("nexusd_messages_delivered_total", "replay") == EVENTS);
                assertThat(resumed.info().getGapDetected()).isFalse();
            }
            assertThat(first.metric("nexusd_gaps_total")).isZero();

            mesh.stop(1);

            await().atMost(LoopbackMesh.LIMIT).until(() -> first.metric("nexusd_jobs_backlog") == 2 * JOBS);
            assertThat(PodDaemon.peakMib(first)).isLessThan(512);
        }
    }
}
