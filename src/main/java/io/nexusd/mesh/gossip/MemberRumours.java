package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.mesh.gossip.MembershipEvent.ConfigStated;
import io.nexusd.mesh.gossip.MembershipEvent.Located;
import io.nexusd.model.Capability;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Rumour;
import java.util.List;

/** Applies the rumours about members, and relays those that are news. Not thread-safe. */
final class MemberRumours {
    private final OwnState own;
    private final Members members;
    private final MemberTable table;
    private final FailureDetector detector;
    private final RumourQueue queue;

    MemberRumours(OwnState own, Members members, MemberTable table, FailureDetector detector, RumourQueue queue) {
        this.own = own;
        this.members = members;
        this.table = table;
        this.detector = detector;
        this.queue = queue;
    }

    void on(NodeId from, Rumour.OfMember rumour, long nowMonoMs, long nowWallMs, List<MembershipEvent> events) {
        if (rumour instanceof Rumour.Alive alive) {
            onAlive(from, alive, nowMonoMs, nowWallMs, events);
        } else if (rumour instanceof Rumour.Suspect suspect) {
            detector.onSuspect(suspect, nowMonoMs, events);
        } else if (rumour instanceof Rumour.Dead dead) {
            detector.onDead(dead, nowMonoMs, events);
        } else if (rumour instanceof Rumour.Left left) {
            onLeft(left, nowMonoMs, events);
        } else if (rumour instanceof Rumour.Named named) {
            table.onNamed(new KnownMember(named.id(), named.name(), named.mesh(), named.observed()), nowMonoMs, events);
        }
    }

    private void onAlive(
            NodeId from, Rumour.Alive alive, long nowMonoMs, long nowWallMs, List<MembershipEvent> events) {
        NodeIdentity identity = alive.identity();
        NodeId id = identity.id();
        RemoteMember member = members.find(id).orElse(null);
        if (member != null && alive.incarnation() <= member.incarnation()) {
            return;
        }
        if (id.equals(own.id())
                || !identity.has(Capability.GOSSIP)
                || !identity.clusterId().equals(own.clusterId())) {
            return;
        }
        if (table.hasLeft(identity, nowMonoMs)) {
            queue.tell(from, new Rumour.Left(id, identity.startedAtMs()));
            return;
        }
        long removedAt = members.former().incarnation(id);
        if (alive.incarnation() <= removedAt) {
            // The sender has missed the end of the member, or the member has to refute it.
            queue.tell(from, new Rumour.Dead(id, removedAt));
            return;
        }
        boolean isMoved = member != null && !member.identity().equals(identity);
        boolean isDescribed = member != null && member.incarnation() > 0;
        KnownMember description = new KnownMember(id, identity.name(), identity.mesh(), alive.observed());
        if (member == null || isMoved) {
            events.add(new Located(description));
        }
        member = table.onVouched(identity, nowMonoMs, nowWallMs, events).orElse(null);
        if (member == null) {
            return;
        }
        members.former().forget(id);
        if (member.vouched(alive)) {
            events.add(new ConfigStated(id, alive.configHash()));
        }
        members.changed(member);
        if (detector.onIncarnation(member, nowMonoMs, events) && isDescribed && !isMoved) {
            member.introduction().forEach(queue::spreadLater);
        } else {
            member.introduction().forEach(queue::spread);
        }
    }

    private void onLeft(Rumour.Left left, long nowMonoMs, List<MembershipEvent> events) {
        boolean isMember = members.contains(left.id());
        // The departure of a member is relayed with its removal, however this node has heard of it.
        if (!left.id().equals(own.id())
                && table.onLeft(left.id(), left.startedAtMs(), nowMonoMs, events)
                && !isMember) {
            members.former().found(left.id());
            queue.spread(left);
        }
    }
}
