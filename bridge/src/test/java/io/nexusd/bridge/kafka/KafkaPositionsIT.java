package io.nexusd.bridge.kafka;

import io.nexusd.bridge.SourcePositions;
import io.nexusd.testkit.KafkaBroker;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@LongRun
class KafkaPositionsIT extends SourcePositions {
    private static KafkaBroker kafka;

    private String options = "";

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        kafka = new KafkaBroker(
                directory.resolve("kafka"),
                new TestCertificates(Files.createDirectories(directory.resolve("certificates"))).node("kafka"));
    }

    @AfterAll
    static void stop() {
        if (kafka != null) {
            kafka.close();
        }
    }

    @BeforeEach
    void addTopic() {
        kafka.addTopic(route, 1, Map.of());
    }

    @Override
    protected String engine() {
        return "{type: kafka, servers: '" + kafka.address() + "'" + options + "}";
    }

    @Override
    protected void write(String... texts) throws Exception {
        try (KafkaProducer<String, String> producer = kafka.producer()) {
            for (String text : texts) {
                producer.send(new ProducerRecord<>(route, text)).get();
            }
        }
    }

    @Test
    void shouldReadATopicThatWasCreatedAgainDuringTheUpgrade() throws Exception {
        write("a");
        assertReads(shared, "earliest", "a");
        try (Admin admin = kafka.admin()) {
            admin.deleteTopics(List.of(route)).all().get();
        }
        addTopic();
        write("b", "c");

        assertReads(mesh("east"), "latest", "b", "c");
    }

    @Test
    void shouldKeepThePositionOfAGroupThatTheOptionsName() throws Exception {
        open(mesh("west"), "latest").close();
        write("a");
        options = ", options: {group.id: fixed}";
        assertReads(mesh("east"), "earliest", "a");
        write("b");

        assertReads(mesh("east"), "latest", "b");
    }
}
