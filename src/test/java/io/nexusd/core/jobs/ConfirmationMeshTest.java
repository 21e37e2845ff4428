package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.intake.Acceptance;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A confirmation rests on bodies that were acknowledged, also when a mark or an id has led to it. */
class ConfirmationMeshTest {
    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {

        mesh.rules.declare(GROUP, "");
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    private MeshNode owner() {
        return mesh.nodes.stream()
                .filter(node -> node.node.open() > 0)
                .findAny()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"plain, 3", "nexusd-dedup-id, 3", "plain, 2", "nexusd-dedup-id, 2"})
    void shouldRunEachConfirmedJobWhenTheReplicaHasDeclinedSomeBodies(String header, int servers) {
        mesh.rules.minCopies = servers - 1;
        mesh.rules.backlogBytes = 8 << 20;
        IntStream.range(0, servers).forEach(i -> mesh.server("server" + i));
        mesh.sidecar("first").publish(1, header, "first");
        MeshNode owner = owner();
        owner.work();
        List<MeshNode> sidecars = IntStream.range(0, 40)
                .mapToObj(i -> mesh.sidecar("s" + i))
                .filter(sidecar -> sidecar.peers.placement().owners("w").get(0).equals(owner.id))
                .limit(4)
                .toList();
        mesh.roomBytes = 700_000;
        owner.isFrozen = true;
        sidecars.forEach(sidecar -> sidecar.jobBytes = 400_000);
        List<List<Acceptance>> answers = sidecars.stream()
                .map(sidecar -> sidecar.submit("j/1", header, sidecar.id.value()))
                .toList();
        // The owner reads all four in one turn, and no answer of its replica.
        owner.isFrozen = false;
        owner.turn();
        owner.isFrozen = true;
        mesh.settle();

        sidecars.forEach(sidecar -> sidecar.isFrozen = true);
        mesh.roomBytes = Long.MAX_VALUE;
        mesh.kill(owner);
        mesh.pass(2 * SECOND);
        sidecars.forEach(MeshNode::thaw);

        List<Acceptance> outcomes = answers.stream().map(sidecars.get(0)::await).toList();
        assertThat(outcomes).allMatch(outcome -> outcome.refusal().isEmpty());
        List<String> confirmed = outcomes.stream().map(Acceptance::messageId).toList();
        mesh.pass(12 * SECOND);
        assertThat(sidecars.get(0).work()).containsExactlyInAnyOrderElementsOf(confirmed);
    }

    @Test
    void shouldGiveAReplicaTheIdOfAJobOnlyWithItsBody() {
        MeshNode owner = mesh.server("a");
        owner.jobBytes = 10_000;
        String first = owner.publish("j/1", DEDUP_ID, "1").messageId();
        mesh.roomBytes = 5000;
        MeshNode replica = mesh.server("b");
        mesh.pass(3 * SECOND);
        assertThat(replica.copies()).isZero();
        assertThat(replica.node.replication().ids().table().bytes()).isZero();

        mesh.roomBytes = Long.MAX_VALUE;
        mesh.pass(5 * SECOND);
        owner.work();
        mesh.kill(owner);

        assertThat(replica.publish("j/1", DEDUP_ID, "1"))
                .extracting(Acceptance::isDuplicate, Acceptance::messageId)
                .containsExactly(true, first);
    }

    @ParameterizedTest
    @CsvSource({"plain, 1", "nexusd-dedup-id, 1", "plain, 2", "nexusd-dedup-id, 2"})
    void shouldStateTheTrueCopiesOfARepeatedJobBehindABacklog(String header, int minCopies) {
        mesh.rules.minCopies = minCopies;
        List.of("a", "b", "c").forEach(mesh::withDisk);
        MeshNode sidecar = mesh.sidecar("s");
        sidecar.publish(1, header, "first");
        MeshNode owner = owner();
        IntStream.range(0, 500).forEach(i -> owner.submit("j/2"));
        owner.isFrozen = true;
        List<Acceptance> answer = sidecar.submit("j/1", header, "last");
        sidecar.isFrozen = true;
        owner.thaw();
        mesh.kill(owner);
        mesh.pass(SECOND);

        sidecar.thaw();

        Acceptance confirmed = sidecar.await(answer);
        int disks = (int) mesh.nodes.stream()
                .filter(node ->
                        node.disk.committed().anyMatch(job -> job.messageId().equals(confirmed.messageId())))
                .count();
        assertThat(List.of(confirmed.copies().nodes(), confirmed.copies().disks()))
                .allMatch(stated -> stated >= minCopies && stated <= disks);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCallADeclinedSubmissionRepeatedOnlyIfItWasUnansweredBefore(boolean wasUnanswered) {
        MeshNode owner = mesh.withDisk("a");
        MeshNode sidecar = mesh.sidecar("s");
        owner.isFrozen = true;
        List<Acceptance> answer = sidecar.submit("j/1");
        mesh.pass(4 * SECOND);
        if (wasUnanswered) {
            mesh.reset(sidecar, owner);
        }

        owner.thaw();

        assertThat(sidecar.await(answer).refusal()).isEmpty();
        assertThat(owner.received.stream()
                        .flatMap(note -> note.getKeys().getNote().getSubmissions().getJobsList().stream()))
                .hasSizeGreaterThan(1)
                .allMatch(submission -> submission.getRepeated() == wasUnanswered);
    }

    @Test
    void shouldCompareCopiesWithAServerThatReturnsAfterManySidecarsWereLost() {
        MeshNode owner = mesh.server("a");
        MeshNode other = mesh.server("b");
        owner.publish(1);
        mesh.isolate(other);
        other.isFrozen = true;
        mesh.nodes.remove(other);
        IntStream.range(0, 70).forEach(i -> mesh.kill(mesh.sidecar("s" + i)));

        owner.meet(other);

        assertThat(owner.node.replication().isRecovering()).isTrue();
    }

    @Test
    void shouldReportAJobThatNoDiskCanSupply() {
        MeshNode first = mesh.withDisk("a");
        first.publish(3);
        Runnable restore = first.disk.backup();
        mesh.kill(first);
        first.disk.lose(Table.SEGMENT_JOBS, row -> row.number() == 0);

        MeshNode damaged = mesh.restart(first);
        mesh.pass(3 * SECOND);

        assertThat(damaged.figures().getMissing()).isOne();
        assertThat(damaged.node.replication().isComplete()).isFalse();
        mesh.kill(damaged);
        restore.run();
        MeshNode restored = mesh.restart(damaged);
        mesh.pass(3 * SECOND);
        assertThat(restored.figures().getMissing()).isZero();
        assertThat(restored.node.replication().isComplete()).isTrue();
    }
}
