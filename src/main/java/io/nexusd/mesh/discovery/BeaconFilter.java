package io.nexusd.mesh.discovery;

import io.nexusd.codec.MeshProtoMapper;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BeaconVerification;
import io.nexusd.security.BeaconKeys;
import io.nexusd.telemetry.Meters.Beacon;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Classifies the datagrams received on the beacon port, which any host on the LAN can send. Not thread-safe. */
final class BeaconFilter {
    /** A beacon has less than 200 bytes; later versions may add fields. */
    static final int MAX_BYTES = 4096;

    /** Further datagrams within a second are not parsed. A LAN with a thousand nodes sends fewer. */
    static final int MAX_PER_SECOND = 4096;

    private static final int MAX_FOREIGN_CLUSTERS = 64;

    /**
     * The result for one datagram.
     *
     * @param heartbeat the content of a beacon that is accepted, perhaps although it is unsigned, else null
     * @param detail the other cluster, or what is malformed; else empty
     */
    record Classification(Beacon result, Heartbeat heartbeat, String detail) {}

    /** The largest difference between the clocks of the sender and of this node. */
    private static final long MAX_AGE_MS = 300_000;

    private static final int MAX_SENDERS = 4096;
    private static final int UNSIGNED_INTERVAL_MS = 1000;

    private final NodeId self;
    private BeaconKeys keys = BeaconKeys.NONE;
    /** The time of the newest signed beacon of each node. */
    private final Map<NodeId, Long> newestMsById = new BoundedMap<>(MAX_SENDERS);

    /** The addresses in unsigned beacons that were admitted. */
    private final Map<Endpoint, Boolean> unsignedEndpoints = new BoundedMap<>(MAX_SENDERS);

    private long lastUnsignedMonoMs = Long.MIN_VALUE / 2;
    private String clusterId;
    private final Set<String> foreignClusters = new HashSet<>();
    private long second;
    private int countInSecond;

    BeaconFilter(NodeId self, String clusterId) {
        this.self = self;
        this.clusterId = clusterId;
    }

    /** Sets the cluster whose beacons are accepted. */
    void setCluster(String id) {
        clusterId = id;
    }

    /** Counts a datagram. Returns whether it is within the limit per second and may be parsed. */
    boolean tryAcquire(long nowMonoMs) {
        if (nowMonoMs / 1000 != second) {
            second = nowMonoMs / 1000;
            countInSecond = 0;
        }
        return countInSecond++ < MAX_PER_SECOND;
    }

    /**
     * Whether a beacon that was accepted although it is unsigned may be used. While signatures are expected, only one address a second may be
     * added, because forged beacons could make this node dial others.
     */
    boolean isAdmitted(Heartbeat unsigned, long nowMonoMs) {
        if (keys.isEmpty() || unsignedEndpoints.containsKey(unsigned.mesh())) {
            return true;
        }
        if (nowMonoMs - lastUnsignedMonoMs < UNSIGNED_INTERVAL_MS) {
            return false;
        }
        lastUnsignedMonoMs = nowMonoMs;
        unsignedEndpoints.put(unsigned.mesh(), true);
        return true;
    }

    /** Sets the keys with which signatures are verified. */
    void setKeys(BeaconKeys changed) {
        keys = changed;
    }

    Classification classify(byte[] datagram) {
        if (datagram.length > MAX_BYTES) {
            return new Classification(Beacon.MALFORMED, null, datagram.length + " bytes, more than " + MAX_BYTES);
        }
        BeaconVerification verification = keys.verification();
        BeaconKeys.Result signature =
                verification == BeaconVerification.OFF ? BeaconKeys.Result.VALID : keys.verify(datagram);
        if (signature == BeaconKeys.Result.INVALID) {
            return new Classification(Beacon.BAD_TAG, null, "");
        }
        if (signature == BeaconKeys.Result.UNSIGNED && verification == BeaconVerification.REQUIRED) {
            return new Classification(Beacon.UNSIGNED, null, "");
        }
        Heartbeat heartbeat;
        try {
            heartbeat = MeshProtoMapper.heartbeatOf(datagram);
        } catch (IllegalArgumentException e) {
            return new Classification(Beacon.MALFORMED, null, e.getMessage());
        }
        if (!heartbeat.clusterId().equals(clusterId)) {
            return new Classification(Beacon.OTHER_CLUSTER, null, heartbeat.clusterId());
        }
        if (heartbeat.id().equals(self)) {
            return new Classification(Beacon.SELF, null, "");
        }
        boolean isSigned = signature == BeaconKeys.Result.VALID;
        // Unsigned beacons must not make later signed ones look old.
        if (verification != BeaconVerification.OFF && isSigned && !isFresh(heartbeat, System.currentTimeMillis())) {
            return new Classification(Beacon.STALE, null, "");
        }
        return new Classification(isSigned ? Beacon.ACCEPTED : Beacon.UNSIGNED, heartbeat, "");
    }

    /** Whether a signed beacon is no copy of an earlier one. The last one of a leaving node is repeated with the same time. */
    private boolean isFresh(Heartbeat heartbeat, long nowMs) {
        long newest = newestMsById.getOrDefault(heartbeat.id(), Long.MIN_VALUE);
        if (heartbeat.timestampMs() < newest || Math.abs(heartbeat.timestampMs() - nowMs) > MAX_AGE_MS) {
            return false;
        }
        newestMsById.put(heartbeat.id(), heartbeat.timestampMs());
        return true;
    }

    /** Whether this is the first beacon of another cluster. False for all clusters beyond a limit. */
    boolean isNewForeignCluster(String cluster) {
        return foreignClusters.size() < MAX_FOREIGN_CLUSTERS && foreignClusters.add(cluster);
    }
}
