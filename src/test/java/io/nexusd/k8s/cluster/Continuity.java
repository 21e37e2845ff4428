package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.app.CountedTraffic;
import io.nexusd.k8s.cluster.app.JobPublisher;
import io.nexusd.k8s.cluster.app.JobWorker;
import io.nexusd.testkit.Program;
import java.io.IOException;
import java.util.Set;

/** Counts at the applications what a change of the mesh loses. */
final class Continuity {
    private Continuity() {}

    /** Makes a change while messages flow and jobs of the declared group {@code workers} wait. */
    static void assertNothingLost(Kube kube, String address, Runnable change) throws IOException {
        assertNothingLost(kube, Kube.IMAGE, address, change);
    }

    /** The same with the client library of an image. Daemons are updated before their clients. */
    static void assertNothingLost(Kube kube, String image, String address, Runnable change) throws IOException {
        Workloads.installFrom(image, kube, "traffic");
        kube.run("kubectl rollout status --timeout=4m deployment traffic");
        kube.run(command(JobPublisher.class, address));
        try (Program traffic = kube.start(command(CountedTraffic.class, address))) {
            traffic.awaitLines("flowing", 1);
            traffic.send("start");
            change.run();
            traffic.send("change");

            System.out.println(traffic.awaitSuccess());
            assertThat(traffic.lines("subscriber: ")).containsOnly("0 lost, 0 doubled, 0 reordered, 0 reported losses");
            assertThat(traffic.lines("failed publishes: ")).containsExactly("0");
            assertThat(traffic.output()).contains("Resumed");
        }
        try (Program worker = kube.start(command(JobWorker.class, address))) {
            await("distinct jobs done")
                    .atMost(Kube.LIMIT)
                    .until(() -> Set.copyOf(worker.lines("done ")).size(), done -> done == JobPublisher.JOBS);
        }
        kube.assertNoRestarts();
    }

    private static String command(Class<?> program, String address) {
        return "kubectl exec -i deployment/traffic -- java " + program.getName() + " " + address;
    }
}
