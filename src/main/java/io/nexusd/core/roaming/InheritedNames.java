package io.nexusd.core.roaming;

import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Spare;
import io.nexusd.model.note.RoamingNote.Testament;
import io.nexusd.model.note.RoamingNote.Testaments;
import io.nexusd.model.note.RoamingNote.Title;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The copies of other nodes' named subscriptions. A copy has filters and a position but no messages, so the node that continues it reads
 * these from the origin logs. Does no I/O. Not thread-safe.
 */
final class InheritedNames {
    /** A node is the standby of about one other, and of two while a dead one is not removed yet. */
    private static final long MAX_BYTES = 2 * TestamentCopies.MAX_BYTES;

    private final Map<NodeId, Map<String, Testament>> copies = new HashMap<>();
    private long bytes;
    private long uncopied;

    /** The session that continues a copy. Its title is just earlier than that of the original, which prevails if its node returns. */
    static Parcel parcel(Testament copy) {
        Title title = copy.title();
        return new Parcel(new Title(title.key(), title.owner(), title.stamp() - 1), copy.will(), List.of());
    }

    void onCopies(NodeId holder, Testaments note) {
        if (note.isFirst()) {
            take(holder);
        }
        Map<String, Testament> kept = copies.computeIfAbsent(holder, node -> new HashMap<>());
        for (Testament copy : note.changes()) {
            bytes -= TestamentCopies.bytes(kept.remove(copy.title().key()));
            if (bytes + TestamentCopies.bytes(copy) > MAX_BYTES) {
                uncopied++;
            } else if (!copy.will().isEmpty()) {
                kept.put(copy.title().key(), copy);
                bytes += TestamentCopies.bytes(copy);
            }
        }
    }

    /** The latest copy under a key. */
    Optional<Spare> find(String key) {
        return copies.entrySet().stream()
                .filter(ofHolder -> ofHolder.getValue().containsKey(key))
                .map(ofHolder ->
                        new Spare(ofHolder.getKey(), ofHolder.getValue().get(key)))
                .max(Comparator.comparingLong(spare -> spare.copy().title().stamp()));
    }

    /** Forgets the copies that are earlier than a title which a node holds. */
    void onHeld(Title title) {
        for (Map<String, Testament> kept : copies.values()) {
            Testament copy = kept.get(title.key());
            if (copy != null && copy.title().stamp() < title.stamp()) {
                bytes -= TestamentCopies.bytes(kept.remove(title.key()));
            }
        }
    }

    Set<NodeId> holders() {
        return Set.copyOf(copies.keySet());
    }

    /** Removes the copies of a node, and returns the sessions that continue them. */
    List<Parcel> take(NodeId holder) {
        Map<String, Testament> kept = copies.remove(holder);
        List<Testament> taken = kept == null ? List.of() : List.copyOf(kept.values());
        taken.forEach(copy -> bytes -= TestamentCopies.bytes(copy));
        return taken.stream().map(InheritedNames::parcel).toList();
    }

    /** The number of copies since the start for which there was no room. */
    long uncopied() {
        return uncopied;
    }

    long heldBytes() {
        return bytes;
    }
}
