package io.nexusd.bridge.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.mapping.Routes;
import io.nexusd.bridge.model.BridgeSettings.EngineSettings;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.NatsServer;
import io.nexusd.testkit.Openssl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server that refuses the bridge, or that the bridge has to refuse, is reported with the true reason. */
@LongRun
class NatsCredentialsIT {
    @TempDir
    static Path directory;

    private static NatsServer nats;
    private static Openssl files;

    @BeforeAll
    static void start() throws Exception {
        files = new Openssl(directory)
                .authority("ca", "")
                .authority("other", "")
                .holder("server", "ca", Openssl.P521);
        Files.writeString(directory.resolve("password"), "x\r\n");
        Path settings = Files.writeString(
                directory.resolve("nats.conf"), """
                allow_non_tls: true
                tls {cert_file: "%s", key_file: "%s", timeout: 60}
                no_auth_user: all
                authorization {timeout: 60, users: [
                  {user: all, password: x}
                  {user: nowrite, password: x, permissions: {publish: {deny: "a.>"}}}
                  {user: noapi, password: x, permissions: {publish: {deny: "$JS.API.>"}}}
                  {user: nopull, password: x, permissions: {publish: {deny: "$JS.API.CONSUMER.MSG.>"}}}
                ]}
                """.formatted(files.file("server.crt"), files.file("server.key")));
        nats = new NatsServer(directory.resolve("nats"), "-c", settings.toString());
        nats.addStream("a", "a.>");
    }

    @AfterAll
    static void stop() {
        if (nats != null) {
            nats.close();
        }
    }

    private static NatsEngine engine(String host, String ca, String user) throws IOException {
        Path file = Files.writeString(
                directory.resolve("bridge.yaml"),
                "engines.nats: {servers: '%s', ca: '%s', user: %s, password-file: '%s'}"
                        .formatted(
                                nats.address().replace("127.0.0.1", host),
                                files.file(ca),
                                user,
                                files.file("password")));
        EngineSettings settings = BridgeConfigLoader.load(file.toString(), Map.of(), directory)
                .config()
                .orElseThrow()
                .settings()
                .engines()
                .get("nats");
        return new NatsEngine(settings);
    }

    private static void write(NatsEngine engine) throws Exception {
        try (Sink sink = engine.openSink(Routes.sink("a", "a.b", 1))) {
            sink.write(new OutboundRecord("a.b", "", "x".getBytes(StandardCharsets.UTF_8), Map.of(), "1", 0))
                    .toCompletableFuture()
                    .get(2, TimeUnit.MINUTES);
        }
    }

    @Test
    void shouldWriteOverTlsWithoutTheRightToReadLimits() throws Exception {
        write(engine("127.0.0.1", "ca.crt", "noapi"));

        assertThat(nats.size("a")).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, ca.crt, all, No name matching localhost",
        "127.0.0.1, other.crt, all, certification path",
        "127.0.0.1, ca.crt, nowrite, Permissions Violation for Publish"
    })
    void shouldSayWhyASinkCannotWrite(String host, String ca, String user, String reason) {
        assertThatThrownBy(() -> write(engine(host, ca, user))).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"noapi, $JS.API.STREAM.NAMES", "nopull, $JS.API.CONSUMER.MSG.NEXT"})
    void shouldSayWhyASourceCannotRead(String user, String subject) {
        assertThatThrownBy(() -> {
                    try (Source source = engine("127.0.0.1", "ca.crt", user)
                            .openSource(Routes.source("a.>", "a", 1), SourceGroups.named("group"))) {
                        await().pollInSameThread()
                                .until(() ->
                                        !source.poll(1, Duration.ofMillis(100)).isEmpty());
                    }
                })
                .isInstanceOf(EngineException.class)
                .hasMessageContainingAll("Permissions Violation", subject);
    }
}
