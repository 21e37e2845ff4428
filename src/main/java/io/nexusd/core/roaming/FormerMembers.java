package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming;
import io.nexusd.core.cluster.NotePeers;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The number of members that a node with a disk had. After a restart of all nodes, those that are not back yet have sessions on their disks,
 * whose messages would follow those of a new session under the same id. Does no I/O. Not thread-safe.
 */
final class FormerMembers {
    /** The time after its start for which a node expects them. */
    static final long EXPECTED_NS = 20_000_000_000L;

    /** A lower number counts after this time, because the members of a mesh that stops leave one by one. */
    private static final long LAG_NS = 60_000_000_000L;
    /** The time for which the origin log is kept for the sessions of members that are down. */
    private static final long PEAK_NS = TimeUnit.DAYS.toNanos(1);

    /** A sidecar may hear of a returning server only with a later round of gossip. */
    private static final long MEETING_NS = 2_000_000_000L;

    private final NotePeers peers;
    private final long startedNs;
    private int count;
    private int peak;
    private long peakNs;
    private long confirmedNs;
    private long missedNs;
    private boolean areBack;

    FormerMembers(NotePeers peers, Roaming.Members stored) {
        this.peers = peers;
        count = stored.count();
        peak = stored.peak();
        startedNs = peers.clock().nowNs();
        confirmedNs = startedNs;
        missedNs = startedNs - MEETING_NS;
        peakNs = startedNs;
    }

    /** Whether some are still expected. */
    boolean areMissing() {
        long nowNs = peers.clock().nowNs();
        areBack = areBack || present() >= count || nowNs - startedNs >= EXPECTED_NS;
        missedNs = areBack ? missedNs : nowNs;
        return !areBack;
    }

    /** The same for another node, which meets the last of them a moment after this one. */
    boolean mayBeMissingElsewhere() {
        return areMissing() || peers.clock().nowNs() - missedNs < MEETING_NS;
    }

    /** To be called about once a second. Returns the number to store, if it has changed. */
    Optional<Roaming.Members> tick() {
        Roaming.Members before = new Roaming.Members(count, peak);
        int present = present();
        long nowNs = peers.clock().nowNs();
        if (!areMissing() && (present >= count || nowNs - confirmedNs >= LAG_NS)) {
            count = present;
            confirmedNs = nowNs;
        }
        if (present >= peak || nowNs - peakNs >= PEAK_NS) {
            peak = present;
            peakNs = nowNs;
        } else {
            peers.joining().onIncomplete();
        }
        return Optional.of(new Roaming.Members(count, peak)).filter(now -> !now.equals(before));
    }

    private int present() {
        return (int) peers.members().stream()
                .filter(member -> !peers.placement().isBelow(member))
                .count();
    }
}
