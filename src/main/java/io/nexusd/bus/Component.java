package io.nexusd.bus;

/** The components that exchange messages over the bus. Each is named after its package below {@code io.nexusd}, with an underscore for a dot. Other packages
 * are shared: a call in them counts for the components that make it. */
public enum Component {
    CONFIG,
    CORE_ROUTING,
    FRONTEND_ADMIN,
    /** Includes {@code launch.sidecar}, which has its verticle. */
    FRONTEND_GRPC,
    LAUNCH,
    MESH_DIALER,
    MESH_DISCOVERY,
    MESH_GOSSIP,
    MESH_LINK,
    STORAGE,
    SYSTEMD,
    TRACING
}
