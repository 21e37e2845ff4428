package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.codec.EnvelopeEncoder;
import io.nexusd.codec.PackedCodec;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.core.cluster.Transfer;
import io.nexusd.core.memory.Heap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Piece;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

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
    private final SequencedMap<String, Envelope> shared = new LinkedHashMap<>();

    private final ParcelMemory memory;

    private long clearedNs;

    Parcels(NotePeers peers, ParcelMemory memory) {
        this.memory = memory;
        this.peers = peers;
        clearedNs = peers.clock().nowNs();
    }

    /** Each piece is encoded when it is due. */
    static Iterator<Transfer.Piece> cut(Parcel parcel, long serial, boolean isLastResort, MeshClock clock) {
        List<List<Envelope>> parts = parcel.messages().isEmpty()
                ? List.of(List.of())
                : Parts.of(parcel.messages(), Envelope::memoryBytes, PIECE_BYTES - PIECE_OVERHEAD_BYTES);

        long storedBytes = parcel.isStored()
                ? PIECE_OVERHEAD_BYTES
                        + parcel.messages().stream()
                                .mapToLong(message -> Heap.ofArray(message.memoryBytes()) + QUEUED_BYTES)
                                .sum()
                : 0;
        Piece.Builder piece = Piece.newBuilder()
                .setSerial(serial)
                .setTitle(parcel.epoch())
                .setStoredBytes(storedBytes)
                .setLastResort(isLastResort);
        return parts.stream()
                .map(part -> next(piece, parcel, part, clock.nowNs()))
                .iterator();
    }

    /** Turns the previous piece of a parcel into the next one. */
    private static Transfer.Piece next(Piece.Builder piece, Parcel parcel, List<Envelope> part, long nowNs) {
        List<Packed> packed = part.stream().map(Parcels::pack).toList();
        piece.setOffset(piece.getOffset() + piece.getMessagesCount());
        piece.clearMessages().addAllMessages(PackedCodec.encode(packed, nowNs));
        if (piece.getOffset() + part.size() == parcel.messages().size()) {
            piece.setLast(true).setState(EnvelopeEncoder.toProto(parcel.state()));
            if (parcel.isStored()) {
                piece.setPassed(EnvelopeEncoder.toProto(parcel.passed()));
            } else {
                piece.setPassedUnstored(EnvelopeEncoder.toProto(parcel.passed()));
            }
        }
        int bytes = piece.getState().size()
                + part.stream().mapToInt(Envelope::memoryBytes).sum();
        return new Transfer.Piece(List.of(Note.newBuilder().setPiece(piece).build()), PIECE_OVERHEAD_BYTES + bytes);
    }

    /** A record needs a number above 0, which retained messages lack. */
    static Packed pack(Envelope message) {
        return Packed.of(message.numbered(message.number() + 1));
    }

    static Envelope unpack(Packed packed) {
        return packed.unpack().numbered(packed.number() - 1);
    }

    /** Takes a piece, and returns the parcel that it completes, which the caller confirms. A draining node takes none, and its sender learns why. */
    Optional<Parcel> onPiece(NodeId from, Piece piece) {
        if (piece.getOffset() == 0) {
            discard(from);
            incoming.put(from, new ArrayList<>());
        }
        List<Envelope> messages = incoming.get(from);
        if (messages == null
                || messages.size() != piece.getOffset()
                || !peers.isMember(from)
                || peers.isDraining(peers.self())) {
            discard(from);
            return Optional.empty();
        }
        for (Packed packed :
                PackedCodec.decode(piece.getMessagesList(), peers.clock().nowNs())) {
            messages.add(share(from, unpack(packed), piece.getStoredBytes() > 0));
            memory.add(messages.getLast());
        }
        if (!piece.getLast()) {
            peers.send(from, Note.newBuilder().setTaken(piece.getSerial()));
            return Optional.empty();
        }
        discard(from);
        Bytes state = Bytes.wrap(piece.getState().toByteArray());
        boolean isStored = !piece.getPassed().isEmpty();
        Bytes passed = Bytes.wrap((isStored ? piece.getPassed() : piece.getPassedUnstored()).toByteArray());
        return Optional.of(new Parcel(piece.getTitle(), state, messages, passed, isStored));
    }

    private Envelope share(NodeId from, Envelope message, boolean isStored) {
        String id = (peers.isRestricted(from) ? from.value() : "") + message.messageId() + "#" + message.topic();
        Envelope known = shared.get(id);
        if (known == null) {
            known = isStored ? EnvelopeEncoder.withHead(message) : message;
            shared.put(id, known);
            memory.add(known);
        }
        if (shared.size() > SHARED_MESSAGES) {
            memory.remove(shared.pollFirstEntry().getValue());
        }
        return known;
    }

    /** Forgets the pieces of the parcel that a member is sending. */
    void discard(NodeId peer) {
        Optional.ofNullable(incoming.remove(peer)).ifPresent(messages -> messages.forEach(memory::remove));
    }

    void trim() {
        if (peers.clock().nowNs() - clearedNs > NotePeers.PATIENCE_NS) {
            clearedNs = peers.clock().nowNs();
            shared.values().forEach(memory::remove);
            shared.clear();
        }
    }
}
