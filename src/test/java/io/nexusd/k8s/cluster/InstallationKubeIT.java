package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the documentation as they are written there. */
class InstallationKubeIT {
    private static final String PAGE = "docs/operating/kubernetes.md";

    @Test
    void shouldRunTheExamplesOfTheMeshAndOfSidecars() throws IOException {
        try (Kube mesh = new Kube("nexusd");
                Kube shop = new Kube("shop")) {
            mesh.run(Kube.documented(PAGE, "kubectl apply -k k8s/\n"));
            mesh.awaitOutput(Kube.documented(PAGE, "MESH PEERS"), "nexusd-1", "nexusd-2", "alive");
            assertThat(mesh.run(Kube.documented(PAGE, "PUB greetings"))).contains("hello from nexusd-0");

            shop.run(Kube.documented(PAGE, "kubectl apply -k k8s/examples/sidecar"));
            shop.awaitOutput("kubectl logs deployment/display", "prices/apple", "0.40");
            assertThat(shop.run("kubectl logs job/set-price -c nexusd"))
                    .contains("listener=app address=127.0.0.1:")
                    .doesNotContain("config warning");
            mesh.assertNoRestarts();
        }
    }

    @Test
    void shouldServeTlsUnderEveryNameOfTheService(@TempDir Path directory) throws IOException {
        String commands = Kube.read("k8s/overlays/tls-secrets/kustomization.yaml")
                .lines()
                .filter(line -> line.startsWith("#   "))
                .map(line -> line.substring(4))
                .collect(Collectors.joining("\n"));
        try (Kube kube = new Kube("nexusd")) {
            kube.run("PATH=$PWD/bin:$PATH; cd '" + directory + "'\n" + commands);
            kube.run("kubectl apply -k k8s/overlays/tls-secrets");
            kube.awaitMesh("nexusd", 3);

            assertThat(kube.run(Kube.adminPage("nexusd-0", "/metrics")))
                    .containsPattern("nexusd_mesh_links.*tls=\"true\".* 2");
            String publish =
                    "kubectl exec nexusd-0 -- /app/nexusd-cli --timeout 60000 --ca /etc/nexusd-tls/ca.crt PUB a b -h ";
            for (String host : List.of(
                    "nexusd-lb", "nexusd-lb.nexusd", "nexusd-lb.nexusd.svc", "nexusd-lb.nexusd.svc.cluster.local")) {
                assertThat(kube.run(publish + host)).contains("receivers");
            }
            assertThat(kube.refusal(publish + "nexusd-headless"))
                    .contains("certificate", "nexusd-headless", "--server-name")
                    .doesNotContain("is the daemon running");
        }
    }
}
