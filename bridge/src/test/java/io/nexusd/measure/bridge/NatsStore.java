package io.nexusd.measure.bridge;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.PublishOptions;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import io.nexusd.bridge.mapping.BridgeHeaders;
import io.nexusd.testkit.NatsServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A NATS server with two streams. */
final class NatsStore implements StoringEngine {
    /** As many records as the bridge has in flight. */
    private static final int WINDOW = 2000;

    private static final int BURST = 50;
    private static final long CONFIRM_WITHIN_S = 5;
    private static final long RETRY_MS = 100;

    private record Write(String subject, String value, String id) {}

    private final NatsServer server;
    private final Connection connection;
    private final List<Write> waiting = new ArrayList<>();
    private long written;

    NatsStore(Path directory) throws Exception {
        server = new NatsServer(directory.resolve("nats"));
        server.addStream("OUT", "out.>");
        server.addStream("IN", "in.>");
        server.addStream("DIRECT", "direct.>");
        connection = server.connect();
    }

    @Override
    public boolean hasPartitions() {
        return false;
    }

    @Override
    public String settings() {
        return "engines.nats.servers: " + server.address() + "\n";
    }

    @Override
    public String sinkRule() {
        return "{from: out/+, to: \"out.{1}\"}";
    }

    @Override
    public String sourceRule() {
        return "{from: in.*, to: \"in/{1}\"}";
    }

    @Override
    public void write(int key, String value) throws Exception {
        waiting.add(new Write("in." + key, value, "test-" + written++));
        if (waiting.size() == BURST) {
            flush();
        }
    }

    /** Repeats the burst until it is confirmed. The server recognizes what it already has. */
    @Override
    public void flush() throws Exception {
        while (!waiting.isEmpty()) {
            try {
                List<CompletableFuture<?>> confirmations = new ArrayList<>();
                for (Write write : waiting) {
                    confirmations.add(connection
                            .jetStream()
                            .publishAsync(
                                    write.subject(),
                                    write.value().getBytes(StandardCharsets.UTF_8),
                                    PublishOptions.builder()
                                            .messageId(write.id())
                                            .build()));
                }
                CompletableFuture.allOf(confirmations.toArray(CompletableFuture[]::new))
                        .get(CONFIRM_WITHIN_S, TimeUnit.SECONDS);
                waiting.clear();
            } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
                Thread.sleep(RETRY_MS);
            }
        }
    }

    @Override
    public List<Stored> stored() {
        return server.records(
                "OUT",
                record -> new Stored(
                        record.getHeaders().getFirst("nexusd-topic"),
                        new String(record.getData(), StandardCharsets.UTF_8),
                        record.getHeaders().getFirst("nexusd-id")));
    }

    @Override
    public DirectWriter connect(boolean withHeaders) throws IOException {
        JetStream stream = connection.jetStream();
        Semaphore window = new Semaphore(WINDOW);
        return new DirectWriter() {
            @Override
            public void write(int number, byte[] payload, Runnable onStored) throws InterruptedException {
                window.acquire();
                Headers headers = null;
                if (withHeaders) {
                    headers = new Headers();
                    Throughput.headers(number).forEach(headers::put);
                    headers.put(NatsJetStreamConstants.MSG_ID_HDR, headers.getFirst(BridgeHeaders.ID));
                }
                stream.publishAsync("direct." + number % Throughput.KEYS, headers, payload)
                        .whenComplete((stored, failure) -> {
                            if (failure == null) {
                                onStored.run();
                            }
                            window.release();
                        });
            }

            @Override
            public void close() throws InterruptedException {
                window.acquire(WINDOW);
            }
        };
    }

    @Override
    public long pid() {
        return server.pid();
    }

    @Override
    public void kill() {
        server.kill();
    }

    @Override
    public void start() {
        server.start();
    }

    @Override
    public void close() {
        server.close();
    }
}
