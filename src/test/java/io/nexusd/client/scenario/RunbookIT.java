package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the runbook in the manual, on the nodes and the billing service of the example shop, without the pauses of that service. */
@ExtendWith(ShowLogs.class)
@ReleaseRun
class RunbookIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Path BILLING = Path.of("examples/shop/billing/billing.py");
    private static final int ORDERS = 1000;

    private final List<Integer> ports = List.of(FreePort.tcp(), FreePort.tcp());

    private TestDaemon node(int index) {
        return TestDaemon.onLoopback("runbook-" + index)
                .arguments(
                        "--config",
                        Path.of("examples/shop/nexusd.yaml").toAbsolutePath().toString())
                .environment("NEXUSD_MESH_PORT", String.valueOf(ports.get(index)))
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + ports.get(1 - index))
                .start();
    }

    private static Program billing(Path script, TestDaemon node) {
        return new Program(List.of(
                "env",
                "NEXUSD_ADDRESS=127.0.0.1:" + node.appPort(),
                ClientBuilds.python().resolve("venv/bin/python").toString(),
                "-B",
                script.toString()));
    }

    private static String run(TestDaemon node, String command) {
        String[] words = command.substring("nexusd-cli ".length()).split(" ", -1);
        return await().atMost(LIMIT)
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(
                        () -> CliRun.start("127.0.0.1", node.appPort(), "", words)
                                .ends(0)
                                .text(),
                        text -> true);
    }

    private static void awaitLoad(TestDaemon node, String group, String field, int value) {
        await().atMost(LIMIT)
                .until(
                        () -> node.body("/api/v1/groups/load?group=" + group),
                        load -> load.contains("\"" + field + "\":" + value + ","));
    }

    @Test
    void shouldBillAllOrdersButTheDeletedOne(@TempDir Path dir) throws IOException {
        Iterator<String> steps = Files.readAllLines(Path.of("docs/operating/failures.md")).stream()
                .filter(line -> line.startsWith("nexusd-cli "))
                .iterator();
        String source = Files.readString(BILLING).replace("time.sleep(STEP_S)", "pass");
        Path goodRelease = Files.writeString(dir.resolve("fixed.py"), source);
        Path badRelease = Files.writeString(
                dir.resolve("billing.py"),
                source.replace("order[\"cents\"]", "order[\"price\"]")
                        .replace("logging.basicConfig()", "logging.disable()"));
        List<String> invoices = new CopyOnWriteArrayList<>();
        try (TestDaemon a = node(0);
                TestDaemon b = node(1);
                NexusdClient shop =
                        NexusdClient.connect("127.0.0.1:" + a.awaitReady().appPort())) {
            MeshState.awaitFull(LIMIT, List.of(a, b.awaitReady()));
            shop.subscribe(Subscribe.to("invoices/#"), invoice -> invoices.add(invoice.topic()));
            String list;
            try (Program bad = billing(badRelease, b)) {
                IntStream.range(0, ORDERS)
                        .mapToObj(id -> JsonObject.of("id", id, "cents", 80, "quantity", 2, "item", "apple")
                                .encode())
                        .map(order -> shop.publishAsync(
                                        Message.of("orders/placed", order).requireJob())
                                .toCompletableFuture())
                        .toList()
                        .forEach(CompletableFuture::join);
                awaitLoad(a, "repair", "waiting", ORDERS);
                run(a, steps.next());
                list = run(a, steps.next());
                assertThat(list).as(bad.output()).contains("KeyError", "price");
            }
            String id = list.lines().skip(1).findFirst().orElseThrow().split(" ", 2)[0];
            String shown = run(a, steps.next().replace("$ID", id));
            run(a, steps.next().replace("$ID", id));

            b.terminate();
            try (Program fixed = billing(goodRelease, a)) {
                assertThat(run(a, steps.next())).contains("999 jobs would be retried");
                b.exitCode(LIMIT);
                try (TestDaemon restarted = node(1)) {
                    run(a, steps.next());
                    MeshState.awaitFull(LIMIT, List.of(a, restarted.awaitReady()));
                    awaitLoad(a, "billing", "workers", 1);
                    assertThat(invoices).isEmpty();
                    run(restarted, steps.next());

                    await().atMost(LIMIT)
                            .untilAsserted(() ->
                                    assertThat(invoices).as(fixed.output()).hasSize(ORDERS - 1));
                    assertThat(invoices)
                            .doesNotHaveDuplicates()
                            .doesNotContain(
                                    "invoices/" + new JsonObject(shown.substring(shown.indexOf('{'))).getInteger("id"));
                    awaitLoad(a, "billing", "work", 0);
                }
            }
        }
        assertThat(steps).isExhausted();
    }
}
