package io.nexusd.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.model.BridgeSettings.Direction;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.BridgeSettings.Start;
import io.nexusd.bridge.model.Naming;
import io.nexusd.bridge.model.RecordKey;
import io.nexusd.bridge.model.TopicRule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetCommitCallback;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

class KafkaSourceTest {
    private static final TopicPartition FIRST = new TopicPartition("a.x", 0);
    private static final TopicPartition SECOND = new TopicPartition("a.x", 1);

    /** Thrown by each commit; null for none. */
    private KafkaException commitFailure;

    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("earliest") {
        @Override
        public synchronized void commitAsync(
                Map<TopicPartition, OffsetAndMetadata> offsets, OffsetCommitCallback callback) {
            if (commitFailure == null) {
                super.commitAsync(offsets, callback);
            } else if (callback == null) {
                throw commitFailure;
            } else {
                callback.onComplete(offsets, commitFailure);
            }
        }
    };

    private static RouteSettings route(Start start, String deadLetter, String... patterns) {
        return new RouteSettings(
                "in",
                Direction.SOURCE,
                "kafka",
                Stream.of(patterns)
                        .map(pattern -> TopicRule.of(Naming.ENGINE, pattern, "{topic}"))
                        .toList(),
                RecordKey.BY_TOPIC,
                "group",
                deadLetter,
                1,
                start,
                100,
                1 << 20);
    }

    private KafkaSource subscribed(Start start) throws EngineException {
        consumer.updatePartitions("a.x", List.of(new PartitionInfo("a.x", FIRST.partition(), null, null, null)));
        consumer.updateBeginningOffsets(Map.of(FIRST, 0L, SECOND, 0L));
        consumer.updateEndOffsets(Map.of(FIRST, 7L, SECOND, 7L));
        RouteSettings route = route(start, "", "a.*");
        KafkaCatalog catalog = new KafkaCatalog() {
            @Override
            public Map<String, String> ids(Collection<String> topics) {
                return Map.of("a.x", "id");
            }

            @Override
            public boolean hasLostPositions(String group) {
                return false;
            }

            @Override
            public void close() {}
        };
        KafkaSource source = new KafkaSource(
                consumer,
                catalog,
                new KafkaStarts(route, start == Start.LATEST),
                route,
                failure -> new EngineException(failure.getMessage(), failure));
        source.subscribe("group", List.of());
        // The mock assigns known partitions at once and without notice, unlike a group.
        consumer.rebalance(List.of());
        return source;
    }

    private void add(TopicPartition partition, int records) {
        for (int offset = 0; offset < records; offset++) {
            consumer.addRecord(
                    new ConsumerRecord<>(partition.topic(), partition.partition(), offset, null, new byte[] {1}));
        }
    }

    private Map<TopicPartition, OffsetAndMetadata> committed() {
        return consumer.committed(Set.of(FIRST, SECOND));
    }

    @Test
    void shouldCommitUpToTheFirstUnconfirmedRecordWhenAPartitionMoves() throws EngineException {
        KafkaSource source = subscribed(Start.EARLIEST);
        consumer.rebalance(List.of(FIRST, SECOND));
        add(FIRST, 5);
        add(SECOND, 5);
        List<InboundRecord> records = source.poll(100, Duration.ZERO);
        assertThat(records).hasSize(10);
        records.stream().filter(record -> record.offset() != 3).forEach(source::confirm);

        consumer.rebalance(List.of(SECOND));
        consumer.rebalance(List.of(FIRST, SECOND));
        assertThat(committed().get(FIRST).offset()).isEqualTo(3);
        records.forEach(source::confirm);
        source.close();
        assertThat(consumer.closed()).isTrue();
    }

    @Test
    void shouldInheritInEachPartitionTheEarliestStartOfAnyPredecessor() {
        KafkaStarts starts = new KafkaStarts(route(Start.LATEST, "", "a.*"), true);
        KafkaStarts otherRules = new KafkaStarts(route(Start.LATEST, "", "a.x"), true);
        TopicPartition ofOtherTopic = new TopicPartition("a.y", 0);
        Map<TopicPartition, Long> ends = Map.of(FIRST, 9L, SECOND, 9L, ofOtherTopic, 9L);
        Map<String, String> ids = Map.of("a.x", "x", "a.y", "y");
        Map<TopicPartition, OffsetAndMetadata> all = Map.of(
                FIRST, starts.position(3, "x"), SECOND, starts.position(7, "x"), ofOtherTopic, starts.position(4, "y"));
        Map<TopicPartition, OffsetAndMetadata> onlyFirst = Map.of(FIRST, otherRules.position(5, "x"));

        assertThat(starts.inherited(ends, ids, List.of(all, onlyFirst))).isEqualTo(Map.of(FIRST, 3L, ofOtherTopic, 4L));
        assertThat(starts.inherited(ends, ids, List.of(onlyFirst))).isEqualTo(Map.of(FIRST, 5L, ofOtherTopic, 9L));
        assertThat(starts.inherited(ends, ids, List.of(all, Map.of()))).isEmpty();
        assertThat(starts.inherited(ends, Map.of("a.x", "new", "a.y", "y"), List.of(all)))
                .isEqualTo(Map.of(ofOtherTopic, 4L));
    }

    @Test
    void shouldReturnNoMoreRecordsThanWanted() throws EngineException {
        KafkaSource source = subscribed(Start.EARLIEST);
        consumer.rebalance(List.of(FIRST));
        add(FIRST, 5);
        assertThat(source.poll(0, Duration.ZERO)).isEmpty();
        assertThat(source.poll(2, Duration.ZERO)).hasSize(2);
        assertThat(source.poll(2, Duration.ZERO)).hasSize(2);
        assertThat(source.poll(2, Duration.ZERO))
                .singleElement()
                .satisfies(record -> assertThat(record.headers()).containsEntry("nexusd-id", "a.x/0/4"));
    }

    @Test
    void shouldKeepTheEndAsThePositionOfANewGroup() throws EngineException {
        subscribed(Start.LATEST);
        consumer.rebalance(List.of(FIRST));
        assertThat(committed().get(FIRST).offset()).isEqualTo(7);
        assertThat(consumer.position(FIRST)).isEqualTo(7);
    }

    @Test
    void shouldReadWhatWasWrittenBeforeTheGroupAssignedThePartitions() throws EngineException {
        subscribed(Start.LATEST);
        consumer.updateEndOffsets(Map.of(FIRST, 9L));

        consumer.rebalance(List.of(FIRST, SECOND));

        assertThat(consumer.position(FIRST)).isEqualTo(7);
        assertThat(consumer.position(SECOND))
                .as("a partition that was created later")
                .isZero();
    }

    @Test
    void shouldReadAtMostAWindowBeyondTheCommittedPosition() throws EngineException {
        KafkaSource source = subscribed(Start.EARLIEST);
        consumer.rebalance(List.of(FIRST));
        add(FIRST, 1000);
        Deque<InboundRecord> inFlight = new ArrayDeque<>();

        for (int turn = 0; turn < 40; turn++) {
            inFlight.addAll(source.poll(100 - inFlight.size(), Duration.ZERO));
            long position =
                    committed().getOrDefault(FIRST, new OffsetAndMetadata(0)).offset();
            assertThat(inFlight.getLast().offset()).isLessThan(position + 100);
            for (int i = 0; i < turn; i++) {
                source.confirm(inFlight.remove());
            }
        }
    }

    static Stream<KafkaException> passingFailures() {
        return Stream.of(
                new RebalanceInProgressException(),
                new CommitFailedException(),
                new UnknownMemberIdException(),
                new TimeoutException());
    }

    @ParameterizedTest
    @MethodSource("passingFailures")
    void shouldReadNoFurtherThanAWindowWhileCommitsFail(KafkaException failure) throws EngineException {
        KafkaSource source = withConfirmedWindow();
        commitFailure = failure;
        assertThat(source.poll(10, Duration.ZERO)).isEmpty();

        commitFailure = null;
        assertThat(source.poll(10, Duration.ZERO)).hasSize(10);
        assertThat(committed().get(FIRST).offset()).isEqualTo(10);
    }

    @Test
    void shouldReportACommitThatCanNeverSucceed() throws EngineException {
        KafkaSource source = withConfirmedWindow();
        commitFailure = new KafkaException("not allowed");
        assertThatThrownBy(() -> source.poll(10, Duration.ZERO))
                .isInstanceOf(EngineException.class)
                .hasMessage("not allowed");
    }

    @Test
    void shouldLogALastCommitThatFails() throws EngineException {
        KafkaSource source = withConfirmedWindow();
        commitFailure = new KafkaException("too slow");
        Logger logger = (Logger) LoggerFactory.getLogger(KafkaSource.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            source.close();
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("last commit failed, so records may be read again route=in problem=\"too slow\"");
    }

    /** Returns a source that has confirmed a whole window of 10 records, and has more to read. */
    private KafkaSource withConfirmedWindow() throws EngineException {
        KafkaSource source = subscribed(Start.EARLIEST);
        consumer.rebalance(List.of(FIRST));
        add(FIRST, 30);
        source.poll(10, Duration.ZERO).forEach(source::confirm);
        return source;
    }

    @Test
    void shouldReportFailuresOfTheConsumer() throws EngineException {
        KafkaSource source = subscribed(Start.EARLIEST);
        consumer.setPollException(new KafkaException("not allowed"));
        assertThatThrownBy(() -> source.poll(1, Duration.ZERO))
                .isInstanceOf(EngineException.class)
                .hasMessage("not allowed");
    }

    @Test
    void shouldReadTheTopicsOfItsRulesButNotItsDeadLetters() {
        String pattern = KafkaSource.topics(route(Start.EARLIEST, "a.dead", "a.>", "b.*.c"))
                .pattern();
        assertThat(Stream.of("a.x", "a.x.y", "a.dead", "a.dead.x", "a", "b.x.c", "b.x.y.c", "bxxc")
                        .filter(name -> name.matches(pattern)))
                .containsExactly("a.x", "a.x.y", "a.dead.x", "b.x.c");
    }
}
