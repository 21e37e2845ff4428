package io.nexusd.core.cluster;

import io.nexusd.bus.Gossip;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The members with which this node exchanges notes, and whether they can be expected to answer. In a sparse mesh, a note for a member that
 * is no neighbour opens a link, so what concerns all of them goes through the neighbours. Does no I/O. Not thread-safe.
 */
public final class NotePeers {
    /** The longest wait for a node that should answer soon. It covers two attempts to dial. */
    public static final long PATIENCE_NS = 5_000_000_000L;

    /** A member that takes longer to confirm something gets a window as large as that of its link. */
    static final long DISTANT_NS = 100_000_000L;

    private static final int MAX_REMEMBERED = 8192;

    private static final class Peer {
        private NodeIdentity identity;
        private final long joinedNs;
        /** Whether it has ever been no neighbour. From then on, it is reachable without a link or a greeting. */
        private boolean isOnDemand;

        private boolean isBroken;
        private boolean hasQueue;
        private boolean isGreeted;
        private boolean wasLinked;
        private boolean isSuspected;
        private Optional<Long> refusedNs = Optional.empty();
        private boolean isDraining;
        private OptionalLong confirmedNs = OptionalLong.empty();
        /** When it last became a neighbour, after it had been none. */
        private OptionalLong promotedNs = OptionalLong.empty();

        Peer(NodeIdentity identity, long joinedNs) {
            this.identity = identity;
            this.joinedNs = joinedNs;
        }
    }

    private final NodeId self;
    private final MeshClock clock;
    private final BiConsumer<NodeId, Note> post;
    private final Map<NodeId, Peer> peers = new LinkedHashMap<>();
    /** Also those of members that exchange no notes. */
    private final Map<NodeId, String> names = new HashMap<>();
    /** A link may be up before its node is a member. */
    private final Set<NodeId> linked = new HashSet<>();

    /** The nodes with which notes were exchanged, also former members, and whether each took this node for a neighbour. */
    private final Map<NodeId, Boolean> correspondents = BoundedMap.leastRecentlyUsed(MAX_REMEMBERED);

    private final Joining joining = new Joining(this);

    private final Waves waves = new Waves(this);
    private final Placement placement = new Placement(this);
    private Gossip.Neighbours neighbours = Gossip.Neighbours.ALL;
    private String host = "";
    private String ownName = "";
    private String zone = "";
    private Rank ownRank = Rank.SERVER;
    private boolean hasDisk;
    private boolean isRestricted;
    private boolean areAllEqual;
    private boolean isRetiring;
    private boolean hasJobsToSend;
    private boolean isDraining;
    private long changes;

    /** Creates an empty table whose notes go to {@code post}, which must not keep the bytes of their messages. */
    public NotePeers(NodeId self, MeshClock clock, BiConsumer<NodeId, Note> post) {
        this.self = self;
        this.clock = clock;
        this.post = post;
    }

    /** A number that grows whenever a member, its link or its state may have changed. */
    public long changes() {
        return changes;
    }

    public NodeId self() {
        return self;
    }

    public MeshClock clock() {
        return clock;
    }

    public Placement placement() {
        return placement;
    }

    /** False with {@code node.placement: equal}. */
    public boolean isRanked() {
        return !areAllEqual;
    }

    boolean isInOwnZone(NodeId id) {
        return !zone.isEmpty()
                && find(id).filter(peer -> peer.identity.zone().equals(zone)).isPresent();
    }

    public Joining joining() {
        return joining;
    }

    /** Sets what decides the ranks, before the protocols start. */
    public void setRole(Settings.Role role, boolean withDisk, Settings.Placement rule) {
        ownRank = Rank.of(role, withDisk);
        hasDisk = withDisk;
        areAllEqual = rule == Settings.Placement.EQUAL;
    }

    /** The rank of a member or of this node. A node that is no member counts as a server that has a disk if this node has one. */
    public Rank rank(NodeId id) {
        if ((areAllEqual && !isRestricted(id)) || id.equals(self)) {
            return ownRank;
        }
        return identity(id).flatMap(NodeIdentity::rank).orElse(Rank.of(Settings.Role.SERVER, hasDisk));
    }

    /** Sets the failure domain of this node. */
    void locate(NodeIdentity own) {
        changes++;
        host = own.mesh().host();
        zone = own.zone();
        ownName = own.name();
        isRestricted = own.isRestricted();
    }

    void onUp(NodeIdentity peer) {
        changes++;
        joining.onUp(peer);
        names.put(peer.id(), peer.name());
        Peer added = new Peer(peer, clock.nowNs());
        added.isOnDemand = !isNeighbour(peer.id());
        peers.put(peer.id(), added);
        placement.onUp(peer.id());
        added.wasLinked = isLinked(peer.id());
    }

    /** A restarted node is recognized by its name, so the latest one counts. */
    void onChanged(NodeIdentity changed) {
        find(changed.id()).ifPresent(peer -> {
            changes++;
            peer.identity = changed;
            names.put(changed.id(), changed.name());
        });
    }

    /** Sets the neighbours. Returns the members with which this node has to {@link #start} again, because they relay for it from now on. */
    List<NodeId> setNeighbours(Gossip.Neighbours changed) {
        changes++;
        Gossip.Neighbours before = neighbours;
        neighbours = changed;
        List<NodeId> promoted = new ArrayList<>();
        peers.forEach((id, peer) -> {
            peer.isOnDemand |= !changed.contains(id);
            if (changed.contains(id) && !before.contains(id)) {
                peer.promotedNs = OptionalLong.of(clock.nowNs());
            }
            // A full mesh does not pass on what it learns, so its former members may know different things.
            if (peer.hasQueue
                    && changed.contains(id)
                    && (!before.contains(id) || changed.sparse() != before.sparse())) {
                promoted.add(id);
            }
        });
        return promoted;
    }

    /** Whether a member has been a neighbour for so long that its silence would have shown. */
    boolean isWatched(NodeId id) {
        long sinceNs = clock.nowNs() - PATIENCE_NS;
        return isNeighbour(id)
                && find(id).filter(peer -> peer.promotedNs.orElse(sinceNs) - sinceNs <= 0)
                        .isPresent();
    }

    /** Whether some members are no neighbours. */
    boolean isSparse() {
        return neighbours.sparse();
    }

    boolean isNeighbour(NodeId id) {
        return neighbours.contains(id);
    }

    public boolean hasJustJoined(NodeId id) {
        return find(id).filter(this::hasJustJoined).isPresent();
    }

    private boolean hasJustJoined(Peer peer) {
        return clock.nowNs() - peer.joinedNs < PATIENCE_NS;
    }

    /** Whether a member may not have greeted this node, and may have no link to it. */
    public boolean isOnDemand(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && peer.isOnDemand;
    }

    /**
     * Says hello to a member whose queue of notes is new or was emptied, unless it is no neighbour and no note can have been lost. Returns
     * whether the protocols have to start again with it.
     */
    boolean start(NodeId id) {
        Peer peer = peers.get(id);
        if (peer == null) {
            return false;
        }
        peer.hasQueue = true;
        boolean isDue = isNeighbour(id) || correspondents.containsKey(id);
        if (isDue) {
            send(id, Note.newBuilder().setHello(isNeighbour(id)).build());
        }
        return isDue;
    }

    /**
     * Takes a note from a link, and passes on the notes for the protocols that it yields, each with its author. A hello is passed on only if
     * it is that of a member.
     */
    void receive(NodeId from, Note note, BiConsumer<NodeId, Note> protocols) {
        correspondents.putIfAbsent(from, false);
        if (note.hasWave() || note.hasEcho()) {
            waves.onNote(from, note, protocols);
        } else if (note.hasHello()) {
            correspondents.put(from, note.getHello());
            if (isMember(from)) {
                protocols.accept(from, note);
            }
        } else {
            protocols.accept(from, note);
        }
    }

    /** A member has confirmed a parcel of any kind, so both directions work. */
    void onConfirmed(NodeId id, long nowNs) {
        find(id).ifPresent(peer -> peer.confirmedNs = OptionalLong.of(nowNs));
    }

    /** Whether a member has lately confirmed a parcel. */
    boolean isProven(NodeId id) {
        long sinceNs = clock.nowNs() - PATIENCE_NS;
        return find(id).filter(peer -> peer.confirmedNs.orElse(sinceNs) - sinceNs > 0)
                .isPresent();
    }

    /** Whether a member that can take state has lately confirmed some. */
    public boolean hasProvenHeir() {
        return hasStandby(this::isProven);
    }

    /** Whether the greeting for a member has what this node knows about others. */
    public boolean wantsAll(NodeId id) {
        return isNeighbour(id) || correspondents.getOrDefault(id, false);
    }

    public Waves waves() {
        return waves;
    }

    void onDown(NodeId id) {
        changes++;
        placement.onDown(id);
        peers.remove(id);
        names.remove(id);
        linked.remove(id);
    }

    /** A link was closed because nothing needed it. */
    void onIdle(NodeId id) {
        changes++;
        linked.remove(id);
    }

    /** A link is up, or has broken or could not be opened. */
    void setLinked(NodeId id, boolean isLinked) {
        changes++;
        find(id).ifPresent(peer -> peer.isBroken = !isLinked);
        if (isLinked) {
            linked.add(id);
            find(id).ifPresent(peer -> peer.wasLinked = true);
        } else {
            linked.remove(id);
        }
    }

    void setSuspected(NodeId id, boolean isSuspected) {
        changes++;
        find(id).ifPresent(peer -> peer.isSuspected = isSuspected);
    }

    /** The member has stated all that it knows. */
    public void onGreeted(NodeId id) {
        changes++;
        find(id).ifPresent(peer -> peer.isGreeted = true);
        joining.onGreeted();
    }

    /** The host of a member has refused a connection to it, or has accepted one. */
    void setRefused(NodeId id, boolean isRefused) {
        changes++;
        find(id).ifPresent(peer -> peer.refusedNs =
                peer.refusedNs.or(() -> Optional.of(clock.nowNs())).filter(any -> isRefused));
    }

    /** Whether the process of a member has probably ended. */
    public boolean isRefused(NodeId id) {
        return refusedNs(id).isPresent();
    }

    /** Since when the host of a member has refused connections to it. */
    public Optional<Long> refusedNs(NodeId id) {
        return find(id).flatMap(peer -> peer.refusedNs);
    }

    /** Whether a node has answered a dial, and is about to become a member. */
    boolean hasLinkToNewcomer() {
        return !names.keySet().containsAll(linked);
    }

    boolean hasLinks() {
        return !linked.isEmpty();
    }

    /** A member or this node has begun its drain. */
    public void onDraining(NodeId id) {
        changes++;
        isDraining |= id.equals(self);
        find(id).ifPresent(peer -> peer.isDraining = true);
    }

    /** The data directory of this node will be deleted after its drain. */
    public void onRetiring() {
        changes++;
        isRetiring = true;
    }

    /** Whether this node drains, and has yet to send more jobs than one note carries. */
    public boolean hasJobsToSend() {
        return hasJobsToSend;
    }

    public void setJobsToSend(boolean hasAny) {
        hasJobsToSend = hasAny;
    }

    public boolean isRetiring() {
        return isRetiring;
    }

    /** Sends a note, unless the node is no member. */
    public void send(NodeId to, Note note) {
        correspondents.putIfAbsent(to, false);
        if (peers.containsKey(to)) {
            post.accept(to, marked(note));
        }
    }

    public void send(NodeId to, Note.Builder note) {
        send(to, note.build());
    }

    /** Marks news that its receivers have to pass on. */
    Note marked(Note note) {
        if (!isSparse() || !(note.hasStatus() || note.hasGroups())) {
            return note;
        }
        Note.Builder marked = note.toBuilder();
        if (note.hasStatus()) {
            marked.getStatusBuilder().setSparse(true);
        } else {
            marked.getGroupsBuilder().setSparse(true);
        }
        return marked.build();
    }

    static boolean isMarked(Note news) {
        return news.hasStatus()
                ? news.getStatus().getSparse()
                : news.getGroups().getSparse();
    }

    void sendToNeighbours(Note note) {
        neighbours().forEach(id -> send(id, note));
    }

    /** The members that are neighbours. */
    public List<NodeId> neighbours() {
        return isSparse()
                ? neighbours.ids().stream().filter(this::isMember).sorted().toList()
                : List.copyOf(peers.keySet());
    }

    int size() {
        return peers.size();
    }

    public boolean isMember(NodeId id) {
        return peers.containsKey(id);
    }

    public boolean isLinked(NodeId id) {
        return linked.contains(id);
    }

    /** Whether notes pass in both directions, as far as this node knows. */
    public boolean isReachable(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && isReachable(peer);
    }

    private boolean isReachable(Peer peer) {
        return !peer.isSuspected
                && (peer.isOnDemand ? !peer.isBroken : peer.isGreeted && linked.contains(peer.identity.id()));
    }

    /** Whether a member has just joined and will probably be reachable in a moment. */
    public boolean isArriving(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && isArriving(peer);
    }

    private boolean isArriving(Peer peer) {
        return !peer.isOnDemand && !(peer.isGreeted && peer.wasLinked) && hasJustJoined(peer);
    }

    public boolean isAnyArriving() {
        return peers.values().stream().anyMatch(this::isArriving);
    }

    public boolean isDraining(NodeId id) {
        return id.equals(self)
                ? isDraining
                : find(id).filter(peer -> peer.isDraining).isPresent();
    }

    /** Whether a member that is not draining is out of reach at present. */
    public boolean isAnyOutOfReach() {
        return peers.values().stream().anyMatch(peer -> !peer.isDraining && !isReachable(peer));
    }

    public Optional<NodeIdentity> identity(NodeId id) {
        return find(id).map(peer -> peer.identity);
    }

    /** Whether a member is of the previous release, and so ignores the kinds of notes that this one has added. */
    public boolean isOfPreviousRelease(NodeId id) {
        return identity(id)
                .filter(member -> member.protocolVersion() <= NodeIdentity.OLDEST_PROTOCOL_VERSION)
                .isPresent();
    }

    public List<NodeId> members() {
        return List.copyOf(peers.keySet());
    }

    private List<NodeId> ids(Predicate<Peer> condition) {
        return peers.values().stream()
                .filter(condition)
                .map(peer -> peer.identity.id())
                .toList();
    }

    /** The name that a member has stated; empty if there is none. */
    public String statedName(NodeId id) {
        return names.getOrDefault(id, "");
    }

    /** The name of a member or of this node, or its id if there is none. */
    public String name(NodeId id) {
        return find(id).map(peer -> peer.identity.name())
                .or(() -> Optional.of(ownName).filter(any -> id.equals(self)))
                .filter(name -> !name.isEmpty())
                .orElse(id.value());
    }

    /** The members that this node itself fails to reach. A rumour does not count, or all nodes would dial one that is overloaded. */
    List<NodeId> unreachable() {
        return ids(peer -> !isReachable(peer) && (peer.isBroken || isNeighbour(peer.identity.id())));
    }

    public List<NodeId> reachable() {
        return ids(this::isReachable);
    }

    /** Whether a member can keep something for this node. */
    public boolean canStandBy(NodeId id) {
        return isReachable(id) && !isDraining(id) && !isRestricted(id);
    }

    /** Whether a member or this node has a sidecar certificate, so that it keeps and relays nothing for others. */
    public boolean isRestricted(NodeId id) {
        Peer peer = peers.get(id);
        return peer == null ? isRestricted && id.equals(self) : peer.identity.isRestricted();
    }

    /** How unlikely it is that a member fails together with this node: 0 at its address, 1 at another one in its zone, 2 if a zone is unknown, 3 in another zone. */
    public int distance(NodeId id) {
        return find(id).map(peer -> {
                    String other = peer.identity.zone();
                    boolean isSameHost = peer.identity.mesh().host().equals(host);
                    if (zone.isEmpty() || other.isEmpty()) {
                        return isSameHost ? 0 : 2;
                    }
                    return !other.equals(zone) ? 3 : isSameHost ? 0 : 1;
                })
                .orElse(0);
    }

    /** Whether there are any {@link #standbys}. */
    boolean hasStandby(Predicate<NodeId> isSuitable) {
        for (NodeId id : peers.keySet()) {
            if (canStandBy(id) && !placement.isSidecar(id) && isSuitable.test(id)) {
                return true;
            }
        }
        return false;
    }

    /** The best of the {@link #standbys}. */
    public Optional<NodeId> standby(Predicate<NodeId> isSuitable) {
        return standbys(isSuitable).findFirst();
    }

    /** The suitable members that can keep a replica for this node, the best first. */
    Stream<NodeId> standbys(Predicate<NodeId> isSuitable) {
        return placement.standbys(isSuitable);
    }

    Stream<NodeId> available(Predicate<NodeId> isSuitable) {
        return peers.values().stream()
                .filter(peer -> isReachable(peer) && !peer.isDraining && !peer.identity.isRestricted())
                .map(peer -> peer.identity.id())
                .filter(isSuitable);
    }

    private Optional<Peer> find(NodeId id) {
        return Optional.ofNullable(peers.get(id));
    }
}
