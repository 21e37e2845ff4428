package io.nexusd.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Nodes that know few others at the start and learn of the rest. */
@ExtendWith(ShowLogs.class)
@LongRun
class LearningLabIT {
    private static final Duration SOON = Duration.ofSeconds(60);

    @Test
    void shouldFormAFullMeshFromAChainOfPeers() {
        try (Lab lab = Lab.withHosts(4)) {
            lab.dropMulticast();
            // n0 has no configured peer; n1 knows n0, n2 knows n1, n3 knows n2.
            List<TestDaemon> daemons = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                daemons.add(
                        i == 0
                                ? lab.host(0).start("--multicast", "false")
                                : lab.host(i).start("--peers", lab.host(i - 1).endpoint()));
            }
            daemons.forEach(TestDaemon::awaitServing);
            MeshState.awaitFull(SOON, daemons);
            MeshState.assertMessagesCross(daemons);
        }
    }

    @Test
    void shouldRejectANodeOfAnotherClusterAndLogItOnce() {
        try (Lab lab = Lab.withHosts(2)) {
            TestDaemon red = lab.host(0).start("--cluster", "red", "--multicast", "false");
            TestDaemon blue = lab.host(1)
                    .start("--cluster", "blue", "--peers", lab.host(0).endpoint(), "--peer-retry-interval", "100");
            red.awaitServing();
            blue.awaitReady();
            await("reason logged on both sides").atMost(SOON).until(() -> lines(red) > 0 && lines(blue) > 0);
            double refused = red.metric("nexusd_mesh_rpc_requests_total", "FAILED_PRECONDITION");
            await("further attempts")
                    .atMost(SOON)
                    .until(() -> red.metric("nexusd_mesh_rpc_requests_total", "FAILED_PRECONDITION") >= refused + 3);
            assertThat(lines(red)).isEqualTo(1);
            assertThat(lines(blue)).isEqualTo(1);
            assertThat(red.client().peers()).isEmpty();
            assertThat(blue.client().peers()).isEmpty();
        }
    }

    private static long lines(TestDaemon daemon) {
        return daemon.logLines().stream()
                .filter(line -> line.contains("'red'") && line.contains("'blue'"))
                .count();
    }
}
