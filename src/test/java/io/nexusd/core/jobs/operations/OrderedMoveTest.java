package io.nexusd.core.jobs.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.store.Horizon;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.proto.jobs.SpillFetch;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OrderedMoveTest extends JobFixture {
    private final Horizon horizon = store.horizons().obtain(GROUP);
    private final OrderedMove move = new OrderedMove(parts, List.of(GROUP, OTHER), 5, bytes(2));

    @BeforeEach
    void hideAll() {
        horizon.reset();
        store.keyQueues().setHeld("w", true);
    }

    private List<Job> raise(long number) {
        horizon.begin(SpillFetch.getDefaultInstance());
        store.horizons().raise(horizon, number);
        store.advanceKeys();
        return move.next(job -> job.order.number() < 5);
    }

    @Test
    void shouldMoveJobsAsTheyAppearAndThenReleaseTheGroup() {
        List<Job> jobs = Stream.of(1, 2, 5)
                .map(number -> admit(ordered("k" + number, number)))
                .toList();
        assertThat(raise(1)).containsExactly(jobs.get(0));
        Job excess = admit(ordered("k", 9));
        assertThat(raise(5)).isEmpty();
        List.of(excess, jobs.get(0)).forEach(store::transfer);
        assertThat(raise(5)).containsExactly(jobs.get(1));
        assertThat(move.isEnded()).isFalse();
        store.transfer(jobs.get(1));
        move.next(job -> false);
        assertThat(move.isEnded()).isTrue();
        store.advanceKeys();
        assertThat(jobs.get(2).state()).isEqualTo(State.WAITING);
    }

    @Test
    void shouldStallTenSecondsAfterItsLastProgress() {
        pass(SECOND);
        raise(1);
        pass(SECOND);
        raise(1);
        assertBeyond(9 * SECOND, move::isStalled);
    }

    @Test
    void shouldAwaitJobsThatSpillAfterItsBeginning() {
        disk.isOn = true;
        OrderedMove early = new OrderedMove(parts, List.of(OTHER), 5, bytes(2));
        store.horizons().obtain(OTHER).reset();

        early.next(job -> true);

        assertThat(early.isEnded()).isFalse();
    }
}
