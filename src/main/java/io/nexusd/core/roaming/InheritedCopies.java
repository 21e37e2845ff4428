package io.nexusd.core.roaming;

import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Testaments;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What a standby keeps of the {@link SessionReplication} of other nodes, within a limit of bytes. Does no I/O. Not thread-safe. */
final class InheritedCopies {
    /** A node is the standby of about one other, and of two while a dead one is not removed yet. */
    private static final long MAX_BYTES = 2 * SessionReplication.MAX_BYTES;

    private final Map<NodeId, Map<String, Testament>> copies = new HashMap<>();
    private long bytes;
    private long uncopied;

    void apply(NodeId holder, Testaments note) {
        if (note.getFirst()) {
            take(holder);
        }
        Map<String, Testament> kept = copies.computeIfAbsent(holder, node -> new HashMap<>());
        for (Testament copy : note.getChangesList()) {
            remove(holder, copy.getTitle().getKey());
            if (!copy.getWill().isEmpty() && reserve(copy)) {
                kept.put(copy.getTitle().getKey(), copy);
            }
        }
    }

    /** The copies by holder and key, for reading. */
    Map<NodeId, Map<String, Testament>> byHolder() {
        return Collections.unmodifiableMap(copies);
    }

    /** Removes a copy of a known holder, if it exists. */
    void remove(NodeId holder, String key) {
        bytes -= SessionReplication.bytes(copies.get(holder).remove(key));
    }

    /** Removes and returns the copies of a node. */
    List<Testament> take(NodeId holder) {
        Map<String, Testament> kept = copies.remove(holder);
        List<Testament> taken = kept == null ? List.of() : List.copyOf(kept.values());
        taken.forEach(this::release);
        return taken;
    }

    /** Counts a copy against the limit, or as uncopied if there is no room. */
    boolean reserve(Testament copy) {
        if (bytes + SessionReplication.bytes(copy) > MAX_BYTES) {
            uncopied++;
            return false;
        }
        bytes += SessionReplication.bytes(copy);
        return true;
    }

    void release(Testament copy) {
        bytes -= SessionReplication.bytes(copy);
    }

    /** The number of copies since the start for which there was no room. */
    long uncopied() {
        return uncopied;
    }

    long heldBytes() {
        return bytes;
    }
}
