package io.nexusd.codec;

import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.LinkHello;
import io.nexusd.proto.mesh.NodeState;
import io.nexusd.telemetry.SafeText;
import java.util.Optional;

/** Decides whether another node is recent enough to share a mesh with this node. */
public final class MeshProtocol {
    /** The flags in the hello of release 0.6. Earlier releases have the same protocol version, and lack some of the flags. */
    public static final long FLAGS = 0x213D_DFFFL;

    private MeshProtocol() {}

    /** Why the node with this hello is refused; empty if it may be a member. */
    public static Optional<String> problemWith(LinkHello hello) {
        boolean hasRole = hello.getRole() == LinkHello.Role.SERVER || hello.getRole() == LinkHello.Role.SIDECAR;
        return hasRole && (hello.getCapabilities() & FLAGS) == FLAGS
                ? Optional.empty()
                : Optional.of(tooOld(hello.getName(), hello.getVersion()));
    }

    /** The same for the answer that precedes the hello. */
    public static Optional<String> problemWith(NodeState state) {
        return state.getProtocolVersion() >= NodeIdentity.OLDEST_PROTOCOL_VERSION
                ? Optional.empty()
                : Optional.of(tooOld(state.getInstanceUuid(), ""));
    }

    private static String tooOld(String node, String version) {
        return "the node '" + SafeText.of(node) + "' is too old"
                + (version.isEmpty() ? "" : " (version " + SafeText.of(version) + ")")
                + "; nodes of this release share a mesh only with 0.6 or later. Upgrade all nodes to 0.6 first,"
                + " or stop all nodes and start them with this release";
    }
}
