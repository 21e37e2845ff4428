package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.Http2Flood;
import io.nexusd.client.RawHttp2;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.OwnThread;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.transport.grpc.GrpcFrames;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stalled connections and floods of HTTP/2 frames on each port, beside a well-behaved application. */
@ExtendWith(ShowLogs.class)
@LongRun
class UnwelcomeClientsIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final double HEAP_LIMIT = 100e6;
    private static final int CANCELLED_CALLS = 9000;

    private static TestDaemon daemon;
    private static TestDaemon strict;
    /** Has the lowest limit of control frames. A daemon on a busy machine cannot read some floods as fast as the default allows. */
    private static TestDaemon touchy;

    private static int mesh;
    private static int strictMesh;
    private static int touchyMesh;

    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    @BeforeAll
    static void start() {
        mesh = FreePort.tcp();
        daemon = TestDaemon.onLoopback("flooded")
                .environment("NEXUSD_MESH_PORT", String.valueOf(mesh))
                .start()
                .awaitReady();
        strictMesh = FreePort.tcp();
        strict = TestDaemon.onLoopback("strict")
                .environment("NEXUSD_MESH_PORT", String.valueOf(strictMesh))
                .environment("NEXUSD_CONNECTIONS_REQUEST_TIMEOUT_MS", "300")
                .environment("NEXUSD_CONNECTIONS_IDLE_TIMEOUT_MS", "1000")
                .start()
                .awaitReady();
        touchyMesh = FreePort.tcp();
        touchy = TestDaemon.onLoopback("touchy")
                .environment("NEXUSD_MESH_PORT", String.valueOf(touchyMesh))
                .environment("NEXUSD_CONNECTIONS_MAX_CONTROL_FRAMES_PER_SECOND", "100")
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        daemon.close();
        strict.close();
        touchy.close();
    }

    static List<Arguments> floods() {
        List<Arguments> all = new ArrayList<>();
        for (String port : List.of("app", "mesh", "admin")) {
            Http2Flood.KINDS.forEach(kind -> all.add(Arguments.of(port, kind)));
        }
        // The admin port refuses the 101st open call, and data of a refused call is a protocol error.
        all.add(Arguments.of("app", Http2Flood.MADE_RESETS));
        all.add(Arguments.of("mesh", Http2Flood.MADE_RESETS));
        return all;
    }

    @ParameterizedTest
    @MethodSource("floods")
    void shouldCloseAFloodingConnectionAndServeOthers(String port, String kind) throws Exception {
        try (ForeignClient innocent = new ForeignClient("127.0.0.1", touchy.appPort());
                ForeignSubscription subscription = innocent.subscribe("calm/#");
                RawHttp2 flooder = RawHttp2.greeted(port(touchy, port, touchyMesh))) {
            innocent.publish("calm/1", "before");
            subscription.awaitMessages(1);
            assertThat(Http2Flood.errorAfter(flooder, kind)).isEqualTo(Http2Flood.ENHANCE_YOUR_CALM);
            innocent.publish("calm/1", "after");
            subscription.awaitMessages(2);
            assertThat(subscription.status()).isNull();
        }
        assertThat(touchy.isAlive()).isTrue();
    }

    @Test
    @Tag("load")
    void shouldReleaseMemoryAfterFloods() throws Exception {
        try (ForeignClient innocent = new ForeignClient("127.0.0.1", daemon.appPort());
                ForeignSubscription subscription = innocent.subscribe("calm/#")) {
            for (String kind : Http2Flood.KINDS) {
                try (RawHttp2 flooder = RawHttp2.greeted(daemon.appPort())) {
                    Http2Flood.exceedTheDefaultBurst(flooder, kind);
                }
                innocent.publish("calm/1", kind);
            }
            assertThat(subscription.awaitMessages(Http2Flood.KINDS.size()).payloads())
                    .isEqualTo(Http2Flood.KINDS);
        }
        await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT);
        assertThat(daemon.metric("nexusd_connections_closed_total", "reason=\"flood\""))
                .isPositive();
    }

    @Test
    @Tag("load")
    void shouldServeAnApplicationThatCancelsThousandsOfCalls() {
        try (ForeignClient client = new ForeignClient("127.0.0.1", daemon.appPort());
                ForeignSubscription subscription = client.subscribe("kept/#")) {
            for (int i = 0; i < CANCELLED_CALLS; i++) {
                ClientCall<PublishRequest, PublishResponse> call =
                        client.channel().newCall(ForeignClient.PUBLISH, CallOptions.DEFAULT);
                call.start(new ClientCall.Listener<>() {}, new Metadata());
                call.sendMessage(
                        PublishRequest.newBuilder().setTopic("cancelled").build());
                call.cancel("not wanted any more", null);
            }
            client.publish("kept/1", "x");
            subscription.awaitMessages(1);
            assertThat(subscription.status()).isNull();
        }
    }

    /** Clients of gRPC core send such a reset if a call is cancelled, or its deadline passes, before its headers are written. */
    @ParameterizedTest
    @ValueSource(strings = {"app", "mesh", "admin"})
    void shouldKeepTheConnectionWhenAClientResetsAStreamThatItHasNotOpened(String port) throws Exception {
        try (RawHttp2 client = RawHttp2.greeted(port(daemon, port, mesh))) {
            byte[] reset = RawHttp2.frame(RawHttp2.RST_STREAM, 0, 7, new byte[] {0, 0, 0, 8});
            client.write(reset);
            for (byte single : reset) {
                client.write(new byte[] {single});
            }
            client.write(RawHttp2.frame(RawHttp2.PING, 0, 0, new byte[8]));
            assertThat(client.read(RawHttp2.PING).flags()).isEqualTo(RawHttp2.ACK);
        }
    }

    /** As gRPC clients do, sends the request of a cancelled call after the reset, which causes another reset in response. */
    @Test
    void shouldNotCountResetsInResponseToOwnResets() throws Exception {
        try (RawHttp2 client = RawHttp2.greeted(daemon.appPort())) {
            ByteArrayOutputStream frames = new ByteArrayOutputStream();
            for (int stream = 1; stream < 2 * CANCELLED_CALLS; stream += 2) {
                frames.writeBytes(headers(stream, "/nexusd.sidecar.SidecarService/Publish"));
                frames.writeBytes(RawHttp2.frame(RawHttp2.RST_STREAM, 0, stream, new byte[4]));
                frames.writeBytes(RawHttp2.frame(RawHttp2.DATA, 0, stream, new byte[5]));
            }
            CompletableFuture<RawHttp2.Frame> answer = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return client.read(RawHttp2.PING);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    OwnThread::start);
            client.write(frames.toByteArray());
            client.write(RawHttp2.frame(RawHttp2.PING, 0, 0, new byte[8]));
            assertThat(answer.get(LIMIT.toSeconds(), TimeUnit.SECONDS).stream()).isZero();
        }
    }

    static List<Arguments> hostileClients() {
        return Stream.of("app", "mesh", "admin")
                .flatMap(port -> Stream.of(
                                "nothing",
                                "half a preface",
                                "a preface",
                                "half a header of HTTP/1",
                                "half a body of HTTP/1",
                                "half a frame",
                                "half a block of headers",
                                "only the greeting",
                                "idle in HTTP/1")
                        .map(kind -> Arguments.of(port, kind)))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("hostileClients")
    void shouldCloseAStalledConnection(String port, String kind) throws Exception {
        try (RawHttp2 hostile = new RawHttp2(port(strict, port, strictMesh))) {
            hostile.write(beginning(kind));
            hostile.awaitClosed();
        }
    }

    @Test
    void shouldCloseAConnectionThatSendsTooSlowly() throws Exception {
        String slow = "GET /livez HTTP/1.1\r\nHost: x\r\nX-Slow: " + "a".repeat(10_000);
        try (RawHttp2 hostile = new RawHttp2(port(strict, "admin", strictMesh))) {
            CompletableFuture<Integer> closed = hostile.goAway();
            await().atMost(LIMIT).pollInterval(Duration.ofMillis(50)).until(() -> {
                try {
                    hostile.write(
                            slow.substring(received.size(), received.size() + 1).getBytes(StandardCharsets.US_ASCII));
                    received.write(0);
                } catch (IOException e) {
                    return true;
                }
                return closed.isDone();
            });
        }
    }

    @Test
    void shouldEndACallWithAStalledMessage() throws Exception {
        try (RawHttp2 client = RawHttp2.greeted(strict.appPort())) {
            client.write(RawHttp2.frame(
                    RawHttp2.HEADERS,
                    RawHttp2.END_HEADERS,
                    1,
                    RawHttp2.call("/nexusd.sidecar.SidecarService/PublishStream")));
            client.write(RawHttp2.frame(RawHttp2.DATA, 0, 1, new byte[] {0, 0, 0, 1, 0, 42}));
            assertThat(client.read(RawHttp2.HEADERS).flags() & RawHttp2.END_STREAM)
                    .isPositive();
            // The daemon has ended the call; the client does not end it too.
            assertThat(client.read(RawHttp2.RST_STREAM).stream()).isEqualTo(1);
        }
    }

    @Test
    void shouldEndUnaryCallsButNotStreamsWithoutRequest() throws Exception {
        try (RawHttp2 client = RawHttp2.greeted(strict.appPort())) {
            client.write(headers(1, "/nexusd.sidecar.SidecarService/PublishStream"));
            client.write(headers(3, "/nexusd.sidecar.SidecarService/Publish"));
            assertThat(client.read(RawHttp2.HEADERS).stream()).isEqualTo(3);
            client.write(RawHttp2.frame(RawHttp2.RST_STREAM, 0, 3, new byte[4]));
            // An empty request, which is rejected within the stream.
            client.write(RawHttp2.frame(RawHttp2.DATA, 0, 1, new byte[5]));
            assertThat(client.read(RawHttp2.DATA).stream()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "app sidecar.SidecarService/Publish",
                "app sidecar.SidecarService/GetTopics",
                "app sidecar.SidecarService/Unsubscribe",
                "app admin.AdminService/GetInfo",
                "mesh mesh.MeshService/GetNodeState",
                "mesh mesh.MeshService/MeshView"
            })
    void shouldEndAUnaryCallThatTheClientLeavesOpen(String method) throws Exception {
        String[] parts = method.split(" ");
        try (RawHttp2 client = RawHttp2.greeted(port(strict, parts[0], strictMesh))) {
            client.write(headers(1, "/nexusd." + parts[1]));
            client.write(RawHttp2.frame(RawHttp2.DATA, 0, 1, new byte[5]));
            RawHttp2.Frame frame = client.read();
            while ((frame.flags() & RawHttp2.END_STREAM) == 0 || frame.stream() != 1) {
                frame = client.read();
            }
            assertThat(client.read(RawHttp2.RST_STREAM).stream()).isEqualTo(1);
        }
    }

    /** The response to a POST is sent before its body, which arrives in time. */
    @Test
    void shouldKeepASubscriptionWhoseClientLeavesItsSideOpen() throws Exception {
        try (RawHttp2 client = RawHttp2.greeted(strict.appPort());
                ForeignClient publisher = new ForeignClient("127.0.0.1", strict.appPort())) {
            byte[] request =
                    SubscribeRequest.newBuilder().addTopics("open/side").build().toByteArray();
            client.write(headers(1, "/nexusd.sidecar.SidecarService/Subscribe"));
            client.send(
                    1,
                    ByteBuffer.allocate(5 + request.length)
                            .put((byte) 0)
                            .putInt(request.length)
                            .put(request)
                            .array());
            client.read(RawHttp2.DATA);
            // A unary call ends after the request timeout; its end shows that the timeout has passed.
            client.write(headers(3, "/nexusd.sidecar.SidecarService/GetTopics"));
            assertThat(client.read(RawHttp2.HEADERS).stream()).isEqualTo(3);
            assertThat(publisher.publish("open/side", "still there").getSubscriberCount())
                    .isEqualTo(1);
            assertThat(new String(client.read(RawHttp2.DATA).payload(), StandardCharsets.UTF_8))
                    .contains("still there");
        }
    }

    /**
     * Clients for Node.js end the request and reset the stream when an application cancels a call. Here this finds a response that is written
     * but not sent, since an empty message is refused at once.
     */
    @ParameterizedTest
    @ValueSource(strings = {"PublishStream", "PublishBatchStream", "AcknowledgeStream"})
    void shouldKeepAConnectionWhoseCallsAreEndedAndReset(String method) throws Exception {
        byte[] cancel = ByteBuffer.allocate(4).putInt(8).array();
        byte[] headers = RawHttp2.call("/nexusd.sidecar.SidecarService/" + method);
        try (RawHttp2 client = RawHttp2.greeted(daemon.appPort())) {
            for (int stream = 1; stream < 200; stream += 2) {
                client.write(RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, headers));
                ByteArrayOutputStream end = new ByteArrayOutputStream();
                end.writeBytes(
                        RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream, new byte[GrpcFrames.PREFIX_BYTES]));
                end.writeBytes(RawHttp2.frame(RawHttp2.RST_STREAM, 0, stream, cancel));
                client.write(end.toByteArray());
            }
            client.write(RawHttp2.frame(RawHttp2.PING, 0, 0, new byte[8]));
            assertThat(client.read(RawHttp2.PING).flags()).isEqualTo(RawHttp2.ACK);
        }
    }

    @Test
    void shouldKeepAConnectionAfterAnEarlyResponse() throws Exception {
        try (Socket client = new Socket("127.0.0.1", port(strict, "admin", strictMesh))) {
            client.setSoTimeout((int) LIMIT.toMillis());
            OutputStream out = client.getOutputStream();
            out.write(ascii("POST /livez HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\n"));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
            assertThat(in.readLine()).contains("405");
            out.write(ascii("abc"));
            double closed = strict.metric("nexusd_connections_closed_total", "reason=\"unfinished\"");
            while (in.readLine() != null) {
                // Until the connection is closed as idle.
            }
            assertThat(strict.metric("nexusd_connections_closed_total", "reason=\"unfinished\""))
                    .isEqualTo(closed);
        }
    }

    /** Clients that only connect take all places as long as no other client needs one. */
    @ParameterizedTest
    @ValueSource(strings = {"app", "mesh", "admin"})
    void shouldReplaceUnusedConnectionsWhenThePortIsFull(String port) throws Exception {
        int crowdedMesh = FreePort.tcp();
        List<RawHttp2> hostileClients = new ArrayList<>();
        try (TestDaemon crowded = TestDaemon.onLoopback("crowded")
                        .environment("NEXUSD_MESH_PORT", String.valueOf(crowdedMesh))
                        .environment("NEXUSD_CONNECTIONS_MAX_PER_PORT", "40")
                        // It replaces unused connections, although they respond to pings.
                        .environment("NEXUSD_CONNECTIONS_KEEPALIVE_INTERVAL_MS", "600000")
                        .start()
                        .awaitReady();
                ForeignClient first = new ForeignClient("127.0.0.1", crowded.appPort());
                ForeignSubscription subscription = first.subscribe("calm")) {
            for (int i = 0; i < 60; i++) {
                hostileClients.add(new RawHttp2(port(crowded, port, crowdedMesh)));
                try {
                    hostileClients.get(i).write(RawHttp2.PREFACE);
                    hostileClients.get(i).write(RawHttp2.frame(RawHttp2.SETTINGS, 0, 0, new byte[0]));
                } catch (IOException e) {
                    // One too many.
                }
            }
            await().atMost(LIMIT).until(() -> {
                try (RawHttp2 client = RawHttp2.greeted(port(crowded, port, crowdedMesh))) {
                    return client.read(RawHttp2.SETTINGS) != null;
                } catch (IOException e) {
                    return false;
                }
            });
            first.publish("calm", "x");
            subscription.awaitMessages(1);
        } finally {
            for (RawHttp2 hostile : hostileClients) {
                hostile.close();
            }
        }
    }

    /** Each announces a message of a megabyte and sends one byte of it. */
    @Test
    void shouldNotReserveMemoryForAnnouncedSizes() throws Exception {
        int streams = 8_000;
        try (RawHttp2 client = RawHttp2.greeted(daemon.appPort())) {
            CompletableFuture<Integer> end = client.goAway();
            ByteArrayOutputStream frames = new ByteArrayOutputStream();
            for (int i = 0; i < streams; i++) {
                frames.writeBytes(headers(1 + 2 * i, "/nexusd.sidecar.SidecarService/PublishStream"));
                frames.writeBytes(RawHttp2.frame(RawHttp2.DATA, 0, 1 + 2 * i, new byte[] {0, 0, 16, 0, 0, 7}));
            }
            client.write(frames.toByteArray());
            await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT || end.isDone());
            assertThat(end).isNotDone();
        }
        assertThat(daemon.isAlive()).isTrue();
    }

    private static byte[] headers(int stream, String path) {
        return RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, RawHttp2.call(path));
    }

    private static byte[] beginning(String kind) {
        byte[] greeting = join(RawHttp2.PREFACE, RawHttp2.frame(RawHttp2.SETTINGS, 0, 0, new byte[0]));
        byte[] headers =
                RawHttp2.frame(RawHttp2.HEADERS, 0, 1, RawHttp2.call("/nexusd.sidecar.SidecarService/Publish"));
        return switch (kind) {
            case "nothing" -> new byte[0];
            case "half a preface" -> Arrays.copyOf(RawHttp2.PREFACE, 10);
            case "a preface" -> RawHttp2.PREFACE;
            case "half a header of HTTP/1" -> ascii("GET /livez HTTP/1.1\r\nHos");
            case "half a body of HTTP/1" -> ascii("POST /livez HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nabc");
            case "half a frame" -> join(greeting, Arrays.copyOf(headers, 40));
            case "half a block of headers" -> join(greeting, headers);
            case "only the greeting" -> greeting;
            case "idle in HTTP/1" -> ascii("GET /livez HTTP/1.1\r\nHost: x\r\n\r\n");
            default -> throw new IllegalArgumentException(kind);
        };
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static int port(TestDaemon of, String name, int meshPort) {
        return switch (name) {
            case "app" -> of.appPort();
            case "mesh" -> meshPort;
            default -> Integer.parseInt(of.adminAddress().replaceFirst(".*:", ""));
        };
    }

    @Test
    void shouldNotTakeCallsThatHaveExpiredInTheirClientForAFlood() throws IOException {
        String publish = "/nexusd.sidecar.SidecarService/Publish";
        int expired = 300;
        ByteArrayOutputStream calls = new ByteArrayOutputStream();
        for (int i = 0; i < expired; i++) {
            calls.writeBytes(RawHttp2.frame(
                    RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1 + 2 * i, RawHttp2.call(publish, "grpc-timeout", "1n")));
        }
        try (RawHttp2 client = RawHttp2.greeted(daemon.appPort())) {
            client.write(calls.toByteArray());
            for (int i = 0; i < expired; i++) {
                client.read(RawHttp2.HEADERS);
            }

            client.write(RawHttp2.frame(
                    RawHttp2.HEADERS,
                    RawHttp2.END_HEADERS | RawHttp2.END_STREAM,
                    1 + 2 * expired,
                    RawHttp2.call(publish)));

            assertThat(client.read(RawHttp2.HEADERS).stream()).isEqualTo(1 + 2 * expired);
        }
    }
}
