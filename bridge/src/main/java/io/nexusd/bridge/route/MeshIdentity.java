package io.nexusd.bridge.route;

import io.nexusd.bridge.mapping.MeshIds;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.model.Settings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What the routes of a bridge know their mesh by. The defaults are those of a mesh whose cluster id is enough. Thread-safe. */
public interface MeshIdentity {
    /** Only a mesh that nobody has named gets an id, because the id takes a connection, rights and a retained message. */
    static MeshIdentity of(BridgeSettings bridge) {
        String cluster = bridge.bridge().cluster();
        return cluster.equals(Settings.Cluster.UNNAMED) ? new RetainedMeshIds(bridge) : () -> List.of(cluster);
    }

    /** What tells the mesh from others: its cluster id, or else its ids. Empty until the mesh has an id. */
    List<String> names();

    default MeshIds ids() {
        return MeshIds.UNKNOWN;
    }

    /** Why the mesh may have no id, with the remedy; empty if the daemon has refused nothing. */
    default Optional<String> refusal() {
        return Optional.empty();
    }

    /** Whether the ids have been read, or the daemon has refused that. */
    default boolean isRead() {
        return true;
    }

    /** Completes when records may be written: the mesh has an id if it needs one, or the daemon has refused that. */
    default CompletionStage<Void> claim() {
        return CompletableFuture.completedFuture(null);
    }

    default CompletionStage<Void> close() {
        return CompletableFuture.completedFuture(null);
    }
}
