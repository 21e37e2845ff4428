package io.nexusd.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.MessageSlice;
import io.nexusd.model.Endpoint;
import io.nexusd.proto.mesh.RetainedVersion;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientConnection;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpConnectOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.junit5.Timeout;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
@Timeout(value = 5, timeUnit = TimeUnit.MINUTES)
class CallTest {
    private static final int MAX_BYTES = 200_000;
    private static final RetainedVersion BIG =
            RetainedVersion.newBuilder().setTopic("x".repeat(50_000)).build();

    /** The clients of the tests. The garbage collector would close a client without references. */
    private HttpClientAgent client;

    private Endpoint server;

    @Test
    void shouldCarryOneMessageEachWay(Vertx vertx, VertxTestContext context) {
        RetainedVersion hello = RetainedVersion.newBuilder().setMessageId("m1").build();
        connected(vertx, request -> {
                    ServerCall call = new ServerCall(request, () -> MAX_BYTES);
                    call.onMessages(messages -> messages.forEach(message -> call.write(
                            GrpcFrames.frame(hello.toBuilder().setCleared(true).build()))));
                    call.onHalfClose(() -> call.end(GrpcStatus.OK, ""));
                })
                .compose(connection -> new UnaryCalls(connection, server, MAX_BYTES).call("/t.T/Echo", hello, 5000))
                .onComplete(context.succeeding(reply -> context.verify(() -> {
                    assertThat(reply.parsed(RetainedVersion.parser()).getCleared())
                            .isTrue();
                    assertThat(reply.parsed(RetainedVersion.parser()).getMessageId())
                            .isEqualTo("m1");
                    context.completeNow();
                })));
    }

    @Test
    void shouldPauseFromAnotherEventLoopAfterTheRequestHasEnded(Vertx vertx, VertxTestContext context) {
        connected(vertx, request -> {
                    Future<Void> ended = request.end();
                    Context loop = Vertx.currentContext();
                    Executor late = action -> ended.onComplete(any -> loop.runOnContext(v -> action.run()));
                    ServerCall call = new ServerCall(request, () -> MAX_BYTES, late);
                    call.onMessages(messages -> {
                        call.pause();
                        call.resume();
                        call.write(GrpcFrames.frame(
                                RetainedVersion.newBuilder().setCleared(true).build()));
                        call.end(GrpcStatus.OK, "");
                    });
                })
                .compose(connection -> new UnaryCalls(connection, server, MAX_BYTES)
                        .call("/t.T/Late", RetainedVersion.getDefaultInstance(), 60_000))
                .onComplete(context.succeeding(reply -> context.verify(() -> {
                    assertThat(reply.parsed(RetainedVersion.parser()).getCleared())
                            .isTrue();
                    context.completeNow();
                })));
    }

    @Test
    void shouldReportTheStatusAndTextOfAFailure(Vertx vertx, VertxTestContext context) {
        connected(vertx, request -> new ServerCall(request, () -> 100).onMessages(messages -> {}))
                .compose(connection -> new UnaryCalls(connection, server, MAX_BYTES).call("/t.T/Big", BIG, 5000))
                .onComplete(context.failing(failure -> context.verify(() -> {
                    assertThat(((GrpcStatusException) failure).status()).isEqualTo(GrpcStatus.RESOURCE_EXHAUSTED);
                    assertThat(failure).hasMessageContaining("at most 100");
                    context.completeNow();
                })));
    }

    @Test
    void shouldHonourFlowControlAndLoseNothing(Vertx vertx, VertxTestContext context) {
        int count = 200;
        AtomicInteger sent = new AtomicInteger();
        AtomicInteger refusals = new AtomicInteger();
        connected(vertx, request -> {
                    ServerCall call = new ServerCall(request, () -> MAX_BYTES);
                    Runnable pump = () -> {
                        while (sent.get() < count && call.writable()) {
                            sent.incrementAndGet();
                            call.write(GrpcFrames.frame(BIG));
                        }
                        if (sent.get() == count) {
                            call.end(GrpcStatus.OK, "");
                        } else {
                            refusals.incrementAndGet();
                        }
                    };
                    call.onWritable(pump);
                    call.onHalfClose(pump);
                })
                .compose(connection -> ClientCall.open(connection, server, "/t.T/Stream", MAX_BYTES))
                .compose(call -> {
                    Promise<Integer> received = Promise.promise();
                    AtomicInteger messages = new AtomicInteger();
                    call.onMessages(batch -> messages.addAndGet(batch.size()));
                    call.onEnd((status, text) -> {
                        context.verify(() -> assertThat(status).isEqualTo(GrpcStatus.OK));
                        received.complete(messages.get());
                    });
                    call.halfClose();
                    return received.future();
                })
                .onComplete(context.succeeding(received -> context.verify(() -> {
                    assertThat(received).isEqualTo(count);
                    assertThat(refusals.get()).isPositive();
                    context.completeNow();
                })));
    }

    @Test
    void shouldKeepTheOrderOfRequestsWhileItsReaderPausesAndResumes(Vertx vertx, VertxTestContext context) {
        List<String> sent = IntStream.range(0, 2_000)
                .mapToObj(i -> i + "x".repeat(i % 9 == 0 ? 40_000 : i))
                .toList();
        List<String> received = new ArrayList<>();
        AtomicInteger reads = new AtomicInteger();
        connected(vertx, request -> {
                    ServerCall call = new ServerCall(request, () -> MAX_BYTES);
                    call.reuseMemory();
                    call.onMessages(messages -> {
                        messages.forEach(one -> received.add(
                                one.parsed(RetainedVersion.parser()).getMessageId()));
                        if (reads.incrementAndGet() % 100 == 0) {
                            call.pause();
                            vertx.setTimer(1, timer -> call.resume());
                        }
                    });
                    call.onHalfClose(() -> context.verify(() -> {
                        assertThat(received).isEqualTo(sent);
                        // The others have bypassed Vert.x.
                        assertThat(request.bytesRead())
                                .isLessThan(
                                        sent.stream().mapToLong(String::length).sum());
                        context.completeNow();
                    }));
                })
                .compose(connection -> ClientCall.open(connection, server, "/t.T/Stream", MAX_BYTES))
                .onSuccess(call -> {
                    sent.forEach(id -> call.write(GrpcFrames.frame(
                            RetainedVersion.newBuilder().setMessageId(id).build())));
                    call.halfClose();
                })
                .onFailure(context::failNow);
    }

    @Test
    void shouldNotifyTheServerOnceOfACancellation(Vertx vertx, VertxTestContext context) {
        AtomicInteger closes = new AtomicInteger();
        Promise<Void> opened = Promise.promise();
        connected(vertx, request -> {
                    ServerCall call = new ServerCall(request, () -> MAX_BYTES);
                    call.onClosed(reason -> {
                        closes.incrementAndGet();
                        vertx.runOnContext(v -> context.verify(() -> {
                            assertThat(closes.get()).isEqualTo(1);
                            assertThat(call.isOver()).isTrue();
                            call.write(GrpcFrames.frame(BIG));
                            call.end(GrpcStatus.OK, "");
                            context.completeNow();
                        }));
                    });
                    call.onHalfClose(() -> {
                        call.write(GrpcFrames.frame(BIG));
                        opened.complete();
                    });
                })
                .compose(connection -> ClientCall.open(connection, server, "/t.T/Stream", MAX_BYTES))
                .compose(call -> {
                    call.halfClose();
                    return opened.future().onSuccess(v -> vertx.runOnContext(w -> call.cancel()));
                })
                .onFailure(context::failNow);
    }

    @Test
    void shouldEndTheClientsCallWhenTheConnectionBreaks(Vertx vertx, VertxTestContext context) {
        connected(
                        vertx,
                        request -> new ServerCall(request, () -> MAX_BYTES)
                                .onMessages(messages -> request.connection().close()))
                .compose(connection -> new UnaryCalls(connection, server, MAX_BYTES).call("/t.T/Cut", BIG, 5000))
                .onComplete(context.failing(failure -> context.verify(() -> {
                    assertThat(((GrpcStatusException) failure).status()).isEqualTo(GrpcStatus.UNAVAILABLE);
                    context.completeNow();
                })));
    }

    @Test
    void shouldEndACallOnAConnectionThatTakesNoMore(Vertx vertx, VertxTestContext context) {
        connected(vertx, request -> {
                    new ServerCall(request, () -> MAX_BYTES).onMessages(messages -> {});
                    request.connection().shutdown(1, TimeUnit.HOURS);
                })
                .compose(connection -> {
                    Promise<HttpClientConnection> refusing = Promise.promise();
                    connection.goAwayHandler(goAway -> refusing.complete(connection));
                    return ClientCall.open(connection, server, "/t.T/Open", MAX_BYTES)
                            .compose(call -> refusing.future());
                })
                .compose(connection -> ClientCall.open(connection, server, "/t.T/Late", MAX_BYTES))
                .onComplete(context.succeeding(call -> call.onEnd((status, text) -> context.verify(() -> {
                    assertThat(status).isEqualTo(GrpcStatus.UNAVAILABLE);
                    context.completeNow();
                }))));
    }

    @Test
    void shouldGiveUpAfterTheTimeout(Vertx vertx, VertxTestContext context) {
        connected(vertx, request -> new ServerCall(request, () -> MAX_BYTES).onMessages(messages -> {}))
                .compose(connection -> new UnaryCalls(connection, server, MAX_BYTES).call("/t.T/Mute", BIG, 50))
                .map(MessageSlice::size)
                .onComplete(context.failing(failure -> context.verify(() -> {
                    assertThat(((GrpcStatusException) failure).status()).isEqualTo(GrpcStatus.DEADLINE_EXCEEDED);
                    context.completeNow();
                })));
    }

    private Future<HttpClientConnection> connected(Vertx vertx, Consumer<HttpServerRequest> handler) {
        client = vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
        return vertx.createHttpServer()
                .requestHandler(handler::accept)
                .listen(0, "127.0.0.1")
                .compose(listening -> {
                    server = new Endpoint("127.0.0.1", listening.actualPort());
                    return client.connect(
                            new HttpConnectOptions().setHost("127.0.0.1").setPort(server.port()));
                });
    }
}
