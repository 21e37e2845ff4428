package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.PemPair;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.testkit.TlsChanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The deployments with TLS: with renewed certificates, and during the change from a mesh without TLS and back. */
@Tag("pods")
@ExtendWith(ShowLogs.class)
class TlsOverlaysPodIT {
    private static final String SECRETS = "k8s/overlays/tls-secrets";
    private static final String CERT_MANAGER = "k8s/overlays/tls-cert-manager";
    private static final String SERVER_NAME = "nexusd-lb.nexusd.svc";
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final Duration VALIDITY = Duration.ofDays(90);
    private static final int PODS = 3;

    @TempDir
    Path dir;

    @Test
    void shouldUseCertificatesThatCertManagerRenews() throws IOException {
        CertManager issuer = new CertManager();
        String overlay = Manifests.text(CERT_MANAGER);
        Path authorities = Files.writeString(dir.resolve("ca.crt"), issuer.authorityPem());
        try (PodSet cluster = new PodSet()) {
            cluster.apply(issuer.issue(overlay));
            List<TestDaemon> daemons = assertEncrypted(cluster, authorities);
            try (PodLoad load = new PodLoad(daemons)) {
                load.awaitFlow();
                awaitRenewal(daemons, () -> cluster.apply(issuer.issue(overlay)));
                load.awaitFlow();
                load.assertNothingLost("after the renewal");
            }
        }
    }

    @Test
    void shouldChangeARunningMeshToTlsAndBackWithoutALoss() {
        CertificateAuthority old = CertificateAuthority.create("default", VALIDITY);
        CertificateAuthority fresh = CertificateAuthority.create("default", VALIDITY);
        try (PodSet cluster = new PodSet()) {
            cluster.apply(secret(old, old.certificatePem()));
            cluster.apply(withModes(Manifests.render(SECRETS), "off", "off"));
            cluster.awaitReady(PODS);
            List<TestDaemon> daemons = cluster.daemons();
            MeshState.awaitFull(PodSet.SOON, daemons);
            try (PodLoad load = new PodLoad(daemons)) {
                load.awaitFlow();
                TlsChanges.awaitApplied(daemons, () -> setModes(cluster, "optional"));
                awaitLinks(daemons, PODS - 1);
                TlsChanges.awaitApplied(daemons, () -> setModes(cluster, "required"));
                awaitRenewal(daemons, () -> cluster.apply(secret(old, old.certificatePem())));
                String both = old.certificatePem() + fresh.certificatePem();
                awaitRenewal(daemons, () -> cluster.apply(secret(old, both)));
                awaitRenewal(daemons, () -> cluster.apply(secret(fresh, both)));
                awaitRenewal(daemons, () -> cluster.apply(secret(fresh, fresh.certificatePem())));
                load.awaitFlow();
                TlsChanges.awaitApplied(daemons, () -> setModes(cluster, "optional"));
                load.awaitFlow();
                setModes(cluster, "off");
                awaitLinks(daemons, 0);
                load.awaitFlow();
                load.assertNothingLost("at the end");
            }
            assertThat(cluster.pods()).allMatch(pod -> pod.restarts() == 0);
        }
    }

    /** Checks that the pods use TLS for each other and for applications, and returns them. */
    private static List<TestDaemon> assertEncrypted(PodSet cluster, Path authorities) {
        cluster.awaitReady(PODS);
        List<TestDaemon> daemons = cluster.daemons();
        daemons.forEach(daemon -> daemon.withTls(authorities, SERVER_NAME));
        MeshState.awaitFull(PodSet.SOON, daemons);
        MeshState.assertMessagesCross(daemons);
        awaitLinks(daemons, PODS - 1);
        return daemons;
    }

    private static Manifests secret(CertificateAuthority authority, String trusted) {
        PemPair pair = authority.node("nexusd", List.of("*.nexusd-headless.nexusd.svc.cluster.local"), VALIDITY);
        return new Manifests(List.of(new SecretBuilder()
                .withNewMetadata()
                .withName("nexusd-tls")
                .endMetadata()
                .withData(ConfigMaps.encoded(
                        Map.of("ca.crt", trusted, "tls.crt", pair.certificate(), "tls.key", pair.key())))
                .build()));
    }

    /** The listener for applications keeps serving clients without TLS. */
    private static void setModes(PodSet cluster, String mesh) {
        ConfigMap map = cluster.configMap();
        cluster.apply(withModes(new Manifests(List.of(map)), mesh, mesh.equals("off") ? "off" : "optional"));
    }

    private static Manifests withModes(Manifests manifests, String mesh, String app) {
        ConfigMap map = manifests.named(ConfigMap.class, "nexusd-config");
        return manifests.replacing(List.of(ConfigMaps.withText(
                map,
                "nexusd.yaml",
                yaml -> yaml.replaceFirst("(app:(?:\\n +.*)*?\\n +mode: )\\w+", "$1" + app)
                        .replaceFirst("(mesh:(?:\\n +.*)*?\\n +mode: )\\w+", "$1" + mesh))));
    }

    private static void awaitLinks(List<TestDaemon> daemons, int withTls) {
        for (TestDaemon daemon : daemons) {
            await("links of " + daemon)
                    .atMost(LIMIT)
                    .until(() -> daemon.metric("nexusd_mesh_links", "tls=\"true\"") == withTls
                            && daemon.metric("nexusd_mesh_links", "tls=\"false\"") == PODS - 1 - withTls);
        }
    }

    private static void awaitRenewal(List<TestDaemon> daemons, Runnable change) {
        TlsChanges.awaitRenewedLinks(daemons, change);
        awaitLinks(daemons, PODS - 1);
    }
}
