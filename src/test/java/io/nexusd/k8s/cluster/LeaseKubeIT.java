package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.app.LongJobs;
import io.nexusd.testkit.Program;
import io.vertx.junit5.Timeout;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Long jobs with keys, at a sidecar and behind the balancer, while every daemon is replaced. */
class LeaseKubeIT {
    @Test
    @Timeout(900)
    void shouldRunEachJobOnceAndInOrder() throws IOException {
        try (Kube kube = new Kube(Workloads.LARGE);
                StoredMesh mesh = new StoredMesh(kube)) {
            mesh.install(3, "application");
            try (Program jobs = kube.start("kubectl exec -i deployment/application -c program -- java "
                    + LongJobs.class.getName() + " nexusd-lb:5672 localhost:5672")) {
                jobs.awaitLines("running", 1);
                kube.run("kubectl rollout restart statefulset nexusd");
                kube.awaitPods("nexusd", 3);
                kube.run("kubectl exec deployment/application -c nexusd -- bash -c 'kill 1'");
                kube.awaitOutput(
                        "kubectl get pods -l app=application -o jsonpath='<{..initContainerStatuses[0].restartCount} {..initContainerStatuses[0].ready}>'",
                        "<1 true>");
                jobs.send("end");
                await("all jobs")
                        .atMost(Kube.LIMIT)
                        .until(() -> jobs.lines("job ").size() >= 4 * LongJobs.KEYS);
                kube.awaitOutput(Kube.adminPage("nexusd-0", "/api/v1/groups/load?group=workers"), "\"work\":0");
                for (int key = 0; key < LongJobs.KEYS; key++) {
                    assertThat(jobs.lines("job " + key + " "))
                            .containsExactly("first begun", "first done", "second begun", "second done");
                }
            }
        }
    }
}
