package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.Program;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * Follows a deployment guide that this project did not write, from the namespace to its deletion. {@code src/test/resources/k8s/guide}
 * has its manifests word for word. Each test names the image, as the guide asks, and makes one of the two documented changes.
 */
class GuideKubeIT {
    @Test
    void shouldWorkWithoutTheInitContainer() throws IOException {
        follow(
                manifest("headless-service"),
                manifest("statefulset").replaceFirst("(?s)\n {6}initContainers:.*?(?=\n {6}containers:)", ""));
    }

    @Test
    void shouldWorkWithAddressesOfPodsThatAreNotReady() throws IOException {
        follow(
                manifest("headless-service").replace("\nspec:\n", "\nspec:\n  publishNotReadyAddresses: true\n"),
                manifest("statefulset"));
    }

    private static String manifest(String name) {
        return Kube.read("src/test/resources/k8s/guide/" + name + ".yaml");
    }

    private static void follow(String headlessService, String statefulSet) throws IOException {
        try (Kube kube = new Kube("nexusd")) {
            kube.apply(manifest("namespace"));
            kube.apply(manifest("configmap"));
            kube.apply(headlessService);
            kube.apply(statefulSet.replace("your-registry/nexusd:v1.0.0", Kube.IMAGE));
            kube.apply(manifest("loadbalancer-service"));
            kube.awaitMesh("nexusd", 3);

            assertThat(kube.run("kubectl get all -n nexusd"))
                    .contains("service/nexusd-headless", "service/nexusd-lb", "3/3");
            kube.awaitOutput(
                    "kubectl exec nexusd-0 -n nexusd -- /app/nexusd-cli MESH PEERS", "nexusd-1", "nexusd-2", "alive");
            assertThat(kube.run("kubectl logs nexusd-0 -n nexusd"))
                    .contains("[k8s-production/nexusd-0]")
                    .doesNotContain("config warning");
            try (Program subscriber =
                    kube.start("kubectl exec nexusd-0 -n nexusd -- /app/nexusd-cli SUBSCRIBE test/topic")) {
                await().atMost(Kube.LIMIT).pollInterval(Kube.POLL).untilAsserted(() -> {
                    kube.run(
                            "kubectl exec nexusd-2 -n nexusd -- /app/nexusd-cli PUBLISH test/topic 'Hello from Kubernetes!'");
                    assertThat(subscriber.output()).contains("Hello from Kubernetes!");
                });
            }
            kube.assertNoRestarts();
        }
    }
}
