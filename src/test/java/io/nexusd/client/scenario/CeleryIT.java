package io.nexusd.client.scenario;

import static io.nexusd.client.scenario.ClientBuilds.PYTHON;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Celery on the installed wheel of the client for Python, with real workers. */
@LongRun
@ExtendWith(ShowLogs.class)
class CeleryIT {
    private static ClientDaemon daemon;
    private static String python;

    @BeforeAll
    static void start(@TempDir Path files) throws IOException {
        python = ClientBuilds.python().resolve("venv/bin/python").toString();
        daemon = new ClientDaemon("celery", files);
    }

    @AfterAll
    static void stop() {
        if (daemon != null) {
            daemon.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"test_queues.py", "test_results.py", "test_workers.py", "test_servers.py", "test_restarts.py"})
    void shouldPass(String file) {
        String tests = PYTHON.resolve("tests/with_celery").toString();
        assertThat(daemon.run(python, "-B", "-m", "unittest", "discover", "-v", "-b", "-s", tests, "-p", file))
                .containsPattern("Ran [1-9]\\d* tests?")
                .doesNotContain("Exception in thread", "skipped");
    }
}
