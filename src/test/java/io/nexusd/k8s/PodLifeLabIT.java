package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.lab.Host;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.testkit.Traffic;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Events in the life of a pod: edits of its ConfigMap, a network failure, a hanging process. */
@Tag("pods")
@ExtendWith(ShowLogs.class)
@LongRun
class PodLifeLabIT {
    private static final Duration SOON = Cluster.SOON;
    private static final Duration POLL = Duration.ofMillis(20);

    @Test
    void shouldApplyValidEditsOnlyAndStayReadyWhenIsolated() {
        try (Cluster cluster = Cluster.withPods(4)) {
            cluster.apply(Manifests.render(KustomizationTest.BASE));
            List<Pod> pods = cluster.awaitReady(3, SOON);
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
            pods.forEach(PodLifeLabIT::assertUndisturbed);
        }
    }

    private static void editAndRefuse(Cluster cluster, List<TestDaemon> daemons) {
        cluster.edit(
                "nexusd-config",
                "nexusd.yaml",
                yaml -> yaml.replace("level: INFO", "level: DEBUG")
                        .replace("max-bytes: 33554432", "max-bytes: 16777216"));
        for (TestDaemon daemon : daemons) {
            LiveFile.awaitInForce(daemon, "log.level", "DEBUG");
            LiveFile.awaitInForce(daemon, "history.max-bytes", 16777216);
        }
        cluster.edit(
                "nexusd-config",
                "nexusd.yaml",
                yaml -> yaml.replace("level: DEBUG", "level: LOUD")
                        .replace("max-bytes: 16777216", "max-bytes: 8388608"));
        for (TestDaemon daemon : daemons) {
            await("the refusal by " + daemon)
                    .atMost(SOON)
                    .pollInterval(POLL)
                    .until(() -> !LiveFile.lastReload(daemon).getBoolean("successful"));
            assertThat(LiveFile.inForce(daemon, "log.level")).isEqualTo("DEBUG");
            assertThat(LiveFile.inForce(daemon, "history.max-bytes")).isEqualTo("16777216");
        }
        cluster.edit("nexusd-config", "nexusd.yaml", yaml -> yaml.replace("level: LOUD", "level: INFO"));
        for (TestDaemon daemon : daemons) {
            LiveFile.awaitInForce(daemon, "log.level", "INFO");
            LiveFile.awaitInForce(daemon, "history.max-bytes", 8388608);
        }
    }

    /** Isolates the pod from the other pods but not from its probes, which come from the same machine. */
    private static void loseThePeers(Cluster cluster, Pod pod) {
        cluster.lab().cut(pod.host());
        await(pod.name() + " without peers")
                .atMost(SOON)
                .until(() -> pod.daemon().client().peers().isEmpty());
        long beforeNs = System.nanoTime();
        // Longer than the probes need to detect a pod that is not ready.
        await("still ready")
                .atMost(SOON)
                .pollInterval(POLL)
                .failFast(pod.name() + " is unready or restarted", () -> !pod.isReady() || pod.restarts() > 0)
                .until(() -> System.nanoTime() - beforeNs > 7_000_000_000L);
        assertThat(cluster.endpoints("nexusd-lb")).contains(pod.name());
        cluster.lab().heal(pod.host());
    }

    @Test
    void shouldRestartOnlyTheHangingPod() {
        try (Cluster cluster = Cluster.withPods(2)) {
            cluster.apply(Manifests.render(KustomizationTest.BASE));
            cluster.scale(2);
            List<Pod> pods = cluster.awaitReady(2, SOON);
            MeshState.awaitFull(SOON, cluster.daemons());
            Pod stays = pods.get(0);
            Pod hangs = pods.get(1);
            TestDaemon before = hangs.daemon();
            String address = hangs.address();
            before.freeze();
            await("hanging pod removed from the Service")
                    .atMost(SOON)
                    .pollInterval(POLL)
                    .until(() -> cluster.endpoints("nexusd-lb").equals(List.of("nexusd-0")));
            assertThat(before.isAlive()).as("restarted before liveness failed").isTrue();
            await("restarted pod").atMost(SOON).pollInterval(POLL).until(() -> hangs.restarts() == 1);
            cluster.awaitReady(2, SOON);
            assertThat(hangs.daemon()).isNotSameAs(before);
            assertThat(hangs.address()).isEqualTo(address);
            MeshState.awaitFull(SOON, cluster.daemons());
            MeshState.assertMessagesCross(cluster.daemons());
            assertThat(hangs.restarts()).isEqualTo(1);
            assertUndisturbed(stays);
        }
    }

    private static void assertUndisturbed(Pod pod) {
        assertThat(pod.restarts()).as("restarts of %s", pod.name()).isZero();
        assertThat(pod.outages())
                .as("times at which %s was not ready", pod.name())
                .isEmpty();
    }

    /**
     * Checks that other pods reach the application port but not the mesh port, and that a daemon can connect to other daemons only.
     */
    private static void assertPolicyHolds(Cluster cluster) {
        Pod pod = cluster.pods().get(0);
        Host outsider = cluster.lab().hosts().stream()
                .filter(host -> cluster.pods().stream().noneMatch(each -> each.host() == host))
                .findFirst()
                .orElseThrow();
        assertThat(outsider.reaches(pod.address(), 5672)).isTrue();
        assertThat(outsider.reaches(pod.address(), 5671)).isFalse();
        assertThat(pod.host().reaches(cluster.pods().get(1).address(), 5671)).isTrue();
        assertThat(pod.host().reaches(cluster.pods().get(1).address(), 5672)).isFalse();
    }
}
