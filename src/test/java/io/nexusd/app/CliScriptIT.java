package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script of the command line client, in a folder with a space in its name. */
class CliScriptIT {
    @TempDir
    Path directory;

    private String script;

    @BeforeEach
    void install() throws IOException {
        Path home = Files.createDirectory(directory.resolve("my tools"));
        script = Files.copy(Path.of("bin/nexusd-cli"), home.resolve("nexusd-cli"))
                .toString();
        Files.createSymbolicLink(home.resolve("nexusd.jar"), TestDaemon.jar());
        Files.createFile(home.resolve("nexusd-cli.aot"));
    }

    @Test
    void shouldListTheOptionsForTlsAndTokens() {
        assertThat(ShellCommand.run("sh", script, "--help"))
                .contains("--tls", "--ca FILE", "--token-file FILE", "--socket PATH");
    }

    @ParameterizedTest
    @CsvSource({"orders.*, orders/+", "orders.>, orders/#", "v1.2/*/new, v1.2/+/new"})
    void shouldSuggestTheWildcardsOfTheMesh(String filter, String meant) {
        assertThat(ShellCommand.attempt("", List.of("sh", script, "--no-connect", "SUBSCRIBE", filter))
                        .output())
                .contains("did you mean '" + meant + "'?");
    }
}
