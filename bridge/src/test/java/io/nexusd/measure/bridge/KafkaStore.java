package io.nexusd.measure.bridge;

import io.nexusd.testkit.KafkaBroker;
import io.nexusd.testkit.TestCertificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A Kafka broker with two topics. */
final class KafkaStore implements StoringEngine {
    private static final int PARTITIONS = 4;
    private static final byte[][] KEYS = IntStream.range(0, Throughput.KEYS)
            .mapToObj(key -> ("out/" + key).getBytes(StandardCharsets.UTF_8))
            .toArray(byte[][]::new);

    private final KafkaBroker broker;
    private final KafkaProducer<String, String> producer;
    private final List<Future<?>> unconfirmed = new ArrayList<>();

    KafkaStore(Path directory) throws IOException {
        TestCertificates certificates = new TestCertificates(Files.createDirectories(directory.resolve("certificates")))
                .node("kafka")
                .app("bridge");
        broker = new KafkaBroker(directory.resolve("kafka"), certificates);
        broker.addTopic("out", PARTITIONS, Map.of());
        broker.addTopic("in", PARTITIONS, Map.of());
        broker.addTopic("direct", PARTITIONS, Map.of());
        producer = broker.producer();
    }

    @Override
    public boolean hasPartitions() {
        return true;
    }

    @Override
    public String settings() {
        return """
                engines:
                  kafka:
                    type: kafka
                    servers: %s
                    options: {session.timeout.ms: 6000}
                """.formatted(broker.address());
    }

    @Override
    public String sinkRule() {
        return "{from: out/+, to: out}";
    }

    @Override
    public String sourceRule() {
        return "{from: in, to: \"in/{key}\"}";
    }

    @Override
    public void write(int key, String value) {
        unconfirmed.add(producer.send(new ProducerRecord<>("in", String.valueOf(key), value)));
    }

    @Override
    public void flush() throws Exception {
        for (Future<?> record : unconfirmed) {
            record.get();
        }
        unconfirmed.clear();
    }

    @Override
    public List<Stored> stored() {
        return broker.records("out").stream()
                .map(record -> new Stored(record.key(), record.value(), KafkaBroker.header(record, "nexusd-id")))
                .toList();
    }

    @Override
    public DirectWriter connect(boolean withHeaders) {
        KafkaProducer<byte[], byte[]> direct = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.address()), new ByteArraySerializer(), new ByteArraySerializer());
        return new DirectWriter() {
            @Override
            public void write(int number, byte[] payload, Runnable onStored) {
                ProducerRecord<byte[], byte[]> record =
                        new ProducerRecord<>("direct", KEYS[number % KEYS.length], payload);
                if (withHeaders) {
                    Throughput.headers(number)
                            .forEach((name, value) ->
                                    record.headers().add(name, value.getBytes(StandardCharsets.UTF_8)));
                }
                var unused = direct.send(record, (at, e) -> {
                    if (e == null) {
                        onStored.run();
                    }
                });
            }

            @Override
            public void close() {
                direct.close();
            }
        };
    }

    @Override
    public long pid() {
        return broker.pid();
    }

    @Override
    public void kill() {
        broker.kill();
    }

    @Override
    public void start() {
        broker.start();
    }

    @Override
    public void close() {
        broker.close();
        producer.close(Duration.ZERO);
    }
}
