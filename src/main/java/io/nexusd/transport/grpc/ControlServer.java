package io.nexusd.transport.grpc;

import com.google.protobuf.Message;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import io.vertx.core.internal.http.HttpServerRequestWrapper;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import java.util.Collection;

/** The vertx-grpc server of one event loop of a listener. It gets the calls of control methods that were admitted. */
final class ControlServer {
    private final GrpcServer server;
    /** The call that the server is opening, which it does before {@link GrpcServer#handle} returns; null otherwise. */
    private ControlCall opening;

    ControlServer(Vertx vertx, Collection<GrpcMethod> methods) {
        // Each method has its own limit, see MessageBounds.
        server = GrpcServer.server(vertx, new GrpcServerOptions().setMaxMessageSize(Integer.MAX_VALUE));
        methods.stream()
                .filter(method -> method.handler() instanceof GrpcMethod.ControlHandler)
                .map(method -> ServiceMethod.<Buffer, Message>server(
                        ServiceName.create(method.service().name()),
                        method.name(),
                        GrpcMessageEncoder.encoder(),
                        GrpcMessageDecoder.IDENTITY))
                .forEach(method -> server.callHandler(method, request -> opening.opened(request)));
    }

    /** Lets the server read a request, whose bytes pass the limits of its call first. */
    void serve(HttpServerRequest request, ControlCall call) {
        // The library refuses the parameters and subtypes that the other methods accept.
        request.headers().set(HttpHeaders.CONTENT_TYPE, ServerCall.GRPC);
        opening = call;
        try {
            server.handle(new HttpServerRequestWrapper((HttpServerRequestInternal) request) {
                @Override
                public HttpServerRequest handler(Handler<Buffer> library) {
                    return super.handler(chunk -> call.read(chunk, library));
                }
            });
        } finally {
            opening = null;
        }
    }
}
