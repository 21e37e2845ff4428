package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The log follows fifty jobs through a kill, a drain and a failure. */
@ExtendWith(ShowLogs.class)
@ReleaseRun
class JobLogIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int JOBS = 50;

    private final int seed = FreePort.tcp();

    private TestDaemon start(String name, String role) {
        return TestDaemon.onLoopback("log-" + name)
                .environment("NEXUSD_NODE_NAME", name)
                .environment("NEXUSD_NODE_ROLE", role)
                .environment("NEXUSD_MESH_PORT", name.equals("second") ? String.valueOf(seed) : "0")
                .environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + seed)
                .environment("NEXUSD_JOBS_GROUPS", "mailers/mail/#")
                .environment("NEXUSD_JOBS_MIN_COPIES", "2")
                .start()
                .awaitReady();
    }

    @Test
    void shouldNameTheCountAndTheOtherNode() {
        try (TestDaemon second = start("second", "server");
                TestDaemon first = start("first", "server")) {
            MeshState.awaitFull(LIMIT, List.of(first, second));
            try (NexusdClient client = NexusdClient.connect("127.0.0.1:" + first.appPort())) {
                for (int i = 0; i < JOBS; i++) {
                    client.publish(Message.of("mail/a", "x").requireJob());
                }
            }
            first.kill();
            awaitJobs(second, "jobs taken over from=first");

            try (TestDaemon third = start("third", "server");
                    TestDaemon app = start("app", "sidecar")) {
                app.awaitLogged("starting", "role=sidecar");
                third.awaitLogged("peer joined", "name=app", "role=sidecar");
                third.awaitLogged("peer joined", "name=second", "role=server");
                second.terminate();
                awaitJobs(second, "jobs handed over to=third");
                awaitJobs(third, "jobs received in a handover from=second");

                try (NexusdClient client = NexusdClient.connect("127.0.0.1:" + third.appPort())) {
                    client.subscribe(Subscribe.to("mail/#").group("mailers").acknowledged(), job -> job.giveUp());
                    third.awaitLogged("job failed group=mailers/mail/# ");
                }
            }
        }
    }

    private static void awaitJobs(TestDaemon node, String line) {
        Pattern count = Pattern.compile(line + " jobs=(\\d+)");
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(node.logLines().stream()
                                .flatMap(text -> count.matcher(text).results())
                                .mapToInt(found -> Integer.parseInt(found.group(1)))
                                .sum())
                        .isEqualTo(JOBS));
    }
}
