package io.nexusd.client.scenario;

import static io.nexusd.client.scenario.ClientBuilds.PYTHON;
import static io.nexusd.client.scenario.ClientBuilds.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The client for Python, installed outside the checkout: its own tests and the examples of its README, with new and old libraries. */
@LongRun
@ExtendWith(ShowLogs.class)
class PythonClientIT {
    private static Path build;
    private static ClientDaemon daemon;
    private static String python;

    @TempDir
    Path outside;

    @BeforeAll
    static void start(@TempDir Path files) throws IOException {
        build = ClientBuilds.python();
        python = build.resolve("venv/bin/python").toString();
        daemon = new ClientDaemon("python-client", files);
    }

    @AfterAll
    static void stop() {
        if (daemon != null) {
            daemon.close();
        }
    }

    @Test
    void shouldWorkFromAWheelWithTheNewestLibraries() throws IOException {
        Path wheel = ClientBuilds.wheelIn(build);
        String version = wheel.getFileName().toString().split("-", -1)[1];
        assertThat(Path.of("pom.xml")).content().contains("\n  <version>" + version + "</version>");
        String path = assertRunsExamples(wheel.toString());
        String tests = PYTHON.resolve("tests").toString();
        assertThat(daemon.run(path, python, "-B", "-m", "unittest", "discover", "-v", "-s", tests))
                .containsPattern("Ran [1-9]\\d+ tests")
                .doesNotContain("Exception in thread", "skipped");
    }

    @Test
    void shouldWorkFromAGitUrl() throws IOException {
        Path repository = outside.resolve("repository");
        String home = repository.toString();
        run(
                "cp",
                "-r",
                PYTHON.toString(),
                Files.createDirectories(repository.resolve("clients")).toString());
        run("git", "-C", home, "init");
        run("git", "-C", home, "add", ".");
        run(
                "git",
                "-C",
                home,
                "-c",
                "user.name=test",
                "-c",
                "user.email=test@example.invalid",
                "commit",
                "-m",
                "Sources");
        assertRunsExamples("git+file://" + home + "#subdirectory=clients/python");
    }

    /** Installs the client, and returns the variable with which Python finds it. */
    private String assertRunsExamples(String source) throws IOException {
        Path installed = outside.resolve("installed");
        run(python, "-m", "pip", "install", "--no-deps", "--target", installed.toString(), source);
        assertThat(installed.resolve("nexusd/py.typed")).exists();
        String path = "PYTHONPATH=" + installed;
        for (String example : ClientDaemon.blocks(PYTHON, "python").subList(0, 2)) {
            Path file = Files.writeString(outside.resolve("example.py"), example);
            assertThat(daemon.run(path, python, file.toString()))
                    .isEqualTo(ClientDaemon.blocks(PYTHON, "").get(0));
        }
        return path;
    }
}
