package io.nexusd.core.jobs.segment;

import static io.nexusd.core.jobs.segment.Parts.A;
import static io.nexusd.core.jobs.segment.Parts.B;
import static io.nexusd.core.jobs.segment.Parts.C;
import static io.nexusd.core.jobs.segment.Parts.body;
import static io.nexusd.core.jobs.segment.Parts.merged;
import static io.nexusd.core.jobs.segment.Parts.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.sim.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SegmentTest {
    private static final int SEEDS = 2000;
    private static final Assignment FIRST = new Assignment(0, A, List.of(B));

    private interface Property {
        void check(Segment one, Segment two, Segment three);
    }

    @Test
    void shouldMergeCommutatively() {
        forAll((one, two, three) -> assertThat(merged(one, two)).isEqualTo(merged(two, one)));
    }

    @Test
    void shouldMergeAssociatively() {
        forAll((one, two, three) ->
                assertThat(merged(merged(one, two), three)).isEqualTo(merged(one, merged(two, three))));
    }

    @Test
    void shouldMergeIdempotently() {
        forAll((one, two, three) -> {
            Segment both = merged(one, two);
            assertThat(both.merge(two)).isEmpty();
            assertThat(both).isEqualTo(merged(one, two));
            assertThat(merged(one, one)).isEqualTo(one);
        });
    }

    @Test
    void shouldReturnExactlyWhatWasNew() {
        forAll((one, two, three) -> {
            Segment both = merged(one);
            Optional<Segment> news = both.merge(two);
            assertThat(news.isEmpty()).isEqualTo(both.equals(one));
            news.ifPresent(part -> {
                assertThat(merged(one, part)).isEqualTo(both);
                assertThat(merged(one).merge(part)).contains(part);
            });
        });
    }

    @Test
    void shouldFindFromADigestWhatAMergeWouldAdd() {
        forAll((one, two, three) -> {
            Segment repaired = merged(two);
            Optional<Segment> missing = one.missingFrom(two.digest());
            assertThat(missing.isEmpty()).isEqualTo(merged(two, one).equals(two));
            missing.ifPresent(part ->
                    assertThat(repaired.merge(part).orElseThrow().bodies()).isEqualTo(part.bodies()));
            assertThat(repaired).isEqualTo(merged(one, two));
        });
    }

    @Test
    void shouldKeepEachJobOrItsEnd() {
        forAll((one, two, three) -> {
            Segment both = merged(one, two);
            for (int job = 0; job < 10; job++) {
                boolean hasEnded = one.hasEnded(job) || two.hasEnded(job);
                assertThat(both.hasEnded(job)).isEqualTo(hasEnded);
                assertThat(both.bodies().containsKey(job))
                        .isEqualTo(!hasEnded
                                && (one.bodies().containsKey(job)
                                        || two.bodies().containsKey(job)));
            }
        });
    }

    @Test
    void shouldKeepTheHighestRevisionAndAssignment() {
        Segment copy = new Segment(FIRST);
        Segment later = new Segment(FIRST.next(A, List.of(C)));
        copy.update(0, status(new Revision(2, 1)));
        copy.update(1, status(new Revision(1, 1)));
        later.update(0, status(new Revision(1, 9)));
        later.update(1, status(Revision.NONE.next(2)));

        copy.merge(later);

        assertThat(copy.assignment()).isEqualTo(new Assignment(1, A, List.of(C)));
        assertThat(copy.status(0)).contains(status(new Revision(2, 1)));
        assertThat(copy.status(1)).contains(status(new Revision(1, 2)));
    }

    @Test
    void shouldFinishWhenItIsClosedAndItsJobsHaveEnded() {
        Segment copy = new Segment(FIRST);
        copy.add(0, body(0));
        copy.close(1);
        assertThat(copy.isFinished()).isFalse();
        assertThat(copy.bodies()).containsOnlyKeys(0);

        copy.end(0);
        assertThat(copy.isFinished()).isTrue();
    }

    @Test
    void shouldNotChangeADigestThatWasTakenEarlier() {
        Segment copy = new Segment(FIRST);
        Digest earlier = copy.digest();
        copy.add(0, body(0));
        copy.end(1);

        assertThat(earlier.has(0) || earlier.has(1)).isFalse();
    }

    @Test
    void shouldRefuseANumberBeyondTheSegmentAndAnOwnerThatIsItsOwnReplica() {
        assertThatThrownBy(() -> new Segment(FIRST).end(Segment.JOBS)).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> FIRST.next(A, List.of(A))).hasMessageContaining("must be another store");
    }

    private static void forAll(Property property) {
        Seeds.of(SEEDS).forEach(seed -> {
            Random random = Seeds.random(seed);
            try {
                property.check(Parts.part(random), Parts.part(random), Parts.part(random));
            } catch (AssertionError e) {
                throw new AssertionError("with -Dnexusd.seed=" + seed, e);
            }
        });
    }
}
