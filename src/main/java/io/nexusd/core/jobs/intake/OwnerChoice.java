package io.nexusd.core.jobs.intake;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Found;
import io.nexusd.proto.jobs.KeyHolder;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Chooses the owner for the keyless jobs of one group. After a submission without an answer, that is the node which may have taken it: its
 * receiver, or else the replica of that one, which the servers are asked for. Does no I/O. Not thread-safe.
 */
final class OwnerChoice {
    private static final long SEARCH_PAUSE_NS = 100_000_000L;
    private static final long REFUSED_NS = 2_000_000_000L;

    private final NotePeers peers;
    private final String name;
    /** Until when a server is taken to have no room. */
    private final Map<NodeId, Long> fullUntilNs = new HashMap<>();

    private final Set<NodeId> asked = new HashSet<>();
    /** The node that may have taken the open submission; null if none has. */
    private NodeId suspect;
    /** The serial of the open search; 0 for none. */
    private long search;

    private long searchedNs;

    OwnerChoice(NotePeers peers, String name) {
        this.peers = peers;
        this.name = name;
    }

    void onUnanswered(NodeId receiver) {
        suspect = receiver;
        search = 0;
    }

    void onAnswered() {
        suspect = null;
        search = 0;
    }

    /** A server has refused a job. Returns whether another one may take it. */
    boolean onRefused(NodeId server) {
        fullUntilNs.put(server, peers.clock().nowNs() + REFUSED_NS);
        return peers.placement().owners(name).stream().anyMatch(this::mayHaveRoom);
    }

    private boolean mayHaveRoom(NodeId server) {
        fullUntilNs.values().removeIf(untilNs -> untilNs - peers.clock().nowNs() <= 0);
        return !fullUntilNs.containsKey(server);
    }

    /** The receiver for submissions that begin with a sequence number; empty while they have to wait. */
    Optional<NodeId> choose(long sequence, LongSupplier serials) {
        if (suspect != null && !peers.isMember(suspect)) {
            search(sequence, serials);
        }
        if (suspect != null) {
            return Optional.of(suspect).filter(peers::isReachable);
        }
        if (!peers.placement().submitsJobs()) {
            return Optional.of(peers.self());
        }
        List<NodeId> owners = peers.placement().owners(name);
        return owners.stream()
                .filter(this::mayHaveRoom)
                .findFirst()
                .or(() -> owners.stream().findFirst());
    }

    private void search(long sequence, LongSupplier serials) {
        long waitedNs = peers.clock().nowNs() - searchedNs;
        asked.removeIf(server -> !peers.isReachable(server) || waitedNs > NotePeers.PATIENCE_NS);
        if (search != 0 && asked.isEmpty()) {
            onAnswered();
        } else if (search == 0 || (asked.isEmpty() && waitedNs > SEARCH_PAUSE_NS)) {
            asked.clear();
            peers.reachable().stream().filter(peers.placement()::isAbove).forEach(asked::add);
            // A sidecar asks the first server that returns, which may have the jobs on its disk.
            search = asked.isEmpty() && peers.placement().submitsJobs() ? 0 : serials.getAsLong();
            searchedNs = peers.clock().nowNs();
            KeyNote.Builder note = KeyNote.newBuilder()
                    .setHolder(KeyHolder.newBuilder().setGroup(name))
                    .setSerial(search)
                    .setSearch(sequence);
            asked.forEach(server -> peers.send(
                    server, Note.newBuilder().setKeys(Wire.Keys.newBuilder().setNote(note))));
        }
    }

    void onFound(NodeId server, long serial, Found found) {
        if (serial == search && asked.remove(server)) {
            if (found == Found.OWNED) {
                onUnanswered(server);
            }
        }
    }
}
