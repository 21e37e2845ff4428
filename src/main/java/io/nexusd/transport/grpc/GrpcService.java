package io.nexusd.transport.grpc;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.nexusd.codec.BoundedResponse;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.Settings;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.GrpcMethod.CallHandler;
import io.nexusd.transport.grpc.GrpcMethod.ControlHandler;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.function.ToIntFunction;

/**
 * The common properties of the methods of a gRPC service, or of some of them. Declares these methods.
 *
 * @param name the full name of the service, see {@link ServiceNames}
 * @param loop the event loop on which its calls are served
 * @param maxRequestBytes the size limit of a request message
 * @param endsWithDrain whether new calls are refused once the node is draining
 */
public record GrpcService(String name, Loop loop, ToIntFunction<Settings> maxRequestBytes, boolean endsWithDrain) {
    /** The event loop of a call. */
    public enum Loop {
        /** The event loop of its connection. */
        CONNECTION,
        /** The event loop of the verticle that owns the listener, which may be another one. */
        VERTICLE
    }

    /**
     * The handler of a unary method. The future fails with a {@link GrpcStatusException} to refuse the request; any other failure means
     * that a component of the node did not reply.
     */
    @FunctionalInterface
    public interface UnaryHandler<Q> {
        Future<? extends Message> answer(Caller caller, Q request);
    }

    /** The handler of a method with a stream of responses, which it writes to the call. */
    @FunctionalInterface
    public interface StreamHandler<Q> {
        void serve(Caller caller, Q request, ServerCall call);
    }

    /** The handler of each request of a control method. */
    @FunctionalInterface
    public interface RequestHandler<Q> {
        void serve(Caller caller, Q request, ControlCall call);
    }

    /** Declares a method with one request and one response, which is cut to the size that clients read. */
    public <Q extends Message> GrpcMethod unary(
            String method, Requirement requirement, Parser<Q> parser, UnaryHandler<Q> handler) {
        return control(
                method,
                Shape.UNARY,
                requirement,
                parser,
                (caller, request, call) -> handler.answer(caller, request)
                        .map(response -> BoundedResponse.<Message>fit(response, BoundedResponse.CLIENT_MESSAGE_BYTES))
                        .onSuccess(call::endWith)
                        .onFailure(e -> fail(call, e)));
    }

    /** Declares a method that carries no stream of application messages. A call with a stream of requests ends after the last one. */
    public <Q extends Message> GrpcMethod control(
            String method, Shape shape, Requirement requirement, Parser<Q> parser, RequestHandler<Q> handler) {
        ControlHandler parsing = (caller, request, call) -> handler.serve(caller, request.parsedRequest(parser), call);
        return new GrpcMethod(this, method, shape, requirement, parsing);
    }

    /** Declares a method with one request and a stream of application messages. */
    public <Q extends Message> GrpcMethod serverStream(
            String method, Requirement requirement, Parser<Q> parser, StreamHandler<Q> handler) {
        return call(
                method,
                Shape.SERVER_STREAM,
                requirement,
                (caller, call) -> call.onMessages(
                        messages -> handler.serve(caller, messages.get(0).parsedRequest(parser), call)));
    }

    /** Declares a method whose handler reads and writes the messages itself. */
    public GrpcMethod call(String method, Shape shape, Requirement requirement, CallHandler handler) {
        return new GrpcMethod(this, method, shape, requirement, handler);
    }

    private static void fail(ControlCall call, Throwable e) {
        if (e instanceof GrpcStatusException refusal) {
            call.end(refusal.status(), refusal.getMessage());
        } else {
            call.end(GrpcStatus.UNAVAILABLE, StatusTexts.NOT_READY);
        }
    }
}
