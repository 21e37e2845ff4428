package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher in a source tree, with scripts in place of Maven and Java. */
class FirstCommandTest {
    @TempDir
    Path home;

    @BeforeEach
    void checkOut() throws IOException {
        Files.createDirectories(home.resolve("bin"));
        Files.writeString(Files.createDirectories(home.resolve("src/main")).resolve("A.java"), "");
        for (String script : List.of("bin/nexusd", "bin/nexusd-build")) {
            Files.copy(Path.of(script), home.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        program("java", "echo running");
    }

    @Test
    void shouldBuildOnceAndThenWarnOfNewerSources() throws IOException {
        maven("echo '[INFO] --- compiler:3:compile (default-compile)'; touch target/nexusd.jar; echo BUILD SUCCESS");
        assertThat(launch()).containsSubsequence("[1/4]", "[3/4] compiling", "built", "running");
        assertThat(launch().strip()).isEqualTo("running");

        Files.setLastModifiedTime(home.resolve("target/nexusd.jar"), FileTime.fromMillis(0));
        assertThat(launch()).containsSubsequence("older than the source", "nexusd-build", "running");
    }

    @Test
    void shouldShowTheErrorAndKeepNoIncompleteJar() throws IOException {
        maven("echo '[INFO] --- jar:3:jar (default-jar)'; touch target/nexusd.jar; echo '[ERROR] disk full'; exit 1");
        assertThat(launch()).contains("disk full", "build.log").doesNotContain("running");
        assertThat(home.resolve("target/nexusd.jar")).doesNotExist();
    }

    @Test
    void shouldBuildWithTheWrapperIfMavenIsTooOld() throws IOException {
        program("mvn", "echo Apache Maven 3.8.7");
        program("../mvnw", "touch target/nexusd.jar; echo BUILD SUCCESS");

        assertThat(launch()).containsSubsequence("built", "running");
    }

    @Test
    void shouldNameAJavaThatIsTooOld() throws IOException {
        Files.createFile(Files.createDirectories(home.resolve("target")).resolve("nexusd.jar"));
        program("java", "echo 'openjdk full version \"21.0.4+7\"' >&2");

        assertThat(launch()).contains("21.0.4+7", "needs Java 25", "PATH");
    }

    private void maven(String commands) throws IOException {
        program("mvn", "[ \"$1\" != --version ] || exec echo Apache Maven 3.10.3\n" + commands);
    }

    private void program(String name, String commands) throws IOException {
        Path file = Files.writeString(home.resolve("bin").resolve(name), "#!/bin/sh\n" + commands + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    private String launch() {
        return ShellCommand.attempt(
                        "",
                        List.of(
                                "sh",
                                "-c",
                                "NEXUSD_JAR= PATH=\"$0/bin:$PATH\" \"$0/bin/nexusd\" 2>&1",
                                home.toString()))
                .output();
    }
}
