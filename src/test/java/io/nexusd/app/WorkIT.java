package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command WORK with real programs. */
class WorkIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String UNTIL_GO = "echo started; while [ -d $0 ] && [ ! -e $0/go ]; do sleep 0.1; done";

    /** Notes its own process, a child, and a child that has no parent any more. */
    private static final String WITH_CHILDREN =
            "echo $$ >$0/pids; sleep 600 & echo $! >>$0/pids; (sleep 600 & echo $! >>$0/pids); wait";

    private static TestDaemon daemon;
    private static NexusdClient client;

    @TempDir
    Path directory;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("work")
                .environment(
                        "NEXUSD_JOBS_GROUPS",
                        "good/good,bad/bad,slow/slow,described/described,interrupted/interrupted,"
                                + "twice/twice,service/service,killed/killed,hanging/hanging")
                .start()
                .awaitReady();
        client = NexusdClient.builder(daemon.address() + ":" + daemon.appPort()).connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        daemon.close();
    }

    private static CliRun cli(String... arguments) {
        return CliRun.start("127.0.0.1", daemon.appPort(), "", arguments);
    }

    /** A worker that finds its daemon at the second address of the variable. The script gets the directory as $0. */
    private Program worker(String group, String script, String... options) {
        List<String> arguments = new ArrayList<>(List.of("cli", "WORK", group, "--group", group));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of("--", "sh", "-c", script, directory.toString()));
        return following(arguments);
    }

    private Program following(List<String> arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "NEXUSD_ADDRESS=unix:" + directory.resolve("absent") + "," + daemon.address() + ":"
                        + daemon.appPort()));
        // As under a terminal, it leads a process group and does not ignore SIGINT.
        command.addAll(List.of("perl", "-e", "setpgrp; $SIG{INT} = 'DEFAULT'; exec @ARGV", "--"));
        command.addAll(Program.ofJar(arguments));
        return new Program(command);
    }

    @Test
    void shouldPassPayloadAndVariablesAndCompleteTheJob() {
        String id = client.publish(Message.of("good", "$(false) payload")).messageId();
        String left = client.publish(Message.of("good", "later")).messageId();

        try (Program worker =
                worker("good", "echo $NEXUSD_TOPIC $NEXUSD_MESSAGE_ID $NEXUSD_ATTEMPT; cat", "--count", "1")) {
            assertThat(worker.awaitSuccess())
                    .contains("good " + id + " 1", "$(false) payload")
                    .doesNotContain("later");
        }
        try (Program list = following(List.of("cli", "JOBS", "LIST", "good"))) {
            assertThat(list.awaitSuccess()).contains(left).doesNotContain(id);
        }
    }

    @Test
    void shouldKeepTheEndOfStandardErrorWithAFailedJob() {
        String id = client.publish(Message.of("bad", new byte[1 << 20])).messageId();
        assertThat(cli("WORK", "bad", "--group", "bad", "--", "./no-such-program")
                        .ends(2)
                        .err())
                .contains("no executable file");

        try (Program worker =
                worker("bad", "seq 1000 >&2; echo declined >&2; exit 3", "--max-deliveries", "2", "--count", "2")) {
            assertThat(worker.awaitSuccess()).contains(id + " has failed in attempt 2: exit code 3");
        }

        assertThat(cli("--json", "JOBS", "LIST", "bad", "--state", "failed")
                        .ends(0)
                        .objects()
                        .get(0)
                        .getString("error"))
                .endsWith("1000\ndeclined");
        daemon.awaitLogged("given up", id);
    }

    @Test
    void shouldPassHeadersContentTypeAndTraceContext() {
        String trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        client.publish(Message.of("described", "")
                .contentType("image/png")
                .header("tenant-id", "a b")
                .header("traceparent", trace));
        client.publish(Message.of("described", "").header("large", "x".repeat(200_000)));
        client.publish(Message.of("described", "").header("tenant-id", "ada").header("tenant_id", "other"));

        try (Program worker = worker(
                "described",
                "echo \"$NEXUSD_CONTENT_TYPE|$NEXUSD_HEADER_TENANT_ID|$TRACEPARENT|${NEXUSD_HEADERS-unset}\"",
                "--count",
                "3")) {
            assertThat(worker.awaitSuccess())
                    .contains("image/png|a b|" + trace + "|{", "\"tenant-id\":\"a b\"")
                    .containsOnlyOnce("|{")
                    .doesNotContain("unset");
        }
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(jobs("described").toString())
                        .contains("at most 102400", "share the variable NEXUSD_HEADER_TENANT_ID"));
    }

    @Test
    void shouldFinishItsRunningJobOnCtrlC() throws IOException {
        client.publish("interrupted", "");

        try (Program worker = worker("interrupted", UNTIL_GO + "; echo finished", "--max-deliveries", "1")) {
            worker.awaitLines("started", 1);
            signalGroup("INT", worker);
            worker.awaitLines("finishing", 1);
            Files.createFile(directory.resolve("go"));
            assertThat(worker.awaitSuccess()).contains("finished");
        }

        await().atMost(LIMIT).until(() -> jobs("interrupted").isEmpty());
    }

    @Test
    void shouldUseNoAttemptAfterASecondCtrlC() {
        client.publish("twice", "");

        try (Program worker = worker("twice", WITH_CHILDREN, "--max-deliveries", "1")) {
            List<ProcessHandle> processes = awaitProcesses();
            signalGroup("INT", worker);
            worker.awaitLines("finishing", 1);
            signalGroup("INT", worker);
            assertThat(worker.awaitExit()).isOne();
            awaitEnd(processes);
        }

        assertThatItWaitsWithoutAnAttempt("twice");
    }

    @Test
    void shouldUseNoAttemptIfASupervisorStopsTheCommandToo() {
        client.publish("service", "");

        try (Program worker = worker("service", WITH_CHILDREN, "--max-deliveries", "1")) {
            List<ProcessHandle> processes = awaitProcesses();
            worker.signal("TERM");
            worker.awaitLines("finishing", 1);
            processes.forEach(ProcessHandle::destroy);
            worker.awaitSuccess();
        }

        assertThatItWaitsWithoutAnAttempt("service");
    }

    @Test
    void shouldEndTheCommandAndItsChildrenWhenItIsKilled() {
        client.publish("killed", "");

        try (Program worker = worker("killed", WITH_CHILDREN)) {
            List<ProcessHandle> processes = awaitProcesses();
            signalGroup("KILL", worker);
            awaitEnd(processes);
        }
    }

    @Test
    @LongRun
    void shouldEndACommandThatHangsAndFailItsAttempt() {
        client.publish("hanging", "");

        try (Program worker = worker(
                "hanging",
                "trap '' TERM; " + WITH_CHILDREN,
                "--timeout",
                "5s",
                "--max-deliveries",
                "1",
                "--count",
                "1")) {
            List<ProcessHandle> processes = awaitProcesses();
            worker.awaitSuccess();
            awaitEnd(processes);
        }

        assertThat(jobs("hanging")).singleElement().satisfies(job -> {
            assertThat(job.getString("state")).isEqualTo("failed");
            assertThat(job.getString("error")).startsWith("timed out after 5000 ms");
        });
    }

    private static List<JsonObject> jobs(String group) {
        return cli("--json", "JOBS", "LIST", group).ends(0).objects();
    }

    private static void assertThatItWaitsWithoutAnAttempt(String group) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(jobs(group))
                        .extracting(job -> job.getString("state") + " " + job.getInteger("attempts"))
                        .containsExactly("waiting 0"));
    }

    /** Sends a signal as a terminal does. */
    private static void signalGroup(String name, Program leader) {
        try (Program kill = new Program(List.of("sh", "-c", "kill -s " + name + " -- -" + leader.pid()))) {
            kill.awaitSuccess();
        }
    }

    private List<ProcessHandle> awaitProcesses() {
        Path file = directory.resolve("pids");
        return await()
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> Files.readAllLines(file), pids -> pids.size() == 3)
                .stream()
                .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
                .toList();
    }

    /** A zombie, which stays where no init process reaps it, has no command. */
    private static void awaitEnd(List<ProcessHandle> processes) {
        await().atMost(LIMIT)
                .until(() -> processes.stream()
                        .noneMatch(process ->
                                process.isAlive() && process.info().command().isPresent()));
    }

    @Test
    void shouldFinishItsRunningJobsOnSigterm() throws IOException {
        IntStream.range(0, 3).forEach(i -> client.publish("slow", ""));

        try (Program worker = worker("slow", UNTIL_GO, "--concurrency", "2")) {
            worker.awaitLines("started", 2);
            worker.signal("TERM");
            await().atMost(LIMIT).until(() -> worker.output().contains("finishing"));
            Files.createFile(directory.resolve("go"));
            worker.awaitSuccess();
        }

        assertThat(cli("--json", "JOBS", "LIST", "slow").ends(0).objects())
                .singleElement()
                .satisfies(job -> assertThat(job.getInteger("attempts")).isZero());
    }
}
