package io.nexusd.transport.grpc;

/** The full names of the gRPC services of a daemon. */
public final class ServiceNames {
    public static final String SIDECAR = "nexusd.sidecar.SidecarService";
    public static final String ADMIN = "nexusd.admin.AdminService";
    public static final String MESH = "nexusd.mesh.MeshService";
    public static final String HEALTH = "grpc.health.v1.Health";
    public static final String REFLECTION = "grpc.reflection.v1.ServerReflection";
    /** The name under which older tools call the same service, with the same messages. */
    public static final String REFLECTION_ALPHA = "grpc.reflection.v1alpha.ServerReflection";

    /** The metadata by which a client names a stream, so that it can renew its token. */
    public static final String STREAM_ID_HEADER = "nexusd-stream-id";

    private ServiceNames() {}

    /** The path of the requests for a method. */
    public static String path(String service, String method) {
        return "/" + service + "/" + method;
    }
}
