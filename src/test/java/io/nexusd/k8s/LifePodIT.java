package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.testkit.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Events in the life of a pod: edits of its ConfigMap, a network failure, a hanging process. */
@Tag("pods")
@ExtendWith(ShowLogs.class)
class LifePodIT {
    private static final Duration SOON = PodSet.SOON;
    private static final Duration POLL = Duration.ofMillis(500);

    @Test
    void shouldApplyValidEditsOnlyAndStayReadyWhenIsolated() {
        try (PodSet cluster = new PodSet()) {
            cluster.apply(Manifests.render(KustomizationTest.BASE));
            List<RunningPod> pods = cluster.awaitReady(3);
            cluster.enforcePolicies(Manifests.render(KustomizationTest.BASE));
            List<TestDaemon> daemons = cluster.daemons();
            MeshState.awaitFull(SOON, daemons);
            try (Traffic traffic =
                    new Traffic(daemons.get(0).client(), daemons.get(1).client(), "steady")) {
                traffic.awaitFlow();
                int missing = traffic.missing().size();
                editAndRefuse(cluster, daemons);
                traffic.awaitFlow();
                assertThat(traffic.missing()).hasSize(missing);
            }
            assertPolicyHolds(cluster);
            loseThePeers(cluster, pods.get(2));
            MeshState.awaitFull(SOON, daemons);
            pods.forEach(LifePodIT::assertUndisturbed);
        }
    }

    private static void editAndRefuse(PodSet cluster, List<TestDaemon> daemons) {
        cluster.editYaml(yaml ->
                yaml.replace("level: INFO", "level: DEBUG").replace("max-bytes: 33554432", "max-bytes: 16777216"));
        for (TestDaemon daemon : daemons) {
            LiveFile.awaitInForce(daemon, "log.level", "DEBUG");
            LiveFile.awaitInForce(daemon, "retained.max-bytes", 16777216);
        }
        cluster.editYaml(yaml ->
                yaml.replace("level: DEBUG", "level: LOUD").replace("max-bytes: 16777216", "max-bytes: 8388608"));
        for (TestDaemon daemon : daemons) {
            await("the refusal by " + daemon)
                    .atMost(SOON)
                    .pollInterval(POLL)
                    .until(() -> !LiveFile.lastReload(daemon).getBoolean("successful"));
            assertThat(LiveFile.inForce(daemon, "log.level")).isEqualTo("DEBUG");
            assertThat(LiveFile.inForce(daemon, "retained.max-bytes")).isEqualTo("16777216");
        }
        cluster.editYaml(yaml -> yaml.replace("level: LOUD", "level: INFO"));
        for (TestDaemon daemon : daemons) {
            LiveFile.awaitInForce(daemon, "log.level", "INFO");
            LiveFile.awaitInForce(daemon, "retained.max-bytes", 8388608);
        }
    }

    /** Isolates the pod from the other pods but not from its probes, which come from the same machine. */
    private static void loseThePeers(PodSet cluster, RunningPod pod) {
        String others = cluster.pods().stream()
                .filter(other -> other != pod)
                .map(RunningPod::address)
                .collect(Collectors.joining(", "));
        pod.filter("""
                table inet cut {
                  chain in { type filter hook input priority -1; ip saddr { %1$s } drop; }
                  chain out { type filter hook output priority -1; ip daddr { %1$s } drop; }
                }
                """.formatted(others));
        await(pod.name() + " without peers")
                .atMost(SOON)
                .until(() -> pod.daemon().client().peers().isEmpty());
        long beforeNs = System.nanoTime();
        // Longer than the probes need to detect a pod that is not ready.
        await("still ready")
                .atMost(SOON)
                .pollInterval(POLL)
                .failFast(pod.name() + " is unready or restarted", () -> !pod.hasStayedReady() || pod.restarts() > 0)
                .until(() -> System.nanoTime() - beforeNs > 7_000_000_000L);
        assertThat(cluster.endpoints("nexusd-lb")).contains(pod.name());
        pod.filter("delete table inet cut\n");
    }

    @Test
    void shouldRestartOnlyTheHangingPod() {
        try (PodSet cluster = new PodSet()) {
            cluster.apply(Manifests.render(KustomizationTest.BASE));
            cluster.scale(2);
            List<RunningPod> pods = cluster.awaitReady(2);
            MeshState.awaitFull(SOON, cluster.daemons());
            RunningPod stays = pods.get(0);
            RunningPod hangs = pods.get(1);
            TestDaemon before = hangs.daemon();
            String address = hangs.address();
            hangs.signal("STOP");
            await("hanging pod removed from the Service")
                    .atMost(SOON)
                    .pollInterval(POLL)
                    .until(() -> cluster.endpoints("nexusd-lb").equals(List.of("nexusd-0")));
            assertThat(hangs.process().isAlive())
                    .as("restarted before liveness failed")
                    .isTrue();
            await("restarted pod").atMost(SOON).pollInterval(POLL).until(() -> hangs.restarts() == 1);
            cluster.awaitReady(2);
            assertThat(hangs.daemon()).isNotSameAs(before);
            assertThat(hangs.address()).isEqualTo(address);
            MeshState.awaitFull(SOON, cluster.daemons());
            MeshState.assertMessagesCross(cluster.daemons());
            assertThat(hangs.restarts()).isEqualTo(1);
            assertUndisturbed(stays);
        }
    }

    private static void assertUndisturbed(RunningPod pod) {
        assertThat(pod.restarts()).as("restarts of %s", pod.name()).isZero();
        assertThat(pod.hasStayedReady()).as("%s has stayed ready", pod.name()).isTrue();
    }

    /**
     * Checks that outsiders reach the application port but not the mesh port, and that a daemon can connect to other daemons only.
     */
    private static void assertPolicyHolds(PodSet cluster) {
        RunningPod pod = cluster.pods().get(0);
        assertThat(pod.isReachedFrom(ProcessHandle.current(), 5672)).isTrue();
        assertThat(pod.isReachedFrom(ProcessHandle.current(), 5671)).isFalse();
        assertThat(cluster.pods().get(1).isReachedFrom(pod.process(), 5671)).isTrue();
        assertThat(cluster.pods().get(1).isReachedFrom(pod.process(), 5672)).isFalse();
    }
}
