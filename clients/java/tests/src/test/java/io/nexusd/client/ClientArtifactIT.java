package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.certs.CertificateAuthority;
import io.nexusd.certs.PemPair;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The published Java artifacts, in projects that know nothing else of NexusD. */
@ExtendWith(ShowLogs.class)
@LongRun
class ClientArtifactIT {
    private static final Path EXAMPLE = StagedArtifacts.PROJECTS.resolve("client-example");
    private static final String EXAMPLE_SOURCE = "src/main/java/example/Orders.java";
    private static final String EXAMPLE_TEST = "src/test/java/example/OrdersTest.java";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static StagedArtifacts artifacts;

    @BeforeAll
    static void publish(@TempDir Path directory) throws IOException {
        artifacts = new StagedArtifacts(directory, version());
    }

    @AfterAll
    static void forget() {
        if (artifacts != null) {
            artifacts.close();
        }
    }

    @Test
    void shouldPublishJarSourcesDocumentationAndPom() throws IOException {
        for (String file : List.of(".jar", "-sources.jar", "-javadoc.jar", ".pom")) {
            assertThat(artifacts.file("client", file)).isNotEmptyFile();
        }
        List<String> classes = entries(artifacts.file("client", ".jar"), ".class").stream()
                .map(entry -> entry.replace("shaded/proto/", "proto/"))
                .filter(entry -> !entry.startsWith("io/nexusd/shaded/"))
                .toList();
        assertThat(classes)
                .contains("io/nexusd/client/NexusdClient")
                .allMatch(entry -> entry.matches("io/nexusd/(client|codec|model|security|transport|proto/sidecar)/.*"))
                .noneMatch(entry -> entry.matches(".*/(ConnectionGuard|ServerCall|Access|HttpServers)"));
        assertThat(entries(artifacts.file("client", "-sources.jar"), ".java"))
                .containsExactlyInAnyOrderElementsOf(
                        classes.stream().filter(entry -> !entry.contains("$")).toList());
    }

    @Test
    void shouldKeepTheApiOfTheLastRelease(@TempDir Path scratch) throws IOException {
        Baseline.assertApiIsKept("nexusd.jar", artifacts.file("client", ".jar"), "io.nexusd.client", scratch);
        Baseline.assertApiIsKept("nexusd-testkit.jar", artifacts.file("testkit", ".jar"), "io.nexusd.junit", scratch);
    }

    static List<Path> plainProjects() {
        return artifacts.versionsOf("client-example");
    }

    static List<Path> grpcProjects() {
        return artifacts.versionsOf("grpc-example");
    }

    static Stream<Arguments> springProjects() {
        List<Path> versions = artifacts.versionsOf("spring-example");
        return Stream.concat(
                versions.stream().map(each -> Arguments.of(each, "3.5.16")),
                Stream.of(Arguments.of(versions.get(0), "4.2.0")));
    }

    @ParameterizedTest
    @MethodSource("plainProjects")
    void shouldServeAProjectThatHasNothingElse(Path example) throws IOException {
        var project = artifacts.build(example, "test", UnaryOperator.identity());

        assertThat(project.jars()).hasSize(2).anyMatch(jar -> jar.contains("slf4j-api"));
        try (TestDaemon daemon = TestDaemon.onLoopback("client-example").start().awaitReady();
                Program orders = project.start("example.Orders", "127.0.0.1:" + daemon.appPort())) {
            assertThat(orders.awaitSuccess()).contains("receivers: 1", "orders/1: hello", "orders/2: again");
        }
        assertThat(project.home().resolve("target/surefire-reports/TEST-example.OrdersTest.xml"))
                .content()
                .contains("tests=\"1\"", "failures=\"0\"");
    }

    @ParameterizedTest
    @MethodSource("grpcProjects")
    void shouldWorkBesideGrpcJava(Path example) throws IOException {
        Needs.TIME.require();
        var project = artifacts.build(example, "compile", UnaryOperator.identity());

        assertThat(project.jars().toString()).contains("protobuf-java-3.", "netty-common-4.1.");
        try (TestDaemon daemon = TestDaemon.onLoopback("grpc-example").start().awaitReady();
                Program beside = project.start("example.Beside", "127.0.0.1:" + daemon.appPort())) {
            assertThat(beside.awaitSuccess()).contains("status: SERVING", "received apple", "trace " + "ab".repeat(16));
        }
    }

    @ParameterizedTest
    @MethodSource("springProjects")
    void shouldWorkInSpringBoot(Path example, String bootVersion, @TempDir Path certs) throws IOException {
        Needs.TIME.require();
        boolean runsTests = bootVersion.startsWith("3.");
        var project =
                artifacts.build(example, runsTests ? "test" : "compile", text -> text.replace("3.5.16", bootVersion));
        if (runsTests) {
            assertThat(project.home().resolve("target/surefire-reports/TEST-example.TraceTest.xml"))
                    .exists();
            assertRunsWithoutAWebServer(project);
        }
        CertificateAuthority authority = CertificateAuthority.create("default", Duration.ofDays(1));
        PemPair pair = authority.node("shop", List.of("localhost"), Duration.ofDays(1));
        Path ca = Files.writeString(certs.resolve("ca.crt"), authority.certificatePem());
        int port = FreePort.tcp();

        try (TestDaemon daemon = TestDaemon.onLoopback("spring-example")
                        .environment("NEXUSD_APP_TLS_MODE", "required")
                        .environment(
                                "NEXUSD_TLS_CERT",
                                Files.writeString(certs.resolve("tls.crt"), pair.certificate())
                                        .toString())
                        .environment(
                                "NEXUSD_TLS_KEY",
                                Files.writeString(certs.resolve("tls.key"), pair.key())
                                        .toString())
                        .start()
                        .awaitReady()
                        .withTls(ca, "localhost");
                Program shop = project.start(
                        "example.Shop",
                        "--nexusd.address=localhost:" + daemon.appPort(),
                        "--nexusd.tls.ca=" + ca,
                        "--server.address=127.0.0.1",
                        "--server.port=" + port,
                        "--spring.jackson.property-naming-strategy=SNAKE_CASE",
                        "--management.endpoints.web.exposure.include=health,metrics",
                        "--management.endpoint.health.show-details=always")) {
            assertThat(shop.awaitLines("started ", 1)).containsExactly("Order[orderId=1, apples=2]");
            daemon.client().publish("orders/7", "{\"order_id\": 7, \"apples\": 3}");
            daemon.client().publish("carts", "[{\"order_id\": 8, \"apples\": 5}]");
            daemon.client().publish("carts", "no JSON");

            assertThat(new JsonObject(shop.awaitLines("invoices ", 1).get(0)))
                    .isEqualTo(JsonObject.of("order_id", 7, "cents", 120));
            assertThat(shop.awaitLines("carts ", 1)).containsExactly("5");
            assertThat(shop.awaitLines("dead ", 1)).containsExactly("no JSON");
            assertThat(actuator(port, "health/nexusd")).contains("UP");
            assertThat(actuator(port, "metrics/nexusd.client.published")).contains("\"value\":1.0");

            daemon.freeze();
            await().until(() -> actuator(port, "health/nexusd").contains("DOWN"));
            daemon.thaw();
            await().until(() -> actuator(port, "health/nexusd").contains("UP"));

            daemon.client().publish("slow", "1");
            daemon.client().publish("slow", "2");
            shop.awaitLines("begun", 2);
            shop.signal("TERM");
            shop.awaitExit();
            assertThat(shop.lines("finished")).as(shop.output()).hasSize(2);
        }
    }

    private static void assertRunsWithoutAWebServer(StagedArtifacts.Project project) {
        try (TestDaemon daemon = TestDaemon.onLoopback("spring-worker").start().awaitReady();
                Program worker = project.start(
                        "example.Shop",
                        "--nexusd.address=127.0.0.1:" + daemon.appPort(),
                        "--spring.main.web-application-type=none")) {
            worker.awaitLines("started ", 1);
            daemon.client().publish("orders/1", "s3cret");
            daemon.client().publish("orders/2", "null");
            daemon.client().publish("late", "too slow");
            assertThat(worker.awaitLines("failed/orders ", 2)).containsExactlyInAnyOrder("s3cret", "null");
            assertThat(worker.awaitLines("dead ", 1)).containsExactly("too slow");
            for (int i = 0; i < 20; i++) {
                daemon.client().publish("backlog", "");
            }
            worker.signal("TERM");
            worker.awaitExit();
            assertThat(daemon.client().publish("kept", "").getSubscribersWaiting())
                    .isOne();
            assertThat(worker.lines("caught up")).as(worker.output()).hasSize(20);
            assertThat(worker.output())
                    .containsOnlyOnce("s3cret")
                    .doesNotContainPattern("(?s)database stopped.*caught up");
        }
    }

    private static String actuator(int port, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/" + path))
                .build();
        return HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    @Test
    void shouldShowTheExampleInTheDocumentation() throws IOException {
        assertThat(Files.readString(Path.of("clients/java/README.md")))
                .contains("```java\n" + Files.readString(EXAMPLE.resolve(EXAMPLE_SOURCE)) + "```")
                .contains("```java\n" + Files.readString(EXAMPLE.resolve(EXAMPLE_TEST)) + "```")
                .contains("<version>" + version() + "</version>");
        assertThat(Files.readString(Path.of("clients/java/README.md")))
                .contains(Files.readString(EXAMPLE.resolveSibling("spring-example/src/main/java/example/Billing.java")))
                .contains(
                        Files.readString(EXAMPLE.resolveSibling("spring-example/src/test/java/example/WithMesh.java")))
                .contains("<version>" + version() + "</version>");
        assertThat(Files.readString(EXAMPLE.resolve("pom.xml"))).contains("<version>" + version() + "</version>");
    }

    private static String version() throws IOException {
        return first(Files.readString(Path.of("pom.xml")), "\n  <version>(.*?)</version>");
    }

    private static String first(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(pattern).isTrue();
        return matcher.group(1);
    }

    private static List<String> entries(Path jar, String suffix) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.endsWith(suffix))
                    .map(name -> name.substring(0, name.length() - suffix.length()))
                    .toList();
        }
    }
}
