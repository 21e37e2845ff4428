package io.nexusd.core.jobs.compat;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.keys.KeyClaim;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.SpillFetch;
import io.nexusd.proto.jobs.SpillFetched;
import io.nexusd.proto.notes.Wire.Capability;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Gets the ordered jobs that servers of release 0.5 have on their disks alone, once this node is their holder. Does no I/O. Not thread-safe. */
final class OlderSpill {
    private static final long RETRY_NS = 200_000_000L;

    /** The rounds for one shared filter. In each, every server sends one page as parcels, and then answers. */
    private static final class Fetch {
        private final Set<NodeId> awaited = new HashSet<>();
        private long serial;
        private long dueNs;
        private boolean isClear;
        private boolean isSettled = true;

        Fetch(long nowNs) {
            dueNs = nowNs;
        }
    }

    private final NotePeers peers;
    private final Supplier<KeyHolders> holders;
    private final Map<String, Fetch> byGroup = new LinkedHashMap<>();
    private long lastSerial;

    OlderSpill(NotePeers peers, Supplier<KeyHolders> holders) {
        this.peers = peers;
        this.holders = holders;
    }

    void begin(String group) {
        if (SharedFilter.of(group).isPresent()) {
            byGroup.computeIfAbsent(group, first -> new Fetch(peers.clock().nowNs()));
        }
    }

    boolean isFetching(String name) {
        return !byGroup.isEmpty() && byGroup.keySet().stream().map(SharedFilter::nameOf).anyMatch(name::equals);
    }

    void onFetched(NodeId from, long serial, SpillFetched answer) {
        for (Fetch fetch : byGroup.values()) {
            if (fetch.serial == serial && fetch.awaited.remove(from)) {
                fetch.isClear &= !answer.getUnsettled() && answer.getClearThrough() == Long.MAX_VALUE;
                fetch.isSettled &= !answer.getUnsettled();
                if (fetch.awaited.isEmpty()) {
                    fetch.dueNs = peers.clock().nowNs() + (fetch.isSettled ? 0 : RETRY_NS);
                }
            }
        }
    }

    /** Returns whether something waits for a timeout. */
    boolean advance() {
        byGroup.entrySet().removeIf(entry -> advance(entry.getKey(), entry.getValue()));
        return !byGroup.isEmpty();
    }

    /** Returns whether no job is left. */
    private boolean advance(String group, Fetch fetch) {
        KeyClaim claim = holders.get().claim(SharedFilter.nameOf(group));
        if (!holders.get().isOwn(claim)) {
            return true;
        }
        if (fetch.dueNs - peers.clock().nowNs() > 0) {
            return false;
        }
        List<NodeId> servers = peers.placement().jobOwners(Capability.ORDERED_SPILL).stream()
                .filter(member -> !peers.has(member, Capability.SEGMENTS) && !peers.placement().isSidecar(member))
                .toList();
        boolean isDone = servers.isEmpty() || (fetch.isClear && fetch.awaited.isEmpty());
        fetch.serial = ++lastSerial;
        fetch.isClear = true;
        fetch.isSettled = true;
        fetch.dueNs = peers.clock().nowNs() + NotePeers.PATIENCE_NS;
        fetch.awaited.clear();
        fetch.awaited.addAll(servers);
        KeyNote.Builder note = isDone
                ? KeyNote.newBuilder().setSpillEnded(group)
                : KeyNote.newBuilder().setSerial(fetch.serial).setFetch(SpillFetch.newBuilder().setGroup(group).setThrough(Long.MAX_VALUE));
        servers.forEach(server -> peers.send(server, KeyHolders.note(claim, note)));
        return isDone;
    }
}
