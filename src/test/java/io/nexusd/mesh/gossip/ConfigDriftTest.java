package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import org.junit.jupiter.api.Test;

class ConfigDriftTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private final ConfigDrift drift = new ConfigDrift();

    @Test
    void shouldCountTheMembersThatDiffer() {
        drift.setOwn(7);
        drift.heard(A, 7);
        drift.heard(B, 8);
        assertThat(drift.differing()).isEqualTo(1);
        drift.setOwn(8);
        drift.heard(A, 8);
        assertThat(drift.differing()).isZero();
        drift.heard(B, 9);
        drift.removed(B);
        assertThat(drift.differing()).isZero();
    }

    @Test
    void shouldNotCompareWhatIsNotStated() {
        drift.heard(A, 7);
        assertThat(drift.differing()).as("before this node knows its own").isZero();
        drift.setOwn(7);
        drift.heard(B, 0);
        assertThat(drift.differing()).as("a member of an earlier version").isZero();
    }
}
