package io.nexusd.core.cluster;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rank;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the members that keep state: owners, standbys, key holders and heirs. Rank counts first, and then the zone. Room counts last: a
 * member without room declines, and the caller then leaves it out. Does no I/O. Not thread-safe.
 */
public final class Placement {
    private static final int MAX_LOST = 64;

    private final NotePeers peers;
    /** The members that state a rank above that of this node. */
    private final Set<NodeId> superiors = new LinkedHashSet<>();

    /** The names of the members of at least that rank which were removed without a drain, and have not returned. */
    private final Set<String> lostEquals = BoundedMap.newSet(MAX_LOST);

    private boolean hasMetSuperior;

    Placement(NotePeers peers) {
        this.peers = peers;
    }

    void onUp(NodeId member) {
        lostEquals.remove(peers.name(member));
        if (ownRank().isBelow(peers.rank(member))) {
            superiors.add(member);
            hasMetSuperior = true;
        }
    }

    void onDown(NodeId member) {
        superiors.remove(member);
        if (peers.isMember(member) && isStayingEqual(member)) {
            lostEquals.add(peers.name(member));
        }
    }

    /** Whether a node of at least the rank of this one may be cut off or restarting. */
    public boolean missesEqual() {
        return !lostEquals.isEmpty()
                || peers.members().stream().anyMatch(member -> isStayingEqual(member) && !peers.isReachable(member));
    }

    private boolean isStayingEqual(NodeId member) {
        return !isBelow(member) && !peers.isDraining(member);
    }

    private Rank ownRank() {
        return peers.rank(peers.self());
    }

    /** Whether a member or this node is a sidecar, which keeps nothing for others. */
    public boolean isSidecar(NodeId node) {
        return peers.isRanked() && peers.rank(node) == Rank.SIDECAR;
    }

    /** Whether a member has a lower rank than this node. */
    public boolean isBelow(NodeId member) {
        return peers.rank(member).isBelow(ownRank());
    }

    /** Whether a member states a higher rank than this node. */
    public boolean isAbove(NodeId member) {
        return superiors.contains(member);
    }

    /** Whether a member of a higher rank is not draining. It may be out of reach at present. */
    public boolean isOutranked() {
        for (NodeId member : superiors) {
            if (!peers.isDraining(member)) {
                return true;
            }
        }
        return false;
    }

    /** The members of the highest rank above that of this node that can take state now, the nearest first. A key spreads the load. */
    public List<NodeId> owners(String key) {
        int seed = 31 * peers.self().value().hashCode() + key.hashCode();
        return ofFirstRank(superiors.stream()
                .filter(peers::canStandBy)
                .sorted(byRank().thenComparing(member -> !peers.isInOwnZone(member))
                        .thenComparingLong(member ->
                                new SplittableRandom(31L * seed + member.value().hashCode()).nextLong()))
                .toList());
    }

    /** The best member in reach that can store the sessions and retained publishes of this node. */
    public Optional<NodeId> keeper() {
        return superiors.isEmpty() ? Optional.empty() : peers.standby(this::isAbove);
    }

    /** Whether a keeper is out of reach that has probably not ended. */
    public boolean expectsKeeper() {
        return !superiors.isEmpty()
                && superiors.stream()
                        .anyMatch(member ->
                                !peers.isReachable(member) && !peers.isRefused(member) && !peers.isDraining(member));
    }

    /** Whether this node is a sidecar that reaches no server. */
    public boolean lacksServer() {
        return isSidecar(peers.self()) && !peers.hasStandby(any -> true);
    }

    /** Whether new jobs go to other nodes. */
    public boolean submitsJobs() {
        return isOutranked() || (isSidecar(peers.self()) && (hasMetSuperior || lacksServer()));
    }

    /** Whether this node is a sidecar that takes no new job itself. */
    public boolean needsServer() {
        return isSidecar(peers.self()) && submitsJobs();
    }

    /** Whether a member of a higher rank is neither draining nor known to have ended. */
    public boolean expectsOwner() {
        for (NodeId member : superiors) {
            if (!peers.isDraining(member) && (peers.isReachable(member) || !peers.isRefused(member))) {
                return true;
            }
        }
        return false;
    }

    /** The members that may own jobs. Sidecars do so only while there is no server. */
    public List<NodeId> jobOwners() {
        return lacksServer()
                ? peers.members()
                : peers.members().stream().filter(member -> !isSidecar(member)).toList();
    }

    /** Whether a member states that it has a data directory. */
    public boolean hasDisk(NodeId member) {
        return peers.identity(member).filter(NodeIdentity::hasDisk).isPresent();
    }

    /** The suitable members that can keep a replica for this node, the best first. */
    Stream<NodeId> standbys(Predicate<NodeId> isSuitable) {
        return peers.available(member -> !isSidecar(member) && isSuitable.test(member))
                .sorted(preference());
    }

    /**
     * The suitable members of the highest rank that can take over the state of this node, the best first.
     *
     * @param isStored whether the state outlasts this process, so that it stays here instead of moving to a lower rank
     */
    public List<NodeId> heirs(Predicate<NodeId> isSuitable, boolean isStored) {
        boolean mayMoveDown = !isStored && !peers.isAnyArriving();
        return ofFirstRank(peers.available(member -> (mayMoveDown || !isBelow(member)) && isSuitable.test(member))
                .sorted(preference())
                .toList());
    }

    private List<NodeId> ofFirstRank(List<NodeId> sorted) {
        return sorted.stream()
                .takeWhile(member -> peers.rank(member) == peers.rank(sorted.get(0)))
                .toList();
    }

    /** A number that grows with the rank. */
    int level(NodeId member) {
        return switch (peers.rank(member)) {
            case SIDECAR -> 0;
            case SERVER -> 1;
            case SERVER_WITH_DISK -> 2;
        };
    }

    private Comparator<NodeId> byRank() {
        return Comparator.comparingInt(member -> -level(member));
    }

    /** Within a rank: distant members, then neighbours, then the next by id, so that each node serves about one other. */
    private Comparator<NodeId> preference() {
        return byRank().thenComparingInt(id -> -peers.distance(id))
                .thenComparing(id -> !peers.isNeighbour(id))
                .thenComparing(id -> id.compareTo(peers.self()) < 0)
                .thenComparing(Comparator.naturalOrder());
    }
}
