package io.nexusd.core.cluster;

import io.nexusd.bus.Links.Prospect;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.notes.Wire.Note;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Whether this node has joined its mesh. It has once a member has told it what the mesh knows. Until then it knows no group and no
 * subscriber of another node, so it waits for a bounded time, and keeps what it accepts afterwards. Does no I/O. Not thread-safe.
 */
public final class Joining {

    private static final int MAX_ANNOUNCED = 8192;
    private static final int MAX_NAMED = 16;

    /** More than the default interval of dials. */
    private static final long REDIAL_NS = 3_000_000_000L;

    private final NotePeers peers;

    /** Until this node is settled, the running nodes that a sparse mesh has named and that are no members yet. */
    private final Set<NodeId> announced = new HashSet<>();

    private final Map<NodeId, Long> namedNs = new BoundedMap<>(MAX_NAMED);

    private Prospect prospect = Prospect.ALONE;
    private long dialedNs;
    private OptionalLong incompleteNs = OptionalLong.empty();
    private OptionalLong sessionsWaitedNs = OptionalLong.empty();
    private long joinedAt = Long.MAX_VALUE;
    private boolean hasUnmetNodes;
    private boolean hasDialed;
    private boolean hasMet;
    private boolean isInformed;

    private boolean isSettled;

    /** Whether this node has found that it is the whole mesh, so that later members join it. */
    private boolean isFounder;

    Joining(NotePeers peers) {
        this.peers = peers;
    }

    public void setProspect(Prospect changed) {
        prospect = changed;
        isFounder |= hasDialed && !hasMet && prospect == Prospect.ALONE;
    }

    /** Every configured peer was dialed once. */
    public void onFirstRoundDone() {
        hasDialed = true;
        dialedNs = peers.clock().nowNs();
        setProspect(prospect);
    }

    void onUp(NodeIdentity peer) {
        hasMet = true;
        announced.remove(peer.id());
        namedNs.remove(peer.id());
    }

    void onGreeted() {
        isInformed = true;
        join();
    }

    private void join() {
        joinedAt = hasJoined() ? joinedAt : peers.clock().next();
    }

    /** A greeting has named a running node. If it came from a sparse mesh, gossip is about to name that node too. */
    public void onAnnounced(Note greeting, NodeId id) {
        if (NotePeers.isMarked(greeting) && !isSettled && !peers.isMember(id) && announced.size() < MAX_ANNOUNCED) {
            announced.add(id);
        }
    }

    /** This node has a disk, and fewer members than it had. The others may return with sessions on theirs. */
    public void onIncomplete() {
        incompleteNs = OptionalLong.of(peers.clock().nowNs());
    }

    /** Whether that was so within this time. */
    public boolean wasIncomplete(long withinNs) {
        return incompleteNs.isPresent() && peers.clock().nowNs() - incompleteNs.getAsLong() < withinNs;
    }

    /** Stored sessions may run on no node, because their server has ended and no other has continued them yet. */
    public void onSessionsWait() {
        sessionsWaitedNs = OptionalLong.of(peers.clock().nowNs());
    }

    /** Whether that was so within this time. */
    public boolean haveSessionsWaited(long withinNs) {
        return sessionsWaitedNs.isPresent() && peers.clock().nowNs() - sessionsWaitedNs.getAsLong() < withinNs;
    }

    /** Whether this node has ever had a member. */
    public boolean hasMet() {
        return hasMet;
    }

    public boolean hasJoined() {
        return joinedAt != Long.MAX_VALUE;
    }

    /** The clock of the mesh when this node joined; the largest number until then. */
    public long joinedAt() {
        return joinedAt;
    }

    /** Whether this node has not joined, although it has met a peer or its configuration names one. */
    public boolean isMissingItsMesh() {
        return !hasJoined() && (hasMet || prospect == Prospect.NAMED);
    }

    /** Whether this node has not joined, and may have a mesh that it has not found. */
    public boolean mayHaveMesh() {
        return !hasJoined() && (hasMet || prospect != Prospect.ALONE);
    }

    /** Whether this node has had a member, or may be about to get its first. */
    public boolean mayMeetPeers() {
        return hasMet || isMissingItsMesh() || !isSettled(false);
    }

    /** Whether this node may be ignorant of groups that existed before it started. */
    public boolean mayLackGroups() {
        return mayHaveMesh() && !isFounder;
    }

    /** Whether this node has just met a sparse mesh, and no neighbour has greeted it yet. */
    public boolean awaitsGreeting() {
        return peers.isSparse() && !isInformed && !isOverdue();
    }

    /**
     * Whether the wait at the start is over: this node has learned what its mesh knows, or has tried for long enough.
     *
     * @param expectsPeers whether a node without members waits for some time until others dial it
     */
    public boolean isSettled(boolean expectsPeers) {
        if (!isSettled && hasDialed) {
            isSettled = isOverdue()
                    || (hasMet
                            && announced.isEmpty()
                            && !awaitsGreeting()
                            && !peers.isAnyArriving()
                            && !peers.hasLinkToNewcomer());
        }
        return isSettled || (hasDialed && !expectsPeers && !hasMet && !peers.hasLinks());
    }

    /** Whether this node has been alone for so long that the members of a mesh would have dialed it. */
    public boolean isLeftAlone() {
        return isSettled(false) && peers.clock().nowNs() - dialedNs >= REDIAL_NS;
    }

    private boolean isOverdue() {
        return hasDialed && peers.clock().nowNs() - dialedNs >= NotePeers.PATIENCE_NS;
    }

    /** A member has named a node that fell silent before this one could meet it. */
    public void onCutOff() {
        hasUnmetNodes = true;
    }

    /** Whether nodes of an unknown role may still run behind a partition. */
    public boolean mayHaveUnmetNodes() {
        return hasUnmetNodes || isMissingItsMesh();
    }

    /** A member reaches a running node that this one has not met. */
    public void onNamed(NodeId id) {
        namedNs.put(id, peers.clock().nowNs());
    }

    /** Whether such a node will probably be a member in a moment. */
    public boolean expectsNamed() {
        namedNs.values().removeIf(sinceNs -> peers.clock().nowNs() - sinceNs >= NotePeers.PATIENCE_NS);
        return !namedNs.isEmpty();
    }
}
