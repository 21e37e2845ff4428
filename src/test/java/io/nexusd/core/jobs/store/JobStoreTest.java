package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.Visits;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The store against a model that has only a list of jobs. The disk must follow both. */
class JobStoreTest extends JobFixture {

    private static final NodeId WORKER = new NodeId("worker");

    /** A job of the model. */
    private static final class Expected {
        private String key;
        private JobStatus status;
        private boolean isConfirmed;
        private boolean isRunning;
    }

    private final NavigableMap<Long, Expected> model = new TreeMap<>();
    private long lastNumber;

    @BeforeEach
    void holdTheKeys() {
        store.keyQueues().setHeld("w", true);
    }

    private Job admit(String key, long delayMs, boolean isConfirmed) {
        Expected job = new Expected();
        job.key = key;
        job.status = JobStatus.due(0, delayMs, "", nowNs);
        job.isConfirmed = isConfirmed;
        model.put(++lastNumber, job);
        Packed message = Packed.of(new Envelope(
                        "00000000-0000-7000-8000-%012d".formatted(lastNumber),
                        "j",
                        Bytes.wrap(new byte[(int) lastNumber]),
                        "",
                        0,
                        "n",
                        false,
                        "",
                        0,
                        key.isEmpty()
                                ? Map.of()
                                : Map.of(JobHeaders.ORDER_KEY, key, JobHeaders.ORDER_NUMBER, Long.toString(lastNumber)),
                        Envelope.NEVER)
                .numbered(lastNumber));
        return store.admit(
                new JobCopy(GROUP, message, job.status),
                isConfirmed ? JobStore.Entry.AT_ONCE : JobStore.Entry.UNCONFIRMED,
                false);
    }

    private void advance() {
        do {
            store.advanceKeys();
            settle();
        } while (store.keyQueues().hasChanged());
        store.queues().forEach(store::wake);
    }

    private boolean isDue(long number) {
        Expected job = model.get(number);
        return job.isConfirmed
                && !job.isRunning
                && !job.status.isFailed()
                && job.status.delayMs(nowNs) == 0
                && (job.key.isEmpty()
                        || model.headMap(number).values().stream()
                                .noneMatch(earlier -> earlier.key.equals(job.key) && !earlier.status.isFailed()));
    }

    private void change(long number, int choice) {
        Expected expected = model.get(number);
        Job job = store.get(new JobId(GROUP, "n", number));
        if (choice == 0) {
            model.remove(number);
            store.drop(job, Removal.DELETED);
            // Its handler, if any, reports at once.
            store.keyQueues().endHold(job.id, null, Integer.MAX_VALUE);
        } else if (!expected.isConfirmed) {
            expected.isConfirmed = true;
            store.confirm(job);
        } else if (expected.isRunning) {
            endLease(job, expected, choice);
        } else if (isDue(number)) {
            expected.isRunning = true;
            store.lease(job, WORKER, 0);
        }
    }

    private void endLease(Job job, Expected expected, int choice) {
        int deliveries = expected.status.deliveries() + 1;
        expected.isRunning = false;
        if (choice < 4) {
            expected.status = JobStatus.failed(deliveries, 0, "declined", nowNs);
            store.fail(job, expected.status);
        } else if (choice < 7) {
            expected.status = JobStatus.due(deliveries, (choice - 4) * 50L, "error " + choice, nowNs);
            store.retry(job, expected.status, false);
        } else {
            model.remove(job.id.number());
            store.complete(job, true);
        }
    }

    /** What a status means now, whatever the clock on which it was made. */
    private List<Object> meaning(JobStatus status) {
        return List.of(status.isFailed(), status.deliveries(), status.delayMs(nowNs), status.error());
    }

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldFollowTheModel(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int step = 0; step < 400; step++) {
            nowNs += random.nextInt(10) * 1_000_000L;
            advance();
            if (random.nextInt(model.size() + 1) < 2) {
                boolean isOrdered = random.nextBoolean();
                admit(
                        isOrdered ? "k" + random.nextInt(2) : "",
                        isOrdered ? 0 : random.nextInt(3) * 40L,
                        random.nextBoolean());
            } else {
                change(List.copyOf(model.keySet()).get(random.nextInt(model.size())), random.nextInt(10));
            }
            advance();

            StoreInvariants.checkMemory(store);
            assertThat(store.queue(GROUP).jobs(State.WAITING).stream()
                            .map(job -> job.id.number())
                            .toList())
                    .isEqualTo(model.keySet().stream().filter(this::isDue).toList());
            store.durability().awaitSuccess(() -> {});
            settle();
            assertThat(stored(GROUP).stream()
                            .map(job -> List.of(job.id().number(), meaning(job.status())))
                            .toList())
                    .isEqualTo(model.entrySet().stream()
                            .map(job -> List.of(job.getKey(), meaning(job.getValue().status)))
                            .toList());
        }
        store.remove(GROUP, Removal.DELETED);
        assertThat(store.memory()).isZero();
        settle();
        assertThat(disk.rows(Table.SEGMENT_JOBS)).isEmpty();
    }

    @Test
    void shouldKeepAKeyBlockedUntilTheEndOfItsJobIsCommitted() {
        Job first = admit("k", 0, true);
        Job second = admit("k", 0, true);
        advance();
        store.lease(first, WORKER, 0);
        disk.failure = Optional.of("I/O error");
        store.complete(first, true);
        advance();
        assertThat(second.state).isEqualTo(State.BLOCKED);

        disk.failure = Optional.empty();
        replication.tick();
        advance();
        assertThat(second.state).isEqualTo(State.WAITING);
    }

    @Test
    void shouldRefuseAnIllegalTransition() {
        Job job = admit("", 0, false);
        assertThatThrownBy(() -> store.lease(job, WORKER, 0))
                .hasMessageContaining("LEASE does not lead from UNCONFIRMED");
        StoreInvariants.checkMemory(store);
    }

    private static String states(Predicate<State> condition) {
        return Stream.of(State.values())
                .filter(condition)
                .map(State::name)
                .collect(Collectors.joining(" "))
                .toLowerCase(Locale.ROOT);
    }

    @Test
    void shouldHaveTheDiagramOfTheManual() throws IOException {
        String diagram = Stream.of(Transition.values())
                .map(step -> "%-8s %s ─► %s\n"
                        .formatted(
                                step,
                                states(from -> Stream.of(State.values()).anyMatch(to -> step.allows(from, to))),
                                states(to -> Stream.of(State.values()).anyMatch(from -> step.allows(from, to)))))
                .collect(Collectors.joining());
        assertThat(Files.readString(Path.of("docs/internals/job-store.md"))).contains("```\n" + diagram + "```");
    }

    @Test
    void shouldVisitOnlyTheJobsWhoseLifetimeHasEnded() {
        admit(100, GROUP);
        List<Job> expiring = IntStream.rangeClosed(1, 100)
                .mapToObj(hours -> Envelopes.expiring("id", "j", nowNs + ns(hours * HOUR)))
                .map(message -> admit(new JobCopy(GROUP, Packed.of(message.numbered(clock.next())), JobStatus.NEW)))
                .toList();
        store.lease(expiring.get(0), SELF, 0);
        pass(2 * HOUR);

        assertThat(new Visits(store).during(store::tick))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(20));
        assertThat(expiring).filteredOn(job -> !job.isOpen()).containsExactly(expiring.get(1));
    }
}
