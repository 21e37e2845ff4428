package io.nexusd.core.peers;

import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.note.Note;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** The members with which this node exchanges notes, and whether they can be expected to answer. Does no I/O. Not thread-safe. */
public final class NotePeers {
    /** The longest wait for a node that should answer soon. It covers two attempts to dial. */
    public static final long PATIENCE_NS = 5_000_000_000L;

    private static final class Peer {
        private final NodeIdentity identity;
        private final long joinedNs;
        private boolean isGreeted;
        private boolean wasLinked;
        private boolean isSuspected;
        private boolean isDraining;

        Peer(NodeIdentity identity, long joinedNs) {
            this.identity = identity;
            this.joinedNs = joinedNs;
        }
    }

    private final NodeId self;
    private final MeshClock clock;
    private final BiConsumer<NodeId, Note> post;
    private final Map<NodeId, Peer> peers = new TreeMap<>();
    /** A link may be up before its node is a member. */
    private final Set<NodeId> linked = new HashSet<>();

    private String host = "";
    private long dialedNs;
    private boolean hasDialed;
    private boolean hasMet;
    private boolean isSettled;
    private boolean isDraining;

    /** Creates an empty table whose notes go to {@code post}, which must not keep the bytes of their messages. */
    public NotePeers(NodeId self, MeshClock clock, BiConsumer<NodeId, Note> post) {
        this.self = self;
        this.clock = clock;
        this.post = post;
    }

    public NodeId self() {
        return self;
    }

    public MeshClock clock() {
        return clock;
    }

    /** Sets the advertised host of this node. */
    public void setHost(String newHost) {
        host = newHost;
    }

    public void onUp(NodeIdentity peer) {
        hasMet = true;
        if (peer.has(Capability.REPLAY)) {
            peers.put(peer.id(), new Peer(peer, clock.nowNs()));
            setLinked(peer.id(), isLinked(peer.id()));
        }
    }

    public void onDown(NodeId id) {
        peers.remove(id);
        linked.remove(id);
    }

    public void setLinked(NodeId id, boolean isLinked) {
        if (isLinked) {
            linked.add(id);
            find(id).ifPresent(peer -> peer.wasLinked = true);
        } else {
            linked.remove(id);
        }
    }

    public void setSuspected(NodeId id, boolean isSuspected) {
        find(id).ifPresent(peer -> peer.isSuspected = isSuspected);
    }

    /** The member has stated all that it knows. */
    public void onGreeted(NodeId id) {
        find(id).ifPresent(peer -> peer.isGreeted = true);
    }

    /** A member or this node has begun its drain. */
    public void onDraining(NodeId id) {
        isDraining |= id.equals(self);
        find(id).ifPresent(peer -> peer.isDraining = true);
    }

    /** Every configured peer was dialed once. */
    public void onFirstRoundDone() {
        hasDialed = true;
        dialedNs = clock.nowNs();
    }

    /** Sends a note, unless the node is no member. */
    public void send(NodeId to, Note note) {
        if (peers.containsKey(to)) {
            post.accept(to, note);
        }
    }

    public void sendToAll(Note note) {
        peers.keySet().forEach(id -> post.accept(id, note));
    }

    public boolean isMember(NodeId id) {
        return peers.containsKey(id);
    }

    public boolean has(NodeId id, Capability capability) {
        Peer peer = peers.get(id);
        return peer != null && peer.identity.has(capability);
    }

    public boolean isLinked(NodeId id) {
        return linked.contains(id);
    }

    /** Whether notes pass in both directions, as far as this node knows. */
    public boolean isReachable(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && peer.isGreeted && !peer.isSuspected && linked.contains(id);
    }

    /** Whether a member has just joined and will probably be reachable in a moment. */
    public boolean isArriving(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && !(peer.isGreeted && peer.wasLinked) && clock.nowNs() - peer.joinedNs < PATIENCE_NS;
    }

    public boolean isAnyArriving() {
        return peers.keySet().stream().anyMatch(this::isArriving);
    }

    public boolean isDraining(NodeId id) {
        return id.equals(self)
                ? isDraining
                : find(id).filter(peer -> peer.isDraining).isPresent();
    }

    /** Whether this node has ever had a member. */
    public boolean hasMet() {
        return hasMet;
    }

    /**
     * Whether this node has learned what its mesh knows.
     *
     * @param expectsPeers whether a node without members waits for some time until others dial it
     */
    public boolean isSettled(boolean expectsPeers) {
        if (!isSettled && hasDialed) {
            isSettled = clock.nowNs() - dialedNs >= PATIENCE_NS || (hasMet && !isAnyArriving());
        }
        return isSettled || (hasDialed && !expectsPeers && !hasMet && linked.isEmpty());
    }

    public List<NodeId> members(Capability capability) {
        return peers.keySet().stream().filter(id -> has(id, capability)).toList();
    }

    /** The name of a member, or its id if there is none. */
    public String name(NodeId id) {
        return find(id).map(peer -> peer.identity.name())
                .filter(name -> !name.isEmpty())
                .orElse(id.value());
    }

    public List<NodeId> reachable() {
        return peers.keySet().stream().filter(this::isReachable).toList();
    }

    /** Whether a member can keep something for this node. */
    public boolean canStandBy(NodeId id) {
        return isReachable(id) && !isDraining(id);
    }

    public boolean isOnOtherHost(NodeId id) {
        return find(id).filter(peer -> !peer.identity.mesh().host().equals(host))
                .isPresent();
    }

    /** The standby among the suitable members: on another host if possible, and the next one by id, so that each node serves about one other. */
    public Optional<NodeId> standby(Predicate<NodeId> isSuitable) {
        return peers.keySet().stream()
                .filter(id -> canStandBy(id) && isSuitable.test(id))
                .min(Comparator.comparing((NodeId id) -> !isOnOtherHost(id))
                        .thenComparing(id -> id.compareTo(self) < 0)
                        .thenComparing(Comparator.naturalOrder()));
    }

    private Optional<Peer> find(NodeId id) {
        return Optional.ofNullable(peers.get(id));
    }
}
