package io.nexusd.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignSubscription;
import io.nexusd.client.Message;
import io.nexusd.config.keys.Keys;
import io.nexusd.testkit.AbsentSubscriber;
import io.nexusd.testkit.Baseline;
import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.PodDaemon;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node of the last release beside a current node. */
@ExtendWith(ShowLogs.class)
@LongRun
class LastReleaseIT {
    private static final int MESSAGES = 5000;

    @ParameterizedTest(name = "from node {0}")
    @ValueSource(ints = {0, 1})
    void shouldHandTheOriginLogOverInBothDirections(int drained) {
        try (MixedMesh mesh = new MixedMesh(Baseline.jar(), TestDaemon.jar())) {
            mesh.awaitFull();
            TestDaemon origin = mesh.node(drained);
            TestDaemon heir = mesh.node(1 - drained);
            AbsentSubscriber subscriber = AbsentSubscriber.of(heir, "events/#");
            PodDaemon.publish(origin, MESSAGES, i -> Message.of("events/" + i % 300, String.valueOf(i)));

            origin.terminate();
            assertThat(origin.exitCode(MixedMesh.LIMIT)).isZero();

            try (ForeignSubscription resumed = subscriber.resume(heir)) {
                List<String> all =
                        IntStream.range(0, MESSAGES).mapToObj(String::valueOf).toList();
                await().atMost(MixedMesh.LIMIT).until(() -> resumed.replayed().size() >= MESSAGES);
                assertThat(resumed.replayed()).isEqualTo(all);
                assertThat(heir.metric("nexusd_gaps_total")).isZero();
            }
        }
    }

    @Test
    void shouldKeepEveryKeyAndMetric() {
        try (MixedMesh mesh = new MixedMesh(Baseline.jar(), TestDaemon.jar())) {
            mesh.awaitFull();

            List<String> accepted = new ArrayList<>(
                    LiveFile.shown(mesh.node(1)).getJsonObject("keys").fieldNames());
            Keys.TABLE.removals().stream()
                    .filter(removal -> removal.value().isEmpty())
                    .forEach(removal -> accepted.add(removal.key().path()));
            assertThat(accepted)
                    .containsAll(
                            LiveFile.shown(mesh.node(0)).getJsonObject("keys").fieldNames());
            await().atMost(MixedMesh.LIMIT)
                    .untilAsserted(() -> assertThat(metrics(mesh.node(1))).containsAll(keptMetrics(mesh.node(0))));
        }
    }

    /** A metric may go with its feature, if the changelog tells operators so. */
    private static List<String> keptMetrics(TestDaemon released) throws IOException {
        String removals = Files.readAllLines(Path.of("CHANGELOG.md")).stream()
                .takeWhile(line -> !line.matches("## \\d.*"))
                .filter(line -> line.contains("removed"))
                .collect(Collectors.joining());
        return metrics(released).stream()
                .filter(line -> !removals.contains("`" + line.split(" ", -1)[2] + "`"))
                .toList();
    }

    private static List<String> metrics(TestDaemon node) {
        return node.body("/metrics")
                .lines()
                .filter(line -> line.startsWith("# TYPE nexusd_"))
                .toList();
    }
}
