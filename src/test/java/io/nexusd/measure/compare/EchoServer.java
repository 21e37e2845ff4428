package io.nexusd.measure.compare;

import io.nexusd.measure.Fleet;
import io.nexusd.measure.Launch;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;

/**
 * A baseline for the cost of a unary call: a vertx-grpc server that responds to Publish with success. It listens on the loopback
 * interface on the port given as argument, and prints nothing.
 */
public final class EchoServer {
    private static final PublishResponse ANSWER =
            PublishResponse.newBuilder().setSuccess(true).build();

    private EchoServer() {}

    /** Starts it as a process, and waits until it listens. */
    static TestDaemon start(String javaOptions) {
        int port = FreePort.tcp();
        return TestDaemon.builder("echo")
                .command(Launch.program(EchoServer.class, javaOptions, String.valueOf(port)))
                .reachedAt(Fleet.HOST, port, 0)
                .start()
                .awaitServing();
    }

    /** Serves until the process is killed. */
    public static void main(String[] args) {
        Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
        GrpcServer grpc = GrpcServer.server(vertx);
        ServiceMethod<PublishRequest, PublishResponse> publish = ServiceMethod.server(
                ServiceName.create("nexusd.sidecar", "SidecarService"),
                "Publish",
                GrpcMessageEncoder.encoder(),
                GrpcMessageDecoder.decoder(PublishRequest.newBuilder()));
        grpc.callHandler(
                publish, call -> call.handler(request -> call.response().end(ANSWER)));
        vertx.createHttpServer(new HttpServerOptions().setTcpNoDelay(true))
                .requestHandler(grpc)
                .listen(Integer.parseInt(args[0]), "127.0.0.1")
                .onFailure(e -> {
                    System.err.println("EchoServer: " + e.getMessage());
                    System.exit(1);
                });
    }
}
