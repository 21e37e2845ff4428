package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote.Testament;
import io.nexusd.model.note.RoamingNote.Testaments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Keeps a standby informed of the wills of this node's clients, or of its names. Does no I/O. Not thread-safe. */
final class TestamentCopies {
    /** Some 30,000 copies of the usual size. Further ones have no copy. */
    static final long MAX_BYTES = 16L * 1024 * 1024;

    private static final int OVERHEAD_BYTES = 350;
    /** One note of this size in each interval, so that a new standby does not overflow the queue of its link. */
    private static final int NOTE_BYTES = 256 * 1024;

    private static final long INTERVAL_NS = 20_000_000L;
    private static final int REMEMBERED_STANDBYS = 64;

    private final NotePeers peers;
    private final boolean isOfNames;
    private final Map<String, Testament> own = new HashMap<>();
    private final Map<String, Testament> unsent = new LinkedHashMap<>();
    /** They may have outdated copies. */
    private final Set<NodeId> formerStandbys = BoundedMap.newSet(REMEMBERED_STANDBYS);
    /** Null while there is none. */
    private NodeId standby;

    private boolean isFirst;
    private long bytes;
    private long sentNs;
    private long uncopied;

    TestamentCopies(NotePeers peers, boolean isOfNames) {
        this.isOfNames = isOfNames;
        this.peers = peers;
        sentNs = peers.clock().nowNs() - INTERVAL_NS;
    }

    static int bytes(Testament will) {
        return will == null ? 0 : OVERHEAD_BYTES + will.will().size();
    }

    void onChanged(Testament changed) {
        String key = changed.title().key();
        Testament before = own.remove(key);
        bytes -= bytes(before);
        boolean isKept = !changed.will().isEmpty() && bytes + bytes(changed) <= MAX_BYTES;
        if (isKept) {
            own.put(key, changed);
            bytes += bytes(changed);
        } else if (!changed.will().isEmpty()) {
            uncopied++;
        }
        if (standby != null && (isKept || before != null)) {
            unsent.put(key, isKept ? changed : Testament.withdrawn(changed.title()));
        }
    }

    /** The number of copies since the start for which there was no room. */
    long uncopied() {
        return uncopied;
    }

    /** Notes to a member may have been lost. */
    void onReset(NodeId peer) {
        if (peer.equals(standby)) {
            begin(peer);
        } else if (formerStandbys.contains(peer)) {
            peers.send(peer, new Testaments(isOfNames, true, List.of()));
        }
    }

    private void begin(NodeId chosen) {
        standby = chosen;
        isFirst = true;
        unsent.clear();
        if (chosen != null) {
            unsent.putAll(own);
        }
    }

    /** Sends what is due; returns whether more remains. */
    boolean advance() {
        if (standby != null && (!peers.isMember(standby) || peers.isDraining(standby))) {
            formerStandbys.add(standby);
            peers.send(standby, new Testaments(isOfNames, true, List.of()));
            begin(null);
        }
        if (standby == null && !own.isEmpty()) {
            peers.standby(node -> peers.has(node, isOfNames ? Capability.NAMES : Capability.FLEET))
                    .ifPresent(this::begin);
        }
        long nowNs = peers.clock().nowNs();
        if (standby != null && (isFirst || !unsent.isEmpty()) && nowNs - sentNs >= INTERVAL_NS) {
            List<Testament> changes = new ArrayList<>();
            int room = NOTE_BYTES;
            for (Iterator<Testament> all = unsent.values().iterator(); all.hasNext() && room > 0; all.remove()) {
                Testament next = all.next();
                changes.add(next);
                room -= bytes(next);
            }
            peers.send(standby, new Testaments(isOfNames, isFirst, changes));
            isFirst = false;
            sentNs = nowNs;
        }
        return standby != null && (isFirst || !unsent.isEmpty());
    }

    long heldBytes() {
        return bytes;
    }
}
