package io.nexusd.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.model.Endpoint;
import io.nexusd.proto.mesh.RetainedVersion;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.nexusd.transport.connect.ClientOptions;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.connect.HttpClients;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.grpc.common.GrpcStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The statuses and limits of calls that vertx-grpc reads and writes, where the library alone would have others. */
class ControlCallTest {
    private static final int MAX_BYTES = 1_000_000;
    private static final Map<String, String> GZIP = Map.of("grpc-encoding", "gzip");

    private final Vertx vertx = Vertx.vertx();
    private Connector client;
    private HttpClientConnection connection;
    private Endpoint server;

    @BeforeEach
    void listen() throws TimeoutException {
        GrpcService service = new GrpcService("t.T", Loop.CONNECTION, settings -> MAX_BYTES, false);
        CallDispatcher dispatcher = new CallDispatcher(
                List.of(
                        service.unary(
                                "Echo",
                                Requirement.NONE,
                                RetainedVersion.parser(),
                                (caller, ack) -> Future.succeededFuture(ack)),
                        service.unary(
                                "Mute",
                                Requirement.NONE,
                                RetainedVersion.parser(),
                                (caller, ack) ->
                                        Promise.<RetainedVersion>promise().future()),
                        service.unary("Refuse", Requirement.NONE, RetainedVersion.parser(), (caller, ack) -> {
                            throw new GrpcStatusException(GrpcStatus.NOT_FOUND, ack.getTopic());
                        })),
                () -> Access.OPEN,
                new Audit(new Meters(new SimpleMeterRegistry()).security()),
                () -> new TestSettings().build(),
                Runnable::run,
                CallObserver.NONE);
        int port = get(() -> vertx.createHttpServer()
                        .requestHandler(dispatcher::dispatch)
                        .listen(0, "127.0.0.1"))
                .actualPort();
        server = new Endpoint("127.0.0.1", port);
        client = HttpClients.command(vertx, 60_000, ClientOptions.PLAIN);
        connection = get(() -> client.connect(server));
    }

    @AfterEach
    void close() throws TimeoutException {
        get(client::close);
        vertx.close().await(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldCarryMessagesBeyondTheDefaultLimitOfTheLibrary() throws TimeoutException {
        RetainedVersion large = ack("x".repeat(900_000));
        assertThat(call("Echo", large, MAX_BYTES).parsed(RetainedVersion.parser()))
                .isEqualTo(large);
    }

    @Test
    void shouldRefuseAResponseBeyondTheLimitOfTheClient() {
        assertThatThrownBy(() -> call("Echo", ack("x".repeat(200)), 100))
                .hasMessage("message has 203 bytes; at most 100 are allowed");
    }

    @Test
    void shouldKeepTheTextOfAStatus() {
        assertThatThrownBy(() -> call("Refuse", ack("no filter a/+/\u00fc at 100%"), MAX_BYTES))
                .hasMessage("no filter a/+/\u00fc at 100%");
    }

    @Test
    void shouldRefuseARequestAsSoonAsItsPrefixExceedsTheLimit() throws TimeoutException {
        assertThat(status("Echo", Map.of(), prefix(0, MAX_BYTES + 1)))
                .isEqualTo("8 message has 1000001 bytes; at most 1000000 are allowed");
    }

    @Test
    void shouldInflateWithinTheLimit() throws IOException, TimeoutException {
        assertThat(status("Echo", GZIP, compressed(ack("x".repeat(1000))))).isEqualTo("0 ");
        assertThat(status("Echo", GZIP, compressed(ack("x".repeat(MAX_BYTES)))))
                .startsWith("8 message has more than 1000000 bytes once decompressed");
    }

    @Test
    void shouldNameWhatIsWrongWithARequest() throws TimeoutException {
        assertThat(status("Echo", Map.of(), prefix(1, 0))).startsWith("13 a message is compressed");
        assertThat(status("Echo", Map.of(), prefix(2, 0))).startsWith("13 a message begins with the byte 2");
        assertThat(status("Echo", Map.of(), prefix(0, 9))).isEqualTo("13 the stream ended in the middle of a message");
        assertThat(status("Echo", Map.of(), prefix(0, 1).appendByte((byte) 0xFF)))
                .startsWith("3 the message is not valid protobuf");
    }

    @Test
    void shouldEndACallAtItsDeadline() throws TimeoutException {
        assertThat(status("Mute", Map.of("grpc-timeout", "20m"), prefix(0, 0)))
                .isEqualTo("4 " + GrpcTimeout.exceeded().getMessage());
    }

    @Test
    void shouldAcceptAContentTypeWithParameters() throws TimeoutException {
        assertThat(status("Echo", Map.of("content-type", "application/grpc; charset=utf-8"), prefix(0, 0)))
                .isEqualTo("0 ");
    }

    /** The C core of gRPC, and so grpcio, names the encoded path of a unix socket. */
    @Test
    void shouldAcceptThePathOfASocketAsTheAuthority() throws TimeoutException {
        assertThat(status("run%2Fnexusd%2Fapp.sock", "Echo", Map.of(), prefix(0, 0)))
                .isEqualTo("0 ");
    }

    private static RetainedVersion ack(String text) {
        return RetainedVersion.newBuilder().setTopic(text).build();
    }

    private static Buffer prefix(int flag, int length) {
        return Buffer.buffer().appendByte((byte) flag).appendInt(length);
    }

    private static Buffer compressed(RetainedVersion message) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
            message.writeTo(out);
        }
        return prefix(1, bytes.size()).appendBytes(bytes.toByteArray());
    }

    private MessageSlice call(String method, RetainedVersion request, int maxResponseBytes) throws TimeoutException {
        return get(() -> new UnaryCalls(connection, server, maxResponseBytes).call("/t.T/" + method, request, 60_000));
    }

    private String status(String method, Map<String, String> headers, Buffer body) throws TimeoutException {
        return status("localhost", method, headers, body);
    }

    /** Sends bytes as a request; returns the code and the text of its status. */
    private String status(String host, String method, Map<String, String> headers, Buffer body)
            throws TimeoutException {
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost(host)
                .setPort(server.port())
                .setURI("/t.T/" + method)
                .putHeader("content-type", "application/grpc");
        headers.forEach(options::putHeader);
        return get(() -> connection
                .request(options)
                .compose(request -> request.send(body))
                .compose(response -> response.end()
                        .map(ended -> response.trailers().isEmpty() ? response.headers() : response.trailers()))
                .map(status -> status.get("grpc-status") + " "
                        + GrpcFrames.decodeText(Objects.requireNonNullElse(status.get("grpc-message"), ""))));
    }

    private <T> T get(Supplier<Future<T>> onLoop) throws TimeoutException {
        Promise<T> result = Promise.promise();
        vertx.runOnContext(v -> onLoop.get().onComplete(result));
        return result.future().await(60, TimeUnit.SECONDS);
    }
}
