package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.model.Envelopes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.model.Rank;
import io.nexusd.proto.jobs.JobData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the transitions of the store count, write and report. */
class JobAccountingTest extends JobFixture {
    private static final NodeId PEER = new NodeId("peer");

    @BeforeEach
    void addStandby() {
        standby.join(Rank.SERVER_WITH_DISK);
    }

    /** The statuses that the standby has got apart from their jobs. */
    private List<JobStatus> changed() {
        settle();
        return standby.changed();
    }

    /** Admits a job, and lets the standby take it. */
    private Job copied(JobCopy copy) {
        Job job = admit(copy);
        settle();
        return job;
    }

    private Job leased(NodeId node, int holdMs) {
        Job job = copied(job());
        store.lease(job, node, holdMs);
        return job;
    }

    private boolean isLeaseWritten() {
        store.advanceLeases(false);
        return !changed().isEmpty();
    }

    private Job followed() {
        Job job = admit(job());
        store.follow(job, new Job.Receipt() {
            @Override
            public NodeId origin() {
                return SELF;
            }

            @Override
            public void settle(NodeId node, boolean isDelivered) {
                effects.events.add(node.value() + " " + isDelivered);
            }
        });
        return job;
    }

    @Test
    void shouldWriteALocalLeaseThatLasts() {
        store.complete(leased(SELF, 0), true);
        Job job = leased(SELF, 0);
        assertThat(store.advanceLeases(false)).isTrue();
        assertThat(stored(GROUP)).map(JobCopy::deliveries).containsExactly(0);
        assertAfter(20, this::isLeaseWritten);
        assertThat(store.advanceLeases(false)).isFalse();
        assertThat(stored(GROUP)).map(JobCopy::deliveries).containsExactly(1);
        store.retry(job, JobStatus.NEW, false);
        assertThat(changed()).map(JobStatus::deliveries).containsExactly(1, 0);
    }

    @Test
    void shouldWriteARemoteLeaseOnlyIfItOutlastsItsNode() {
        leased(PEER, 0);
        Job job = leased(PEER, 7000);
        store.setHold(job, 8000);
        assertAfter(500, this::isLeaseWritten);
        store.setHold(job, 8000);
        store.setHold(job, 9000);
        assertThat(changed()).map(status -> status.lease().durationMs()).containsExactly(8000, 9000);
    }

    @Test
    void shouldWriteLeasesAtOnceInADrainOrForASecondAttempt() {
        store.lease(copied(job(GROUP, JobStatus.NEW.started())), SELF, 0);
        assertThat(changed()).hasSize(1);
        leased(PEER, 7000);
        store.advanceLeases(true);
        assertThat(changed()).hasSize(2);
    }

    @Test
    void shouldWriteAJobThatIsClaimedBeforeItsConfirmation() {
        Job job = store.admit(job(), JobStore.Entry.UNWRITTEN, false);
        assertThat(disk.bodies()).isEmpty();
        store.claim(job, PEER, 1, 7000);
        assertThat(disk.bodies()).hasSize(1);
    }

    @Test
    void shouldWriteAClaimedLeaseLikeAGrantedOne() {
        Job job = copied(job());
        store.claim(job, PEER, 3, 7000);
        assertThat(effects.balance).isZero();
        assertAfter(500, this::isLeaseWritten);
        store.regrant(job, new NodeId("next"), 3, 7000);
        assertThat(effects.balance).isZero();
        store.regrant(copied(job()), SELF, 1, 7000);
        assertThat(effects.balance).isOne();
        assertThat(changed()).map(JobStatus::deliveries).containsExactly(3, 3, 1);
    }

    @Test
    void shouldCountEndsAndRedeliveries() {
        store.complete(leased(SELF, 0), true);
        store.complete(leased(SELF, 0), false);
        store.fail(leased(SELF, 0), failed());
        Job polled = admit(job());
        store.detach(polled, JobStatus.leased(1, new JobStatus.Lease(1, 10), "", nowNs));
        assertThat(store.queue(GROUP).redelivered()).isZero();
        store.retry(polled, JobStatus.NEW.started(), false);
        pass(5);
        store.completeDetached(polled, JobData.getDefaultInstance());
        assertThat(store.queue(GROUP))
                .extracting(
                        GroupQueue::done,
                        GroupQueue::deadLetters,
                        GroupQueue::redelivered,
                        GroupQueue::progressNs,
                        GroupQueue::bytes)
                .containsExactly(2L, 2L, 1L, nowNs, bytes(1));
        assertThat(effects.events).containsExactly("failed j/1");
    }

    @Test
    void shouldSettleEachReceiptOnce() {
        Job remote = followed();
        store.lease(remote, PEER, 0);
        store.complete(remote, true);
        Job local = followed();
        store.lease(local, SELF, 0);
        assertThat(effects.events).containsExactly("peer true");
        store.complete(local, true);
        store.drop(followed(), Removal.DELETED);
        store.replace(List.of(followed().place()), outcome -> {});
        assertThat(effects.events).containsExactly("peer true", "self true", "self false", "self false");
    }

    @Test
    void shouldExpireOnlyJobsThatAreNotRunning() {
        List<Job> jobs = Stream.generate(() -> admit(new JobCopy(
                        GROUP,
                        Packed.of(
                                Envelopes.of("id", "j", "x", 1, nowNs + ns(50)).numbered(clock.next())),
                        JobStatus.NEW)))
                .limit(3)
                .toList();
        admit(job());
        store.lease(jobs.get(0), SELF, 0);
        store.detach(jobs.get(1), JobStatus.leased(1, new JobStatus.Lease(1, 100), "", nowNs));
        assertAfter(50, () -> {
            store.tick();
            return !jobs.get(2).isOpen();
        });
        assertThat(store.all()).hasSize(3);
    }

    @Test
    void shouldOfferARetriedJobToOtherNodesFirst() {
        Job job = leased(PEER, 0);
        GroupQueue queue = store.queue(GROUP);
        store.retry(job, JobStatus.due(1, 40, "", nowNs), true);
        assertThat(queue.delayed()).isOne();
        assertThat(queue.oldest()).isEqualTo(job);
        assertAfter(40, () -> {
            store.wake(queue);
            return queue.availableFor(SELF) == 1;
        });
        assertThat(queue.delayed()).isZero();
        assertThat(queue.nextFor(SELF)).isEqualTo(job);
        assertThat(queue.nextFor(PEER)).isNull();
        assertAfter(250, () -> {
            store.wake(queue);
            return queue.availableFor(PEER) == 1;
        });
        assertThat(queue.availableFor(SELF)).isOne();
    }

    @Test
    void shouldCountEveryStateThatIsQueued() {
        admit(job());
        admit(job(GROUP, delayed(5)));
        admit(ordered("k"));
        store.admit(job(), JobStore.Entry.UNCERTAIN, false);

        store.admit(job(GROUP, delayed(5)), JobStore.Entry.UNCONFIRMED, false);
        assertThat(store.queue(GROUP).queued()).isEqualTo(5);
        assertThat(store.queue(GROUP).scheduledBytes()).isEqualTo(bytes(2));
    }

    @Test
    void shouldChargeEachErrorTextOnceAndReleaseIt() {
        List<Job> jobs = admit(2, GROUP, JobStatus.due(1, 0, "oops", 0));
        assertThat(store.memory() - store.bytes()).isEqualTo(112 + 2 * 4 + 2 * (100 + 32));
        assertThat(jobs.get(0).noteBytes()).isEqualTo(JOB_BYTES + 3 * 4);
        store.merge(jobs.get(0), JobStatus.due(2, 0, "other", 0));
        store.purge(GROUP, Removal.DELETED);
        assertThat(store.memory()).isZero();
    }

    @Test
    void shouldReplaceNewErrorsBeyondTheLimit() {
        String fillsTheLimit = "x".repeat(((1 << 20) - 112) / 2);
        UnaryOperator<String> kept = error ->
                admit(job(GROUP, JobStatus.due(1, 0, error, 0))).status().error();
        assertThat(Stream.of(fillsTheLimit, "new", fillsTheLimit).map(kept))
                .map(error -> error.contains("not kept"))
                .containsExactly(false, true, false);
        store.setErrorLimit(2 << 20);
        assertThat(kept.apply("new")).isEqualTo("new");
    }

    @Test
    void shouldLimitTheErrorsInANote() {
        assertThat(Job.takeForNote(new ArrayDeque<>(Collections.nCopies(
                        70, new JobOutcome(job().id(), Result.RETURNED, JobStatus.due(1, 0, "x".repeat(1024), 0))))))
                .hasSize(64);
    }

    @Test
    void shouldWaitForALaggingStandbyOnlyWithinTheScope() {
        Job job = copied(job());
        standby.lags = true;
        store.complete(job, true);
        List<Durability.Scope> done = new ArrayList<>();
        Stream.of(Durability.Scope.values())
                .forEach(scope -> store.durability().await(scope, outcome -> done.add(scope)));
        settle();
        assertThat(done).containsExactly(Durability.Scope.ADDITIONS);
        standby.lags = false;
        settle();
        assertThat(done).containsExactly(Durability.Scope.ADDITIONS, Durability.Scope.CHANGES);
    }
}
