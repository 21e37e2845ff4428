package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LiveFile;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.MeshState;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Other deployments on Kubernetes: static peers and multicast. */
@Tag("pods")
@ExtendWith(ShowLogs.class)
@LongRun
class OverlaysLabIT {
    @Test
    void shouldFormAMeshWithStaticPeers() {
        try (Cluster cluster = Cluster.withPods(3)) {
            cluster.apply(Manifests.render(KustomizationTest.STATIC));
            List<TestDaemon> daemons = meshed(cluster, 3);
            assertThat(LiveFile.inForce(daemons.get(0), "peers.static"))
                    .contains("nexusd-0.nexusd-headless:5671", "nexusd-2.nexusd-headless:5671")
                    .doesNotContain("nexusd-3");
        }
    }

    @Test
    void shouldFormAMeshByMulticastOnTheHostNetwork() {
        try (Cluster cluster = Cluster.onLan(2)) {
            cluster.apply(Manifests.render(KustomizationTest.MULTICAST));
            cluster.scale(2);
            List<TestDaemon> daemons = meshed(cluster, 2);
            assertThat(daemons.get(0).metric("nexusd_discovery_beacons_received_total"))
                    .isPositive();
        }
    }

    /** Waits until the pods form a mesh and checks that messages are delivered. */
    static List<TestDaemon> meshed(Cluster cluster, int count) {
        cluster.awaitReady(count, Cluster.SOON);
        List<TestDaemon> daemons = cluster.daemons();
        MeshState.awaitFull(Cluster.SOON, daemons);
        MeshState.assertMessagesCross(daemons);
        return daemons;
    }
}
