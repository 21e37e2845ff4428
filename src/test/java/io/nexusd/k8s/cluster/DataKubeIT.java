package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.app.Backlogs;
import io.nexusd.k8s.cluster.app.JobPublisher;
import io.nexusd.k8s.cluster.app.JobWorker;
import io.nexusd.testkit.Program;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Jobs and names survive the loss of all pods, and scaling, in their claims. */
class DataKubeIT {
    private static final int PODS = 2;
    private static final String RUN = "kubectl exec deployment/traffic -- java %s nexusd-lb:5672";
    private static final String BACKLOGS = "kubectl exec deployment/traffic -- java " + Backlogs.class.getName();
    private static final String TAKE_ORDER = "SUB orders --durable billing --count 1 --timeout 60000";

    @Test
    void shouldFinishEveryJobAfterAllPodsAreDeletedByForce() throws IOException {
        try (Kube kube = new Kube(Workloads.SMALL);
                StoredMesh mesh = new StoredMesh(kube)) {
            mesh.install(PODS, "traffic");
            kube.awaitMesh("nexusd", PODS);
            kube.run(RUN.formatted(JobPublisher.class.getName()));

            kube.run("kubectl delete pod nexusd-0 nexusd-1 --force --grace-period=0 --wait=false");
            for (int i = 0; i < PODS; i++) {
                kube.awaitOutput(
                        "kubectl get pod nexusd-" + i + " -o jsonpath='<{..containerStatuses[0].ready}>'", "<true>");
            }
            assertThat(kube.run("kubectl logs --tail=-1 -c nexusd -l app.kubernetes.io/name=nexusd"))
                    .containsPattern("data directory opened .* rows=[1-9]\\d\\d");
            assertThat(kube.run("kubectl exec nexusd-0 -c nexusd -- stat -c '<%u %a>' /var/lib/nexusd/data"))
                    .containsPattern("<65532 2?700>");

            try (Program worker = kube.start(RUN.formatted(JobWorker.class.getName()))) {
                await("distinct jobs done")
                        .atMost(Kube.LIMIT)
                        .until(() -> Set.copyOf(worker.lines("done ")).size(), done -> done == JobPublisher.JOBS);
            }
        }
    }

    @Test
    @Timeout(1200)
    void shouldLoseNothingFromThreePodsToNoneAndBackAndThenToTwo() throws IOException {
        try (Kube kube = new Kube(Workloads.LARGE);
                StoredMesh mesh = new StoredMesh(kube)) {
            mesh.install(3, "traffic");
            kube.awaitMesh("nexusd", 3);
            cli(kube, 2, "PUB orders first --retain");
            cli(kube, 2, TAKE_ORDER + " --retained");
            cli(kube, 2, "PUB orders before-the-outage");
            kube.run(BACKLOGS + " fill" + StoredMesh.address(0) + StoredMesh.address(1) + StoredMesh.address(2));

            for (int pods : new int[] {2, 1, 0}) {
                scaleDown(kube, pods);
            }
            for (int pods = 1; pods <= 3; pods++) {
                // The first pause outlasts the time for which a node waits for its former members.
                kube.run("sleep " + (pods == 2 ? 25 : 3) + "; kubectl scale statefulset nexusd --replicas=" + pods);
                kube.awaitMesh("nexusd", pods);
            }

            assertThat(cli(kube, 2, TAKE_ORDER)).contains("before-the-outage");
            assertThat(kube.run(BACKLOGS + " work" + StoredMesh.address(0) + " 3"))
                    .contains(3 * Backlogs.JOBS_PER_POD + " jobs done");
            kube.run(BACKLOGS + " fill" + StoredMesh.address(2).repeat(4));
            cli(kube, 2, "PUB orders before-the-retirement");

            assertThat(cli(kube, 2, "RETIRE nexusd-2")).contains("its volume can be deleted");
            kube.assertNoRestarts();
            scaleDown(kube, 2);
            kube.run("kubectl delete persistentvolumeclaim data-nexusd-2");

            assertThat(cli(kube, 0, TAKE_ORDER)).contains("before-the-retirement");
            assertThat(cli(kube, 1, "SUB orders --retained --count 1 --timeout 60000"))
                    .contains("first");
            assertThat(kube.run(BACKLOGS + " work" + StoredMesh.address(0) + " 4"))
                    .contains(4 * Backlogs.JOBS_PER_POD + " jobs done");
            kube.assertNoRestarts();
        }
    }

    private static String cli(Kube kube, int pod, String command) {
        return kube.run("kubectl exec nexusd-" + pod + " -c nexusd -- /app/nexusd-cli " + command);
    }

    private static void scaleDown(Kube kube, int pods) {
        kube.run("kubectl scale statefulset nexusd --replicas=" + pods
                + "; kubectl wait --for=delete --timeout=4m pod/nexusd-" + pods + "; sleep 3");
    }
}
