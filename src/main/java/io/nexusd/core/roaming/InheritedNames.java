package io.nexusd.core.roaming;

import io.nexusd.codec.NameState;
import io.nexusd.model.Loss;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Spare;
import io.nexusd.model.note.RoamingNote.Testament;
import io.nexusd.model.note.RoamingNote.Testaments;
import io.nexusd.model.note.RoamingNote.Title;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The copies of other nodes' named subscriptions. A copy has filters and a position but no messages, so the node that continues it reads
 * these from the origin logs. Does no I/O. Not thread-safe.
 */
final class InheritedNames {
    private final InheritedCopies copies = new InheritedCopies();

    /** The session that continues a copy. Its title is just earlier than that of the original, which prevails if its node returns. */
    static Parcel parcel(Testament copy) {
        Title title = copy.title();
        return new Parcel(new Title(title.key(), title.owner(), title.stamp() - 1), copy.will(), List.of());
    }

    /** The copy of a name whose messages stay on the disk of a node. It begins after them, and has a gap until that node returns. */
    static Testament afterStored(Parcel stored, NodeId holder) {
        NameState name = NameState.decode(stored.state());
        List<NameState.Gap> gaps = stored.messages().isEmpty()
                ? List.of()
                : List.of(new NameState.Gap(
                        Loss.NODE_LOST,
                        holder.value(),
                        stored.messages().get(0).timestampMs(),
                        stored.messages().get(stored.messages().size() - 1).timestampMs()));
        return new Testament(
                stored.title(),
                new NameState(
                                name.name(),
                                name.caller(),
                                name.filters(),
                                name.maxQueued(),
                                name.backpressure(),
                                name.awayMs(),
                                name.position(),
                                List.of(),
                                0,
                                gaps,
                                name.written())
                        .encode(),
                0);
    }

    void onCopies(NodeId holder, Testaments note) {
        copies.apply(holder, note);
    }

    /** The latest copy under a key. */
    Optional<Spare> find(String key) {
        return copies.byHolder().entrySet().stream()
                .filter(ofHolder -> ofHolder.getValue().containsKey(key))
                .map(ofHolder ->
                        new Spare(ofHolder.getKey(), ofHolder.getValue().get(key)))
                .max(Comparator.comparingLong(spare -> spare.copy().title().stamp()));
    }

    /** Forgets the copies that are earlier than a title which a node holds. */
    void onHeld(Title title) {
        copies.byHolder().forEach((holder, kept) -> {
            Testament copy = kept.get(title.key());
            if (copy != null && copy.title().stamp() < title.stamp()) {
                copies.remove(holder, title.key());
            }
        });
    }

    Set<NodeId> holders() {
        return Set.copyOf(copies.byHolder().keySet());
    }

    /** Removes the copies of a node, and returns the sessions that continue them. */
    List<Parcel> take(NodeId holder) {
        return copies.take(holder).stream().map(InheritedNames::parcel).toList();
    }

    /** The number of copies since the start for which there was no room. */
    long uncopied() {
        return copies.uncopied();
    }

    long heldBytes() {
        return copies.heldBytes();
    }
}
