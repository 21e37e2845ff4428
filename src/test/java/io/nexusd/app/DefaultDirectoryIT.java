package io.nexusd.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A node without {@code data.dir}, in the home directory of its user. */
@ExtendWith(ShowLogs.class)
class DefaultDirectoryIT {
    @TempDir
    Path home;

    private TestDaemon.Builder atHome() {
        return TestDaemon.onLoopback("home")
                .environment("STATE_DIRECTORY", "")
                .environment("XDG_STATE_HOME", "")
                .environment("HOME", home.toString());
    }

    @Test
    void shouldFindItsJobsAgainAndNameThemToANodeOnAnotherPort() {
        TestDaemon.Builder node = atHome().environment("NEXUSD_JOBS_GROUPS", "mailers/mail");
        Path directory;
        try (TestDaemon first = node.start().awaitReady();
                NexusdClient client = NexusdClient.connect("127.0.0.1:" + first.appPort())) {
            directory = home.resolve(".local/state/nexusd/default/" + first.appPort());
            first.awaitLogged("data is kept in " + directory);
            assertThat(client.publish(Message.of("mail", "ada")).disks()).isOne();
            first.terminate();
            assertThat(first.exitCode(Duration.ofMinutes(1))).isZero();
        }

        try (TestDaemon second = node.start().awaitReady();
                TestDaemon other = atHome().start().awaitReady()) {
            assertThat(second.body("/api/v1/groups")).contains("\"waiting\":1");
            other.awaitLogged("--data-dir " + directory);
        }
    }
}
