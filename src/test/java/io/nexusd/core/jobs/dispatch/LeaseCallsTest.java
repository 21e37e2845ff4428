package io.nexusd.core.jobs.dispatch;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.proto.jobs.LeaseVerdict.LEASE_APPLIED;
import static io.nexusd.proto.jobs.LeaseVerdict.LEASE_IN_DOUBT;
import static io.nexusd.proto.jobs.LeaseVerdict.LEASE_OVER;
import static io.nexusd.proto.jobs.LeaseVerdict.LEASE_UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Jobs;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.RecordedEffects;
import io.nexusd.core.jobs.Visits;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseToken;
import io.nexusd.proto.jobs.LeaseVerdict;
import io.nexusd.proto.jobs.LeaseVerdicts;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseCallsTest extends DispatchFixture {
    private final LeaseCalls calls = new LeaseCalls(peers, workers, leases, post);
    private final List<LeaseVerdict> replies = new ArrayList<>();

    private void report() {
        calls.report(
                new Jobs.LeaseReport(
                        "shop",
                        LeaseToken.newBuilder().setGroup(GROUP).setOwner("peer").build(),
                        LeaseOrder.getDefaultInstance()),
                replies::add);
    }

    private void answer(NodeId node, LeaseVerdict... verdicts) {
        calls.onVerdicts(
                node,
                lastTo(node).getLeases().getNote().toBuilder()
                        .setVerdicts(LeaseVerdicts.newBuilder().addAllVerdicts(List.of(verdicts)))
                        .build(),
                List.of());
    }

    private void denyRounds(int rounds) {
        for (int i = 0; i < rounds; i++) {
            assertThat(calls.advance()).isTrue();
            answer(peer, LEASE_UNKNOWN);
            answer(SELF, LEASE_UNKNOWN);
        }
    }

    @Test
    void shouldAskTheLastOwnerFirst() {
        report();
        assertThat(calls.advance()).isTrue();
        assertThat(calls.bytes()).isEqualTo(256);
        answer(peer, LEASE_APPLIED);
        assertThat(replies).containsExactly(LEASE_APPLIED);
        assertThat(sentTo(SELF)).isEmpty();
        assertThat(calls.bytes()).isZero();
        assertThat(calls.advance()).isFalse();
    }

    @Test
    void shouldTakeALeaseForOverAfterTwoRoundsOfDenials() {
        join();
        report();
        answer(peer, LEASE_UNKNOWN);
        denyRounds(2);
        assertThat(calls.advance()).isFalse();
        assertThat(replies).containsExactly(LEASE_OVER);
    }

    @Test
    void shouldNotTrustDenialsBeforeItHasJoined() {
        report();
        for (int i = 0; i < 5; i++) {
            pass(200);
            denyRounds(1);
        }
        assertAfter(19 * SECOND, () -> !calls.advance());
        assertThat(replies).containsExactly(LEASE_IN_DOUBT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPauseAfterADoubt(boolean isReset) {
        join();
        report();
        for (int i = 0; i < 2; i++) {
            if (isReset) {
                calls.onReset(peer);
            } else {
                answer(peer);
            }
            assertAfter(200, () -> calls.advance() && post.hasLocal());
            answer(SELF, LEASE_UNKNOWN);
        }
    }

    @Test
    void shouldIgnoreAnswersAfterTheDecision() {
        report();
        pass(200);
        calls.advance();
        answer(SELF, LEASE_OVER);
        answer(peer, LEASE_APPLIED);
        assertThat(replies).containsExactly(LEASE_OVER);
    }

    @Test
    void shouldStateAClaimThatNoNodeKnewToAnOwnerThatReturnsMinutesLater() {
        join();
        worker(GROUP);
        calls.claim(
                new Jobs.Claimed(1, List.of(LeaseOrder.newBuilder().setNumber(1).build())));
        denyRounds(2);
        for (int second = 0; second < 599; second++) {
            pass(SECOND);
            assertThat(calls.advance()).isFalse();
        }
        assertThat(calls.onInquiry(peer)).isTrue();
        answer(peer, LEASE_UNKNOWN);
        pass(30 * SECOND);
        calls.advance();
        assertThat(calls.bytes()).isZero();
    }

    @Test
    void shouldVisitNoDormantClaimInAStep() {
        join();
        worker(GROUP);
        for (int number = 0; number < 100; number++) {
            calls.claim(new Jobs.Claimed(
                    1, List.of(LeaseOrder.newBuilder().setNumber(number).build())));
            denyRounds(2);
        }
        calls.advance();

        assertThat(new Visits(calls).during(calls::advance).values()).allMatch(visits -> visits < 10);

        assertThat(calls.bytes()).isEqualTo(100 * 256);
        members.remove(1);
        calls.advance();
        assertThat(calls.bytes()).isZero();
    }

    @Test
    void shouldStateClaimsToANewOwnerUntilEachIsDecided() {
        assertThat(calls.onInquiry(peer)).isFalse();
        worker(GROUP);
        calls.claim(new Jobs.Claimed(
                1,
                List.of(
                        LeaseOrder.newBuilder().setNumber(1).build(),
                        LeaseOrder.newBuilder().setNumber(2).build())));
        assertThat(calls.onInquiry(peer)).isTrue();
        answer(peer, LEASE_OVER, LEASE_UNKNOWN);
        calls.advance();
        LeaseNote request = lastTo(peer).getLeases().getNote();
        assertThat(request.getOrders().getOrdersList())
                .map(LeaseOrder::getNumber)
                .containsExactly(2L);
        assertThat(request.getOrders().hasTerms()).isTrue();
        calls.onVerdicts(peer, request, List.of(job()));
        assertThat(effects.leases).map(RecordedEffects.Lease::isClaimed).containsExactly(true);
        members.remove(1);
        assertThat(calls.advance()).isFalse();
    }

    @Test
    void shouldBoundTheOpenOrders() {
        worker(GROUP);
        calls.claim(new Jobs.Claimed(1, Collections.nCopies(49_999, LeaseOrder.getDefaultInstance())));
        report();
        report();
        assertThat(replies).containsExactly(LEASE_IN_DOUBT);
        assertThat(sentTo(peer)).filteredOn(Note::hasLeases).hasSize(1);
    }

    @Test
    void shouldBindALeaseToPrincipalAndPoll() {
        assertThat(List.of(0L, calls.holder("a", 1), calls.holder("a", 2), calls.holder("b", 1)))
                .doesNotHaveDuplicates();
    }
}
