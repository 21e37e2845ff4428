package io.nexusd.measure.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.measure.Table;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Small runs of the scale measurements, which fail if a message is lost or duplicated, a filter does not spread or a mesh stays
 * incomplete.
 */
@ExtendWith(ShowLogs.class)
@LongRun
@Tag("load")
class ScaleIT {
    private static final int IDLE_SECONDS = 1;
    private static final int BEACON_INTERVAL_MS = 1_000;
    /** A partition is detected after five intervals. */
    private static final int SIMULATED_BEACON_INTERVAL_MS = 300;

    @Test
    void shouldDeliverByEachOfAThousandFilters() {
        Table table = new FiltersScale(5_000).run(List.of(1_000));
        assertThat(table.number(0, "filters")).isEqualTo(1_000);
        assertThat(table.number(0, "on all topics in turn")).isPositive();
        assertThat(table.number(0, "from the peer, all topics")).isPositive();
    }

    @Test
    void shouldDeliverToEachOfManySubscribersOnFewConnectionsAndOnMany() {
        Table table = new SubscribersScale(10_000).run(50, List.of(2, 50));
        assertThat(table.size()).isEqualTo(4);
        for (int row = 0; row < table.size(); row++) {
            assertThat(table.number(row, "deliveries/s")).isPositive();
        }
    }

    @Test
    void shouldMeasureGrowth() {
        Table table = new GrowthScale(2_000, IDLE_SECONDS).run(List.of(50), List.of(5));
        assertThat(table.number(1, "subscriptions")).isEqualTo(50);
        assertThat(table.number(1, "resident MB")).isPositive();
    }

    @Test
    void shouldServeAndReleaseManyConnections() {
        Table table = new ConnectionsScale(IDLE_SECONDS).run(List.of(50));
        assertThat(table.number(0, "connections")).isEqualTo(50);
        assertThat(table.number(0, "ms for one message to all")).isPositive();
    }

    @Test
    void shouldFormAMeshWithinAndBetweenProcesses() {
        MeshScale scale = new MeshScale("A small mesh", BEACON_INTERVAL_MS, IDLE_SECONDS);
        scale.measureHosted(5);
        scale.measureProcesses(2);
        assertThat(scale.table().number(0, "links")).isEqualTo(20);
        assertThat(scale.table().number(1, "links")).isEqualTo(2);
    }

    @Test
    void shouldShowAConsoleUnderLoad() {
        ConsoleScale scale = new ConsoleScale(BEACON_INTERVAL_MS, IDLE_SECONDS, 1);
        scale.measure(3);
        assertThat(scale.table().number(0, "with one")).isPositive();
    }

    @Test
    void shouldFormAMeshInMemoryAndRecoverFromAPartition() {
        SimulationScale scale = new SimulationScale(SIMULATED_BEACON_INTERVAL_MS, IDLE_SECONDS);
        scale.measure(8);
        assertThat(scale.table().number(0, "links")).isEqualTo(56);
        assertThat(scale.table().number(0, "idle: kB/s per daemon")).isPositive();
        assertThat(scale.table().number(0, "writes/s per daemon")).isPositive();
    }
}
