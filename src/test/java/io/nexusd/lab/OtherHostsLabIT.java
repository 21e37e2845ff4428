package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.nexusd.client.ForeignClient;
import io.nexusd.security.TokenFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What applies to applications on other hosts and not to those on the host of the daemon. */
@ExtendWith(ShowLogs.class)
@LongRun
class OtherHostsLabIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int MOST_PER_ADDRESS = 5;
    private static final String TOKEN = "nxd_secret";

    @TempDir
    Path dir;

    @Test
    void shouldAcceptTokensWithoutTlsFromOtherHostsOnlyWhereTheSettingSaysSo() throws Exception {
        Files.writeString(dir.resolve("tokens"), "gw-1: [" + TokenFile.hash(TOKEN) + "]\n");
        Path config = Files.writeString(
                dir.resolve("nexusd.yaml"), "auth:\n  tokens: " + dir.resolve("tokens") + "\n  required: true\n");
        try (Lab lab = Lab.withHosts(1)) {
            TestDaemon daemon = lab.host(0).start("--config", config.toString());
            daemon.awaitReady();
            ForeignClient client = daemon.client().withToken(TOKEN);
            Status refused =
                    assertThrows(StatusRuntimeException.class, client::topics).getStatus();
            assertThat(refused.getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
            assertThat(refused.getDescription()).contains("auth.tokens-in-clear");
            assertThat(lab.host(0)
                            .run(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "-jar",
                                    TestDaemon.jar().toString(),
                                    "cli",
                                    "--timeout",
                                    "60000",
                                    "--token",
                                    TOKEN,
                                    "PUB",
                                    "a",
                                    "b"))
                    .contains("receivers");

            Files.writeString(config, Files.readString(config) + "  tokens-in-clear: always\n");
            await().atMost(LIMIT).ignoreExceptions().until(() -> client.topics().isEmpty());
        }
    }

    @Test
    void shouldLimitTheConnectionsOfEachOtherAddress() throws Exception {
        try (Lab lab = Lab.withHosts(2)) {
            TestDaemon daemon = lab.host(0)
                    .start(new Host.Options(
                            List.of(),
                            Map.of("NEXUSD_APP_MAX_CONNECTIONS_PER_ADDRESS", String.valueOf(MOST_PER_ADDRESS))));
            daemon.awaitReady();
            List<Socket> sockets = new ArrayList<>();
            try {
                for (int i = 0; i < MOST_PER_ADDRESS; i++) {
                    sockets.add(new Socket(lab.managementAddress(0), 5672));
                }
                try (Socket refused = new Socket(lab.managementAddress(0), 5672)) {
                    refused.setSoTimeout((int) LIMIT.toMillis());
                    assertThat(isClosed(refused)).isTrue();
                }
                await("log line")
                        .atMost(LIMIT)
                        .until(() -> daemon.logLines().stream()
                                .anyMatch(line -> line.contains(
                                        "more than 5 connections of this address (app.max-connections-per-address)")));
                // Other addresses have places of their own.
                assertThat(lab.host(1).reaches(lab.host(0).address(), 5672)).isTrue();
                assertThat(daemon.metric("nexusd_connections_closed_total", "reason=\"too_many\""))
                        .isEqualTo(1);
            } finally {
                for (Socket socket : sockets) {
                    socket.close();
                }
            }
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> daemon.client().topics().isEmpty());
        }
    }

    private static boolean isClosed(Socket socket) {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }
}
