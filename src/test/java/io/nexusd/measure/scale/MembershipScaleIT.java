package io.nexusd.measure.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The measurement of membership with its default size. The times are those of the simulated clock. */
@LongRun
@Tag("load")
class MembershipScaleIT {
    @Test
    void shouldFormDetectHealAndRollOutASimulatedMeshInTime() {
        MembershipScale scale = new MembershipScale(1, 1);
        scale.measure(48);

        Map.of(
                        "s from the start of all to one mesh", 30,
                        "most ms until all know a new filter", 1_000,
                        "until all have confirmed it", 5_000,
                        "most s until all have removed a killed node", 10,
                        "ms for one that leaves", 1_000,
                        "s from its end to one mesh", 30)
                .forEach((head, limit) ->
                        assertThat(scale.table().number(0, head)).as(head).isLessThan(limit));
        assertThat(scale.table().number(0, "idle: connections per node")).isLessThan(16);
        assertThat(scale.table().number(0, "messages while all nodes are replaced"))
                .isPositive();
        for (String head : List.of("healthy nodes declared dead", "without a route", "nodes declared dead meanwhile")) {
            assertThat(scale.table().number(0, head)).as(head).isZero();
        }
    }
}
