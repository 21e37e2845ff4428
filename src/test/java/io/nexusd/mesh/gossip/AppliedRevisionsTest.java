package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.model.NodeId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AppliedRevisionsTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private final AppliedRevisions applied = new AppliedRevisions();

    @Test
    void shouldCountMembersThatHaveConfirmedThisRevisionOrALaterOne() {
        applied.joined(A);
        applied.joined(B);
        applied.confirmed(A, 7);
        applied.confirmed(B, 5);
        assertThat(applied.informed(5, Set.of())).isEqualTo(new InformedMembers(2, 2));
        assertThat(applied.informed(6, Set.of())).isEqualTo(new InformedMembers(2, 1));
        assertThat(applied.confirmedByAll()).isEqualTo(5);
    }

    @Test
    void shouldHaveEverythingConfirmedWithoutMembers() {
        assertThat(applied.confirmedByAll()).isEqualTo(Long.MAX_VALUE);
        assertThat(applied.informed(1, Set.of())).isEqualTo(new InformedMembers(0, 0));
    }

    @Test
    void shouldNotWaitForAMemberThatLeft() {
        applied.joined(A);
        applied.joined(B);
        applied.confirmed(A, 3);
        applied.removed(B);
        assertThat(applied.informed(3, Set.of())).isEqualTo(new InformedMembers(1, 1));
        applied.confirmed(B, 3);
        assertThat(applied.informed(3, Set.of())).as("a late confirmation").isEqualTo(new InformedMembers(1, 1));
    }

    @Test
    void shouldKeepTheNewestConfirmationUntilItIsForgotten() {
        applied.joined(A);
        applied.confirmed(A, 4);
        applied.confirmed(A, 3);
        applied.joined(A);
        assertThat(applied.confirmedByAll()).isEqualTo(4);
        applied.forget(A);
        assertThat(applied.confirmedByAll()).isZero();
    }
}
