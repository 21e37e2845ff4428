package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.replication.SegmentInvariants;
import io.nexusd.core.jobs.segment.Segment;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What jobs cost that stay for long, and meshes with more segments than one review visits. */
class ManySegmentsMeshTest {
    private static final String DAY = String.valueOf(24 * HOUR);
    private static final int GROUPS = 100;

    private final JobMesh mesh = new JobMesh();

    @AfterEach
    void check() {
        mesh.check();
    }

    /** Declares a group for each of the topics t/0, t/1 and so on. */
    private void declareGroups() {
        mesh.rules.backlogBytes *= GROUPS;
        IntStream.range(0, GROUPS).forEach(i -> mesh.rules.declare("$share/g" + i + "/t/" + i, ""));
    }

    @Test
    void shouldKeepRemindersTogetherWhateverIsPublishedBetweenThem() {
        mesh.rules.declare(GROUP, "");
        MeshNode server = mesh.withDisk("a");
        for (int reminder = 0; reminder < 3; reminder++) {
            server.publish(1, DELAY_MS, DAY);
            for (int part = 0; part < 2; part++) {
                server.publish(Segment.JOBS / 2);
                server.work();
            }
        }
        mesh.pass(62 * SECOND);

        assertThat(server.segments().all()).map(Segment::jobs).containsExactly(3);
    }

    @Test
    void shouldKeepRareDelayedJobsInOneSegment() {
        mesh.rules.declare(GROUP, "");
        List<MeshNode> servers = List.of(mesh.withDisk("a"), mesh.withDisk("b"));
        for (int job = 0; job < 3; job++) {
            servers.get(0).publish(1, DELAY_MS, DAY);
            mesh.pass(90 * SECOND);
        }

        servers.forEach(server -> assertThat(server.segments().all()).hasSize(1));
    }

    @Test
    void shouldKeepTwoCopiesOfManySegmentsAndLeaveThemAloneWhenTheyAreSettled() {
        declareGroups();
        List<MeshNode> servers = List.of(mesh.withDisk("a"), mesh.withDisk("b"), mesh.withDisk("c"));
        for (int i = 0; i < GROUPS; i++) {
            assertThat(servers.get(0).publish("t/" + i).refusal()).isEmpty();
            assertThat(servers.get(0).publish("t/" + i, ORDER_KEY, "k").refusal())
                    .isEmpty();
        }

        mesh.kill(servers.get(0));
        mesh.pass(2 * SECOND);
        mesh.restart(servers.get(0));
        mesh.drain(servers.get(1));
        mesh.pass(3 * SECOND);

        assertThat(mesh.open()).isEqualTo(2L * GROUPS);
        for (MeshNode server : mesh.nodes) {
            assertThat(server.stored()).isEqualTo(2L * GROUPS);
            assertThat(SegmentInvariants.unsettled(server.node.replication())).isZero();
        }
    }

    @Test
    void shouldNotVisitAllSegmentsThatLackACopyWhileTheWindowOfRepairsIsFull() {
        declareGroups();
        MeshNode owner = mesh.withDisk("a");
        IntStream.range(0, GROUPS).forEach(i -> owner.publish("t/" + i));
        mesh.afterInput = node -> node.isFrozen |= !node.equals(owner) && node.copies() > 0;
        mesh.withDisk("b");
        Visits visits = new Visits(owner.node);

        assertThat(visits.during(() -> SegmentInvariants.repairWithFullWindow(owner.node.replication())))
                .containsKey("PeerLink.behind")
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(10));
    }

    @Test
    void shouldNotVisitAllSegmentsEachTimeThatADrainAsks() {
        declareGroups();
        MeshNode server = mesh.withDisk("a");
        IntStream.range(0, GROUPS).forEach(i -> server.publish("t/" + i));
        mesh.beginDrain(server);
        Runnable turn = () -> {
            assertThat(server.node.isHandedOver()).isFalse();
            assertThat(server.node.open()).isEqualTo(GROUPS);
        };
        turn.run();

        assertThat(new Visits(server.node).during(turn))
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(10));
    }
}
