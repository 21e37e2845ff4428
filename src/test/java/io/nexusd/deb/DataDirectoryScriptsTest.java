package io.nexusd.deb;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.ShellCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the maintainer scripts on a directory instead of the root, and without the programs that manage users and services. */
@EnabledOnOs(OS.LINUX)
class DataDirectoryScriptsTest {
    private static final String VARIABLES = "etc/default/nexusd-data";

    @TempDir
    Path root;

    @BeforeEach
    void unpack() throws IOException {
        Files.createDirectories(root.resolve("etc/default"));
        Files.copy(
                Path.of("conf/nexusd.yaml"),
                Files.createDirectories(root.resolve("etc/nexusd")).resolve("nexusd.yaml"));
        Path programs = Files.createDirectories(root.resolve("bin"));
        for (String program : List.of("getent", "adduser", "deluser", "deb-systemd-helper")) {
            Files.createSymbolicLink(programs.resolve(program), Path.of("/bin/true"));
        }
    }

    private void run(String script, String action, String oldVersion) throws IOException {
        String text = Files.readString(Path.of("deploy/debian/control", script))
                .replaceAll("(?<=[ >])/(etc|usr|var|run)/", root + "/$1/");
        ShellCommand.run("env", "PATH=" + root + "/bin:/usr/bin:/bin", "sh", "-c", text, script, action, oldVersion);
    }

    @Test
    void shouldKeepTheDirectoryOfTheServiceUntilThePurge() throws IOException {
        assertThat(Files.readAllLines(Path.of("deploy/debian/nexusd.service")))
                .containsSubsequence("EnvironmentFile=-/" + VARIABLES, "EnvironmentFile=-/etc/default/nexusd")
                .contains("StateDirectory=nexusd", "StateDirectoryMode=0700", "ProtectSystem=strict");
        Files.writeString(root.resolve(VARIABLES), "NEXUSD_DATA_DIR=/var/lib/nexusd\n");
        Path data = Files.createFile(
                Files.createDirectories(root.resolve("var/lib/nexusd")).resolve("nexusd.db"));

        run("postinst", "configure", "0.6.0");
        run("postrm", "remove", "");
        assertThat(List.of(data, root.resolve(VARIABLES))).allMatch(Files::exists);
        run("postrm", "purge", "");
        assertThat(List.of(data.getParent(), root.resolve(VARIABLES))).noneMatch(Files::exists);
    }

    @Test
    void shouldLeaveTheChoiceOfTheDirectoryToTheConfiguration() throws IOException {
        run("postinst", "configure", "");

        assertThat(root.resolve(VARIABLES)).doesNotExist();
    }
}
