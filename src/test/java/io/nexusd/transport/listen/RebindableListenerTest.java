package io.nexusd.transport.listen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Configuration.NotApplied;
import io.nexusd.bus.Lifecycle;
import io.nexusd.bus.Lifecycle.ListenerBound;
import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.core.memory.Heap;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.Endpoint;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.connect.ClientOptions;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.connect.HttpClients;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.transport.Transport;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RebindableListenerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final ConnectionLimits.Port PORT = new ConnectionLimits.Port(LIMIT.toNanos(), 1000, 1000);
    private static final ConnectionLimits LIMITS = new ConnectionLimits(
            LIMIT.toNanos(), LIMIT.toNanos(), LIMIT.toNanos(), LIMIT.toNanos(), 1000, 1000, 1 << 24, PORT, PORT, PORT);

    private final Vertx vertx = Vertx.builder()
            .withTransport(new GuardedTransport(
                    Transport.NIO, LIMITS, new MemoryBudget(Heap.capacity()), new Meters(new SimpleMeterRegistry())))
            .build();
    private final Bus bus = new Bus(vertx);
    private final Context context = vertx.getOrCreateContext();
    private final List<ListenerBound> bound = new CopyOnWriteArrayList<>();
    private final List<NotApplied> notApplied = new CopyOnWriteArrayList<>();
    private final Promise<String> slow = Promise.promise();
    private RebindableListener listener;

    @BeforeEach
    void listen() {
        bus.on(Lifecycle.LISTENER_BOUND, bound::add);
        bus.on(Configuration.NOT_APPLIED, notApplied::add);
        listener = new RebindableListener(
                vertx,
                bus,
                ListenerRole.APP,
                request -> (request.path().equals("/slow") ? slow.future() : Future.succeededFuture("ok"))
                        .onSuccess(text -> request.response().end(text)));
    }

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldMoveWithoutInterruptingACall() throws Exception {
        int first = open();
        CompletableFuture<String> call = get(first, "/slow");
        await().atMost(LIMIT).until(() -> !call.isDone());
        int second = FreePort.tcp();
        move("127.0.0.1", second);
        await().atMost(LIMIT).until(() -> accepts(second) && !accepts(first));
        assertThat(get(second, "/").get(60, TimeUnit.SECONDS)).isEqualTo("ok");
        assertThat(call).isNotDone();
        slow.complete("late");
        assertThat(call.get(60, TimeUnit.SECONDS)).isEqualTo("late");
        await().atMost(LIMIT).until(() -> bound.size() == 2);
        assertThat(bound.get(1)).isEqualTo(new ListenerBound(ListenerRole.APP, "127.0.0.1", second));
        assertThat(notApplied).isEmpty();
    }

    @Test
    void shouldRunTasksBetweenTheReadsOfABusyConnection() throws Exception {
        AtomicInteger sinceTask = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        listener = new RebindableListener(
                vertx,
                bus,
                ListenerRole.APP,
                request -> request.handler(chunk -> {
                            most.accumulateAndGet(sinceTask.addAndGet(chunk.length()), Math::max);
                            Vertx.currentContext().runOnContext(v -> sinceTask.set(0));
                        })
                        .endHandler(v -> request.response().end()));
        int bytes = 32 << 20;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), open())) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            String head = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + bytes + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(new byte[bytes]);
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
        }
        assertThat(most.get()).isBetween(1, 64 * 1024);
    }

    @Test
    void shouldRecognizeConnectionsOverTheOldAddress() throws Exception {
        List<HttpConnection> served = new CopyOnWriteArrayList<>();
        listener = new RebindableListener(vertx, bus, ListenerRole.MESH, request -> {
            served.add(request.connection());
            request.response().end();
        });
        CompletableFuture<Boolean> isOld = new CompletableFuture<>();
        listener.onRetired(0, () -> isOld.complete(listener.isOverOldAddress(served.get(0))));
        Connector client = HttpClients.command(vertx, 5_000, ClientOptions.PLAIN);
        call(client, open());
        call(client, moved(FreePort.tcp()));
        assertThat(isOld.get(60, TimeUnit.SECONDS)).isTrue();
        assertThat(listener.isOverOldAddress(served.get(1))).isFalse();
    }

    private static void call(Connector client, int port) throws Exception {
        client.connect(new Endpoint("127.0.0.1", port))
                .compose(connection -> connection.request(new RequestOptions().setURI("/")))
                .compose(HttpClientRequest::send)
                .toCompletionStage()
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldMoveToAnotherAddressWithTheSamePort() throws Exception {
        int port = FreePort.tcp();
        open("127.0.0.1", port);
        move("0.0.0.0", port);
        await().atMost(LIMIT).until(() -> bound.size() == 2);
        assertThat(get(port, "/").get(60, TimeUnit.SECONDS)).isEqualTo("ok");
        move("127.0.0.1", port);
        await().atMost(LIMIT).until(() -> bound.size() == 3);
        assertThat(get(port, "/").get(60, TimeUnit.SECONDS)).isEqualTo("ok");
        assertThat(notApplied).isEmpty();
    }

    @Test
    @LongRun
    void shouldStayWhereItIsUntilTheNewAddressCanBeHad() throws Exception {
        int first = open();
        int second;
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            second = taken.getLocalPort();
            move("127.0.0.1", second);
            await().atMost(LIMIT).until(() -> notApplied.size() == 1);
            assertThat(notApplied.get(0).keys()).isEqualTo("app.bind:app.port");
            assertThat(notApplied.get(0).problem()).contains(String.valueOf(second), "still listens");
            assertThat(get(first, "/").get(60, TimeUnit.SECONDS)).isEqualTo("ok");
        }
        await().atMost(LIMIT).until(() -> accepts(second) && !accepts(first));
        await().atMost(LIMIT).until(() -> notApplied.size() == 2);
        assertThat(notApplied.get(1).problem()).isEmpty();
    }

    @Test
    void shouldForgetAnAddressThatIsNotWantedAnyMore() throws Exception {
        int first = open("127.0.0.1", FreePort.tcp());
        move("203.0.113.1", first);
        await().atMost(LIMIT).until(() -> notApplied.size() == 1);
        move("127.0.0.1", first);
        await().atMost(LIMIT).until(() -> notApplied.size() == 2);
        assertThat(notApplied.get(1).problem()).isEmpty();
        assertThat(get(first, "/").get(60, TimeUnit.SECONDS)).isEqualTo("ok");
        assertThat(bound).hasSize(1);
    }

    @Test
    void shouldEndUpAtTheLastOfManyAddresses() throws Exception {
        open();
        int last = 0;
        for (int i = 0; i < 20; i++) {
            last = FreePort.tcp();
            move("127.0.0.1", last);
        }
        int expected = last;
        await().atMost(LIMIT).until(() -> bound.get(bound.size() - 1).port() == expected);
        assertThat(get(expected, "/").get(60, TimeUnit.SECONDS)).isEqualTo("ok");
        context.runOnContext(v -> listener.turnOff());
        await().atMost(LIMIT).until(() -> !accepts(expected));
    }

    @Test
    void shouldKeepTwoConnectionsTogetherAndSpreadMoreOverAllLoops() throws Exception {
        serveOnTwoLoops();
        spreadsAt(open());
        spreadsAt(moved(FreePort.tcp()));
        spreadsAt(moved(0));
        assertThat(notApplied).isEmpty();
    }

    @Test
    void shouldKeepConnectionsThatAreOpeningWhileAllOthersClose() throws Exception {
        serveOnTwoLoops();
        int port = open();
        List<Socket> used = new ArrayList<>();
        List<Socket> opening = new ArrayList<>();
        try {
            String first = loopOf(connect(port, used));
            await().atMost(LIMIT).until(() -> !loopOf(connect(port, used)).equals(first));
            connect(port, opening);
            connect(port, opening);
            // Connections are accepted in order.
            loopOf(connect(port, used));
            for (Socket socket : used) {
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            }
            for (int i = 0; i < 20; i++) {
                assertThat(loopOfNew(port)).matches(".*thread-\\d+");
            }
            assertThat(loopOf(opening.get(0))).isNotEqualTo(loopOf(opening.get(1)));
        } finally {
            for (Socket socket : Stream.concat(used.stream(), opening.stream()).toList()) {
                socket.close();
            }
        }
    }

    private void serveOnTwoLoops() throws Exception {
        List<ServerLoop> loops = EventLoops.beginningWith(context, 2).stream()
                .map(loop -> new ServerLoop(
                        loop,
                        request -> request.response().end(Thread.currentThread().getName())))
                .toList();
        CompletableFuture<RebindableListener> made = new CompletableFuture<>();
        context.runOnContext(v -> made.complete(new RebindableListener(vertx, bus, ListenerRole.APP, loops)));
        listener = made.get(60, TimeUnit.SECONDS);
    }

    private static void spreadsAt(int port) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            String first = loopOf(connect(port, sockets));
            assertThat(loopOf(connect(port, sockets))).isEqualTo(first);
            await().atMost(LIMIT).until(() -> !loopOf(connect(port, sockets)).equals(first));
            await().atMost(LIMIT).until(() -> loopOf(connect(port, sockets)).equals(first));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        // Without connections, the distribution starts again with the first loop.
        await().atMost(LIMIT).until(() -> {
            try (Socket alone = connect(port, new ArrayList<>())) {
                return loopOf(alone).equals(loopOfNew(port));
            }
        });
    }

    private int moved(int port) {
        int before = bound.size();
        move("127.0.0.1", port);
        await().atMost(LIMIT).until(() -> bound.size() > before);
        return bound.get(before).port();
    }

    private static Socket connect(int port, List<Socket> all) throws IOException {
        Socket socket = new Socket("127.0.0.1", port);
        all.add(socket);
        return socket;
    }

    private static String loopOfNew(int port) {
        try (Socket socket = connect(port, new ArrayList<>())) {
            return loopOf(socket);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Returns the name of the thread that serves the connection. */
    private static String loopOf(Socket socket) throws IOException {
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        StringBuilder answer = new StringBuilder();
        while (!answer.toString().matches("(?s).*\r\n\r\n.*thread-\\d+")) {
            int read = socket.getInputStream().read();
            if (read < 0) {
                throw new EOFException(answer.toString());
            }
            answer.append((char) read);
        }
        return answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    private int open() throws Exception {
        return open("127.0.0.1", 0);
    }

    private int open(String host, int port) throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        context.runOnContext(v -> listener.open(host, port).onComplete(result -> done.complete(null)));
        done.get(60, TimeUnit.SECONDS);
        await().atMost(LIMIT).until(() -> bound.size() == 1);
        return bound.get(0).port();
    }

    private void move(String host, int port) {
        context.runOnContext(v -> listener.move(host, port));
    }

    private static CompletableFuture<String> get(int port, String path) {
        // HTTP/1, because the JDK's client abandons HTTP/2 calls after a GOAWAY.
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), 500);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
