package io.nexusd.model;

import io.nexusd.proto.notes.Wire.Capability;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The identity of an instance of a node.
 *
 * @param name {@code node.name}; not necessarily unique
 * @param mesh endpoint of its MeshService
 * @param appPort port of its SidecarService, 0 when unknown
 * @param protocolVersion 1: the methods that every version supports; 2: the extensions too
 * @param version version of its software, empty when unknown
 * @param startedAtMs its start on its own wall clock, milliseconds since the epoch; 0 when unknown
 * @param capabilities the flags of its {@link Capability capabilities}
 * @param certificateName the name that owns its id; empty unless it uses TLS between nodes
 * @param zone its failure domain, {@code node.zone}; may be empty
 * @param role empty for a node up to release 0.4, which states none
 * @param hasDisk whether it states that it has a data directory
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
        long capabilities,
        String certificateName,
        String zone,
        Optional<Settings.Role> role,
        boolean hasDisk) {
    /** The protocol version of this software. */
    public static final int PROTOCOL_VERSION = 2;

    /** The capabilities of this software. */
    public static final long CAPABILITIES = Stream.of(Capability.values())
            .filter(one -> one != Capability.UNRECOGNIZED)
            .mapToLong(Capability::getNumber)
            .sum();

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
            long capabilities,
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
                capabilities,
                certificateName,
                zone,
                Optional.empty(),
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
            long startedAtMs,
            long capabilities) {
        this(id, clusterId, name, mesh, appPort, protocolVersion, version, startedAtMs, capabilities, "", "");
    }

    /** A node without capabilities. */
    public NodeIdentity(
            NodeId id,
            String clusterId,
            String name,
            Endpoint mesh,
            int appPort,
            int protocolVersion,
            String version,
            long startedAtMs) {
        this(id, clusterId, name, mesh, appPort, protocolVersion, version, startedAtMs, 0);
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
                capabilities,
                certificateName,
                zone,
                Optional.of(stated),
                withDisk);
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

    /** Whether it states that it is a server. A node up to release 0.4 may be either. */
    public boolean isServer() {
        return role.isPresent() && role.get() == Settings.Role.SERVER;
    }

    public boolean isSidecar() {
        return role.isPresent() && role.get() == Settings.Role.SIDECAR;
    }

    public boolean has(Capability capability) {
        return has(capabilities, capability);
    }

    public static boolean has(long flags, Capability capability) {
        return (flags & capability.getNumber()) != 0;
    }
}
