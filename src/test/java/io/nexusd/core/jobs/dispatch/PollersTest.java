package io.nexusd.core.jobs.dispatch;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nexusd.bus.Jobs;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.notes.Wire.Note;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PollersTest extends DispatchFixture {
    private final Pollers pollers = new Pollers(peers, members, new LeaseCalls(peers, workers, leases, post), post);
    private final Map<Long, Jobs.Polled> answers = new TreeMap<>();

    private void poll(long id) {
        pollers.add(new Jobs.Poll(id, "shop", GROUP, 2, 1000), polled -> answers.put(id, polled));
    }

    private List<LeaseNote> requests(NodeId owner) {
        pollers.advance();
        return sentTo(owner).stream()
                .filter(Note::hasLeases)
                .map(note -> note.getLeases().getNote())
                .toList();
    }

    private void answer(NodeId owner, int available, JobCopy... jobs) {
        List<LeaseNote> asked = requests(owner);
        assertThat(asked).hasSize(1);
        pollers.onTaken(owner, asked.get(0).toBuilder().setAvailable(available).build(), List.of(jobs));
        pollers.advance();
    }

    private void end(long id, boolean isAbandoned) {
        pollers.onEnded(new Jobs.PollEnded(id, isAbandoned));
    }

    private boolean isAnsweredAtTick() {
        pollers.tick();
        pollers.advance();
        return !answers.isEmpty();
    }

    @Test
    void shouldEndAnEmptyPollOnlyAfterAProbeThatBeganLater() {
        poll(1);
        end(1, false);
        answer(SELF, 0);
        poll(2);
        end(2, false);
        assertThat(answers).isEmpty();
        assertThat(pollers.bytes()).isEqualTo(3 * 8192);
        answer(peer, 0);
        assertThat(answers).containsOnlyKeys(1L);
        answer(SELF, 0);
        answer(peer, 0);
        assertThat(answers).containsOnlyKeys(1L, 2L);
    }

    @Test
    void shouldWaitForAnOfferWithoutAsking() {
        poll(1);
        answer(SELF, 0);
        answer(peer, 0);
        pass(HOUR);
        assertThat(isAnsweredAtTick()).isFalse();
        assertThat(requests(peer)).isEmpty();
        pollers.onOffer(peer, GROUP);
        answer(peer, 0, job());
        assertThat(answers.get(1L).jobs())
                .map(one -> one.token().getAttempt(), one -> one.token().getOwner())
                .containsExactly(tuple(1, "peer"));
    }

    @Test
    void shouldAskAnOwnerForNoMoreThanItHas() {
        LongStream.range(0, 4).forEach(this::poll);
        answer(peer, 4);
        assertThat(requests(peer)).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"false, 1000", "true, 10000"})
    void shouldGiveUpASilentOwner(boolean hasJobs, long ms) {
        poll(1);
        end(1, false);
        answer(SELF, 0);
        if (hasJobs) {
            answer(peer, 1);
        }
        assertAfter(ms, this::isAnsweredAtTick);
    }

    @Test
    void shouldTakeALateAnswerAsAnOffer() {
        poll(1);
        pollers.advance();
        pollers.onReset(peer);
        answer(peer, 1);
        assertThat(requests(peer)).map(note -> note.getTake().getJobs()).containsExactly(2);
    }

    @Test
    void shouldGiveUpOnlyTheRequestsThatAResetConcerns() {
        poll(1);
        end(1, false);
        pollers.advance();
        pollers.onReset(peer);
        assertThat(isAnsweredAtTick()).isFalse();
        answer(peer, 0);
        answer(SELF, 0);
        assertThat(answers).hasSize(1);
    }

    @Test
    void shouldEndAnAbandonedPollWhenNoOwnerIsAskedForIt() {
        poll(1);
        poll(2);
        answer(peer, 1);
        end(1, true);
        end(2, true);
        assertThat(answers).containsOnlyKeys(2L);
        answer(peer, 0);
        assertThat(answers).hasSize(2);
    }

    @Test
    void shouldCountAsAWorkerForHalfAMinute() {
        poll(1);
        pollers.add(new Jobs.Poll(2, "", OTHER, 1, 1), polled -> {});
        end(1, true);
        assertBeyond(30 * SECOND, () -> isAnsweredAtTick() && group(GROUP).workers() == 0);
        end(2, true);
        peers.onDraining(SELF);
        pollers.tick();
        assertThat(group(OTHER).workers()).isZero();
    }
}
