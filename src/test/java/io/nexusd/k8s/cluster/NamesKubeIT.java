package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.app.NumberPublisher;
import io.nexusd.testkit.Program;
import java.io.IOException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A Deployment replaces its only pod, with the sidecar and the old one first, while its subscription with a name gets messages. */
class NamesKubeIT {
    @Test
    void shouldMissNothingInARollout() throws IOException {
        try (Kube kube = new Kube(Workloads.LARGE)) {
            Workloads.installMesh(kube, "replicas: [{name: nexusd, count: 1}]");
            Workloads.install(kube, "traffic");
            kube.awaitPods("nexusd", 1);
            Workloads.install(kube, "reader");
            kube.run("kubectl rollout status --timeout=4m deployment traffic");

            try (Program old = followReader(kube, "old")) {
                old.awaitLines("ready", 1);
                try (Program publisher =
                        kube.start("kubectl exec -i deployment/traffic -- java " + NumberPublisher.class.getName())) {
                    old.awaitLines("got ", 60);
                    kube.run("""
                            kubectl patch deployment reader -p '{"spec": {"template": {"metadata": {"labels": {"age": "new"}}}}}'
                            """);
                    old.awaitExit();
                    try (Program successor = followReader(kube, "new")) {
                        successor.awaitLines("got ", 60);
                        publisher.awaitSuccess();
                        int count =
                                Integer.parseInt(publisher.lines("published ").get(0));
                        await("the last number")
                                .atMost(Kube.LIMIT)
                                .until(() -> successor.lines("got ").contains(String.valueOf(count - 1)));

                        assertThat(successor.output()).doesNotContain("Gap", "Dropped");
                        assertThat(Stream.of(old, successor)
                                        .flatMap(log -> log.lines("got ").stream())
                                        .map(Integer::valueOf))
                                .isEqualTo(IntStream.range(0, count).boxed().toList());
                    }
                }
            }
            kube.assertNoRestarts();
        }
    }

    private static Program followReader(Kube kube, String age) {
        kube.run("kubectl rollout status --timeout=4m deployment reader");
        return kube.start("kubectl logs --follow --tail=-1 -c program -l age=" + age);
    }
}
