package io.nexusd.frontend.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.AckResponse;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.nexusd.transport.grpc.ServerCall;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The calls with which applications acknowledge messages. They are served until the streams of the subscriptions have ended, so that a drain
 * does not cause redeliveries. Lives on the event loop of the sessions.
 */
final class AcknowledgeCalls {
    private static final int MAX_REQUEST_BYTES = 1024 * 1024;

    private final NamedCalls calls;
    private final Set<ServerCall> streams = new HashSet<>();

    AcknowledgeCalls(NamedCalls calls) {
        this.calls = calls;
    }

    List<GrpcMethod> methods() {
        GrpcService service =
                new GrpcService(ServiceNames.SIDECAR, Loop.VERTICLE, settings -> MAX_REQUEST_BYTES, false);
        return List.of(
                service.unary("Acknowledge", Requirement.SUBSCRIBE, AckRequest.parser(), this::acknowledge),
                service.call("AcknowledgeStream", Shape.BIDI_STREAM, Requirement.SUBSCRIBE, this::serveStream));
    }

    /** Ends the open streams. */
    void endAll(GrpcStatusException reason) {
        List.copyOf(streams).forEach(call -> call.end(reason));
    }

    private Future<AckResponse> acknowledge(Caller caller, AckRequest request) {
        return calls.acknowledge(caller, request, new NamedCalls.Binding());
    }

    private void serveStream(Caller caller, ServerCall call) {
        streams.add(call);
        call.onClosed(reason -> streams.remove(call));
        AcknowledgeStream stream = new AcknowledgeStream(calls, caller, call);
        call.onHalfClose(stream::onHalfClose);
        call.onMessages(stream::onMessages);
    }
}
