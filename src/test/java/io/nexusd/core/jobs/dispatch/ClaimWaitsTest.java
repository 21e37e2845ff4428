package io.nexusd.core.jobs.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.Visits;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobStatus;
import io.nexusd.proto.notes.Wire.GroupState;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClaimWaitsTest extends DispatchFixture {
    private final ClaimWaits waits = new ClaimWaits(peers, groups);

    private void addWorkerAtPeer() {
        announce(peer, GroupState.newBuilder().setWorkers(1));
    }

    private Job uncertain() {
        return store.admit(job(), JobStore.Entry.UNCERTAIN, false);
    }

    @Test
    void shouldWaitSevenSecondsForTheWorkersOfALostMember() {
        addWorkerAtPeer();
        group(OTHER);
        waits.onLost(peer);
        assertThat(List.of(waits.awaits(GROUP), waits.awaits(OTHER), waits.isEmpty()))
                .containsExactly(true, false, false);
        assertAfter(7 * SECOND, waits::expire);
        assertThat(List.of(waits.awaits(GROUP), waits.isEmpty(), waits.expire()))
                .containsExactly(false, true, false);
    }

    @Test
    void shouldWaitForADrainingMemberOnlyFromTheEndOfItsProcess() {
        addWorkerAtPeer();
        peers.onDraining(peer);
        waits.onLost(peer);
        assertThat(waits.isEmpty()).isTrue();
        TestPeers.refuse(peers, peer);
        pass(2 * SECOND);
        waits.onLost(peer);
        assertAfter(5 * SECOND, waits::expire);
    }

    @Test
    void shouldWaitForNobodyAfterAProcessWithoutWorkers() {
        group(GROUP);
        waits.onRestart(0);
        assertThat(waits.isEmpty()).isTrue();
    }

    @Test
    void shouldHoldOrderedJobsForAWholeLeaseAfterARestart() {
        Job plain = admit(job());
        Job ordered = admit(ordered("k"));
        Job later = admit(job(GROUP, delayed(HOUR)));
        waits.onRestart(2);
        worker(GROUP);
        assertThat(waits.workers()).isEqualTo(2);
        assertThat(List.of(plain, ordered, later)).map(waits::holds).containsExactly(true, true, false);
        assertAfter(7 * SECOND, waits::expire);
        assertThat(List.of(plain, ordered)).map(waits::holds).containsExactly(false, true);
        assertAfter(23 * SECOND, waits::expire);
        assertThat(waits.holds(ordered)).isFalse();
        assertThat(waits.workers()).isOne();
    }

    @Test
    void shouldHoldOrderedJobsForASecondOnceAllWorkersHaveReturned() {
        Job ordered = admit(ordered("k"));
        waits.onRestart(1);
        pass(10 * SECOND);
        waits.expire();
        worker(GROUP);
        assertThat(waits.expire()).isFalse();
        assertAfter(SECOND, waits::expire);
        assertThat(waits.holds(ordered)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 5000", "1, 4999, 5000", "1, 5001, 5001", "0, 0, 0"})
    void shouldDeferARejectedJobThatHasRunUntilTheWaitIsOver(int deliveries, long delayMs, long deferredMs) {
        Job job = uncertain();
        waits.onRestart(1);
        pass(2 * SECOND);
        waits.onRejection(job);
        assertThat(waits.bytes()).isEqualTo(48);
        JobStatus status = JobStatus.due(deliveries, delayMs, "error", nowNs);
        assertThat(waits.deferred(job, status)).isEqualTo(JobStatus.due(deliveries, deferredMs, "error", nowNs));
        assertThat(waits.deferred(job, status)).as("the next time").isSameAs(status);
    }

    @Test
    void shouldRememberOnlyRejectionsOfUncertainJobsDuringAWait() {
        Job job = uncertain();
        waits.onRejection(job);
        waits.onRestart(1);
        waits.onRejection(admit(job()));
        assertThat(waits.bytes()).isZero();
        waits.onRejection(job);
        pass(7 * SECOND);
        waits.expire();
        assertThat(waits.bytes()).isZero();
    }

    @Test
    void shouldKeepARejectionWhileItsOwnGroupStillWaits() {
        Job job = uncertain();
        group(OTHER);
        waits.onRestart(1);
        pass(SECOND);
        addWorkerAtPeer();
        waits.onLost(peer);
        waits.onRejection(job);
        pass(6 * SECOND);
        assertThat(waits.expire()).isTrue();
        assertThat(waits.bytes()).isEqualTo(48);
    }

    @Test
    void shouldVisitNoGroupBeforeAWaitEnds() {
        IntStream.range(0, 100).forEach(i -> group("$share/g" + i + "/j/#"));
        waits.onRestart(1);
        pass(6 * SECOND);
        assertThat(new Visits(waits).during(waits::expire))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(10));
    }

    @Test
    void shouldEndEachWaitAtItsOwnTime() {
        group(OTHER);
        waits.onRestart(2);
        pass(SECOND);
        addWorkerAtPeer();
        waits.onLost(peer);
        assertAfter(6 * SECOND, waits::expire);
        assertThat(List.of(waits.awaits(GROUP), waits.awaits(OTHER))).containsExactly(true, false);
        assertAfter(SECOND, waits::expire);
        assertThat(waits.awaits(GROUP)).isFalse();
    }
}
