package io.nexusd.deb;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.Needs;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.ShellCommand.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the systemd unit with systemd-analyze. */
class UnitTest {
    private static final String UNIT = "deploy/debian/nexusd.service";

    /** The maximum exposure level of systemd-analyze, times ten: 0 is best, 100 worst. deploy/debian/README.md has the current value. */
    private static final int EXPOSURE = 11;

    @Test
    void shouldBeValid(@TempDir Path root) throws IOException {
        Needs.SYSTEMD.require();
        ShellCommand.run("mkdir", "-p", root + "/usr/bin", root + "/usr/lib/systemd", root + "/bin");
        ShellCommand.run("cp", "-r", "/usr/lib/systemd/system", root + "/usr/lib/systemd/");
        ShellCommand.run("cp", UNIT, root + "/usr/lib/systemd/system/");
        ShellCommand.run("cp", "bin/nexusd", root + "/usr/bin/");
        ShellCommand.run("cp", "/bin/kill", root + "/bin/");
        // Warnings are printed, with the exit code 0.
        Outcome verified = verify(root);
        assertThat(verified.output()).isEmpty();
        assertThat(verified.exitCode()).isZero();
        Path unit = root.resolve("usr/lib/systemd/system/nexusd.service");
        Files.writeString(unit, Files.readString(unit).replace("WatchdogSec=", "WatchdogSeconds="));
        assertThat(verify(root).output()).contains("Unknown key").contains("WatchdogSeconds");
    }

    private static Outcome verify(Path root) {
        return ShellCommand.attempt(
                "", List.of("systemd-analyze", "verify", "--root=" + root, "--man=no", "nexusd.service"));
    }

    @Test
    void shouldHaveALowExposureLevel() throws IOException {
        Needs.SYSTEMD.require();
        assertThat(security(EXPOSURE).exitCode()).isZero();
        assertThat(security(EXPOSURE - 1).exitCode()).isNotZero();
        assertThat(Files.readString(Path.of("deploy/debian/README.md")))
                .contains("exposure level of " + EXPOSURE / 10.0 + " ");
    }

    private static Outcome security(int threshold) {
        return ShellCommand.attempt(
                "",
                List.of(
                        "systemd-analyze",
                        "security",
                        "--offline=true",
                        "--threshold=" + threshold,
                        "--no-pager",
                        UNIT));
    }
}
