package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.KeyHolder;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A deduplication id lasts beyond its window while its job has neither ended nor failed. */
class OpenIdMeshTest {
    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {

        mesh.rules.declare(GROUP, "");
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    /** Lets time pass in steps that no node takes for a freeze. */
    private void passMinutes(int minutes) {
        for (int second = 0; second < 60 * minutes; second++) {
            mesh.nowNs += 1_000_000_000L;
            mesh.nodes.forEach(node -> node.onTimer(true));
            mesh.settle();
        }
    }

    private static Acceptance publish(MeshNode node) {
        return node.publish("j/1", DEDUP_ID, "report");
    }

    private static void assertDuplicate(MeshNode node, String first) {
        assertThat(publish(node))
                .extracting(Acceptance::isDuplicate, Acceptance::messageId)
                .containsExactly(true, first);
    }

    @ParameterizedTest
    @EnumSource(names = {"DONE", "FAILED"})
    void shouldKeepTheIdWhileItsJobWaitsAndRuns(Result end) {
        MeshNode server = mesh.server("a");
        String first = publish(server).messageId();
        passMinutes(6);
        assertThat(server.node.ids()).as("ids within their window").isZero();
        assertDuplicate(server, first);
        server.worker(GROUP, 1);
        assertDuplicate(server, first);

        server.end(end, 0);

        assertThat(publish(server)).matches(again -> again.copies().isJob() && !again.isDuplicate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "drain", "outage"})
    void shouldKeepTheIdOfADelayedJobOnTheDiskThroughTheEndOfEachServer(String fault) {
        List.of("a", "b", "c").forEach(mesh::withDisk);
        MeshNode sidecar = mesh.sidecar("s");
        sidecar.publish(40, DELAY_MS, String.valueOf(HOUR));
        sidecar.jobBytes = 100_000;
        String first = sidecar.publish("j/1", DEDUP_ID, "report", DELAY_MS, String.valueOf(24 * HOUR))
                .messageId();
        List<MeshNode> servers = List.copyOf(mesh.nodes.subList(0, 3));
        if (fault.equals("outage")) {
            mesh.kill(servers.toArray(MeshNode[]::new));
            mesh.skip(HOUR);
            servers.forEach(mesh::restart);
            assertDuplicate(sidecar, first);
            return;
        }
        for (MeshNode server : servers) {
            passMinutes(6);
            if (fault.equals("kill")) {
                mesh.kill(server);
            } else {
                mesh.drain(server);
            }
            assertDuplicate(sidecar, first);
            mesh.restart(server);
        }
    }

    @ParameterizedTest(name = "after a restart: {0}")
    @ValueSource(booleans = {false, true})
    void shouldFreeTheIdOfAJobThatExpiresOnTheDisk(boolean restarts) {
        MeshNode server = mesh.withDisk("a");
        MeshNode sidecar = mesh.sidecar("s");
        sidecar.publish(40, DELAY_MS, String.valueOf(HOUR));
        sidecar.jobBytes = 100_000;
        sidecar.ttlMs = 8 * 60_000;
        String first = sidecar.publish("j/1", DEDUP_ID, "report", DELAY_MS, String.valueOf(HOUR))
                .messageId();
        if (restarts) {
            mesh.kill(server);
            mesh.restart(server);
        }
        passMinutes(6);
        assertDuplicate(sidecar, first);

        passMinutes(3);

        assertThat(publish(sidecar)).matches(again -> again.copies().isJob() && !again.isDuplicate());
    }

    private MeshNode appointServerWithoutTheJob() {
        MeshNode holder =
                mesh.nodes.stream().filter(node -> node.copies() == 0).findAny().orElseThrow();
        KeyHolder claim = KeyHolder.newBuilder()
                .setGroup("w")
                .setNode(holder.id.value())
                .setEpoch(holder.peers.clock().next())
                .build();
        mesh.nodes.forEach(node -> node.node.holders().learn(claim));
        holder.wake();
        return holder;
    }

    @Test
    void shouldLendTheIdToAHolderThatLacksTheJobUntilTheJobEnds() {
        List.of("a", "b", "c").forEach(mesh::withDisk);
        MeshNode owner = mesh.nodes.get(0);
        String first = publish(owner).messageId();
        passMinutes(6);
        MeshNode holder = appointServerWithoutTheJob();
        assertDuplicate(holder, first);
        passMinutes(11);
        assertDuplicate(holder, first);
        assertThat(holder.copies()).isZero();

        owner.work();
        mesh.pass(SECOND);

        assertThat(publish(holder).isDuplicate()).isFalse();
    }

    @Test
    void shouldKeepALentIdThroughTheRetryOfAnOperator() {
        List.of("a", "b", "c").forEach(mesh::withDisk);
        MeshNode owner = mesh.nodes.get(0);
        String first = owner.publish("j/1", DEDUP_ID, "report", DELAY_MS, String.valueOf(24 * HOUR))
                .messageId();
        passMinutes(6);
        MeshNode holder = appointServerWithoutTheJob();
        assertDuplicate(holder, first);

        owner.run(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.RETRY)
                .addGroups(GROUP)
                .addIds(first));
        assertDuplicate(holder, first);
        passMinutes(6);
        assertDuplicate(holder, first);
        assertThat(owner.work()).containsExactly(first);
        mesh.pass(SECOND);
        assertThat(publish(holder).isDuplicate()).isFalse();
    }

    @Test
    void shouldMoveTheJobToTheHolderIfItsIdCannotBeLent() {
        List.of("a", "b", "c").forEach(mesh::withDisk);
        MeshNode owner = mesh.nodes.get(0);
        String first = publish(owner).messageId();
        passMinutes(6);
        mesh.rules.maxIds = 0;
        owner.node.setRules(mesh.rules.get());

        MeshNode holder = appointServerWithoutTheJob();

        assertDuplicate(holder, first);
        assertThat(holder.node.open()).isOne();
    }
}
