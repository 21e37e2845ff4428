package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.certs.CertificateAuthority;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateNamesTest {
    private static final X509Certificate NODE = node();

    private static X509Certificate node() {
        try {
            CertificateAuthority authority = CertificateAuthority.create("blue", Duration.ofDays(1));
            return Pem.certificates(authority
                            .node("n1", List.of("pod-0.mesh.example"), Duration.ofDays(1))
                            .certificate())
                    .get(0);
        } catch (java.security.cert.CertificateException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldPreferTheUriAsThePrincipal() {
        assertThat(CertificateNames.principal(NODE)).contains("spiffe://nexusd.local/blue/node/n1");
    }

    @ParameterizedTest
    @CsvSource({
        "spiffe://nexusd.local/blue/node/*, true",
        "spiffe://nexusd.local/*/node/n1, true",
        "spiffe://nexusd.local/*, false",
        "spiffe://nexusd.local/blue/app/*, false",
        "*.mesh.example, true",
        "POD-0.mesh.example, true",
        "*.example, false",
        "pod-*.mesh.example, true",
        "*, true",
        "podx0.mesh.example, false",
    })
    void shouldMatchOneSegmentOrLabelForEachStar(String pattern, boolean matches) {
        assertThat(CertificateNames.matches(NODE, List.of("other", pattern))).isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ops, intern",
                "ops+x",
                "ops\\x",
                "\"ops\"",
                "ops;x",
                "ops ",
                " ops",
                "#ops",
                "a=b",
                "ops\t",
                "ops\n",
                "ops\\",
                "a  b",
                "Zoë"
            })
    void shouldReadTheWholeCommonName(String name) {
        assertThat(CertificateNames.commonName(new X500Principal("CN=" + Rdn.escapeValue(name) + ",CN=Users,O=a")))
                .contains(name);
    }

    @Test
    void shouldNotTakeAnotherAttributeForTheCommonName() {
        assertThat(CertificateNames.commonName(new X500Principal("O=a\\,CN=ops,CN=guest")))
                .contains("guest");
        assertThat(CertificateNames.commonName(new X500Principal("OU=a+CN=guest")))
                .contains("guest");
        assertThat(CertificateNames.commonName(new X500Principal("CN=ops+CN=guest")))
                .isEmpty();
    }

    /** Windows encodes names as BMPString, and older tools as TeletexString. */
    @Test
    void shouldReadOtherEncodingsOfNames() {
        assertThat(CertificateNames.commonName(new X500Principal("CN=#1e06005a006f00eb")))
                .contains("Zoë");
        assertThat(CertificateNames.commonName(new X500Principal("CN=#14035a6feb")))
                .contains("Zoë");
    }
}
