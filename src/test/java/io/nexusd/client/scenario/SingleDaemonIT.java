package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The scenarios of all clients that need no mesh. */
@LongRun
@ExtendWith(ShowLogs.class)
class SingleDaemonIT {
    private static final int MIB = 1024 * 1024;

    @TempDir
    static Path directory;

    private static List<Application> applications = List.of();
    private static TestDaemon daemon;
    private static String address;

    @BeforeAll
    static void start() throws IOException {
        applications = Application.inEachLanguage();
        daemon = TestDaemon.onLoopback("single")
                .environment(
                        "NEXUSD_AUTH_TOKENS",
                        TokenFiles.permit(directory, "first").toString())
                .start()
                .awaitReady();
        address = "127.0.0.1:" + daemon.appPort();
    }

    @AfterAll
    static void stop() {
        applications.forEach(Application::close);
        if (daemon != null) {
            daemon.close();
        }
    }

    @Test
    void shouldLoseNothingWhenATokenIsReplaced() throws IOException {
        String where = address + " token=" + TokenFiles.replace(directory.resolve("token"), "first\n");
        try (Numbers numbers = new Numbers(applications, "rotation")) {
            numbers.listen(where);
            numbers.publish(where);
            TokenFiles.permit(directory, "first", "second");
            try (NexusdClient probe =
                    NexusdClient.builder(address).token("second").connect()) {
                Application.waitFor(
                        "the new token",
                        () -> probe.publishAsync(Message.of("probe", ""))
                                .handle((receipt, failure) -> failure == null)
                                .toCompletableFuture()
                                .get());
            }
            TokenFiles.replace(directory.resolve("token"), "second\n");
            // Seven seconds of publishing, in which each client reads the file.
            numbers.awaitMore(1400);
            TokenFiles.permit(directory, "second");
            numbers.awaitResumes();
            numbers.assertComplete();
        }
    }

    @Test
    void shouldKeepMemoryFlatWhileAHandlerStalls() {
        List<Role> stalled = applications.stream()
                .map(application -> application.start("work topic=flood at=" + address))
                .toList();
        try (NexusdClient publisher = NexusdClient.connect(address)) {
            publisher.publish("flood", "0 sleep 3600000");
            stalled.forEach(role -> role.awaitEvents("started", 1));
            List<Long> before =
                    applications.stream().map(Application::residentBytes).toList();
            Message filler = Message.of("flood", new byte[MIB / 16]);
            for (int i = 0; i < 400 * 16; i++) {
                publisher.publishAsync(filler);
            }
            publisher.publish(filler);
            for (int i = 0; i < applications.size(); i++) {
                long growthMib = (applications.get(i).residentBytes() - before.get(i)) / MIB;
                System.out.println(stalled.get(i) + " has grown by " + growthMib + " MiB");
                assertThat(growthMib).as("growth of %s in MiB", stalled.get(i)).isLessThan(80);
            }
        }
    }
}
