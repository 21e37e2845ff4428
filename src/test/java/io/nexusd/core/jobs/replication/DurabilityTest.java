package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.core.jobs.replication.Durability.Outcome;
import io.nexusd.core.jobs.replication.Durability.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DurabilityTest extends PartsFixture {
    private final Progress jobs = new Progress();
    private final Progress ids = new Progress();
    private final Durability durability = new Durability(
            disk, table::flush, () -> List.of(jobs, ids), () -> List.of(jobs, ids), () -> Kept.IN_MEMORY);
    private final List<Outcome> outcomes = new ArrayList<>();
    private int writes;

    private void advance() {
        durability.release();
        disk.answer();
        durability.release();
    }

    @Test
    void shouldWaitForTheCommitOfTheHeadsAndStateWhereANewJobWouldBe() {
        copy(SELF, null, 1);
        durability.await(Scope.CHANGES, outcomes::add);
        assertThat(durability.release()).isFalse();
        assertThat(durability.isWaiting()).isTrue();
        disk.answer();
        assertThat(disk.rows(Table.SEGMENTS)).hasSize(1);
        assertThat(durability.release()).isTrue();
        assertThat(outcomes).containsExactly(new Outcome(Kept.IN_MEMORY, false, Optional.empty()));
        assertThat(List.of(durability.isWaiting(), durability.release())).containsOnly(false);
    }

    @Test
    void shouldLookAtAllOpenChangesOnceForTheWaitsOfATurn() {
        List<Progress> open = new ArrayList<>();
        AtomicInteger walks = new AtomicInteger();
        Durability shared = new Durability(
                disk,
                table::flush,
                () -> {
                    walks.incrementAndGet();
                    return List.copyOf(open);
                },
                () -> List.of(open.getLast()),
                () -> Kept.ON_DISK);
        for (int group = 0; group < 3; group++) {
            open.add(new Progress());
            open.getLast().onAdded();
            shared.await(Scope.ADDITIONS, outcomes::add);
        }
        disk.answer();
        open.get(0).onAnswered(1, Kept.ON_DISK);
        open.get(2).onAnswered(1, Kept.ON_DISK);
        shared.release();
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.ON_DISK);
        open.get(1).giveUp(false);
        shared.release();

        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.ON_DISK, Kept.NOWHERE, Kept.NOWHERE);
        assertThat(walks).hasValue(1);
    }

    @Test
    void shouldWaitForStatusesOnlyIfAskedTo() {
        jobs.onAdded();
        jobs.onChanged();
        durability.await(Scope.CHANGES, outcomes::add);
        jobs.onAnswered(1, Kept.ON_DISK);
        advance();
        assertThat(outcomes).isEmpty();
        jobs.onAdded();
        jobs.onChanged();
        durability.await(Scope.ADDITIONS, outcomes::add);
        jobs.onAnswered(2, Kept.ON_DISK);
        advance();
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.ON_DISK);
        jobs.onAnswered(3, Kept.IN_MEMORY);
        advance();
        assertThat(outcomes).map(Outcome::replica).containsExactly(Kept.ON_DISK, Kept.IN_MEMORY);
    }

    @Test
    void shouldStateTheWorstOutcomeOfJobsAndIds() {
        jobs.onAdded();
        ids.onAdded();
        durability.await(Scope.ADDITIONS, outcomes::add);
        jobs.giveUp(false);
        advance();
        assertThat(outcomes).isEmpty();
        ids.onAnswered(1, Kept.ON_DISK);
        advance();
        assertThat(outcomes).containsExactly(new Outcome(Kept.NOWHERE, true, Optional.empty()));
    }

    @Test
    void shouldWriteOnceWhenTheReplicaHasReceivedTheJobs() {
        jobs.onAdded();
        durability.awaitReplicaFirst(() -> writes++, outcomes::add);
        advance();
        assertThat(writes).isZero();
        assertThat(durability.wantsReceipt()).isTrue();
        jobs.received = 1;
        advance();
        assertThat(writes).isOne();
        assertThat(durability.wantsReceipt()).isFalse();
        assertThat(outcomes).isEmpty();
        jobs.onAnswered(1, Kept.ON_DISK);
        advance();
        assertThat(writes).isOne();
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void shouldNeedNoReceiptWithoutADisk() {
        disk.isOn = false;
        jobs.onAdded();
        durability.awaitReplicaFirst(() -> writes++, outcomes::add);
        assertThat(writes).isOne();
        assertThat(durability.wantsReceipt()).isFalse();
    }

    @Test
    void shouldWriteASuccessorOnlyWhenTheReplicaHasCommittedIt() {
        jobs.onAdded();
        durability.awaitStoredReplicaFirst(() -> writes++, outcomes::add);
        assertThat(durability.wantsReceipt()).isFalse();
        jobs.received = 1;
        advance();
        assertThat(writes).isZero();
        jobs.onAnswered(1, Kept.ON_DISK);
        advance();
        assertThat(writes).isOne();
        assertThat(outcomes).map(Outcome::isCommitted).containsExactly(true);
    }

    @Test
    void shouldRepeatAFailedCommitWhenTheDiskWorksAgain() {
        List<String> done = new ArrayList<>();
        disk.setFailing(true);
        durability.awaitSuccess(() -> done.add("done"));
        advance();
        durability.tick();
        assertThat(durability.isWaiting()).isFalse();
        assertThat(done).isEmpty();
        disk.setFailing(false);
        for (int tick = 0; tick < 2; tick++) {
            durability.tick();
            advance();
            assertThat(done).hasSize(1);
        }
    }
}
