package io.nexusd.bridge.kafka;

import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.Gap;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.mapping.BridgeHeaders;
import io.nexusd.bridge.mapping.RecordHeaders;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.TopicRule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the partitions that the group of a route gives to this consumer. */
final class KafkaSource implements Source {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaSource.class);

    private static final long COMMIT_NS = TimeUnit.SECONDS.toNanos(1);
    /** Without records for this time, the source asks whether the brokers and topics are still there. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);

    /** Records are passed on only if their topic had the expected id within this time. */
    private static final long VERIFIED_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Consumer<byte[], byte[]> consumer;
    private final KafkaCatalog catalog;
    private final KafkaStarts starts;
    /** The ids that the topics had when their partitions were assigned. */
    private final Map<String, String> topicIds = new HashMap<>();

    private final List<Gap> gaps = new ArrayList<>();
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
     * Creates the source. It owns the consumer and the catalog.
     *
     * @param unavailable describes a failure of the consumer
     */
    KafkaSource(
            Consumer<byte[], byte[]> consumer,
            KafkaCatalog catalog,
            KafkaStarts starts,
            RouteSettings route,
            Function<Throwable, EngineException> unavailable) {
        this.consumer = consumer;
        this.route = route;
        this.unavailable = unavailable;
        this.catalog = catalog;
        this.starts = starts;
        offsets = new KafkaOffsets(
                consumer, (partition, offset) -> starts.position(offset, topicIds.get(partition.topic())));
    }

    /**
     * Joins the group of the consumer. Fails if there is no topic for the route.
     *
     * @param predecessors the positions of the groups that a new group continues
     */
    void subscribe(String group, List<Map<TopicPartition, OffsetAndMetadata>> predecessors) throws EngineException {
        Pattern topics = topics(route);
        Map<String, List<PartitionInfo>> matching;
        try {
            matching = new HashMap<>(consumer.listTopics(KafkaClients.ANSWER_WITHIN));
            matching.keySet().removeIf(topics.asMatchPredicate().negate());
            Set<TopicPartition> partitions = matching.values().stream()
                    .flatMap(List::stream)
                    .map(info -> new TopicPartition(info.topic(), info.partition()))
                    .collect(Collectors.toSet());
            // Now, because the route is ready some seconds before the group assigns its partitions.
            if (!predecessors.isEmpty()) {
                Map<String, String> ids = catalog.ids(matching.keySet());
                Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, KafkaClients.ANSWER_WITHIN);
                commitFirst(starts.inherited(ends, ids, predecessors), ids);
            } else if (starts.needsEnds()) {
                beginAtEnds(group, partitions);
            }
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
                if (!partitions.isEmpty()) {
                    begin(partitions);
                }
            }

            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                commitLast();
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

    /** Commits the ends of the partitions that are new to the group, so that a successor does not begin at later ones. */
    private void beginAtEnds(String group, Set<TopicPartition> partitions) {
        List<TopicPartition> fresh = starts.newToGroup(partitions, consumer.committed(partitions));
        if (fresh.isEmpty() || catalog.hasLostPositions(group)) {
            starts.beginAt(Map.of(), Map.of());
            return;
        }
        Map<String, String> ids = catalog.ids(topicsOf(partitions));
        commitFirst(consumer.endOffsets(fresh, KafkaClients.ANSWER_WITHIN), ids);
    }

    private void commitFirst(Map<TopicPartition, Long> firstOffsets, Map<String, String> ids) {
        try {
            consumer.commitSync(starts.beginAt(firstOffsets, ids), KafkaClients.ANSWER_WITHIN);
        } catch (KafkaException e) {
            // A group that has members accepts the positions with the assignment.
            if (!lacksMembership(e)) {
                throw e;
            }
        }
    }

    /** Returns whether a commit has failed because this consumer is not a member of the group as it is now. */
    private static boolean lacksMembership(KafkaException failure) {
        return failure instanceof CommitFailedException
                || failure instanceof RebalanceInProgressException
                || failure instanceof UnknownMemberIdException;
    }

    private void begin(Collection<TopicPartition> assigned) {
        catalog.ids(topicsOf(assigned)).forEach(topicIds::putIfAbsent);
        Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(new HashSet<>(assigned));
        List<TopicPartition> fresh = new ArrayList<>();
        for (TopicPartition partition : assigned) {
            starts.offset(partition, topicIds.get(partition.topic()), committed.get(partition))
                    .ifPresentOrElse(offset -> offsets.begin(partition, offset), () -> fresh.add(partition));
        }
        consumer.beginningOffsets(fresh, KafkaClients.ANSWER_WITHIN).forEach(offsets::begin);
        // Also without records: only a position shows later that some were removed.
        offsets.commitNow();
    }

    private static Set<String> topicsOf(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    @Override
    public List<InboundRecord> poll(int limit, Duration wait) throws EngineException {
        if (limit > 0 && uncommitted > limit / 2) {
            makeRoom();
        }
        int room = Math.max(0, limit - uncommitted);
        try {
            read(room, limit == 0 || (room > 0 && !waiting.isEmpty()) ? Duration.ZERO : wait);
        } catch (KafkaException e) {
            throw unavailable.apply(e);
        }
        List<InboundRecord> records = new ArrayList<>();
        while (records.size() < room && !waiting.isEmpty()) {
            ConsumerRecord<byte[], byte[]> record = waiting.remove();
            records.add(inbound(record, topicIds.get(record.topic())));
        }
        return records;
    }

    /** Commits to free the window. It stays as full as it is while the brokers are slow or the group changes. */
    private void makeRoom() throws EngineException {
        KafkaException failure = offsets.commitNow().orElse(null);
        if (failure == null) {
            uncommitted = 0;
        } else if (!(failure instanceof RetriableException || lacksMembership(failure))) {
            throw unavailable.apply(failure);
        }
    }

    private void read(int limit, Duration wait) throws EngineException {
        long now = System.nanoTime();
        if (now - committedNs > COMMIT_NS) {
            committedNs = now;
            offsets.commit();
        }
        // The consumer stays in its group only if it is polled, also while no records are wanted.
        if (waiting.size() >= limit) {
            consumer.pause(consumer.assignment());
        } else {
            consumer.resume(consumer.paused());
        }
        ConsumerRecords<byte[], byte[]> records;
        try {
            records = consumer.poll(wait);
        } catch (OffsetOutOfRangeException e) {
            verifyTopics();
            recover(e);
            return;
        }
        if (System.nanoTime() - answeredNs > (records.isEmpty() ? SILENCE_NS : VERIFIED_NS)) {
            verifyTopics();
        }
        for (ConsumerRecord<byte[], byte[]> record : records) {
            offsets.received(partition(record), record.offset());
            waiting.add(record);
        }
        records.nextOffsets().forEach((partition, next) -> offsets.skipTo(partition, next.offset()));
    }

    /** A consumer reports neither that it has lost its brokers, nor that it continues at its old offset in a new topic of the same name. */
    private void verifyTopics() throws EngineException {
        if (topicIds.isEmpty()) {
            consumer.listTopics(KafkaClients.ANSWER_WITHIN);
        } else {
            Map<String, String> current = catalog.ids(topicIds.keySet());
            List<String> deleted = topicIds.keySet().stream()
                    .filter(topic -> !topicIds.get(topic).equals(current.get(topic)))
                    .toList();
            if (!deleted.isEmpty()) {
                offsets.forget(consumer.assignment().stream()
                        .filter(partition -> deleted.contains(partition.topic()))
                        .toList());
                deleted.forEach(topic -> gaps.add(new Gap(0, "topic '" + topic + "' was deleted")));
                throw new EngineException("the topics " + deleted + " were deleted");
            }
        }
        answeredNs = System.nanoTime();
    }

    /** Continues in partitions that no longer have the offset of the consumer. */
    private void recover(OffsetOutOfRangeException failure) {
        Map<TopicPartition, OffsetAndMetadata> divergent =
                failure instanceof LogTruncationException truncation ? truncation.divergentOffsets() : Map.of();
        consumer.beginningOffsets(failure.partitions(), KafkaClients.ANSWER_WITHIN)
                .forEach((partition, first) -> {
                    long wanted = failure.offsetOutOfRangePartitions().get(partition);
                    if (wanted < first) {
                        gaps.add(new Gap(
                                first - wanted,
                                "partition " + partition + " has removed the unread offsets " + wanted + " to "
                                        + (first - 1)));
                        consumer.seek(partition, first);
                        offsets.skipTo(partition, first);
                    } else {
                        gaps.add(new Gap(
                                0, "partition " + partition + " has lost its last records before offset " + wanted));
                        offsets.begin(
                                partition,
                                divergent.containsKey(partition)
                                        ? divergent.get(partition).offset()
                                        : first);
                    }
                });
    }

    @Override
    public List<Gap> takeGaps() {
        List<Gap> found = List.copyOf(gaps);
        gaps.clear();
        return found;
    }

    private static TopicPartition partition(ConsumerRecord<?, ?> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    static InboundRecord inbound(ConsumerRecord<byte[], byte[]> record, String topicId) {
        RecordHeaders all = new RecordHeaders();
        record.headers()
                .forEach(header -> all.add(header.key(), header.value() == null ? new byte[0] : header.value()));
        Map<String, String> headers = all.toMap(RecordHeaders.Primary.LAST);
        InboundRecord inbound = new InboundRecord(
                record.topic(),
                String.valueOf(record.partition()),
                record.offset(),
                key(record.key()),
                record.value() == null ? new byte[0] : record.value(),
                headers,
                record.timestamp(),
                // A partition that has lost its end uses offsets again, under another leader.
                topicId + "/" + record.leaderEpoch().orElse(0) + "/" + record.timestamp());
        headers.putIfAbsent(BridgeHeaders.ID, inbound.position());
        return inbound;
    }

    private static String key(byte[] bytes) {
        return bytes == null
                ? ""
                : RecordHeaders.text(bytes).orElseGet(() -> HexFormat.of().formatHex(bytes));
    }

    @Override
    public void confirm(InboundRecord record) {
        uncommitted++;
        offsets.processed(new TopicPartition(record.name(), Integer.parseInt(record.partition())), record.offset());
    }

    /** Commits before partitions go to a successor, so that no later commit can make up for a failure. */
    private void commitLast() {
        offsets.commitNow()
                .ifPresent(failure -> LOG.warn(
                        "last commit failed, so records may be read again route={} problem=\"{}\"",
                        route.name(),
                        failure.getMessage()));
    }

    @Override
    public void close() {
        try {
            commitLast();
        } finally {
            catalog.close();
            consumer.close(CloseOptions.timeout(KafkaClients.ANSWER_WITHIN));
        }
    }
}
