package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.FRONTEND_GRPC;
import static io.nexusd.bus.Component.MESH_DIALER;

import io.nexusd.bus.Membership.Peers;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Read-only queries of the state of a running node, for operators. They are rare, and a reply is a copy of the state at that moment.
 * The delivery of messages never waits for them. See {@link Tap} for messages as they are routed.
 */
public final class Inspection {
    /** Requests the subscriptions of this node's applications. */
    @Flow(from = FRONTEND_ADMIN, to = FRONTEND_GRPC)
    public static final Query<Void, Subscriptions> SUBSCRIPTIONS = new Query<>("inspection.subscriptions");

    /** Requests the receivers that a message on a topic would have. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<ExplainTopic, Explanation> EXPLANATION = new Query<>("inspection.explanation");

    /** Requests the sizes of the router's state. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<Void, Holdings> HOLDINGS = new Query<>("inspection.holdings");

    /** Requests the router's state of one topic. */
    @Flow(
            from = {FRONTEND_ADMIN, FRONTEND_GRPC},
            to = CORE_ROUTING)
    public static final Query<InspectTopic, TopicHoldings> TOPIC = new Query<>("inspection.topic");

    /** Requests retained messages. Their payloads are not copied. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<FindRetained, RetainedPage> RETAINED = new Query<>("inspection.retained");

    /**
     * Requests, for each of some filters, the number of messages on matching topics, and whether it matches a retained message. Counted
     * outside of the event loop, over a copy of the topics.
     */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<CountFilters, FilterCounts> FILTER_COUNTS = new Query<>("inspection.filter-counts");

    /** Requests the number of messages by topic. The first request starts the counting, which stops when requests stop. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<Void, Traffic> TRAFFIC = new Query<>("inspection.traffic");

    /** Requests the number of queued messages by member. */
    @Flow(from = FRONTEND_ADMIN, to = MESH_DIALER)
    public static final Query<Void, Queues> QUEUES = new Query<>("inspection.queues");

    /** Fetches the membership table of a member over its link. Fails when the link is down or breaks, and for an older member. */
    @Flow(from = FRONTEND_ADMIN, to = MESH_DIALER)
    public static final Query<FetchView, Peers> FETCH_VIEW = Query.patient("inspection.fetch-view");

    /** Fetches the configuration of a member over its link, as {@link Configuration#SHARED}. Fails as FETCH_VIEW does. */
    @Flow(from = FRONTEND_ADMIN, to = MESH_DIALER)
    public static final Query<FetchConfig, Configuration.Shared> FETCH_CONFIG =
            Query.patient("inspection.fetch-config");

    private Inspection() {}

    /** The subscriptions, in the order in which they were opened. */
    public record Subscriptions(List<SubscriptionStatus> subscriptions) {
        public Subscriptions {
            subscriptions = List.copyOf(subscriptions);
        }
    }

    /** Whether a subscription has a stream, and the reason if not. */
    public enum SubscriptionState {
        STREAMING,
        /** The application paused it. */
        PAUSED,
        /** Its stream broke; it may be resumed. */
        LINGERING
    }

    /**
     * One subscription.
     *
     * @param handle its number in {@link Routing}
     * @param group the group that shares its messages, empty for none
     * @param address host:port of the application, empty without a stream
     * @param createdMs wall clock when it was opened, milliseconds since the epoch
     * @param delivered live messages written to its streams, or acknowledged where the application acknowledges
     * @param missed messages that were routed to it while it had no stream
     * @param batches whether its stream carries several messages in one event
     * @param retained whether it gets retained messages first
     * @param inFlight messages that were delivered and are not acknowledged, 0 without acknowledgements
     * @param redelivered messages that were delivered again, 0 without acknowledgements
     */
    public record SubscriptionStatus(
            long handle,
            String id,
            List<String> filters,
            String group,
            SubscriptionState state,
            String address,
            long createdMs,
            int queueDepth,
            int queueLimit,
            long delivered,
            long dropped,
            long expired,
            long missed,
            boolean batches,
            boolean retained,
            int inFlight,
            long redelivered) {
        public SubscriptionStatus {
            filters = List.copyOf(filters);
        }

        /** The same subscription with a part of its filters. */
        public SubscriptionStatus withFilters(List<String> shown) {
            return new SubscriptionStatus(
                    handle,
                    id,
                    shown,
                    group,
                    state,
                    address,
                    createdMs,
                    queueDepth,
                    queueLimit,
                    delivered,
                    dropped,
                    expired,
                    missed,
                    batches,
                    retained,
                    inFlight,
                    redelivered);
        }
    }

    /** A valid topic whose receivers are requested. */
    public record ExplainTopic(String topic) {}

    /**
     * The receivers that a message would have.
     *
     * @param members number of all members, to which a retained message is forwarded
     */
    public record Explanation(
            List<LocalMatch> subscriptions,
            List<PeerMatch> peers,
            List<GroupMatch> groups,
            Optional<Envelope> retained,
            int members) {
        public Explanation {
            subscriptions = List.copyOf(subscriptions);
            peers = List.copyOf(peers);
            groups = List.copyOf(groups);
        }

        /**
         * The same explanation without the filters that may not be shown, and without the receivers that have no others.
         *
         * @param isVisible also decides about the filters of groups, in the form in which nodes exchange them
         */
        public Explanation seenBy(Predicate<String> isVisible) {
            return new Explanation(
                    subscriptions.stream()
                            .map(match -> new LocalMatch(match.handle(), visible(match.filters(), isVisible)))
                            .filter(match -> !match.filters().isEmpty())
                            .toList(),
                    peers.stream()
                            .map(match -> new PeerMatch(match.id(), visible(match.filters(), isVisible)))
                            .filter(match -> !match.filters().isEmpty())
                            .toList(),
                    groups.stream()
                            .filter(match -> isVisible.test(new SharedFilter(match.group(), match.filter()).interest()))
                            .toList(),
                    retained,
                    members);
        }

        private static List<String> visible(List<String> filters, Predicate<String> isVisible) {
            return filters.stream().filter(isVisible).toList();
        }
    }

    /** A subscription and its matching filters. */
    public record LocalMatch(long handle, List<String> filters) {
        public LocalMatch {
            filters = List.copyOf(filters);
        }
    }

    /** A peer and its matching filters. */
    public record PeerMatch(NodeId id, List<String> filters) {
        public PeerMatch {
            filters = List.copyOf(filters);
        }
    }

    /**
     * A group that shares a matching filter.
     *
     * @param nextMember the local member that gets the next message, empty where there is none
     * @param nextNode the node that gets the next message where there is no local member
     * @param isJob whether the message waits for a free worker, so that there is no next receiver
     */
    public record GroupMatch(
            String group,
            String filter,
            List<Long> members,
            List<NodeId> nodes,
            Optional<Long> nextMember,
            Optional<NodeId> nextNode,
            boolean isJob) {
        public GroupMatch {
            members = List.copyOf(members);
            nodes = List.copyOf(nodes);
        }
    }

    /** The sizes of the router's state. */
    public record Holdings(
            int subscriptions,
            int filters,
            long historyBytes,
            long historyMessages,
            long retainedBytes,
            long retainedMessages) {}

    /** A valid topic whose state is requested. */
    public record InspectTopic(String topic) {}

    /** The router's state of one topic. */
    public record TopicHoldings(
            long lastSequence, int historyMessages, long historyBytes, Optional<Envelope> retained) {}

    /**
     * A request of retained messages.
     *
     * @param filter a valid filter
     */
    public record FindRetained(String filter, int limit) {}

    /** Retained messages, and whether there are more. */
    public record RetainedPage(List<Envelope> envelopes, boolean more) {
        public RetainedPage {
            envelopes = List.copyOf(envelopes);
        }
    }

    /** Valid filters to count. */
    public record CountFilters(Set<String> filters) {
        public CountFilters {
            filters = Set.copyOf(filters);
        }
    }

    /**
     * Counts by filter.
     *
     * @param messages number of messages; filters without any are left out
     * @param retained filters that match a retained message
     */
    public record FilterCounts(Map<String, Long> messages, Set<String> retained) {
        public FilterCounts {
            messages = Map.copyOf(messages);
            retained = Set.copyOf(retained);
        }
    }

    /** Messages since the counting began; {@code others} sums the topics beyond the maximum number of counted topics. */
    public record Traffic(List<TopicTraffic> topics, TopicTraffic others) {
        public Traffic {
            topics = List.copyOf(topics);
        }
    }

    /** Messages on one topic: published on this node, received from peers, and the bytes of both. */
    public record TopicTraffic(String topic, long published, long fromPeers, long bytes) {}

    /**
     * The outbound queues of this node.
     *
     * @param messagesByMember number of messages that are queued for a member or not yet acknowledged by it
     */
    public record Queues(Map<NodeId, Integer> messagesByMember) {
        public Queues {
            messagesByMember = Map.copyOf(messagesByMember);
        }
    }

    /** The member whose membership table is fetched. */
    public record FetchView(NodeId id) {}

    /** The member whose configuration is fetched. */
    public record FetchConfig(NodeId id) {}
}
