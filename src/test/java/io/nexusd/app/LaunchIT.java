package io.nexusd.app;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShellCommand;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Start, output and exit codes of the process. */
@ExtendWith(ShowLogs.class)
@LongRun
class LaunchIT {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final long DEFAULT_RUN_RESIDENT_KB = 150 * 1024;

    @Test
    void shouldListAllConfigurationProblemsAndExitWith2() {
        try (TestDaemon daemon = TestDaemon.builder("bad-config")
                .environment("NEXUSD_MESH_PORT", "seventy")
                .environment("LOG_LEVEL", "LOUD")
                .arguments("--app-port", "99999", "--no-such-flag")
                .start()) {
            assertThat(daemon.exitCode(LIMIT)).isEqualTo(2);
            String log = String.join("\n", daemon.logLines());
            assertThat(log)
                    .contains("mesh.port", "seventy", "NEXUSD_MESH_PORT")
                    .contains("log.level", "LOUD", "LOG_LEVEL")
                    .contains("app.port", "99999", "--app-port")
                    .contains("no-such-flag");
        }
    }

    @Test
    void shouldCheckConfigurationWithoutStarting() {
        try (TestDaemon check = TestDaemon.builder("check-config")
                .arguments("--check-config", "--cluster", "blue")
                .start()) {
            assertThat(check.exitCode(LIMIT)).isZero();
            assertThat(String.join("\n", check.outputLines()))
                    .contains("cluster.id")
                    .contains("blue")
                    .contains("--cluster")
                    .contains("digest");
        }
    }

    @Test
    void shouldReportAPortInUseAndExitWith1() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestDaemon daemon = TestDaemon.onLoopback("port-taken")
                        .environment("NEXUSD_APP_PORT", String.valueOf(taken.getLocalPort()))
                        .start()) {
            assertThat(daemon.exitCode(LIMIT)).isEqualTo(1);
            assertThat(String.join("\n", daemon.logLines()))
                    .contains("app.port")
                    .contains(String.valueOf(taken.getLocalPort()));
        }
    }

    @Test
    void shouldIgnoreVariablesOfOtherSoftware() {
        try (TestDaemon daemon = TestDaemon.onLoopback("strange-environment")
                .environment("NEXUSD_ADDR", "10.0.0.1:5672")
                .environment("NEXUSD_PORT", "tcp://10.0.0.1:5672")
                .environment("NEXUSD_CLI_HISTORY", "/dev/null")
                .environment("MESH_PORT", "tcp://10.0.0.1:5671")
                .environment("APP_PORT", "tcp://10.0.0.1:5672")
                .environment("NEXUSD_CLUSTER", "blue")
                .start()
                .awaitReady()) {
            assertThat(daemon.logLines())
                    .filteredOn(line -> line.contains("config warning"))
                    .hasSize(3)
                    .allMatch(line -> line.contains(" WARN "))
                    .anyMatch(line -> line.contains("config warning NEXUSD_ADDR "))
                    .anyMatch(line -> line.contains("config warning MESH_PORT "))
                    .anyMatch(line -> line.contains("config warning APP_PORT "));
            daemon.awaitLogged("cluster=blue");
        }
    }

    @Test
    void shouldRetryTheDefaultAdminPort() throws Exception {
        ServerSocket taken = null;
        try {
            taken = new ServerSocket(9090, 1, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            // Another process uses the port.
            assertThat(e).isInstanceOf(BindException.class);
        }
        int app = FreePort.tcp();
        try (TestDaemon daemon = TestDaemon.builder("default-admin-port")
                .reachedAt("127.0.0.1", app, 9090)
                .arguments("--mesh-port", "0", "--app-port", String.valueOf(app), "--advertise", "127.0.0.1")
                .environment("NEXUSD_DISCOVERY_MULTICAST_ENABLED", "false")
                .start()
                .awaitServing()) {
            await().atMost(LIMIT).until(() -> daemon.logLines().stream().anyMatch(line -> line.endsWith(" ready")));
            assertThat(daemon.logLines())
                    .filteredOn(line -> line.contains(" WARN ") && line.contains("RebindableListener"))
                    .singleElement(as(InstanceOfAssertFactories.STRING))
                    .contains(
                            "listener not open: cannot listen on admin.bind:admin.port 127.0.0.1:9090", "tries again");
            await().atMost(LIMIT)
                    .until(() -> CliRun.start("127.0.0.1", daemon.appPort(), "", "INFO", "CONFIG")
                            .ends(0)
                            .text()
                            .contains("it stays off and tries again"));
            assertThat(CliRun.start("127.0.0.1", daemon.appPort(), "", "--json", "INFO", "CONFIG")
                            .ends(0)
                            .text())
                    .contains("\"last_reload_successful\":true");
            if (taken != null) {
                taken.close();
                daemon.awaitReady();
            }
        } finally {
            if (taken != null) {
                taken.close();
            }
        }
    }

    /** A killed process cannot delete files, so it must not create any. */
    @Test
    void shouldReloadAfterTheStartWhenTheSignalCameDuringIt() {
        try (TestDaemon daemon = TestDaemon.onLoopback("early-reload").start()) {
            await().atMost(LIMIT)
                    .until(() -> daemon.logLines().stream().anyMatch(line -> line.contains("Main starting version=")));
            ShellCommand.run("kill", "-HUP", String.valueOf(daemon.pid()));
            daemon.awaitReady();
            await().atMost(LIMIT).until(() -> daemon.metric("nexusd_config_reloads_total", "success") == 1);
        }
    }

    @Test
    @ReleaseRun
    void shouldCreateNoTemporaryFiles(@TempDir Path directory) throws IOException {
        String option = "-Djava.io.tmpdir=" + directory;
        try (TestDaemon daemon =
                TestDaemon.onLoopback("no-files").quickWith(option).start().awaitReady()) {
            assertThat(files(directory)).isEmpty();
            try (TestDaemon bench = TestDaemon.builder("no-files-bench")
                    .quickWith(option)
                    .arguments(
                            "bench",
                            "--target",
                            "127.0.0.1:" + daemon.appPort(),
                            "--duration",
                            "0.5",
                            "--warm-up",
                            "0",
                            "--timeout",
                            "60000")
                    .start()) {
                assertThat(bench.exitCode(LIMIT)).isZero();
            }
            daemon.kill();
        }
        try (TestDaemon demo = TestDaemon.builder("no-files-demo")
                .quickWith(option)
                .arguments("demo")
                .start()) {
            assertThat(demo.exitCode(Duration.ofMinutes(3))).isZero();
        }
        assertThat(files(directory)).isEmpty();
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    @Test
    void shouldNotStartIfAConfiguredAdminPortIsInUse() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestDaemon daemon = TestDaemon.onLoopback("admin-port-taken")
                        .environment("NEXUSD_ADMIN_PORT", String.valueOf(taken.getLocalPort()))
                        .start()) {
            assertThat(daemon.exitCode(LIMIT)).isEqualTo(1);
            assertThat(String.join("\n", daemon.logLines())).contains("admin.port", "free the port or configure");
        }
    }

    @Test
    void shouldRunTheDemo() {
        try (TestDaemon demo = TestDaemon.builder("demo").arguments("demo").start()) {
            assertThat(demo.exitCode(Duration.ofMinutes(3))).isZero();
            assertThat(String.join("\n", demo.outputLines()))
                    .contains("every node knows the other two")
                    .contains("published 1000, received 1000, lost 0")
                    .containsSubsequence(
                            "killed node 4",
                            "99 jobs are done",
                            "no template for this customer",
                            "100 jobs confirmed, 100 done, 0 lost")
                    .containsSubsequence(
                            "a subscriber at node 3", "node 3 has stopped", "the subscriber is now at node 2")
                    .containsPattern("confirmed (\\d{3,}), received \\1, lost 0, repeated 0, out of order 0")
                    .contains("stopped 3 daemons");
        }
    }

    @Test
    @ReleaseRun
    void shouldKeepTheDemoRunningUntilItIsStopped() throws Exception {
        try (TestDaemon demo =
                TestDaemon.builder("demo-stay").arguments("demo", "--stay").start()) {
            await().atMost(LIMIT)
                    .until(() -> String.join("\n", demo.outputLines()).contains("Ctrl-C"));
            String console = demo.outputLines().stream()
                    .filter(line -> line.startsWith("Console:"))
                    .map(line -> line.substring(line.indexOf("http")))
                    .findFirst()
                    .orElseThrow();
            await().atMost(LIMIT).until(() -> read(console + "api/v1/mesh").contains("\"whole\":true"));
            // The subscriber that is too slow, which the console shows first.
            await().atMost(LIMIT)
                    .until(() -> read(console + "api/v1/clients").contains("\"filters\":[\"demo/sensors/#\"]"));
            demo.terminate();
            assertThat(demo.exitCode(LIMIT)).isZero();
            assertThat(demo.outputLines()).contains("stopped 3 daemons");
        }
    }

    private static String read(String address) throws IOException {
        try (InputStream in = URI.create(address).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void shouldRunTheSecureDemo() {
        try (TestDaemon demo =
                TestDaemon.builder("demo-secure").arguments("demo", "--secure").start()) {
            assertThat(demo.exitCode(LIMIT)).isZero();
            assertThat(String.join("\n", demo.outputLines()))
                    .contains("published 1000, received 1000, lost 0")
                    .contains("PERMISSION_DENIED")
                    .contains("all links use the new certificates")
                    .containsSubsequence(
                            "a subscriber at node 3", "node 3 has stopped", "the subscriber is now at node 2")
                    .containsPattern("confirmed (\\d{3,}), received \\1, lost 0, repeated 0, out of order 0")
                    .contains("stopped 3 daemons");
        }
    }

    @Test
    @ReleaseRun
    void shouldReleaseMemoryWhenIdle() throws IOException {
        List<TestDaemon> daemons = new ArrayList<>();
        try {
            int first = FreePort.tcp();
            for (int i = 0; i < 3; i++) {
                // Started by `java -jar`, without JVM options.
                TestDaemon.Builder builder = TestDaemon.onLoopback("idle-" + i).javaOptions();
                if (i == 0) {
                    builder.environment("NEXUSD_MESH_PORT", String.valueOf(first));
                } else {
                    builder.environment("NEXUSD_PEERS_STATIC", "127.0.0.1:" + first);
                }
                daemons.add(builder.start());
            }
            daemons.forEach(TestDaemon::awaitReady);
            for (TestDaemon daemon : daemons) {
                await().atMost(LIMIT).until(() -> daemon.client().peers().size() == 2);
            }
            // The memory used by the start is released after some idle seconds.
            await().atMost(Duration.ofSeconds(180))
                    .untilAsserted(() -> assertThat(daemons)
                            .allSatisfy(daemon -> assertThat(residentKb(daemon)).isLessThan(DEFAULT_RUN_RESIDENT_KB)));
        } finally {
            daemons.forEach(TestDaemon::close);
        }
    }

    private static long residentKb(TestDaemon daemon) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + daemon.pid() + "/status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }
}
