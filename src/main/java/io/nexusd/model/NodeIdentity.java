package io.nexusd.model;

import java.util.Optional;

/**
 * The identity of an instance of a node.
 *
 * @param name {@code node.name}; not necessarily unique
 * @param mesh endpoint of its MeshService
 * @param appPort port of its SidecarService, 0 when unknown
 * @param protocolVersion the version of the protocol between nodes that it speaks
 * @param version version of its software, empty when unknown
 * @param startedAtMs its start on its own wall clock, milliseconds since the epoch; 0 when unknown
 * @param certificateName the name that owns its id; empty unless it uses TLS between nodes
 * @param zone its failure domain, {@code node.zone}; may be empty
 * @param role empty in the membership table of another node, which does not state it
 * @param hasDisk whether it states that it has a data directory
 * @param lacksPlace whether it has no data directory although nobody has chosen that
 */
public record NodeIdentity(
        NodeId id,
        String clusterId,
        String name,
        Endpoint mesh,
        int appPort,
        int protocolVersion,
        String version,
        long startedAtMs,
        String certificateName,
        String zone,
        Optional<Settings.Role> role,
        boolean hasDisk,
        boolean lacksPlace) {
    /** The protocol version of this software. */
    public static final int PROTOCOL_VERSION = 3;

    /** The oldest protocol version of a member. It has no tracked jobs. */
    public static final int OLDEST_PROTOCOL_VERSION = 2;

    /** A node that states no role. */
    public NodeIdentity(
            NodeId id,
            String clusterId,
            String name,
            Endpoint mesh,
            int appPort,
            int protocolVersion,
            String version,
            long startedAtMs,
            String certificateName,
            String zone) {
        this(
                id,
                clusterId,
                name,
                mesh,
                appPort,
                protocolVersion,
                version,
                startedAtMs,
                certificateName,
                zone,
                Optional.empty(),
                false,
                false);
    }

    /** A node that states no certificate. */
    public NodeIdentity(
            NodeId id,
            String clusterId,
            String name,
            Endpoint mesh,
            int appPort,
            int protocolVersion,
            String version,
            long startedAtMs) {
        this(id, clusterId, name, mesh, appPort, protocolVersion, version, startedAtMs, "", "");
    }

    public NodeIdentity withRole(Settings.Role stated, boolean withDisk) {
        return new NodeIdentity(
                id,
                clusterId,
                name,
                mesh,
                appPort,
                protocolVersion,
                version,
                startedAtMs,
                certificateName,
                zone,
                Optional.of(stated),
                withDisk,
                lacksPlace);
    }

    /** The rank that it states; empty if it states no role. */
    public Optional<Rank> rank() {
        return role.map(stated -> Rank.of(stated, hasDisk));
    }

    /** Whether it has a sidecar certificate, so that it is trusted no more than its application. */
    public boolean isRestricted() {
        return SidecarNames.isRestricted(certificateName);
    }

    /** The name in its certificate, as access rules spell it. */
    public String principal() {
        return SidecarNames.principal(certificateName);
    }

    /** Whether it states that it is a server. */
    public boolean isServer() {
        return role.isPresent() && role.get() == Settings.Role.SERVER;
    }

    public boolean isSidecar() {
        return role.isPresent() && role.get() == Settings.Role.SIDECAR;
    }
}
