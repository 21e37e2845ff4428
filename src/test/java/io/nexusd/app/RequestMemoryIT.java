package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.nexusd.client.Collector;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.RawHttp2;
import io.nexusd.proto.sidecar.PublishBatch;
import io.nexusd.proto.sidecar.PublishBatchResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.OwnThread;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that would exceed a small heap are rejected while another application is served. */
@ExtendWith(ShowLogs.class)
@LongRun
@Tag("load")
class RequestMemoryIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int MIB = 1024 * 1024;
    private static final double HEAP_LIMIT = 100e6;
    private static final String SIDECAR = "/nexusd.sidecar.SidecarService/";
    private static final String MESH = "/nexusd.mesh.MeshService/";

    private int mesh;
    private TestDaemon daemon;
    private ForeignClient innocent;
    private ForeignSubscription subscription;
    private int published;
    private final List<RawHttp2> abusers = new ArrayList<>();

    @BeforeEach
    void start() {
        mesh = FreePort.tcp();
        daemon = TestDaemon.onLoopback("small")
                .environment("NEXUSD_MESH_PORT", String.valueOf(mesh))
                .quickWith("-Xmx160m", "-XX:MaxDirectMemorySize=64m", "-XX:+ExitOnOutOfMemoryError")
                .start()
                .awaitReady();
        innocent = ForeignClient.withDefaultSettings("127.0.0.1", daemon.appPort());
        subscription = innocent.subscribe("calm/#");
    }

    @AfterEach
    void stop() throws IOException {
        for (RawHttp2 abuser : abusers) {
            abuser.close();
        }
        innocent.close();
        daemon.close();
    }

    private RawHttp2 abuser(int port) throws IOException {
        RawHttp2 abuser = RawHttp2.greeted(port);
        abusers.add(abuser);
        return abuser;
    }

    private RawHttp2 deaf(int port) throws IOException {
        RawHttp2 abuser = RawHttp2.deaf(port);
        abusers.add(abuser);
        return abuser;
    }

    private void assertServing() {
        innocent.publish("calm/1", "x");
        published++;
        subscription.awaitMessages(published);
        assertThat(subscription.status()).isNull();
        assertThat(daemon.isAlive()).isTrue();
    }

    private static void begin(RawHttp2 client, int stream, String path) throws IOException {
        client.write(RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, RawHttp2.call(path)));
    }

    /** Returns the whole or the beginning of a gRPC message of zeros. */
    private static byte[] message(int claimed, int sent) {
        byte[] bytes = new byte[5 + sent];
        bytes[1] = (byte) (claimed >> 24);
        bytes[2] = (byte) (claimed >> 16);
        bytes[3] = (byte) (claimed >> 8);
        bytes[4] = (byte) claimed;
        return bytes;
    }

    /** Sends complete messages in calls that do not end. */
    @ParameterizedTest
    @ValueSource(strings = {"GetNodeState", "RetainedDigest", "MeshView"})
    void shouldNotBufferMessagesOfUnfinishedCalls(String method) throws Exception {
        int refused = 0;
        for (int i = 0; i < 12; i++) {
            RawHttp2 client = abuser(mesh);
            begin(client, 1, MESH + method);
            refused += client.send(1, padded(16 * MIB - 16)) ? 0 : 1;
        }
        // These methods accept small requests only.
        assertThat(refused).isEqualTo(12);
        assertServing();
        await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT);
    }

    /** A message with field 1000, which no request has. */
    private static byte[] padded(int bytes) {
        byte[] message = message(bytes, bytes);
        int at = 5;
        message[at++] = (byte) 0xc2;
        message[at++] = 0x3e;
        int length = bytes - 2 - 4;
        for (int i = 0; i < 3; i++) {
            message[at++] = (byte) (length >> 7 * i & 0x7F | 0x80);
        }
        message[at] = (byte) (length >> 21);
        return message;
    }

    @Test
    void shouldLimitIncompleteMessagesOfAllConnections() throws Exception {
        int refused = 0;
        for (int i = 0; i < 13; i++) {
            RawHttp2 client = abuser(daemon.appPort());
            for (int stream = 1; stream < 7; stream += 2) {
                begin(client, stream, SIDECAR + "PublishStream");
                refused += client.send(stream, message(5 * MIB, 5 * MIB - 1)) ? 0 : 1;
            }
            assertServing();
        }
        assertThat(refused).isPositive();
        for (RawHttp2 abuser : abusers) {
            abuser.close();
        }
        await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT);
        // The memory is free again: a message of many frames is accepted.
        innocent.publish(PublishRequest.newBuilder()
                .setTopic("large")
                .setPayload(ByteString.copyFrom(new byte[3 * MIB]))
                .build());
    }

    @Test
    void shouldNotBufferRejectedMetadata() throws Exception {
        byte[] block = join(RawHttp2.call(SIDECAR + "Publish"), repeated());
        for (int connection = 0; connection < 20; connection++) {
            RawHttp2 client = abuser(daemon.appPort());
            CompletableFuture<Integer> end = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return client.awaitGoAway();
                        } catch (IOException e) {
                            return -1;
                        }
                    },
                    OwnThread::start);
            for (int i = 0; i < 200 && !end.isDone(); i++) {
                try {
                    client.write(RawHttp2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1 + 2 * i, block));
                } catch (IOException e) {
                    break;
                }
            }
        }
        assertServing();
        await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT);
    }

    /** The client reads no responses, so the daemon reads no more requests, and data waits in the flow control windows. */
    @Test
    void shouldLimitDataOfThrottledCalls() throws Exception {
        byte[] requests = new byte[MIB];
        for (int connection = 0; connection < 20; connection++) {
            RawHttp2 client = deaf(daemon.appPort());
            client.read(RawHttp2.WINDOW_UPDATE);
            try {
                for (int stream = 1; stream < 40; stream += 2) {
                    begin(client, stream, SIDECAR + "PublishStream");
                    client.sendWhatFits(stream, requests);
                }
            } catch (IOException e) {
                // Closed.
            }
        }
        assertServing();
        await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT);
    }

    @Test
    void shouldLimitUnreadResponses() throws Exception {
        for (int i = 0; i < 3; i++) {
            innocent.publish(PublishRequest.newBuilder()
                    .setTopic("kept/" + i)
                    .setRetain(true)
                    .setPayload(ByteString.copyFrom(new byte[MIB]))
                    .build());
        }
        for (int connection = 0; connection < 4; connection++) {
            RawHttp2 client = deaf(mesh);
            try {
                for (int stream = 1; stream < 100; stream += 2) {
                    client.write(RawHttp2.frame(
                            RawHttp2.HEADERS, RawHttp2.END_HEADERS, stream, RawHttp2.call(MESH + "GetNodeState")));
                    client.write(RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream, new byte[5]));
                }
            } catch (IOException e) {
                // Closed.
            }
        }
        assertServing();
        await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT);
    }

    /** Each page has some thirty kilobytes, and is answered without its body where there is no memory for it. */
    @Test
    void shouldNotKeepPagesThatNobodyReads() throws Exception {
        ByteArrayOutputStream get = new ByteArrayOutputStream();
        for (String[] header : new String[][] {
            {":method", "GET"}, {":scheme", "http"}, {":path", "/metrics"}, {":authority", "localhost"}
        }) {
            get.writeBytes(RawHttp2.header(header[0], header[1]));
        }
        try (TestDaemon frugal = TestDaemon.onLoopback("frugal")
                        .environment("NEXUSD_CONNECTIONS_MAX_REQUEST_BYTES", "1000000")
                        .start()
                        .awaitReady();
                RawHttp2 client =
                        RawHttp2.deaf(Integer.parseInt(frugal.adminAddress().replaceFirst(".*:", "")))) {
            for (int stream = 1; stream < 180; stream += 2) {
                client.write(RawHttp2.frame(
                        RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, stream, get.toByteArray()));
            }
            RawHttp2.Frame answer = client.read(RawHttp2.HEADERS);
            while ((answer.flags() & RawHttp2.END_STREAM) == 0) {
                answer = client.read(RawHttp2.HEADERS);
            }
            assertThat(frugal.metric("nexusd_connections_request_bytes", "")).isBetween(300_000.0, 1_000_000.0);
        }
    }

    /** Together they send more than requests may hold, and the subscriber reads nothing at first. */
    @Test
    void shouldHoldPublishersBackInsteadOfRefusingThem() {
        int each = 150;
        List<ForeignClient> clients = new ArrayList<>();
        try (TestDaemon blocking = TestDaemon.onLoopback("blocking")
                .environment("NEXUSD_DELIVERY_BACKPRESSURE_POLICY", "block")
                .environment("NEXUSD_DELIVERY_BLOCK_TIMEOUT_MS", "600000")
                .environment("NEXUSD_CONNECTIONS_MAX_REQUEST_BYTES", "20000000")
                .start()
                .awaitReady()) {
            clients.add(new ForeignClient("127.0.0.1", blocking.appPort()));
            ForeignSubscription slow = clients.get(0)
                    .subscribe(SubscribeRequest.newBuilder()
                            .addTopics("wait/#")
                            .setMaxBufferSize(10)
                            .build());
            slow.pause();
            List<Collector<PublishResponse>> answers = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                ForeignClient publisher = new ForeignClient("127.0.0.1", blocking.appPort());
                clients.add(publisher);
                Collector<PublishResponse> answer = new Collector<>();
                answers.add(answer);
                var requests = publisher.publishStream(answer);
                for (int n = 0; n < each; n++) {
                    requests.onNext(PublishRequest.newBuilder()
                            .setTopic("wait/" + i)
                            .setPayload(ByteString.copyFrom(new byte[20_000]))
                            .build());
                }
                requests.onCompleted();
            }
            await().atMost(LIMIT).until(() -> blocking.metric("nexusd_connections_request_bytes", "") > 9e6);
            slow.resume();
            for (Collector<PublishResponse> answer : answers) {
                assertThat(answer.awaitEnd()).isNull();
                assertThat(answer.values()).hasSize(each).allMatch(PublishResponse::getSuccess);
            }
        } finally {
            clients.forEach(ForeignClient::close);
        }
    }

    @Test
    void shouldReleaseMemoryHoweverCallsEnd() throws Exception {
        byte[] large = message(100_000, 60_000);
        byte[] empty = new byte[5];
        byte[] reset = new byte[4];
        for (String path : List.of(
                SIDECAR + "Publish",
                SIDECAR + "PublishStream",
                SIDECAR + "GetTopics",
                SIDECAR + "Subscribe",
                SIDECAR + "None")) {
            RawHttp2 client = abuser(daemon.appPort());
            CompletableFuture<Void> drained = CompletableFuture.runAsync(
                    () -> {
                        try {
                            client.awaitClosed();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    },
                    OwnThread::start);
            for (int stream = 1; stream < 4000; stream += 10) {
                // Cancelled during, after or before a message; ended without a response; ended during a message.
                begin(client, stream, path);
                client.write(RawHttp2.frame(RawHttp2.DATA, 0, stream, Arrays.copyOf(large, 10_000)));
                client.write(RawHttp2.frame(RawHttp2.RST_STREAM, 0, stream, reset));
                begin(client, stream + 2, path);
                client.write(RawHttp2.frame(RawHttp2.DATA, 0, stream + 2, empty));
                client.write(RawHttp2.frame(RawHttp2.RST_STREAM, 0, stream + 2, reset));
                begin(client, stream + 4, path);
                client.write(RawHttp2.frame(RawHttp2.RST_STREAM, 0, stream + 4, reset));
                begin(client, stream + 6, path);
                client.write(RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream + 6, empty));
                begin(client, stream + 8, path);
                client.write(
                        RawHttp2.frame(RawHttp2.DATA, RawHttp2.END_STREAM, stream + 8, Arrays.copyOf(large, 1_000)));
            }
            assertThat(drained).isNotDone();
        }
        assertServing();
        // Some open connections, and one subscription.
        await().atMost(LIMIT).until(() -> daemon.metric("nexusd_connections_request_bytes", "") < 150_000);
    }

    /** Each entry of a map takes about ten bytes on the wire and a hundred in memory. */
    @ParameterizedTest
    @ValueSource(strings = {"ResumeSubscribe 4", "Publish 7", "PublishStream 7"})
    void shouldRejectALargeMap(String form) throws Exception {
        String[] parts = form.split(" ");
        ByteArrayOutputStream map = new ByteArrayOutputStream();
        for (int i = 0; map.size() < 4_500_000; i++) {
            map.write(Integer.parseInt(parts[1]) << 3 | 2);
            map.write(6);
            map.write(0x0a);
            map.write(4);
            map.writeBytes(String.format("%4s", Integer.toString(i, 36)).getBytes(StandardCharsets.US_ASCII));
        }
        byte[] message = message(map.size(), map.size());
        System.arraycopy(map.toByteArray(), 0, message, 5, map.size());
        for (int i = 0; i < 8; i++) {
            RawHttp2 client = abuser(daemon.appPort());
            begin(client, 1, SIDECAR + parts[0]);
            client.send(1, message);
        }
        assertServing();
        await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT);
    }

    /** An endless block of headers on many connections. */
    @ParameterizedTest
    @ValueSource(strings = {"app", "admin"})
    void shouldLimitIncompleteHeadersOfAllConnections(String port) throws Exception {
        byte[] value = new byte[15_000];
        Arrays.fill(value, (byte) 'x');
        String text = new String(value, StandardCharsets.US_ASCII);
        for (int i = 0; i < 1_000; i++) {
            try {
                if (port.equals("app")) {
                    RawHttp2 client = abuser(daemon.appPort());
                    client.write(RawHttp2.frame(RawHttp2.HEADERS, 0, 1, RawHttp2.call(SIDECAR + "Publish")));
                    for (int part = 0; part < 15; part++) {
                        client.write(RawHttp2.frame(RawHttp2.CONTINUATION, 0, 1, RawHttp2.header("x" + part, text)));
                    }
                } else {
                    RawHttp2 client =
                            new RawHttp2(Integer.parseInt(daemon.adminAddress().replaceFirst(".*:", "")));
                    abusers.add(client);
                    client.write("GET /livez HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
                    for (int part = 0; part < 15; part++) {
                        client.write(("x" + part + ": " + text + "\r\n").getBytes(StandardCharsets.US_ASCII));
                    }
                }
            } catch (IOException e) {
                // Closed.
            }
        }
        assertServing();
        await().atMost(LIMIT).until(() -> daemon.heapAfterCollection() < HEAP_LIMIT);
        assertClosedByTheLimit();
    }

    /** A daemon that was not scheduled for a while finds all connections ready in one turn of its event loop. */
    @Test
    void shouldFreeTheHeadersOfEachConnectionBeforeItReadsTheNext() throws Exception {
        int port = Integer.parseInt(daemon.adminAddress().replaceFirst(".*:", ""));
        for (int i = 0; i < 1_000; i++) {
            RawHttp2 client = new RawHttp2(port);
            abusers.add(client);
            client.write("GET /livez HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
        }
        await().atMost(LIMIT).until(() -> daemon.metric("nexusd_connections_request_bytes", "") >= 1_000 * 4096);
        byte[] headers = ("x: " + "x".repeat(15_000) + "\r\n").repeat(10).getBytes(StandardCharsets.US_ASCII);
        daemon.freeze();
        CompletableFuture<Void> sent = CompletableFuture.runAsync(
                () -> {
                    for (RawHttp2 client : abusers) {
                        try {
                            client.write(headers);
                        } catch (IOException e) {
                            // Closed.
                        }
                    }
                },
                OwnThread::start);
        // With small buffers in the kernel, the writer needs the daemon.
        sent.copy().completeOnTimeout(null, 5, TimeUnit.SECONDS).join();
        daemon.thaw();
        assertClosedByTheLimit();
        assertServing();
    }

    /** A connection for which no buffer could be allocated is closed too, whoever its client is, but is not counted. */
    private void assertClosedByTheLimit() {
        await().atMost(LIMIT).until(() -> daemon.metric("nexusd_connections_closed_total", "flood") >= 800);
        assertThat(daemon.logLines()).noneMatch(line -> line.contains("OutOfDirectMemoryError"));
    }

    /** Thousands of "accept-encoding: gzip, deflate", each one byte long. */
    private static byte[] repeated() {
        byte[] references = new byte[3_500];
        Arrays.fill(references, (byte) 0x90);
        return references;
    }

    private static byte[] join(byte[] a, byte[] b) {
        byte[] joined = Arrays.copyOf(a, a.length + b.length);
        System.arraycopy(b, 0, joined, a.length, b.length);
        return joined;
    }

    @ParameterizedTest
    @ValueSource(strings = {"usual", "with a field of a later version"})
    void shouldRejectABatchOfMillionsOfEmptyRequests(String form) throws Exception {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        if (!form.equals("usual")) {
            // An empty group, field 99.
            batch.writeBytes(new byte[] {(byte) 0x9b, 0x06, (byte) 0x9c, 0x06});
        }
        for (int i = 0; i < 2_400_000; i++) {
            batch.write(0x0a);
            batch.write(0);
        }
        RawHttp2 client = abuser(daemon.appPort());
        begin(client, 1, SIDECAR + "PublishBatchStream");
        byte[] message = message(batch.size(), batch.size());
        System.arraycopy(batch.toByteArray(), 0, message, 5, batch.size());
        client.send(1, message);
        RawHttp2.Frame answer = client.read(RawHttp2.HEADERS);
        assertThat(answer.flags() & RawHttp2.END_STREAM).isPositive();
        assertServing();
    }

    @Test
    void shouldAcceptBatchesWhoseResponseFitsTheLimitOfClients() {
        String longest = "#" + "x".repeat(255);
        Collector<PublishBatchResponse> answers = new Collector<>();
        var stream = innocent.publishBatchStream(answers);
        PublishBatch.Builder refused = PublishBatch.newBuilder();
        PublishBatch.Builder accepted = PublishBatch.newBuilder();
        for (int i = 0; i < 10_000; i++) {
            refused.addRequests(PublishRequest.newBuilder().setTopic(longest));
            accepted.addRequests(PublishRequest.newBuilder().setTopic("nobody"));
        }
        stream.onNext(refused.build());
        stream.onNext(accepted.build());
        answers.awaitValues(2);
        assertThat(answers.values().get(0).getResponsesList()).hasSize(10_000).noneMatch(answer -> answer.getSuccess());
        assertThat(answers.values().get(1).getResponsesList()).hasSize(10_000).allMatch(answer -> answer.getSuccess());
        stream.onNext(accepted.setRequests(0, PublishRequest.newBuilder().setTopic("calm/first"))
                .addRequests(PublishRequest.newBuilder().setTopic("nobody"))
                .build());
        Status status = Status.fromThrowable(answers.awaitEnd());
        assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(status.getDescription()).contains("10000", "more batches");
        assertServing();
        assertThat(subscription.messages())
                .noneMatch(message -> message.getTopic().equals("calm/first"));
    }
}
