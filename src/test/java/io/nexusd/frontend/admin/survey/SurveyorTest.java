package io.nexusd.frontend.admin.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Surveys.Report;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.bus.Surveys.Subject;
import io.nexusd.frontend.admin.inspect.MeshHealth;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.testkit.Figures;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Surveys of a simulated mesh. Its seeds are fixed, and its times are those of the simulated clock. */
class SurveyorTest {
    private static final int SIZE = 1000;

    private final SurveyedMesh mesh = new SurveyedMesh(SIZE, 1);

    @Test
    void shouldBringTheSummaryOfEveryNodeOnceOverTheLinksOfNeighbours() {
        Result result = mesh.take(Subject.SUMMARY);

        assertThat(result.answer().failures()).isEmpty();
        assertThat(result.answer().reports()).hasSize(SIZE);
        assertThat(result.answer().reports().stream()
                        .map(report -> report.summary().orElseThrow())
                        .sorted((a, b) -> Integer.compare(mesh.nodes.indexOf(a.self()), mesh.nodes.indexOf(b.self())))
                        .toList())
                .isEqualTo(IntStream.range(0, SIZE).mapToObj(mesh::summary).toList());
        assertThat(IntStream.of(mesh.calls).max().orElseThrow()).isLessThanOrEqualTo(8);
        assertThat(mesh.bytesReceived[0]).isLessThan(700_000);
        assertThat(LongStream.of(mesh.bytesReceived).sum() / SIZE).isLessThan(8_000);
        Figures.note("survey of %d nodes: %d calls, %d bytes to the asking node, %d to a node on average"
                .formatted(
                        SIZE,
                        IntStream.of(mesh.calls).sum(),
                        mesh.bytesReceived[0],
                        LongStream.of(mesh.bytesReceived).sum() / SIZE));
    }

    @Test
    void shouldAskEachNodeOfAFullMeshOnce() {
        SurveyedMesh full = new SurveyedMesh(32, 1);
        assertThat(full.take(Subject.SUMMARY).answer().reports()).hasSize(32);
        assertThat(IntStream.of(full.calls).sum()).isEqualTo(31);
    }

    @Test
    void shouldNameOnlyTheNodesThatHang() {
        IntStream.range(0, 50).forEach(i -> mesh.hung.add(10 + 19 * i));
        mesh.hung.add(mesh.neighboursOf(0).iterator().next());

        Result result = mesh.take(Subject.SUMMARY);

        assertThat(result.answer().failures().keySet())
                .containsExactlyInAnyOrderElementsOf(
                        mesh.hung.stream().map(i -> mesh.nodes.get(i).id()).toList());
        assertThat(result.answer().reports()).hasSize(SIZE - mesh.hung.size());
        assertThat(mesh.nowMs).isLessThanOrEqualTo(Surveyor.FIRST_ATTEMPT_MS + Surveyor.SECOND_ATTEMPT_MS);
    }

    @Test
    void shouldAskANodeAgainThatWasLateOnce() {
        mesh.hung.add(3);
        mesh.after(1_000, mesh.hung::clear);

        assertThat(mesh.take(Subject.SUMMARY).answer().reports()).hasSize(SIZE);
    }

    @Test
    void shouldAskAroundANodeThatKeepsTheAnswersOfOthers() {
        List<Integer> stalling = mesh.neighboursOf(0).stream().limit(3).toList();
        mesh.stalling.addAll(stalling);

        Result result = mesh.take(Subject.GROUPS);

        assertThat(result.answer().failures().keySet())
                .containsExactlyInAnyOrderElementsOf(
                        stalling.stream().map(i -> mesh.nodes.get(i).id()).toList());
        assertThat(result.answer().groups()).singleElement().satisfies(group -> {
            assertThat(group.waiting()).isEqualTo(SIZE - 3);
            assertThat(group.workers()).isEqualTo(2 * (SIZE - 3));
        });
    }

    @Test
    void shouldNameAllNodesWhenNoNeighbourAnswers() {
        mesh.hung.addAll(mesh.neighboursOf(0));

        Result result = mesh.take(Subject.SUMMARY);

        assertThat(result.answer().reports())
                .extracting(Report::node)
                .containsExactly(mesh.nodes.get(0).id());
        assertThat(result.answer().failures()).hasSize(SIZE - 1);
    }

    @Test
    void shouldSendEqualConfigurationsOnce() {
        Result result = mesh.take(Subject.CONFIG);

        assertThat(result.answer().reports())
                .hasSize(SIZE)
                .filteredOn(report ->
                        report.config().orElseThrow().values().get(0).value().equals("other"))
                .extracting(Report::node)
                .containsExactly(mesh.nodes.get(7).id());
        assertThat(mesh.bytesReceived[0]).isLessThan(100_000);
    }

    @Test
    void shouldPutTheNodeThatLosesMessagesFirstAndTheSilentOneSecond() {
        mesh.hung.add(3);

        MeshHealth health = MeshHealth.of(mesh.take(Subject.SUMMARY), VisibleTopics.ALL);

        assertThat(health.nodes()).extracting(one -> one.node().name()).startsWith("node-7", "node-3", "node-0");
        assertThat(health.nodes().get(0).findings())
                .containsExactly(
                        "1,200 messages dropped, lately on a/b (queue_full)",
                        "1 gap reported to subscribers",
                        "1 slow subscriber: app on a/#, queue 100% full");
        assertThat(health.nodes().get(1).findings().get(0)).matches("did not answer: node-\\d+ got no answer in time");
        assertThat(health.sum(own -> own.backlog().total())).isEqualTo(6 * (SIZE - 1));
    }
}
