package io.nexusd.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessGroupsTest {
    private static final int KILLED = 137;

    @TempDir
    Path tools;

    @ParameterizedTest
    @ValueSource(strings = {"setsid", "perl"})
    void shouldKillWhatItHasNotForgottenWhenItEnds(String tool) throws Exception {
        Optional<String> installed = ProcessGroups.find(tool, System.getenv("PATH"));
        assumeTrue(installed.isPresent(), tool + " is not installed");
        Files.createSymbolicLink(tools.resolve(tool), Path.of(installed.orElseThrow()));
        Process forgotten;
        Process parent;
        BufferedReader output;
        try (ProcessGroups groups = new ProcessGroups(tools.toString())) {
            assertThat(groups.limitation()).isEmpty();
            forgotten = groups.start(new ProcessBuilder("cat"));
            parent = groups.start(new ProcessBuilder("sh", "-c", "sleep 600 & echo started; wait"));
            groups.forget(forgotten);
            output = parent.inputReader(StandardCharsets.UTF_8);
            assertThat(output.readLine()).isEqualTo("started");
        }

        assertThat(output.readLine())
                .as("the end of the pipe, which the child has too")
                .isNull();
        assertThat(parent.waitFor()).isEqualTo(KILLED);
        forgotten.getOutputStream().close();
        assertThat(forgotten.waitFor()).isZero();
    }

    @Test
    void shouldSayWhatItCannotDoWithoutToolsAndStillKillTheProgram() throws Exception {
        Process process;
        try (ProcessGroups groups = new ProcessGroups(tools.toString())) {
            assertThat(groups.limitation().orElseThrow()).contains("without setsid or perl");
            process = groups.start(new ProcessBuilder("sleep", "600"));
        }

        assertThat(process.waitFor()).isEqualTo(KILLED);
    }
}
