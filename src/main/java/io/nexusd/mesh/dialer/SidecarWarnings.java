package io.nexusd.mesh.dialer;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeIdentity;
import io.nexusd.security.Access;
import io.nexusd.security.SidecarRights;
import io.nexusd.telemetry.SafeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the sidecars whose rights are probably not what the operator of this server intends. Does no I/O. Not thread-safe. */
final class SidecarWarnings {
    private static final int MAX_REMEMBERED = 4096;

    private final Set<String> principals = BoundedMap.newSet(MAX_REMEMBERED);
    private final Set<String> reported = BoundedMap.newSet(MAX_REMEMBERED);

    /**
     * Returns the new warnings about a member.
     *
     * @param ownName the certificate name of this server, which the daemons of a DaemonSet share on purpose
     */
    List<String> onMember(NodeIdentity member, String ownName, Access access) {
        if (member.isRestricted()) {
            return principals.add(member.principal()) ? ofRules(member.principal(), access) : List.of();
        }
        String name = member.certificateName();
        return member.isSidecar() && !name.isEmpty() && !name.equals(ownName) && reported.add(name)
                ? List.of(
                        "sidecar is trusted like a server, because it has no sidecar certificate; give it one, or list its name in"
                                + " mesh.tls.sidecars name=" + SafeText.of(member.name()) + " certificate="
                                + shown(name))
                : List.of();
    }

    /** Returns the new warnings about the sidecars that were members, after a change of the rules. */
    List<String> onRules(Access access) {
        List<String> warnings = new ArrayList<>();
        principals.forEach(principal -> warnings.addAll(ofRules(principal, access)));
        return warnings;
    }

    private List<String> ofRules(String principal, Access access) {
        return SidecarRights.rulesWithoutEffect(principal, access).stream()
                .filter(reported::add)
                .map(rule ->
                        "access rule allows sidecars nothing by {principal}, because their names are no topic level; write the topic"
                                + " of each, such as replies/shop/# rule=" + rule + " principal=" + shown(principal))
                .toList();
    }

    private static String shown(String name) {
        return SafeText.escaped(SafeText.excerpt(name));
    }
}
