package io.nexusd.storage;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Receipt;
import io.nexusd.proto.admin.GetMeshHealthRequest;
import io.nexusd.proto.admin.GetMeshHealthResponse;
import io.nexusd.proto.admin.NodeHealth;
import io.nexusd.sim.GrpcClient;
import io.nexusd.sim.Publication;
import io.nexusd.sim.Publisher;
import io.nexusd.sim.SimNode;
import io.nexusd.sim.Simulation;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Simulated
@LongRun
class SlowDiskSimulationTest {
    private static List<String> namedAsSlow(Simulation sim) {
        return namedWith(sim, "disk is slow");
    }

    private static List<String> namedWith(Simulation sim, String finding) {
        return sim
                .node(1)
                .client()
                .admin("GetMeshHealth", GetMeshHealthRequest.getDefaultInstance(), GetMeshHealthResponse.parser())
                .getNodesList()
                .stream()
                .filter(node -> node.getFindingsList().stream().anyMatch(text -> text.contains(finding)))
                .map(NodeHealth::getInstanceUuid)
                .toList();
    }

    @Test
    void shouldNameASlowDiskAndNoticeItsRecoveryWithoutAWrite() {
        Simulation sim = new Simulation(1, 2).set("data.dir", "data").up();
        SimNode node = sim.node(0);
        node.disk().setDelay(ofSeconds(1));

        node.client().publish(GrpcClient.message("state", "m").setRetain(true));
        sim.run(ofSeconds(3));

        assertThat(node.metric("nexusd_data_slow")).isOne();
        assertThat(node.metric("nexusd_data_refusing")).isZero();
        assertThat(namedAsSlow(sim)).containsExactly(node.id());

        sim.run(ofSeconds(60));
        node.disk().setDelay(ofMillis(0));
        sim.run(ofSeconds(30));

        assertThat(node.metric("nexusd_data_slow")).isZero();
        assertThat(namedAsSlow(sim)).isEmpty();
        assertThat(node.log())
                .filteredOn(line -> line.contains("the disk of this node"))
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("WARN").contains("is slow", "1003 ms"),
                        line -> assertThat(line).contains("no longer slow"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNameAFailingDiskOrAFullVolumeUntilItRecovers(boolean fails) {
        Simulation sim = new Simulation(1, 2).set("data.dir", "data").up();
        SimNode node = sim.node(0);
        node.breakDisk(fails);
        sim.node(1).client().publish(GrpcClient.message("state", "m").setRetain(true));
        sim.await("the refusal", () -> node.metric("nexusd_data_refusing") == 1);

        assertThat(namedWith(sim, "refuses writes")).containsExactly(node.id());

        sim.heal();
        sim.await("the recovery", () -> node.metric("nexusd_data_refusing") == 0);
        sim.run(ofSeconds(3));

        assertThat(namedWith(sim, "refuses writes")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldConfirmTheJobsOfASidecarWithoutTheSlowDisk(int slow) {
        Simulation sim = new Simulation(1, 4).declare("workers", "jobs");
        sim.select(0, 1, 2).forEach(server -> server.set("data.dir", "data"));
        sim.node(3).set("node.role", "sidecar");
        sim.up().worker("workers", "jobs", 3);
        Publisher publisher = sim.publisher(3).every(ofMillis(50), "jobs");
        sim.node(slow).disk().setDelay(ofSeconds(1));
        sim.run(ofSeconds(20));

        for (int i = 0; i < 50; i++) {
            sim.run(ofMillis(100));
            List<Publication> all = publisher.publications();
            assertThat(all.get(all.size() - 2).receipt()).returns(2, Receipt::disks);
        }
    }
}
