package io.nexusd.k8s.cluster;

import java.io.IOException;
import java.util.UUID;
import java.util.stream.IntStream;

/** The mesh of {@code k8s/} with a volume for each pod, and the group {@code workers}. Closing deletes the volumes that it has provided. */
final class StoredMesh implements AutoCloseable {

    /** Kubernetes does not apply fsGroup to a hostPath volume, so a container of root stands in for that. */
    private static String overlay(int pods) {
        return """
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
            """.formatted(pods);
    }

    private static String volume(String volumes, int pod, String namespace, int serial) {
        return """
            apiVersion: v1
            kind: PersistentVolume
            metadata: {name: %1$s-%4$d, labels: {test: %1$s}}
            spec:
              capacity: {storage: 2Gi}
              accessModes: [ReadWriteOnce]
              claimRef: {namespace: %3$s, name: data-nexusd-%2$d}
              hostPath: {path: /var/lib/%1$s-%4$d, type: DirectoryOrCreate}
            """.formatted(volumes, pod, namespace, serial);
    }

    private final String volumes = "nexusd-" + UUID.randomUUID();
    private final Kube kube;
    private int provided;

    StoredMesh(Kube kube) {
        this.kube = kube;
    }

    /** Installs the mesh, and beside it a deployment in which programs can be started. */
    void install(int pods, String deployment) throws IOException {
        IntStream.range(0, pods).forEach(this::provideVolume);
        Workloads.installMesh(kube, overlay(pods));
        Workloads.install(kube, deployment);
        kube.run("kubectl rollout status --timeout=4m deployment " + deployment);
        kube.awaitPods("nexusd", pods);
    }

    /** Provides an empty volume for the next claim of a pod, unless the cluster does. */
    void provideVolume(int pod) {
        if (!kube.run("kubectl get storageclasses").contains("(default)")) {
            kube.apply(volume(volumes, pod, kube.namespace(), ++provided));
        }
    }

    /** A further argument of a command, with the gRPC address of a pod. */
    static String address(int pod) {
        return " $(kubectl get pod nexusd-" + pod + " -o jsonpath='{.status.podIP}'):5672";
    }

    @Override
    public void close() {
        kube.run("kubectl delete persistentvolumes --wait=false -l test=" + volumes);
    }
}
