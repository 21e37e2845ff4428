package io.nexusd.security;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Settings;
import io.nexusd.model.SidecarNames;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;

/**
 * The certificate names behind the instance ids of nodes. The first name that uses an id owns it, so that a node cannot pass itself off as
 * another one. Not thread-safe.
 */
public final class InstanceOwners {
    /** A name with more ids loses its own oldest ones, so that no node can make others lose theirs. */
    private static final int MAX_IDS_OF_NAME = 16_384;

    private static final int MAX_NAMES = 16_384;
    /** A longer name is not stated, because it would be part of every rumour about its node. */
    private static final int MAX_STATED_LENGTH = 512;

    private final Map<String, Map<NodeId, Boolean>> idsByName = new BoundedMap<>(MAX_NAMES);

    /**
     * Records the owner of an instance id.
     *
     * @param certificate that of the connection; empty without TLS, which claims nothing
     * @return the reason to refuse the node; empty if the id is free or its own
     */
    public Optional<String> claim(NodeId id, Optional<X509Certificate> certificate) {
        return certificate.flatMap(proven -> claim(id, nameOf(proven)));
    }

    /** As {@link #claim(NodeId, Optional)}, and also holds a sidecar to the identity that its certificate allows. */
    public Optional<String> admit(
            NodeIdentity stated, Optional<X509Certificate> certificate, DeclaredSidecars sidecars) {
        return SidecarCertificates.problemWith(stated, certificate, sidecars).or(() -> claim(stated.id(), certificate));
    }

    /** Records the owner that a new member states, unless its id has one. In a sparse mesh, its first link may come much later. */
    public void onMember(NodeIdentity member) {
        String name = member.principal();
        if (!name.isEmpty()
                && name.length() <= MAX_STATED_LENGTH
                && name.chars().noneMatch(Character::isISOControl)) {
            claim(member.id(), name);
        }
    }

    /** The name that this node states; empty without TLS between nodes. */
    public static String ownName(TlsSettings tls) {
        return tls.node()
                .filter(any -> tls.mesh() != Settings.TlsMode.OFF)
                .map(identity -> SidecarCertificates.ownPrincipal(tls)
                        .map(SidecarNames::stated)
                        .orElseGet(() -> nameOf(identity.certificate())))
                .filter(name -> name.length() <= MAX_STATED_LENGTH)
                .orElse("");
    }

    /** A certificate that identifies no application, because it has several URIs or no name, still has to own its instance ids. */
    private static String nameOf(X509Certificate certificate) {
        return CertificateNames.principal(certificate)
                .orElseGet(() ->
                        certificate.getSubjectX500Principal().getName() + " " + CertificateNames.all(certificate));
    }

    Optional<String> claim(NodeId id, String name) {
        Map<NodeId, Boolean> own =
                idsByName.computeIfAbsent(name, any -> BoundedMap.leastRecentlyUsed(MAX_IDS_OF_NAME));
        if (own.get(id) != null) {
            return Optional.empty();
        }
        for (Map.Entry<String, Map<NodeId, Boolean>> other : idsByName.entrySet()) {
            if (other.getValue().containsKey(id)) {
                return Optional.of(
                        "the instance id " + id + " belongs to '" + other.getKey() + "', not to '" + name + "'");
            }
        }
        own.put(id, true);
        return Optional.empty();
    }
}
