package io.nexusd.bridge.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.api.ConsumerInfo;
import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.testkit.NatsServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The position at which a source continues when its predecessor has confirmed nothing. */
class NatsSourceIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String STREAM = "JOBS";

    @TempDir
    Path directory;

    private NatsServer nats;

    @BeforeEach
    void start() throws Exception {
        nats = new NatsServer(directory.resolve("nats"));
        nats.addStream(STREAM, "jobs.>");
        write();
        write();
    }

    @AfterEach
    void stop() {
        if (nats != null) {
            nats.close();
        }
    }

    @Test
    void shouldNotRepeatConfirmedRecordsAfterSeveralInterruptions() throws Exception {
        try (Source source = open("earliest")) {
            InboundRecord first = next(source);
            next(source);
            source.confirm(first);
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> consumers().get(0).getAckFloor().getStreamSequence() == 1);
        }

        for (int interruption = 0; interruption < 2; interruption++) {
            try (Source source = open("earliest")) {
                assertThat(next(source).offset()).isEqualTo(2);
            }
        }
    }

    @Test
    void shouldNotReadRecordsFromBeforeItsFirstStart() throws Exception {
        try (Source source = open("latest")) {
            write();
            assertThat(next(source).offset()).isEqualTo(3);
        }

        try (Source source = open("latest")) {
            assertThat(next(source).offset()).isEqualTo(3);
        }
    }

    private Source open(String start) throws IOException, EngineException {
        Path file = Files.writeString(directory.resolve("bridge.yaml"), """
                engines.nats.servers: %s
                routes.in: {direction: source, start: %s, topics: [{from: "jobs.>", to: jobs}]}
                """.formatted(nats.address(), start));
        BridgeSettings settings = BridgeConfigLoader.load(file.toString(), Map.of(), directory)
                .config()
                .orElseThrow()
                .settings();
        return new NatsEngine(settings.engines().get("nats"))
                .openSource(settings.routes().get("in"), SourceGroups.ofMesh("in", List.of("shop")));
    }

    private static InboundRecord next(Source source) throws EngineException {
        return source.poll(1, PATIENCE).get(0);
    }

    private void write() throws Exception {
        try (Connection connection = nats.connect()) {
            connection.jetStream().publish("jobs.new", new byte[1]);
        }
    }

    private List<ConsumerInfo> consumers() throws Exception {
        try (Connection connection = nats.connect()) {
            return connection.jetStreamManagement().getConsumers(STREAM);
        }
    }
}
