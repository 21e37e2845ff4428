package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.INSPECT;
import static io.nexusd.security.Requirement.VIEW;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.inspect.FilterInterest;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.ObjectDetails;
import io.nexusd.frontend.admin.inspect.TopicReceivers;
import io.nexusd.frontend.admin.inspect.TopicRows;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Topic;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.ExplainRequest;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.GetClientsRequest;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.proto.admin.GetObjectRequest;
import io.nexusd.proto.admin.GetObjectResponse;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.GetTopicsRequest;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.GetTrafficRequest;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.RetainedInfo;
import io.nexusd.proto.views.ClientsView;
import io.nexusd.proto.views.TopicsView;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The operations on topics, subscriptions and retained messages. */
record TopicCalls(Inspector inspector, Bus bus) {
    private static final int DEFAULT_RETAINED = 1000;
    private static final int MAX_RETAINED = 100_000;
    private static final int MAX_PAYLOAD_BYTES = 1024 * 1024;

    void declare(Operations all) {
        all.add("GetClients", INSPECT, GetClientsRequest.getDefaultInstance(), this::clients);
        all.add("GetTopics", INSPECT, GetTopicsRequest.getDefaultInstance(), (call, request) -> interest(call));
        all.add("GetTraffic", INSPECT, GetTrafficRequest.getDefaultInstance(), (call, request) -> traffic(call))
                .alias("/trafficz", "Trafficz", query -> GetTrafficRequest.newBuilder());
        all.add("GetRetained", INSPECT, GetRetainedRequest.getDefaultInstance(), this::retained)
                .alias(
                        "/api/v1/retained",
                        "RetainedPage",
                        query -> GetRetainedRequest.newBuilder()
                                .setLimit(query.number("limit", 1, DEFAULT_RETAINED, DEFAULT_RETAINED))
                                .setMaxPayloadBytes(query.number("max_payload_bytes", 0, MAX_PAYLOAD_BYTES, 0))
                                .setFilter(query.text("filter", "")));
        all.add("Explain", INSPECT, ExplainRequest.getDefaultInstance(), this::explain)
                .alias("/explainz", "Explainz", query -> topic(query, "/explainz?topic=sensors/kitchen"))
                .alias(
                        "/api/v1/explain",
                        "Explanation",
                        query -> topic(query, "/api/v1/explain?topic=sensors%2Fkitchen"));
        all.add("GetObject", INSPECT, GetObjectRequest.getDefaultInstance(), this::object);
        all.page("/api/v1/topics", INSPECT, "Topics", this::topics);
        all.page("/api/v1/clients", INSPECT, "Clients", (call, request) -> inspector.slowestClients(call.visible()));
        all.page("/subz", VIEW, "Subz", this::subscriptions);
    }

    private static ExplainRequest.Builder topic(ApiRequest query, String example) {
        return ExplainRequest.newBuilder().setTopic(query.required("topic", example));
    }

    private Future<GetClientsResponse> clients(Call call, GetClientsRequest request) {
        return inspector
                .clients(call.visible())
                .map(all -> GetClientsResponse.newBuilder().addAllClients(all).build());
    }

    /** An id allows a caller to end a subscription, so one who may only view gets a text that no call accepts. */
    private Future<ClientsView> subscriptions(Call call, ApiRequest request) {
        boolean showsIds = call.access().refusal(call.caller(), INSPECT).isEmpty();
        return inspector.clients(call.visible()).map(all -> {
            ClientsView.Builder view = ClientsView.newBuilder().setTotal(all.size());
            Map<String, Integer> byFilter = new TreeMap<>();
            for (Client client : all) {
                client.getTopicsList().forEach(filter -> byFilter.merge(filter, 1, Integer::sum));
                String id = showsIds ? client.getSubscriptionId() : "hidden-" + client.getHandle();
                view.addClients(client.toBuilder().setSubscriptionId(id));
            }
            return view.putAllFilters(byFilter).build();
        });
    }

    private Future<GetTopicsResponse> interest(Call call) {
        Future<List<Client>> clients = inspector.clients(call.visible());
        Future<List<Peer>> members = inspector.members(call.visible());
        return Future.all(clients, members)
                .compose(all -> bus.request(
                        Inspection.FILTER_COUNTS, FilterInterest.count(clients.result(), members.result())));
    }

    private Future<GetTrafficResponse> traffic(Call call) {
        return inspector.traffic(Map.of()).map(call.visible()::of);
    }

    private Future<TopicsView> topics(Call call, ApiRequest request) {
        String search = request.text("search", "");
        Future<GetTrafficResponse> traffic = traffic(call);
        Future<Inspection.RetainedTopics> retained = bus.request(Inspection.RETAINED_TOPICS);
        Future<GetTopicsResponse> interest = interest(call);
        return Future.all(traffic, retained, interest)
                .map(all -> TopicRows.of(
                                traffic.result().getTopicsList(),
                                retained.result().topics(),
                                search,
                                call.visible())
                        .setMonoMs(traffic.result().getAtMonoMs())
                        .setOthers(traffic.result().getOthers())
                        .addAllFilters(interest.result().getTopicsList())
                        .build());
    }

    private Future<GetRetainedResponse> retained(Call call, GetRetainedRequest request) {
        String filter = request.getFilter().isEmpty() ? "#" : request.getFilter();
        int limit = request.getLimit() == 0 ? DEFAULT_RETAINED : request.getLimit();
        GrpcStatusException.refuseIf(Topic.problemWithFilter(filter));
        if (limit < 0 || limit > MAX_RETAINED) {
            throw GrpcStatusException.invalid("limit is " + limit + "; it must be 0 to " + MAX_RETAINED);
        }
        GetRetainedRequest valid =
                request.toBuilder().setFilter(filter).setLimit(limit).build();
        return bus.request(Inspection.RETAINED, valid).map(found -> {
            GetRetainedResponse.Builder page = found.toBuilder().clearMessages();
            int bytesLeft = MAX_PAYLOAD_BYTES;
            for (RetainedInfo one : call.visible().among(found.getMessagesList(), RetainedInfo::getTopic)) {
                boolean fits = one.getPayload().size() <= bytesLeft;
                bytesLeft -= fits ? one.getPayload().size() : 0;
                page.addMessages(fits ? one : one.toBuilder().clearPayload().build());
            }
            return page.build();
        });
    }

    static void requireVisible(Call call, String topic) {
        GrpcStatusException.refuseIf(Topic.problemWithTopic(topic));
        if (!call.visible().includes(topic)) {
            throw new GrpcStatusException(
                    GrpcStatus.PERMISSION_DENIED, "the access rules hide the topic '" + topic + "' from this caller");
        }
    }

    private Future<ExplainResponse> explain(Call call, ExplainRequest request) {
        requireVisible(call, request.getTopic());
        VisibleTopics visible = call.visible();
        Future<ExplainResponse> routed = bus.request(Inspection.EXPLANATION, request);
        Future<List<Client>> clients = inspector.clients(visible);
        Future<List<Peer>> members = inspector.members(visible);
        return Future.all(routed, clients, members)
                .map(all -> new TopicReceivers(clients.result(), members.result()).named(routed.result(), visible));
    }

    private Future<GetObjectResponse> object(Call call, GetObjectRequest request) {
        String key = request.getKey();
        if (key.isEmpty()) {
            throw GrpcStatusException.invalid("key is empty; it must name a topic, a subscription or a peer");
        }
        Future<List<Client>> clients = inspector.clients(call.visible());
        Future<Peers> members = bus.request(Membership.PEERS);
        return Future.all(clients, members).compose(all -> {
            for (Client client : clients.result()) {
                if (client.getSubscriptionId().equals(key)) {
                    return Future.succeededFuture(ObjectDetails.of(client));
                }
            }
            for (PeerView member : members.result().peers()) {
                NodeIdentity node = member.peer();
                if (List.of(node.id().value(), node.name(), node.mesh().toString())
                        .contains(key)) {
                    return Future.succeededFuture(ObjectDetails.of(member, call.visible()));
                }
            }
            return topicDetails(call, key);
        });
    }

    private Future<GetObjectResponse> topicDetails(Call call, String topic) {
        Topic.problemWithTopic(topic).ifPresent(problem -> {
            throw new GrpcStatusException(
                    GrpcStatus.NOT_FOUND, "no such subscription or peer, and not a valid topic: " + problem);
        });
        return explain(call, ExplainRequest.newBuilder().setTopic(topic).build())
                .compose(receivers -> bus.request(Inspection.TOPIC, new Inspection.InspectTopic(topic))
                        .map(held -> ObjectDetails.of(topic, held, receivers)));
    }
}
