package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.Visits;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyQueuesTest extends JobFixture {
    private static final String NARROW = "$share/w/j/1";
    private final KeyQueues keys = store.keyQueues();

    @BeforeEach
    void holdTheKeys() {
        keys.setHeld("w", true);
    }

    private boolean isOffered(Job job) {
        store.tick();
        readPages(store::advanceKeys);
        StoreInvariants.checkMemory(store);
        return job.state() == State.WAITING;
    }

    private Job first() {
        Job job = admit(ordered("k"));
        assertThat(isOffered(job)).isTrue();
        return job;
    }

    private Job in(String key) {
        group(key);
        return admit(new JobCopy(key, ordered("k").message(), JobStatus.NEW));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHoldTheKeyOfADeletedJobForItsLease(boolean isPolled) {
        Job running = first();
        Job next = admit(ordered("k"));
        if (isPolled) {
            store.detach(running, JobStatus.leased(1, new JobStatus.Lease(1, 700), "", nowNs));
            store.replace(List.of(running.place()), outcome -> {});
        } else {
            store.lease(running, SELF, 700);
            store.drop(running, Removal.DELETED);
        }
        assertThat(isOffered(admit(ordered("other")))).isTrue();
        assertAfter(700, () -> isOffered(next));
    }

    @Test
    void shouldBlockAJobWhileThisNodeIsNotTheHolder() {
        Job job = first();
        keys.setHeld("w", false);
        assertThat(keys.hasChanged()).isTrue();
        assertThat(isOffered(job)).isFalse();
        assertThat(keys.blocker(job)).isEmpty();
        assertThat(store.queue(GROUP).oldest()).isEqualTo(job);
    }

    @Test
    void shouldLetAnEarlierJobWaitForTheRunningOne() {
        JobCopy retried = ordered("k");
        Job running = first();
        store.lease(running, SELF, 0);
        Job earlier = admit(retried);
        assertThat(keys.blocker(earlier)).contains(running);
        assertThat(keys.sameKey(running)).containsExactly(earlier, running);
        store.retry(running, JobStatus.NEW, false);
        assertThat(keys.blocker(running)).contains(earlier);
        assertThat(isOffered(earlier)).isTrue();
    }

    @Test
    void shouldNotWaitForTheRemovalOfALaterJob() {
        standby.join(Rank.SERVER);
        Job job = first();
        standby.lags = true;
        store.drop(admit(ordered("k")), Removal.DELETED);
        assertThat(isOffered(job)).isTrue();
    }

    @Test
    void shouldStartAJobOnlyWhenTheDiskHasTheEndOfTheTrackedJobBefore() {
        Job tracked = admit(job(
                JobHeaders.ORDER_KEY,
                "k",
                JobHeaders.ORDER_NUMBER,
                "1",
                JobHeaders.KEEP_MS,
                "1000",
                JobHeaders.TRACKED_BY,
                "shop"));
        assertThat(tracked.isTracked).isTrue();
        Job next = admit(ordered("k"));
        assertThat(isOffered(tracked)).isTrue();
        store.lease(tracked, SELF, 0);
        store.complete(tracked, true, Ending.of(Removal.DONE));

        store.advanceKeys();
        store.advanceOutcomes();
        replication.advance();
        // The disk answers for what it has got so far, and then hangs.
        disk.answer();
        disk.hangs = true;
        replication.release();
        store.advanceKeys();
        assertThat(next.state()).isEqualTo(State.BLOCKED);

        disk.hangs = false;
        assertThat(isOffered(next)).isTrue();
    }

    @Test
    void shouldNumberJobsAboveAllKnownOnes() {
        long known = first().order.number();
        assertThat(List.of(keys.nextNumber(1), keys.nextNumber(known + 9))).containsExactly(known + 1, known + 9);
    }

    @Test
    void shouldChargeKeysAndTheirJobs() {
        first();
        admit(ordered("k"));
        assertThat(store.memory() - store.bytes()).isEqualTo(176 + 2 * (100 + 112 + 1));
        store.purge(GROUP, Removal.DELETED);
        assertThat(store.memory()).isZero();
    }

    @Test
    void shouldCountAKeyAsMovingForFiveSecondsAfterItsLastEnd() {
        Job job = first();
        BooleanSupplier isStalled = () -> !keys.isMoving(group(GROUP), "k", nowNs);
        assertThat(isStalled.getAsBoolean()).isTrue();
        worker(GROUP);
        pass(SECOND);
        admit(ordered("k"));
        assertAfter(4 * SECOND, isStalled);
        store.complete(job, true);
        assertAfter(5 * SECOND, isStalled);
    }

    @Test
    void shouldShareKeysAmongDisjointFilters() {
        first();
        assertThat(isOffered(in("$share/w/x"))).isFalse();
    }

    @Test
    void shouldShareKeysAmongOverlappingFiltersOnlyWithTheSameWorkers() {
        Job first = first();
        Job second = in(NARROW);
        assertThat(isOffered(second)).isTrue();
        worker(GROUP, NARROW);
        assertThat(isOffered(second)).isFalse();
        assertThat(isOffered(first)).isTrue();
        worker(NARROW);
        assertThat(isOffered(second)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldOrderAThirdFilterWithTheRivalThatWasServedLast(boolean hasWorker) {
        first();
        pass(1);
        if (hasWorker) {
            worker(NARROW);
            pass(1);
            groups.touch(group(GROUP));
        }
        store.advanceKeys();
        Job served = in(NARROW);
        Job third = in("$share/w/x");
        assertThat(isOffered(served)).isTrue();
        assertThat(keys.blocker(third)).contains(served);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAHoldAfterTheReportOfAnEarlierAttempt(boolean isReleased) {
        Job running = first();
        Job next = admit(ordered("k"));
        store.lease(running, SELF, 700);
        store.retry(running, JobStatus.due(1, 0, "rejected", nowNs), false);
        assertThat(isOffered(running)).isTrue();
        NodeId second = new NodeId("second");
        store.lease(running, second, 700);
        store.drop(running, Removal.DELETED);
        keys.endHold(running.id, SELF, 1);
        keys.endHold(running.id, null, 1);
        assertThat(isOffered(next)).isFalse();
        keys.endHold(running.id, isReleased ? second : SELF, isReleased ? 1 : 2);
        assertThat(isOffered(next)).isTrue();
    }

    @Test
    void shouldVisitOnlyTheKeysOfTheNameWhoseWorkersHaveChanged() {
        IntStream.range(0, 100).forEach(i -> in("$share/g" + i + "/j/#"));
        first();
        Visits visits = new Visits(keys);
        worker(GROUP);
        assertThat(visits.during(store::advanceKeys))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(10));
    }
}
