package io.nexusd.frontend.admin.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Surveys.Result;
import io.nexusd.frontend.admin.inspect.MeshHealth;
import io.nexusd.frontend.admin.inspect.SurveyResults;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.proto.admin.GetMeshHealthResponse;
import io.nexusd.proto.admin.GetMeshMemoryResponse;
import io.nexusd.proto.admin.NodeHealth;
import io.nexusd.proto.survey.SurveyWire.Report;
import io.nexusd.proto.survey.SurveyWire.Subject;
import io.nexusd.testkit.Figures;
import java.util.Comparator;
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
        Result result = mesh.take(Subject.SUBJECT_SUMMARY);

        assertThat(result.answer().getFailuresMap()).isEmpty();
        assertThat(result.answer().getReportsList()).hasSize(SIZE);
        assertThat(result.answer().getReportsList().stream()
                        .map(Report::getSummary)
                        .sorted(Comparator.comparingInt(
                                one -> Integer.parseInt(one.getSelf().getName().substring("node-".length()))))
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
        assertThat(full.take(Subject.SUBJECT_SUMMARY).answer().getReportsList()).hasSize(32);
        assertThat(IntStream.of(full.calls).sum()).isEqualTo(31);
    }

    @Test
    void shouldNameOnlyTheNodesThatHang() {
        IntStream.range(0, 50).forEach(i -> mesh.hung.add(10 + 19 * i));
        mesh.hung.add(mesh.neighboursOf(0).iterator().next());

        Result result = mesh.take(Subject.SUBJECT_SUMMARY);

        assertThat(result.answer().getFailuresMap().keySet())
                .containsExactlyInAnyOrderElementsOf(mesh.hung.stream()
                        .map(i -> mesh.nodes.get(i).id().value())
                        .toList());
        assertThat(result.answer().getReportsList()).hasSize(SIZE - mesh.hung.size());
        assertThat(mesh.nowMs).isLessThanOrEqualTo(Surveyor.FIRST_ATTEMPT_MS + Surveyor.SECOND_ATTEMPT_MS);
    }

    @Test
    void shouldAskANodeAgainThatWasLateOnce() {
        mesh.hung.add(3);
        mesh.after(1_000, mesh.hung::clear);

        assertThat(mesh.take(Subject.SUBJECT_SUMMARY).answer().getReportsList()).hasSize(SIZE);
    }

    @Test
    void shouldAskAroundANodeThatKeepsTheAnswersOfOthers() {
        List<Integer> stalling = mesh.neighboursOf(0).stream().limit(3).toList();
        mesh.stalling.addAll(stalling);

        Result result = mesh.take(Subject.SUBJECT_GROUPS);

        assertThat(result.answer().getFailuresMap().keySet())
                .containsExactlyInAnyOrderElementsOf(stalling.stream()
                        .map(i -> mesh.nodes.get(i).id().value())
                        .toList());
        assertThat(result.answer().getGroupsList()).singleElement().satisfies(group -> {
            assertThat(group.getWaiting()).isEqualTo(SIZE - 3);
            assertThat(group.getWorkers()).isEqualTo(2 * (SIZE - 3));
        });
    }

    @Test
    void shouldNameAllNodesWhenNoNeighbourAnswers() {
        mesh.hung.addAll(mesh.neighboursOf(0));

        Result result = mesh.take(Subject.SUBJECT_SUMMARY);

        assertThat(result.answer().getReportsList())
                .extracting(Report::getNode)
                .containsExactly(mesh.nodes.get(0).id().value());
        assertThat(result.answer().getFailuresMap()).hasSize(SIZE - 1);
    }

    @Test
    void shouldSendEqualConfigurationsOnce() {
        Result result = mesh.take(Subject.SUBJECT_CONFIG);

        assertThat(result.answer().getReportsList())
                .hasSize(SIZE)
                .filteredOn(report -> result.answer()
                        .getConfigs(report.getConfig())
                        .getValues(0)
                        .getValue()
                        .equals("other"))
                .extracting(Report::getNode)
                .containsExactly(mesh.nodes.get(7).id().value());
        assertThat(mesh.bytesReceived[0]).isLessThan(100_000);
    }

    @Test
    void shouldPutTheNodeThatLosesMessagesFirstAndTheSilentOneSecond() {
        mesh.hung.add(3);

        GetMeshHealthResponse health = MeshHealth.of(mesh.take(Subject.SUBJECT_SUMMARY), VisibleTopics.ALL, SIZE);

        assertThat(health.getNodesList()).extracting(NodeHealth::getName).startsWith("node-7", "node-3", "node-0");
        assertThat(health.getNodesList().get(0).getFindingsList())
                .containsExactly(
                        "1,200 messages dropped, lately on a/b (queue_full)",
                        "1 gap reported to subscribers",
                        "1 slow subscriber: app on a/#, queue 100% full");
        assertThat(health.getNodesList().get(1).getFindingsList().get(0))
                .matches("did not answer: node-\\d+ got no answer in time");
        assertThat(health.getTotals().getBacklog()).isEqualTo(6 * (SIZE - 1));
    }

    @Test
    void shouldJoinThePartsOfAnOperationAndNameTheNodesWithoutOne() throws Exception {
        mesh.hung.add(3);

        Result result = mesh.take(Subject.SUBJECT_OPERATION);

        assertThat(GetMeshMemoryResponse.parseFrom(result.answer().getResponse())
                        .getNodesList())
                .hasSize(SIZE - 1)
                .doesNotHaveDuplicates();
        assertThat(SurveyResults.unanswered(result)).containsExactly("node-3");
    }
}
