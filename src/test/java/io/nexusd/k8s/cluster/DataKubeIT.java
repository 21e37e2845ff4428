package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.app.JobPublisher;
import io.nexusd.k8s.cluster.app.JobWorker;
import io.nexusd.testkit.Program;
import java.io.IOException;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Jobs survive the loss of all pods in the claims of {@code k8s/components/data}. */
class DataKubeIT {
    private static final int PODS = 2;
    private static final String RUN = "kubectl exec deployment/traffic -- java %s nexusd-lb:5672";

    /** Kubernetes does not apply fsGroup to a hostPath volume, so a container of root stands in for that. */
    private static final String OVERLAY = """
            components: [../../k8s/components/data]
            replicas: [{name: nexusd, count: %d}]
            patches:
              - target: {kind: Namespace}
                patch: '- {op: remove, path: /metadata/labels/pod-security.kubernetes.io~1enforce}'
              - patch: |-
                  apiVersion: apps/v1
                  kind: StatefulSet
                  metadata: {name: nexusd}
                  spec:
                    template:
                      spec:
                        initContainers:
                          - name: group
                            image: busybox:1.36
                            command: [sh, -c, "chgrp 65532 /volume && chmod 2775 /volume"]
                            securityContext: {runAsUser: 0, runAsNonRoot: false}
                            volumeMounts: [{name: data, mountPath: /volume}]
                        containers:
                          - name: nexusd
                            env: [{name: NEXUSD_JOBS_GROUPS, value: workers/jobs}]
            """;

    private static final String VOLUME = """
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: %1$s-%2$d, labels: {test: %1$s}}
            spec:
              capacity: {storage: 2Gi}
              accessModes: [ReadWriteOnce]
              claimRef: {namespace: %3$s, name: data-nexusd-%2$d}
              hostPath: {path: /var/lib/%1$s-%2$d, type: DirectoryOrCreate}
            """;

    private final String volumes = "nexusd-" + UUID.randomUUID();

    @Test
    void shouldFinishEveryJobAfterAllPodsAreDeletedByForce() throws IOException {
        try (Kube kube = new Kube(Workloads.SMALL)) {
            try {
                provideVolumes(kube);
                Workloads.installMesh(kube, OVERLAY.formatted(PODS));
                Workloads.install(kube, "traffic");
                kube.run("kubectl rollout status --timeout=4m deployment traffic");
                kube.awaitMesh("nexusd", PODS);
                kube.run(RUN.formatted(JobPublisher.class.getName()));

                kube.run("kubectl delete pod nexusd-0 nexusd-1 --force --grace-period=0 --wait=false");
                for (int i = 0; i < PODS; i++) {
                    kube.awaitOutput(
                            "kubectl get pod nexusd-" + i + " -o jsonpath='<{..containerStatuses[0].ready}>'",
                            "<true>");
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
            } finally {
                kube.run("kubectl delete persistentvolumes --wait=false -l test=" + volumes);
            }
        }
    }

    private void provideVolumes(Kube kube) {
        if (!kube.run("kubectl get storageclasses").contains("(default)")) {
            for (int i = 0; i < PODS; i++) {
                kube.apply(VOLUME.formatted(volumes, i, kube.namespace()));
            }
        }
    }
}
