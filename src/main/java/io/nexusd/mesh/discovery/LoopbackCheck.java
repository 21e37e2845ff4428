package io.nexusd.mesh.discovery;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks per network whether this node receives its own beacons, as it must after joining the group. A system may keep a
 * membership that receives nothing, for example after an interface was removed and recreated. Decides when to join the group
 * again, after a wait that doubles each time. Not thread-safe.
 */
final class LoopbackCheck {
    /** Beacons in a row that did not return. Fewer may be lost datagrams. */
    static final int MISSED = 5;

    private static final int MAX_WAIT_SCANS = 64;

    private final Map<MulticastInterface, Integer> missed = new HashMap<>();
    private int waitScans = 1;
    private int scans;

    /** A beacon was sent over each of the networks. */
    void sent(Collection<MulticastInterface> networks) {
        missed.keySet().retainAll(networks);
        networks.forEach(network -> missed.merge(network, 1, Integer::sum));
    }

    /** A beacon of this node was received. If its source address is not that of a known network, it counts for all networks. */
    void received(String sourceIp) {
        boolean isKnown =
                missed.keySet().stream().anyMatch(network -> network.address().equals(sourceIp));
        missed.replaceAll((network, count) -> !isKnown || network.address().equals(sourceIp) ? 0 : count);
        if (missed.values().stream().noneMatch(count -> count >= MISSED)) {
            waitScans = 1;
            scans = 0;
        }
    }

    /** Whether the beacons sent over some network do not return. */
    boolean isSilent() {
        return missed.values().stream().anyMatch(count -> count >= MISSED);
    }

    /** Whether the group is to be joined again now. To be called at each scan of the interfaces. */
    boolean isRejoinDue() {
        if (!isSilent()) {
            return false;
        }
        scans++;
        if (scans < waitScans) {
            return false;
        }
        scans = 0;
        waitScans = Math.min(MAX_WAIT_SCANS, waitScans * 2);
        missed.replaceAll((network, count) -> 0);
        return true;
    }
}
