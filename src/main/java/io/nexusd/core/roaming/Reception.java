package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Piece;
import io.nexusd.proto.notes.Wire.Title;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Takes the sessions that other nodes send, and declines the stored ones for which there is no room. Does no I/O. Not thread-safe. */
final class Reception {
    /** The longest wait for a greeting, and for the parcel of a draining node. */
    private static final long WAIT_NS = 1_000_000_000L;

    private record Received(NodeId from, long serial, Parcel parcel, boolean skipsDisk, long atNs) {}

    private record Unconfirmed(NodeId from, long serial, long sinceNs) {}

    private final NotePeers peers;
    private final RoamingNode.Frontend frontend;
    private final Holdings holdings;
    private final RivalEpochs rivals;
    private final Parcels parcels;
    /** They wait until another copy has left this node, whose rows they would replace, or for a greeting. The windows of their senders bound them. */
    private final List<Received> waiting = new ArrayList<>();
    /** They wait for a keeper, as long as their senders wait. */
    private final List<Unconfirmed> unconfirmed = new ArrayList<>();

    Reception(NotePeers peers, RoamingNode.Frontend frontend, Holdings holdings, RivalEpochs rivals) {
        this.peers = peers;
        this.frontend = frontend;
        this.holdings = holdings;
        this.rivals = rivals;
        parcels = new Parcels(peers);
    }

    /** Takes a piece, given whether a client of this node waits for its session. */
    void onPiece(NodeId from, Piece piece, Predicate<String> isSought) {
        Title epoch = piece.getTitle();
        peers.clock().observe(epoch.getStamp());
        boolean skipsDisk = piece.getLastResort() && !frontend.canStore();
        if (piece.getStoredBytes() > 0 && !hasRoom(piece) && !isSought.test(epoch.getKey())) {
            parcels.discard(from);
            decline(from, piece.getSerial());
            return;
        }
        parcels.onPiece(from, piece)
                .map(parcel -> new Received(
                        from,
                        piece.getSerial(),
                        parcel,
                        skipsDisk,
                        peers.clock().nowNs()))
                .filter(received -> !adopt(received))
                .ifPresent(waiting::add);
    }

    private boolean hasRoom(Piece piece) {
        return (piece.getLastResort() || frontend.canStore())
                && frontend.hasRoom(
                        piece.getStoredBytes(), holdings.get(piece.getTitle().getKey()) != null);
    }

    private boolean adopt(Received received) {
        Title epoch = received.parcel().epoch();
        if (received.parcel().isStored() && (holdings.isLeaving(epoch.getKey()) || precedesGreeting(received))) {
            return false;
        }
        if (rivals.isOlder(received.from()) && !SessionEpochs.isName(epoch)) {
            // It does not say whether the session began with a clean start.
            rivals.onEnded(epoch);
        }
        holdings.adopt(received.parcel());
        if (received.skipsDisk()) {
            confirm(received.from(), received.serial());
            return true;
        }
        frontend.whenStored(() -> {
            // The sender deletes its rows on the confirmation, which must not leave the only copy at a lower rank.
            if (frontend.isKept()
                    || !received.parcel().isStored()
                    || peers.rank(received.from()) != Rank.SERVER_WITH_DISK) {
                confirm(received.from(), received.serial());
            } else {
                unconfirmed.add(new Unconfirmed(
                        received.from(), received.serial(), peers.clock().nowNs()));
            }
        });
        return true;
    }

    /** The messages of a second copy would overtake those in the log of its sender, which is out of reach until that has greeted this node. */
    private boolean precedesGreeting(Received received) {
        return holdings.get(received.parcel().epoch().getKey()) != null
                && !peers.isReachable(received.from())
                && peers.clock().nowNs() - received.atNs() < WAIT_NS;
    }

    private void confirm(NodeId sender, long serial) {
        peers.send(sender, Note.newBuilder().setTaken(serial));
    }

    void onDown(NodeId peer) {
        parcels.discard(peer);
    }

    void advance() {
        parcels.trim();
        if (frontend.isKept()) {
            unconfirmed.forEach(one -> confirm(one.from(), one.serial()));
            unconfirmed.clear();
        }
        unconfirmed.removeIf(one -> peers.clock().nowNs() - one.sinceNs() > NotePeers.PATIENCE_NS);
        waiting.removeIf(received -> peers.isDraining(peers.self()) || adopt(received) || declineIfOverdue(received));
    }

    /** The other copy may be on its way to a silent node, and a drain needs its time for another heir. */
    private boolean declineIfOverdue(Received received) {
        boolean isOverdue = peers.isDraining(received.from()) && peers.clock().nowNs() - received.atNs() >= WAIT_NS;
        if (isOverdue) {
            decline(received.from(), received.serial());
        }
        return isOverdue;
    }

    private void decline(NodeId sender, long serial) {
        peers.send(sender, Note.newBuilder().setSessionDeclined(serial));
    }
}
