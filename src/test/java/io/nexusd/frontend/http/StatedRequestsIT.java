package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a request states takes effect, or the request is refused. */
class StatedRequestsIT {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final byte[] BODY = {'x'};

    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("stated")
                .environment("NEXUSD_APP_MAX_PAYLOAD_BYTES", "1000000")
                .start()
                .awaitReady();
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + daemon.appPort() + path));
    }

    private static HttpResponse<String> publish(String target, byte[] body, String... headers) throws Exception {
        HttpRequest.Builder request = request("/v1/publish/" + target).POST(BodyPublishers.ofByteArray(body));
        return HTTP.send((headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    private static HttpResponse<byte[]> retained(String topic) throws Exception {
        return HTTP.send(request("/v1/retained/" + topic).build(), BodyHandlers.ofByteArray());
    }

    private static byte[] compressed(String coding, byte[] payload) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out =
                coding.equals("deflate") ? new DeflaterOutputStream(bytes) : new GZIPOutputStream(bytes)) {
            out.write(payload);
        }
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "X-GZIP", "deflate"})
    void shouldInflateABodyWithinTheLimit(String coding) throws Exception {
        byte[] payload = new byte[1_000_000];
        new Random(1).nextBytes(payload);
        byte[] body = compressed(coding, payload);

        publish(coding + "?retain=true", body, "Content-Encoding", coding);

        assertThat(retained(coding).body()).isEqualTo(payload);
        assertThat(publish("a", compressed(coding, new byte[1_000_001]), "Content-Encoding", coding)
                        .statusCode())
                .isEqualTo(413);
        assertThat(publish("a", Arrays.copyOf(body, 100), "Content-Encoding", coding)
                        .statusCode())
                .isEqualTo(400);
    }

    @Test
    void shouldKeepCloudEventsRepeatedHeadersAndOptionsInTheUrl() throws Exception {
        HttpResponse<String> response = publish(
                "event?retain&correlation_id=c%201&signature=%FF",
                BODY, "Ce-Id", "7", "Ce-Subject", "a%20b", "Nexusd-Header-Tag", "a", "Nexusd-Header-Tag", "b");

        assertThat(response.headers().firstValue("nexusd-ignored-parameters")).hasValue("signature");
        assertThat(retained("event?payload=base64").headers().firstValue("nexusd-ignored-parameters"))
                .hasValue("payload");
        assertThat(retained("event").headers().map())
                .containsEntry("ce-id", List.of("7"))
                .containsEntry("ce-subject", List.of("a%20b"))
                .containsEntry("nexusd-header-ce-subject", List.of("a b"))
                .containsEntry("nexusd-header-tag", List.of("a, b"))
                .containsEntry("nexusd-correlation-id", List.of("c 1"));
    }

    @Test
    void shouldRefuseWhatCannotTakeEffect() throws Exception {
        assertThat(publish("a", BODY, "Content-Encoding", "br").statusCode()).isEqualTo(415);
        assertThat(publish("a?retain", BODY, "If-None-Match", "*").body()).contains("if-none-match is not supported");
        assertThat(publish("a", BODY, "Content-Range", "bytes 0-0/2").statusCode())
                .isEqualTo(400);
        assertThat(publish("a?ttl=5", BODY).body()).contains("'ttl' is unknown", "ttl_ms");
        assertThat(publish("a?retain=true", BODY, "Nexusd-Retain", "false").body())
                .contains("give it once");
        assertThat(publish("a", BODY, "Nexusd-Ttl-Ms", "1", "Nexusd-Ttl-Ms", "2")
                        .statusCode())
                .isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(strings = {"c0af", "eda080", "f4908080", "e282"})
    void shouldCloseAWebSocketAtInvalidText(String hex) throws Exception {
        try (RawWebSocket socket = new RawWebSocket(daemon.appPort(), "localhost")) {
            String publish = "{\"type\":\"publish\",\"topic\":\"text\",\"retain\":true,\"payload\":\"%s\"}";
            socket.sendTexts(
                    publish.formatted(new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1)),
                    publish.formatted("after"));

            assertThat(socket.awaitFrame(RawWebSocket.CLOSE).getShort()).isEqualTo((short) 1007);
        }
        assertThat(retained("text").statusCode()).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'payload':'a','payload_base64':'Yg=='",
                "'payload':'a','payload_follows':true",
                "'payload_follows':'true'"
            })
    void shouldRefuseAPublishOverAWebSocketThatWouldLoseAPayload(String fields) throws Exception {
        try (RawWebSocket socket = new RawWebSocket(daemon.appPort(), "localhost")) {
            socket.sendTexts(("{'type':'publish','topic':'two'," + fields + "}").replace('\'', '"'));

            assertThat(StandardCharsets.UTF_8.decode(socket.awaitFrame(1)).toString())
                    .contains("INVALID_ARGUMENT", "payload_");
        }
    }

    /** Unlike a gRPC library, this client does not enforce the deadline itself. */
    @ParameterizedTest
    @CsvSource({
        "POST, Subscribe, 300m, 4",
        "POST, Publish, 1n, 4",
        "POST, Publish, soon, 13",
        "GET, Publish, 1H, 13",
        "PUT, Publish, 1H, 13",
        "POST, Publish, 99999999H, 0"
    })
    void shouldHonorTheMethodAndTheTimeoutOfAGrpcCall(String method, String rpc, String timeout, String status)
            throws Exception {
        String topic = method + timeout;
        Buffer frame = GrpcFrames.frame(
                rpc.equals("Publish")
                        ? PublishRequest.newBuilder()
                                .setTopic(topic)
                                .setRetain(true)
                                .setPayload(ByteString.copyFrom(BODY))
                                .build()
                        : SubscribeRequest.newBuilder().addTopics(topic).build());
        String path = "/"
                + PublishRequest.getDescriptor()
                        .getFile()
                        .findServiceByName("SidecarService")
                        .getFullName() + "/" + rpc;
        Vertx vertx = Vertx.vertx();
        var client = vertx.createHttpClient(
                new HttpClientOptions().setProtocolVersion(HttpVersion.HTTP_2).setHttp2ClearTextUpgrade(false));
        try {
            CompletableFuture<String> answered = new CompletableFuture<>();
            vertx.runOnContext(now -> client.request(HttpMethod.valueOf(method), daemon.appPort(), "127.0.0.1", path)
                    .compose(call -> call.putHeader("content-type", "application/grpc")
                            .putHeader("grpc-timeout", timeout)
                            .send(frame))
                    .compose(response -> response.headers().contains("grpc-status")
                            ? Future.succeededFuture(response.getHeader("grpc-status"))
                            : response.body().map(body -> response.getTrailer("grpc-status")))
                    .onSuccess(answered::complete)
                    .onFailure(answered::completeExceptionally));

            assertThat(answered.get(2, TimeUnit.MINUTES)).isEqualTo(status);
            assertThat(retained(topic).statusCode()).isEqualTo(status.equals("0") ? 200 : 404);
        } finally {
            client.close().await();
            vertx.close().await();
        }
    }
}
