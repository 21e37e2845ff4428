package io.nexusd.mesh.link;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import java.util.HashSet;
import java.util.Set;

/**
 * The nodes that may open a link to this one. A sidecar shares its address with an application, so no firewall can be expected to guard its
 * mesh port. It admits only nodes that it has dialed or that a member has named, and is thus as closed as its servers. Does no I/O. Not
 * thread-safe.
 */
final class Introductions {
    /** A node that is forgotten here is admitted again when a member names it, or when this node dials it. */
    private static final int MAX_NAMED = 4096;

    private final Set<NodeId> members = new HashSet<>();
    private final Set<NodeId> named = BoundedMap.newSet(MAX_NAMED);
    private boolean isRequired;

    /** A sidecar without configured peers has no server to rely on, and certificates are the better proof. */
    void apply(Settings settings) {
        isRequired = settings.node().role() == Settings.Role.SIDECAR
                && !settings.multicastOn()
                && !(settings.peers().staticPeers().isEmpty()
                        && settings.peers().dns().isEmpty())
                && settings.mesh().tls().mode() != Settings.TlsMode.REQUIRED;
    }

    boolean isRequired() {
        return isRequired;
    }

    void onNamed(NodeId node) {
        named.add(node);
    }

    void onUp(NodeId member) {
        members.add(member);
    }

    /** A member that was removed as dead may be alive, and return with the same id. */
    void onDown(NodeId member) {
        members.remove(member);
        named.add(member);
    }

    boolean admits(NodeId node) {
        return !isRequired || members.contains(node) || named.contains(node);
    }
}
