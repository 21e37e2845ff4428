package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.ForeignClient;
import io.nexusd.client.ForeignSubscription;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands whose standard output cannot be written: a closed pipe and a full device. */
@ExtendWith(ShowLogs.class)
@LongRun
class CliOutputIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static TestDaemon daemon;

    @BeforeAll
    static void start() {
        daemon = TestDaemon.onLoopback("cli-output").start().awaitReady();
        CliRun.start("127.0.0.1", daemon.appPort(), "", "PUB", "out/kept", "x", "--retain")
                .ends(0);
    }

    @AfterAll
    static void stop() {
        daemon.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SUB out/#", "SUB out/# --raw", "--json SUB out/#", "MONITOR", "--json MON", "TOP --interval 100"
            })
    @ReleaseRun
    void shouldEndWhenThePipeIsClosed(String line) throws Exception {
        ProcessBuilder command = command(cli(line));
        Process process = command.redirectError(errors()).start();
        try {
            ForeignClient client = daemon.client();
            try (BufferedReader reader =
                    new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
                publishUntil(client, () -> reader.ready() || !process.isAlive());
                assertThat(reader.readLine())
                        .as("the first line; see cli-output.err")
                        .isNotNull();
            }
            publishUntil(client, () -> !process.isAlive());
            assertThat(process.exitValue()).isEqualTo(141);
            assertThat(errors().file()).content().doesNotContain("nexusd", "Exception");
        } finally {
            process.destroyForcibly();
        }
    }

    @ParameterizedTest
    @EnabledOnOs(OS.LINUX)
    @ValueSource(
            strings = {
                "cli SUB out/# --retained",
                "cli --json SUB out/# --retained",
                "cli TOP --interval 100",
                "cli INFO",
                "cli --json PUBSUB TOPICS",
                "cli PUB out/b x",
                "cli HELP",
                "cli PING --help",
                "cli --version",
                "--help",
                "--version",
                "--check-config",
                "demo --help",
                "bench --help",
                "certs node --help"
            })
    @ReleaseRun
    void shouldFailOnAFullDevice(String line) throws Exception {
        List<String> words = List.of(line.split(" "));
        List<String> all = words.get(0).equals("cli") ? cli(line.substring("cli ".length())) : words;
        ProcessBuilder command =
                command(all).redirectOutput(Path.of("/dev/full").toFile()).redirectError(errors());
        // PUBSUB TOPICS needs a topic to list.
        try (ForeignSubscription subscription = daemon.client().subscribe("out/listed")) {
            assertThat(subscription.status()).isNull();
            Process process = command.start();
            try {
                assertThat(process.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS))
                        .isTrue();
                assertThat(process.exitValue()).isEqualTo(1);
                assertThat(errors().file())
                        .content()
                        .contains("standard output cannot be written")
                        .doesNotContain("\tat ");
            } finally {
                process.destroyForcibly();
            }
        }
    }

    @Test
    void shouldStopAScriptWhenItsOutputFails() throws Exception {
        Process process = command(cli("")).redirectError(errors()).start();
        try {
            process.getInputStream().close();
            process.getOutputStream().write("PING\nPUB out/never x --retain\n".getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().close();
            assertThat(process.waitFor(LIMIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(141);
            assertThat(CliRun.start("127.0.0.1", daemon.appPort(), "", "--json", "PUBSUB", "RETAINED", "out/never")
                            .ends(0)
                            .objects())
                    .isEmpty();
        } finally {
            process.destroyForcibly();
        }
    }

    private static void publishUntil(ForeignClient client, Callable<Boolean> condition) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(10)).until(() -> {
            client.publish("out/a", "x");
            return condition.call();
        });
    }

    private static List<String> cli(String line) {
        List<String> words =
                new ArrayList<>(List.of("cli", "--timeout", "60000", "-p", String.valueOf(daemon.appPort())));
        words.addAll(line.isEmpty() ? List.of() : List.of(line.split(" ")));
        return words;
    }

    private static ProcessBuilder command(List<String> arguments) {
        return new ProcessBuilder(Program.ofJar(arguments));
    }

    private static ProcessBuilder.Redirect errors() throws IOException {
        return ProcessBuilder.Redirect.to(
                TestDaemon.logDirectory().resolve("cli-output.err").toFile());
    }
}
