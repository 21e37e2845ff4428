package io.nexusd.bridge.mapping;

/**
 * The ids that tell a mesh from others with the default cluster id. Each is a retained message of the mesh. Bridges that start together may each
 * create one, so a mesh can have several. Thread-safe.
 */
public interface MeshIds {
    /** Precedes an id in its topic. These topics are never carried, and no wildcard of MQTT matches them. */
    String TOPICS = "%$nexusd/mesh-id/";

    /** For a bridge that knows its mesh only by the cluster id. */
    MeshIds UNKNOWN = new MeshIds() {
        @Override
        public String own() {
            return "";
        }

        @Override
        public boolean mayContain(String id) {
            return true;
        }
    };

    /** The id for the records that this bridge writes; empty if the mesh has not stored one. */
    String own();

    /** Whether an id belongs to this mesh, or the bridge cannot tell. */
    boolean mayContain(String id);
}
