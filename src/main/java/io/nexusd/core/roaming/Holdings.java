package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming.Cause;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.bus.Roaming.Release;
import io.nexusd.bus.Roaming.Released;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Transfer;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Title;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The sessions that this node holds, and those on their way from it. Does no I/O. Not thread-safe. */
final class Holdings implements Transfer.Cargo<Parcel> {
    private static final long DIAL_NS = 2_000_000_000L;

    private final NotePeers peers;
    private final RoamingNode.Frontend frontend;
    private final Consumer<Title> onGone;
    private final Endings endings;
    private final Transfer<Parcel> transfers;
    private final Map<String, Title> held = new HashMap<>();
    /** The sessions that the frontend was asked for or has given up, with the node that wants each. */
    private final Map<String, Optional<NodeId>> leaving = new HashMap<>();

    /** The held sessions that another principal may end. */
    private final Set<String> unprotected = new HashSet<>();
    /** The held sessions that came from the disk, and whose clients have not connected since. */
    private final Set<String> restored = new HashSet<>();
    /** The wills that wait for the answer to the node that has taken their client id. */
    private final RecentRecords<Testament> wills;

    /** For the searches that have begun before a session moved. */
    private final RecentRecords<NodeId> moved;
    /** A parcel comes again if its confirmation was lost. */
    private final RecentRecords<Title> adopted;

    private final ParcelMemory outgoing = new ParcelMemory();
    /** The sessions of a draining node that wait for an heir, by key. A partition can leave several copies. */
    private final Map<String, Deque<Parcel>> orphans = new LinkedHashMap<>();
    /** The subscriptions that have the streams of held names. */
    private final Map<String, String> holders = new HashMap<>();

    /** The held sessions whose clients have not connected to this node. */
    private final Set<String> unclaimed = new LinkedHashSet<>();

    private final List<Title> arrivals = new ArrayList<>();
    /** The members that have declined a session of this node, while it drains without a disk. */
    private final Set<NodeId> full = new HashSet<>();
    /** Null unless this node drains. */
    private Parcel lastOrphan;

    /** Creates empty holdings, which call {@code onGone} when a session has ended or has reached another node. */
    Holdings(NotePeers peers, RoamingNode.Frontend frontend, Endings endings, Consumer<Title> onGone) {
        this.endings = endings;
        this.onGone = onGone;
        this.peers = peers;
        this.frontend = frontend;
        transfers = new Transfer<>(peers, this);
        wills = new RecentRecords<>(peers.clock(), Testament::getSerializedSize);
        moved = new RecentRecords<>(peers.clock(), holder -> 0);
        adopted = new RecentRecords<>(peers.clock(), Title::getSerializedSize);
    }

    Transfer<Parcel> transfers() {
        return transfers;
    }

    /** Null if this node has no session under the key. */
    Title get(String key) {
        return held.get(key);
    }

    List<Title> epochs() {
        return List.copyOf(held.values());
    }

    int size() {
        return held.size();
    }

    /** To be called about once a second. */
    void forgetOld() {
        Stream.of(wills, moved, adopted).forEach(RecentRecords::forgetOld);
    }

    long recordBytes() {
        return wills.bytes() + moved.bytes() + adopted.bytes();
    }

    long parcelBytes() {
        return outgoing.bytes();
    }

    boolean isLeaving(String key) {
        return leaving.containsKey(key);
    }

    /** The number of sessions that are on their way, or have nowhere to go. */
    int leaving() {
        return leaving.size();
    }

    Optional<NodeId> movedTo(String key) {
        return Optional.ofNullable(moved.get(key));
    }

    void restore(Title epoch) {
        hold(epoch);
        markRestored(epoch.getKey());
    }

    /** Another node may have a later copy, so the members are asked before its client gets it. */
    void markRestored(String key) {
        if (held.containsKey(key)) {
            restored.add(key);
        }
    }

    boolean isRestored(String key) {
        return restored.contains(key);
    }

    void hold(Title epoch) {
        unclaimed.remove(epoch.getKey());
        restored.remove(epoch.getKey());
        held.put(epoch.getKey(), epoch);
        moved.remove(epoch.getKey());
        holders.remove(epoch.getKey());
        unprotected.remove(epoch.getKey());
    }

    /** Notes the subscription that has got a name. */
    void setHolder(Title epoch, String holder) {
        holders.put(epoch.getKey(), holder);
    }

    /** Whether a subscription that resumes a name, if there is one, finds another one connected. */
    boolean hasOtherHolder(String key, String resumer) {
        return !resumer.isEmpty()
                && !unprotected.contains(key)
                && !holders.getOrDefault(key, resumer).equals(resumer);
    }

    void setProtected(Title epoch, boolean isProtected) {
        if (isProtected) {
            unprotected.remove(epoch.getKey());
        } else if (epoch.equals(held.get(epoch.getKey()))) {
            unprotected.add(epoch.getKey());
        }
    }

    /** Whether a held session keeps another principal from its client id. */
    boolean excludes(Title own, Title other) {
        return !own.getOwner().equals(other.getOwner())
                && (SessionEpochs.isName(own) || !unprotected.contains(own.getKey()));
    }

    /** The sessions that have arrived or returned since the last call. */
    List<Title> takeArrivals() {
        List<Title> taken = List.copyOf(arrivals);
        arrivals.clear();
        return taken;
    }

    Optional<Testament> takeWill(String key) {
        return Optional.ofNullable(wills.remove(key));
    }

    /** Passes a session to the frontend, unless this node has a later one under its id. */
    void adopt(Parcel parcel) {
        adopt(parcel, false);
    }

    /** The same, given whether a stored session prevails over a copy with the same epoch. */
    void adopt(Parcel parcel, boolean isFresher) {
        Title known = held.get(parcel.epoch().getKey());
        boolean isForeign = known != null && excludes(known, parcel.epoch());
        if (isForeign && SessionEpochs.isName(known)) {
            // The key of a name includes its principal, so no correct node sends this.
            return;
        }
        if (parcel.isStored() && endings.after(parcel.epoch()).isPresent()) {
            // It may have returned from a transfer, and then has rows here.
            frontend.onPlaced(parcel.epoch());
        } else if (known == null
                || (!isForeign && known.getStamp() < parcel.epoch().getStamp())
                || (isFresher && known.equals(parcel.epoch()))) {
            hold(parcel.epoch());
            unclaimed.add(parcel.epoch().getKey());
            frontend.onArrived(parcel);
            arrivals.add(parcel.epoch());
        } else if (parcel.isStored()
                || !parcel.epoch().equals(adopted.get(parcel.epoch().getKey()))) {
            frontend.onOutdated(parcel);
        }
        adopted.put(parcel.epoch().getKey(), parcel.epoch());
    }

    /** Takes a session from the frontend. Without a receiver it ends. */
    void release(Title epoch, Optional<NodeId> receiver, Cause cause) {
        held.remove(epoch.getKey());
        unclaimed.remove(epoch.getKey());
        holders.remove(epoch.getKey());
        restored.remove(epoch.getKey());
        unprotected.remove(epoch.getKey());
        leaving.put(epoch.getKey(), receiver);
        frontend.release(new Release(epoch, receiver.isPresent(), cause));
    }

    /** Passes the sessions that this node holds for others to one of a higher rank, if there is one. */
    void moveUp() {
        if (!unclaimed.isEmpty() && !peers.isDraining(peers.self())) {
            peers.placement()
                    .keeper()
                    .ifPresent(keeper -> List.copyOf(unclaimed)
                            .forEach(key -> release(held.get(key), Optional.of(keeper), Cause.TAKEOVER)));
        }
    }

    void onReleased(Released released) {
        String key = released.epoch().getKey();
        if (held.remove(key, released.epoch())) {
            unprotected.remove(key);
            unclaimed.remove(key);
            holders.remove(key);
            restored.remove(key);
        }
        released.will().ifPresent(will -> wills.put(key, will));
        Optional<NodeId> receiver = leaving.getOrDefault(key, Optional.empty());
        if (released.parcel().isEmpty()) {
            leaving.remove(key);
            onGone.accept(released.epoch());
        } else if (receiver.isPresent()) {
            outgoing.add(released.parcel().get());
            transfers.send(receiver.get(), released.parcel().get());
        } else {
            onReturned(released.parcel().get());
        }
    }

    @Override
    public boolean suits(NodeId member) {
        return peers.isMember(member);
    }

    @Override
    public boolean isStored() {
        return peers.rank(peers.self()) == Rank.SERVER_WITH_DISK;
    }

    @Override
    public boolean isLost(NodeId receiver, long silentNs) {
        // A drain cannot await the timeout of a dial, and a receiver without a link has got nothing.
        return peers.isDraining(receiver)
                || silentNs > NotePeers.PATIENCE_NS
                || (silentNs > DIAL_NS
                        && peers.isDraining(peers.self())
                        && !peers.isLinked(receiver)
                        && peers.hasProvenHeir());
    }

    @Override
    public Iterator<Transfer.Piece> pieces(Parcel parcel, NodeId receiver, long id) {
        endings.of(parcel.epoch()).ifPresent(ending -> peers.send(receiver, Endings.note(List.of(ending))));
        return Parcels.cut(parcel, id, full.contains(receiver), peers.clock());
    }

    @Override
    public void onPlaced(Parcel parcel, NodeId to) {
        leaving.remove(parcel.epoch().getKey());
        moved.put(parcel.epoch().getKey(), to);
        onGone.accept(parcel.epoch());
        outgoing.remove(parcel);
        frontend.onPlaced(parcel.epoch());
        if (parcel.isStored()) {
            frontend.onStoredPlaced(parcel.epoch(), to);
        }
    }

    @Override
    public void onReturned(Parcel parcel) {
        if (peers.isDraining(peers.self())) {
            leaving.put(parcel.epoch().getKey(), Optional.empty());
            outgoing.add(parcel);
            lastOrphan = parcel;
            orphans.computeIfAbsent(parcel.epoch().getKey(), first -> new ArrayDeque<>(1))
                    .add(parcel);
        } else {
            leaving.remove(parcel.epoch().getKey());
            outgoing.remove(parcel);
            adopt(parcel);
        }
    }

    /** A member has no room for a stored session. Returns that session if this node drains, so that it may have to stay on the disk. */
    Optional<Parcel> onDeclined(NodeId member, long serial) {
        lastOrphan = null;
        if (peers.isDraining(peers.self()) && !isStored()) {
            full.add(member);
        }
        transfers.onDeclined(member, serial);
        return Optional.ofNullable(lastOrphan);
    }

    /** Sends a session that waits for an heir to the node at which its client asks, whatever the rank of that. */
    void offerOrphan(Title wanted, NodeId seeker) {
        Deque<Parcel> copies = orphans.get(wanted.getKey());
        if (copies != null && peers.isReachable(seeker) && !peers.isDraining(seeker)) {
            Predicate<Parcel> isWanted = copy -> copy.epoch().getOwner().equals(wanted.getOwner());
            copies.stream().filter(isWanted).forEach(copy -> transfers.send(seeker, copy));
            copies.removeIf(isWanted);
            if (copies.isEmpty()) {
                orphans.remove(wanted.getKey());
            }
        }
    }

    /** Null if there is none. */
    private static Parcel removeFirst(Map<String, Deque<Parcel>> parcels) {
        if (parcels.isEmpty()) {
            return null;
        }
        Deque<Parcel> copies = parcels.values().iterator().next();
        Parcel first = copies.remove();
        if (copies.isEmpty()) {
            parcels.remove(first.epoch().getKey());
        }
        return first;
    }

    /** Any rank is better than to end with the sessions. The heir offers them to the higher one again. */
    private Predicate<NodeId> preferRoom(Predicate<NodeId> suits) {
        Predicate<NodeId> mayHaveRoom = suits.and(member -> !full.contains(member));
        return full.isEmpty() || peers.placement().heirs(mayHaveRoom, false).isEmpty() ? suits : mayHaveRoom;
    }

    /** Continues the transfers; returns whether they last. */
    boolean advance() {
        transfers.advance();
        if (!orphans.isEmpty()) {
            transfers.place(preferRoom(this::suits), () -> removeFirst(orphans));
        }
        boolean mayPlace = !orphans.isEmpty()
                && (peers.isAnyArriving()
                        || !peers.placement().heirs(this::suits, isStored()).isEmpty());
        return transfers.isBusy() || mayPlace;
    }
}
