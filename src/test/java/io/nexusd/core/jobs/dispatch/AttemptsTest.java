package io.nexusd.core.jobs.dispatch;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.WorkerTerms;
import io.nexusd.proto.notes.Wire.GroupState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AttemptsTest extends DispatchFixture {
    private boolean report(NodeId from, Job job, Result result, JobStatus status) {
        return attempts.onOutcome(from, new JobOutcome(job.id, result, status));
    }

    @ParameterizedTest
    @CsvSource({
        "0, false, false, 0",
        "0, true, false, 7000",
        "0, false, true, 30000",
        "100, true, true, 7000",
        "9000, true, true, 9000"
    })
    void shouldHoldAJobForAClaimAndAKeyForItsLease(int leaseMs, boolean claims, boolean isOrdered, int holdMs) {
        assertThat(Attempts.holdMs(
                        WorkerTerms.newBuilder()
                                .setLeaseMs(leaseMs)
                                .setClaims(claims)
                                .build(),
                        isOrdered))
                .isEqualTo(holdMs);
    }

    @Test
    void shouldLearnThatAJobIsRunning() {
        Job job = admit(ordered("k"));
        report(peer, job, Result.RUNNING, JobStatus.NEW);
        assertThat(job.running()).isEqualTo(JobStatus.NEW.started().with(new JobStatus.Lease(0, 30_000)));
        report(SELF, job, Result.RUNNING, lease(1, 0));
        assertThat(job.running().lease().durationMs()).isEqualTo(30_000);
        report(peer, job, Result.RUNNING, lease(1, 0));
        assertThat(job.running().lease().durationMs()).isEqualTo(10_000);
        Job later = admit(job());
        assertThat(report(peer, later, Result.RUNNING, lease(4, 0))).isFalse();
        assertThat(later.running().deliveries()).isEqualTo(4);
    }

    @Test
    void shouldEndAFailedJobThatAWorkerReportsAsDone() {
        Job job = admit(job(GROUP, failed()));
        assertThat(job.isOpen()).isTrue();
        report(peer, job, Result.DONE, JobStatus.NEW);
        assertThat(store.queue(GROUP).done()).isOne();
        assertThat(report(peer, job, Result.RETURNED, JobStatus.NEW)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 900, own", "2, 500, own", "2, 501, other", "3, 0, other"})
    void shouldMergeOnlyALaterStatus(int deliveries, int delayMs, String error) {
        Job job = admit(job(GROUP, JobStatus.due(2, 500, "own", nowNs)));
        report(peer, job, Result.RETURNED, JobStatus.due(deliveries, delayMs, "other", nowNs));
        assertThat(job.status().error()).isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource({"0, 2, WAITING", "0, 1, DETACHED", "5, 2, DETACHED"})
    void shouldEndAnInheritedLeaseOnlyForItsAttempt(long holder, int attempt, State state) {
        Job job = admit(job());
        store.detach(job, lease(2, holder));
        report(peer, job, Result.RETURNED, JobStatus.due(attempt, 0, "", 0));
        assertThat(job.state()).isEqualTo(state);
    }

    @ParameterizedTest
    @CsvSource({"0, node of its worker", "5, without a report"})
    void shouldEndALeaseAtItsTime(long holder, String error) {
        Job job = admit(job());
        store.detach(job, lease(1, holder));
        assertAfter(10 * SECOND, () -> {
            attempts.expire(store.queue(GROUP));
            return job.state() == State.WAITING;
        });
        assertThat(job.status().error()).contains(error);
    }

    @ParameterizedTest
    @CsvSource({"1, true, 1, 0", "1, true, 0, 1", "2, true, 1, 1", "1, false, 1, 1"})
    void shouldAvoidTheNodeOfAFailedAttemptIfOnlyOthersHaveFurtherWorkers(
            int ofPeer, boolean hasOwn, int deliveries, int available) {
        announce(peer, GroupState.newBuilder().setWorkers(ofPeer));
        if (hasOwn) {
            worker(GROUP);
        }
        assertThat(report(peer, leasedTo(peer), Result.RETURNED, JobStatus.due(deliveries, 0, "", 0)))
                .isFalse();
        assertThat(store.queue(GROUP).availableFor(peer)).isEqualTo(available);
    }

    @ParameterizedTest
    @CsvSource({"0, WAITING", "1, DELAYED", "2, FAILED"})
    void shouldApplyTheRetryPolicyToStartedJobs(int deliveries, State state) {
        rules.declare(GROUP, "w attempts=2 backoff-ms=1");
        members.declare(rules.declared);
        Job job = leasedTo(SELF);
        assertThat(report(SELF, job, Result.RETURNED, JobStatus.due(deliveries, 0, "", 0)))
                .isTrue();
        assertThat(job.state()).isEqualTo(state);
    }
}
