package io.nexusd.bridge.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.api.KeyValueConfiguration;
import io.nexusd.bridge.config.BridgeConfigLoader;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.mapping.BridgeHeaders;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.testkit.NatsServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A route and another program write to a bucket that keeps one record for each key. */
class NatsBucketIT {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final long HOUR_MS = 3_600_000;

    @TempDir
    Path directory;

    private NatsServer nats;
    private Connection connection;
    private KeyValue bucket;
    private NatsEngine engine;
    private RouteSettings route;
    private Sink sink;

    @BeforeEach
    void start() throws Exception {
        nats = new NatsServer(directory.resolve("nats"));
        connection = nats.connect();
        connection
                .keyValueManagement()
                .create(KeyValueConfiguration.builder().name("state").build());
        bucket = connection.keyValue("state");
        Path file = Files.writeString(directory.resolve("bridge.yaml"), """
                engines.nats.servers: %s
                routes.state: {direction: retained, topics: [{from: "#", to: state}]}
                """.formatted(nats.address()));
        BridgeSettings settings = BridgeConfigLoader.load(file.toString(), Map.of(), directory)
                .config()
                .orElseThrow()
                .settings();
        engine = new NatsEngine(settings.engines().get("nats"));
        route = settings.routes().get("state");
        sink = engine.openSink(route);
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (nats != null) {
            sink.close();
            connection.close();
            nats.close();
        }
    }

    @Test
    void shouldKeepANewerRecordThatTheRouteHasNotRead() throws Exception {
        bucket.put("door", "newer");
        CompletableFuture<?> late = write("door", "older", System.currentTimeMillis() - HOUR_MS);
        // The server has then decided about the first write too.
        assertThat(write("window", "open", 1)).succeedsWithin(PATIENCE);

        assertThat(readUntil(late)).contains("newer");
        assertThat(bucket.get("door").getValueAsString()).isEqualTo("newer");
    }

    @Test
    void shouldReplaceAnOlderRecordWithEachValueInOrder() throws Exception {
        long first = bucket.put("door", "older");
        long laterMs = System.currentTimeMillis() + HOUR_MS;
        CompletableFuture<?>[] writes = IntStream.rangeClosed(1, 100)
                .mapToObj(number -> write("door", String.valueOf(number), laterMs))
                .toArray(CompletableFuture<?>[]::new);

        readUntil(CompletableFuture.allOf(writes));

        assertThat(bucket.get("door").getValueAsString()).isEqualTo("100");
        assertThat(bucket.get("door").getRevision()).isEqualTo(first + 100);
    }

    @Test
    void shouldWriteAKeyThatWasPurged() throws Exception {
        assertThat(write("door", "open", 1)).succeedsWithin(PATIENCE);
        connection.jetStreamManagement().purgeStream("KV_state");

        assertThat(write("door", "closed", 2)).succeedsWithin(PATIENCE);

        assertThat(bucket.get("door").getValueAsString()).isEqualTo("closed");
    }

    private CompletableFuture<?> write(String key, String value, long timeMs) {
        Map<String, String> headers = Map.of(BridgeHeaders.TIME, String.valueOf(timeMs));
        byte[] payload = value.getBytes(StandardCharsets.UTF_8);
        return sink.write(new OutboundRecord("$KV.state." + key, key, payload, headers, value, timeMs))
                .toCompletableFuture();
    }

    /** Reads the bucket until it is loaded and the writes have succeeded, and returns the values that were read. */
    private List<String> readUntil(CompletableFuture<?> writes) throws Exception {
        List<String> values = new ArrayList<>();
        try (Table table = engine.openTable(route)) {
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                for (InboundRecord record : table.poll()) {
                    values.add(new String(record.payload(), StandardCharsets.UTF_8));
                }
                return table.isLoaded() && writes.isDone();
            });
        }
        assertThat(writes).isCompleted();
        return values;
    }
}
