package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.WireFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.codec.ElementCount;
import io.nexusd.proto.admin.GetInfoRequest;
import io.nexusd.proto.mesh.NodeStateRequest;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.health.v1.HealthCheckRequest;
import io.vertx.grpc.reflection.v1.ServerReflectionRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends each RPC and route its largest inputs, and the smallest that are too large, under a small heap. The RPCs come from the descriptors and the
 * routes from their references, so a new one is tested too.
 */
@ReleaseRun
@ExtendWith(ShowLogs.class)
class LargestInputsIT {
    private static final int MIB = 1024 * 1024;
    private static final int MAX_PAYLOAD_BYTES = 4 * MIB;
    private static final int MAX_URL_CHARS = 60_000;
    private static final int LIMIT_S = 120;
    private static final int MAX_DEPTH = 3;

    /** Room for the tags and lengths around a field, and for the fields that make a request valid. */
    private static final int SLACK_BYTES = 64;

    private static final Set<String> NEEDED_FIELDS = Set.of("topic", "topics", "filter", "filters", "group");
    private static final ByteString BEYOND_EACH_LIMIT = ByteString.copyFrom(new byte[17 * MIB]);

    private static final Marshaller<ByteString> BYTES = new Marshaller<>() {
        @Override
        public InputStream stream(ByteString value) {
            return value.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            return ByteString.EMPTY;
        }
    };

    record Route(String method, int port, String path, List<String> parameters) {}

    private static TestDaemon daemon;
    private static ForeignClient application;
    private static ForeignClient node;
    private static ForeignClient bystander;
    private static ForeignSubscription subscription;
    private static int published;

    @BeforeAll
    static void start() {
        int meshPort = FreePort.tcp();
        daemon = TestDaemon.onLoopback("largest-inputs")
                .environment("NEXUSD_MESH_PORT", String.valueOf(meshPort))
                .quickWith("-Xmx160m", "-XX:MaxDirectMemorySize=64m", "-XX:+ExitOnOutOfMemoryError")
                .start()
                .awaitReady();
        application = new ForeignClient("127.0.0.1", daemon.appPort());
        node = new ForeignClient("127.0.0.1", meshPort);
        bystander = new ForeignClient("127.0.0.1", daemon.appPort());
        subscription = bystander.subscribe("calm/#");
    }

    @AfterAll
    static void stop() {
        Stream.of(application, node, bystander).filter(client -> client != null).forEach(ForeignClient::close);
        if (daemon != null) {
            daemon.close();
        }
    }

    static Stream<Named<MethodDescriptor>> methods() {
        return Stream.of(
                        PublishRequest.getDescriptor(),
                        GetInfoRequest.getDescriptor(),
                        NodeStateRequest.getDescriptor(),
                        HealthCheckRequest.getDescriptor(),
                        ServerReflectionRequest.getDescriptor())
                .flatMap(type -> type.getFile().getServices().stream())
                .flatMap(service -> service.getMethods().stream())
                .map(method -> Named.of(method.getFullName(), method));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("methods")
    void shouldAnswerOrRefuseEachCall(MethodDescriptor method) throws Exception {
        Matcher stated = Pattern.compile("at most (\\d+)").matcher(String.valueOf(call(method, BEYOND_EACH_LIMIT)));
        assertThat(stated.find()).as("a refusal that states the limit").isTrue();
        int maxBytes = Integer.parseInt(stated.group(1));

        assertThat(call(method, BEYOND_EACH_LIMIT.substring(0, maxBytes + 1)).getCode())
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        ByteString valid = ByteString.EMPTY;
        for (FieldDescriptor field : method.getInputType().getFields()) {
            if (NEEDED_FIELDS.contains(field.getName()) && field.getType() == FieldDescriptor.Type.STRING) {
                valid = valid.concat(delimited(field, ByteString.copyFromUtf8("a")));
            }
        }
        // The first frame of a link is small, and the notes in later ones have their own tests.
        int bytes = method.getName().equals("Link") ? 64 * 1024 : maxBytes;
        for (Map.Entry<String, ByteString> input :
                largest(method.getInputType(), bytes - SLACK_BYTES, 1).entrySet()) {
            Status status = call(method, valid.concat(input.getValue()));
            assertThat(status.getCode())
                    .as("%s: %s", input.getKey(), status)
                    .isNotIn(Status.Code.INTERNAL, Status.Code.UNKNOWN, Status.Code.UNAVAILABLE, Status.Code.CANCELLED);
        }
        assertServing();
    }

    /** Messages of a type in which one field, at any depth, takes the bytes or has the most elements. */
    private static Map<String, ByteString> largest(Descriptor type, int bytes, int depth) throws IOException {
        Map<String, ByteString> inputs = new LinkedHashMap<>();
        for (FieldDescriptor field : type.getFields()) {
            boolean isMessage = field.getType() == FieldDescriptor.Type.MESSAGE;
            String name = field.getName();
            if (field.isPackable()) {
                inputs.put(
                        name + " with most numbers",
                        delimited(field, filled(Math.min(bytes, 7 * ElementCount.MAX_IN_REQUEST), 1)));
                inputs.put(name + " full of numbers", delimited(field, filled(bytes, 1)));
            } else if (field.isRepeated()) {
                IntFunction<String> text = i -> isMessage && !field.isMapField() ? "" : Integer.toString(i, 36);
                inputs.put(
                        name + " with most elements",
                        repeated(field, ElementCount.MAX_IN_REQUEST - SLACK_BYTES, bytes, text));
                inputs.put(
                        name + " with too many elements",
                        repeated(field, ElementCount.MAX_IN_REQUEST + 1, bytes, text));
                inputs.put(name + " full of empty elements", repeated(field, Integer.MAX_VALUE, bytes, i -> ""));
            }
            if (field.getType() == FieldDescriptor.Type.STRING || field.getType() == FieldDescriptor.Type.BYTES) {
                inputs.put(name + " full", delimited(field, filled(bytes, 'x')));
                if (name.equals("payload") && bytes > MAX_PAYLOAD_BYTES) {
                    inputs.put(name + " at its limit", delimited(field, filled(MAX_PAYLOAD_BYTES, 'x')));
                }
            } else if (isMessage && depth < MAX_DEPTH) {
                for (Map.Entry<String, ByteString> inner :
                        largest(field.getMessageType(), bytes, depth + 1).entrySet()) {
                    inputs.put(name + "." + inner.getKey(), delimited(field, inner.getValue()));
                }
            }
        }
        return inputs;
    }

    /** Shares its memory, because many inputs exist at once. */
    private static ByteString filled(int bytes, int value) {
        ByteString block = ByteString.copyFromUtf8(String.valueOf((char) value).repeat(4096));
        while (block.size() < bytes) {
            block = block.concat(block);
        }
        return block.substring(0, bytes);
    }

    private static ByteString repeated(FieldDescriptor field, int count, int bytes, IntFunction<String> text)
            throws IOException {
        ByteString.Output all = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(all);
        for (int i = 0; i < count && out.getTotalBytesWritten() < bytes; i++) {
            String element = text.apply(i);
            // The key of an entry is its field 1.
            out.writeString(
                    field.getNumber(),
                    field.isMapField() && !element.isEmpty() ? "\n" + (char) element.length() + element : element);
        }
        out.flush();
        return all.toByteString();
    }

    private static ByteString delimited(FieldDescriptor field, ByteString content) throws IOException {
        ByteString.Output head = ByteString.newOutput();
        CodedOutputStream out = CodedOutputStream.newInstance(head);
        out.writeTag(field.getNumber(), WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(content.size());
        out.flush();
        return head.toByteString().concat(content);
    }

    /** Returns the status of a call, or OK at its first response. */
    private static Status call(MethodDescriptor method, ByteString request) throws Exception {
        String service = method.getService().getFullName();
        ClientCall<ByteString, ByteString> call = (service.contains(".mesh.") ? node : application)
                .channel()
                .newCall(
                        io.grpc.MethodDescriptor.newBuilder(BYTES, BYTES)
                                .setType(MethodType.BIDI_STREAMING)
                                .setFullMethodName(service + "/" + method.getName())
                                .build(),
                        CallOptions.DEFAULT);
        CompletableFuture<Status> answer = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ByteString message) {
                        answer.complete(Status.OK);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.complete(status);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
        try {
            return answer.get(LIMIT_S, TimeUnit.SECONDS);
        } finally {
            call.cancel("it is answered", null);
        }
    }

    static Stream<Route> routes() throws IOException {
        List<Route> routes = new ArrayList<>();
        String description = new String(
                send(daemon.appPort(), "GET", "/v1/openapi.json", "", Integer.MAX_VALUE), StandardCharsets.UTF_8);
        JsonObject paths = new JsonObject(description.substring(description.indexOf('{'))).getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            for (Map.Entry<String, Object> method : paths.getJsonObject(path)) {
                if (paths.getJsonObject(path).getValue(method.getKey()) instanceof JsonObject operation) {
                    JsonArray stated = operation.getJsonArray("parameters", new JsonArray());
                    List<String> names = stated.stream()
                            .map(JsonObject.class::cast)
                            .filter(parameter -> "query".equals(parameter.getString("in")))
                            .map(parameter -> parameter.getString("name"))
                            .toList();
                    routes.add(new Route(method.getKey().toUpperCase(Locale.ROOT), daemon.appPort(), path, names));
                }
            }
        }
        int adminPort = Integer.parseInt(daemon.adminAddress().replaceFirst(".*:", ""));
        Pattern.compile("(?m)^## (GET|POST|DELETE) (/[\\w/-]+)")
                .matcher(Files.readString(Path.of("docs/reference/api.md")))
                .results()
                .forEach(found -> routes.add(new Route(
                        found.group(1),
                        adminPort,
                        "/api/v1" + found.group(2),
                        List.of("filter", "topic", "group", "limit"))));
        assertThat(routes).hasSizeGreaterThan(30);
        return routes.stream();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("routes")
    void shouldAnswerOrRefuseEachRequest(Route route) throws IOException {
        String plain = route.path().replaceAll("\\{\\w+}", "a");
        List<String> urls = new ArrayList<>(List.of(route.path().replaceAll("\\{\\w+}", "x".repeat(MAX_URL_CHARS))));
        for (String name : route.parameters()) {
            urls.add(plain + "?" + name + "=" + "9".repeat(MAX_URL_CHARS));
            urls.add(plain + "?" + (name + "=a&").repeat(MAX_URL_CHARS / (name.length() + 3)));
        }
        for (String url : urls) {
            assertThat(status(route, url, ""))
                    .as(url.substring(0, Math.min(80, url.length())))
                    .isLessThan(500);
        }
        assertThat(status(route, plain + "?" + "x".repeat(64 * 1024), "")).isEqualTo(414);
        if (!route.method().equals("GET")) {
            for (int bytes : new int[] {
                64 * 1024, 64 * 1024 + 1, 3 * ElementCount.MAX_IN_REQUEST - 1, MAX_PAYLOAD_BYTES, MAX_PAYLOAD_BYTES + 1
            }) {
                String elements = "{\"topic\":[" + "{},".repeat(bytes / 3 - 5) + "0]}";
                assertThat(status(route, plain, elements + " ".repeat(bytes - elements.length())))
                        .as("a body of %d bytes", bytes)
                        .isLessThan(500);
            }
        }
        assertServing();
    }

    private static int status(Route route, String url, String body) throws IOException {
        String start = new String(
                send(route.port(), route.method(), url, body, "HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
        return Integer.parseInt(start.substring(start.indexOf(' ') + 1));
    }

    /** Returns the first bytes of the response. The body leaves on another thread, because a refusal may come before it is read. */
    private static byte[] send(int port, String method, String url, String body, int bytes) throws IOException {
        String request = method + " " + url
                + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(LIMIT_S * 1000);
            new Thread(() -> write(socket, request)).start();
            return socket.getInputStream().readNBytes(bytes);
        }
    }

    private static void write(Socket socket, String request) {
        try {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException expected) {
            // The request is answered, and its connection closed.
        }
    }

    private static void assertServing() {
        bystander.publish("calm/1", "x");
        subscription.awaitMessages(++published);
        assertThat(subscription.status()).isNull();
    }
}
