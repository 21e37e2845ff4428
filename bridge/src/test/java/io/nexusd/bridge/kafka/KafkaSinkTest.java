package io.nexusd.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.RefusedException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaSinkTest {
    private final MockProducer<byte[], byte[]> producer =
            new MockProducer<>(false, null, new ByteArraySerializer(), new ByteArraySerializer());
    private final KafkaSink sink = new KafkaSink(producer, false);

    private CompletionStage<?> write(String topic) {
        return sink.write(new OutboundRecord(topic, "key", new byte[1], Map.of("nexusd-id", "1"), "1", 5));
    }

    @Test
    void shouldEndWithTheFirstFailure() {
        CompletionStage<?> first = write("a");
        CompletionStage<?> second = write("a");
        producer.errorNext(new TimeoutException("too late"));
        producer.errorNext(new KafkaException("the producer is closed"));
        assertThat(first.toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(EngineException.class)
                .withMessageContaining("too late");
        assertThat(second.toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withMessageContaining("too late");
        assertThat(producer.closed()).isTrue();
        assertThat(write("a").toCompletableFuture()).isCompletedExceptionally();
        assertThat(producer.history()).hasSize(2);
    }

    @Test
    void shouldContinueAfterARecordThatIsRefused() {
        CompletionStage<?> first = write("a");
        CompletionStage<?> second = write("a");
        producer.errorNext(new RecordTooLargeException("too large"));
        producer.completeNext();
        assertThat(first.toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(RefusedException.class);
        assertThat(second.toCompletableFuture()).isCompleted();
        assertThat(producer.history().get(0).timestamp()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"two words", "..", "", "ä"})
    void shouldRefuseInvalidNames(String topic) {
        assertThat(write(topic).toCompletableFuture())
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(RefusedException.class);
        assertThat(producer.history()).isEmpty();
    }
}
