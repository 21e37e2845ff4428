package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Several times what the memory of a sidecar holds, where the kernel enforces its limit. */
class OverloadKubeIT {
    @Test
    void shouldSurviveAndReportEveryLoss() throws IOException {
        try (Kube kube = new Kube(Workloads.SMALL)) {
            Workloads.installMesh(kube);
            kube.run("kubectl scale statefulset nexusd --replicas=1");
            kube.awaitPods("nexusd", 1);
            Workloads.install(kube, "overload", "mqtt: {port: 1883}", "jobs.groups: [workers/jobs]");

            kube.awaitOutput("kubectl get job overload -o jsonpath='{.status.conditions[*].status}'", "True");

            assertThat(kube.run("kubectl logs -c program job/overload")).contains("overload passed");
            kube.assertNoRestarts();
        }
    }
}
