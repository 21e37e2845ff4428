package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.Visits;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Rank;
import io.nexusd.sim.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PagingTest extends JobFixture {
    @BeforeEach
    void holdTheKeys() {
        store.keyQueues().setHeld("w", true);
        worker(GROUP);
    }

    private List<Job> offered() {
        readPages(() -> {
            pass(1);
            store.advanceKeys();
        });
        store.queues().forEach(store::wake);
        StoreInvariants.checkMemory(store);
        return store.select(job -> job.state == State.WAITING);
    }

    /** Completes the offered jobs until there are none. */
    private List<JobId> work() {
        List<JobId> done = new ArrayList<>();
        for (List<Job> jobs = offered(); !jobs.isEmpty(); jobs = offered()) {
            assertThat(store.bytes()).isLessThan(rules.backlogBytes * 5 / 4);
            for (Job job : jobs) {
                done.add(job.id);
                store.lease(job, SELF, 0);
                store.complete(job, true);
            }
        }
        return done;
    }

    private List<JobCopy> spillOrdered(int count, String key) {
        List<JobCopy> jobs = Stream.generate(() -> ordered(key)).limit(count).toList();
        jobs.forEach(this::spill);
        return jobs;
    }

    private static List<JobId> ids(List<JobCopy> jobs) {
        return jobs.stream().map(JobCopy::id).toList();
    }

    @Test
    void shouldReturnJobsInOrderWithinTheLimitAndDeleteTheirRows() {
        List<JobCopy> jobs = spill(Segment.JOBS + 50, GROUP, JobStatus.NEW);
        assertThat(offered()).hasSize(32);
        assertThat(work()).isEqualTo(ids(jobs));
        assertThat(disk.bodies()).isEmpty();
    }

    @Test
    void shouldLetTheGroupsTakeTurns() {
        spill(100, OTHER, JobStatus.NEW);
        spill(100, GROUP, JobStatus.NEW);
        assertThat(offered()).filteredOn(job -> job.id.group().equals(GROUP)).hasSize(16);
    }

    @Test
    void shouldRepeatAFailedReadAtTheNextTick() {
        spill(1, GROUP, JobStatus.NEW);
        disk.unreadable.add(Table.SEGMENT_JOBS);
        assertThat(offered()).isEmpty();
        disk.unreadable.clear();
        assertThat(offered()).isEmpty();
        paging.tick();
        assertThat(offered()).hasSize(1);
    }

    @Test
    void shouldOfferALoadedJobOnlyWhenTheStandbyKnowsOfTheLoad() {
        standby.join(Rank.SERVER_WITH_DISK);
        spill(1, GROUP, JobStatus.NEW);
        settle();
        standby.lags = true;
        assertThat(offered()).isEmpty();
        assertThat(store.all()).hasSize(1);
        standby.lags = false;
        assertThat(offered()).hasSize(1);
    }

    @Test
    void shouldOfferAnOrderedJobFromTheDiskOnlyWhenTheStandbyHasTheEndBefore() {
        standby.join(Rank.SERVER_WITH_DISK);
        Job first = admit(ordered("k"));
        Job second = admit(ordered("k"));
        assertThat(offered()).containsExactly(first);
        store.unload(second);
        standby.lags = true;
        store.lease(first, SELF, 0);
        store.complete(first, true);
        assertThat(offered()).isEmpty();
        standby.lags = false;
        assertThat(offered()).map(job -> job.id).containsExactly(second.id);
    }

    @Test
    void shouldGoOnWithoutAJobWhoseRowIsLost() {
        List<JobCopy> jobs = spillOrdered(3, "k");
        settle();
        disk.lose(Table.SEGMENT_JOBS, row -> row.number() == 0);
        assertThat(work()).isEqualTo(ids(jobs.subList(1, 3)));
        assertThat(effects.events).containsExactly("damaged 1");
        assertThat(store.spilled()).isZero();
    }

    @Test
    void shouldCountTheBytesOfAPrincipalInMemoryAndOnDisk() {
        Stream.generate(() -> new JobCopy(GROUP, job().message(), JobStatus.NEW, "shop"))
                .limit(40)
                .forEach(this::spill);
        assertThat(store.bytesOf("shop")).isEqualTo(bytes(40));
        work();
        assertThat(store.bytesOf("shop")).isZero();
    }

    @Test
    void shouldReadDelayedJobsOnlyShortlyBeforeTheyAreDue() {
        spill(1, GROUP, delayed(HOUR));
        List<JobCopy> soon = spill(1, GROUP, delayed(MINUTE));
        pass(MINUTE - 6 * SECOND);
        offered();
        assertThat(disk.reads).isEmpty();
        pass(3 * SECOND);
        assertThat(offered()).isEmpty();
        assertThat(store.all()).hasSize(1);
        pass(3 * SECOND);
        assertThat(work()).isEqualTo(ids(soon));
        assertThat(store.backlog().of(GROUP).delayed()).isOne();
    }

    @Test
    void shouldLoadADueJobIntoAFullBacklog() {
        admit(64, OTHER);
        JobId due = spill(1, GROUP, delayed(MINUTE)).get(0).id();
        pass(MINUTE - 3 * SECOND);
        offered();
        assertThat(store.get(due)).isNull();
        pass(3 * SECOND);
        assertThat(offered()).contains(store.get(due));
    }

    @Test
    void shouldCountDelayedJobsOnTheDiskAsWaitingOnceTheyAreDue() {
        spill(2, GROUP, delayed(MINUTE));
        spill(1, GROUP, delayed(HOUR));
        pass(MINUTE + 2 * SECOND);
        paging.tick();
        assertThat(store.backlog().of(GROUP))
                .extracting(DiskBacklog.OfGroup::plain, DiskBacklog.OfGroup::delayed)
                .containsExactly(2L, 1L);
    }

    @Test
    void shouldUnloadTheNewestJobsOfABacklogFarAboveTheLimit() {
        List<Job> jobs = admit(100, GROUP);
        paging.tick();
        assertThat(store.all()).containsExactlyElementsOf(jobs.subList(0, 80));
        assertThat(store.spilled()).isEqualTo(20);
    }

    @Test
    void shouldKeepNoBodyOfADelayedOrFailedJobThatLeavesDuringTheLastRead() {
        admit(4, GROUP, failed());
        spill(1, GROUP, JobStatus.NEW);
        paging.advance();
        spill(job(GROUP, delayed(DAY)));
        spill(job(GROUP, failed()));
        assertThat(work()).hasSize(1);
        assertThat(store.spilled()).isEqualTo(2);
        assertThat(replication.bodyBytes()).isEqualTo(store.bytes());
    }

    @Test
    void shouldRunTheJobsBehindMoreRetriesThanTheMemoryHolds() {
        List<JobCopy> retried = spill(200, GROUP, JobStatus.NEW);
        JobId last = spill(1, GROUP, JobStatus.NEW).get(0).id();
        for (int second = 0; second < 60 && store.get(last) == null; second++) {
            for (Job job : offered()) {
                if (!job.id.equals(last)) {
                    store.lease(job, SELF, 0);
                    store.retry(job, JobStatus.due(1, HOUR, "oops", nowNs), false);
                }
            }
            pass(SECOND);
            paging.tick();
        }
        assertThat(work()).containsExactly(last);

        pass(HOUR + 2 * SECOND);
        paging.tick();
        assertThat(work()).containsExactlyInAnyOrderElementsOf(ids(retried));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldRunAKeyBehindMoreOrderedRetriesThanTheMemoryHolds(int jobsPerKey) {
        List<List<JobId>> keys = IntStream.range(0, 200)
                .mapToObj(key -> ids(spillOrdered(jobsPerKey, "k" + key)))
                .toList();
        JobId last = spillOrdered(1, "last").get(0).id();
        for (int second = 0; second < 60 && store.get(last) == null; second++) {
            for (Job job : offered()) {
                if (!job.id.equals(last)) {
                    store.lease(job, SELF, 0);
                    store.retry(job, JobStatus.due(1, HOUR, "oops", nowNs), false);
                }
            }
            pass(SECOND);
            paging.tick();
        }
        assertThat(offered()).map(job -> job.id).containsExactly(last);
        store.complete(store.get(last), true);
        assertThat(offered()).isEmpty();
        int reads = disk.reads.size();
        pass(MINUTE);
        paging.tick();
        assertThat(offered()).isEmpty();
        assertThat(disk.reads).hasSize(reads);

        pass(HOUR);
        paging.tick();
        List<JobId> done = new ArrayList<>();
        for (List<Job> jobs = offered(); !jobs.isEmpty(); jobs = offered()) {
            jobs.forEach(job -> done.add(job.id));
            jobs.forEach(job -> store.complete(job, true));
        }
        assertThat(keys).allSatisfy(key -> assertThat(done).containsSubsequence(key));
    }

    @Test
    void shouldReadTheJobsOfAGroupWithARetryBesideTwoIdleBacklogs() {
        admit(1, GROUP, JobStatus.due(1, HOUR, "oops", nowNs));
        admit(128, OTHER);
        JobId waiting = spill(1, GROUP, JobStatus.NEW).get(0).id();
        paging.tick();
        assertThat(offered()).map(job -> job.id).contains(waiting);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadJobsWhenOtherDataHasLeftNoMemory(boolean areFailed) {
        admit(10, OTHER, areFailed ? failed() : JobStatus.NEW);
        effects.memoryBytes = store.memory();
        JobId waiting = spill(1, GROUP, JobStatus.NEW).get(0).id();
        paging.tick();
        assertThat(offered()).map(job -> job.id).contains(waiting);
    }

    @Test
    void shouldMakeRoomOnlyForIdleWorkersAndOnlyWithJobsThatNoWorkerNeeds() {
        Job retry = admit(job(GROUP, JobStatus.due(1, HOUR, "oops", nowNs)));
        Job due = admit(job(GROUP, JobStatus.due(1, SECOND / 2, "oops", nowNs)));
        store.lease(admit(75, OTHER).get(0), SELF, 0);
        Job waiting = admit(job());
        spill(1, GROUP, JobStatus.NEW);
        paging.tick();
        assertThat(store.spilled()).isOne();

        store.lease(waiting, SELF, 0);
        paging.tick();
        assertThat(store.spilled()).isEqualTo(2);
        assertThat(store.all()).contains(due).doesNotContain(retry);
    }

    @Test
    void shouldNotSearchTheSameJobsAgainWhileAGroupStarves() {
        rules.backlogBytes = bytes(400);
        IntStream.range(0, 100)
                .forEach(i -> store.lease(admit(2, "$share/g" + i + "/j/#").get(0), SELF, 0));
        Job running = admit(100, OTHER).get(0);
        store.lease(running, SELF, 0);
        spill(1, GROUP, JobStatus.NEW);
        effects.memoryBytes = store.memory() / 2;
        paging.tick();
        store.lease(store.queue(OTHER).nextFor(SELF), SELF, 0);
        store.complete(running, true);

        assertThat(new Visits(paging).during(paging::tick))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(20));
        assertThat(store.spilled()).isOne();

        store.retry(store.queue(OTHER).jobs(State.LEASED).iterator().next(), JobStatus.NEW, false);
        paging.tick();
        assertThat(store.spilled())
                .as("after the last worker of a group has left")
                .isEqualTo(100);
    }

    @Test
    void shouldUnloadAnIdleJobForAStarvingGroupOnceTheDiskHasIt() {
        spill(1, GROUP, JobStatus.NEW);
        Job idle = store.admit(job(OTHER, JobStatus.NEW), JobStore.Entry.UNWRITTEN, false);
        store.confirm(idle);
        effects.memoryBytes = store.memory();
        paging.tick();
        assertThat(idle.isOpen()).isTrue();

        store.writeRow(idle);
        settle();
        paging.tick();
        assertThat(idle.isOpen()).isFalse();
    }

    @Test
    void shouldReadJobsWhenPublishersHaveFilledTheMemoryWithTheirIndex() {
        effects.memoryBytes = 3 * rules.backlogBytes;
        effects.otherBytes = replication::overheadBytes;
        admit(1, GROUP, failed());
        while (room.hasRoomForIndex(JOB_BYTES)) {
            spill(job(JobHeaders.DEDUP_ID, "id" + store.spilled()));
            settle();
        }
        long spilled = store.spilled();
        assertThat(work()).hasSize((int) spilled);
    }

    @Test
    void shouldKeepTheErrorsOfMoreFailedJobsThanTheMemoryHoldsErrors() {
        rules.backlogBytes = 8 << 20;
        List<String> errors = IntStream.range(0, 1500)
                .mapToObj(number -> number + "x".repeat(1000))
                .toList();
        for (String error : errors) {
            Job job = admit(job());
            store.lease(job, SELF, 0);
            store.fail(job, JobStatus.failed(1, 0, error, nowNs));
            room.advance();
        }
        paging.tick();
        offered();
        assertThat(stored(GROUP)).map(job -> job.status().error()).isEqualTo(errors);
        assertThat(store.all()).isNotEmpty().allMatch(job -> job.status.error().endsWith("x"));
        assertThat(store.table().errors.bytes()).isLessThan(1 << 20);
    }

    @Test
    void shouldStartAKeyBehindALargeBacklogWithTheFirstRead() {
        JobCopy first = spillOrdered(3 * Segment.JOBS, "busy").get(0);
        JobCopy late = spillOrdered(1, "late").get(0);
        assertThat(offered()).map(job -> job.id).containsExactly(first.id(), late.id());
        assertThat(disk.reads).hasSize(2);
        assertThat(store.all()).hasSize(2);
    }

    @Test
    void shouldStartANewKeyWhileTheMemoryIsFullOfBlockedJobs() {
        IntStream.range(0, 64).forEach(i -> admit(ordered("busy")));
        store.lease(offered().get(0), SELF, 0);
        spillOrdered(100, "busy");
        JobCopy late = spillOrdered(1, "late").get(0);
        assertThat(offered()).map(job -> job.id).containsExactly(late.id());
        assertThat(store.spilled()).isEqualTo(100);
    }

    @Test
    void shouldRefillAKeyFromHalfOfItsPart() {
        rules.backlogBytes = 256 * bytes(8);
        IntStream.range(1, 30).forEach(number -> spill(ordered("k", number)));
        List<Integer> loaded = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            Job first = offered().get(0);
            loaded.add(store.all().size());
            store.complete(first, true);
        }
        assertThat(loaded).containsExactly(8, 7, 6, 5, 8, 7);
    }

    @Test
    void shouldReadTheJobFirstThatKeepsALaterOneInMemoryWaiting() {
        admit(70, OTHER);
        admit(1, GROUP);
        JobCopy first = spillOrdered(1, "k").get(0);
        spillOrdered(1, "other");
        Job second = admit(ordered("k"));
        assertThat(offered()).contains(store.get(first.id())).doesNotContain(second);
        assertThat(store.spilled()).isOne();
    }

    @Test
    void shouldNotHoldBackAJobForOtherKeysLaterJobsOrOtherNames() {
        disk.unreadable.add(Table.SEGMENT_JOBS);
        spillOrdered(1, "other");
        group(OTHER);
        spill(new JobCopy(OTHER, ordered("k").message(), JobStatus.NEW));
        Job job = admit(ordered("k"));
        spillOrdered(1, "k");
        assertThat(offered()).containsExactly(job);
    }

    @Test
    void shouldReadTheNextJobOfAKeyWhenAnotherKeyTakesTheSameMemory() {
        spill(ordered("k", 1));
        JobCopy next = ordered("k", 2);
        spill(next);
        store.complete(offered().get(0), true);
        Job other = admit(ordered("l", 3));
        assertThat(offered()).map(job -> job.id).containsExactlyInAnyOrder(next.id(), other.id);
    }

    static LongStream seeds() {
        return Seeds.of(30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepTheOrderOfEachKeyAcrossDiskAndMemory(long seed) {
        Random random = Seeds.random(seed);
        Map<String, Deque<JobId>> open = new TreeMap<>();
        for (int round = 0; round < 20 || !open.isEmpty(); round++) {
            for (int i = round < 20 ? random.nextInt(12) : 0; i > 0; i--) {
                String key = "k" + random.nextInt(5);
                JobCopy job = ordered(key);
                open.computeIfAbsent(key, first -> new ArrayDeque<>()).add(job.id());
                store.admit(job, JobStore.Entry.AT_ONCE, store.bytes() > bytes(20) || random.nextBoolean());
            }
            List<Job> offered = offered();
            assertThat(offered)
                    .map(job -> job.id)
                    .containsExactlyInAnyOrderElementsOf(
                            open.values().stream().map(Deque::element).toList());
            for (Job job : offered) {
                if (random.nextInt(4) == 0) {
                    store.unload(job);
                } else {
                    open.get(job.order.key()).remove();
                    store.complete(job, true);
                }
            }
            open.values().removeIf(Deque::isEmpty);
        }
    }
}
