package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.DAY;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.testkit.LongRun;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Groups in which nothing is due cost a tick nothing, whatever they keep. */
@LongRun
class IdleGroupsMeshTest {
    private static final int GROUPS = 1000;

    private final JobMesh mesh = new JobMesh();

    private static String filter(int group) {
        return "$share/g" + group + "/t/" + group;
    }

    /** Leaves a failed ordered job, a remembered id and a reminder in each group. Every second group has a worker. */
    private void fill(MeshNode server) {
        for (int group = 0; group < GROUPS; group++) {
            long worker = server.worker(filter(group), 1);
            server.publish("t/" + group, JobHeaders.ORDER_KEY, "k", JobHeaders.DEDUP_ID, "id");
            server.end(Result.FAILED, 0);
            server.publish("t/" + group, JobHeaders.DELAY_MS, Long.toString(DAY));
            if (group % 2 == 0) {
                server.node.members().remove(worker);
            }
        }
    }

    @Test
    void shouldVisitNoCollectionOfAllGroupsInATick() {
        mesh.rules.backlogBytes *= 8;
        mesh.rules.maxIds = 2 * GROUPS;
        List<MeshNode> servers = List.of(mesh.withDisk("a"), mesh.withDisk("b"));
        fill(servers.getFirst());
        Runnable tick = () -> {
            mesh.pass(SECOND);
            servers.forEach(server -> {
                server.node.metered().next(GROUPS);
                server.node.unreplicated();
                server.node.queued();
            });
        };
        tick.run();
        tick.run();
        assertThat(mesh.open()).isEqualTo(2L * GROUPS);
        assertThat(servers.getFirst().node.spilled()).isGreaterThan(GROUPS);

        Map<String, Long> visits =
                new Visits(servers.stream().map(server -> server.node).toList()).during(tick);

        // The reviews of segments and claims each look at 32 in turn.
        assertThat(visits)
                .containsKeys("KeyHolders.claims", "GroupTable.byName")
                .allSatisfy((field, count) -> assertThat(count).as(field).isLessThan(GROUPS));
    }
}
