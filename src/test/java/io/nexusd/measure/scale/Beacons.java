package io.nexusd.measure.scale;

import java.util.HashMap;
import java.util.Map;

/** The settings of meshes whose heartbeats are slower or faster than the default. */
final class Beacons {
    /** The value of mesh.full-mesh-limit with which all daemons link to each other. */
    private static final int NO_LIMIT = 4096;

    private Beacons() {}

    /** Returns the beacon interval, with the peer timeout and the time to linger in their default proportions to it. */
    static Map<String, String> every(int intervalMs) {
        return Map.of(
                "NEXUSD_DISCOVERY_BEACON_INTERVAL_MS", String.valueOf(intervalMs),
                "NEXUSD_DISCOVERY_PEER_TIMEOUT_MS", String.valueOf(5 * intervalMs),
                "NEXUSD_HISTORY_LINGER_MS", String.valueOf(30 * Math.max(1000, intervalMs)));
    }

    /** Returns these for a mesh that is full at any size. */
    static Map<String, String> inFullMesh(int intervalMs) {
        Map<String, String> environment = new HashMap<>(every(intervalMs));
        environment.put("NEXUSD_MESH_FULL_MESH_LIMIT", String.valueOf(NO_LIMIT));
        return environment;
    }
}
