package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.k8s.cluster.app.Overload;
import io.nexusd.testkit.Figures;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LedgerCheck;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.LoopbackMesh;
import io.nexusd.testkit.PodDaemon;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every kind of overload at once, in the memory of a pod and of a small sidecar. {@code -Dnexusd.seed} chooses another mixture. */
@Tag("load")
@ExtendWith(ShowLogs.class)
@LongRun
class OverloadIT {
    @ParameterizedTest(name = "{0} MiB")
    @ValueSource(ints = {512, 256})
    void shouldSurviveAndReportEveryLoss(int limitMib) throws Exception {
        long seed = Long.getLong("nexusd.seed", limitMib);
        int mqttPort = FreePort.tcp();
        try (TestDaemon daemon = PodDaemon.builder("overload-" + limitMib, limitMib)
                .environment("NEXUSD_MQTT_PORT", String.valueOf(mqttPort))
                .environment("NEXUSD_JOBS_GROUPS", "workers/jobs")
                .start()
                .awaitReady()) {
            Figures.note(new Overload(daemon.appPort(), mqttPort).run(seed));

            Figures.note("resident at most " + PodDaemon.peakMib(daemon) + " MiB");
            assertThat(PodDaemon.peakMib(daemon)).isLessThan(limitMib);
            assertThat(daemon.metric("nexusd_memory_pressure_total", "dropped")).isPositive();
            assertThat(daemon.logLines()).noneMatch(line -> line.contains(" ERROR "));
            LedgerCheck.awaitBalance(daemon);
            await().atMost(LoopbackMesh.LIMIT).until(() -> PodDaemon.held(daemon, "jobs"), bytes -> bytes == 0);
        }
    }
}
