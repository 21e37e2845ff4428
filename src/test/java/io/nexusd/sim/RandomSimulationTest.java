package io.nexusd.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.load.KnownFailure;
import io.nexusd.sim.load.Simulated;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The first seeds of {@code scripts/nexusd-simulate}. */
@Simulated
class RandomSimulationTest {
    static final int SEEDS = 12;

    /** The seeds in which the replication of jobs shows one of its known failures; see docs/internals/testing.md. */
    private static final Set<Long> KNOWN_FAILURES = Set.of(6L);

    /** A lost job is never among them. */
    private static final List<String> KNOWN_KINDS =
            List.of("finished jobs that ran again", "jobs without a second copy");

    static LongStream seeds() {
        return Seeds.of(SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldKeepThePromisesUnderOverlappingFaults(long seed) {
        List<String> violations = new RandomRun(seed, RandomRun.Step.usual()).run();
        boolean isKnown = KNOWN_FAILURES.contains(seed) && !Boolean.getBoolean(KnownFailure.PROPERTY);

        assertThat(violations)
                .filteredOn(violation -> !isKnown || KNOWN_KINDS.stream().noneMatch(violation::contains))
                .isEmpty();
    }
}
