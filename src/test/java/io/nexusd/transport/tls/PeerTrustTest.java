package io.nexusd.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.CertificateNames;
import io.nexusd.security.CredentialFiles;
import io.nexusd.security.TlsSettings;
import io.nexusd.testkit.Openssl;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerTrustTest {
    private static Openssl files;

    @BeforeAll
    static void create(@TempDir Path dir) {
        files = new Openssl(dir)
                .authority("root", "")
                .authority("middle", "root")
                .authority("low", "middle")
                .holder("deep", "low", Openssl.P256)
                .holder("near", "middle", Openssl.P256);
        files.run("openssl x509 -in root.pem -signkey root.key -days -1 -out expired.pem");
    }

    @Test
    void shouldTellNodesFromApplicationsByTheNearerAuthority() throws IOException {
        assertThat(asNode("deep.crt", "root.pem", "low.pem")).contains("authority of applications");
        assertThat(asNode("near.crt", "root.pem", "low.pem")).isEmpty();
        assertThat(asNode("deep.crt", "low.pem", "root.pem")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"deep.pem", "low.pem", "middle.pem", "root.pem"})
    void shouldRefuseADeniedLinkWhetherOrNotItIsSent(String denied) throws IOException {
        Set<String> fingerprints =
                Set.of(CertificateNames.fingerprint(read(denied).get(0)));
        assertThat(problem(PeerTrust.ofNodes(trusting(read("root.pem"), List.of(), fingerprints)), "deep.crt"))
                .contains("tls.denied");
        assertThat(problem(PeerTrust.ofApplications(trusting(List.of(), read("low.crt"), fingerprints)), "deep.pem"))
                .contains("tls.denied");
    }

    @Test
    void shouldRefuseAnExpiredAuthority() throws IOException {
        assertThat(asNode("near.crt", "expired.pem", "low.pem")).contains("has expired");
    }

    private static String asNode(String sent, String nodes, String clients) throws IOException {
        return problem(PeerTrust.ofNodes(trusting(read(nodes), read(clients), Set.of())), sent);
    }

    private static TlsSettings trusting(
            List<X509Certificate> nodes, List<X509Certificate> clients, Set<String> denied) {
        TlsSettings off = TlsSettings.OFF;
        return new TlsSettings(
                off.mesh(),
                off.app(),
                off.admin(),
                off.node(),
                off.listener(),
                nodes,
                clients,
                denied,
                off.peers(),
                off.peerLimits(),
                off.sidecars(),
                off.minVersion(),
                off.engine());
    }

    private static String problem(PeerTrust trust, String sent) throws IOException {
        return trust.problemWith(read(sent).toArray(X509Certificate[]::new)).orElse("");
    }

    private static List<X509Certificate> read(String name) throws IOException {
        return CredentialFiles.certificates(files.file(name));
    }
}
