package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.FRONTEND_GRPC;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_GOSSIP;

import io.nexusd.bus.Membership.Peers;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.proto.admin.ExplainRequest;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.proto.views.NodeView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Read-only queries of the state of a running node, for operators. They are rare, and a reply is a copy of the state at that moment.
 * The delivery of messages never waits for them. See {@link Tap} for messages as they are routed.
 */
public final class Inspection {
    /** The state of a subscription that has a stream. */
    public static final String STREAMING = "streaming";

    /** Requests the subscriptions of this node's applications. */
    @Flow(from = FRONTEND_ADMIN, to = FRONTEND_GRPC)
    public static final Query<Void, GetClientsResponse> SUBSCRIPTIONS = new Query<>("inspection.subscriptions");

    /** Requests the receivers that a message on a valid topic would have, with handles and UUIDs in place of ids and names. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<ExplainRequest, ExplainResponse> EXPLANATION = new Query<>("inspection.explanation");

    /** Requests the sizes of the router's state. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<Void, NodeView> HOLDINGS = new Query<>("inspection.holdings");

    /** Requests the router's state of one topic. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<InspectTopic, TopicHoldings> TOPIC = new Query<>("inspection.topic");

    /** Requests retained messages. Their payloads are not copied. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<GetRetainedRequest, GetRetainedResponse> RETAINED = new Query<>("inspection.retained");

    /** Requests the topics of all retained messages. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<Void, RetainedTopics> RETAINED_TOPICS = new Query<>("inspection.retained-topics");

    /**
     * Adds to each filter the number of messages on matching topics, and whether it matches a retained message. Counted
     * outside of the event loop, over a copy of the topics.
     */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<GetTopicsResponse, GetTopicsResponse> FILTER_COUNTS =
            new Query<>("inspection.filter-counts");

    /** Requests the number of messages by topic. The first request starts the counting, which stops when requests stop. */
    @Flow(from = FRONTEND_ADMIN, to = CORE_ROUTING)
    public static final Query<Void, GetTrafficResponse> TRAFFIC = new Query<>("inspection.traffic");

    /** Requests the number of queued messages by member. */
    @Flow(from = FRONTEND_ADMIN, to = MESH_DIALER)
    public static final Query<Void, Queues> QUEUES = new Query<>("inspection.queues");

    /** Fetches the membership table of a member over its link. Fails when the link is down or breaks. */
    @Flow(from = FRONTEND_ADMIN, to = MESH_DIALER)
    public static final Query<NodeId, Peers> FETCH_VIEW = Query.patient("inspection.fetch-view");

    /** Fetches the configuration of a member over its link, as {@link Configuration#SHARED}. Fails as FETCH_VIEW does. */
    @Flow(
            from = {FRONTEND_ADMIN, MESH_GOSSIP},
            to = MESH_DIALER)
    public static final Query<NodeId, Config> FETCH_CONFIG = Query.patient("inspection.fetch-config");

    private Inspection() {}

    /** The topics that have a retained message. */
    public record RetainedTopics(List<RetainedTopic> topics) {
        public RetainedTopics {
            topics = List.copyOf(topics);
        }
    }

    /** A topic with the size of its retained message, and the name of its client if that is a present value. */
    public record RetainedTopic(String topic, int payloadBytes, Optional<String> holder) {}

    /** A valid topic whose state is requested. */
    public record InspectTopic(String topic) {}

    /** The router's state of one topic. */
    public record TopicHoldings(Optional<Envelope> retained) {}

    /**
     * The outbound queues of this node.
     *
     * @param messagesByMember number of messages that are queued for a member or not yet acknowledged by it
     * @param percentByMember how full these queues are
     */
    public record Queues(Map<NodeId, Integer> messagesByMember, Map<NodeId, Integer> percentByMember) {
        public Queues {
            percentByMember = Map.copyOf(percentByMember);
            messagesByMember = Map.copyOf(messagesByMember);
        }

        public int of(Membership.PeerView member) {
            return messagesByMember.getOrDefault(member.peer().id(), 0);
        }
    }
}
