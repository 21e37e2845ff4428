package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.JobOutput;
import io.nexusd.client.JobState;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.SubmittedJob;
import io.nexusd.client.Subscribe;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Who may see and cancel a tracked job through the AdminService and the admin API. */
@ExtendWith(ShowLogs.class)
class TrackedJobsAdminIT {
    private static CliRun cli(TestDaemon daemon, String token, String words) {
        return CliRun.start("127.0.0.1", daemon.appPort(), "", ("--token " + token + " " + words).split(" ", -1));
    }

    private static CliRun call(TestDaemon daemon, String token, String method, String id) {
        return cli(daemon, token, "CALL " + method + " {\"id\":\"" + id + "\"}");
    }

    @Test
    void shouldApplyTheRightsOfTheOtherOperationsOnJobs(@TempDir Path dir) throws IOException {
        Path tokens = Files.writeString(
                dir.resolve("tokens.yaml"),
                Stream.of("watcher", "narrow", "guest")
                        .map(name -> name + ": [" + TokenFile.hash(name) + "]\n")
                        .collect(Collectors.joining()));
        Path rules = Files.writeString(dir.resolve("acl.yaml"), """
                rules:
                  - {who: [anonymous], allow: [admin, publish, subscribe], topics: ["#"]}
                  - {who: [watcher], allow: [admin, watch], topics: ["#"]}
                  - {who: [narrow], allow: [admin, subscribe], topics: ["public/#"]}
                  - {who: [guest], allow: [publish, subscribe], topics: ["#"]}
                """);
        try (TestDaemon daemon = TestDaemon.onLoopback("tracked-admin")
                        .environment("NEXUSD_AUTH_TOKENS", tokens.toString())
                        .environment("NEXUSD_ACL_FILE", rules.toString())
                        .environment("NEXUSD_JOBS_GROUPS", "idle/idle")
                        .start()
                        .awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + daemon.appPort())) {
            client.work(Subscribe.to("pay").group("w"), job -> JobOutput.of("card-7"));
            SubmittedJob done = client.submit("pay", "");
            done.result(Duration.ofMinutes(1));
            SubmittedJob waiting = client.submit("idle", "");

            JsonObject shown = new JsonObject(daemon.body("/api/v1/jobs/tracked?id=" + done.id()));
            assertThat(shown.getString("state")).isEqualTo("done");
            assertThat(shown.getJsonObject("result").getString("payload")).isEqualTo("card-7");
            assertThat(daemon.status("/api/v1/jobs/tracked?id=nonsense")).isEqualTo(400);
            assertThat(call(daemon, "watcher", "GetTrackedJob", done.id())
                            .ends(0)
                            .text())
                    .containsPattern("\"redacted\" *: *true")
                    .doesNotContain("card-7");
            for (String method : new String[] {"GetTrackedJob", "CancelTrackedJob"}) {
                assertThat(call(daemon, "narrow", method, waiting.id()).ends(6).err())
                        .contains("no tracked job");
                call(daemon, "guest", method, waiting.id()).ends(4);
            }
            assertThat(waiting.state().orElseThrow().stage()).isEqualTo(JobState.Stage.WAITING);

            assertThat(call(daemon, "watcher", "CancelTrackedJob", waiting.id())
                            .ends(0)
                            .text())
                    .contains("cancelled");
            daemon.awaitLogged("jobs changed", "action=cancel", "watcher", waiting.id());

            // A publisher needs no right admin for its own job.
            String own =
                    cli(daemon, "guest", "PUB --keep 1h idle x").ends(0).text().strip();
            assertThat(cli(daemon, "guest", "JOBS SHOW " + own).ends(0).text()).contains("waiting");
            cli(daemon, "guest", "JOBS CANCEL " + own).ends(0);
            cli(daemon, "guest", "JOBS SHOW " + done.id()).ends(6);
        }
    }
}
