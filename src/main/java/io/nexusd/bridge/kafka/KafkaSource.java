package io.nexusd.bridge.kafka;

import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.mapping.BridgeHeaders;
import io.nexusd.model.bridge.BridgeSettings.RouteSettings;
import io.nexusd.model.bridge.BridgeSettings.Start;
import io.nexusd.model.bridge.TopicRule;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** Reads the partitions that the group of a route gives to this consumer. */
final class KafkaSource implements Source {
    private static final long COMMIT_NS = TimeUnit.SECONDS.toNanos(1);
    /** Without records for this time, the source asks whether the brokers are still there. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);

    private final Consumer<byte[], byte[]> consumer;
    private final RouteSettings route;
    private final Function<Throwable, EngineException> unavailable;
    private final KafkaOffsets offsets;
    /** Records that the consumer has returned beyond the limit of the caller. */
    private final Deque<ConsumerRecord<byte[], byte[]>> waiting = new ArrayDeque<>();

    /** The records that were confirmed since the last commit that was awaited. A crash repeats them, so they count towards the window. */
    private int uncommitted;

    private long committedNs = System.nanoTime();
    private long answeredNs = System.nanoTime();

    /**
     * Creates the source. It owns the consumer.
     *
     * @param unavailable describes a failure of the consumer
     */
    KafkaSource(
            Consumer<byte[], byte[]> consumer, RouteSettings route, Function<Throwable, EngineException> unavailable) {
        this.consumer = consumer;
        this.route = route;
        this.unavailable = unavailable;
        offsets = new KafkaOffsets(consumer);
    }

    /** Joins the group. Fails if there is no topic for the route. */
    void subscribe() throws EngineException {
        Pattern topics = topics(route);
        Map<String, List<PartitionInfo>> matching;
        Map<TopicPartition, Long> starts;
        try {
            matching = new HashMap<>(consumer.listTopics(KafkaClients.ANSWER_WITHIN));
            matching.keySet().removeIf(topics.asMatchPredicate().negate());
            // Now, because the route is ready some seconds before the group assigns its partitions.
            starts = route.start() == Start.LATEST ? endsOfNew(matching.values()) : Map.of();
        } catch (KafkaException e) {
            throw unavailable.apply(e);
        }
        if (matching.isEmpty()) {
            throw new EngineException("no topic of Kafka matches "
                    + route.topics().stream().map(TopicRule::from).toList() + "; create one");
        }
        consumer.subscribe(topics, new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                if (route.start() == Start.LATEST) {
                    beginAt(starts, partitions);
                }
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                offsets.commitNow();
                onPartitionsLost(partitions);
            }

            @Override
            public void onPartitionsLost(Collection<TopicPartition> partitions) {
                offsets.forget(partitions);
                waiting.removeIf(record -> partitions.contains(partition(record)));
            }
        });
    }

    /** The topics that the rules name, without the dead letters of the route. */
    static Pattern topics(RouteSettings route) {
        String names = route.topics().stream()
                .map(rule -> Stream.of(rule.from().toString().split("\\."))
                        .map(level -> switch (level) {
                            case "*" -> "[^.]+";
                            case ">" -> ".+";
                            default -> Pattern.quote(level);
                        })
                        .collect(Collectors.joining("\\.")))
                .collect(Collectors.joining("|"));
        return Pattern.compile("(?!" + Pattern.quote(route.deadLetter()) + "$)(?:" + names + ")");
    }

    /** The ends of the partitions that are new to the group. */
    private Map<TopicPartition, Long> endsOfNew(Collection<List<PartitionInfo>> topics) {
        List<TopicPartition> partitions = topics.stream()
                .flatMap(List::stream)
                .map(info -> new TopicPartition(info.topic(), info.partition()))
                .toList();
        return consumer.endOffsets(withoutPosition(partitions), KafkaClients.ANSWER_WITHIN);
    }

    private List<TopicPartition> withoutPosition(Collection<TopicPartition> partitions) {
        Map<TopicPartition, OffsetAndMetadata> known = consumer.committed(new HashSet<>(partitions));
        return partitions.stream()
                .filter(partition -> known.get(partition) == null)
                .toList();
    }

    /** Commits the start of partitions that are still new to the group, so that a successor does not begin at a later one. */
    private void beginAt(Map<TopicPartition, Long> starts, Collection<TopicPartition> assigned) {
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        for (TopicPartition partition : withoutPosition(assigned)) {
            // A partition that was created after the start of the route has only later records.
            long start = starts.getOrDefault(partition, 0L);
            consumer.seek(partition, start);
            positions.put(partition, new OffsetAndMetadata(start));
        }
        consumer.commitSync(positions);
    }

    @Override
    public List<InboundRecord> poll(int limit, Duration wait) throws EngineException {
        if (limit > 0 && uncommitted > limit / 2) {
            offsets.commitNow();
            uncommitted = 0;
        }
        int room = Math.max(0, limit - uncommitted);
        try {
            read(room, wait);
        } catch (KafkaException e) {
            throw unavailable.apply(e);
        }
        List<InboundRecord> records = new ArrayList<>();
        while (records.size() < room && !waiting.isEmpty()) {
            records.add(inbound(waiting.remove()));
        }
        return records;
    }

    private void read(int limit, Duration wait) {
        long now = System.nanoTime();
        if (now - committedNs > COMMIT_NS) {
            committedNs = now;
            offsets.commit();
        }
        // The consumer stays in its group only if it is polled, also while no records are wanted.
        boolean hasEnough = waiting.size() >= limit;
        if (hasEnough) {
            consumer.pause(consumer.assignment());
        } else {
            consumer.resume(consumer.paused());
        }
        ConsumerRecords<byte[], byte[]> records = consumer.poll(hasEnough || !waiting.isEmpty() ? Duration.ZERO : wait);
        for (ConsumerRecord<byte[], byte[]> record : records) {
            offsets.received(partition(record), record.offset());
            waiting.add(record);
        }
        if (!records.isEmpty()) {
            answeredNs = now;
        } else if (now - answeredNs > SILENCE_NS) {
            requireAnswer();
            answeredNs = System.nanoTime();
        }
    }

    /** A consumer does not report that it has lost its brokers. */
    private void requireAnswer() {
        Set<TopicPartition> assigned = consumer.assignment();
        if (assigned.isEmpty()) {
            consumer.listTopics(KafkaClients.ANSWER_WITHIN);
        } else {
            consumer.committed(Set.of(assigned.iterator().next()), KafkaClients.ANSWER_WITHIN);
        }
    }

    private static TopicPartition partition(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    static InboundRecord inbound(ConsumerRecord<byte[], byte[]> record) {
        Map<String, String> headers = new LinkedHashMap<>();
        record.headers().forEach(header -> headers.put(header.key(), text(header.value())));
        InboundRecord inbound = new InboundRecord(
                record.topic(),
                String.valueOf(record.partition()),
                record.offset(),
                text(record.key()),
                record.value() == null ? new byte[0] : record.value(),
                headers,
                record.timestamp());
        headers.putIfAbsent(BridgeHeaders.ID, inbound.position());
        return inbound;
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
    }

    @Override
    public void confirm(InboundRecord record) {
        uncommitted++;
        offsets.processed(new TopicPartition(record.name(), Integer.parseInt(record.partition())), record.offset());
    }

    @Override
    public void close() {
        try {
            offsets.commitNow();
        } finally {
            consumer.close(CloseOptions.timeout(KafkaClients.ANSWER_WITHIN));
        }
    }
}
