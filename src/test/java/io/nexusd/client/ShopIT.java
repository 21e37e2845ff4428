package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShellCommand;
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
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The example in {@code examples/shop}, by the command of its README. */
@LongRun
class ShopIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(10);

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Integer> ports = Stream.generate(FreePort::tcp).limit(6).toList();

    @TempDir
    static Path scratch;

    static List<Path> shops() {
        return Baseline.withCurrent(Path.of("examples"), scratch);
    }

    @ParameterizedTest
    @MethodSource("shops")
    @ReleaseRun
    void shouldBillOrdersAlsoAfterANodeWasKilled(Path examples, @TempDir Path clone) throws IOException {
        List.of(Needs.GO, Needs.PIP, Needs.NODE).forEach(Needs::require);
        // A copy, since other tests read the directories of the clients while this one builds in them.
        ShellCommand.run(
                "sh",
                "-c",
                "tar -c --exclude=target --exclude=node_modules LICENSE pom.xml maven bin clients src/main/java src/main/proto -C \"$1\" examples | tar -x -C \"$0\"",
                clone.toString(),
                examples.toAbsolutePath().getParent().toString());
        // It names the version of the clients.
        Path pom = Path.of("examples", "shop", "orders", "pom.xml");
        Files.copy(pom, clone.resolve(pom), StandardCopyOption.REPLACE_EXISTING);
        Files.createSymbolicLink(
                Files.createDirectory(clone.resolve("target")).resolve("nexusd.jar"),
                Path.of(TestDaemon.jar().toString()));
        String numbers = ports.stream().map(String::valueOf).collect(Collectors.joining(" "));

        // The other tests have compiled the libraries of Go with the race detector. A released example gets the
        // libraries of this client.
        String goFlags = examples.equals(Path.of("examples")) ? "GOFLAGS=-race" : "GOFLAGS=-race -mod=mod";
        try (Program shop =
                new Program(List.of("env", "SHOP_PORTS=" + numbers, goFlags, clone + "/examples/shop/run"))) {
            await().atMost(BUILD_LIMIT).until(() -> shop.output().contains("the shop is open") || !shop.isAlive());
            shop.awaitLines("the shop is open", 1);
            shop.awaitLines("display | fridge: ", 1);

            await().atMost(LIMIT).until(() -> order("caviar").statusCode() == 422);
            assertBilled(shop, "milk", "2.40");
            if (examples.equals(Path.of("examples"))) {
                assertThat(order("milk").body()).contains("\"duplicate\":true");
                shop.awaitLines("display | reminder ", 1);
                assertShowsProgressAndResult();
            }
            try (NexusdClient client = NexusdClient.connect("127.0.0.1:" + ports.get(2))) {
                client.publish("orders/placed", "garbage");
            }
            shop.awaitLines("display | failed order ", 1);

            ShellCommand.run("kill", "-9", shop.lines("node b: process ").get(0).replaceFirst(",.*", ""));
            assertBilled(shop, "apple", "0.80");

            shop.signal("TERM");
            shop.awaitSuccess();
        }
    }

    @Test
    void shouldGiveEachPodASidecar() {
        Needs.KUBECTL.require();
        try (Program kubectl = new Program(List.of("kubectl", "kustomize", "examples/shop/k8s"))) {
            assertThat(Stream.of(kubectl.awaitSuccess().split("\n---\n", -1))
                            .filter(part -> part.contains("kind: Deployment")))
                    .hasSize(5)
                    .allSatisfy(deployment -> assertThat(deployment)
                            .containsOnlyOnce("image: nexusd:")
                            .containsOnlyOnce("restartPolicy: Always")
                            .contains("image: shop-"))
                    .anySatisfy(orders -> assertThat(orders).contains("NEXUSD_JOBS_GROUPS", "POD_IP"));
        }
    }

    /** Orders until the shop accepts it, and waits until the display has the invoice. */
    private void assertBilled(Program shop, String item, String total) {
        JsonObject confirmation = new JsonObject(await().atMost(LIMIT)
                .until(() -> order(item), response -> response.statusCode() == 202)
                .body());
        String id = confirmation.getJsonObject("order").getString("id");
        assertThat(shop.awaitLines("display | invoice " + id + ": ", 1)).contains("2 x " + item + ", " + total);
    }

    /** Orders until a watch has begun before the end of its job. */
    private void assertShowsProgressAndResult() {
        String states = await().atMost(LIMIT).until(this::statesOfANewOrder, text -> text.contains("percent"));
        JsonObject last = new JsonObject(states.substring(states.lastIndexOf("data:") + "data:".length()));
        assertThat(last.getString("state")).isEqualTo("done");
        assertThat(last.getJsonObject("result").getString("payload")).contains("2 x apple");
    }

    private String statesOfANewOrder() {
        String job = new JsonObject(order("apple", UUID.randomUUID().toString()).body()).getString("job");
        HttpRequest watch = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(2) + "/v1/jobs/" + job))
                .header("Accept", "text/event-stream")
                .build();
        return http.sendAsync(watch, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    private HttpResponse<String> order(String item) {
        return order(item, item);
    }

    private HttpResponse<String> order(String item, String key) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(0) + "/orders"))
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", key)
                .POST(HttpRequest.BodyPublishers.ofString(
                        JsonObject.of("item", item, "quantity", 2).encode()))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }
}
