package io.nexusd.core.jobs.dispatch;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.proto.jobs.LeaseVerdict.LEASE_APPLIED;
import static io.nexusd.proto.jobs.LeaseVerdict.LEASE_IN_DOUBT;
import static io.nexusd.proto.jobs.LeaseVerdict.LEASE_OVER;
import static io.nexusd.proto.jobs.LeaseVerdict.LEASE_UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseOrder.Verb;
import io.nexusd.proto.jobs.LeaseOrders;
import io.nexusd.proto.jobs.LeaseVerdict;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseOwnerTest extends DispatchFixture {

    private final LeaseOwner owner = new LeaseOwner(parts, attempts, grants, post);
    private final Job job = admit(job());

    private static LeaseOrder.Builder order(Job about, Verb verb, int attempt) {
        return LeaseOrder.newBuilder()
                .setVerb(verb)
                .setSource(about.id.source())
                .setNumber(about.id.number())
                .setAttempt(attempt)
                .setHolder(5);
    }

    private List<LeaseVerdict> send(LeaseOrder.Builder... orders) {
        LeaseOrders.Builder all = LeaseOrders.newBuilder();
        Stream.of(orders).forEach(all::addOrders);
        owner.onOrders(
                peer,
                LeaseNote.newBuilder()
                        .addGroups(OTHER)
                        .addGroups(GROUP)
                        .setOrders(all)
                        .build());
        settle();
        List<Note> answers = sentTo(peer).stream().filter(Note::hasLeases).toList();
        return answers.get(answers.size() - 1)
                .getLeases()
                .getNote()
                .getVerdicts()
                .getVerdictsList();
    }

    @ParameterizedTest
    @CsvSource({
        "ACKNOWLEDGE, 0, CLOSED, 2, 9000",
        "REJECT, 70, DELAYED, 2, 70",
        "GIVE_UP, 0, FAILED, 2, 0",
        "RELEASE, 0, WAITING, 1, 0",
        "EXTEND, 70, DETACHED, 2, 70",
        "EXTEND, 0, DETACHED, 2, 10000"
    })
    void shouldApplyAReportOnce(Verb verb, long timeMs, State state, int deliveries, long delayMs) {
        store.detach(job, lease(2, 5));
        pass(SECOND);
        assertThat(send(order(job, verb, 1), order(job, verb, 2).setHolder(6))).containsExactly(LEASE_OVER, LEASE_OVER);
        LeaseOrder.Builder report = order(job, verb, 2).setTimeMs(timeMs);
        assertThat(send(report, report)).containsExactly(LEASE_APPLIED, LEASE_APPLIED);
        assertThat(tuple(job.state(), job.status().deliveries(), job.status().delayMs(nowNs)))
                .isEqualTo(tuple(state, deliveries, delayMs));
        assertThat(owner.bytes()).isEqualTo(verb == Verb.EXTEND ? 0 : 96);
    }

    @Test
    void shouldTakeALateAcknowledgementOfTheHolderOnly() {
        letLeaseEnd();
        assertThat(send(
                        order(job, Verb.ACKNOWLEDGE, 1).setHolder(6),
                        order(job, Verb.ACKNOWLEDGE, 2),
                        order(job, Verb.REJECT, 1),
                        order(job, Verb.EXTEND, 1)))
                .containsOnly(LEASE_OVER);
        LeaseOrder.Builder late = order(job, Verb.ACKNOWLEDGE, 1);
        assertThat(send(late, late)).containsExactly(LEASE_APPLIED, LEASE_APPLIED);
        assertThat(job.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void shouldRefuseALateAcknowledgementWhileAnotherWorkerHasTheJob() {
        letLeaseEnd();
        store.detach(job, lease(2, 6));
        assertThat(send(order(job, Verb.ACKNOWLEDGE, 1))).containsExactly(LEASE_OVER);
    }

    private void letLeaseEnd() {
        store.detach(job, lease(1, 5));
        pass(11 * SECOND);
        attempts.expire(store.queue(GROUP));
        assertThat(job.state()).isEqualTo(State.WAITING);
    }

    @Test
    void shouldTakeAReportAboutAJobThatWasJustAdopted() {
        JobCopy copy = job(GROUP, lease(1, 5));
        store.admit(copy, JobStore.Entry.UNCERTAIN, false);
        send(order(store.get(copy.id()), Verb.REJECT, 1).setError("oops"));
        assertThat(store.get(copy.id()).status().error()).isEqualTo("oops");
    }

    @Test
    void shouldConfirmNoReportThatIsNotCommitted() {
        store.detach(job, lease(1, 5));
        disk.setFailing(true);
        assertThat(send(order(job, Verb.ACKNOWLEDGE, 1))).isEmpty();
    }

    @Test
    void shouldDoubtAJobThatIsLeavingOrMayCome() {
        LeaseOrder.Builder report = order(job, Verb.ACKNOWLEDGE, 1);
        NodeId next = server("next");
        store.lease(job, SELF, 0);
        disown(job, next);
        assertThat(send(report)).containsExactly(LEASE_IN_DOUBT);
        store.retry(job, JobStatus.NEW, false);
        assertThat(send(report)).containsExactly(LEASE_UNKNOWN);
        replication.onDown(next);
        TestPeers.remove(peers, next);
        assertThat(send(report)).containsExactly(LEASE_IN_DOUBT);
    }

    @ParameterizedTest
    @CsvSource({
        "CLAIM, 2, 3, true",
        "CLAIM, 2, 2, true",
        "CLAIM_REJECTED, 2, 2, false",
        "CLAIM_REJECTED, 2, 3, true",
        "CLAIM, 2, 1, false",
        "CLAIM, 2, 4, true",
        "CLAIM, 0, 0, false"
    })
    void shouldGrantAClaimUnlessALaterAttemptHasBegun(Verb verb, int deliveries, int attempt, boolean isGranted) {
        store.merge(job, JobStatus.due(deliveries, 0, "", 0));
        assertThat(send(order(job, verb, attempt))).containsExactly(isGranted ? LEASE_APPLIED : LEASE_OVER);
        assertThat(job.running().lease().durationMs()).isEqualTo(isGranted ? 7000 : 0);
    }

    @Test
    void shouldRefuseClaimsOfJobsThatCannotBeRunningThere() {
        store.detach(job, lease(1, 5));
        for (Job other : List.of(
                job,
                leasedTo(peer),
                admit(job(GROUP, failed())),
                admit(job(GROUP, delayed(HOUR))),
                store.admit(job(), JobStore.Entry.UNCONFIRMED, false))) {
            assertThat(send(order(other, Verb.CLAIM, 1))).containsExactly(LEASE_OVER);
        }
    }

    @Test
    void shouldMoveTheRunningOneOfTwoJobsOfAMessage() {
        admit(new JobCopy(OTHER, job.message(), JobStatus.NEW));
        store.lease(job, SELF, 0);
        assertThat(send(order(job, Verb.CLAIM, 1))).containsExactly(LEASE_APPLIED);
        assertThat(store.leasedTo(peer)).containsExactly(job);
    }

    @Test
    void shouldKeepAClaimedJobWhileItCannotBeGranted() {
        grants.stop();
        assertThat(send(order(job, Verb.CLAIM, 1))).containsExactly(LEASE_IN_DOUBT);
        assertThat(job.state()).isEqualTo(State.DETACHED);
    }

    @Test
    void shouldEndTheClaimOfARejectionOnceALaterAttemptIsClaimed() {
        grants.stop();
        assertThat(send(order(job, Verb.CLAIM_REJECTED, 1))).containsExactly(LEASE_IN_DOUBT);
        assertThat(send(order(job, Verb.CLAIM, 2))).containsExactly(LEASE_IN_DOUBT);

        assertThat(send(order(job, Verb.CLAIM_REJECTED, 1))).containsExactly(LEASE_OVER);
    }

    @Test
    void shouldLimitTheJobsInAnAnswer() {
        assertThat(send(
                        order(admit(large(512)), Verb.CLAIM, 1),
                        order(job, Verb.CLAIM, 1),
                        order(admit(job()), Verb.CLAIM, 1)))
                .containsExactly(LEASE_APPLIED, LEASE_APPLIED, LEASE_IN_DOUBT);
    }

    @Test
    void shouldReleaseTheKeyOfADeletedJobWhenItsHandlerEnds() {
        store.keyQueues().setHeld("w", true);
        Job deleted = admit(ordered("k"));
        Job next = admit(ordered("k"));
        store.detach(deleted, lease(1, 5));
        store.drop(deleted, Removal.DELETED);
        for (Verb verb : List.of(Verb.CLAIM, Verb.EXTEND, Verb.ACKNOWLEDGE)) {
            assertThat(next.state()).isEqualTo(State.BLOCKED);
            send(order(deleted, verb, 1));
            readPages(store::advanceKeys);
        }
        assertThat(next.state()).isEqualTo(State.WAITING);
    }

    @ParameterizedTest
    @CsvSource({"CLAIM_REJECTED, DELAYED", "CLAIM, WAITING"})
    void shouldAwaitLaterAttemptsAfterARepeatedRejection(Verb verb, State state) {
        JobCopy copy = job();
        store.admit(copy, JobStore.Entry.UNCERTAIN, false);
        Job adopted = store.get(copy.id());
        grants.claims().onRestart(1);
        assertThat(send(order(adopted, verb, 1))).containsExactly(LEASE_APPLIED);

        attempts.onOutcome(peer, new JobOutcome(adopted.id, JobOutcome.Result.RETURNED, JobStatus.due(1, 0, "", 0)));

        assertThat(adopted.state()).isEqualTo(state);
        assertThat(send(order(adopted, Verb.CLAIM, 2))).containsExactly(LEASE_APPLIED);
    }
}
