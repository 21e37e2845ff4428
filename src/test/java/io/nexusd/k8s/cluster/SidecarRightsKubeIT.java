package io.nexusd.k8s.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.nexusd.testkit.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** The sidecars of two namespaces, as docs/operating/security.md sets them up. The test issues their certificates in place of cert-manager. */
class SidecarRightsKubeIT {
    private static final String POLICY = "k8s/overlays/sidecar-identities/issuer.yaml";
    private static final String CLI = "kubectl exec deployment/display -c display -- /app/nexusd-cli ";
    private static final String RECEIVED = "kubectl logs deployment/display -c display";

    /** Makes the kubelet update the volumes of the pods at once. */
    private static final String REFRESH = "; kubectl annotate pods --all --overwrite refreshed=$RANDOM";

    private static final String DEFINITION = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: PLURAL.cert-manager.io, labels: {nexusd.io/test: rights}}
            spec:
              group: cert-manager.io
              scope: SCOPE
              names: {kind: KIND, plural: PLURAL}
              versions:
                - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
            """;

    private TestCertificates certificates;

    @Test
    void shouldLimitEachNamespaceToItsTopicsThroughARotationAndAChangeOfTheRules() throws IOException {
        certificates = new TestCertificates(Files.createDirectories(Path.of("target", "sidecar-rights")));
        try (Kube mesh = new Kube("nexusd");
                Kube shop = new Kube("shop");
                Kube payroll = new Kube("payroll")) {
            assumeFalse(
                    mesh.run("kubectl get crd,namespaces -o name").contains("cert-manager"),
                    "the test takes the place of cert-manager");
            try {
                installMesh(mesh);
                installTeam(shop);
                installTeam(payroll);
                assertOnlyItsOwnName(shop);
                for (Kube team : List.of(shop, payroll)) {
                    team.run("kubectl rollout status --timeout=4m deployment display");
                    assertDelivered(team, team, "first");
                }
                assertThat(shop.refusal(CLI + "SUBSCRIBE 'payroll/#'")).contains("may not subscribe");
                assertThat(payroll.refusal(CLI + "PUBLISH shop/a x")).contains("may not publish");
                assertThat(shop.refusal(CLI + "GROUPS")).contains("call a server");

                certificates.node("nexusd").sidecar("shop").sidecar("payroll");
                mesh.run(certificate("nexusd-tls", "nexusd") + REFRESH);
                for (Kube team : List.of(shop, payroll)) {
                    team.run(certificate("nexusd-sidecar-tls", team.namespace()) + REFRESH);
                    team.awaitOutput("kubectl logs deployment/display -c nexusd", "key=tls.cert", "link renewed");
                }
                mesh.awaitOutput("kubectl logs nexusd-0", "key=tls.cert");
                mesh.run(rules("shop/#") + REFRESH);

                assertDelivered(payroll, shop, "second");
                assertThat(payroll.refusal(CLI + "PUBLISH payroll/a x")).contains("may not publish");
                List.of(mesh, shop, payroll).forEach(Kube::assertNoRestarts);
            } finally {
                mesh.run("kubectl delete --ignore-not-found -f " + POLICY
                        + "; kubectl delete crd,namespaces -l nexusd.io/test=rights");
            }
        }
    }

    private void installMesh(Kube mesh) {
        for (String kind : List.of("Certificate", "CertificateRequest", "Issuer", "ClusterIssuer")) {
            mesh.apply(DEFINITION
                    .replace("KIND", kind)
                    .replace("PLURAL", kind.toLowerCase(Locale.ROOT) + "s")
                    .replace("SCOPE", kind.startsWith("Cluster") ? "Cluster" : "Namespaced"));
        }
        certificates.node("nexusd");
        mesh.run("""
                kubectl wait --for=condition=established crd -l nexusd.io/test=rights
                kubectl create namespace cert-manager
                kubectl label namespace cert-manager nexusd.io/test=rights
                kubectl create namespace nexusd
                """);
        mesh.run(certificate("nexusd-tls", "nexusd") + "; " + rules("payroll/#"));
        // The overlay has objects in two namespaces.
        mesh.run("namespace= kubectl apply -k k8s/overlays/sidecar-identities");
        mesh.awaitPods("nexusd", 3);
    }

    private void installTeam(Kube team) {
        String name = team.namespace();
        certificates.sidecar(name);
        team.run("kubectl create namespace $namespace; kubectl label namespace $namespace nexusd.io/mesh=nexusd; "
                + certificate("nexusd-sidecar-tls", name));
        certificates.write(
                "deployment.yaml",
                Kube.read("k8s/examples/sidecar/deployment.yaml").replace("prices", name));
        Path kustomization = certificates.write(
                "kustomization.yaml",
                """
                resources: [deployment.yaml]
                components: [../../k8s/components/sidecar, ../../k8s/components/sidecar-cert-manager]
                """
                        + Kube.documented("docs/operating/security.md", "/spec/uris/0")
                                .replace("shop", name));
        team.run("kubectl apply -k " + kustomization.getParent());
    }

    private static void assertOnlyItsOwnName(Kube shop) {
        String patch = "kubectl patch certificate nexusd-sidecar --type=merge -p ";
        for (String name : List.of("sidecar/payroll", "node/shop")) {
            assertThat(shop.refusal(patch + "'spec: {uris: [\"spiffe://nexusd.local/default/" + name + "\"]}'"))
                    .contains("must be [spiffe://nexusd.local/default/sidecar/shop]");
        }
        for (String field : List.of("isCA: true", "dnsNames: [nexusd-lb]")) {
            assertThat(shop.refusal(patch + "'spec: {" + field + "}'")).contains("a sidecar certificate has");
        }
        String request =
                "sed 's/^kind: .*/kind: CertificateRequest/' k8s/components/sidecar-cert-manager/certificate.yaml | kubectl create -f -";
        String account = " --as-group=system:masters --as=system:serviceaccount:cert-manager:";
        assertThat(shop.refusal(request)).contains("only cert-manager may");
        assertThat(shop.refusal(request + account + "cert-manager-csi-driver")).contains("only cert-manager may");
        assertThat(shop.run(request + account + "cert-manager")).contains("created");
    }

    private static void assertDelivered(Kube from, Kube to, String text) {
        from.awaitOutput(CLI + "PUBLISH " + to.namespace() + "/a " + text + " --retain && echo published", "published");
        to.awaitOutput(RECEIVED, text);
    }

    private String rules(String publishedByPayroll) {
        return secret("nexusd-access --from-file=" + certificates.write("acl.yaml", """
                rules:
                  - {who: ["spiffe://nexusd.local/default/sidecar/shop"], allow: [publish, retain, subscribe], topics: ["shop/#"]}
                  - {who: ["spiffe://nexusd.local/default/sidecar/payroll"], allow: [subscribe], topics: ["payroll/#"]}
                  - {who: ["spiffe://nexusd.local/default/sidecar/payroll"], allow: [publish, retain], topics: ["%s"]}
                """.formatted(publishedByPayroll)));
    }

    private String certificate(String secret, String name) {
        return secret(secret + " --from-file=" + certificates.authorities() + " --from-file=tls.crt="
                + certificates.certificate(name) + " --from-file=tls.key=" + certificates.key(name));
    }

    private static String secret(String arguments) {
        return "kubectl create secret generic " + arguments + " --dry-run=client -o yaml | kubectl apply -f -";
    }
}
