package io.nexusd.frontend.grpc;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Inspection.InspectTopic;
import io.nexusd.bus.Inspection.TopicHoldings;
import io.nexusd.codec.BoundedResponse;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalStatus;
import io.nexusd.frontend.http.ApplicationCalls;
import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import io.nexusd.proto.sidecar.GetPeersRequest;
import io.nexusd.proto.sidecar.GetPeersResponse;
import io.nexusd.proto.sidecar.GetTopicsRequest;
import io.nexusd.proto.sidecar.GetTopicsResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The calls of the SidecarService that are also served over HTTP, on one event loop. */
final class HttpCalls implements ApplicationCalls {
    private final Bus bus;
    private final SinglePublishes publishes;
    private final SidecarQueries queries;
    private final Supplier<Access> access;
    private final Audit audit;

    HttpCalls(Bus bus, SinglePublishes publishes, Supplier<Access> access, Audit audit) {
        this.bus = bus;
        this.publishes = publishes;
        this.queries = new SidecarQueries(bus, access);
        this.access = access;
        this.audit = audit;
    }

    @Override
    public Future<PublishResponse> publish(Caller caller, PublishRequest request) {
        return publishes.publish(caller, request);
    }

    @Override
    public Future<GetTopicsResponse> topics(Caller caller) {
        return queries.getTopics(caller, GetTopicsRequest.getDefaultInstance())
                .map(found -> BoundedResponse.fit(found, BoundedResponse.CLIENT_MESSAGE_BYTES));
    }

    @Override
    public Future<GetPeersResponse> peers(Caller caller, GetPeersRequest request) {
        return queries.getPeers(caller, request)
                .map(found -> BoundedResponse.fit(found, BoundedResponse.CLIENT_MESSAGE_BYTES));
    }

    /** A caller may read what a new subscription would get. */
    @Override
    public Future<Optional<Envelope>> retained(Caller caller, String topic) {
        Optional<String> problem = Topic.problemWithTopic(topic);
        if (problem.isPresent()) {
            return Future.failedFuture(new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, problem.get()));
        }
        Optional<Refusal> refusal = access.get().subscription(caller, List.of(topic), "");
        if (refusal.isPresent()) {
            audit.refused(caller, refusal.get());
            return Future.failedFuture(RefusalStatus.of(refusal.get()));
        }
        return bus.request(Inspection.TOPIC, new InspectTopic(topic)).map(TopicHoldings::retained);
    }
}
