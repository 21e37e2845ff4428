package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import io.nexusd.testkit.TestDaemon;
import io.nexusd.upgrade.ReleasedApplication.Library;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Programs of the last release on a mesh of one released and one current node, in both directions. */
@ExtendWith(ShowLogs.class)
@LongRun
class MixedMeshIT {
    private static final int RELEASED = 0;
    private static final int CURRENT = 1;

    private static MixedMesh mesh;

    @BeforeAll
    static void start() {
        mesh = new MixedMesh(Baseline.file("nexusd.jar"), TestDaemon.jar());
        mesh.awaitFull();
    }

    @AfterAll
    static void stop() {
        if (mesh != null) {
            mesh.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldServePlainAcknowledgedAndResumedSubscriptions(Library library) {
        try (TcpProxy toReleased = new TcpProxy(mesh.node(RELEASED).appPort());
                TcpProxy toCurrent = new TcpProxy(mesh.node(CURRENT).appPort());
                var atReleased = ReleasedApplication.start(
                        library, toReleased.port(), library + "-at-released", library + "-0");
                var atCurrent =
                        ReleasedApplication.start(library, toCurrent.port(), library + "-at-current", library + "-1")) {
            assertDelivery(atReleased, atCurrent, "up");
            assertDelivery(atCurrent, atReleased, "down");
            assertDelivery(atCurrent, atCurrent, "local");
            assertResumption(atReleased, atCurrent, toCurrent);
            // Daemons are updated before their clients, which resume only on a current one.
            if (library != Library.CURRENT_JAVA) {
                assertResumption(atCurrent, atReleased, toReleased);
            }
            // A replay must not have repeated what was received before.
            atCurrent.assertNews("up");
            atCurrent.assertNews("local");
            atReleased.assertNews("down");
        }
    }

    @Test
    void shouldServeANameBesideAReleasedNode() {
        String[] subscribe = {"SUBSCRIBE", "named", "--durable", "mixed", "--ready", "--raw", "--count", "1"};
        CliRun first = cli(CURRENT, subscribe).awaitReady();
        cli(RELEASED, "PUBLISH", "named", "first").ends(0);
        first.ends(0);
        cli(RELEASED, "PUBLISH", "named", "away").ends(0);

        assertThat(cli(CURRENT, subscribe).ends(0).lines()).containsExactly("away");
        cli(CURRENT, "DURABLES", "DELETE", "mixed").ends(0);
    }

    private static CliRun cli(int node, String... arguments) {
        return CliRun.start("127.0.0.1", mesh.node(node).appPort(), "", arguments);
    }

    @Test
    void shouldShowAReleasedNodeInTheHealthOfTheMeshWithoutCallingItSilent() {
        await().atMost(MixedMesh.LIMIT).untilAsserted(() -> {
            JsonObject health = new JsonObject(mesh.node(CURRENT).body("/api/v1/health"));
            assertThat(health.getJsonArray("silent_nodes")).isEmpty();
            assertThat(health.getJsonArray("nodes").stream().map(JsonObject.class::cast))
                    .extracting(node -> node.getString("name") + " " + node.getString("version"))
                    .contains("node-0 " + Baseline.version());
        });
    }

    private static void assertDelivery(ReleasedApplication from, ReleasedApplication to, String series) {
        from.awaitRoutesTo(to);
        from.publish("news/" + to.name(), series);
        from.publish("jobs/" + to.queue(), "good-" + series);
        from.publish("jobs/" + to.queue(), "fail-" + series);
        to.assertNews(series);
        to.assertJobs("fail-" + series);
        to.assertJobs("good-" + series);
    }

    private static void assertResumption(ReleasedApplication from, ReleasedApplication to, TcpProxy connection) {
        to.program().signal("STOP");
        connection.cut();
        from.publish("news/" + to.name(), "away");
        to.program().signal("CONT");
        to.program().awaitLines("Resumed", 1);
        assertDelivery(from, to, "back");
        to.assertNews("away");
        assertThat(to.program().lines("Gap")).isEmpty();
    }

    @Test
    void shouldGiveEachJobToOneWorkerOfAGroupOnBothVersions() {
        try (var one = ReleasedApplication.start(
                        Library.RELEASED_JAVASCRIPT, mesh.node(RELEASED).appPort(), "one", "shared");
                var two = ReleasedApplication.start(
                        Library.RELEASED_JAVASCRIPT, mesh.node(CURRENT).appPort(), "two", "shared")) {
            one.program().awaitLines("ready", 1);
            two.program().awaitLines("ready", 1);
            MeshState.assertMessagesCross(List.of(mesh.node(RELEASED), mesh.node(CURRENT)));

            for (ReleasedApplication publisher : List.of(one, two)) {
                publisher.publish("jobs/shared", "good-" + publisher.name());
                publisher.publish("jobs/shared", "fail-" + publisher.name());
            }

            await().atMost(MixedMesh.LIMIT)
                    .untilAsserted(() -> assertThat(
                                    Stream.of(one, two).flatMap(worker -> worker.program().lines("jobs ").stream()))
                            .doesNotHaveDuplicates()
                            .hasSize(4 * ReleasedApplication.SERIES_LENGTH));
        }
    }

    @ParameterizedTest
    @CsvSource({RELEASED + "," + CURRENT, CURRENT + "," + RELEASED})
    void shouldCarryMessagesOfTheCommandLineClient(int from, int to) {
        String subscribe = "SUBSCRIBE cli/" + to + " --ready --count 3";
        try (Program plain = mesh.releasedCli(to, subscribe);
                Program worker = mesh.releasedCli(to, subscribe + " --group workers --ack")) {
            plain.awaitLines("ready", 1);
            worker.awaitLines("ready", 1);

            mesh.runReleasedCli(from, "PUBLISH cli/" + to + " hello --count 3");

            for (Program subscriber : List.of(plain, worker)) {
                assertThat(subscriber.awaitSuccess().lines())
                        .filteredOn(line -> line.contains("hello"))
                        .hasSize(3);
            }
        }
    }

    @Test
    void shouldBeInspectedByTheCommandLineClient() {
        assertThat(mesh.runReleasedCli(CURRENT, "MESH PEERS")).contains("node-" + RELEASED, "alive");
        assertThat(mesh.runReleasedCli(CURRENT, "INFO")).contains("node-" + CURRENT);
    }

    @Test
    void shouldKeepTheApiOfTheClientInTheJarOfTheDaemon(@TempDir Path scratch) throws IOException {
        Baseline.assertApiIsKept("nexusd.jar", TestDaemon.jar(), "io.nexusd.client", scratch);
    }
}
