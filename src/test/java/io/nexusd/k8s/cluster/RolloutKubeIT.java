package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.k8s.cluster.app.CountedTraffic;
import io.nexusd.testkit.Program;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replaces and removes pods under the applications of {@link CountedTraffic}, which connect through the Service. */
class RolloutKubeIT {
    private static final int ROLLOUTS = Integer.getInteger("nexusd.kube.rollouts", 1);

    @Test
    void shouldDeliverEveryMessageOnceAndInOrder() throws IOException {
        try (Kube kube = new Kube(Workloads.LARGE)) {
            Workloads.installMesh(kube);
            Workloads.install(kube, "traffic");
            kube.run(
                    "kubectl scale statefulset nexusd --replicas=5; kubectl rollout status --timeout=4m deployment traffic");
            // The clients connect now, so that some of them are at pods that the scaling removes.
            kube.awaitMesh("nexusd", 5);
            try (Program traffic = kube.start("kubectl exec -i deployment/traffic -- java "
                    + CountedTraffic.class.getName() + " nexusd-lb:5672")) {
                traffic.awaitLines("flowing", 1);
                traffic.send("start");
                for (int pods : List.of(2, 3)) {
                    kube.run("kubectl scale statefulset nexusd --replicas=" + pods);
                    kube.awaitPods("nexusd", pods);
                    traffic.send("scaling to " + pods);
                }
                for (int round = 1; round <= ROLLOUTS; round++) {
                    kube.run("kubectl rollout restart statefulset nexusd");
                    kube.awaitPods("nexusd", 3);
                    traffic.send("rollout " + round);
                }

                System.out.println(traffic.awaitSuccess());
                assertThat(traffic.lines("subscriber: "))
                        .containsOnly("0 lost, 0 doubled, 0 reordered, 0 reported losses");
                assertThat(traffic.lines("failed publishes: ")).containsExactly("0");
                assertThat(traffic.output()).contains("Resumed");
            }
            kube.assertNoRestarts();
        }
    }
}
