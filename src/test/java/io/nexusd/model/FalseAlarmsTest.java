package io.nexusd.model;

import static io.nexusd.model.FalseAlarms.MEMORY_MS;
import static io.nexusd.model.FalseAlarms.SPACING_MS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FalseAlarmsTest {
    private final FalseAlarms alarms = new FalseAlarms();

    @Test
    void shouldGrowWithEachMemberUpToALimitAndWearOff() {
        for (int member = 0; member < 20; member++) {
            alarms.add(new NodeId("n" + member), member * SPACING_MS);
            assertThat(alarms.patience(member * SPACING_MS)).isEqualTo(Math.min(member + 1, FalseAlarms.MAX_PATIENCE));
        }

        assertThat(alarms.patience(16 * SPACING_MS + MEMORY_MS)).isEqualTo(3);
        assertThat(alarms.patience(19 * SPACING_MS + MEMORY_MS)).isOne();
    }

    @Test
    void shouldNotGrowForOneMemberThatKeepsStalling() {
        for (int stall = 0; stall < 20; stall++) {
            alarms.add(new NodeId("n"), stall * SPACING_MS);
        }

        assertThat(alarms.patience(20 * SPACING_MS)).isOne();
    }

    @Test
    void shouldNotGrowAtTheEndOfAPartition() {
        for (int member = 0; member < 20; member++) {
            alarms.add(new NodeId("n" + member), member);
        }

        assertThat(alarms.patience(20)).isOne();
    }
}
