package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.codec.MemberCodec;
import io.nexusd.codec.MeshProtocol;
import io.nexusd.mesh.gossip.MembershipEvent.ConfigStated;
import io.nexusd.mesh.gossip.MembershipEvent.Located;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.GossipFrame.Alive;
import io.nexusd.proto.mesh.GossipFrame.Left;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.List;
import java.util.Map;

/** Applies the rumours about members, and relays those that are news. Not thread-safe. */
final class MemberRumours {
    /** A node that only sidecars know, and that has answered no dial for this time, has ended. */
    private static final long HEARSAY_MS = 30_000;

    private final Map<NodeId, Long> hearsaySinceMs = new BoundedMap<>(Members.MAX_MEMBERS);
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

    void on(NodeId from, Rumour rumour, long nowMonoMs, long nowWallMs, List<MembershipEvent> events) {
        switch (rumour.getKindCase()) {
            case ALIVE -> onAlive(from, rumour.getAlive(), nowMonoMs, nowWallMs, events);
            case SUSPECT -> detector.onSuspect(rumour.getSuspect(), nowMonoMs, events);
            case DEAD -> detector.onDead(rumour.getDead(), nowMonoMs, events);
            case LEFT -> onLeft(rumour.getLeft(), nowMonoMs, events);
            default -> {}
        }
    }

    private void onAlive(NodeId from, Alive alive, long nowMonoMs, long nowWallMs, List<MembershipEvent> events) {
        NodeIdentity identity = MemberCodec.identity(alive.getIdentity());
        NodeId id = identity.id();
        RemoteMember member = members.find(id).orElse(null);
        if (member != null && alive.getIncarnation() <= member.incarnation()) {
            return;
        }
        if (id.equals(own.id())
                || MeshProtocol.problemWith(alive.getIdentity()).isPresent()
                || !identity.clusterId().equals(own.clusterId())) {
            return;
        }
        if (table.hasLeft(identity, nowMonoMs)) {
            queue.tell(from, Rumours.left(id, identity.startedAtMs()));
            return;
        }
        long removedAt = members.former().incarnation(id);
        // Nobody would pass on the doubt of a restricted sidecar, so it follows its servers.
        if (alive.getIncarnation() <= removedAt && !own.identity().isRestricted()) {
            // The sender has missed the end of the member, or the member has to refute it.
            queue.tell(from, Rumours.dead(id, removedAt));
            return;
        }
        boolean isMoved = member != null && !member.identity().equals(identity);
        boolean isDescribed = member != null && member.incarnation() > 0;
        KnownMember description =
                new KnownMember(id, identity.name(), identity.mesh(), MemberCodec.observed(alive.getObservedList()));
        if (member == null || isMoved) {
            events.add(new Located(description));
        }
        member = table.onVouched(identity, nowMonoMs, nowWallMs, events).orElse(null);
        if (member == null) {
            return;
        }
        members.former().forget(id);
        if (member.vouched(alive)) {
            events.add(new ConfigStated(id, alive.getConfigHash()));
        }
        members.changed(member);
        if (detector.onIncarnation(member, nowMonoMs, events) && isDescribed && !isMoved) {
            member.introduction().forEach(queue::spreadLater);
        } else {
            member.introduction().forEach(queue::spread);
        }
    }

    /** A restricted sidecar speaks of another node. One that is no member is dialed, or the sidecar is told that it has ended. */
    void onHearsay(NodeId from, Rumour rumour, long nowMonoMs, List<MembershipEvent> events) {
        if (!rumour.hasAlive()) {
            return;
        }
        NodeIdentity node = MemberCodec.identity(rumour.getAlive().getIdentity());
        NodeId id = node.id();
        if (id.equals(own.id()) || members.contains(id)) {
            hearsaySinceMs.remove(id);
        } else if (table.hasLeft(node, nowMonoMs)) {
            queue.tell(from, Rumours.left(id, node.startedAtMs()));
        } else if (nowMonoMs - hearsaySinceMs.computeIfAbsent(id, first -> nowMonoMs) > HEARSAY_MS) {
            queue.tell(from, Rumours.dead(id, rumour.getAlive().getIncarnation()));
        } else {
            table.onNamed(new KnownMember(id, node.name(), node.mesh()), nowMonoMs, events);
        }
    }

    private void onLeft(Left left, long nowMonoMs, List<MembershipEvent> events) {
        NodeId id = new NodeId(left.getInstanceUuid());
        boolean isMember = members.contains(id);
        // The departure of a member is relayed with its removal, however this node has heard of it.
        if (!id.equals(own.id()) && table.onLeft(id, left.getStartedAtMs(), nowMonoMs, events) && !isMember) {
            members.former().found(id);
            queue.spread(Rumour.newBuilder().setLeft(left).build());
        }
    }
}
