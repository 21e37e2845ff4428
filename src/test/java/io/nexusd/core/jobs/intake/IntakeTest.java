package io.nexusd.core.jobs.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.core.jobs.store.Admission;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.Copies;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Rank;
import io.nexusd.model.Settings.BacklogPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IntakeTest extends JobFixture {
    private final Intake intake = new Intake(parts, room, rules);
    private final List<Intake.Confirmation> confirmations = new ArrayList<>();

    private Admission publish(JobCopy job, boolean isSoleReceiver) {
        Intake.Batch batch = intake.begin();
        Admission admission = batch.add(job, false, isSoleReceiver);
        batch.confirm(confirmations::add);
        settle();
        return admission;
    }

    private List<Job> nearlyFill() {
        disk.isOn = false;
        worker(GROUP);
        return admit(56, GROUP);
    }

    @ParameterizedTest
    @CsvSource({
        "NOWHERE, false, false, 1, 0",
        "NOWHERE, true, false, 1, 1",
        "NOWHERE, true, true, 2, 1",
        "IN_MEMORY, false, false, 2, 0",
        "IN_MEMORY, true, false, 2, 1",
        "ON_DISK, true, false, 2, 2"
    })
    void shouldStateTheCopies(Kept kept, boolean hasDisk, boolean isDiskACopy, int nodes, int disks) {
        if (kept != Kept.NOWHERE) {
            standby.join(kept == Kept.ON_DISK ? Rank.SERVER_WITH_DISK : Rank.SERVER);
        }
        disk.isOn = hasDisk;
        rules.isDiskACopy = isDiskACopy;
        assertThat(publish(job(), true)).isEqualTo(Admission.UNATTENDED);
        assertThat(confirmations.get(0).copies()).isEqualTo(new Copies(nodes, disks));
        assertThat(store.queue(GROUP).availableFor(SELF)).isOne();
    }

    @Test
    void shouldStateOneCopyOfAJobThatTheStandbyDeclines() {
        standby.join(Rank.SERVER);
        publish(job(), true);
        standby.isDeclining = true;
        publish(job(), true);
        assertThat(confirmations).map(one -> one.copies().nodes()).containsExactly(2, 1);
    }

    @ParameterizedTest
    @CsvSource({"false, 1, WAITING", "true, 1, UNCONFIRMED", "false, 2, UNCONFIRMED"})
    void shouldKeepAJobFromWorkersWhileItsPublishMayFail(boolean hasDisk, int minCopies, State state) {
        disk.isOn = hasDisk;
        rules.minCopies = minCopies;
        intake.begin().add(job(), false, true);
        assertThat(store.all()).map(Job::state).containsExactly(state);
    }

    @Test
    void shouldWithdrawAJobWithoutItsSecondCopyAtOnce() {
        nearlyFill();
        rules.minCopies = 2;
        standby.join(Rank.SERVER);
        assertThat(intake.hasEnoughNodes()).isTrue();
        replication.setEnabled(false);
        assertThat(intake.hasEnoughNodes()).isFalse();
        publish(job(), true);
        assertThat(confirmations)
                .containsExactly(new Intake.Confirmation(Copies.NONE, Optional.of(Intake.NO_STANDBY), false));
        assertThat(effects.removed).isEqualTo(Map.of(Removal.UNCONFIRMED, 1L));
    }

    @Test
    void shouldSlowASoleReceiversPublisherUntilThereIsRoom() {
        List<Job> jobs = nearlyFill();
        assertThat(publish(job(), false)).isEqualTo(Admission.QUEUED);
        assertThat(confirmations).hasSize(1);
        publish(job(), true);
        assertThat(intake.advance()).isTrue();
        assertThat(confirmations).hasSize(1);
        jobs.forEach(job -> store.complete(job, true));
        assertThat(intake.advance()).isFalse();
        assertThat(confirmations).hasSize(2);
    }

    @Test
    void shouldNotTieAPublisherToSlowWorkersIfTheDiskHasRoom() {
        nearlyFill();
        disk.isOn = true;
        publish(job(), true);
        assertAfter(100, () -> !intake.advance());

        publish(job(), true);

        assertThat(confirmations).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"REFUSE, true, 1000", "BLOCK, false, 5000"})
    void shouldStopWaitingForStalledWorkers(BacklogPolicy policy, boolean isSoleReceiver, long ms) {
        nearlyFill();
        rules.whenFull = policy;
        publish(job(), isSoleReceiver);
        assertAfter(ms, () -> !intake.advance());
    }

    @ParameterizedTest
    @CsvSource({"DROP_OLDEST, DISPLACING", "DROP_NEWEST, DROPPED"})
    void shouldCountWhatAPolicyDrops(BacklogPolicy policy, Admission admission) {
        disk.isOn = false;
        rules.whenFull = policy;
        admit(64, GROUP);
        assertThat(publish(job(), true)).isEqualTo(admission);
        assertThat(confirmations).hasSize(1);
        assertThat(effects.removed).isEqualTo(Map.of(Removal.POLICY, 1L));
        assertThat(effects.balance).isEqualTo(64);
    }

    @Test
    void shouldDropALateJobOnlyWithoutMemoryAndDisk() {
        effects.memoryBytes = 0;
        intake.addLate(job());
        disk.isOn = false;
        intake.addLate(job());
        assertThat(effects.removed).isEqualTo(Map.of(Removal.UNADMITTED, 1L));
        effects.memoryBytes = JOB_BYTES;
        intake.addLate(job());
        assertThat(effects.balance).isEqualTo(2);
    }

    @Test
    void shouldReportAMissingJobAsUndeliveredUnlessItMayHaveSpilled() {
        List<Boolean> reports = new ArrayList<>();
        intake.follow(job().id(), SELF, (node, isDelivered) -> reports.add(isDelivered));
        assertThat(reports).containsExactly(false);
        spill(1, GROUP, delayed(HOUR));
        intake.follow(
                spill(1, GROUP, JobStatus.NEW).get(0).id(), SELF, (node, isDelivered) -> reports.add(isDelivered));
        assertThat(reports).hasSize(1);
    }
}
