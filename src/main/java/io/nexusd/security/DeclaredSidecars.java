package io.nexusd.security;

import io.nexusd.model.SidecarNames;
import java.util.List;

/**
 * The certificate names that belong to restricted sidecars: the {@link SidecarNames}, and those of {@code mesh.tls.sidecars}.
 *
 * @param nodes the names that {@code mesh.tls.peers} spells out, which no pattern makes sidecars
 */
public record DeclaredSidecars(List<String> patterns, List<String> nodes) {
    public static final DeclaredSidecars NONE = new DeclaredSidecars(List.of(), List.of());

    public DeclaredSidecars {
        patterns = List.copyOf(patterns);
        nodes = List.copyOf(nodes);
    }

    /** Takes the values of {@code mesh.tls.sidecars} and {@code mesh.tls.peers}. */
    public static DeclaredSidecars of(List<String> sidecars, List<String> peers) {
        return sidecars.isEmpty()
                ? NONE
                : new DeclaredSidecars(
                        sidecars,
                        peers.stream()
                                .filter(name -> !name.contains("*") && !sidecars.contains(name))
                                .toList());
    }

    public boolean includes(String name) {
        return SidecarNames.isOfSidecar(name)
                || (CertificateNames.matches(name, patterns) && !CertificateNames.matches(name, nodes));
    }
}
