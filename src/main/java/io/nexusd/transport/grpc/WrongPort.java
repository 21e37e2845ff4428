package io.nexusd.transport.grpc;

import io.nexusd.bus.Lifecycle.ListenerRole;
import java.util.Optional;
import java.util.stream.Stream;

/** Recognizes a request that was sent to another listener of a node than the one that serves it. */
public final class WrongPort {
    private WrongPort() {}

    /**
     * Returns advice if the path belongs to another listener.
     *
     * @param appPort 0 if it is not known, like {@code meshPort}
     */
    public static Optional<String> hint(ListenerRole reached, String path, int appPort, int meshPort) {
        String here = "this is the "
                + switch (reached) {
                    case MESH -> "mesh";
                    case ADMIN -> "admin";
                    default -> "application";
                }
                + " port of NexusD; ";
        if (reached != ListenerRole.APP && isOfApplications(path)) {
            return Optional.of(here + "applications use " + port(appPort, "app.port"));
        }
        return reached != ListenerRole.MESH && belongsTo(ServiceNames.MESH, path)
                ? Optional.of(here + "other nodes use " + port(meshPort, "mesh.port"))
                : Optional.empty();
    }

    private static boolean isOfApplications(String path) {
        return (path != null && path.startsWith("/v1/"))
                || Stream.of(ServiceNames.SIDECAR, ServiceNames.ADMIN, ServiceNames.HEALTH)
                        .anyMatch(service -> belongsTo(service, path));
    }

    private static boolean belongsTo(String service, String path) {
        return path != null && path.startsWith(ServiceNames.path(service, ""));
    }

    private static String port(int number, String key) {
        return number == 0 ? key : "port " + number + " (" + key + ")";
    }
}
