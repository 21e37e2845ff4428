package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InstanceOwnersTest {
    private static final int MANY = 10_000;

    /** The certificates of two nodes, each with two URIs. */
    private static final String FIRST = """
            -----BEGIN CERTIFICATE-----
            MIIBmzCCAUKgAwIBAgIUfPK3UbmugA00IGMdSKOdcFNfLDQwCgYIKoZIzj0EAwIw
            EDEOMAwGA1UECgwFbm9kZXMwIBcNMjYxMjIzMDc1MTUwWhgPMjEyNjExMjkwNzUx
            NTBaMBAxDjAMBgNVBAoMBW5vZGVzMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE
            YwSjRcotH3m39ZLC6N3wBxPXxBCZ3ndFxaloiiLWc5Sin+vgsn2a4r591D7iUnOf
            ZNsT6YHmZd3hMbcks2K9rKN4MHYwHQYDVR0OBBYEFNDm8BX4uBoADFGPeBrHmKkc
            zbvyMB8GA1UdIwQYMBaAFNDm8BX4uBoADFGPeBrHmKkczbvyMA8GA1UdEwEB/wQF
            MAMBAf8wIwYDVR0RBBwwGoYMc3BpZmZlOi8veC9hhgp1cm46bm9kZTphMAoGCCqG
            SM49BAMCA0cAMEQCIGfozMWJpwuDxYV1ERt4KYzKgmqCX+Bw2mYn0+0qx7c4AiAA
            mNJHSSamiQhnHN4AKNShwEWQ4qGCBT7P3E8hMXmfHA==
            -----END CERTIFICATE-----
            """;

    private static final String SECOND = """
            -----BEGIN CERTIFICATE-----
            MIIBnDCCAUKgAwIBAgIUDBUvY/gDmU7g9VbFcIOzy8Fbv5gwCgYIKoZIzj0EAwIw
            EDEOMAwGA1UECgwFbm9kZXMwIBcNMjYxMjIzMDc1MTUwWhgPMjEyNjExMjkwNzUx
            NTBaMBAxDjAMBgNVBAoMBW5vZGVzMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE
            Htf+b84W6cv9p7eDcDFaGYfuspU6T6ZI9kfBwqj/IB2A2QWaDDSes3dNCbR1+8XR
            138zk3oNywCL/b/W5hgacqN4MHYwHQYDVR0OBBYEFHJNJeUcBPJyfGeIh6Z8yKSc
            C/N7MB8GA1UdIwQYMBaAFHJNJeUcBPJyfGeIh6Z8yKScC/N7MA8GA1UdEwEB/wQF
            MAMBAf8wIwYDVR0RBBwwGoYMc3BpZmZlOi8veC9ihgp1cm46bm9kZTpiMAoGCCqG
            SM49BAMCA0gAMEUCIQCf2dGLfnXZ3K1zom2Dzogs4i0SHbf77YVRrFXNSlWzHAIg
            QEcWSqB1IilqnhhnRk/3penfMyH9yxJeepW7+ZkrFYs=
            -----END CERTIFICATE-----
            """;

    private final InstanceOwners owners = new InstanceOwners();
    private final NodeId id = NodeId.random();

    @Test
    void shouldLeaveAnIdToTheFirstNameThatUsesIt() {
        assertThat(owners.claim(id, "a")).isEmpty();
        assertThat(owners.claim(id, "a")).isEmpty();
        assertThat(owners.claim(id, "b")).get().asString().contains("belongs to 'a', not to 'b'");
    }

    /** Such a certificate identifies no application, but may be that of a node. */
    @Test
    void shouldProtectNodesWithSeveralUris() throws CertificateException {
        X509Certificate first = Pem.certificates(FIRST).get(0);
        X509Certificate second = Pem.certificates(SECOND).get(0);
        assertThat(CertificateNames.principal(first)).isEmpty();

        assertThat(owners.claim(id, Optional.of(first))).isEmpty();
        assertThat(owners.claim(id, Optional.of(first))).isEmpty();
        assertThat(owners.claim(id, Optional.of(second))).isPresent();
    }

    @Test
    void shouldKeepTheIdsOfAThousandPodsWithOneNameThroughRollouts() {
        owners.claim(id, "pods");
        for (int i = 0; i < 5_000; i++) {
            owners.claim(NodeId.random(), "pods");
        }
        assertThat(owners.claim(id, "b")).isPresent();
    }

    @Test
    void shouldProtectAMemberBeforeItsFirstLink() {
        owners.onMember(new NodeIdentity(id, "c", "", new Endpoint("h", 1), 0, 2, "", 0, "a", ""));
        owners.onMember(new NodeIdentity(id, "c", "", new Endpoint("h", 1), 0, 2, "", 0, "b", ""));
        assertThat(owners.claim(id, "b")).isPresent();
        assertThat(owners.claim(id, "a")).isEmpty();
    }

    @Test
    void shouldNotForgetAnOwnerBecauseAnotherNodeUsesManyIds() {
        owners.claim(id, "a");
        for (int i = 0; i < MANY; i++) {
            owners.claim(NodeId.random(), "b");
        }
        assertThat(owners.claim(id, "b")).isPresent();
    }
}
