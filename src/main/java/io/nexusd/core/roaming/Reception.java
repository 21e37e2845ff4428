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
    /** The longest wait for a greeting, for the parcel of a draining node, and for the replica of a name. */
    private static final long WAIT_NS = 1_000_000_000L;

    private record Received(NodeId from, long serial, Parcel parcel, boolean skipsDisk, long atNs) {}

    private record Unconfirmed(Received received, long sinceNs) {}

    private final NotePeers peers;
    private final RoamingNode.Frontend frontend;
    private final Holdings holdings;
    private final SessionReplication nameCopies;
    private final ParcelMemory memory = new ParcelMemory();
    private final Parcels parcels;
    /** They wait until another copy has left this node, whose rows they would replace, or for a greeting. The windows of their senders bound them. */
    private final List<Received> waiting = new ArrayList<>();
    /** They wait for a keeper or a standby, as long as their senders wait. */
    private final List<Unconfirmed> unconfirmed = new ArrayList<>();

    Reception(NotePeers peers, RoamingNode.Frontend frontend, Holdings holdings, SessionReplication nameCopies) {
        this.peers = peers;
        this.frontend = frontend;
        this.holdings = holdings;
        this.nameCopies = nameCopies;
        parcels = new Parcels(peers, memory);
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
                .ifPresent(received -> {
                    waiting.add(received);
                    memory.add(received.parcel());
                });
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
        holdings.adopt(received.parcel());
        Runnable confirm = () -> {
            if (!confirmIfSafe(received)) {
                unconfirmed.add(new Unconfirmed(received, peers.clock().nowNs()));
            }
        };
        if (received.skipsDisk()) {
            confirm.run();
        } else {
            frontend.whenStored(confirm);
        }
        return true;
    }

    /** The sender deletes its rows and its replica on the confirmation. Returns whether that was sent. */
    private boolean confirmIfSafe(Received received) {
        if (awaitsKeeper(received) || awaitsStandby(received)) {
            return false;
        }
        peers.send(received.from(), Note.newBuilder().setTaken(received.serial()));
        return true;
    }

    private boolean awaitsKeeper(Received received) {
        return received.parcel().isStored()
                && !received.skipsDisk()
                && peers.rank(received.from()) == Rank.SERVER_WITH_DISK
                && !frontend.isKept();
    }

    /** A draining node passes the name on, and its sender would do the same without a confirmation. */
    private boolean awaitsStandby(Received received) {
        Title epoch = received.parcel().epoch();
        return SessionEpochs.isName(epoch)
                && (holdings.get(epoch.getKey()) != null || holdings.isLeaving(epoch.getKey()))
                && !peers.isDraining(peers.self())
                && peers.clock().nowNs() - received.atNs() < WAIT_NS
                && nameCopies.lacksReplica(epoch.getKey());
    }

    /** The messages of a second copy would overtake those in the log of its sender, which is out of reach until that has greeted this node. */
    private boolean precedesGreeting(Received received) {
        return holdings.get(received.parcel().epoch().getKey()) != null
                && !peers.isReachable(received.from())
                && peers.clock().nowNs() - received.atNs() < WAIT_NS;
    }

    long parcelBytes() {
        return memory.bytes();
    }

    void onDown(NodeId peer) {
        parcels.discard(peer);
    }

    /** Returns whether a confirmation waits. */
    boolean advance() {
        parcels.trim();
        unconfirmed.removeIf(
                one -> confirmIfSafe(one.received()) || peers.clock().nowNs() - one.sinceNs() > NotePeers.PATIENCE_NS);
        waiting.removeIf(received -> {
            boolean isOver = peers.isDraining(peers.self()) || adopt(received) || declineIfOverdue(received);
            if (isOver) {
                memory.remove(received.parcel());
            }
            return isOver;
        });
        return !unconfirmed.isEmpty();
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
