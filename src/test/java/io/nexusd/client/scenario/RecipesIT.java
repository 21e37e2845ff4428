package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the recipes of the manual in one shell outside the checkout. The lines of a {@code text} block must follow the commands before it in
 * this order, where an ellipsis stands for any text.
 */
@ReleaseRun
class RecipesIT {
    private static final Pattern BLOCK = Pattern.compile("```(\\w+)\n(.*?)```", Pattern.DOTALL);

    @Test
    void shouldShowWhatTheRecipesSay(@TempDir Path dir) throws IOException {
        List<MatchResult> blocks = BLOCK.matcher(Files.readString(Path.of("docs/clients/recipes.md")))
                .results()
                .toList();
        assertThat(blocks).filteredOn(block -> block.group(1).equals("text")).hasSize(16);
        try (Program shell = shell(dir)) {
            int scripts = 0;
            int start = 0;
            for (MatchResult block : blocks) {
                String text = block.group(2);
                switch (block.group(1)) {
                    case "sh" -> {
                        start = shell.output().length();
                        Files.writeString(dir.resolve("step.sh"), text);
                        shell.send(". ./step.sh </dev/null; printf '\\nstep ended\\n'");
                        shell.awaitLines("step ended", ++scripts);
                        assertThat(shell.output()).doesNotContain("step failed");
                    }
                    case "text" -> expect(shell, start, text);
                    default -> Files.writeString(dir.resolve(text.substring("# ".length(), text.indexOf('\n'))), text);
                }
            }
            shell.send("kill $(jobs -p); wait; exit 0");
            shell.awaitSuccess();
        }
    }

    private static Program shell(Path dir) {
        int port = FreePort.tcp();
        Program shell = new Program(List.of(
                "env",
                "PATH=" + ClientBuilds.python().resolve("venv/bin") + ":"
                        + Path.of("bin").toAbsolutePath() + ":" + System.getenv("PATH"),
                "NEXUSD_JAR=" + TestDaemon.jar().toAbsolutePath(),
                "NEXUSD_JAVA_OPTS=-XX:TieredStopAtLevel=1",
                "NEXUSD_ADDRESS=127.0.0.1:" + port,
                "NEXUSD_APP_PORT=" + port,
                "NEXUSD_MESH_BIND=127.0.0.1",
                "NEXUSD_MESH_PORT=" + FreePort.tcp(),
                "NEXUSD_NODE_ADVERTISE=127.0.0.1",
                "NEXUSD_ADMIN_PORT=0",
                "NEXUSD_DISCOVERY_MULTICAST_ENABLED=false",
                "bash"));
        shell.send("cd '" + dir + "' || exit");
        // With -e the shell would leave its background processes behind.
        shell.send("trap 'echo step failed: $BASH_COMMAND' ERR");
        shell.send("nexusd-cli() { command nexusd-cli -h 127.0.0.1 -p " + port + " --timeout 60000 \"$@\"; }");
        return shell;
    }

    private static void expect(Program shell, int start, String text) {
        String pattern = text.lines()
                .map(line -> Stream.of(line.split(" ?… ?", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*", "^", "$")))
                .collect(Collectors.joining("(?s:.*)", "(?m)", ""));
        await().atMost(Application.LIMIT)
                .untilAsserted(() -> assertThat(shell.output().substring(start)).containsPattern(pattern));
    }
}
