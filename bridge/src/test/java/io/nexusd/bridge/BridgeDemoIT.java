package io.nexusd.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.Program;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code nexusd-bridge demo}. */
@LongRun
class BridgeDemoIT {
    private static final Duration PATIENCE = Duration.ofMinutes(8);

    @TempDir
    Path directory;

    /** The temporary files of the demo are in the directory of the test. */
    private TestDaemon.Builder demo() {
        return TestDaemon.builder("bridge-demo")
                .command(Program.java(
                        "-Xmx128m",
                        "-Djava.io.tmpdir=" + directory,
                        "-jar",
                        TestBridge.jar().toString(),
                        "demo"));
    }

    @Test
    @ReleaseRun
    void shouldShowThatMessagesSurviveTheEndOfAllNodes() {
        Needs.NATS_SERVER.require();
        // As for users of Debian other than root.
        String path = System.getenv("PATH").replace("/usr/sbin", "/usr/bin").replace(":/sbin", "");
        try (TestDaemon process = demo().environment("PATH", path).start()) {
            assertThat(process.exitCode(PATIENCE))
                    .as(() -> String.join("\n", process.outputLines()))
                    .isZero();
            assertThat(process.outputLines())
                    .anyMatch(line -> line.endsWith("received on orders/1: \"two apples\""))
                    .anyMatch(line -> line.endsWith("received on state/door, retained: \"open\""));
            assertThat(directory).isEmptyDirectory();
        }
    }

    @Test
    void shouldExplainWhatToInstallWithoutAServer() {
        try (TestDaemon process = demo().environment(
                        "NATS_SERVER", directory.resolve("missing").toString())
                .start()) {
            assertThat(process.exitCode(PATIENCE)).isEqualTo(1);
            assertThat(process.logLines()).singleElement().asString().contains("apt install nats-server");
        }
    }
}
