package io.nexusd.core.jobs.dispatch;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Jobs;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.RecordedEffects;
import io.nexusd.core.jobs.groups.Workers;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Inquire;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeasesTest extends DispatchFixture {
    private final Workers.Worker worker = worker(GROUP);
    private final JobCopy job = job();

    @BeforeEach
    void giveCredit() {
        worker.setCredit(3);
    }

    private void end(long lease, Result result, String error) {
        leases.onEnd(new Jobs.LeaseEnd(lease, result, 1, 0, error));
    }

    private List<JobOutcome> reportsTo(NodeId owner) {
        leases.flush();
        return sentTo(owner).stream()
                .flatMap(note -> decode(note.getReport()).stream())
                .toList();
    }

    private List<JobOutcome> holding(NodeId inquirer, String... sources) {
        return decode(leases.holding(
                inquirer, Inquire.newBuilder().addAllSources(List.of(sources)).build(), Stream.empty()));
    }

    @Test
    void shouldRunAJobOnceThatSeveralOwnersGrant() {
        NodeId next = server("next");
        List.of(peer, next, next).forEach(owner -> leases.accept(owner, job));
        end(1, Result.DONE, "");
        assertThat(reportsTo(next)).containsExactly(new JobOutcome(job.id(), Result.DONE));
        leases.accept(peer, job);
        assertThat(reportsTo(peer)).hasSize(2);
        assertThat(effects.leases).hasSize(1);
        assertThat(effects.balance).isOne();
    }

    @Test
    void shouldNameAnOlderEndOnlyWhileNoOwnerHasConfirmedIt() {
        Inquire ofLater =
                Inquire.newBuilder().setFirstNumber(job.id().number() + 1).build();
        leases.accept(SELF, job);
        end(1, Result.DONE, "");
        assertThat(leases.holding(peer, ofLater, Stream.empty()).getOutcomesCount())
                .isZero();
        assertThat(leases.holding(peer, Inquire.getDefaultInstance(), Stream.empty())
                        .getOutcomesCount())
                .isOne();

        leases.accept(peer, job());
        end(2, Result.DONE, "");
        Inquire ofNone = Inquire.newBuilder().setFirstNumber(Long.MAX_VALUE).build();
        assertThat(leases.holding(peer, ofNone, Stream.empty()).getOutcomesCount())
                .isOne();
    }

    @Test
    void shouldReturnAJobWithoutAFreeWorker() {
        worker.setCredit(0);
        leases.accept(peer, job);
        leases.acceptClaimed(peer, job, 99);
        leases.accept(new NodeId("stranger"), job);
        assertThat(reportsTo(peer))
                .map(one -> one.status().lease().durationMs())
                .containsExactly(0, 7000);
        assertThat(effects.forwarded).isEqualTo(2);
        assertThat(effects.balance).isZero();
    }

    @Test
    void shouldAcceptALateAcknowledgementOnce() {
        leases.accept(peer, job);
        end(1, Result.RETURNED, "");
        end(1, Result.DONE, "");
        end(1, Result.DONE, "");
        assertThat(reportsTo(peer)).map(JobOutcome::result).containsExactly(Result.RETURNED, Result.DONE);
    }

    @Test
    void shouldRetryOnAnotherWorker() {
        worker(GROUP).setCredit(3);
        leases.accept(peer, job);
        leases.accept(peer, job());
        end(1, Result.RETURNED, "oops");
        leases.accept(peer, new JobCopy(GROUP, job.message(), JobStatus.NEW.started()));
        assertThat(effects.leases).map(RecordedEffects.Lease::worker).containsExactly(1L, 2L, 2L);
    }

    @Test
    void shouldStateEndedAndRunningJobsToANewOwner() {
        NodeId next = server("next");
        List.of(job, job(), job()).forEach(each -> leases.accept(peer, each));
        end(2, Result.DONE, "");
        end(3, Result.RETURNED, "oops");
        assertThat(holding(next, "elsewhere")).isEmpty();
        assertThat(lastTo(peer).hasReport()).isTrue();
        assertThat(holding(next, "self"))
                .map(JobOutcome::result, one -> one.status().deliveries())
                .containsExactly(tuple(Result.DONE, 0), tuple(Result.RETURNED, 1), tuple(Result.RUNNING, 1));
        end(1, Result.DONE, "");
        assertThat(reportsTo(next)).hasSize(1);
    }

    @Test
    void shouldReportOnlyExtensionsThatHoldAKeyLonger() {
        leases.accept(peer, job);
        leases.accept(peer, ordered("k"));
        for (long ms : List.of(30_000L, 40_000L, 40_000L)) {
            List.of(1, 2, 3).forEach(lease -> leases.onEnd(new Jobs.LeaseEnd(lease, Result.RUNNING, 1, ms, "")));
        }
        assertThat(reportsTo(peer))
                .map(one -> one.status().lease().durationMs())
                .containsExactly(40_000);
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNING, false, false, 900, 900",
        "RUNNING, true, false, 0, 30000",
        "DISCONNECTED, true, true, 0, 30000",
        "DISCONNECTED, true, false, 0, 0",
        "DISCONNECTED, false, true, 900, 0"
    })
    void shouldKeepTheLeaseOfAHandlerThatContinues(
            Jobs.Handler handler, boolean isOrdered, boolean isDraining, int leftMs, int leaseMs) {
        leases.accept(peer, isOrdered ? ordered("k") : job);
        if (isDraining) {
            peers.onDraining(SELF);
        }
        leases.onEnd(new Jobs.LeaseEnd(1, Result.RETURNED, 1, leftMs, "", handler));
        assertThat(reportsTo(peer).get(0).status().lease().durationMs()).isEqualTo(leaseMs);
        assertThat(holding(peer)).hasSize(leaseMs > 0 ? 1 : 0);
    }
}
