package io.nexusd.frontend.grpc;

import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.service.Sessions;
import io.nexusd.frontend.SessionStatus;
import io.nexusd.frontend.SubscriptionRequests;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.UnsubscribeRequest;
import io.nexusd.proto.sidecar.UnsubscribeResponse;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.ServerCall;
import io.vertx.core.Future;

/** The calls of the SidecarService that concern subscriptions. Translates requests and refusals; the rest is up to {@link Sessions}. */
final class SubscriptionCalls {
    private final Sessions sessions;
    private final NamedCalls named;
    private final EventBatchEncoder encoder;

    SubscriptionCalls(Sessions sessions, NamedCalls named, EventBatchEncoder encoder) {
        this.named = named;
        this.sessions = sessions;
        this.encoder = encoder;
    }

    void subscribe(Caller caller, SubscribeRequest request, ServerCall call) {
        refusing(() -> sessions.subscribe(caller, SubscriptionRequests.options(request), sink(call)));
    }

    void resume(Caller caller, ResumeSubscribeRequest request, ServerCall call) {
        refusing(() -> sessions.resume(caller, SubscriptionRequests.options(request), sink(call)));
    }

    Future<UnsubscribeResponse> unsubscribe(Caller caller, UnsubscribeRequest request) {
        return named.unsubscribe(caller, request);
    }

    private GrpcSink sink(ServerCall call) {
        return new GrpcSink(call, encoder, (caller, id) -> refusing(() -> sessions.renew(caller, id)));
    }

    private static void refusing(Runnable operation) {
        try {
            operation.run();
        } catch (SessionException e) {
            throw SessionStatus.of(e);
        }
    }
}
