package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.proto.jobs.SpillFetch;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HorizonsTest extends JobFixture {
    private final Horizons horizons = store.horizons();
    private final Horizon horizon = horizons.obtain(GROUP);
    private final FetchChoice choice = new FetchChoice(parts, room);
    private long number;

    @BeforeEach
    void spillFrom1000() {
        horizon.onSpilled(new OrderKey("k", 1000));
    }

    private void fetch(SpillFetch.Builder fetch, long clearThrough, OrderKey... spilledMeanwhile) {
        horizon.begin(fetch.build());
        Stream.of(spilledMeanwhile).forEach(horizon::onSpilled);
        horizons.raise(horizon, clearThrough);
    }

    private void add(int jobs, String key) {
        IntStream.range(0, jobs).forEach(i -> admit(ordered(key, ++number)));
    }

    private void addKeys(int keys) {
        IntStream.range(0, keys).forEach(i -> add(1, "k" + number));
    }

    private boolean fetches() {
        return choice.choose(horizon, 0).isPresent();
    }

    private State stateOf(Job job) {
        store.keyQueues().setHeld("w", true);
        store.advanceKeys();
        return job.state();
    }

    @Test
    void shouldStartAJobOnlyBelowTheHorizonAndOutsideAMove() {
        assertThat(stateOf(admit(ordered("a", 999)))).isEqualTo(State.WAITING);
        Job next = admit(ordered("b", 1000));
        Job last = admit(ordered("c", 1001));
        assertThat(stateOf(next)).isEqualTo(State.BLOCKED);
        assertThat(horizons.hides(admit(job()))).isFalse();
        fetch(SpillFetch.newBuilder(), 1000);
        assertThat(stateOf(next)).isEqualTo(State.WAITING);
        horizons.beginMove(GROUP);
        horizons.remove(horizon);
        assertThat(horizons.revision()).isEqualTo(2);
        assertThat(stateOf(last)).isEqualTo(State.BLOCKED);
        horizons.endMove(GROUP);
        assertThat(stateOf(last)).isEqualTo(State.WAITING);
    }

    @Test
    void shouldKeepAParkedKeyBehindUntilItHasCaughtUp() {
        horizon.park("p");
        assertThat(store.memory()).isEqualTo(1280);
        fetch(SpillFetch.newBuilder(), 3000, new OrderKey("p", 500), new OrderKey("k", 2001));
        assertThat(List.of(horizon.lowest(), horizon.through())).containsExactly(499L, 2000L);
        SpillFetch.Builder only = SpillFetch.newBuilder().setOnly(true).addKeys("p");
        fetch(only, 1999);
        assertThat(horizon.of("p")).isEqualTo(1999);
        fetch(only, 2000);
        assertThat(horizon.parked()).isEmpty();
        horizon.park("p");
        horizon.reset();
        assertThat(horizon.parked()).isEmpty();
    }

    @Test
    void shouldKnowTheNumbersOfTheOpenFetch() {
        horizon.begin(SpillFetch.newBuilder().setAfter(1).setThrough(3).build());
        assertThat(IntStream.range(0, 5).filter(each -> horizon.isFetching(new OrderKey("k", each))))
                .containsExactly(2, 3);
    }

    @Test
    void shouldFetchUpToHalfTheLimitWhileWorkersHaveJobs() {
        assertThat(fetches()).isTrue();
        admit(job());
        addKeys(31);
        assertThat(fetches()).isTrue();
        addKeys(1);
        assertThat(fetches()).isFalse();
        horizon.reset();
        assertThat(fetches()).isTrue();
        fetch(SpillFetch.newBuilder(), Horizon.END);
        store.purge(GROUP, Removal.DELETED);
        assertThat(fetches()).isFalse();
    }

    @Test
    void shouldFetchUpToTheLimitForIdleWorkersAndHalfMoreBesideParkedKeys() {
        add(7, "big");
        addKeys(56);
        assertThat(fetches()).isTrue();
        addKeys(1);
        assertThat(fetches()).isFalse();
        add(1, "big");
        addKeys(30);
        assertThat(choice.choose(horizon, 0).orElseThrow().getKeysList()).containsExactly("big");
        addKeys(1);
        assertThat(fetches()).isFalse();
    }

    @Test
    void shouldNotLetHiddenJobsKeepEarlierOnesOut() {
        number = 2000;
        add(70, "hidden");
        number = 0;
        addKeys(7);
        assertThat(fetches()).isTrue();
        addKeys(1);
        assertThat(fetches()).isFalse();
    }

    @Test
    void shouldParkAStalledKeyEarly() {
        addKeys(32);
        assertAfter(5 * SECOND, () -> fetches() && !horizon.parked().isEmpty());
    }

    @Test
    void shouldRefillHungryKeysInTurnWithTheOthers() {
        rules.backlogBytes = bytes(512);
        add(2, "behind");
        add(1, "hungry");
        add(2, "fed");
        add(64, "full");
        horizon.park("behind");
        fetch(SpillFetch.newBuilder(), 1500);
        List.of("hungry", "fed", "full").forEach(horizon::park);
        fetch(SpillFetch.newBuilder(), 2000);
        assertThat(IntStream.range(0, 3)
                        .mapToObj(turn ->
                                choice.choose(horizon, turn).orElseThrow().getAfter()))
                .containsExactly(1500L, 2000L, 1500L);
        assertThat(choice.choose(horizon, 0).orElseThrow().getKeysList()).containsExactly("hungry", "fed");
    }
}
