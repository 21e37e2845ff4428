package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_GRPC;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_GOSSIP;

import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Position;
import io.nexusd.model.Settings;
import io.nexusd.proto.jobs.WorkerTerms;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The subscriptions of applications, and the interest of this node and its peers. */
public final class Interests {
    /** Adds a local subscription. Messages that are routed after the reply are delivered to it. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Subscribe, Subscribed> SUBSCRIBE = new Query<>("interests.subscribe");

    /** Replaces the filters of a local subscription without a group, so that no message falls between the old and the new ones. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Refilter, Subscribed> REFILTER = new Query<>("interests.refilter");

    /** Removes a local subscription. An unknown handle is ignored. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Address<Unsubscribe> UNSUBSCRIBE = new Address<>("interests.unsubscribe");

    /** Requests the retained messages for a resumed subscription, which gets them on request and after a gap. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Filters, Retained> RETAINED = new Query<>("interests.retained");

    /** Requests the filters of the local subscriptions. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Void, Topics> TOPICS = new Query<>("interests.topics");

    /**
     * The complete interest of this node after a change. Changes within milliseconds are combined, and changes of a large interest are
     * combined for longer.
     */
    @Flow(from = CORE_ROUTING, to = MESH_GOSSIP)
    public static final Address<LocalInterest> LOCAL_INTEREST = new Address<>("interests.local");

    /** Requests the revision of the interest of this node, which may not be announced yet. */
    @Flow(from = MESH_GOSSIP, to = CORE_ROUTING)
    public static final Query<Void, InterestRevision> INTEREST_REVISION = new Query<>("interests.revision");

    /** Requests the restricted sidecars that may publish on no topic of a subscription, which therefore need not wait for them. */
    @Flow(from = MESH_GOSSIP, to = CORE_ROUTING)
    public static final Query<Membership.AwaitInterest, Barred> BARRED = new Query<>("interests.barred");

    /** The router has applied an interest for which a peer waits. Dialer confirms it over a link that is up, gossip by rumour. */
    @Flow(
            from = CORE_ROUTING,
            to = {MESH_DIALER, MESH_GOSSIP})
    public static final Address<InterestApplied> INTEREST_APPLIED = new Address<>("interests.applied");

    /**
     * The interest by which routing forwards messages to this peer from now on. In order with FORWARD: dialer keeps the messages of
     * the peer's previous instance until then, so that they precede newer ones.
     */
    @Flow(from = CORE_ROUTING, to = MESH_DIALER)
    public static final Address<PeerRoutes> PEER_ROUTES = new Address<>("interests.peer-routes");

    private Interests() {}

    /**
     * The valid, distinct filters of a subscription from now on.
     *
     * @param retainedOf the filters whose retained messages the reply has
     */
    public record Refilter(long handle, List<String> filters, List<String> retainedOf) {
        public Refilter {
            filters = List.copyOf(filters);
            retainedOf = List.copyOf(retainedOf);
        }
    }

    /**
     * A new local subscription: its handle, which frontend.grpc chooses, and its valid, distinct filters.
     *
     * @param group the group that shares the messages, empty for none
     * @param wantsRetained whether it gets retained messages
     * @param terms present if it acknowledges, which makes a member of a group a worker
     * @param whenFull the policy that it has chosen
     * @param isMqtt whether a member is an MQTT client. It gets no preference over those of other nodes, because its publishers are not beside it
     * @param id names it in warnings
     * @param storedKey the key of its stored session, whose commits the other nodes await; empty for none
     */
    public record Subscribe(
            long handle,
            List<String> filters,
            String group,
            boolean wantsRetained,
            Optional<WorkerTerms> terms,
            Optional<Settings.BackpressurePolicy> whenFull,
            boolean isMqtt,
            String id,
            String storedKey) {
        public Subscribe {
            filters = List.copyOf(filters);
        }

        /** A subscription without acknowledgements. */
        public Subscribe(long handle, List<String> filters, String group, boolean wantsRetained) {
            this(handle, filters, group, wantsRetained, Optional.empty(), Optional.empty(), false, "", "");
        }

        public boolean acknowledges() {
            return terms.isPresent();
        }
    }

    /** The retained messages on the topics of an added subscription, if it wants them, and the position at which it begins. */
    public record Subscribed(List<Envelope> retained, Position start) {
        public Subscribed {
            retained = List.copyOf(retained);
        }
    }

    /** The handle of the subscription to remove. */
    public record Unsubscribe(long handle) {}

    /** The filters of a subscription. */
    public record Filters(List<String> filters) {
        public Filters {
            filters = List.copyOf(filters);
        }
    }

    /** The retained messages that match some filters. */
    public record Retained(List<Envelope> messages) {
        public Retained {
            messages = List.copyOf(messages);
        }
    }

    /** The number of local subscriptions by filter. */
    public record Topics(Map<String, Integer> subscriptionsByFilter) {
        public Topics {
            subscriptionsByFilter = Map.copyOf(subscriptionsByFilter);
        }
    }

    /**
     * The distinct filters of this node, those of groups and the marks of stored ones included, in ascending byte order, and their hash.
     *
     * @param revision grows with each change
     */
    public record LocalInterest(List<String> filters, long topicHash, long revision) {
        public LocalInterest {
            filters = List.copyOf(filters);
        }
    }

    /** The revision of the interest of this node. All subscriptions that the router has added are in it. */
    public record InterestRevision(long revision) {}

    /** A revision of the interest of a peer by which the router forwards messages, or a later one. */
    public record InterestApplied(NodeId id, long revision) {}

    /** The interest by which messages are forwarded to a peer. */
    public record PeerRoutes(NodeId id, List<String> filters) {
        public PeerRoutes {
            filters = List.copyOf(filters);
        }
    }

    /** The members from which a subscription can get no message. */
    public record Barred(Set<NodeId> members) {
        public Barred {
            members = Set.copyOf(members);
        }
    }
}
