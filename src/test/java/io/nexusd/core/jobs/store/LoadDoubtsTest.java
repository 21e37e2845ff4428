package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.JobCopy;
import org.junit.jupiter.api.Test;

class LoadDoubtsTest extends JobFixture {
    private final LoadDoubts doubts = store.doubts();

    private void serveReplicas() {
        store.spill().restore(new RunId(Table.SPILLED_JOBS, GROUP, "away"), 3);
    }

    private boolean isUncertainWhenLoaded(JobCopy job) {
        store.load(job, 0);
        return store.get(job.id()).state() == Job.State.UNCERTAIN;
    }

    @Test
    void shouldAskTheWorkersForASpilledReplicaThatOneHasClaimed() {
        serveReplicas();
        JobCopy claimed = job();
        doubts.onClaimOfAbsent(claimed.id());

        assertThat(isUncertainWhenLoaded(job())).isFalse();
        assertThat(doubts.takeNeedForInquiry()).isFalse();
        assertThat(isUncertainWhenLoaded(claimed)).isTrue();
        assertThat(doubts.takeNeedForInquiry()).isTrue();
    }

    @Test
    void shouldHoldOnlySpilledReplicasWhileWorkersMayClaimThem() {
        doubts.setAwaitsClaims(GROUP::equals);
        assertThat(isUncertainWhenLoaded(job())).isFalse();

        serveReplicas();

        assertThat(isUncertainWhenLoaded(job())).isTrue();
    }

    @Test
    void shouldForgetTheClaimsWhenNoReplicaIsLeft() {
        serveReplicas();
        doubts.onClaimOfAbsent(job().id());
        doubts.tick();
        assertThat(doubts.bytes()).isPositive();

        store.spill().release("away");
        doubts.tick();

        assertThat(doubts.bytes()).isZero();
    }
}
