package io.nexusd.mesh.gossip;

import io.nexusd.bus.Gossip.Neighbours;
import io.nexusd.mesh.gossip.MembershipEvent.Learned;
import io.nexusd.mesh.gossip.MembershipEvent.NeighboursChanged;
import io.nexusd.model.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Turns the neighbourhood into the lasting links that the dialer keeps, and starts and ends the watch of each member. Not thread-safe. */
final class NeighbourPlan {
    private final Members members;
    private final MemberTable table;
    private final Neighbourhood neighbourhood;
    private final FailureDetector detector;
    private Neighbours plan = Neighbours.ALL;

    NeighbourPlan(Members members, MemberTable table, Neighbourhood neighbourhood, FailureDetector detector) {
        this.members = members;
        this.table = table;
        this.neighbourhood = neighbourhood;
        this.detector = detector;
    }

    boolean isNeighbour(NodeId id) {
        return plan.contains(id);
    }

    /** A step can cross the limit and return, so a new member may have been admitted by the rules of the other kind of mesh. */
    void onJoined(RemoteMember member, long nowMonoMs, List<MembershipEvent> events) {
        if (plan.sparse() && members.isSparse()) {
            member.unwatch();
        } else if (!plan.sparse() && !members.isSparse() && !member.isWatched()) {
            member.watchFrom(nowMonoMs);
            events.add(new Learned(member.description()));
        }
    }

    /** Adds a change of the plan to the events of a step. */
    void review(long nowMonoMs, List<MembershipEvent> events) {
        boolean isChanged = neighbourhood.review();
        if (members.isSparse() && (isChanged || !plan.sparse())) {
            planSparse(nowMonoMs, events);
        } else if (!members.isSparse() && plan.sparse()) {
            planFull(nowMonoMs, events);
        }
    }

    private void planSparse(long nowMonoMs, List<MembershipEvent> events) {
        Set<NodeId> ids = new HashSet<>(neighbourhood.ids());
        Neighbours before = plan;
        plan = new Neighbours(true, ids);
        if (!before.sparse()) {
            // Ahead of the new members, which would all be dialed otherwise.
            events.add(0, new NeighboursChanged(plan));
        }
        List<RemoteMember> watched = before.sparse()
                ? before.ids().stream()
                        .sorted()
                        .flatMap(id -> members.find(id).stream())
                        .toList()
                : members.all();
        for (RemoteMember member : watched) {
            if (member.isWatched() && !ids.contains(member.id())) {
                member.unwatch();
                detector.onUnwatched(member, events);
            }
        }
        // The first interval is for the dial.
        neighbourhood.neighbours().forEach(member -> member.watchFrom(nowMonoMs + table.beaconIntervalMs()));
        events.add(new NeighboursChanged(plan));
    }

    private void planFull(long nowMonoMs, List<MembershipEvent> events) {
        plan = Neighbours.ALL;
        events.add(new NeighboursChanged(plan));
        for (RemoteMember member : members.all()) {
            // Many links are dialed at once.
            member.watchFrom(nowMonoMs + table.peerTimeoutMs());
            if (!member.isLinked()) {
                events.add(new Learned(member.description()));
            }
        }
    }
}
