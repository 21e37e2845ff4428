package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.app.CountedTraffic;
import io.nexusd.k8s.cluster.app.MillionJobs;
import io.nexusd.testkit.Program;
import io.vertx.junit5.Timeout;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Three default pods have a million jobs, and one is lost with its volume. Prints the time until all jobs have two copies again. */
class LostVolumeKubeIT {
    private static final String JAVA = "kubectl exec -i deployment/traffic -- java ";
    private static final Duration LIMIT = Duration.ofMinutes(12);

    @Test
    @Timeout(2400)
    void shouldLoseNothingAndRestoreTheCopies() throws IOException {
        try (Kube kube = new Kube(Workloads.LARGE);
                StoredMesh mesh = new StoredMesh(kube)) {
            mesh.install(3, "traffic");
            kube.awaitMesh("nexusd", 3);
            try (Program jobs = kube.start(JAVA
                    + MillionJobs.class.getName()
                    + StoredMesh.address(0)
                    + StoredMesh.address(1)
                    + StoredMesh.address(2))) {
                await().atMost(LIMIT).until(jobs::output, output -> output.contains("filled"));
                awaitTwoCopies(kube);
                try (Program traffic = kube.start(JAVA + CountedTraffic.class.getName() + StoredMesh.address(1))) {
                    traffic.awaitLines("flowing", 1);
                    traffic.send("start");
                    replaceVolume(kube, mesh);
                    traffic.send("loss and repair");
                    System.out.println(traffic.awaitSuccess());
                    assertThat(traffic.lines("subscriber: "))
                            .containsOnly("0 lost, 0 doubled, 0 reordered, 0 reported losses");
                    assertThat(traffic.lines("failed publishes: ")).containsExactly("0");
                }
                jobs.send("finish");
                await().atMost(LIMIT).until(jobs::output, output -> output.contains("missing"));
                assertThat(jobs.lines("missing ")).containsExactly("0");
            }
            kube.assertNoRestarts();
        }
    }

    /** The grace period of a forced deletion is too short to move the backlog. */
    private static void replaceVolume(Kube kube, StoredMesh mesh) {
        long lostNs = System.nanoTime();
        kube.run("""
kubectl delete persistentvolumeclaim data-nexusd-2 --wait=false
kubectl delete pod nexusd-2 --force --grace-period=0 --wait=false
""");
        mesh.provideVolume(2);
        await("the missing copies to show")
                .atMost(Kube.LIMIT)
                .pollInterval(Kube.POLL)
                .until(() -> unreplicated(kube, 2) > 0);
        kube.awaitMesh("nexusd", 3);
        assertThat(kube.run("kubectl logs -c nexusd nexusd-2")).containsPattern("data directory opened .* rows=0");
        awaitTwoCopies(kube);
        System.out.printf("two copies again after %d s%n", (System.nanoTime() - lostNs) / 1_000_000_000);
    }

    private static void awaitTwoCopies(Kube kube) {
        await("two copies")
                .atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> unreplicated(kube, 3), jobs -> jobs == 0);
        IntStream.range(0, 3)
                .forEach(pod -> kube.awaitOutput(Kube.adminPage("nexusd-" + pod, "/metrics"), "nexusd_jobs_copies 2"));
    }

    private static double unreplicated(Kube kube, int pods) {
        return IntStream.range(0, pods)
                .mapToObj(pod -> kube.run(Kube.adminPage("nexusd-" + pod, "/metrics")
                        + " | awk '/^nexusd_jobs_unreplicated/ { print $NF }'"))
                .mapToDouble(Double::parseDouble)
                .sum();
    }
}
