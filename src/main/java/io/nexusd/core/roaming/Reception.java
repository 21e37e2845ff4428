package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Piece;
import io.nexusd.model.note.RoamingNote.Title;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Takes the sessions that other nodes send, and declines the stored ones for which there is no room. Does no I/O. Not thread-safe. */
final class Reception {
    private record Received(NodeId from, long serial, Parcel parcel) {}

    private final NotePeers peers;
    private final RoamingNode.Frontend frontend;
    private final Holdings holdings;
    private final RivalTitles rivals;
    private final Parcels parcels;
    /** They wait until another copy has left this node, whose rows they would replace. The windows of their senders bound them. */
    private final List<Received> waiting = new ArrayList<>();

    Reception(NotePeers peers, RoamingNode.Frontend frontend, Holdings holdings, RivalTitles rivals) {
        this.peers = peers;
        this.frontend = frontend;
        this.holdings = holdings;
        this.rivals = rivals;
        parcels = new Parcels(peers);
    }

    /** Takes a piece, given whether a client of this node waits for its session. */
    void onPiece(NodeId from, Piece piece, BooleanSupplier isSought) {
        Title title = piece.content().title();
        peers.clock().observe(title.stamp());
        if (piece.storedBytes() > 0
                && !frontend.hasRoom(piece.storedBytes(), holdings.get(title.key()) != null)
                && !isSought.getAsBoolean()) {
            parcels.discard(from);
            peers.send(from, new RoamingNote.Declined(piece.serial()));
            return;
        }
        parcels.onPiece(from, piece)
                .map(parcel -> new Received(from, piece.serial(), parcel))
                .filter(received -> !adopt(received))
                .ifPresent(waiting::add);
    }

    private boolean adopt(Received received) {
        Title title = received.parcel().title();
        if (received.parcel().isStored() && holdings.isLeaving(title.key())) {
            return false;
        }
        if (rivals.isOlder(received.from()) && !title.isName()) {
            // It does not say whether the session began with a clean start.
            rivals.onEnded(title);
        }
        holdings.adopt(received.parcel());
        frontend.whenStored(() -> peers.send(received.from(), new RoamingNote.Taken(received.serial())));
        return true;
    }

    void onDown(NodeId peer) {
        parcels.discard(peer);
    }

    void advance() {
        parcels.trim();
        waiting.removeIf(received -> peers.isDraining(peers.self()) || adopt(received));
    }
}
