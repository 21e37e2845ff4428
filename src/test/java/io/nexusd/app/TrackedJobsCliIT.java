package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tracked jobs on the command line. One worker runs the payload of each job as a script. */
class TrackedJobsCliIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static TestDaemon daemon;
    private static Program worker;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("tracked-cli")
                .environment("NEXUSD_JOBS_GROUPS", "scripts/scripts,idle/idle,first/both,second/both")
                .start()
                .awaitReady();
        worker = new Program(Program.ofJar(List.of(
                ("cli -p " + daemon.appPort() + " WORK scripts --group scripts --max-deliveries 2 -- sh").split(" "))));
    }

    @AfterAll
    static void stop() {
        worker.close();
        daemon.close();
    }

    private static CliRun cli(String... arguments) {
        return CliRun.start("127.0.0.1", daemon.appPort(), "", arguments);
    }

    private static String submit(String topic, String payload) {
        return cli("PUB", "--keep", "1h", topic, payload).ends(0).text().strip();
    }

    private static JsonObject state(String command, String id) {
        return cli("--json", "JOBS", command, id).ends(0).objects().getFirst();
    }

    /** Returns when the script has set its trap. */
    private static String startWithTrap(String onTerm) {
        String mark = UUID.randomUUID().toString();
        String id = submit("scripts", "trap '" + onTerm + "' TERM; sleep 600 & echo " + mark + " >&2; wait");
        await().atMost(LIMIT).until(() -> worker.output().contains(mark));
        return id;
    }

    @Test
    void shouldPrintTheOutputOfTheProgramAsTheResult() {
        String id = submit("scripts", "printf 'one\\ntwo'");

        assertThat(cli("JOBS", "WAIT", id).ends(0).text()).isEqualTo("one\ntwo");
        assertThat(state("SHOW", id).getMap())
                .containsEntry("state", "done")
                .containsEntry("result", "one\ntwo")
                .containsKeys("ended_at", "kept_until");
        assertThat(cli("JOBS", "SHOW", id).ends(0).text()).containsPattern("state +done");
        assertThat(state("WAIT", submit("scripts", "printf '\\377'")).getString("result_base64"))
                .isEqualTo("/w==");
    }

    @Test
    void shouldLeaveTheOutputOfAnUntrackedJobAlone() {
        cli("PUB", "scripts", "echo untracked-output").ends(0);

        await().atMost(LIMIT).until(() -> worker.output().contains("untracked-output"));
    }

    @Test
    void shouldFailWithTheStateAndTheError() {
        CliRun wait = cli("JOBS", "WAIT", submit("scripts", "echo partial; echo declined >&2; exit 3"))
                .ends(1);

        assertThat(wait.err()).contains("failed: declined");
        assertThat(wait.text()).isEmpty();
    }

    @Test
    void shouldFailAJobWithTooMuchOutputWithoutARetry() {
        assertThat(cli("JOBS", "WAIT", submit("scripts", "yes | head -c 65536"))
                        .ends(0)
                        .text())
                .hasSize(65_536);
        String id = submit("scripts", "head -c 5000000 /dev/zero");

        assertThat(cli("JOBS", "WAIT", id).ends(1).err()).contains("5000000 bytes", "at most 65536");
        assertThat(state("SHOW", id).getInteger("attempts")).isOne();
    }

    @Test
    void shouldSendSigtermForACancellation() {
        String id = startWithTrap("echo got-term >&2; exit 1");

        assertThat(state("CANCEL", id).getBoolean("stopping")).isTrue();

        assertThat(cli("JOBS", "WAIT", id).ends(1).err()).contains("cancelled");
        await().atMost(LIMIT).until(() -> worker.output().contains(id + " was cancelled"));
        assertThat(worker.output()).contains("got-term").doesNotContain(id + " has failed");
    }

    @Test
    void shouldCompleteACancelledJobWhoseProgramSucceeds() {
        String id = startWithTrap("printf finished; exit 0");

        state("CANCEL", id);

        assertThat(cli("JOBS", "WAIT", id).ends(0).text()).isEqualTo("finished");
    }

    @Test
    void shouldShowAndCancelAWaitingJob() {
        String id = submit("idle", "the payload");

        assertThat(cli("JOBS", "SHOW", "idle", id, "--raw").ends(0).text()).isEqualTo("the payload");
        cli("JOBS", "WAIT", id, "--timeout", "100ms").ends(5);
        assertThat(state("CANCEL", id).getString("state")).isEqualTo("cancelled");
    }

    @Test
    void shouldRefuseWrongArguments() {
        for (String command : List.of("SHOW", "WAIT", "CANCEL")) {
            cli("JOBS", command, UUID.randomUUID().toString()).ends(6);
        }
        assertThat(cli("JOBS", "SHOW", "idle").ends(2).err()).contains("a group and an id");
        assertThat(cli("PUB", "--keep", "15d", "idle", "x").ends(2).err()).contains("14 days");
        cli("PUB", "--keep-group", "first", "both", "x").ends(2);
        cli("PUB", "--keep", "1h", "both", "x").ends(6);
        cli("PUB", "--keep", "1h", "--keep-group", "first", "both", "x").ends(0);
    }
}
