package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Replica;
import io.nexusd.proto.notes.Wire.Replicas;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Keeps a standby informed of the wills of this node's clients, or of its names. Does no I/O. Not thread-safe. */
final class SessionReplication {
    /** Some 30,000 copies of the usual size. Further ones have no copy. */
    static final long MAX_BYTES = 16L * 1024 * 1024;

    private static final int OVERHEAD_BYTES = 350;
    /** One note of this size in each interval, so that a new standby does not overflow the queue of its link. */
    private static final int NOTE_BYTES = 256 * 1024;

    private static final long INTERVAL_NS = 20_000_000L;
    private static final int REMEMBERED_STANDBYS = 64;

    private final NotePeers peers;
    private final boolean isOfNames;
    private final Map<String, Replica> own = new HashMap<>();
    private final Map<String, Replica> unsent = new LinkedHashMap<>();
    /** They may have outdated copies. */
    private final Set<NodeId> formerStandbys = BoundedMap.newSet(REMEMBERED_STANDBYS);
    /** Null while there is none. */
    private NodeId standby;

    private boolean isFirst;
    private long bytes;
    private long sentNs;
    private long uncopied;

    SessionReplication(NotePeers peers, boolean isOfNames) {
        this.isOfNames = isOfNames;
        this.peers = peers;
        sentNs = peers.clock().nowNs() - INTERVAL_NS;
    }

    static int bytes(Replica will) {
        return will == null ? 0 : OVERHEAD_BYTES + will.getState().size();
    }

    void onChanged(Replica changed) {
        String key = changed.getEpoch().getKey();
        Replica before = own.remove(key);
        bytes -= bytes(before);
        boolean isKept = !changed.getState().isEmpty() && bytes + bytes(changed) <= MAX_BYTES;
        if (isKept) {
            own.put(key, changed);
            bytes += bytes(changed);
        } else if (!changed.getState().isEmpty()) {
            uncopied++;
        }
        if (standby != null && (isKept || before != null)) {
            unsent.put(
                    key,
                    isKept
                            ? changed
                            : Replica.newBuilder().setEpoch(changed.getEpoch()).build());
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
            Replicas.Builder replicas =
                    Replicas.newBuilder().setOfNames(isOfNames).setFirst(true);
            peers.send(peer, Note.newBuilder().setReplicas(replicas));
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
            Replicas.Builder replicas =
                    Replicas.newBuilder().setOfNames(isOfNames).setFirst(true);
            peers.send(standby, Note.newBuilder().setReplicas(replicas));
            begin(null);
        }
        if (standby == null && !own.isEmpty()) {
            peers.standby(node -> peers.has(node, isOfNames ? Capability.NAMES : Capability.FLEET))
                    .ifPresent(this::begin);
        }
        long nowNs = peers.clock().nowNs();
        if (standby != null && (isFirst || !unsent.isEmpty()) && nowNs - sentNs >= INTERVAL_NS) {
            List<Replica> changes = new ArrayList<>();
            int room = NOTE_BYTES;
            for (Iterator<Replica> all = unsent.values().iterator(); all.hasNext() && room > 0; all.remove()) {
                Replica next = all.next();
                changes.add(next);
                room -= bytes(next);
            }
            Replicas.Builder replicas = Replicas.newBuilder()
                    .setOfNames(isOfNames)
                    .setFirst(isFirst)
                    .addAllChanges(changes);
            peers.send(standby, Note.newBuilder().setReplicas(replicas));
            isFirst = false;
            sentNs = nowNs;
        }
        return standby != null && (isFirst || !unsent.isEmpty());
    }

    long heldBytes() {
        return bytes;
    }
}
