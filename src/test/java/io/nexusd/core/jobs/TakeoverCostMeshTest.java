package io.nexusd.core.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Jobs;
import io.nexusd.model.JobHeaders;
import io.nexusd.testkit.LongRun;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A new owner asks the nodes of the workers once for each page that it reads. No such inquiry visits all jobs, segments or groups. */
@LongRun
class TakeoverCostMeshTest {
    private static final int FACTOR = 4;

    /** A quadratic cost would be sixteen times. */
    private static final int MOST_TIMES = 6;

    private static final int GROUPS = 400;

    /** Fewer visits are no walk over all groups or jobs. */
    private static final int FEW_VISITS = 2 * FACTOR * GROUPS;

    @Test
    void shouldTakeOverGroupsInLinearTime() {
        assertLinear(GROUPS, groups -> takeOver(withOrderedJobs(groups)));
    }

    @Test
    void shouldTakeOverGroupsInLinearTimeWhileTheirWorkersMayClaimJobs() {
        assertLinear(GROUPS, groups -> {
            Pods pods = withOrderedJobs(groups);
            addBusyWorkers(pods.servers.getFirst(), groups);
            return takeOver(pods);
        });
    }

    @Test
    void shouldTakeOverGroupsInLinearTimeWhileTheirWorkersAreBusy() {
        assertLinear(GROUPS, groups -> {
            Pods pods = withOrderedJobs(groups);
            addBusyWorkers(pods.servers.getLast(), groups);
            return takeOver(pods);
        });
    }

    @Test
    void shouldTakeOverGroupsInLinearTimeWhileTheirJobsRun() {
        assertLinear(GROUPS, groups -> {
            Pods pods = withOrderedJobs(groups);
            MeshNode node = pods.servers.getLast();
            addBusyWorkers(node, groups);
            Map<Long, Integer> credits = new HashMap<>();
            IntStream.range(0, groups).forEach(group -> credits.put(group + 1L, 1));
            node.node.onReported(new Jobs.Reported(credits, List.of()));
            node.wake();
            assertThat(node.effects.leases).hasSize(groups);
            // The workers end none of these jobs.
            node.effects.leases.clear();
            Map<String, Long> visits = takeOver(pods);
            assertThat(pods.done).as("second runs").isZero();
            return visits;
        });
    }

    @Test
    void shouldTakeOverTheJobsOfSidecarsInLinearTime() {
        assertLinear(5, sidecars -> {
            Pods pods = new Pods(10);
            for (int sidecar = 0; sidecar < sidecars; sidecar++) {
                MeshNode node = pods.mesh.sidecar("sidecar" + sidecar);
                IntStream.range(0, 10).forEach(group -> pods.publish(node, group, JobHeaders.ORDER_KEY, "key"));
                IntStream.range(0, 1000).forEach(job -> pods.publish(node, job % 10));
                pods.awaitConfirmations();
            }
            return takeOver(pods);
        });
    }

    private static Pods withOrderedJobs(int groups) {
        Pods pods = new Pods(groups);
        IntStream.range(0, groups)
                .forEach(group -> pods.publish(pods.servers.getFirst(), group, JobHeaders.ORDER_KEY, "key"));
        pods.awaitConfirmations();
        return pods;
    }

    /** Gives each group a worker without credit. */
    private static void addBusyWorkers(MeshNode node, int groups) {
        for (int group = 0; group < groups; group++) {
            node.node.members().addWorker(group + 1, List.of(Pods.filter(group)), Optional.empty());
        }
        node.wake();
    }

    /** Kills the first server, and returns the visits at the other two until they have its jobs in memory. */
    private static Map<String, Long> takeOver(Pods pods) {
        pods.run(2);
        List<JobNode> others =
                pods.servers.stream().skip(1).map(server -> server.node).toList();
        return new Visits(others, 0).during(() -> {
            pods.mesh.kill(pods.servers.getFirst());
            pods.await(
                    "all jobs",
                    () -> pods.mesh.open() == pods.confirmed && others.stream().allMatch(node -> node.spilled() == 0));
        });
    }

    private static void assertLinear(int size, IntFunction<Map<String, Long>> takeover) {
        Map<String, Long> usual = takeover.apply(size);
        assertThat(takeover.apply(FACTOR * size))
                .containsKeys("JobTable.jobs", "JobTable.queues", "DiskBacklog.active")
                .allSatisfy((field, count) -> assertThat(count)
                        .as(field)
                        .isLessThan(FEW_VISITS + MOST_TIMES * usual.getOrDefault(field, 0L)));
    }
}
