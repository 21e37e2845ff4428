package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.codec.NameStates;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.nexusd.model.NodeId;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.mqtt.Stored;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Testaments;
import io.nexusd.proto.notes.Wire.Title;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The copies of other nodes' named subscriptions. A copy has filters and a position but no messages, so the node that continues it reads
 * these from the origin logs. Does no I/O. Not thread-safe.
 */
final class InheritedNames {
    /** The copy of a name, with which it continues if its holder does not answer. */
    record Spare(NodeId holder, Testament copy) {}

    private final InheritedCopies copies = new InheritedCopies();

    /** The session that continues a copy. Its epoch is just earlier than that of the original, which prevails if its node returns. */
    static Parcel parcel(Testament copy) {
        Title epoch = copy.getTitle();
        return new Parcel(
                SessionEpochs.of(epoch.getKey(), epoch.getOwner(), epoch.getStamp() - 1),
                Bytes.wrap(copy.getWill().toByteArray()),
                List.of());
    }

    /** The copy of a name whose messages stay on the disk of a node. It begins after them, and has a gap until that node returns. */
    static Testament afterStored(Parcel stored, NodeId holder) {
        Stored.Name.Builder name = NameStates.parse(stored.state()).toBuilder();
        name.clearRetained().clearDropped().clearGaps();
        List<Envelope> messages = stored.messages();
        if (!messages.isEmpty()) {
            name.addGapsBuilder()
                    .setReason(Loss.NODE_LOST.name())
                    .setOrigin(holder.value())
                    .setFromMs(messages.get(0).timestampMs())
                    .setUntilMs(messages.get(messages.size() - 1).timestampMs());
        }
        return Testament.newBuilder()
                .setTitle(stored.epoch())
                .setWill(name.build().toByteString())
                .build();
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
                .max(Comparator.comparingLong(spare -> spare.copy().getTitle().getStamp()));
    }

    /** Forgets the copies that are earlier than an epoch which this node holds, or which has ended. */
    void onHeld(Title epoch) {
        forget(epoch, holder -> true);
    }

    /** The same for an epoch of a member. Its own copy stays, since the next one may never come. */
    void onHeld(NodeId member, Title epoch) {
        forget(epoch, holder -> !holder.equals(member));
    }

    private void forget(Title epoch, Predicate<NodeId> isOutdated) {
        copies.byHolder().forEach((holder, kept) -> {
            Testament copy = kept.get(epoch.getKey());
            if (copy != null
                    && isOutdated.test(holder)
                    && copy.getTitle().getOwner().equals(epoch.getOwner())
                    && copy.getTitle().getStamp() < epoch.getStamp()) {
                copies.remove(holder, epoch.getKey());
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
