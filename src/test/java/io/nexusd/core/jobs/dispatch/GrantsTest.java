package io.nexusd.core.jobs.dispatch;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.Envelopes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.LeaseState;
import io.nexusd.proto.jobs.Take;
import io.nexusd.proto.notes.Wire.GroupState;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Outcomes;
import io.nexusd.proto.notes.Wire.Pull;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrantsTest extends DispatchFixture {
    private final NodeId second = server("second");

    @BeforeEach
    void addWorkers() {
        List.of(peer, second)
                .forEach(node -> announce(node, GroupState.newBuilder().setWorkers(1)));
    }

    private List<NodeId> offered() {
        grants.offerHere();
        grants.offerElsewhere();
        return Stream.of(SELF, peer, second)
                .filter(node -> sentTo(node).stream().anyMatch(Note::hasOffer))
                .toList();
    }

    private int pull(NodeId node, int jobs) {
        int before = store.leasedTo(node).size();
        grants.onPull(node, Pull.newBuilder().setGroup(GROUP).setJobs(jobs).build());
        return store.leasedTo(node).size() - before;
    }

    @Test
    void shouldOfferEachJobToOneNodeInTurn() {
        for (NodeId node : List.of(peer, second, peer)) {
            admit(job());
            assertThat(offered()).containsExactly(node);
            assertThat(pull(node, 5)).isOne();
            assertThat(lastTo(node).getGrant().getMore()).isFalse();
        }
        assertThat(effects.forwarded).isEqualTo(3);
        assertThat(grants.offerElsewhere()).isFalse();
    }

    @Test
    void shouldPassOverANodeThatDoesNotAnswer() {
        admit(job());
        offered();
        grants.tick();
        assertThat(grants.offerElsewhere()).isTrue();
        assertBeyond(100, () -> offered().equals(List.of(second)));
    }

    @Test
    void shouldPassOverABusyNodeAtOnce() {
        admit(job());
        offered();
        pull(peer, 0);
        assertThat(sentTo(peer)).isEmpty();
        assertThat(offered()).containsExactly(second);
    }

    @ParameterizedTest
    @CsvSource({"2, 1, false", "5, 3, true", "6, 3, true"})
    void shouldLeaveAShareToTheOtherNodeThatWasAsked(int jobs, int share, boolean hasMore) {
        admit(jobs, GROUP);
        offered();
        assertThat(pull(peer, 9)).isEqualTo(share);
        assertThat(lastTo(peer).getGrant().getMore()).isEqualTo(hasMore);
        assertThat(pull(SELF, 9)).isEqualTo(jobs - share);
    }

    @Test
    void shouldLimitTheSizeOfAGrant() {
        List.of(600, 256, 256, 1).forEach(size -> admit(large(size)));
        assertThat(List.of(pull(peer, 9), pull(peer, 9), pull(peer, 9))).containsExactly(1, 2, 1);
    }

    @Test
    void shouldGrantNoExpiredJob() {
        admit(new JobCopy(GROUP, Packed.of(Envelopes.expiring("id", "j", nowNs)), JobStatus.NEW));
        assertThat(pull(peer, 1)).isZero();
        assertThat(effects.removed).containsKey(Removal.EXPIRED);
    }

    @Test
    void shouldGrantNothingToAStrangerOrAfterTheStop() {
        admit(job());
        assertThat(pull(new NodeId("stranger"), 1)).isZero();
        grants.stop();
        assertThat(pull(peer, 1)).isZero();
    }

    @Test
    void shouldPollOnlyShortlyBeforeADelayEnds() {
        admit(job(GROUP, delayed(MINUTE)));
        assertThat(grants.offerElsewhere()).isFalse();
        assertAfter(58 * SECOND, () -> {
            grants.tick();
            return grants.offerElsewhere();
        });
        assertAfter(2 * SECOND, () -> !offered().isEmpty());
    }

    @Test
    void shouldSpreadJobsByTheNumberOfWorkers() {
        mqttWorker(GROUP);
        worker(GROUP);
        admit(30, GROUP);
        assertThat(pull(SELF, 4)).isEqualTo(4);
        assertThat(offered()).containsExactly(peer, second);
        pull(peer, 3);
        assertThat(pull(SELF, 1)).isZero();
        pull(peer, 1);
        assertThat(pull(SELF, 1)).isOne();
    }

    @Test
    void shouldNotKeepSpreadJobsForNodesThatAreBusyOrSilent() {
        mqttWorker(GROUP);
        admit(30, GROUP);
        pull(SELF, 4);
        offered();
        pull(peer, 0);
        assertThat(offered()).isEmpty();
        pass(101);
        assertThat(grants.offerElsewhere()).isTrue();
        assertThat(offered()).containsExactly(SELF);
    }

    @Test
    void shouldTakeBackTheGrantsThatAResetHasLost() {
        admit(3, GROUP);
        offered();
        pull(peer, 2);
        Job arrived = store.leasedTo(peer).get(0);
        grants.onReset(peer);
        grants.onHolding(peer, Outcomes.newBuilder().setId(99).build());
        assertThat(grants.isServed(peer)).isFalse();
        answerInquiry(peer, arrived);
        assertThat(store.leasedTo(peer)).containsExactly(arrived);
        assertThat(offered()).containsExactly(peer);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1000"})
    void shouldCountAnAttemptWhenANodeEnds(boolean hasDrained, long delayMs) {
        Job job = leasedTo(peer);
        Job held = admit(job());
        store.lease(held, peer, 7000);
        if (hasDrained) {
            peers.onDraining(peer);
        }
        grants.onDown(peer);
        assertThat(job.status()).isEqualTo(JobStatus.due(1, delayMs, Attempts.NODE_ENDED, nowNs));
        assertThat(held.state()).isEqualTo(State.DETACHED);
    }

    @Test
    void shouldOfferAgainToANodeThatReturns() {
        admit(2, GROUP);
        offered();
        grants.onDown(peer);
        pull(second, 0);
        assertThat(offered()).containsExactly(peer);
    }

    @Test
    void shouldKeepUncertainJobsUntilAllInReachHaveAnswered() {
        store.admit(job(), JobStore.Entry.UNCERTAIN, false);
        grants.inquireOfAll();
        answerInquiry(peer);
        TestPeers.setLinked(peers, second, false);
        grants.offerHere();
        assertThat(grants.offerElsewhere()).isTrue();
        assertThat(store.queue(GROUP).availableFor(peer)).isZero();
        answerInquiry(SELF);
        assertThat(offered()).isEmpty();
        // The workers of the silent node may claim the job through another one.
        pass(Attempts.CLAIM_MS);
        grants.offerHere();
        answerInquiry(peer);
        answerInquiry(SELF);
        assertThat(offered()).containsExactly(peer);
    }

    @Test
    void shouldStopWaitingForASilentNode() {
        store.admit(job(), JobStore.Entry.UNCERTAIN, false);
        grants.inquireOfAll();
        answerInquiry(SELF);
        answerInquiry(second);
        assertAfter(5 * SECOND, () -> offered().contains(second));
    }

    @Test
    void shouldAnswerAPollAfterTheCommitAndOfferAgain() {
        admit(job(GROUP, JobStatus.NEW.started()));
        offered();
        pull(peer, 0);
        grants.onTake(
                peer,
                LeaseNote.newBuilder()
                        .addGroups(GROUP)
                        .setTake(Take.newBuilder()
                                .setJobs(2)
                                .setLease(LeaseState.newBuilder().setHolder(5).setDurationMs(10_000)))
                        .build());
        assertThat(sentTo(peer)).isEmpty();
        settle();
        assertThat(post.jobsIn(lastTo(peer))).hasSize(1);
        assertThat(store.all()).map(Job::status).containsExactly(lease(2, 5));
        admit(2, GROUP);
        assertThat(offered()).contains(peer);
    }
}
