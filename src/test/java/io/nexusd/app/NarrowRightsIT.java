package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.nexusd.client.Collector;
import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.proto.admin.Client;
import io.nexusd.proto.admin.ExplainRequest;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.GetClientsRequest;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.proto.admin.GetObjectRequest;
import io.nexusd.proto.admin.GetObjectResponse;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.GetTopicsRequest;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.RetainedInfo;
import io.nexusd.proto.admin.TopicInterest;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.ResumeSubscribeRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestCertificates;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Callers with rights on a few topics, who try to reach others in every way that the services offer. */
@ExtendWith(ShowLogs.class)
@LongRun
class NarrowRightsIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int WAITING = 1000;
    private static final Map<String, String> TOKENS =
            Map.of("ops", "nxd_operator", "guest", "nxd_guest", "support", "nxd_support");
    private static final String RULES = """
            rules:
              - {who: [ops], allow: [admin, watch, publish, subscribe, retain], topics: ["#"]}
              - {who: [support], allow: [admin, subscribe], topics: ["public/#"]}
              - {who: [guest], allow: [publish, subscribe], topics: ["public/#"], groups: [workers]}
              - {who: [guest], deny: [subscribe], topics: ["public/+/internal"]}
            """;

    @TempDir
    static Path dir;

    private static TestCertificates files;
    private static TestDaemon daemon;
    private static ForeignClient connection;
    private static ForeignClient ops;
    private static ForeignClient guest;
    private static ForeignClient support;

    @BeforeAll
    static void start() throws IOException {
        files = new TestCertificates(dir).node("node");
        files.write("acl.yaml", RULES);
        // As in a mounted Secret, the files are links through a directory that is replaced as a whole.
        Files.createSymbolicLink(dir.resolve("mounted"), mountTokens("v1", tokens()));
        int port = FreePort.tcp();
        int admin = FreePort.tcp();
        LiveFile config = LiveFile.alone(dir.resolve("nexusd.yaml"), port, admin, FreePort.tcp())
                .set("tls.cert", files.certificate("node"))
                .set("tls.key", files.key("node"))
                .set("app.tls.mode", "optional")
                .set("auth.required", true)
                .set("auth.tokens", dir.resolve("mounted/tokens.yaml"))
                .set("acl.file", dir.resolve("acl.yaml"))
                .set("log.level", "DEBUG")
                .write();
        daemon = TestDaemon.builder("narrow-rights")
                .reachedAt("127.0.0.1", port, admin)
                .arguments("--config", config.path().toString())
                .start()
                .awaitReady();
        connection = daemon.client();
        ops = connection.withToken(TOKENS.get("ops"));
        guest = connection.withToken(TOKENS.get("guest"));
        support = connection.withToken(TOKENS.get("support"));
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @Test
    void shouldSubscribeWithATokenFromAPipe() throws IOException {
        Path pipe = dir.resolve("token.pipe");
        ShellCommand.run("mkfifo", "-m", "600", pipe.toString());
        CliRun subscriber = cli(pipe, "SUB", "public/piped", "--ready", "--count", "1");
        Files.writeString(pipe, TOKENS.get("guest"));
        subscriber.awaitReady();

        Path file = Files.writeString(dir.resolve("publisher.token"), TOKENS.get("guest"));
        cli(file, "PUB", "public/piped", "hello").ends(0);

        assertThat(subscriber.ends(0).text()).contains("hello");
    }

    @Test
    void shouldRefuseEveryFilterBeyondTheRights() {
        for (String filter :
                List.of("#", "+/#", "+", "+/a", "secret/a", "public/+/#", "public/#", "public/+/+", "Public/a")) {
            assertThat(ended(SubscribeRequest.newBuilder().addTopics(filter).build()))
                    .as(filter)
                    .isEqualTo(Code.PERMISSION_DENIED);
        }
        SubscribeRequest mixed = SubscribeRequest.newBuilder()
                .addAllTopics(List.of("public/a", "secret/a"))
                .build();
        assertThat(ended(mixed)).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(ended(SubscribeRequest.newBuilder()
                        .addTopics("public/a")
                        .setGroup("others")
                        .build()))
                .isEqualTo(Code.PERMISSION_DENIED);
        guest.subscribe(SubscribeRequest.newBuilder()
                        .addTopics("public/a")
                        .setGroup("workers")
                        .build())
                .close();
        // A subscription that this node does not know begins with the filters and options of the request.
        for (ResumeSubscribeRequest.Builder request : List.of(
                ResumeSubscribeRequest.newBuilder().addTopics("secret/a"),
                ResumeSubscribeRequest.newBuilder().setOptions(mixed),
                ResumeSubscribeRequest.newBuilder()
                        .addTopics("public/a")
                        .setOptions(mixed.toBuilder().setGroup("others")))) {
            assertThat(guest.tryResume(request.setSubscriptionId("unknown").build())
                            .awaitEnd()
                            .getCode())
                    .as(request.toString())
                    .isEqualTo(Code.PERMISSION_DENIED);
        }
    }

    @Test
    void shouldNotDeliverOtherTopicsOnRequest() {
        retain("secret/retained");
        retain("public/retained");
        ops.publish("secret/earlier", "secret");
        try (ForeignSubscription subscription = guest.resume(ResumeSubscribeRequest.newBuilder()
                .setSubscriptionId("of-the-guest")
                .addTopics("public/retained")
                .setReceiveRetained(true)
                .build())) {
            subscription.awaitEvents(events -> !subscription.retained().isEmpty());
            ops.publish("public/retained", "last");
            subscription.awaitMessages(1);
            assertThat(subscription.events().toString())
                    .contains("public/retained")
                    .doesNotContain("secret");
        }
    }

    @Test
    void shouldNotServeTheSubscriptionsOfOthers() {
        SubscribeRequest acknowledged = SubscribeRequest.newBuilder()
                .addTopics("public/jobs")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .build();
        try (ForeignSubscription own = ops.subscribe(acknowledged)) {
            ops.publish("public/jobs", "1");
            own.awaitMessages(1);
            AckRequest report = AckRequest.newBuilder()
                    .setSubscriptionId(own.id())
                    .setUpTo(1)
                    .build();
            assertThat(refusal(() -> guest.acknowledge(report))).startsWith("NOT_FOUND");
            Collector<io.nexusd.proto.sidecar.AckResponse> responses = new Collector<>();
            guest.acknowledgeStream(responses).onNext(report);
            assertThat(Status.fromThrowable(responses.awaitEnd()).getCode()).isEqualTo(Code.NOT_FOUND);
            assertThat(guest.pause(own.id()).getSuccess()).isFalse();
            assertThat(guest.unsubscribe(own.id()).getSuccess()).isFalse();
            assertThat(guest.tryResume(ResumeSubscribeRequest.newBuilder()
                                    .setSubscriptionId(own.id())
                                    .addTopics("public/jobs")
                                    .build())
                            .awaitEnd()
                            .getCode())
                    .isEqualTo(Code.NOT_FOUND);
            String unknown = own.id().substring(0, own.id().length() - 8) + "00000000";
            assertThat(answersAbout(own.id())).isEqualTo(answersAbout(unknown));
            assertThat(ops.acknowledge(report).getAccepted()).isEqualTo(1);
        }
    }

    @Test
    void shouldPublishOnlyOnAllowedTopics() {
        assertThat(ended(SubscribeRequest.newBuilder()
                        .addTopics("public/jobs")
                        .setAckMode(AckMode.ACK_EXPLICIT)
                        .setDeadLetterTopic("secret/dead")
                        .build()))
                .isEqualTo(Code.PERMISSION_DENIED);
        assertThat(refusal(() -> guest.publish(PublishRequest.newBuilder()
                        .setTopic("secret/a")
                        .setWaitFor(WaitFor.WAIT_DELIVERED)
                        .build())))
                .startsWith("PERMISSION_DENIED");
        Collector<PublishResponse> responses = new Collector<>();
        var stream = guest.publishStream(responses);
        for (String topic : List.of("public/a", "secret/a", "public/a")) {
            stream.onNext(PublishRequest.newBuilder().setTopic(topic).build());
        }
        stream.onCompleted();
        responses.awaitValues(3);
        assertThat(responses.values()).extracting(PublishResponse::getSuccess).containsExactly(true, false, true);
        assertThat(responses.values().get(1).getErrorMessage()).contains("'guest' may not publish on 'secret/a'");
    }

    @Test
    void shouldShowAnAdministratorOnlyVisibleTopics() {
        retain("secret/shown");
        retain("public/shown");
        try (ForeignSubscription all = ops.subscribe("#");
                ForeignSubscription group = ops.subscribe(SubscribeRequest.newBuilder()
                        .addTopics("+/shown")
                        .setGroup("hidden")
                        .build());
                ForeignSubscription some = ops.subscribe("public/shown", "+/shown")) {
            ExplainResponse explained = admin(
                    "Explain",
                    ExplainRequest.newBuilder().setTopic("public/shown").build(),
                    ExplainResponse.getDefaultInstance());
            assertThat(explained.getSubscriptionsList()).singleElement().satisfies(one -> {
                assertThat(one.getSubscriptionId()).isEqualTo(some.id());
                assertThat(one.getFiltersList()).containsExactly("public/shown");
            });
            assertThat(explained.getGroupsList()).isEmpty();
            assertThat(refusal(() -> admin(
                            "Explain",
                            ExplainRequest.newBuilder().setTopic("secret/shown").build(),
                            ExplainResponse.getDefaultInstance())))
                    .startsWith("PERMISSION_DENIED");
            assertThat(admin(
                                    "GetClients",
                                    GetClientsRequest.getDefaultInstance(),
                                    GetClientsResponse.getDefaultInstance())
                            .getClientsList())
                    .flatExtracting(Client::getTopicsList)
                    .allMatch(filter -> filter.startsWith("public/"));
            assertThat(admin("GetTopics", GetTopicsRequest.getDefaultInstance(), GetTopicsResponse.getDefaultInstance())
                            .getTopicsList())
                    .extracting(TopicInterest::getFilter)
                    .contains("public/shown")
                    .allMatch(filter -> filter.startsWith("public/"));
            assertThat(admin(
                                    "GetRetained",
                                    GetRetainedRequest.getDefaultInstance(),
                                    GetRetainedResponse.getDefaultInstance())
                            .getMessagesList())
                    .extracting(RetainedInfo::getTopic)
                    .contains("public/shown")
                    .allMatch(topic -> topic.startsWith("public/"));
            for (String key : List.of("secret/shown", all.id(), group.id())) {
                assertThat(refusal(() -> admin(
                                "GetObject",
                                GetObjectRequest.newBuilder().setKey(key).build(),
                                GetObjectResponse.getDefaultInstance())))
                        .as(key)
                        .matches("(?s)(PERMISSION_DENIED|NOT_FOUND).*");
            }
            assertThat(support.topics().keySet()).contains("public/shown").doesNotContain("#", "+/shown");
            assertThat(view("/subz", "support").body()).contains("public/shown").doesNotContain("\"#\"", "+/shown");
            assertThat(view("/explainz?topic=secret/shown", "support").statusCode())
                    .isEqualTo(403);
        }
    }

    @Test
    void shouldDecideAboutEveryPathOfTheAdminPort() {
        List<String> paths = new JsonObject(view("/nothing", "ops").body())
                .getJsonArray("paths").stream().map(String::valueOf).toList();
        assertThat(paths).hasSizeGreaterThan(10);
        List<String> open = List.of("/livez", "/healthz", "/health", "/readyz", "/ready", "/metrics");
        for (String path : paths) {
            boolean isOpen = open.contains(path);
            HttpResponse<String> stranger = view(path, "");
            assertThat(stranger.statusCode()).as(path).isEqualTo(isOpen ? 200 : 401);
            assertThat(stranger.headers().firstValue("www-authenticate").isPresent())
                    .as(path)
                    .isEqualTo(!isOpen);
            assertThat(view(path, "nobody").statusCode())
                    .as(path)
                    .isEqualTo(isOpen && !path.equals("/metrics") ? 200 : 401);
            assertThat(view(path, "guest").statusCode()).as(path).isEqualTo(isOpen ? 200 : 403);
            assertThat(view(path + "?topic=a", "ops").statusCode()).as(path).isEqualTo(200);
        }
    }

    @Test
    void shouldDropWhatWaitsWhenARightIsRemoved() {
        ForeignSubscription worker = guest.subscribe(SubscribeRequest.newBuilder()
                .addTopics("public/waiting")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setMaxInFlight(1)
                .build());
        ForeignSubscription member = guest.subscribe(SubscribeRequest.newBuilder()
                .addTopics("public/waiting")
                .setGroup("workers")
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setMaxInFlight(1)
                .build());
        Collector<PublishResponse> published = new Collector<>();
        var stream = ops.publishStream(published);
        for (int i = 0; i < WAITING; i++) {
            stream.onNext(PublishRequest.newBuilder().setTopic("public/waiting").build());
        }
        published.awaitValues(WAITING);
        stream.onCompleted();
        worker.awaitMessages(1);
        member.awaitMessages(1);
        files.write(
                "acl.yaml",
                RULES.replace("allow: [publish, subscribe]", "allow: [publish]").replace(", groups: [workers]", ""));
        for (ForeignSubscription subscription : List.of(worker, member)) {
            assertThat(subscription.awaitEnd().getCode()).isEqualTo(Code.PERMISSION_DENIED);
            assertThat(subscription.messages()).hasSize(1);
        }
        assertThat(ended(SubscribeRequest.newBuilder()
                        .addTopics("public/waiting")
                        .build()))
                .isEqualTo(Code.PERMISSION_DENIED);
        LedgerCheck.awaitBalance(daemon);
        assertThat(daemon.metric("nexusd_messages_dropped_total", "reason=\"access_denied\""))
                .isGreaterThanOrEqualTo(WAITING);
        files.write("acl.yaml", RULES);
        await().atMost(LIMIT).until(() -> {
            try (ForeignSubscription again = guest.trySubscribe(
                    SubscribeRequest.newBuilder().addTopics("public/waiting").build())) {
                again.awaitEvents(events -> !events.isEmpty() || again.status() != null);
                return again.status() == null;
            }
        });
    }

    @Test
    void shouldKeepTheTokensWhileTheirFileIsDamaged() throws IOException {
        String valid = tokens();
        Map<String, String> damaged = Map.of(
                "rubbish",
                "\u0000\u0001{[",
                "half",
                valid.substring(0, valid.length() - 20),
                "clear",
                "ops: [" + TOKENS.get("ops") + "]\n",
                "huge",
                "#".repeat((1 << 20) + 1));
        for (Map.Entry<String, String> one : damaged.entrySet()) {
            long before = problems();
            mount(one.getKey(), one.getValue());
            await(one.getKey()).atMost(LIMIT).until(() -> problems() > before);
            assertThat(guest.publish("public/a", "1").getSuccess())
                    .as(one.getKey())
                    .isTrue();
        }
        long before = problems();
        Files.move(dir.resolve("mounted"), dir.resolve("gone"));
        await("missing").atMost(LIMIT).until(() -> problems() > before);
        assertThat(guest.publish("public/a", "1").getSuccess()).isTrue();
        Files.move(dir.resolve("gone"), dir.resolve("mounted"));
        // Unlike these, an empty file is valid: it is what remains after the last token.
        mount("empty", "");
        await("empty").atMost(LIMIT).until(() -> refusal(guest::topics).startsWith("UNAUTHENTICATED"));
        mount("v2", valid + "late: [" + TokenFile.hash("nxd_late") + "]\n");
        await().atMost(LIMIT)
                .until(() -> !refusal(() -> connection.withToken("nxd_late").topics())
                        .startsWith("UNAUTHENTICATED"));
        assertThat(guest.publish("public/a", "1").getSuccess()).isTrue();
    }

    @Test
    void shouldServeTheCommandLineOverTlsWithAToken() throws IOException {
        Path token = files.write("guest.token", TOKENS.get("guest") + "\n");
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(cli(token, "PUB", "public/a", "1").ends(0).err())
                .contains("guest.token' can be read by every user of this host");
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        assertThat(cli(token, "PUB", "secret/a", "1").ends(4).err())
                .contains("may not publish on 'secret/a'")
                .doesNotContain("can be read by");
    }

    @Test
    void shouldLogNoSecret() throws IOException {
        assertThat(refusal(() -> connection.withToken("nxd_mistyped").topics())).startsWith("UNAUTHENTICATED");
        assertThat(guest.publish("public/a", "the payload").getSuccess()).isTrue();
        String privateKey = Files.readAllLines(files.key("node")).get(1);
        await().atMost(LIMIT)
                .until(() -> daemon.logLines().stream().anyMatch(line -> line.contains("the token is not known here")));
        assertThat(daemon.logLines())
                .noneMatch(line -> line.contains("nxd_") || line.contains("the payload") || line.contains(privateKey));
    }

    /** What the guest is told by the calls that take the id of a subscription. */
    private static String answersAbout(String id) {
        ResumeSubscribeRequest resume =
                ResumeSubscribeRequest.newBuilder().setSubscriptionId(id).build();
        return List.of(
                        guest.tryResume(resume).awaitEnd(),
                        guest.tryResume(resume.toBuilder().addTopics("secret/a").build())
                                .awaitEnd(),
                        guest.pause(id),
                        guest.unsubscribe(id),
                        refusal(() -> guest.acknowledge(AckRequest.newBuilder()
                                .setSubscriptionId(id)
                                .setUpTo(1)
                                .build())))
                .toString()
                .replace(id, "ID");
    }

    private static String tokens() {
        StringBuilder text = new StringBuilder();
        TOKENS.forEach((principal, token) -> text.append(principal)
                .append(": [")
                .append(TokenFile.hash(token))
                .append("]\n"));
        return text.toString();
    }

    private static Path mountTokens(String version, String text) throws IOException {
        Path directory = Files.createDirectory(dir.resolve("mount-" + version));
        Files.writeString(directory.resolve("tokens.yaml"), text);
        return directory;
    }

    /** Replaces the directory of the token file, as a new version of a Secret does. */
    private static void mount(String version, String text) throws IOException {
        Path fresh = Files.createSymbolicLink(dir.resolve("mounted-new"), mountTokens(version, text));
        Files.move(fresh, dir.resolve("mounted"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static long problems() {
        return daemon.logLines().stream()
                .filter(line -> line.contains("config problem auth."))
                .count();
    }

    private static void retain(String topic) {
        assertThat(ops.publish(PublishRequest.newBuilder()
                                .setTopic(topic)
                                .setPayload(com.google.protobuf.ByteString.copyFromUtf8("retained"))
                                .setRetain(true)
                                .build())
                        .getSuccess())
                .isTrue();
    }

    private static Code ended(SubscribeRequest request) {
        return guest.trySubscribe(request).awaitEnd().getCode();
    }

    private static <Q extends Message, R extends Message> R admin(String method, Q request, R response) {
        return support.call(
                MethodDescriptor.<Q, R>newBuilder()
                        .setType(MethodType.UNARY)
                        .setFullMethodName("nexusd.admin.AdminService/" + method)
                        .setRequestMarshaller(ProtoUtils.marshaller(request))
                        .setResponseMarshaller(ProtoUtils.marshaller(response))
                        .build(),
                request);
    }

    /** Gets a path of the admin port with the token of a principal, an unknown one, or none for an empty name. */
    private static HttpResponse<String> view(String path, String principal) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + daemon.adminAddress() + path));
        if (!principal.isEmpty()) {
            request.header("authorization", "Bearer " + TOKENS.getOrDefault(principal, "nxd_unknown"));
        }
        return HttpClient.newHttpClient()
                .sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static CliRun cli(Path token, String... command) {
        String[] options = {"--ca", files.authorities().toString(), "--token-file", token.toString()};
        return CliRun.start(
                "127.0.0.1",
                daemon.appPort(),
                "",
                java.util.stream.Stream.of(options, command)
                        .flatMap(java.util.Arrays::stream)
                        .toArray(String[]::new));
    }

    private static String refusal(Supplier<?> call) {
        try {
            return "accepted: " + call.get();
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + ": " + e.getStatus().getDescription();
        }
    }
}
