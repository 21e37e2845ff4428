package io.nexusd.k8s.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Installs the mesh of {@code k8s/} in another namespace. */
final class Workloads {
    static final String NAMESPACE = "nexusd-test";

    private Workloads() {}

    static void installMesh(Kube kube) throws IOException {
        apply(kube, "resources: [../../k8s]");
    }

    private static void apply(Kube kube, String kustomization) throws IOException {
        Files.writeString(directory().resolve("kustomization.yaml"), "namespace: " + NAMESPACE + "\n" + kustomization);
        kube.run("kubectl apply -k " + directory());
    }

    private static Path directory() throws IOException {
        return Files.createDirectories(Path.of("target", NAMESPACE));
    }
}
