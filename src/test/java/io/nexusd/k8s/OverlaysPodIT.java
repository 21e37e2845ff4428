package io.nexusd.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LiveFile;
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
class OverlaysPodIT {
    @Test
    void shouldFormAMeshWithStaticPeers() {
        try (PodSet cluster = new PodSet()) {
            cluster.apply(Manifests.render(KustomizationTest.STATIC));
            List<TestDaemon> daemons = meshed(cluster, 3);
            assertThat(LiveFile.inForce(daemons.get(0), "peers.static"))
                    .contains("nexusd-0.nexusd-headless:5671", "nexusd-2.nexusd-headless:5671")
                    .doesNotContain("nexusd-3");
        }
    }

    @Test
    void shouldFormAMeshByMulticastOnTheHostNetwork() {
        try (PodSet cluster = new PodSet()) {
            cluster.apply(Manifests.render(KustomizationTest.MULTICAST));
            // The overlay allows one pod on a node, so the second daemon runs on the node itself.
            cluster.scale(1);
            TestDaemon pod = cluster.awaitReady(1).get(0).daemon();
            try (TestDaemon beside = TestDaemon.onLoopback("beside")
                    // JDK 17 cannot read the control groups of a node that it has entered from outside.
                    .quickWith("-Xmx128m", "-XX:-UseContainerSupport")
                    .environment("NEXUSD_MESH_BIND", pod.address())
                    .environment("NEXUSD_NODE_ADVERTISE", pod.address())
                    .environment("NEXUSD_DISCOVERY_MULTICAST_ENABLED", "true")
                    .start()
                    .awaitReady()) {
                MeshState.awaitFull(PodSet.SOON, List.of(pod, beside));
                MeshState.assertMessagesCross(List.of(pod, beside));
                assertThat(pod.metric("nexusd_discovery_beacons_received_total"))
                        .isPositive();
            }
        }
    }

    /** Waits until the pods form a mesh and checks that messages are delivered. */
    static List<TestDaemon> meshed(PodSet cluster, int count) {
        cluster.awaitReady(count);
        List<TestDaemon> daemons = cluster.daemons();
        MeshState.awaitFull(PodSet.SOON, daemons);
        MeshState.assertMessagesCross(daemons);
        return daemons;
    }
}
