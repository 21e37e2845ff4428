package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.FRONTEND_GRPC;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_GOSSIP;
import static io.nexusd.bus.Component.MESH_LINK;

import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** The membership table of this node: members, their state and their interest. Gossip owns it. */
public final class Membership {
    /** A node has become a member: it has proven its identity over a link, or a member has vouched for it. In order with PEER_DOWN and PEER_INTEREST. */
    @Flow(
            from = MESH_GOSSIP,
            to = {CORE_ROUTING, FRONTEND_ADMIN, MESH_DIALER, MESH_LINK})
    public static final Address<PeerUp> PEER_UP = new Address<>("membership.peer-up");

    /** A member has another name or endpoint than before. In order with PEER_UP and PEER_DOWN. */
    @Flow(
            from = MESH_GOSSIP,
            to = {CORE_ROUTING, FRONTEND_ADMIN})
    public static final Address<NodeIdentity> PEER_CHANGED = new Address<>("membership.peer-changed");

    /**
     * A member was removed. Routing forgets its interest, dialer closes its queue, link ends the links of a dead one.
     * Follows each PEER_UP exactly once, unless the process stops first.
     */
    @Flow(
            from = MESH_GOSSIP,
            to = {CORE_ROUTING, FRONTEND_ADMIN, MESH_DIALER, MESH_LINK})
    public static final Address<PeerDown> PEER_DOWN = new Address<>("membership.peer-down");

    /**
     * A member became suspected, or was heard again. Dialer opens a second connection to a suspected member, because a connection
     * that lost packets may stay silent for much longer than the network was down.
     */
    @Flow(
            from = MESH_GOSSIP,
            to = {CORE_ROUTING, MESH_DIALER})
    public static final Address<PeerSuspected> PEER_SUSPECTED = new Address<>("membership.peer-suspected");

    /**
     * The complete interest of a member, which replaces the earlier one. Sent after PEER_UP of the member, once its interest is
     * known, and after each change; it may never come when the member is removed before.
     */
    @Flow(from = MESH_GOSSIP, to = CORE_ROUTING)
    public static final Address<PeerInterest> PEER_INTEREST = new Address<>("membership.peer-interest");

    /**
     * A member waits until this node has applied its interest. In order with PEER_INTEREST, so the router has applied that interest when
     * this arrives. Repeated with each heartbeat of the member while it waits.
     */
    @Flow(from = MESH_GOSSIP, to = CORE_ROUTING)
    public static final Address<InterestAwaited> INTEREST_AWAITED = new Address<>("membership.interest-awaited");

    /**
     * Waits until every member has applied the interest of this node, with all subscriptions that the router has added before this
     * request, or the time has expired.
     */
    @Flow(from = FRONTEND_GRPC, to = MESH_GOSSIP)
    public static final Query<AwaitInterest, InformedMembers> AWAIT_INTEREST =
            Query.patient("membership.await-interest");

    /** A wait of AWAIT_INTEREST has expired. Its subscription reads from their logs what the missing members do not forward to it. */
    @Flow(from = MESH_GOSSIP, to = CORE_ROUTING)
    public static final Address<Unconfirmed> INTEREST_UNCONFIRMED = new Address<>("membership.interest-unconfirmed");

    /** Requests the membership table. */
    @Flow(
            from = {FRONTEND_ADMIN, FRONTEND_GRPC, MESH_LINK},
            to = MESH_GOSSIP)
    public static final Query<Void, Peers> PEERS = new Query<>("membership.peers");

    /** The members that have no access rules, although this server has some, are others than before. */
    @Flow(from = MESH_GOSSIP, to = FRONTEND_ADMIN)
    public static final Address<WithoutRules> WITHOUT_RULES = new Address<>("membership.without-rules");

    private Membership() {}

    /** All members without access rules. */
    public record WithoutRules(Set<NodeId> ids) {
        public WithoutRules {
            ids = Set.copyOf(ids);
        }
    }

    /** A new member. */
    public record PeerUp(NodeIdentity peer) {}

    /**
     * A removed member.
     *
     * @param successor the next instance of the same node, where one is known
     */
    public record PeerDown(NodeId id, RemovalReason reason, Optional<NodeId> successor) {}

    /** A member that is suspected, or no longer suspected. */
    public record PeerSuspected(NodeId id, boolean suspected) {}

    /** The interest of a member: distinct filters in ascending byte order. */
    public record PeerInterest(NodeId id, List<String> filters) {
        public PeerInterest {
            filters = List.copyOf(filters);
        }
    }

    /** The revision of the interest of a member that this node holds. */
    public record InterestAwaited(NodeId id, long revision) {}

    /** The longest time to wait, in milliseconds, and the filters of the subscription. */
    public record AwaitInterest(int withinMs, List<String> filters) {
        public AwaitInterest {
            filters = List.copyOf(filters);
        }
    }

    /**
     * The members that know a subscription of this node.
     *
     * @param total the number of all other members
     * @param informed how many of them have confirmed that they route by an interest with the subscription
     */
    public record InformedMembers(int total, int informed) {}

    /** The members that have not confirmed a subscription, which began at most this long ago. */
    public record Unconfirmed(List<NodeId> members, long withinNs) {
        public Unconfirmed {
            members = List.copyOf(members);
        }
    }

    /** This node and all other members, in the order of their ids. */
    public record Peers(NodeIdentity self, List<PeerView> peers) {
        public Peers {
            peers = List.copyOf(peers);
        }

        /** Whether a call to each member opens no link, and takes at most this many calls. */
        public boolean canCallEach(int maxCalls) {
            return peers.size() <= maxCalls && peers.stream().allMatch(PeerView::neighbour);
        }
    }

    /** The state of a member. A dead member is removed from the table and has no state. */
    public enum State {
        ALIVE,
        /** Silent for two beacon intervals, or accused of that by its neighbours. */
        SUSPECTED
    }

    /**
     * One entry of the membership table.
     *
     * @param lastHeardMs wall clock when the member was last heard, milliseconds since the epoch
     * @param topicHash hash of {@code filters}
     * @param filters its interest as last fetched
     * @param linked whether an outbound link to it is up
     * @param encrypted whether that link uses TLS; empty without a link, and where the node that sent this entry does not state it
     * @param reachedAt the address at which it answered the last dial of this node
     * @param neighbour whether a lasting link to it is expected; the link to any other member opens on demand
     */
    public record PeerView(
            NodeIdentity peer,
            State state,
            long lastHeardMs,
            long topicHash,
            List<String> filters,
            boolean linked,
            Optional<Boolean> encrypted,
            Optional<Endpoint> reachedAt,
            OptionalLong roundTripUs,
            OptionalLong clockAheadMs,
            boolean neighbour) {
        public PeerView {
            filters = List.copyOf(filters);
        }

        /** The entry of a neighbour. */
        public PeerView(
                NodeIdentity peer,
                State state,
                long lastHeardMs,
                long topicHash,
                List<String> filters,
                boolean linked,
                Optional<Boolean> encrypted,
                Optional<Endpoint> reachedAt,
                OptionalLong roundTripUs,
                OptionalLong clockAheadMs) {
            this(
                    peer,
                    state,
                    lastHeardMs,
                    topicHash,
                    filters,
                    linked,
                    encrypted,
                    reachedAt,
                    roundTripUs,
                    clockAheadMs,
                    true);
        }
    }
}
