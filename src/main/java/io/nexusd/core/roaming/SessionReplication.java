package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Standby;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Testaments;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** Keeps a {@link Standby} informed of the wills of this node's clients, or of its names. Does no I/O. Not thread-safe. */
final class SessionReplication implements Standby.Source {
    /** Some 30,000 copies of the usual size. Further ones have no copy. */
    static final long MAX_BYTES = 16L * 1024 * 1024;

    private static final int OVERHEAD_BYTES = 350;
    /** The changes of this time share a note. That also paces a standby which acknowledges nothing. */
    private static final long INTERVAL_NS = 20_000_000L;

    private final NotePeers peers;
    private final boolean isOfNames;
    private final Map<String, Testament> own = new HashMap<>();
    private final Map<String, Testament> unsent = new LinkedHashMap<>();
    private final Standby standby;

    /** The entries of the snapshot that are not sent yet. They are the first unsent ones. */
    private int snapshotLeft;

    private long bytes;
    private long sentNs;
    private long uncopied;
    private boolean isSuspended;

    SessionReplication(NotePeers peers, boolean isOfNames) {
        this.isOfNames = isOfNames;
        this.peers = peers;
        standby = new Standby(peers, this);
        sentNs = peers.clock().nowNs() - INTERVAL_NS;
    }

    static int bytes(Testament will) {
        return will == null ? 0 : OVERHEAD_BYTES + will.getWill().size();
    }

    void onChanged(Testament changed) {
        String key = changed.getTitle().getKey();
        Testament before = own.remove(key);
        bytes -= bytes(before);
        boolean isKept = !changed.getWill().isEmpty() && bytes + bytes(changed) <= MAX_BYTES;
        if (isKept) {
            own.put(key, changed);
            bytes += bytes(changed);
        } else if (!changed.getWill().isEmpty()) {
            uncopied++;
        }
        if (standby.exists() && (isKept || before != null)) {
            unsent.put(
                    key,
                    isKept
                            ? changed
                            : Testament.newBuilder()
                                    .setTitle(changed.getTitle())
                                    .build());
        }
    }

    /** The number of copies since the start for which there was no room. */
    long uncopied() {
        return uncopied;
    }

    /** Whether a standby could have a replica under this key, and has not acknowledged one. */
    boolean lacksReplica(String key) {
        if (!standby.exists()) {
            return !isSuspended && standby.hasCandidate();
        }
        return !own.containsKey(key) || unsent.containsKey(key) || standby.isBehind();
    }

    /** Withdraws the replicas while a keeper stores the whole sessions. */
    void setSuspended(boolean suspended) {
        isSuspended = suspended;
    }

    Standby standby() {
        return standby;
    }

    /** Sends what is due; returns whether more remains. */
    boolean advance() {
        standby.choose(node -> isSuspended || isLost(node), !isSuspended && !own.isEmpty());
        if (!standby.exists() || peers.isDraining(peers.self())) {
            // A replica that nobody withdraws would publish the will of a client that has left, or revive a name.
            standby.releaseFormer();
        }
        standby.flush();
        return !unsent.isEmpty();
    }

    /** A standby that is out of reach gets its notes later, which is better than having none. */
    private boolean isLost(NodeId node) {
        return !peers.isMember(node) || peers.isDraining(node) || (!peers.isReachable(node) && standby.hasCandidate());
    }

    @Override
    public void restart() {
        unsent.clear();
        if (standby.exists()) {
            unsent.putAll(own);
        }
        snapshotLeft = unsent.size();
    }

    @Override
    public boolean hasUnsent() {
        return !unsent.isEmpty() && peers.clock().nowNs() - sentNs >= INTERVAL_NS;
    }

    @Override
    public Standby.Sent send(NodeId to, long serial, boolean isFirst) {
        Testaments.Builder note = Testaments.newBuilder().setOfNames(isOfNames).setFirst(isFirst);
        int room = Standby.NOTE_BYTES;
        for (Iterator<Testament> all = unsent.values().iterator(); all.hasNext() && room > 0; all.remove()) {
            Testament next = all.next();
            note.addChanges(next);
            room -= bytes(next);
        }
        peers.send(to, Note.newBuilder().setTestaments(note.setSerial(serial)));
        sentNs = peers.clock().nowNs();
        snapshotLeft = Math.max(0, snapshotLeft - note.getChangesCount());
        return new Standby.Sent(0, snapshotLeft == 0);
    }

    @Override
    public Note releaseNote() {
        Testaments.Builder none = Testaments.newBuilder().setOfNames(isOfNames).setFirst(true);
        return Note.newBuilder().setTestaments(none).build();
    }

    long heldBytes() {
        return bytes;
    }
}
