package io.nexusd.core.roaming;

import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.cluster.Transfer;
import io.nexusd.core.memory.Heap;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Piece;
import io.nexusd.model.note.RoamingNote.Taken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Cuts the parcel of a session into pieces, and puts those of other nodes together. Does no I/O. Not thread-safe. */
final class Parcels {

    private static final int PIECE_BYTES = 256 * 1024;

    /** What a piece counts for besides its content, which bounds the number of small ones in flight. */
    private static final int PIECE_OVERHEAD_BYTES = 2048;

    private static final int SHARED_MESSAGES = 20_000;
    /** What a queue adds to a message. */
    private static final int QUEUED_BYTES = 128;

    private final NotePeers peers;
    private final Map<NodeId, List<Envelope>> incoming = new HashMap<>();

    /** Sessions that have shared a message on the sender share it here too. It is cleared regularly, because it does not limit their size. */
    private final Map<String, Envelope> shared = new BoundedMap<>(SHARED_MESSAGES);

    private long clearedNs;

    Parcels(NotePeers peers) {
        this.peers = peers;
        clearedNs = peers.clock().nowNs();
    }

    static List<Transfer.Piece> cut(Parcel parcel, long serial) {
        List<List<Envelope>> parts = parcel.messages().isEmpty()
                ? List.of(List.of())
                : Parts.of(parcel.messages(), Envelope::memoryBytes, PIECE_BYTES - PIECE_OVERHEAD_BYTES);
        List<Transfer.Piece> pieces = new ArrayList<>();
        int offset = 0;
        long storedBytes = parcel.isStored()
                ? PIECE_OVERHEAD_BYTES
                        + parcel.messages().stream()
                                .mapToLong(message -> Heap.ofArray(message.memoryBytes()) + QUEUED_BYTES)
                                .sum()
                : 0;
        for (List<Envelope> part : parts) {
            boolean isLast = pieces.size() == parts.size() - 1;
            Bytes state = isLast ? parcel.state() : Bytes.EMPTY;
            pieces.add(new Transfer.Piece(
                    List.of(new Piece(
                            serial,
                            offset,
                            isLast,
                            new Parcel(parcel.title(), state, part, isLast ? parcel.passed() : Bytes.EMPTY),
                            storedBytes)),
                    PIECE_OVERHEAD_BYTES
                            + state.size()
                            + part.stream().mapToInt(Envelope::memoryBytes).sum()));
            offset += part.size();
        }
        return pieces;
    }

    /** Takes a piece, and returns the parcel that it completes, which the caller confirms. A draining node takes none, and its sender learns why. */
    Optional<Parcel> onPiece(NodeId from, Piece piece) {
        List<Envelope> messages = piece.offset() == 0 ? new ArrayList<>() : incoming.get(from);
        incoming.remove(from);
        if (messages == null
                || messages.size() != piece.offset()
                || !peers.isMember(from)
                || peers.isDraining(peers.self())) {
            return Optional.empty();
        }
        Parcel content = piece.content();
        for (Envelope message : content.messages()) {
            messages.add(shared.computeIfAbsent(
                    message.messageId(), id -> piece.storedBytes() > 0 ? EnvelopeEncoder.withHead(message) : message));
        }
        if (!piece.isLast()) {
            peers.send(from, new Taken(piece.serial()));
            incoming.put(from, messages);
            return Optional.empty();
        }
        return Optional.of(new Parcel(content.title(), content.state(), messages, content.passed()));
    }

    /** Forgets the pieces of the parcel that a member is sending. */
    void discard(NodeId peer) {
        incoming.remove(peer);
    }

    void trim() {
        if (peers.clock().nowNs() - clearedNs > NotePeers.PATIENCE_NS) {
            clearedNs = peers.clock().nowNs();
            shared.clear();
        }
    }
}
