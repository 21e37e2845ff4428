package io.nexusd.bridge.kafka;

import io.nexusd.bridge.mapping.ContiguousOffsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Commits the positions of a consumer, each up to the first record that is not processed. Used by the thread of the consumer. */
final class KafkaOffsets {
    private final Consumer<?, ?> consumer;
    private final BiFunction<TopicPartition, Long, OffsetAndMetadata> positionOf;
    private final Map<TopicPartition, ContiguousOffsets> partitions = new HashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();

    /**
     * Creates the offsets.
     *
     * @param positionOf adds the metadata to an offset of a partition
     */
    KafkaOffsets(Consumer<?, ?> consumer, BiFunction<TopicPartition, Long, OffsetAndMetadata> positionOf) {
        this.consumer = consumer;
        this.positionOf = positionOf;
    }

    /** Lets the consumer read a partition from an offset. */
    void begin(TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
        partitions.put(partition, new ContiguousOffsets(offset));
    }

    void received(TopicPartition partition, long offset) {
        partitions.get(partition).received(offset);
    }

    /** Passes offsets without records, such as the markers of transactions. Their removal is then no gap. */
    void skipTo(TopicPartition partition, long offset) {
        partitions.get(partition).skipTo(offset);
    }

    /** Notes a processed record. That of a partition which another consumer has got has no effect. */
    void processed(TopicPartition partition, long offset) {
        ContiguousOffsets offsets = partitions.get(partition);
        if (offsets != null) {
            offsets.processed(offset);
        }
    }

    /** Begins to commit what has changed. After a failure, the next call tries again. */
    void commit() {
        Map<TopicPartition, OffsetAndMetadata> positions = changed();
        if (!positions.isEmpty()) {
            consumer.commitAsync(positions, (done, failure) -> {
                if (failure == null) {
                    committed.putAll(done);
                }
            });
        }
    }

    /** Commits what has changed, and waits for it. Returns the failure, after which a successor would read the records again. */
    Optional<KafkaException> commitNow() {
        Map<TopicPartition, OffsetAndMetadata> positions = changed();
        if (positions.isEmpty()) {
            return Optional.empty();
        }
        try {
            consumer.commitSync(positions, KafkaClients.ANSWER_WITHIN);
            committed.putAll(positions);
            return Optional.empty();
        } catch (KafkaException e) {
            committed.keySet().removeAll(positions.keySet());
            return Optional.of(e);
        }
    }

    /** Forgets partitions that other consumers get. */
    void forget(Collection<TopicPartition> revoked) {
        partitions.keySet().removeAll(revoked);
        committed.keySet().removeAll(revoked);
    }

    private Map<TopicPartition, OffsetAndMetadata> changed() {
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        partitions.forEach((partition, offsets) -> {
            OffsetAndMetadata position = positionOf.apply(partition, offsets.position());
            if (!position.equals(committed.get(partition))) {
                positions.put(partition, position);
            }
        });
        return positions;
    }
}
