package io.nexusd.k8s.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Installs the mesh of {@code k8s/} in another namespace, and the programs of the package {@code app} beside it. */
final class Workloads {
    /** For the tests with many pods. Two of them at a time would request more than two processors. */
    static final String LARGE = "nexusd-test";

    static final String SMALL = "nexusd-test-small";

    private Workloads() {}

    /** Applies the manifests, and stores the classes of the programs in the ConfigMap {@code programs}. */
    static void installMesh(Kube kube) throws IOException {
        installMesh(kube, "");
    }

    /** As {@link #installMesh(Kube)}, with further lines of the kustomization. */
    static void installMesh(Kube kube, String overlay) throws IOException {
        apply(kube, "resources: [../../k8s]\n" + overlay);
        storePrograms(kube);
    }

    static void storePrograms(Kube kube) {
        kube.run("kubectl create configmap programs --from-file=target/test-classes/io/nexusd/k8s/cluster/app");
    }

    /** Applies a file of {@code src/test/resources/k8s/cluster}, with sidecars where it has their label, and these further lines of their configuration. */
    static void install(Kube kube, String name, String... settings) throws IOException {
        installFrom(Kube.IMAGE, kube, name, settings);
    }

    /** As {@link #install}, with the client library of an image. */
    static void installFrom(String image, Kube kube, String name, String... settings) throws IOException {
        String workload = Kube.read("src/test/resources/k8s/cluster/" + name + ".yaml");
        if (workload.contains("nexusd.io/sidecar")) {
            awaitSeed(kube);
        }
        // Kustomize reads only files below the kustomization.
        String sidecarConfig =
                Kube.read("k8s/components/sidecar/configmap.yaml").replace(".nexusd:", "." + kube.namespace() + ":");
        Files.writeString(
                directory(kube).resolve("config.yaml"),
                sidecarConfig + String.join("\n", settings).indent(4));
        Files.writeString(directory(kube).resolve("workload.yaml"), workload);
        Files.writeString(
                directory(kube).resolve("pod.yaml"),
                Kube.read("src/test/resources/k8s/cluster/pod.yaml").replace("IMAGE", image));
        apply(kube, """
                resources: [workload.yaml]
                components: [../../k8s/components/sidecar]
                patches: [{path: config.yaml}, {path: pod.yaml, target: {kind: Deployment|Job}}]
                """);
    }

    /**
     * An application starts even if its sidecar finds no server, and these programs do not repeat a refused publish. The cluster's DNS may
     * still have the address that the Service had in the previous test.
     */
    private static void awaitSeed(Kube kube) {
        kube.awaitOutput(
                "kubectl exec nexusd-0 -c nexusd -- timeout 2 bash -c ': <>/dev/tcp/nexusd-seed/5671 && echo reached'",
                "reached");
    }

    private static void apply(Kube kube, String kustomization) throws IOException {
        Files.writeString(
                directory(kube).resolve("kustomization.yaml"), "namespace: " + kube.namespace() + "\n" + kustomization);
        kube.run("kubectl apply -k " + directory(kube));
    }

    private static Path directory(Kube kube) throws IOException {
        return Files.createDirectories(Path.of("target", kube.namespace()));
    }
}
