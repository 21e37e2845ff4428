package io.nexusd.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryBudgetTest {
    private static final long LIMIT = 1_000_000;
    private static final long MIB = 1 << 20;
    private static final List<Holder> ALL = List.of(Holder.values());
    private static final List<Holder> ELASTIC =
            Stream.of(Holder.values()).filter(Holder::isElastic).toList();

    private final MemoryBudget budget = new MemoryBudget(LIMIT);

    @Test
    void shouldLetAnElasticHolderUseAllThatIsFreeButAHeadroom() {
        budget.charge(Holder.JOBS, 300_000);

        assertThat(budget.allowance(Holder.TOPICS)).isEqualTo(640_000);
    }

    @Test
    void shouldTakeFromCachesBeforeTheLogAndFromTheLogBeforeQueues() {
        budget.charge(Holder.TOPICS, 300_000);
        budget.charge(Holder.LOG, 600_000);
        budget.charge(Holder.QUEUES, 300_000);

        assertThat(budget.allowance(Holder.TOPICS)).isEqualTo(100_000);
        assertThat(budget.allowance(Holder.LOG)).isEqualTo(540_000);
        assertThat(budget.allowance(Holder.QUEUES)).isEqualTo(440_000);
    }

    @Test
    void shouldRefuseJobsFirstAndKeepAReserveForCopies() {
        budget.charge(Holder.JOBS, 330_000);
        budget.charge(Holder.JOB_COPIES, 350_000);

        assertThat(budget.committedRatio()).isEqualTo(1);
        assertThat(budget.room(Holder.JOBS)).isZero();
        assertThat(budget.room(Holder.SUBSCRIPTIONS)).isPositive().isLessThan(budget.room(Holder.JOB_COPIES));
        assertThat(budget.refusal("a job")).contains("a job", "680000", "1000000", "memory.limit-bytes");
    }

    @ParameterizedTest
    @CsvSource({
        // jobs and replicas, retained messages, connections, room
        "300000, 0, 100000, 340000",
        "680000, 0, 10000, 50000",
        "800000, 0, 0, 20000",
        "600000, 140000, 10000, 50000",
        "600000, 200000, 5000, 15000",
        "920000, 0, 5000, 15000",
        "920000, 0, 20000, 0",
        "330000, 0, 410000, 0"
    })
    void shouldLeaveRoomForWorkersBesideAnyData(long jobs, long retained, long connections, long room) {
        budget.charge(Holder.JOBS, jobs);
        budget.charge(Holder.RETAINED, retained);
        budget.charge(Holder.CONNECTIONS, connections);

        assertThat(budget.room(Holder.CONNECTIONS)).isEqualTo(room);
        assertThat(budget.room(Holder.SUBSCRIPTIONS)).isEqualTo(room);
    }

    @Test
    void shouldKeepTheSumWithinTheLimitOnceEachHolderHasFollowedItsAllowance() {
        Random random = new Random(1);
        for (int round = 0; round < 10_000; round++) {
            Holder changed = ALL.get(random.nextInt(ALL.size()));
            long most = changed.isElastic()
                    ? budget.allowance(changed)
                    : changed.isFirm() ? budget.held(changed) + Math.max(0, budget.room(changed)) : LIMIT / 100 * 8;
            budget.charge(changed, (random.nextBoolean() ? most : random.nextLong(most + 1)) - budget.held(changed));
            ELASTIC.forEach(
                    holder -> budget.charge(holder, Math.min(0, budget.allowance(holder) - budget.held(holder))));

            assertThat(budget.held()).as("round %d", round).isLessThanOrEqualTo(LIMIT);
        }
    }

    @Test
    void shouldChargeTheDifferenceOfAnAccount() {
        Account one = budget.open(Holder.QUEUES);
        budget.open(Holder.QUEUES).set(10);
        one.set(500);
        one.set(200);

        assertThat(budget.held(Holder.QUEUES)).isEqualTo(210);
    }

    @Test
    void shouldFollowTheHeapOrTheContainerWhicheverIsSmaller() {
        assertThat(Heap.capacity(256 * MIB, 0, 8192 * MIB) / MIB).isEqualTo(180);
        assertThat(Heap.capacity(252 * MIB, 213 * MIB, 512 * MIB) / MIB).isEqualTo(179);
        assertThat(Heap.capacity(126 * MIB, 106 * MIB, 256 * MIB) / MIB).isEqualTo(58);
        assertThat(Heap.capacity(32 * MIB, 0, 128 * MIB)).isEqualTo(Heap.MIN_LIMIT_BYTES);
    }

    @Test
    void shouldGuaranteeOnlyAPartOfWhatTheNotesOfLinksLeave() {
        budget.charge(Holder.JOB_COPIES, 800_000);
        assertThat(budget.allowance(Holder.LOG)).isEqualTo(140_000);

        budget.chargeNotes(150_000);

        assertThat(budget.held(Holder.LINKS)).isEqualTo(150_000);
        assertThat(budget.allowance(Holder.LOG)).isEqualTo(20_000);
    }
}
