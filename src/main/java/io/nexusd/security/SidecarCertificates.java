package io.nexusd.security;

import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.SidecarNames;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Binds a restricted sidecar to its certificate. Half of its instance id is a digest of its principal and the other half, so it cannot use the
 * id of another node, not even of one that has ended or that the receiver has not met.
 */
public final class SidecarCertificates {
    /** The characters of a UUID up to and including its variant. */
    private static final int RANDOM_LENGTH = 20;

    private SidecarCertificates() {}

    /** The principal of a sidecar certificate; empty for any other certificate. */
    public static Optional<String> principal(X509Certificate certificate, DeclaredSidecars sidecars) {
        return Stream.concat(
                        CertificateNames.principal(certificate).stream(), CertificateNames.all(certificate).stream())
                .filter(sidecars::includes)
                .findFirst();
    }

    /** The principal of this node; empty unless it has a sidecar certificate. */
    public static Optional<String> ownPrincipal(TlsSettings tls) {
        return tls.node().flatMap(own -> principal(own.certificate(), tls.sidecars()));
    }

    public static NodeId newId(String principal) {
        return id(UUID.randomUUID().toString(), principal);
    }

    private static NodeId id(String uuid, String principal) {
        String random = uuid.substring(0, Math.min(RANDOM_LENGTH, uuid.length()));
        String digest = Sha256.hex(random + "\n" + principal);
        return new NodeId(random + digest.substring(0, 3) + "-" + digest.substring(3, 15));
    }

    /** Returns the reason why the holder of a certificate may not state an identity; empty if it may. */
    public static Optional<String> problemWith(
            NodeIdentity stated, Optional<X509Certificate> certificate, DeclaredSidecars sidecars) {
        // A sidecar may declare its name before the other nodes do.
        return certificate
                .flatMap(proven -> principal(proven, sidecars)
                        .or(() -> CertificateNames.principal(proven).filter(name -> stated.isRestricted())))
                .filter(principal -> !fits(stated, principal))
                .map(principal -> "'" + principal
                        + "' is the certificate of a sidecar, but its node states another role, name or instance id;"
                        + " start that node with this certificate and node.role: sidecar"
                        + (SidecarNames.isOfSidecar(principal) ? "" : ", and with its name in mesh.tls.sidecars"));
    }

    /** Whether an identity is one that a sidecar with this principal may state. */
    public static boolean fits(NodeIdentity stated, String principal) {
        return stated.isSidecar()
                && stated.certificateName().equals(SidecarNames.stated(principal))
                && stated.id().equals(id(stated.id().value(), principal));
    }
}
