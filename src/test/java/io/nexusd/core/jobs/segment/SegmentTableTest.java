package io.nexusd.core.jobs.segment;

import static io.nexusd.core.jobs.segment.Parts.A;
import static io.nexusd.core.jobs.segment.Parts.B;
import static io.nexusd.core.jobs.segment.Parts.C;
import static io.nexusd.core.jobs.segment.Parts.body;
import static io.nexusd.core.jobs.segment.Parts.merged;
import static io.nexusd.core.jobs.segment.Parts.status;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The table of the store A, which has admitted one job. */
class SegmentTableTest {
    private static final SegmentId ID = new SegmentId("group", "process", 0);
    private static final Assignment FIRST = new Assignment(0, A, List.of(B));
    private static final Assignment MOVED = FIRST.next(B, List.of(C));

    private final SegmentTable table = new SegmentTable(A);

    @BeforeEach
    void admit() {
        assertThat(table.merge(ID, withJob(FIRST))).contains(withJob(FIRST));
    }

    @Test
    void shouldCountOnlyAcknowledgedCopies() {
        assertThat(table.copies(ID, 0)).isZero();
        acknowledge(withJob(FIRST), A, A);
        acknowledge(new Segment(FIRST), B);
        assertThat(table.copies(ID, 0)).isOne();

        acknowledge(withJob(FIRST), B);
        assertThat(table.copies(ID, 0)).isEqualTo(2);
    }

    @Test
    void shouldReleaseOnceAllStoresOfTheNextAssignmentHaveAcknowledged() {
        table.merge(ID, new Segment(MOVED));
        assertThat(table.release(ID)).isFalse();
        acknowledge(withJob(MOVED), B);
        assertThat(table.release(ID)).isFalse();

        acknowledge(withJob(MOVED), C);
        assertThat(table.release(ID)).isTrue();
        assertThat(table.open().get(ID)).isEqualTo(new Segment(MOVED));
        assertThat(table.release(ID)).isFalse();
    }

    @Test
    void shouldNotReleaseToASingleStore() {
        Assignment alone = FIRST.next(B, List.of());
        table.merge(ID, new Segment(alone));
        acknowledge(withJob(alone), B, C);

        assertThat(table.release(ID)).isFalse();
    }

    @Test
    void shouldNotReleaseWhileItIsAssigned() {
        acknowledge(withJob(FIRST), A, B, C);

        assertThat(table.release(ID)).isFalse();
    }

    @Test
    void shouldNotReleaseForAcknowledgementsUnderAnotherAssignment() {
        table.merge(ID, new Segment(MOVED));
        acknowledge(withJob(MOVED), C);
        acknowledge(withJob(FIRST), B);
        assertThat(table.release(ID)).isFalse();

        acknowledge(withJob(MOVED.next(A, List.of(C))), B);
        assertThat(table.release(ID)).isFalse();
    }

    @Test
    void shouldNotReleaseForAcknowledgementsThatLackABodyOrAStatus() {
        Segment retried = withJob(FIRST);
        retried.update(0, status(new Revision(1, 1)));
        table.merge(ID, retried);
        table.merge(ID, new Segment(MOVED));
        acknowledge(merged(retried, new Segment(MOVED)), B);

        acknowledge(new Segment(MOVED), C);
        assertThat(table.release(ID)).isFalse();
        acknowledge(withJob(MOVED), C);
        assertThat(table.release(ID)).isFalse();
    }

    @Test
    void shouldTakeOnlyTheHeadOfASegmentOfOtherStores() {
        SegmentId other = new SegmentId("group", "process", 1);
        Segment part = withJob(MOVED);
        part.end(5);

        assertThat(table.merge(other, part)).contains(part.head());
        assertThat(table.merge(other, withJob(FIRST))).isEmpty();
        assertThat(table.hasEnded(other, 5)).isTrue();
    }

    @Test
    void shouldDeleteAJobWhoseSegmentAnotherStoreHasFinished() {
        SegmentTable other = new SegmentTable(B);
        other.merge(ID, finished());

        table.merge(other.finished());

        assertThat(table.open()).isEmpty();
        assertThat(table.merge(ID, withJob(MOVED.next(A, List.of(B))))).isEmpty();
        assertThat(table.hasEnded(ID, 0)).isTrue();
    }

    @Test
    void shouldRememberTheEndsOfTenMillionJobsInAFewBytes() {
        int segments = 10_000;
        for (int index = 1; index < segments; index++) {
            table.merge(new SegmentId("group", "process", index), finished());
        }

        assertThat(table.finished().bytes()).isBetween(1L, 100L);
        assertThat(table.hasEnded(ID, 0)).isFalse();
        assertThat(table.hasEnded(new SegmentId("group", "process", 1), 0)).isTrue();
        assertThat(table.hasEnded(new SegmentId("group", "process", segments), 0))
                .isFalse();
        assertThat(table.hasEnded(new SegmentId("group", "another process", 1), 0))
                .isFalse();
    }

    private void acknowledge(Segment content, StoreId... stores) {
        for (StoreId store : stores) {
            table.onStored(ID, store, content.digest());
        }
    }

    private static Segment withJob(Assignment assignment) {
        Segment part = new Segment(assignment);
        part.add(0, body(0));
        return part;
    }

    private static Segment finished() {
        Segment part = new Segment(FIRST);
        part.close(0);
        return part;
    }
}
