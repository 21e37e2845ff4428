package io.nexusd.transport.grpc;

import io.nexusd.codec.MessageSlice;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;

/**
 * A method that a listener serves, as {@link GrpcService} declares it.
 *
 * @param name without the name of the service
 * @param requirement what a caller needs for it
 */
public record GrpcMethod(GrpcService service, String name, Shape shape, Requirement requirement, Handler handler) {

    /** The number of messages in each direction. */
    public enum Shape {
        /** One request, one response. */
        UNARY,
        /** One request, a stream of responses. */
        SERVER_STREAM,
        /** A stream of requests, one response. */
        CLIENT_STREAM,
        /** A stream in each direction. */
        BIDI_STREAM
    }

    /** Serves the calls of a method. Its type decides what reads and writes their messages. */
    public sealed interface Handler {}

    /** Serves a call that carries application messages. The handlers of the call have to be set before this method returns. */
    @FunctionalInterface
    public non-sealed interface CallHandler extends Handler {
        void serve(Caller caller, ServerCall call);
    }

    /** Serves each request of a call that vertx-grpc reads and writes. */
    @FunctionalInterface
    public non-sealed interface ControlHandler extends Handler {
        void serve(Caller caller, MessageSlice request, ControlCall call);
    }

    /** The path of its requests. */
    public String path() {
        return ServiceNames.path(service.name(), name);
    }
}
