package io.nexusd.mesh.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import org.junit.jupiter.api.Test;

class ReceivedSequencesTest {
    private static final NodeId A = new NodeId("a");

    private final ReceivedSequences sequences = new ReceivedSequences(2);

    @Test
    void shouldRecognizeCompleteAndPartialDuplicates() {
        assertThat(sequences.last(A)).isZero();
        assertThat(sequences.record(A, 1, 10)).isZero();
        assertThat(sequences.record(A, 1, 10)).isEqualTo(10);
        assertThat(sequences.record(A, 6, 10)).isEqualTo(5);
        assertThat(sequences.last(A)).isEqualTo(15);
    }

    @Test
    void shouldAcceptGapsInTheNumbers() {
        assertThat(sequences.record(A, 5, 1)).isZero();
        assertThat(sequences.last(A)).isEqualTo(5);
        assertThat(sequences.record(A, 100, 2)).isZero();
        assertThat(sequences.last(A)).isEqualTo(101);
    }

    @Test
    void shouldForgetTheLeastRecentlyHeardNode() {
        sequences.record(A, 1, 1);
        sequences.record(new NodeId("b"), 1, 1);
        sequences.record(A, 2, 1);
        sequences.record(new NodeId("c"), 1, 1);
        assertThat(sequences.last(A)).isEqualTo(2);
        assertThat(sequences.last(new NodeId("b"))).isZero();
    }
}
