package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.TrackedState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two servers with disks, whose segments each keep one job that stays. */
class CompactionMeshTest {
    private static final int JOBS = 3;
    private static final String SHOP = Tracked.digest("shop");

    private final JobMesh mesh = new JobMesh();
    private final List<String> ids = new ArrayList<>();
    private MeshNode a;
    private MeshNode b;

    @BeforeEach
    void start() {
        mesh.rules.declare(GROUP, "");
        mesh.rules.backlogBytes *= 4;
        a = mesh.withDisk("a");
        b = mesh.withDisk("b");
        mesh.pass(SECOND);
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    /** A rollout follows each failure, and leaves the jobs with the second server. */
    private void failBetweenRestarts(String... headers) {
        for (int i = 0; i < JOBS; i++) {
            a.publish(1, headers);
            ids.addAll(a.work(GROUP, Result.FAILED));
            mesh.drain(b);
            b = mesh.restart(b);
            mesh.pass(SECOND);
            mesh.drain(a);
            a = mesh.restart(a);
            mesh.pass(SECOND);
        }
        assertThat(ids).hasSize(JOBS);
        assertThat(jobsBySegment(b)).hasSize(JOBS);
    }

    private static List<Integer> jobsBySegment(MeshNode server) {
        return server.segments().all().stream().map(Segment::jobs).toList();
    }

    private void assertCompact() {
        assertThat(mesh.nodes)
                .allSatisfy(server -> assertThat(jobsBySegment(server)).containsExactly(JOBS));
    }

    private static JobCommand.Builder command(Verb verb) {
        return JobCommand.newBuilder().setVerb(verb).addGroups(GROUP);
    }

    private void assertEachRunsOnceAfterARetry() {
        MeshNode server = mesh.nodes.getFirst();
        assertThat(server.figures().getFailed()).isEqualTo(JOBS);
        assertThat(server.run(command(Verb.RETRY)).getChanged()).isEqualTo(JOBS);
        assertThat(server.work()).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(mesh.open()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", JobHeaders.ORDER_KEY})
    void shouldGatherFailedJobsInOneSegment(String header) {
        failBetweenRestarts(header, "k");
        mesh.pass(70 * SECOND);

        assertCompact();
        assertEachRunsOnceAfterARetry();
    }

    @Test
    void shouldKeepTheStateOfATrackedJob() {
        failBetweenRestarts(JobHeaders.KEEP_MS, Long.toString(HOUR), JobHeaders.TRACKED_BY, SHOP);
        List<TrackedState> before = ids.stream().map(this::state).toList();
        mesh.pass(70 * SECOND);

        assertCompact();
        assertThat(before).map(TrackedState::getError).containsOnly("oops");
        assertThat(ids).map(this::state).isEqualTo(before);
    }

    private TrackedState state(String id) {
        List<TrackedState> answer = new ArrayList<>();
        a.node.tracking()
                .lookUp(JobQuestion.newBuilder().setId(id).setPublisher(SHOP).build(), answer::add);
        a.wake();
        return a.await(answer);
    }

    @Test
    void shouldGatherLongRetriesAndKeepTheirTimes() {
        long worker = a.worker(GROUP, 1);
        for (int i = 0; i < JOBS * Segment.JOBS; i++) {
            a.publish(1);
            if (i % Segment.JOBS == 0) {
                ids.add(a.end(Result.RETURNED, 2 * HOUR));
            } else {
                a.end(Result.DONE, 0);
            }
        }
        a.node.members().remove(worker);
        a.publish(1);
        a.work();
        mesh.pass(70 * SECOND);
        assertCompact();

        mesh.kill(a);
        mesh.skip(2 * HOUR - 2 * MINUTE);
        mesh.pass(10 * SECOND);
        assertThat(b.work()).isEmpty();
        mesh.pass(MINUTE);
        assertThat(b.work()).containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void shouldLeaveTheJobsOfADryRunInTheirPlaces() {
        failBetweenRestarts();
        a.run(command(Verb.DELETE).setOperation("dry").setDryRun(true).setHold(true));
        mesh.pass(70 * SECOND);

        assertThat(a.run(command(Verb.DELETE).setSelection("dry")).getChanged()).isEqualTo(JOBS);
    }

    @Test
    void shouldMoveNoJobThatTheOtherSideOfAPartitionCanDelete() {
        failBetweenRestarts();
        mesh.isolate(a);
        mesh.pass(70 * SECOND);
        assertThat(a.run(command(Verb.DELETE)).getChanged()).isEqualTo(JOBS);
        mesh.connect(a);
        mesh.pass(10 * SECOND);

        assertThat(mesh.open()).isZero();
    }

    static Stream<Arguments> faults() {
        return Stream.of("owner", "replica", "both", "reset")
                .flatMap(fault -> IntStream.rangeClosed(1, 6).mapToObj(inputs -> Arguments.of(fault, inputs)));
    }

    @ParameterizedTest(name = "{0} after {1} inputs")
    @MethodSource("faults")
    void shouldKeepEachJobOnceThroughAFaultDuringTheMove(String fault, int inputs) {
        failBetweenRestarts();
        int[] left = {inputs};
        mesh.notesPerTurn = 1;
        mesh.afterInput = node -> {
            boolean hasBegun = left[0] < inputs || jobsBySegment(b).size() > JOBS;
            if (hasBegun && --left[0] == 0) {
                strike(fault);
            }
        };
        mesh.pass(70 * SECOND);
        assertThat(left[0]).isNotPositive();
        Stream.of(a, b).filter(server -> !mesh.nodes.contains(server)).forEach(mesh::restart);
        mesh.pass(70 * SECOND);

        assertThat(mesh.nodes).map(MeshNode::stored).containsOnly((long) JOBS);
        assertEachRunsOnceAfterARetry();
    }

    /** The owner gives up on its silent replica in the middle of a move. */
    private void moveWithoutAnswer() {
        failBetweenRestarts();
        mesh.afterInput = node -> a.isFrozen |= jobsBySegment(b).size() > JOBS;
        mesh.pass(90 * SECOND);
        assertThat(a.isFrozen).isTrue();
        mesh.afterInput = node -> {};
    }

    @Test
    void shouldKeepEachJobOnceIfTheReplicaFallsSilentAndTheOwnerEnds() {
        moveWithoutAnswer();
        mesh.kill(b);
        a.thaw();
        mesh.pass(10 * SECOND);
        assertEachRunsOnceAfterARetry();

        mesh.restart(b);
        mesh.pass(10 * SECOND);
        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldKeepEachJobOnceIfTheOwnerEndsWhileItRepairsAMove() {
        moveWithoutAnswer();
        mesh.afterInput = node -> {
            if (jobsBySegment(a).contains(JOBS) && mesh.nodes.contains(b)) {
                mesh.kill(b);
            }
        };
        mesh.reset(a, b);
        mesh.pass(10 * SECOND);
        assertThat(mesh.nodes).containsExactly(a);
        assertThat(a.stored()).isEqualTo(JOBS);
        assertEachRunsOnceAfterARetry();
    }

    private void strike(String fault) {
        switch (fault) {
            case "owner" -> mesh.kill(b);
            case "replica" -> mesh.kill(a);
            case "both" -> mesh.kill(a, b);
            default -> mesh.reset(a, b);
        }
    }
}
