package io.nexusd.core.jobs.replication;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The links to the other nodes that keep segments, and the choice among them. Does no I/O. Not thread-safe. */
final class PeerLinks {
    private static final int LINK_BYTES = 600;

    private final NotePeers peers;
    private final Map<NodeId, PeerLink> byNode = new LinkedHashMap<>();

    /** The replica for new jobs and for the ids; null for none. */
    private PeerLink partner;

    /** The last partner if it went out of reach and left none, else null; and the time of that. */
    private NodeId lostPartner;

    private long lostNs;

    private boolean isChoiceDue = true;
    private boolean isEnabled;

    PeerLinks(NotePeers peers) {
        this.peers = peers;
    }

    /** Sets whether jobs get a second copy. */
    void setEnabled(boolean enabled) {
        isEnabled = enabled;
        isChoiceDue = true;
    }

    boolean isEnabled() {
        return isEnabled;
    }

    boolean keepsSegments(NodeId node) {
        return peers.isMember(node) && !peers.isRestricted(node);
    }

    boolean isServer(NodeId node) {
        return keepsSegments(node) && !peers.placement().isSidecar(node);
    }

    /** Null for a node that is no member, or keeps no segments. */
    PeerLink to(NodeId node) {
        return keepsSegments(node) ? byNode.computeIfAbsent(node, first -> new PeerLink(peers, node)) : null;
    }

    /** Null if there is no link yet. */
    PeerLink find(NodeId node) {
        return byNode.get(node);
    }

    Collection<PeerLink> all() {
        return byNode.values();
    }

    void remove(PeerLink link) {
        byNode.remove(link.node);
        isChoiceDue = true;
    }

    /** The servers that may know of an end or a later assignment. In a sparse mesh, these are the neighbours and the servers with disks. */
    List<PeerLink> witnesses() {
        return peers.members().stream()
                .filter(node -> isServer(node)
                        && (!peers.isOnDemand(node)
                                || byNode.containsKey(node)
                                || peers.placement().hasDisk(node)))
                .map(this::to)
                .toList();
    }

    /** Whether a node that can be expected to answer has yet to do so. */
    boolean isComparing() {
        for (PeerLink link : byNode.values()) {
            if (link.isComparing()
                    && (peers.isArriving(link.node) || (link.answers() && link.silentNs() < NotePeers.PATIENCE_NS))) {
                return true;
            }
        }
        return false;
    }

    /** Null for none. */
    PeerLink partner() {
        if (isChoiceDue) {
            PeerLink former = partner;
            choosePartner();
            // No event tells of the first link to a new member.
            isChoiceDue = partner == null && peers.isAnyArriving();
            if (partner == null && former != null) {
                lostPartner = peers.isReachable(former.node) ? null : former.node;
                lostNs = peers.clock().nowNs();
            }
        }
        return partner;
    }

    /** Whether the partner has just gone out of reach and may be back soon, as after a pause or when its link is dialed again. */
    boolean mayRegainPartner() {
        if (partner() != null) {
            // The next choice replaces it or loses it.
            return !partner.answers();
        }
        return lostPartner != null
                && peers.clock().nowNs() - lostNs < NotePeers.PATIENCE_NS
                && peers.isMember(lostPartner)
                && !peers.isRefused(lostPartner)
                && !peers.isDraining(lostPartner)
                && !peers.isDraining(peers.self());
    }

    /** The members or their room may have changed. */
    void reconsider() {
        isChoiceDue = true;
    }

    /** A disk counts more than speed, and the placement decides among equals. */
    private void choosePartner() {
        Predicate<PeerLink> onDisk = link -> link.hasRoom() && link.hasDiskRoom();
        partner = !isEnabled
                ? null
                : best(onDisk.and(PeerLink::isFit))
                        .map(chosen -> unlessStarting(chosen, onDisk.and(PeerLink::isFit)))
                        .or(() -> best(onDisk.and(PeerLink::answers)))
                        .or(() -> best(link -> link.hasRoom() && link.isFit()))
                        .or(() -> best(link -> link.hasRoom() && link.answers()))
                        .orElse(null);
    }

    /** A server that has just started is busy with its directory and its comparisons. New jobs would wait behind these for seconds. */
    private PeerLink unlessStarting(PeerLink chosen, Predicate<PeerLink> condition) {
        boolean keepsPartner = partner != null
                && peers.hasJustJoined(chosen.node)
                && !peers.hasJustJoined(partner.node)
                && isServer(partner.node)
                && condition.test(partner);
        return keepsPartner ? partner : chosen;
    }

    /** The best server that stays, is in reach and meets a condition. */
    Optional<PeerLink> best(Predicate<PeerLink> condition) {
        return peers.standby(node -> isServer(node) && condition.test(peek(node)))
                .map(this::to);
    }

    /** The link to a member, which is not kept unless it exists. */
    PeerLink peek(NodeId node) {
        PeerLink link = byNode.get(node);
        return link == null ? new PeerLink(peers, node) : link;
    }

    long bytes() {
        return (long) LINK_BYTES * byNode.size();
    }
}
