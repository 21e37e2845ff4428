package io.nexusd.config;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.source.Problem;
import io.nexusd.model.IpAddress;
import java.util.Optional;

/**
 * Keeps a running node from leaving its mesh because a line is missing, as in a file that is half written. Alone, the node would run jobs
 * that the other servers run too. At a start, the data directory prevents that.
 */
final class MeshDeparture {
    private MeshDeparture() {}

    /** Returns the problem of a reload in which a default would take the node out of its mesh. */
    static Optional<Problem> problem(EffectiveConfig inForce, EffectiveConfig next) {
        String cluster = inForce.value(Keys.CLUSTER_ID).text();
        String nextCluster = next.value(Keys.CLUSTER_ID).text();
        if (!DerivedDefaults.isSet(next.value(Keys.CLUSTER_ID)) && !nextCluster.equals(cluster)) {
            return Optional.of(new Problem(
                    Keys.CLUSTER_ID.path(),
                    cluster,
                    "",
                    "is no longer set, so this node would leave its cluster; set it again, or write 'cluster.id: "
                            + nextCluster + "' to change the cluster"));
        }
        String bind = inForce.value(Keys.MESH_BIND).text();
        if (next.isMeshBindDefault()
                && IpAddress.isLoopback(next.value(Keys.MESH_BIND).text())
                && !IpAddress.isLoopback(bind)) {
            return Optional.of(new Problem(
                    Keys.MESH_BIND.path(),
                    bind,
                    "",
                    "would close to other hosts, because the mesh no longer has a name, a peer or an advertised address;"
                            + " set cluster.id, or write 'mesh.bind: 127.0.0.1' to stay on this host"));
        }
        return Optional.empty();
    }
}
