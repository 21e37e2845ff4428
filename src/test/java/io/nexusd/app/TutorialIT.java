package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@code sh} blocks of the tutorial as they are written, apart from ports, timeouts and the directory of logs. The lines of a {@code text}
 * block must appear after the commands before it, where an ellipsis stands for any text.
 */
class TutorialIT {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Pattern BLOCK = Pattern.compile("```(sh|text)\n(.*?)```", Pattern.DOTALL);
    private static final Pattern PORT = Pattern.compile("\\b(56[78][12]|909[01])\\b");

    @TempDir
    Path dir;

    private final Map<String, String> ports = new HashMap<>();
    private final List<Process> secondTerminal = new ArrayList<>();
    private String commands = "";

    @AfterEach
    void stop() throws IOException {
        for (Process shell : secondTerminal) {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
        for (String node : List.of("one.pid", "two.pid")) {
            if (Files.exists(dir.resolve(node))) {
                ProcessHandle.of(Long.parseLong(
                                Files.readString(dir.resolve(node)).strip()))
                        .filter(process ->
                                process.info().commandLine().orElse("").contains("tutorial"))
                        .ifPresent(ProcessHandle::destroyForcibly);
            }
        }
    }

    @Test
    void shouldShowWhatTheTutorialSays() throws Exception {
        List<MatchResult> blocks = BLOCK.matcher(Files.readString(Path.of("docs/start/tutorial.md")))
                .results()
                .toList();
        assertThat(blocks).hasSizeGreaterThan(15);

        for (MatchResult block : blocks) {
            if (block.group(1).equals("sh")) {
                run(block.group(2));
            } else {
                expect(block.group(2).lines().toList());
            }
        }
    }

    private void run(String block) throws IOException, InterruptedException {
        commands = block;
        Files.writeString(output(), "");
        Process shell = start();
        if (block.contains("# second terminal")) {
            secondTerminal.add(shell);
        } else if (!block.contains("# repeat")) {
            assertSucceeds(shell);
        } else {
            assertEnds(shell);
        }
        if (block.contains("PUB ")) {
            for (Process subscriber : secondTerminal) {
                assertSucceeds(subscriber);
            }
        }
    }

    private Process start() throws IOException {
        String script = PORT.matcher(commands)
                .replaceAll(port -> ports.computeIfAbsent(port.group(), same -> String.valueOf(FreePort.tcp())))
                .replace("target/", dir + "/")
                .replace("nexusd-cli ", "nexusd-cli --timeout " + LIMIT.toMillis() + " ");
        ProcessBuilder shell = new ProcessBuilder("bash", "-e", "-c", script)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output().toFile()));
        shell.environment().remove("STATE_DIRECTORY");
        shell.environment().put("XDG_STATE_HOME", dir.resolve("state").toString());
        shell.environment().put("NEXUSD_JAR", TestDaemon.jar().toString());
        shell.environment().put("NEXUSD_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        return shell.start();
    }

    private void assertEnds(Process shell) throws IOException, InterruptedException {
        boolean hasEnded = shell.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
        if (!hasEnded) {
            secondTerminal.add(shell);
        }
        assertThat(hasEnded).as(commands + Files.readString(output())).isTrue();
    }

    private void assertSucceeds(Process shell) throws IOException, InterruptedException {
        assertEnds(shell);
        assertThat(shell.exitValue()).as(commands + Files.readString(output())).isZero();
    }

    private void expect(List<String> lines) {
        await().atMost(LIMIT).pollInSameThread().untilAsserted(() -> {
            if (commands.contains("# repeat")) {
                assertEnds(start());
            }
            List<String> shown = Files.readAllLines(output());
            for (String line : lines) {
                String pattern =
                        Stream.of(line.split(" ?… ?", -1)).map(Pattern::quote).collect(Collectors.joining(".*"));
                assertThat(shown).as(commands).anyMatch(actual -> actual.strip().matches(pattern), line);
            }
        });
    }

    private Path output() {
        return dir.resolve("output");
    }
}
