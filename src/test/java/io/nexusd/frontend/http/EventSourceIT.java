package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Needs;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An EventSource, as browsers have it, keeps its place in the stream over a broken connection and a restarted daemon. */
@ExtendWith(ShowLogs.class)
@LongRun
class EventSourceIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Path WORK = Path.of("target", "event-source").toAbsolutePath();

    private final Path output = WORK.resolve("events.txt");

    @BeforeAll
    static void install() throws Exception {
        Needs.NODE.require();
        Files.createDirectories(WORK);
        Files.copy(
                Path.of("src", "test", "resources", "event-source", "read.js"),
                WORK.resolve("read.js"),
                StandardCopyOption.REPLACE_EXISTING);
        Process npm = new ProcessBuilder(
                        "npm",
                        "install",
                        "--prefix",
                        WORK.toString(),
                        "--prefer-offline",
                        "--no-audit",
                        "--no-fund",
                        "--ignore-scripts",
                        "eventsource@2.0.2",
                        "eventsource3@npm:eventsource@3.0.7",
                        "event-source-polyfill@1.0.31",
                        "@microsoft/fetch-event-source@2.0.1",
                        "launchdarkly-eventsource@2.2.0")
                .redirectErrorStream(true)
                .redirectOutput(WORK.resolve("install.txt").toFile())
                .start();
        assertThat(npm.waitFor()).as("npm install, see %s", WORK).isZero();
    }

    private List<JsonObject> events(String type) throws IOException {
        return Files.readAllLines(output).stream()
                .map(JsonObject::new)
                .filter(event -> event.getString("type").equals(type))
                .map(event -> event.getJsonObject("data"))
                .toList();
    }

    private List<String> awaitPayloads(int count) throws IOException {
        await(count + " messages").atMost(LIMIT).until(() -> events("message").size() >= count);
        return events("message").stream()
                .map(message -> message.getString("payload"))
                .toList();
    }

    @Test
    void shouldResumeByItself() throws Exception {
        TestDaemon.Builder builder =
                TestDaemon.onLoopback("event-source").environment("NEXUSD_HISTORY_LINGER_MS", "600000");
        TestDaemon daemon = builder.start().awaitReady();
        Process reader = null;
        try (TcpProxy proxy = new TcpProxy(daemon.appPort())) {
            reader = new ProcessBuilder(
                            "node",
                            WORK.resolve("read.js").toString(),
                            "http://127.0.0.1:" + proxy.port() + "/v1/subscribe?filter=a/%23")
                    .redirectOutput(output.toFile())
                    .redirectError(WORK.resolve("errors.txt").toFile())
                    .start();
            await().atMost(LIMIT).until(() -> events("subscription_info").size() == 1);
            daemon.client().publish("a/1", "1");
            awaitPayloads(1);
            proxy.cut();
            daemon.client().publish("a/1", "2");
            assertThat(awaitPayloads(2)).containsExactly("1", "2");
            assertThat(events("subscription_info").get(1).getBoolean("gap_detected"))
                    .isFalse();
            daemon.close();
            daemon = builder.start().awaitReady();
            await().atMost(LIMIT).until(() -> events("subscription_info").size() >= 3);
            daemon.client().publish("a/1", "3");
            assertThat(awaitPayloads(3)).containsExactly("1", "2", "3");
            assertThat(events("subscription_info").get(2).getInteger("missed_message_count"))
                    .isEqualTo(-1);
        } finally {
            daemon.close();
            if (reader != null) {
                reader.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "eventsource3",
                "event-source-polyfill",
                "@microsoft/fetch-event-source",
                "launchdarkly-eventsource"
            })
    @ReleaseRun
    void shouldResumeWithOtherLibraries(String library) throws Exception {
        try (TestDaemon daemon = TestDaemon.onLoopback("libraries")
                        .environment("NEXUSD_HISTORY_LINGER_MS", "600000")
                        .start()
                        .awaitReady();
                TcpProxy proxy = new TcpProxy(daemon.appPort())) {
            Process reader = new ProcessBuilder(
                            "node",
                            WORK.resolve("read.js").toString(),
                            "http://127.0.0.1:" + proxy.port() + "/v1/subscribe?filter=a",
                            library)
                    .redirectOutput(output.toFile())
                    .redirectError(WORK.resolve("errors.txt").toFile())
                    .start();
            try {
                await().atMost(LIMIT).until(() -> events("subscription_info").size() == 1);
                daemon.client().publish("a", "1");
                awaitPayloads(1);
                proxy.cut();
                daemon.client().publish("a", "2");
                assertThat(awaitPayloads(2)).containsExactly("1", "2");
            } finally {
                reader.destroyForcibly().waitFor();
            }
        }
    }
}
