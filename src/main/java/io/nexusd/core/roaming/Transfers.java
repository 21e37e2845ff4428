package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.RoamingNote.Parcel;
import io.nexusd.model.note.RoamingNote.Piece;
import io.nexusd.model.note.RoamingNote.Taken;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sends parcels in pieces and puts them together. The sender keeps a parcel until its last piece is confirmed. Does no I/O. Not thread-safe. */
final class Transfers {
    private static final int PIECE_BYTES = 256 * 1024;
    private static final int WINDOW_BYTES = 4 * PIECE_BYTES;
    /** What a piece counts for besides its content, which bounds the number of small ones in flight. */
    private static final int PIECE_OVERHEAD_BYTES = 2048;

    private static final int SHARED_MESSAGES = 20_000;

    /** Learns how transfers end. */
    interface Listener {
        void onDelivered(Parcel parcel, NodeId to);

        /** The receiver has left, drains or does not answer. */
        void onFailed(Parcel parcel);
    }

    private record Sent(long serial, int bytes, boolean isLast) {}

    /** The parcels for one node. */
    private static final class Outgoing {
        private final Deque<Parcel> unsent = new ArrayDeque<>();
        private final Deque<Parcel> unconfirmed = new ArrayDeque<>();
        private final Deque<Sent> pieces = new ArrayDeque<>();
        /** The number of messages of the first unsent parcel that were sent. */
        private int offset;

        private long bytes;
        private long progressNs;

        void rewind() {
            while (!unconfirmed.isEmpty()) {
                unsent.addFirst(unconfirmed.removeLast());
            }
            pieces.clear();
            offset = 0;
            bytes = 0;
        }
    }

    private final NotePeers peers;
    private final Listener listener;
    private final Map<NodeId, Outgoing> outgoing = new LinkedHashMap<>();
    private final Map<NodeId, List<Envelope>> incoming = new HashMap<>();
    /** Sessions that have shared a message on the sender share it here too. It is cleared regularly, because it does not limit their size. */
    private final Map<String, Envelope> shared = new BoundedMap<>(SHARED_MESSAGES);

    private long lastSerial;
    private long clearedNs;

    Transfers(NotePeers peers, Listener listener) {
        this.peers = peers;
        this.listener = listener;
        clearedNs = peers.clock().nowNs();
    }

    void send(NodeId to, Parcel parcel) {
        Outgoing queue = outgoing.computeIfAbsent(to, node -> new Outgoing());
        if (queue.unsent.isEmpty() && queue.pieces.isEmpty()) {
            queue.progressNs = peers.clock().nowNs();
        }
        queue.unsent.add(parcel);
    }

    void onTaken(NodeId from, Taken taken) {
        Outgoing queue = outgoing.get(from);
        if (queue != null && !queue.pieces.isEmpty() && queue.pieces.peek().serial() == taken.serial()) {
            Sent piece = queue.pieces.remove();
            queue.bytes -= piece.bytes();
            queue.progressNs = peers.clock().nowNs();
            if (piece.isLast()) {
                listener.onDelivered(queue.unconfirmed.remove(), from);
            }
        }
    }

    /** Takes a piece, and returns the parcel that it completes. A draining node takes none, and its sender learns why. */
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
            messages.add(shared.computeIfAbsent(message.messageId(), id -> message));
        }
        peers.send(from, new Taken(piece.serial()));
        if (!piece.isLast()) {
            incoming.put(from, messages);
            return Optional.empty();
        }
        return Optional.of(new Parcel(content.title(), content.state(), messages));
    }

    /** Notes to or from a member may have been lost. */
    void onReset(NodeId peer) {
        Optional.ofNullable(outgoing.get(peer)).ifPresent(Outgoing::rewind);
    }

    void onDown(NodeId peer) {
        incoming.remove(peer);
    }

    /** Sends what the windows allow; returns whether parcels remain. */
    boolean advance() {
        long nowNs = peers.clock().nowNs();
        List<Parcel> failed = new ArrayList<>();
        outgoing.entrySet().removeIf(entry -> {
            NodeId to = entry.getKey();
            Outgoing queue = entry.getValue();
            if (!peers.isMember(to) || peers.isDraining(to) || nowNs - queue.progressNs > NotePeers.PATIENCE_NS) {
                queue.rewind();
                failed.addAll(queue.unsent);
                return true;
            }
            while (!queue.unsent.isEmpty() && queue.bytes < WINDOW_BYTES) {
                sendPiece(to, queue);
            }
            return queue.pieces.isEmpty();
        });
        failed.forEach(listener::onFailed);
        if (nowNs - clearedNs > NotePeers.PATIENCE_NS) {
            clearedNs = nowNs;
            shared.clear();
        }
        return !outgoing.isEmpty();
    }

    private void sendPiece(NodeId to, Outgoing queue) {
        Parcel parcel = queue.unsent.element();
        List<Envelope> messages = parcel.messages();
        int end = queue.offset;
        int bytes = PIECE_OVERHEAD_BYTES;
        while (end < messages.size()
                && (end == queue.offset || bytes + messages.get(end).memoryBytes() <= PIECE_BYTES)) {
            bytes += messages.get(end++).memoryBytes();
        }
        boolean isLast = end == messages.size();
        Bytes state = isLast ? parcel.state() : Bytes.EMPTY;
        Parcel content = new Parcel(parcel.title(), state, messages.subList(queue.offset, end));
        peers.send(to, new Piece(++lastSerial, queue.offset, isLast, content));
        queue.pieces.add(new Sent(lastSerial, bytes + state.size(), isLast));
        queue.bytes += bytes + state.size();
        queue.offset = isLast ? 0 : end;
        if (isLast) {
            queue.unconfirmed.add(queue.unsent.remove());
        }
    }
}
