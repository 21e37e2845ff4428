package io.nexusd.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Settings;
import io.nexusd.proto.mesh.RetainedVersion;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import io.nexusd.transport.connect.ClientOptions;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.connect.HttpClients;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.grpc.common.GrpcStatus;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallDispatcherTest {
    private static final int MAX_BYTES = 1024;

    private final Vertx vertx = Vertx.vertx();
    private final List<Caller> callers = new CopyOnWriteArrayList<>();
    private final List<String> unknown = new CopyOnWriteArrayList<>();
    private final Access access = Access.of(
            new Access.Credentials(
                    false, Optional.empty(), Optional.empty(), Settings.TokensInClear.LOOPBACK, Set.of()),
            AccessRules.parse("rules: [{who: [anonymous], allow: [publish], topics: ['#']}]", "acl.yaml")
                    .rules(),
            Settings.AdminAuth.VIEWS,
            false);
    private final Audit audit = new Audit(new Meters(new SimpleMeterRegistry()).security());
    private final GrpcService untilDrain = new GrpcService("t.Messages", Loop.CONNECTION, settings -> MAX_BYTES, true);
    private final GrpcService always = new GrpcService("t.Always", Loop.VERTICLE, settings -> MAX_BYTES, false);
    private CallDispatcher dispatcher;
    private Connector client;
    private HttpClientConnection connection;
    private Endpoint server;

    @BeforeEach
    void listen() throws Exception {
        dispatcher = new CallDispatcher(
                List.of(
                        untilDrain.unary("Echo", Requirement.PUBLISH, RetainedVersion.parser(), this::echo),
                        always.unary("Echo", Requirement.NONE, RetainedVersion.parser(), this::echo),
                        always.unary("Administer", Requirement.ADMINISTER, RetainedVersion.parser(), this::echo),
                        always.unary(
                                "Refuse",
                                Requirement.NONE,
                                RetainedVersion.parser(),
                                (caller, request) -> Future.failedFuture(
                                        new GrpcStatusException(GrpcStatus.NOT_FOUND, "no such thing"))),
                        always.unary(
                                "Unanswered",
                                Requirement.NONE,
                                RetainedVersion.parser(),
                                (caller, request) -> Future.failedFuture("no handler"))),
                () -> access,
                audit,
                () -> new TestSettings().build(),
                Runnable::run,
                new CallObserver() {
                    @Override
                    public void onUnknownMethod(String path, GrpcStatus status) {
                        unknown.add(path + " " + status.name());
                    }
                });
        int port = get(vertx.createHttpServer()
                        .requestHandler(dispatcher::dispatch)
                        .listen(0, "127.0.0.1"))
                .actualPort();
        server = new Endpoint("127.0.0.1", port);
        client = HttpClients.command(vertx, 5000, ClientOptions.PLAIN);
        connection = get(client.connect(server));
    }

    @AfterEach
    void close() throws Exception {
        get(client.close());
        get(vertx.close());
    }

    @Test
    void shouldServeRegisteredMethodsWithTheCallerOfTheConnection() throws Exception {
        assertThat(call("t.Messages/Echo")).isEqualTo("m1");
        assertThat(call("t.Always/Echo")).isEqualTo("m1");
        assertThat(callers).hasSize(2).doesNotContainNull();
        assertThat(callers.get(0)).isSameAs(callers.get(1));
        assertThat(callers.get(0).principal()).isEqualTo(Caller.ANONYMOUS);
        assertThat(callers.get(0).local()).isTrue();
        assertThat(callers.get(0).address()).startsWith("127.0.0.1:");
    }

    @Test
    void shouldRefuseUnregisteredMethods() throws Exception {
        assertThat(call("t.Messages/Other")).isEqualTo("UNIMPLEMENTED Method not found: t.Messages/Other");
        assertThat(status("Other", 1)).isEqualTo("UNIMPLEMENTED Method not found: Other");
        assertThat(unknown).containsExactly("/t.Messages/Other UNIMPLEMENTED", "/Other UNIMPLEMENTED");
        assertThat(callers).isEmpty();
    }

    @Test
    void shouldRefuseRequestsThatAreNoGrpcCalls() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/t.Always/Echo"))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(415);
    }

    @Test
    void shouldRefuseCallersThatDoNotMeetTheRequirement() throws Exception {
        assertThat(call("t.Always/Administer"))
                .isEqualTo(
                        "PERMISSION_DENIED 'anonymous' may not administer this node; ask who keeps the ACL of this node");
        assertThat(callers).isEmpty();
    }

    @Test
    void shouldRefuseOnlyServicesThatEndWithTheDrain() throws Exception {
        dispatcher.drain();
        assertThat(call("t.Messages/Echo")).isEqualTo("UNAVAILABLE " + StatusTexts.DRAINING);
        assertThat(call("t.Always/Echo")).isEqualTo("m1");
    }

    @Test
    void shouldReportRefusalsOfHandlersAndMissingReplies() throws Exception {
        assertThat(call("t.Always/Refuse")).isEqualTo("NOT_FOUND no such thing");
        assertThat(call("t.Always/Unanswered")).isEqualTo("UNAVAILABLE " + StatusTexts.NOT_READY);
    }

    @Test
    void shouldDemandExactlyOneRequest() throws Exception {
        assertThat(status("t.Messages/Echo", 0)).isEqualTo("INVALID_ARGUMENT the call ended without a request");
        assertThat(status("t.Messages/Echo", 2)).isEqualTo("INVALID_ARGUMENT the call takes one request");
        assertThat(status("t.Always/Echo", 2)).isEqualTo("INVALID_ARGUMENT the call takes one request");
    }

    @Test
    void shouldRefuseTwoEntriesForOneMethod() {
        GrpcMethod method = always.call("Echo", Shape.UNARY, Requirement.NONE, (caller, call) -> {});
        assertThatThrownBy(() -> new CallDispatcher(
                        List.of(method, method), () -> access, audit, () -> null, Runnable::run, CallObserver.NONE))
                .hasMessageContaining("/t.Always/Echo");
    }

    private Future<RetainedVersion> echo(Caller caller, RetainedVersion request) {
        callers.add(caller);
        return Future.succeededFuture(request);
    }

    /** Calls a method with one request; returns the message id of the response, or status and text. */
    private String call(String path) throws Exception {
        try {
            MessageSlice reply = get(onLoop(() -> new UnaryCalls(connection, server, MAX_BYTES)
                    .call(
                            "/" + path,
                            RetainedVersion.newBuilder().setMessageId("m1").build(),
                            60_000)));
            return reply.parsed(RetainedVersion.parser()).getMessageId();
        } catch (ExecutionException e) {
            GrpcStatusException failure = (GrpcStatusException) e.getCause();
            return failure.status().name() + " " + failure.getMessage();
        }
    }

    /** Calls a method with several requests in one write; returns status and text. */
    private String status(String path, int requests) throws Exception {
        Promise<String> ended = Promise.promise();
        get(onLoop(() -> ClientCall.open(connection, server, "/" + path, MAX_BYTES)
                .onSuccess(call -> {
                    call.onEnd((status, text) -> ended.complete(status.name() + " " + text));
                    Buffer frames = Buffer.buffer();
                    for (int i = 0; i < requests; i++) {
                        frames.appendBuffer(GrpcFrames.frame(RetainedVersion.getDefaultInstance()));
                    }
                    if (requests > 0) {
                        call.write(frames);
                    }
                    call.halfClose();
                })));
        return get(ended.future());
    }

    private <T> Future<T> onLoop(Supplier<Future<T>> action) {
        Promise<T> result = Promise.promise();
        vertx.runOnContext(v -> action.get().onComplete(result));
        return result.future();
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
