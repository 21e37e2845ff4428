package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_DISCOVERY;
import static io.nexusd.bus.Component.MESH_GOSSIP;
import static io.nexusd.bus.Component.MESH_LINK;

import io.nexusd.model.Endpoint;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.util.List;
import java.util.OptionalLong;

/** Links to other nodes, the heartbeats over them, and beacons. */
public final class Links {
    /**
     * The heartbeat of this node: discovery sends it as a beacon, dialer over the outbound links, meshapi over the inbound links.
     * Published once per beacon interval, and within milliseconds after a change. The first one is published when the mesh
     * listener is bound and the address of this host is known.
     */
    @Flow(
            from = MESH_GOSSIP,
            to = {CORE_ROUTING, MESH_DIALER, MESH_DISCOVERY, MESH_LINK})
    public static final Address<LocalHeartbeat> LOCAL_HEARTBEAT = new Address<>("links.local-heartbeat");

    /**
     * A beacon of another node of this cluster, unverified: a candidate to dial. Beacons
     * are lost, repeated and reordered by the network.
     */
    @Flow(from = MESH_DISCOVERY, to = MESH_DIALER)
    public static final Address<BeaconReceived> BEACON_RECEIVED = new Address<>("links.beacon-received");

    /**
     * An outbound link is up and the peer has stated its identity. Sent again without a LINK_DOWN when a silent link is replaced by
     * a new one. In order with LINK_DOWN of the same node.
     */
    @Flow(
            from = MESH_DIALER,
            to = {CORE_ROUTING, MESH_GOSSIP, MESH_LINK})
    public static final Address<LinkUp> LINK_UP = new Address<>("links.link-up");

    /** An outbound link was closed as idle; or it broke or could not be opened on demand, and dialer is dialing again. Not sent for the links that this node closes when it stops. */
    @Flow(
            from = MESH_DIALER,
            to = {CORE_ROUTING, MESH_GOSSIP, MESH_LINK})
    public static final Address<LinkDown> LINK_DOWN = new Address<>("links.link-down");

    /** What the configuration says about other nodes. Sent before the first round of dials ends, and at each change. */
    @Flow(from = MESH_DIALER, to = CORE_ROUTING)
    public static final Address<Prospect> PROSPECT = new Address<>("links.prospect");

    /** This node is cut off from its mesh, for another reason than before, or no longer. */
    @Flow(
            from = MESH_DIALER,
            to = {CORE_ROUTING, FRONTEND_ADMIN})
    public static final Address<Isolation> ISOLATION = new Address<>("links.isolation");

    /** The host of an endpoint has answered that nothing listens there. */
    @Flow(from = MESH_DIALER, to = CORE_ROUTING)
    public static final Address<Endpoint> DIAL_REFUSED = new Address<>("links.dial-refused");

    /**
     * A node of this cluster has opened a link to this node, or has stated a new name or address over an open one. Dialer dials the
     * node at once unless it has a link to it, or the mesh is sparse.
     */
    @Flow(
            from = MESH_LINK,
            to = {MESH_DIALER, MESH_GOSSIP})
    public static final Address<PeerConnected> PEER_CONNECTED = new Address<>("links.peer-connected");

    /** A heartbeat was received over an outbound or an inbound link. */
    @Flow(
            from = {MESH_DIALER, MESH_LINK},
            to = MESH_GOSSIP)
    public static final Address<HeartbeatReceived> HEARTBEAT_RECEIVED = new Address<>("links.heartbeat-received");

    /**
     * Something other than a heartbeat was received over a link, such as a part of a long message. It shows that the peer is
     * alive while heartbeats are delayed by load. Published at most twice a second per link, and once per beacon interval.
     */
    @Flow(
            from = {MESH_DIALER, MESH_LINK},
            to = MESH_GOSSIP)
    public static final Address<PeerActive> PEER_ACTIVE = new Address<>("links.peer-active");

    /** A node that this sidecar has dialed has stated its id, but does not answer the hello. It may be a sidecar that waits likewise. */
    @Flow(from = MESH_DIALER, to = MESH_LINK)
    public static final Address<NodeId> HELLO_UNANSWERED = new Address<>("links.hello-unanswered");

    /** A member has named a node that this node does not know. Dialer dials it unless it has a link to it. */
    @Flow(
            from = MESH_GOSSIP,
            to = {MESH_DIALER, MESH_LINK})
    public static final Address<PeerLearned> PEER_LEARNED = new Address<>("links.peer-learned");

    /**
     * A peer was removed from the configuration of this node, or this node from the configuration of the peer, and no other
     * source names the peer. Gossip removes the member, meshapi closes its links. The peer is accepted again when it dials this
     * node.
     */
    @Flow(
            from = MESH_DIALER,
            to = {MESH_GOSSIP, MESH_LINK})
    public static final Address<PeerRemoved> PEER_REMOVED = new Address<>("links.peer-removed");

    /**
     * Another node, or this node itself, answered at an address that a node advertises. The advertising node may have restarted in
     * the meantime.
     */
    @Flow(from = MESH_DIALER, to = MESH_GOSSIP)
    public static final Address<WrongAddress> WRONG_ADDRESS = new Address<>("links.wrong-address");

    /** A peer has applied the interest of this node. Sent only while this node waits for it. */
    @Flow(from = MESH_LINK, to = MESH_GOSSIP)
    public static final Address<InterestConfirmed> INTEREST_CONFIRMED = new Address<>("links.interest-confirmed");

    /** Fetches the complete interest of a peer over its link. Fails when the link is down or breaks. */
    @Flow(from = MESH_GOSSIP, to = MESH_DIALER)
    public static final Query<FetchInterest, NodeInterest> FETCH_INTEREST = Query.patient("links.fetch-interest");

    /**
     * Fetches the members that a peer knows over its link. Fails when the link is down or breaks, and for a peer of protocol
     * version 1.
     */
    @Flow(from = MESH_GOSSIP, to = MESH_DIALER)
    public static final Query<FetchMembers, KnownMembers> FETCH_MEMBERS = Query.patient("links.fetch-members");

    /** Requests the complete interest of this node, to answer a peer. */
    @Flow(from = MESH_LINK, to = MESH_GOSSIP)
    public static final Query<Void, NodeInterest> INTEREST = new Query<>("links.interest");

    /** Requests the members that this node knows, itself included, to answer a peer. */
    @Flow(from = MESH_LINK, to = MESH_GOSSIP)
    public static final Query<Void, KnownMembers> MEMBERS = new Query<>("links.members");

    /** Requests the configured peers, by which another node tells whether this one belongs to its mesh. */
    @Flow(from = MESH_LINK, to = MESH_DIALER)
    public static final Query<Void, Seeds> SEEDS = new Query<>("links.seeds");

    private Links() {}

    /** Whether {@code peers.static} or {@code peers.dns} is set, and the endpoints that they name at present. */
    public record Seeds(boolean areConfigured, List<Endpoint> endpoints) {
        public Seeds {
            endpoints = List.copyOf(endpoints);
        }
    }

    /**
     * The heartbeat of this node.
     *
     * @param membersHash hash over the ids of the members that this node knows, itself included
     * @param beaconIntervalMs the interval of heartbeats without a change
     * @param awaitedRevision the revision of the interest of this node, while a subscription waits for the members to apply it;
     *     otherwise 0
     * @param configHash hash of the configuration of this node, where it should be the same on all nodes; 0 before it is known
     */
    public record LocalHeartbeat(
            NodeIdentity self,
            Heartbeat heartbeat,
            long membersHash,
            int beaconIntervalMs,
            long awaitedRevision,
            long configHash) {
        /** Whether the two heartbeats differ in nothing but their time. */
        public boolean equalsIgnoringTime(LocalHeartbeat other) {
            return self.equals(other.self)
                    && membersHash == other.membersHash
                    && beaconIntervalMs == other.beaconIntervalMs
                    && awaitedRevision == other.awaitedRevision
                    && configHash == other.configHash
                    && heartbeat.topicHash() == other.heartbeat.topicHash()
                    && heartbeat.retainedHash() == other.heartbeat.retainedHash()
                    && heartbeat.leaving() == other.heartbeat.leaving();
        }
    }

    /** A received beacon and its source address. */
    public record BeaconReceived(Heartbeat heartbeat, String fromIp) {}

    /**
     * An outbound link that is up.
     *
     * @param dialed the address at which the node answered
     * @param topicHash hash of its interest at that moment
     * @param localIp the local address of the connection, empty when unknown
     * @param encrypted whether the link uses TLS
     */
    public record LinkUp(NodeIdentity peer, Endpoint dialed, long topicHash, String localIp, boolean encrypted) {
        public LinkUp(NodeIdentity peer, Endpoint dialed, long topicHash) {
            this(peer, dialed, topicHash, "", false);
        }
    }

    /**
     * An outbound link that has ended.
     *
     * @param idle whether it was closed because nothing needed it, which says nothing about the peer
     */
    public record LinkDown(NodeId id, boolean idle) {
        /** A broken link. */
        public LinkDown(NodeId id) {
            this(id, false);
        }
    }

    /**
     * An inbound link whose peer has stated its identity.
     *
     * @param fromIp the remote address of the connection; the mesh endpoint that the peer advertises may be unreachable from here
     * @param localIp the local address of the connection, empty when unknown
     */
    public record PeerConnected(NodeIdentity peer, String fromIp, long topicHash, String localIp) {
        public PeerConnected(NodeIdentity peer, String fromIp, long topicHash) {
            this(peer, fromIp, topicHash, "");
        }
    }

    /**
     * A heartbeat that was received over a link.
     *
     * @param membersHash hash over the ids of the members that the sender knows, itself included
     * @param roundTripUs measured round trip in microseconds, where the heartbeat answered one of this node
     * @param clockAheadMs how far the sender's wall clock is ahead of this node's in milliseconds, where it could be measured
     * @param beaconIntervalMs the sender's interval of heartbeats, 0 where it is not stated
     * @param awaitedRevision as in {@link LocalHeartbeat}
     * @param configHash as in {@link LocalHeartbeat}; 0 where it is not stated
     */
    public record HeartbeatReceived(
            Heartbeat heartbeat,
            long membersHash,
            OptionalLong roundTripUs,
            OptionalLong clockAheadMs,
            int beaconIntervalMs,
            long awaitedRevision,
            long configHash) {}

    /**
     * A peer from which bytes were received.
     *
     * @param agoMs the time since then, in milliseconds
     */
    public record PeerActive(NodeId id, long agoMs) {}

    /** A node as a member describes it. */
    public record PeerLearned(KnownMember member) {}

    /**
     * A dial that reached another node than the expected one.
     *
     * @param expected the node that advertises the endpoint
     * @param answered the node that answered; this node's own identity where the address leads back to this node
     */
    public record WrongAddress(NodeId expected, Endpoint endpoint, NodeIdentity answered) {}

    /** A peer that was removed from the configuration. */
    public record PeerRemoved(NodeId id) {}

    /** The peer whose interest is fetched. */
    public record FetchInterest(NodeId id) {}

    /** A revision of the interest of this node by which a peer forwards messages, or a later one. */
    public record InterestConfirmed(NodeId id, long revision) {}

    /**
     * The interest of a node: its distinct filters in ascending byte order and their hash.
     *
     * @param revision grows with each change; 0 where the node does not state it
     */
    public record NodeInterest(NodeId id, List<String> filters, long topicHash, long revision) {
        public NodeInterest {
            filters = List.copyOf(filters);
        }

        public NodeInterest(NodeId id, List<String> filters, long topicHash) {
            this(id, filters, topicHash, 0);
        }
    }

    /** The peer whose members are fetched. */
    public record FetchMembers(NodeId id) {}

    /** The members that a node knows, itself included. */
    public record KnownMembers(List<KnownMember> members) {
        public KnownMembers {
            members = List.copyOf(members);
        }
    }

    /**
     * A member as another member describes it.
     *
     * @param mesh the endpoint that it advertises
     * @param observed further endpoints: where it answered a dial of the describing member, or where its connection came from
     */
    public record KnownMember(NodeId id, String name, Endpoint mesh, List<Endpoint> observed) {
        /** Further observations are discarded. */
        public static final int MAX_OBSERVED = 4;

        public KnownMember {
            observed = List.copyOf(observed.size() > MAX_OBSERVED ? observed.subList(0, MAX_OBSERVED) : observed);
        }

        public KnownMember(NodeId id, String name, Endpoint mesh) {
            this(id, name, mesh, List.of());
        }
    }

    /** Whether a node can expect peers. */
    public enum Prospect {
        /** It looks for none, or its list and DNS name only itself. */
        ALONE,
        /** It listens for beacons. */
        POSSIBLE,
        /** Its list or DNS names other nodes, or DNS has not answered. */
        NAMED
    }

    /** Why a node is cut off from its mesh, as a sentence for operators and applications. */
    public record Isolation(Kind kind, String reason) {
        public static final Isolation NONE = new Isolation(Kind.NONE, "");

        /** The degrees of isolation. */
        public enum Kind {
            NONE,
            /** A sidecar has no server. It still exchanges messages with other sidecars. */
            NO_SERVER,
            /** A sidecar has no member, and a configured peer refuses its link. */
            REFUSED,
            /** No node can accept the certificate of this one. */
            INVALID_CERTIFICATE
        }

        /** Whether waiting does not help, so that a confirmed message would reach no other node. */
        public boolean isShutOut() {
            return kind == Kind.REFUSED || kind == Kind.INVALID_CERTIFICATE;
        }
    }
}
