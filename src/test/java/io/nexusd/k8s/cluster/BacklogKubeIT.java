package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.k8s.cluster.app.Backlogs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Replaces default pods whose backlogs are at 60%, while there is no worker. */
class BacklogKubeIT {
    private static final int ROLLOUTS = Integer.getInteger("nexusd.kube.rollouts", 1);
    private static final String PROGRAM = "kubectl exec deployment/traffic -- java " + Backlogs.class.getName();

    @Test
    void shouldKeepEveryJob() throws IOException {
        try (Kube kube = new Kube(Workloads.LARGE)) {
            Workloads.installMesh(kube);
            kube.run("""
                    kubectl set env statefulset nexusd NEXUSD_JOBS_GROUPS=workers/jobs
                    kubectl delete pods -l app.kubernetes.io/name=nexusd --now --wait=false
                    """);
            Workloads.install(kube, "traffic");
            kube.run("kubectl rollout status --timeout=4m deployment traffic");
            kube.awaitMesh("nexusd", 3);
            kube.run(PROGRAM + " fill nexusd-{0,1,2}.nexusd-headless:5672");

            for (int round = 1; round <= ROLLOUTS; round++) {
                kube.run("kubectl rollout restart statefulset nexusd");
                kube.awaitPods("nexusd", 3);
            }

            assertThat(kube.run(PROGRAM + " work nexusd-lb:5672 3")).contains(3 * Backlogs.JOBS_PER_POD + " jobs done");
            kube.assertNoRestarts();
        }
    }
}
