package io.nexusd.core.cluster;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Moves parcels to other members: logs or sessions. It divides them so that the receivers end with the same load, and keeps each
 * until its receiver has confirmed every piece. A parcel that is declined, or whose receiver is lost, goes back to its owner, who offers it
 * again for as long as it has time. Does no I/O. Not thread-safe.
 *
 * @param <P> a parcel
 */
public final class Transfer<P> {

    /** The unconfirmed bytes for each receiver. */
    private static final int WINDOW_BYTES = 1024 * 1024;

    /** Distant receivers that have confirmed a piece share this instead, if they are few. */
    private static final int DISTANT_WINDOW_BYTES = 4 * 1024 * 1024;

    /** Each receiver that is no neighbour needs a link. */
    private static final int SPARSE_RECEIVERS = 8;

    /** A receiver that confirms nothing for this time no longer holds up the others. */
    private static final long STALLED_NS = 1_000_000_000L;

    /** The time until a member that has declined or failed is tried again. */
    private static final long RETRY_NS = 250_000_000L;

    private static final int MAX_REMEMBERED = 1024;

    /** Notes that the receiver answers with one confirmation, and their size. */
    public record Piece(List<Note> notes, int bytes) {}

    /** What differs between the kinds of parcels. No method may call back into the transfer. */
    public interface Cargo<P> {
        /** Whether a member understands such parcels. */
        boolean suits(NodeId member);

        /** Whether the parcels are on a disk, so that they do not move to a lower rank. */
        default boolean isStored() {
            return false;
        }

        /** Whether to stop waiting for a receiver that has confirmed nothing for this time. */
        boolean isLost(NodeId receiver, long silentNs);

        /** At least one piece. Their confirmations carry {@code id}, which differs for each attempt. */
        Iterator<Piece> pieces(P parcel, NodeId receiver, long id);

        void onPlaced(P parcel, NodeId receiver);

        void onReturned(P parcel);
    }

    /** One attempt to move a parcel. */
    private static final class Shipment<P> {
        private final P parcel;
        private final Iterator<Piece> unsent;
        private final Deque<Integer> unconfirmedBytes = new ArrayDeque<>();

        Shipment(P parcel, Iterator<Piece> unsent) {
            this.parcel = parcel;
            this.unsent = unsent;
        }
    }

    /** The parcels for one receiver. */
    private static final class Lane<P> {
        private final Deque<P> waiting = new ArrayDeque<>();
        private final Map<Long, Shipment<P>> shipments = new LinkedHashMap<>();

        /** The last shipment while it has unsent pieces, otherwise null. */
        private Shipment<P> sending;

        private long unconfirmedBytes;
        private long progressNs;
        private boolean isDistant;

        boolean hasUnsent() {
            return sending != null || !waiting.isEmpty();
        }

        void rewind() {
            List<Shipment<P>> sent = new ArrayList<>(shipments.values());
            Collections.reverse(sent);
            sent.forEach(shipment -> waiting.addFirst(shipment.parcel));
            shipments.clear();
            sending = null;
            unconfirmedBytes = 0;
        }
    }

    private final NotePeers peers;
    private final Cargo<P> cargo;
    private final Map<NodeId, Lane<P>> lanes = new LinkedHashMap<>();

    /** What each receiver has confirmed. */
    private final Map<NodeId, Long> loads = new BoundedMap<>(MAX_REMEMBERED);

    private final Map<NodeId, Long> failedNs = new BoundedMap<>(MAX_REMEMBERED);

    /** Above the serials of other notes. */
    private long lastId = 1L << 40;

    /** When a receiver was last lost. */
    private long lostNs;

    public Transfer(NotePeers peers, Cargo<P> cargo) {
        lostNs = peers.clock().nowNs() - 2 * STALLED_NS;
        this.peers = peers;
        this.cargo = cargo;
    }

    /** Queues a parcel for a given member. */
    public void send(NodeId receiver, P parcel) {
        lane(receiver).waiting.add(parcel);
    }

    /** Sends parcels to members that can take them now, until {@code parcels} returns null or the windows are full. */
    public void place(Supplier<P> parcels) {
        place(cargo::suits, parcels);
    }

    /** As {@link #place(Supplier)}, for parcels that only some of the members understand. */
    public void place(Predicate<NodeId> suits, Supplier<P> parcels) {

        long nowNs = peers.clock().nowNs();
        List<NodeId> candidates = peers.placement().heirs(suits, cargo.isStored()).stream()
                .filter(member -> nowNs - failedNs.getOrDefault(member, nowNs - RETRY_NS) >= RETRY_NS
                        && !(lanes.containsKey(member) && nowNs - lanes.get(member).progressNs > STALLED_NS))
                .toList();
        List<NodeId> receivers = preferProven(candidates, nowNs).stream()
                .limit(peers.isSparse() ? SPARSE_RECEIVERS : Long.MAX_VALUE)
                .toList();
        while (!receivers.isEmpty()) {
            NodeId receiver = Collections.min(receivers, Comparator.comparingLong(this::load));
            Lane<P> lane = lanes.get(receiver);
            P parcel = lane == null || (!lane.hasUnsent() && hasRoom(lane)) ? parcels.get() : null;
            if (parcel == null) {
                return;
            }
            send(receiver, parcel);
            pump(receiver, lanes.get(receiver));
        }
    }

    /** Behind a cut most members are silent, and a drain has no time to await several of them in turn. */
    private List<NodeId> preferProven(List<NodeId> members, long nowNs) {
        if (nowNs - lostNs > STALLED_NS) {
            return members;
        }
        List<NodeId> proven = members.stream().filter(peers::isProven).toList();
        if (!proven.isEmpty()) {
            return proven;
        }
        List<NodeId> watched = members.stream().filter(peers::isWatched).toList();
        return watched.isEmpty() ? members : watched;
    }

    private long load(NodeId member) {
        return loads.getOrDefault(member, 0L) + (lanes.containsKey(member) ? lanes.get(member).unconfirmedBytes : 0);
    }

    private Lane<P> lane(NodeId receiver) {
        return lanes.computeIfAbsent(receiver, unknown -> {
            Lane<P> lane = new Lane<>();
            lane.progressNs = peers.clock().nowNs();
            return lane;
        });
    }

    private boolean hasRoom(Lane<P> lane) {
        return lane.unconfirmedBytes < Math.max(WINDOW_BYTES, lane.isDistant ? DISTANT_WINDOW_BYTES / lanes.size() : 0);
    }

    private void pump(NodeId receiver, Lane<P> lane) {
        while (lane.hasUnsent() && hasRoom(lane)) {
            if (lane.sending == null) {
                P parcel = lane.waiting.remove();
                lane.sending = new Shipment<>(parcel, cargo.pieces(parcel, receiver, ++lastId));
                lane.shipments.put(lastId, lane.sending);
            }
            Piece piece = lane.sending.unsent.next();
            piece.notes().forEach(note -> peers.send(receiver, note));
            lane.sending.unconfirmedBytes.add(piece.bytes());
            lane.unconfirmedBytes += piece.bytes();
            lane.sending = lane.sending.unsent.hasNext() ? lane.sending : null;
        }
    }

    /** A receiver has taken the next piece of an attempt. */
    public void onConfirmed(NodeId receiver, long id) {
        Lane<P> lane = lanes.get(receiver);
        Shipment<P> shipment = lane == null ? null : lane.shipments.get(id);
        if (shipment == null || shipment.unconfirmedBytes.isEmpty()) {
            return;
        }
        long bytes = shipment.unconfirmedBytes.remove();
        lane.unconfirmedBytes -= bytes;
        lane.isDistant |= peers.clock().nowNs() - lane.progressNs > NotePeers.DISTANT_NS;
        lane.progressNs = peers.clock().nowNs();
        peers.onConfirmed(receiver, lane.progressNs);
        loads.merge(receiver, bytes, Long::sum);
        if (shipment.unconfirmedBytes.isEmpty() && !shipment.unsent.hasNext()) {
            lane.shipments.remove(id);
            cargo.onPlaced(shipment.parcel, receiver);
        }
    }

    /** A receiver has no room for a parcel, or is draining. */
    public void onDeclined(NodeId receiver, long id) {
        Lane<P> lane = lanes.get(receiver);
        Shipment<P> shipment = lane == null ? null : lane.shipments.remove(id);
        if (shipment != null) {
            shipment.unconfirmedBytes.forEach(bytes -> lane.unconfirmedBytes -= bytes);
            lane.sending = shipment.equals(lane.sending) ? null : lane.sending;
            failedNs.put(receiver, peers.clock().nowNs());
            cargo.onReturned(shipment.parcel);
        }
    }

    /** Notes to or from a member may have been lost, so its unconfirmed parcels are sent again. */
    public void onReset(NodeId member) {
        if (lanes.containsKey(member)) {
            lanes.get(member).rewind();
        }
    }

    /** Sends what the windows allow, and returns the parcels of lost receivers to their owner. */
    public void advance() {
        long nowNs = peers.clock().nowNs();
        lanes.entrySet().removeIf(entry -> {
            Lane<P> lane = entry.getValue();
            if (lane.shipments.isEmpty() && lane.waiting.isEmpty()) {
                return true;
            }
            if (!peers.isMember(entry.getKey()) || cargo.isLost(entry.getKey(), nowNs - lane.progressNs)) {
                failedNs.put(entry.getKey(), nowNs);
                lostNs = nowNs;

                lane.rewind();
                lane.waiting.forEach(cargo::onReturned);
                return true;
            }
            pump(entry.getKey(), lane);
            return false;
        });
    }

    /** Whether a parcel is on its way. */
    public boolean isBusy() {
        return lanes.values().stream().anyMatch(lane -> !lane.shipments.isEmpty() || !lane.waiting.isEmpty());
    }

    /** Whether parcels are on their way, and no receiver has confirmed anything lately. */
    public boolean isStalled() {
        return isBusy()
                && lanes.values().stream().allMatch(lane -> peers.clock().nowNs() - lane.progressNs > STALLED_NS);
    }
}
