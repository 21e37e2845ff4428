package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.Visits;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.JobCopy;
import io.nexusd.model.Packed;
import io.nexusd.model.Tracked;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Outcomes stay for a day, so neither a look-up nor a tick may visit all their segments. */
class OutcomesTest extends JobFixture {
    private static final int SEGMENTS = 120;

    /** An outcome of this size closes its segment. */
    private static final int FULL_BYTES = 1 << 20;

    private static String id(long publishedMs) {
        return new UUID(publishedMs << 16 | 0x7000, Long.MIN_VALUE | publishedMs).toString();
    }

    private Place keep(long publishedMs, long keepMs, int bytes) {
        Packed message = Packed.of(messageOfSize(bytes).withId(id(publishedMs)));
        Place place =
                replication.admit(new JobCopy(Tracked.OUTCOMES, message, delayed(keepMs)), Series.Kind.OUTCOME, null);
        replication.write(place.segment(), place.slot());
        settle();
        replication.uncache(place.segment(), place.slot());
        return place;
    }

    private List<Place> keepInOwnSegments() {
        return IntStream.range(0, SEGMENTS)
                .mapToObj(i -> keep(i * MINUTE, (i + 1) * MINUTE, FULL_BYTES))
                .toList();
    }

    private void assertFewVisits(Runnable action) {
        Map<String, Long> visits = new Visits(store).during(action);
        assertThat(visits)
                .isNotEmpty()
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(SEGMENTS / 2));
    }

    @Test
    void shouldFindAnOutcomeWithoutVisitingAllSegments() {
        List<Place> places = keepInOwnSegments();
        assertFewVisits(
                () -> assertThat(replication.findTracked(id(7 * MINUTE))).containsExactly(places.get(7)));
    }

    @Test
    void shouldExpireAnOutcomeWithoutVisitingAllSegments() {
        List<Place> places = keepInOwnSegments();
        pass(MINUTE + 2 * SECOND);
        assertFewVisits(() -> store.outcomes().tick(rules.get()));
        assertThat(places).filteredOn(place -> place.segment().hasEnded(0)).containsExactly(places.getFirst());
    }

    @Test
    void shouldFindEachOutcomeUntilItExpiresWhateverTheRangeOfItsSegment() {
        Random random = new Random(1);
        List<Long> times = new ArrayList<>();
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            times.add(30 * DAY + i * HOUR - random.nextLong(1L << random.nextInt(31)));
            places.add(keep(times.get(i), (i % 7 + 1) * MINUTE, i % 5 == 4 ? FULL_BYTES : JOB_BYTES));
        }
        pass(2 * SECOND);
        for (int minutes = 0; minutes <= 7; minutes++, pass(MINUTE)) {
            store.outcomes().tick(rules.get());
            for (int i = 0; i < places.size(); i++) {
                assertThat(replication.findTracked(id(times.get(i))))
                        .isEqualTo(i % 7 < minutes ? List.of() : List.of(places.get(i)));
            }
        }
    }
}
