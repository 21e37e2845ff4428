package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.security.TokenFile;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs each curl command of the documentation as it is written, apart from the port. */
@ExtendWith(ShowLogs.class)
class HttpDocsIT {
    /** By route, the first named event of its stream. */
    private static final Map<String, String> FIRST_EVENTS =
            Map.of("/v1/watch", "caught_up", "/v1/presence", "announced");

    @Test
    void shouldRunEveryCommandOfTheDocumentation(@TempDir Path dir) throws Exception {
        List<String> commands = new ArrayList<>();
        for (Path document : List.of(Path.of("docs/clients/http.md"), Path.of("README.md"))) {
            Files.readAllLines(document).stream()
                    .filter(line -> line.startsWith("curl ") && line.contains("localhost:5672"))
                    .forEach(commands::add);
        }
        assertThat(commands).hasSizeGreaterThan(10);
        Path tokens = Files.writeString(dir.resolve("tokens.yaml"), "app: [" + TokenFile.hash("TOKEN") + "]\n");
        try (TestDaemon daemon = TestDaemon.onLoopback("http-docs")
                .environment("NEXUSD_AUTH_TOKENS", tokens.toString())
                .start()
                .awaitReady()) {
            for (String command : commands) {
                run(command, command.replace("localhost:5672", "localhost:" + daemon.appPort()));
            }
        }
    }

    private static void run(String documented, String command) throws IOException, InterruptedException {
        boolean isStream = command.contains(" -N ") || command.contains("/v1/subscribe");
        // The shell is replaced by curl, so that a stream can be ended.
        Process process = new ProcessBuilder(
                        "bash", "-c", "exec " + command.replaceFirst("curl ", "curl -sS --fail-with-body "))
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            if (isStream) {
                assertThat(output.readLine()).as(documented).isEqualTo("retry: 1000");
                for (Map.Entry<String, String> first : FIRST_EVENTS.entrySet()) {
                    if (command.contains(first.getKey())) {
                        assertThat(output.lines()
                                        .filter(line -> line.startsWith("event: "))
                                        .findFirst())
                                .as(documented)
                                .contains("event: " + first.getValue());
                    }
                }
                process.destroy();
                return;
            }
            String answer = String.join("\n", output.lines().toList());
            assertThat(process.waitFor()).as(documented + "\n" + answer).isZero();
        }
    }
}
