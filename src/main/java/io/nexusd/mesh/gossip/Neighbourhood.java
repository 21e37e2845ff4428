package io.nexusd.mesh.gossip;

import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The members that this node watches and tells its rumours: its predecessor and its successor on each of up to four hash rings. Nodes with
 * the same members choose each other, so every member is watched, and a member that comes or goes changes few links. Not thread-safe.
 */
final class Neighbourhood {
    private static final int MAX_RINGS = 4;

    /** A mesh gets one ring for this many nodes of its limit, so that it has a quarter of the links when it becomes sparse. */
    private static final int NODES_PER_RING = 8;

    private final long ownKey;
    private final boolean isRestricted;
    private final Spokes spokes;
    private final Members members;
    /** Accused neighbours remain neighbours, but the rings pass them over: a node that has lost all of its own finds others. */
    private final Set<RemoteMember> passedOver = new HashSet<>();
    /** The successor and the predecessor on each ring; null without members. */
    private RemoteMember[] nearest = new RemoteMember[0];

    private long[] distances = new long[0];
    private List<RemoteMember> neighbours = List.of();
    private List<NodeId> ids = List.of();
    private boolean needsSearch;
    private boolean isChanged;

    Neighbourhood(OwnState own, Members members) {
        this.ownKey = own.key();
        this.isRestricted = own.identity().isRestricted();
        this.spokes = new Spokes(own);
        this.members = members;
    }

    /** The neighbours as of the last {@link #review}. */
    List<RemoteMember> neighbours() {
        return neighbours;
    }

    List<NodeId> ids() {
        return ids;
    }

    /** The number of nodes that watch a member and are believed. */
    int watchers(RemoteMember member) {
        return member.identity().isRestricted()
                ? spokes.watchers()
                : Math.min(nearest.length, members.size() - members.restricted());
    }

    void onJoined(RemoteMember member) {
        isChanged |= spokes.add(member);
        if (passedOver.contains(member) || isRestricted || member.identity().isRestricted()) {
            return;
        }
        for (int side = 0; side < nearest.length; side += 2) {
            long ahead = Fingerprint.place(member.key(), side / 2) - Fingerprint.place(ownKey, side / 2);
            offer(member, side, ahead);
            offer(member, side + 1, -ahead);
        }
    }

    private void offer(RemoteMember member, int side, long distance) {
        if (nearest[side] == null || Long.compareUnsigned(distance, distances[side]) < 0) {
            nearest[side] = member;
            distances[side] = distance;
            isChanged = true;
        }
    }

    void onRemoved(NodeId id) {
        isChanged |= spokes.remove(id);
        needsSearch |= passedOver.removeIf(member -> member.id().equals(id));
        for (RemoteMember member : nearest) {
            needsSearch |= member != null && member.id().equals(id);
        }
    }

    void setPassedOver(RemoteMember member, boolean isPassedOver) {
        needsSearch |= isPassedOver ? passedOver.add(member) : passedOver.remove(member);
    }

    /** Applies the changes of the members. Returns whether the neighbours are others than before. */
    boolean review() {
        int sides = 2 * Math.max(1, Math.min(MAX_RINGS, members.fullMeshLimit() / NODES_PER_RING));
        if (needsSearch || sides != nearest.length) {
            nearest = new RemoteMember[sides];
            distances = new long[sides];
            members.unordered().forEach(this::onJoined);
        } else if (!isChanged) {
            return false;
        }
        needsSearch = false;
        isChanged = false;
        List<RemoteMember> found = new ArrayList<>(passedOver);
        found.sort((one, other) -> one.id().compareTo(other.id()));
        Arrays.stream(nearest).filter(member -> member != null).distinct().forEach(found::add);
        found.addAll(spokes.neighbours(passedOver));
        boolean isSame = found.size() == neighbours.size() && new HashSet<>(found).containsAll(neighbours);
        neighbours = List.copyOf(found);
        ids = found.stream().map(RemoteMember::id).toList();
        return !isSame;
    }
}
