package io.nexusd.frontend.grpc;

import static io.nexusd.security.Requirement.PUBLISH;
import static io.nexusd.security.Requirement.READ_TOPICS;
import static io.nexusd.security.Requirement.SUBSCRIBE;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Calls;
import io.nexusd.core.session.FlushListener;
import io.nexusd.core.session.SessionRules;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.frontend.SidecarQueries;
import io.nexusd.proto.sidecar.GetPeersRequest;
import io.nexusd.proto.sidecar.GetTopicsRequest;
import io.nexusd.proto.sidecar.RestoreRequest;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.UnsubscribeRequest;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.nexusd.transport.grpc.ServiceNames;
import io.nexusd.transport.grpc.StatusTexts;
import io.nexusd.transport.grpc.StreamKeys;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The gRPC calls of applications that are served on the event loop of the sessions: all but publishing and reflection. */
public final class SessionCalls {
    /** Keeps the work out of the start of the node. */
    private static final long LOAD_DESCRIPTORS_AFTER_MS = 500;

    private final EventBatchEncoder encoder = new EventBatchEncoder();
    private final HealthService health = new HealthService(Set.of("", ServiceNames.SIDECAR, ServiceNames.ADMIN));
    private AcknowledgeCalls acknowledgements;

    /** What the sessions must notify, so that the streams of one turn share their encoding. */
    public FlushListener flushListener() {
        return encoder;
    }

    /** Starts to serve the sessions, and returns the methods. */
    public List<GrpcMethod> start(Vertx vertx, Bus bus, Sessions sessions, SessionRules rules, ConnectionLoops loops) {
        // The maps in a request to resume need these descriptors. Loading them then would stop all subscriptions.
        vertx.setTimer(
                LOAD_DESCRIPTORS_AFTER_MS,
                timer -> vertx.executeBlocking(ResumeSubscribeRequest::getDescriptor, false));
        NamedCalls named = new NamedCalls(bus, sessions);
        RenewalCalls renewals = new RenewalCalls(bus, loops);
        bus.answer(
                Calls.SERVE,
                call -> StreamKeys.isKey(call.getKey())
                        ? renewals.serve(call)
                        : Future.succeededFuture(named.serve(call)));
        acknowledgements = new AcknowledgeCalls(named);
        SubscriptionCalls subscriptions = new SubscriptionCalls(sessions, named, encoder);
        SidecarQueries queries = new SidecarQueries(bus, rules.access());
        RestoreCalls restores = new RestoreCalls(bus, rules.settings(), rules.access(), rules.audit());
        GrpcService sidecar =
                new GrpcService(ServiceNames.SIDECAR, Loop.VERTICLE, ConnectionCalls::maxRequestBytes, true);
        List<GrpcMethod> methods = new ArrayList<>(List.of(
                sidecar.serverStream("Subscribe", SUBSCRIBE, SubscribeRequest.parser(), subscriptions::subscribe),
                sidecar.serverStream(
                        "ResumeSubscribe", SUBSCRIBE, ResumeSubscribeRequest.parser(), subscriptions::resume),
                sidecar.unary("Unsubscribe", SUBSCRIBE, UnsubscribeRequest.parser(), subscriptions::unsubscribe),
                sidecar.unary(
                        "GetTopics",
                        READ_TOPICS,
                        GetTopicsRequest.parser(),
                        (caller, request) -> queries.topics(caller)),
                sidecar.unary(
                        "GetPeers",
                        READ_TOPICS,
                        GetPeersRequest.parser(),
                        (caller, request) -> queries.peers(caller, request.getIncludeState())),
                sidecar.unary("RestoreRetained", PUBLISH, RestoreRequest.parser(), restores::restore)));
        methods.addAll(acknowledgements.methods());
        methods.add(renewals.method());
        methods.addAll(health.methods());
        return methods;
    }

    /** Sets the answer of the health service. */
    public void setServing(boolean isServing) {
        health.setServing(isServing);
    }

    /** Ends the streams of acknowledgements and health, at the end of a drain. */
    public void endStreams() {
        acknowledgements.endAll(StatusTexts.draining());
        health.endAll(GrpcStatus.UNAVAILABLE, StatusTexts.DRAINING);
    }
}
