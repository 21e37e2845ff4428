package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.app.JobPublisher;
import io.nexusd.testkit.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A Job publishes work through its sidecar and exits, while the workers are replaced together with theirs. */
class JobsKubeIT {
    @Test
    void shouldFinishEveryJob() throws IOException {
        try (Kube kube = new Kube(Workloads.LARGE)) {
            Workloads.installMesh(kube);
            kube.run("kubectl scale statefulset nexusd --replicas=2");
            kube.awaitPods("nexusd", 2);
            Workloads.install(kube, "workers");
            kube.run("kubectl rollout status --timeout=4m deployment workers");

            try (Program oldWorkers = followWorkers(kube, "slow")) {
                oldWorkers.awaitLines("ready", 2);
                Workloads.install(kube, "publisher");
                oldWorkers.awaitLines("done ", 1);
                kube.run("""
                        kubectl patch deployment workers -p '{"spec": {"template": {"metadata": {"labels": {"pace": "fast"}}}}}'
                        kubectl wait --for=condition=complete --timeout=4m job/publisher
                        kubectl rollout status --timeout=4m deployment workers
                        """);
                oldWorkers.awaitExit();

                try (Program newWorkers = followWorkers(kube, "fast")) {
                    Supplier<List<String>> runs = () -> Stream.of(oldWorkers, newWorkers)
                            .flatMap(log -> log.lines("done ").stream())
                            .toList();
                    await("distinct jobs done")
                            .atMost(Duration.ofMinutes(2))
                            .until(() -> Set.copyOf(runs.get()).size(), done -> done == JobPublisher.JOBS);
                    System.out.printf(
                            "%d jobs in %d runs, %d of them by new workers%n",
                            JobPublisher.JOBS,
                            runs.get().size(),
                            newWorkers.lines("done ").size());
                    assertThat(newWorkers.lines("done ")).isNotEmpty();
                }
            }
            kube.assertNoRestarts();
        }
    }

    private static Program followWorkers(Kube kube, String pace) {
        return kube.start("kubectl logs --follow --tail=-1 -c program -l pace=" + pace);
    }
}
