package io.nexusd.mesh.gossip;

import io.nexusd.bus.Gossip.Neighbours;
import io.nexusd.bus.Links.KnownMember;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import io.nexusd.telemetry.Meters.Sync;
import java.util.List;
import java.util.Optional;

/** A change of the membership table, or something that became due by one. Returned by {@link GossipNode}. */
sealed interface MembershipEvent {
    /** A node became a member. */
    record Joined(NodeIdentity peer) implements MembershipEvent {}

    /**
     * A member was removed.
     *
     * @param successor the next instance of the node, where one is known
     */
    record Removed(NodeIdentity peer, RemovalReason reason, Optional<NodeId> successor) implements MembershipEvent {}

    /** The interest of a member was fetched for the first time, or has changed. */
    record InterestChanged(NodeId id, List<String> filters) implements MembershipEvent {}

    /** A member waits for this node to apply its interest, of which this revision is stored. */
    record InterestAwaited(NodeId id, long revision) implements MembershipEvent {}

    /** The interest of a member is to be fetched. No other fetch is due before {@link MemberTable#onInterestFetched}. */
    record InterestFetchDue(NodeId id, Sync trigger) implements MembershipEvent {}

    /** The list of members that a member knows is to be fetched. */
    record MembersFetchDue(NodeId id) implements MembershipEvent {}

    /** A member named a node that is not a member here. */
    record Learned(KnownMember member) implements MembershipEvent {}

    /** The name or the address of a member changed. */
    record IdentityChanged(NodeIdentity before, NodeIdentity after) implements MembershipEvent {}

    /** Two live nodes have the same name and the same address. */
    record Conflict(NodeIdentity one, NodeIdentity other) implements MembershipEvent {}

    /** A member became suspected, or was heard again. */
    record SuspicionChanged(NodeIdentity peer, boolean suspected, long silentMs) implements MembershipEvent {}

    /** The members with lasting links are others. */
    record NeighboursChanged(Neighbours neighbours) implements MembershipEvent {}

    /** A rumour has told the endpoints of a member. */
    record Located(KnownMember member) implements MembershipEvent {}

    /** A rumour has told the hash of the configuration of a member. */
    record ConfigStated(NodeId id, long hash) implements MembershipEvent {}

    /** These members route by a revision of the interest of this node, or by a later one. */
    record InterestConfirmed(List<NodeId> members, long revision) implements MembershipEvent {}

    /** An outbound link is to be closed and dialed again. */
    record LinkSilent(NodeId id, long silentMs) implements MembershipEvent {}

    /** Rumours are to be sent to each of the receivers. */
    record Send(List<NodeId> receivers, List<Rumour> rumours) implements MembershipEvent {}

    /** {@link GossipNode#flush} is to be called after this time. */
    record FlushDue(long delayMs) implements MembershipEvent {}
}
