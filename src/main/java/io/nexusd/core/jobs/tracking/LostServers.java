package io.nexusd.core.jobs.tracking;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The servers that were removed without a drain. Each may still run behind a partition, and confirm jobs there, so no id counts as unknown until
 * it has returned or {@code jobs.holder-wait-ms} has passed. Does no I/O. Not thread-safe.
 */
final class LostServers {
    private static final int MAX_NAMES = 256;

    private final NotePeers peers;
    private final Supplier<JobRules> rules;
    private final Map<String, Long> lostNsByName = new BoundedMap<>(MAX_NAMES);

    LostServers(NotePeers peers, Supplier<JobRules> rules) {
        this.peers = peers;
        this.rules = rules;
    }

    void onUp(NodeId member) {
        lostNsByName.remove(peers.name(member));
    }

    /** A member is about to be removed. A restarted server may have joined before its former process counts as dead. */
    void onDown(NodeId member) {
        String name = peers.name(member);
        if (!peers.placement().isSidecar(member)
                && !peers.isDraining(member)
                && peers.members().stream()
                        .noneMatch(other ->
                                !other.equals(member) && peers.name(other).equals(name))) {
            lostNsByName.put(name, peers.clock().nowNs());
        }
    }

    boolean isEmpty() {
        long waitNs = rules.get().keys().holderWaitNs();
        lostNsByName.values().removeIf(lostNs -> peers.clock().nowNs() - lostNs >= waitNs);
        return lostNsByName.isEmpty();
    }
}
