package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.certs.CertificateAuthority;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings.Role;
import io.nexusd.model.SidecarNames;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SidecarCertificatesTest {
    private static final String SHOP = "spiffe://nexusd.local/default/sidecar/shop";
    private static final Duration DAY = Duration.ofDays(1);

    private static NodeIdentity stating(NodeId id, String name, Role role) {
        return new NodeIdentity(id, "c", "n", new Endpoint("h", 1), 0, 2, "", 0, name, "").withRole(role, false);
    }

    @Test
    void shouldAdmitOnlyTheIdentityOfTheCertificate() throws Exception {
        Optional<X509Certificate> certificate = Pem.certificates(CertificateAuthority.create("default", DAY)
                        .sidecar("shop", List.of(), DAY)
                        .certificate())
                .stream()
                .findFirst();
        NodeId id = SidecarCertificates.newId(SHOP);

        assertThat(new InstanceOwners().admit(stating(id, SHOP, Role.SIDECAR), certificate, DeclaredSidecars.NONE))
                .isEmpty();
        assertThat(List.of(
                        stating(id, SHOP, Role.SERVER),
                        stating(id, "", Role.SIDECAR),
                        stating(NodeId.random(), SHOP, Role.SIDECAR),
                        stating(SidecarCertificates.newId(SHOP + "2"), SHOP, Role.SIDECAR)))
                .allMatch(stated -> new InstanceOwners()
                        .admit(stated, certificate, DeclaredSidecars.NONE)
                        .isPresent());
    }

    @Test
    void shouldRestrictDeclaredNamesExceptThoseThatAreSpelledOutAsNodes() {
        String server = "spiffe://example/ns/nexusd/sa/nexusd";
        DeclaredSidecars declared = DeclaredSidecars.of(
                List.of("spiffe://example/ns/*/sa/*"), List.of(server, "spiffe://example/ns/shop/sa/*"));

        assertThat(List.of(SHOP, server, "spiffe://example/ns/shop/sa/orders", "spiffe://other/ns/shop/sa/orders"))
                .filteredOn(declared::includes)
                .containsExactly(SHOP, "spiffe://example/ns/shop/sa/orders");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spiffe://nexusd.local/sidecar/node/a",
                "spiffe://nexusd.local/default/node/sidecar",
                "spiffe://cluster.local/ns/sidecar/sa/a",
                "spiffe://nexusd.local/a",
                "sidecar"
            })
    void shouldNotRestrictOtherNames(String name) {
        assertThat(SidecarNames.isOfSidecar(name)).isFalse();
    }
}
