package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.Capability;
import java.util.OptionalInt;

/**
 * The number of members that a node with a disk had. After a restart of all nodes, those that are not back yet have sessions on their disks,
 * whose messages would follow those of a new session under the same id. Does no I/O. Not thread-safe.
 */
final class FormerMembers {
    /** The time after its start for which a node expects them. */
    private static final long EXPECTED_NS = 20_000_000_000L;

    /** A lower number counts after this time, because the members of a mesh that stops leave one by one. */
    private static final long LAG_NS = 60_000_000_000L;

    private final NotePeers peers;
    private final long startedNs;
    private int count;
    private long confirmedNs;
    private boolean areBack;

    FormerMembers(NotePeers peers, int stored) {
        this.peers = peers;
        count = stored;
        startedNs = peers.clock().nowNs();
        confirmedNs = startedNs;
    }

    /** Whether some are still expected. */
    boolean areMissing() {
        areBack = areBack || present() >= count || peers.clock().nowNs() - startedNs >= EXPECTED_NS;
        return !areBack;
    }

    /** To be called about once a second. Returns the number to store, if it has changed. */
    OptionalInt tick() {
        int present = present();
        long nowNs = peers.clock().nowNs();
        if (areMissing() || (present < count && nowNs - confirmedNs < LAG_NS)) {
            return OptionalInt.empty();
        }
        OptionalInt changed = present == count ? OptionalInt.empty() : OptionalInt.of(present);
        count = present;
        confirmedNs = nowNs;
        return changed;
    }

    private int present() {
        return peers.members(Capability.ROAMING).size();
    }
}
