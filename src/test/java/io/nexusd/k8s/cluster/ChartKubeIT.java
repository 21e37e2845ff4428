package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The life of a release with another name and namespace than those of the manifests. */
class ChartKubeIT {
    private static final String SET = "orders-nexusd";
    private static final String UPGRADE =
            "helm upgrade --install --create-namespace orders deploy/helm/nexusd --set-string "
                    + Kube.IMAGE.replaceFirst("(.*):(.*)", "image.repository=$1,image.tag=$2") + " --set ";

    @Test
    void shouldStartAloneAndApplyOnlyValidUpgrades() throws IOException {
        try (Kube kube = new Kube(Workloads.SMALL)) {
            String cluster = "cluster " + SET + "." + kube.namespace() + ",";
            assertThat(kube.run(UPGRADE + "replicas=1,bridge.enabled=true")).contains(cluster);
            kube.awaitPods(SET, 1);
            kube.run("kubectl rollout status --timeout=4m deployment " + SET + "-bridge");
            String readUid = "kubectl get pod " + SET + "-0 -o jsonpath='{.metadata.uid}'";
            String uid = kube.run(readUid);

            assertThat(kube.refusal(UPGRADE + "config.discovery.peer-timeout-ms=500"))
                    .contains("peer-timeout-ms (500) must be greater");
            assertThat(kube.refusal(UPGRADE + "config.acl.file=/etc/missing.yaml"))
                    .contains(SET + "-check");
            assertThat(kube.run("kubectl logs job/" + SET + "-check --all-containers"))
                    .contains("acl.file", "missing.yaml");
            assertThat(kube.run("kubectl get configmap " + SET + "-config -o yaml"))
                    .doesNotContain("missing.yaml");

            assertThat(kube.run(UPGRADE + "replicas=2,config.history.log-bytes=17M"))
                    .contains(cluster);
            kube.awaitMesh(SET, 2);
            // A change of the pod makes the kubelet copy the ConfigMap now instead of within a minute.
            kube.run("kubectl annotate pod " + SET + "-0 copy=now");
            kube.awaitOutput(Kube.adminPage(SET + "-0", "/configz"), String.valueOf(17 << 20));
            assertThat(kube.run(readUid)).isEqualTo(uid);
            kube.assertNoRestarts();
        }
    }
}
