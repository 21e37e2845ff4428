package io.nexusd.client.scenario;

import static io.nexusd.client.scenario.ClientBuilds.GO;
import static io.nexusd.client.scenario.ClientBuilds.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The client for Go: its own tests, and the example of its README in a module outside the checkout. */
@LongRun
@ExtendWith(ShowLogs.class)
class GoClientIT {
    @Test
    void shouldPassItsOwnTestsAndRunItsExample(@TempDir Path files, @TempDir Path module) throws IOException {
        Path tests = ClientBuilds.go().resolve("tests");
        String home = module.toString();
        Files.writeString(
                module.resolve("main.go"), ClientDaemon.blocks(GO, "go").get(0));
        run("go", "-C", home, "mod", "init", "example");
        List<String> examples = ClientDaemon.blocks(GO, "go");
        Files.writeString(module.resolve("main_test.go"), examples.get(examples.size() - 1));
        // With -x, Go prints each address that it asks.
        String steps = ClientDaemon.blocks(GO, "sh").get(0).replace("PATH/clients/go", GO.toString());
        assertThat(run("env", "-C", home, "GOFLAGS=-x", "sh", "-ec", steps))
                .doesNotContainPattern("# get .*nexusd\\.io");
        // With the race detector, its libraries are compiled already.
        run("go", "-C", home, "build", "-race");

        try (ClientDaemon daemon = new ClientDaemon("go-client", files)) {
            assertThat(daemon.run(module.resolve("example").toString()))
                    .isEqualTo(ClientDaemon.blocks(GO, "").get(0));
            assertThat(daemon.run(tests.toString(), "-test.v")).contains("PASS").doesNotContain("SKIP");
            assertThat(daemon.run("go", "-C", home, "test", "-race", "-vet=off"))
                    .contains("PASS");
        }
    }
}
