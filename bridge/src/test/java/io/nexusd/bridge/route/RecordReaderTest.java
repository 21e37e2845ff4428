package io.nexusd.bridge.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.engine.EngineException;
import io.nexusd.bridge.engine.InboundRecord;
import io.nexusd.bridge.engine.OutboundRecord;
import io.nexusd.bridge.engine.Sink;
import io.nexusd.bridge.engine.Source;
import io.nexusd.bridge.engine.Table;
import io.nexusd.bridge.mapping.MeshIds;
import io.nexusd.bridge.mapping.MeshLimits;
import io.nexusd.bridge.mapping.Routes;
import io.nexusd.bridge.mapping.SourceMapper;
import io.nexusd.bridge.model.BridgeSettings.Identity;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.bridge.route.RouteStatus.Phase;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdException;
import io.nexusd.client.NexusdException.Reason;
import io.nexusd.client.Refusals;
import io.vertx.grpc.common.GrpcStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RecordReaderTest {
    private static final int RECORDS = 2000;
    /** That of the routes in these tests. */
    private static final int WINDOW = 100;

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final long seed = System.nanoTime();
    private final Random random = new Random(seed);
    private final Ledger ledger = new Ledger();
    private final RouteHealth health = new RouteHealth("route");
    private final List<Integer> published = new CopyOnWriteArrayList<>();
    private final Set<Long> confirmed = ConcurrentHashMap.newKeySet();
    private final List<OutboundRecord> deadLetters = new CopyOnWriteArrayList<>();
    private volatile int refused = -1;
    private volatile NexusdException refusal = new NexusdException(Reason.REJECTED, "too large");
    private IntPredicate lacksRoom = _ -> false;
    private int maxPayloadBytes = 4 << 20;
    /** The answer to record 10. */
    private volatile CompletableFuture<Void> answer = CompletableFuture.completedFuture(null);

    private final AtomicInteger polls = new AtomicInteger();
    private RecordReader reader;
    private Thread thread;

    /** An engine whose connections break at random, and begin at the first record that is not confirmed. */
    private final Engine engine = new Engine() {
        @Override
        public Sink openSink(RouteSettings route) {
            return new Sink() {
                @Override
                public CompletionStage<?> write(OutboundRecord record) {
                    deadLetters.add(record);
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public Table openTable(RouteSettings route) {
            throw new AssertionError("this route has no table");
        }

        @Override
        public Source openSource(RouteSettings route, SourceGroups groups) throws EngineException {
            if (random.nextInt(4) == 0) {
                throw new EngineException("connection refused");
            }
            return new Source() {
                private long next = LongStream.range(0, RECORDS)
                        .filter(offset -> !confirmed.contains(offset))
                        .findFirst()
                        .orElse(RECORDS);

                @Override
                public List<InboundRecord> poll(int limit, Duration wait) throws EngineException {
                    polls.incrementAndGet();
                    if (random.nextInt(40) == 0) {
                        throw new EngineException("connection lost");
                    }
                    List<InboundRecord> records = new ArrayList<>();
                    while (next < RECORDS && records.size() < Math.min(limit, 20)) {
                        records.add(record(next++));
                    }
                    return records;
                }

                @Override
                public void confirm(InboundRecord record) {
                    confirmed.add(record.offset());
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public String placement(OutboundRecord record) {
            return "";
        }
    };

    private static InboundRecord record(long offset) {
        return new InboundRecord("a", "0", offset, "", String.valueOf(offset).getBytes(), Map.of(), 0);
    }

    private void start(RouteSettings settings) {
        Optional<EngineDeadLetters> letters = settings.deadLetter().isEmpty()
                ? Optional.empty()
                : Optional.of(new EngineDeadLetters("bridge/route", settings, engine));
        SourceMapper mapper = new SourceMapper(new Identity("bridge", "default", 0), MeshIds.UNKNOWN, settings);
        MeshLimits limits = new MeshLimits(maxPayloadBytes);
        reader = new RecordReader(
                settings,
                mapper,
                limits,
                engine,
                () -> Optional.of(SourceGroups.named("group")),
                this::newChain,
                () -> true,
                letters,
                ledger,
                health);
        thread = new Thread(reader::run);
        thread.start();
    }

    private Function<Message, CompletionStage<?>> newChain() {
        AtomicBoolean isBroken = new AtomicBoolean();
        return message -> {
            CompletionStage<?> outcome = isBroken.get()
                    ? CompletableFuture.failedFuture(Refusals.postponed("the chain is broken"))
                    : publish(message);
            isBroken.set(outcome.toCompletableFuture().isCompletedExceptionally());
            return outcome;
        };
    }

    private CompletionStage<?> publish(Message message) {
        int number = Integer.parseInt(new String(message.payload()));
        if (number == refused || lacksRoom.test(number)) {
            return CompletableFuture.failedFuture(refusal);
        }
        published.add(number);
        if (number == 10) {
            return answer;
        }
        return number % 3 == 0 ? CompletableFuture.completedFuture(null) : CompletableFuture.runAsync(Thread::yield);
    }

    @AfterEach
    void stop() throws InterruptedException {
        reader.finish(PATIENCE);
        thread.join();
        assertThat(ledger.balance().unaccounted()).isZero();
    }

    @Test
    void shouldPublishEachRecordInOrderAndConfirmIt() {
        refused = 700;
        start(Routes.source(">", "x", 1));
        await().atMost(PATIENCE).until(() -> confirmed.size() == RECORDS);
        assertThat(published)
                .as("seed %d", seed)
                .hasSize(RECORDS - 1)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(deadLetters).hasSize(1);
        assertThat(deadLetters.get(0).target()).isEqualTo("dead.letters");
        assertThat(deadLetters.get(0).headers()).containsValue("too large");
        assertThat(ledger.balance().confirmed()).isEqualTo(RECORDS - 1);
        assertThat(ledger.balance().deadLettered()).isEqualTo(1);
    }

    @Test
    void shouldMakeNoDeadLetterOfARecordForWhichTheMeshHasNoRoom() {
        refused = 700;
        refusal = Refusals.of(GrpcStatus.RESOURCE_EXHAUSTED, "the group is full");
        start(Routes.source(">", "x", 1));
        await().atMost(PATIENCE)
                .until(() -> health.state().problem().contains("the group is full") || !deadLetters.isEmpty());
        refused = -1;
        await().atMost(PATIENCE).until(() -> confirmed.size() == RECORDS);
        assertThat(deadLetters).isEmpty();
        assertThat(published).hasSize(RECORDS).doesNotHaveDuplicates();
    }

    @Test
    void shouldRepeatRefusedRecordsInTheirOrder() {
        refusal = Refusals.of(GrpcStatus.RESOURCE_EXHAUSTED, "the group is full");
        AtomicInteger attempts = new AtomicInteger();
        // The group gets room just after it has refused the first record for the second time.
        lacksRoom = number -> number == 0 ? attempts.incrementAndGet() <= 2 : attempts.get() < 2;
        start(Routes.withoutDeadLetters(Routes.source(">", "x", 1)));
        await().atMost(PATIENCE).until(() -> confirmed.size() == RECORDS);
        assertThat(published).as("seed %d", seed).hasSize(RECORDS).isSorted();
    }

    @Test
    void shouldKeepTheOrderWhenSingleRecordsAreRefused() {
        refusal = Refusals.of(GrpcStatus.RESOURCE_EXHAUSTED, "the group is full");
        Set<Integer> seen = ConcurrentHashMap.newKeySet();
        lacksRoom = number -> number % 150 == 5 && seen.add(number);
        start(Routes.source(">", "x", 1));
        await().atMost(PATIENCE).until(() -> confirmed.size() == RECORDS);
        assertThat(published).as("seed %d", seed).hasSize(RECORDS).isSorted();
    }

    @Test
    void shouldRepeatRecordsWithoutWaitingForEachAnswer() {
        refusal = Refusals.of(GrpcStatus.RESOURCE_EXHAUSTED, "the group is full");
        AtomicBoolean isFull = new AtomicBoolean(true);
        lacksRoom = _ -> isFull.getAndSet(false);
        answer = new CompletableFuture<>();
        start(Routes.source(">", "x", 1));
        await().atMost(PATIENCE).until(() -> published.contains(19));
        answer.complete(null);
        await().atMost(PATIENCE).until(() -> confirmed.size() == RECORDS);
        assertThat(published).as("seed %d", seed).hasSize(RECORDS).isSorted();
    }

    @Test
    void shouldMakeADeadLetterOfARecordAboveTheLimitOfTheDaemon() {
        refused = 700;
        refusal = Refusals.of(GrpcStatus.RESOURCE_EXHAUSTED, "too large");
        maxPayloadBytes = 2;
        start(Routes.source(">", "x", 1));
        await().atMost(PATIENCE).until(() -> confirmed.size() == RECORDS);
        assertThat(deadLetters).hasSize(1);
    }

    /** After an interruption, the engine sends everything after the first unconfirmed record again. */
    @Test
    void shouldNotReadFurtherThanAWindowAfterARecordWithoutAnAnswer() {
        answer = new CompletableFuture<>();
        start(Routes.source(">", "x", 1));
        await().atMost(PATIENCE).until(() -> published.contains(10 + WINDOW - 1));
        int before = polls.get();
        await().atMost(PATIENCE).until(() -> polls.get() >= before + 5);
        assertThat(published).as("seed %d", seed).hasSize(10 + WINDOW);
        answer.complete(null);
        await().atMost(PATIENCE).until(() -> confirmed.size() == RECORDS);
        assertThat(published).as("seed %d", seed).hasSize(RECORDS).doesNotHaveDuplicates();
    }

    @Test
    void shouldWaitForARecordThatIsRefusedWhereThereAreNoDeadLetters() {
        refused = 700;
        start(Routes.withoutDeadLetters(Routes.source(">", "x", 1)));
        await().atMost(PATIENCE).until(() -> health.state().phase() == Phase.BLOCKED);
        assertThat(health.state().problem()).contains("0/700", "too large");
        assertThat(confirmed).doesNotContain(700L).hasSizeLessThan(RECORDS);
        refused = -1;
        await().atMost(PATIENCE).until(() -> confirmed.size() == RECORDS);
        assertThat(published).hasSize(RECORDS).doesNotHaveDuplicates();
    }
}
