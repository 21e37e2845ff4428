package io.nexusd.core.roaming;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The ended processes whose stored sessions are known to have a successor, and the earlier processes of this data directory. A node that was out of
 * reach asks for them late, so a server keeps them on its disk for a day of its uptime. Lives on the event loop of the router.
 */
public final class Successions {

    private static final long KEPT_MS = TimeUnit.DAYS.toMillis(1);

    /** The number of the row of the process that writes it. Other rows have the wall clock as their number. */
    private static final long RUNNING = 0;

    private static final int ENTRY_BYTES = 200;

    private final NotePeers peers;
    private final Disk disk;

    /** The wall clock when each was added, the oldest first. */
    private final Map<NodeId, Long> sinceMs = new LinkedHashMap<>();

    /** By holder, the member that has returned with its directory. */
    private final Map<NodeId, NodeId> returned = new HashMap<>();

    private boolean hasOwnRow;

    Successions(NotePeers peers, Disk disk) {
        this.peers = peers;
        this.disk = disk;
    }

    Future<Void> load() {
        Map<NodeId, Long> stored = new HashMap<>();
        return disk.load(
                        Table.SUCCESSIONS,
                        row -> stored.put(
                                new NodeId(row.key()),
                                row.number() == RUNNING ? Long.MAX_VALUE : row.number() + disk.awayMs()))
                .onSuccess(v -> stored.entrySet().stream()
                        .sorted(Map.Entry.<NodeId, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
                        .forEach(row -> put(row.getKey(), Math.min(row.getValue(), System.currentTimeMillis()))));
    }

    /** This process has stored a session, so other nodes will wait for its successor. */
    void onOwnSession() {
        if (!hasOwnRow && disk.isOn()) {
            hasOwnRow = true;
            disk.put(Table.SUCCESSIONS, peers.self().value(), RUNNING, Bytes.EMPTY, null);
        }
    }

    public void add(NodeId holder) {
        if (!sinceMs.containsKey(holder) && !peers.placement().isSidecar(peers.self())) {
            put(holder, System.currentTimeMillis());
        }
    }

    private void put(NodeId holder, long atMs) {
        erase(holder);
        sinceMs.put(holder, atMs);
        if (disk.isOn()) {
            disk.put(Table.SUCCESSIONS, holder.value(), atMs, Bytes.EMPTY, null);
        }
    }

    private void erase(NodeId holder) {
        if (disk.isOn()) {
            disk.delete(Table.SUCCESSIONS, holder.value(), 0, Long.MAX_VALUE);
        }
    }

    /** A member has the directory of a holder. */
    void onReturned(NodeId holder, NodeId member) {
        add(holder);
        returned.put(holder, member);
    }

    boolean has(NodeId holder) {
        return sinceMs.containsKey(holder);
    }

    Optional<NodeId> returnedAs(NodeId holder) {
        return Optional.ofNullable(returned.get(holder));
    }

    /** A process that runs again has its sessions again. */
    void remove(NodeId process) {
        if (sinceMs.remove(process) != null) {
            erase(process);
        }
        returned.remove(process);
    }

    void onDown(NodeId member) {
        returned.values().removeIf(member::equals);
    }

    /** To be called about once a second. */
    void tick() {
        sinceMs.entrySet().stream()
                .takeWhile(entry -> System.currentTimeMillis() - entry.getValue() > KEPT_MS)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
    }

    long heldBytes() {
        return (long) ENTRY_BYTES * (sinceMs.size() + returned.size());
    }
}
