package io.nexusd.k8s.cluster;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** All pods start at once while the name server knows none of their addresses. */
class ColdStartKubeIT {
    @Test
    void shouldFormOneMeshWithoutTheHeadlessService() throws IOException {
        try (Kube kube = new Kube(Workloads.SMALL)) {
            Workloads.installMesh(kube);
            kube.awaitPods("nexusd", 3);

            // A cached answer expires. Without the Service, no later answer can complete the mesh.
            kube.run("kubectl delete service nexusd-headless; kubectl scale statefulset nexusd --replicas=0");
            kube.awaitOutput("kubectl get pods", "No resources found");
            kube.run("kubectl scale statefulset nexusd --replicas=4");

            kube.awaitMesh("nexusd", 4);
            kube.assertNoRestarts();
        }
    }
}
