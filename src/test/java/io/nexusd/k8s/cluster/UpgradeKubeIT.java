package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** From the manifests and the chart of the last release to the current ones. */
class UpgradeKubeIT {
    private static final String RELEASED_IMAGE = System.getProperty("nexusd.kube.released-image", Kube.IMAGE);
    private static final String RELEASED = "target/released-deployment";
    private static final Pattern CLUSTER_ID = Pattern.compile(", cluster (\\S+), with ");
    private static final String EXTRACT =
            "mkdir -p %1$s; git archive $(tail -n 1 scripts/releases | cut -d ' ' -f 2) k8s deploy | tar -x -C %1$s"
                    .formatted(RELEASED);

    @Test
    void shouldLoseNothingWithKubectl() throws IOException {
        try (Kube kube = new Kube("nexusd")) {
            kube.run(EXTRACT);
            kube.run("""
                    kubectl kustomize %s/k8s | sed 's|image: .*|image: %s|' | kubectl apply -f -
                    kubectl set env statefulset nexusd NEXUSD_JOBS_GROUPS=workers/jobs
                    """.formatted(RELEASED, RELEASED_IMAGE));
            Workloads.storePrograms(kube);
            kube.awaitMesh("nexusd", 3);

            Continuity.assertNothingLost(kube, RELEASED_IMAGE, "nexusd-lb:5672", () -> {
                // The steps of the manual for a StatefulSet without claims.
                kube.run("kubectl delete statefulset nexusd --cascade=orphan");
                kube.run("kubectl apply -k k8s");
                kube.run("kubectl set env statefulset nexusd NEXUSD_JOBS_GROUPS=workers/jobs");
                for (int pod = 0; pod < 3; pod++) {
                    kube.run("kubectl delete pod nexusd-" + pod);
                    kube.run("until kubectl wait --for=condition=ready pod/nexusd-" + pod + "; do sleep 2; done");
                }
                kube.awaitMesh("nexusd", 3);
            });
        }
    }

    @Test
    void shouldKeepTheClusterIdAndLoseNothingWithHelm() throws IOException {
        try (Kube kube = new Kube(Workloads.LARGE)) {
            kube.run(EXTRACT);
            String installed = kube.run(helm(RELEASED, RELEASED_IMAGE)
                    + " --install --create-namespace --set config.jobs.groups=workers/jobs");
            Workloads.storePrograms(kube);
            kube.awaitMesh("nexusd", 3);

            Continuity.assertNothingLost(kube, RELEASED_IMAGE, "nexusd-lb:5672", () -> {
                String upgraded = kube.run(helm(".", Kube.IMAGE) + " --reuse-values --set config.data.dir=memory");
                assertThat(clusterId(upgraded)).isEqualTo(clusterId(installed));
                kube.awaitMesh("nexusd", 3);
            });
        }
    }

    private static String clusterId(String notes) {
        return CLUSTER_ID.matcher(notes).results().findFirst().orElseThrow().group(1);
    }

    private static String helm(String checkout, String image) {
        return "helm upgrade nexusd " + checkout + "/deploy/helm/nexusd --set-string "
                + image.replaceFirst("(.*):(.*)", "image.repository=$1,image.tag=$2");
    }
}
