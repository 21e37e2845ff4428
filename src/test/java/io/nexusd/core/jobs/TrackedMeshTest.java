package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.HOUR;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Storage;
import io.nexusd.bus.TrackedJobs;
import io.nexusd.codec.TrackedStates;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.Tracked;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseVerdict;
import io.nexusd.proto.jobs.TrackedState;
import io.nexusd.proto.jobs.TrackedState.Stage;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tracked jobs on two servers with disks and a sidecar. */
class TrackedMeshTest {
    private static final String SHOP = Tracked.digest("shop");
    private static final String UNKNOWN = UUID.randomUUID().toString();

    private final JobMesh mesh = new JobMesh();
    private MeshNode a;
    private MeshNode b;
    private MeshNode app;
    private long lastWatch;

    @BeforeEach
    void start() {
        mesh.rules.declare(GROUP, "");
        a = mesh.withDisk("a");
        b = mesh.withDisk("b");
        app = mesh.sidecar("app");
        mesh.pass(SECOND);
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    /** Publishes a tracked job, which the given server owns. */
    private static String submit(MeshNode node, String... headers) {
        String[] all = Stream.concat(
                        Stream.of(JobHeaders.KEEP_MS, Long.toString(HOUR), JobHeaders.TRACKED_BY, SHOP),
                        Stream.of(headers))
                .toArray(String[]::new);
        return node.publish(1, all).getFirst();
    }

    private static JobQuestion.Builder about(String id) {
        return JobQuestion.newBuilder().setId(id).setPublisher(SHOP);
    }

    private static List<TrackedState> begin(MeshNode node, JobQuestion.Builder question) {
        List<TrackedState> answer = new ArrayList<>();
        node.node.tracking().lookUp(question.build(), answer::add);
        node.wake();
        return answer;
    }

    private TrackedState state(String id) {
        return app.await(begin(app, about(id)));
    }

    private Stage stage(String id) {
        return state(id).getStage();
    }

    private TrackedState cancel(String id) {
        return app.await(begin(app, about(id).setCancels(true)));
    }

    private static JobData data(String text) {
        return JobData.newBuilder().setPayload(ByteString.copyFromUtf8(text)).build();
    }

    private static void report(MeshNode node, Jobs.LeaseEnd end) {
        node.node.onReported(new Jobs.Reported(Map.of(), List.of(end)));
        node.wake();
    }

    private static void finish(MeshNode node, String result) {
        node.effects.balance--;
        report(node, new Jobs.LeaseEnd(node.effects.leases.removeFirst().id(), Result.DONE, Optional.of(data(result))));
    }

    private static void progress(MeshNode node, long lease, String text) {
        report(node, new Jobs.LeaseEnd(lease, Result.RUNNING, Optional.of(data(text))));
    }

    private TrackedJobs.Handle open(List<String> ids) {
        TrackedJobs.Handle handle = new TrackedJobs.Handle(++lastWatch);
        assertThat(app.node
                        .tracking()
                        .watches()
                        .change(new TrackedJobs.Watch(handle, about("").build(), ids, List.of(), true)))
                .isEmpty();
        app.wake();
        return handle;
    }

    private List<TrackedState> read(TrackedJobs.Handle handle, List<TrackedState> seen) {
        app.node.tracking().watches().next(handle, states -> {
            seen.addAll(states.jobs());
            if (!states.isOver()) {
                read(handle, seen);
            }
        });
        return seen;
    }

    /** The states that a watch gets from now on. */
    private List<TrackedState> watch(List<String> ids) {
        List<TrackedState> seen = read(open(ids), new ArrayList<>());
        app.wake();
        return seen;
    }

    /** More jobs than the memory holds, so that the last ones are only on the disk. */
    private List<String> backlog() {
        List<String> ids = IntStream.range(0, 100).mapToObj(i -> submit(a)).toList();
        assertThat(a.node.spilled()).isPositive();
        return ids;
    }

    private static JobCommand.Builder command(JobCommand.Verb verb, String id) {
        return JobCommand.newBuilder().setVerb(verb).addGroups(GROUP).addIds(id);
    }

    @Test
    void shouldFollowAJobFromItsDelayToItsResult() {
        String id = submit(a, JobHeaders.DELAY_MS, "2000");
        List<TrackedState> seen = watch(List.of(id));
        mesh.pass(3 * SECOND);
        app.worker(GROUP, 1);
        progress(app, app.effects.leases.getFirst().id(), "half");
        assertThat(state(id).getProgress()).isEqualTo(data("half"));

        finish(app, "thumbnail");

        assertThat(seen)
                .extracting(TrackedState::getStage)
                .containsExactly(Stage.DELAYED, Stage.WAITING, Stage.RUNNING, Stage.RUNNING, Stage.DONE);
        assertThat(state(id)).isEqualTo(seen.getLast());
        assertThat(seen.getLast())
                .extracting(TrackedState::getResult, TrackedState::getAttempts, TrackedState::getGroup)
                .containsExactly(data("thumbnail"), 1, "w/j/#");
        assertThat(a.figures().getWaiting()).isZero();
        mesh.pass(SECOND);
        assertThat(a.node.replication().bodyBytes() + b.node.replication().bodyBytes())
                .as("outcomes in memory")
                .isZero();
    }

    @Test
    void shouldKeepTheProgressToItsAttempt() {
        String id = submit(a);
        app.worker(GROUP, 1);
        long first = app.effects.leases.getFirst().id();
        progress(app, first, "half");

        app.end(Result.RETURNED, 0);
        progress(app, first, "late");

        assertThat(state(id))
                .extracting(TrackedState::getAttempts, TrackedState::hasProgress, TrackedState::getError)
                .containsExactly(2, false, "oops");
    }

    @Test
    void shouldDeleteAnOutcomeAtTheEndOfItsLifetime() {
        String id = submit(a);
        app.work();
        mesh.skip(59 * MINUTE);
        assertThat(stage(id)).isEqualTo(Stage.DONE);

        mesh.skip(MINUTE);
        mesh.pass(10 * SECOND);

        assertThat(stage(id)).isEqualTo(Stage.NOT_FOUND);
        assertThat(a.stored() + b.stored()).isZero();
    }

    @Test
    void shouldStoreNothingForAnUntrackedJob() {
        String id = a.publish(1).getFirst();
        assertThat(stage(id)).isEqualTo(Stage.NOT_FOUND);
        app.work();

        assertThat(a.stored() + b.stored()).isZero();
    }

    @Test
    void shouldShowAJobOnlyToItsPublisherAndToOperators() {
        String id = submit(a);
        JobQuestion.Builder stranger = about(id).setPublisher(Tracked.digest("other"));

        assertThat(app.await(begin(app, stranger.clone().setCancels(true))).getStage())
                .isEqualTo(Stage.NOT_FOUND);
        assertThat(app.await(begin(app, stranger.clone().setOperator(true))).getStage())
                .isEqualTo(Stage.WAITING);
        app.work();
        assertThat(app.await(begin(app, stranger)).getStage()).isEqualTo(Stage.NOT_FOUND);
    }

    @Test
    void shouldNotCallAnIdUnknownWhileAServerIsSilent() {
        String id = submit(a);
        app.work();

        b.isFrozen = true;
        assertThat(stage(UNKNOWN)).isEqualTo(Stage.UNAVAILABLE);
        assertThat(stage(id)).isEqualTo(Stage.DONE);
        mesh.kill(b);
        assertThat(stage(UNKNOWN)).isEqualTo(Stage.UNAVAILABLE);

        mesh.restart(b);
        mesh.pass(SECOND);
        assertThat(stage(UNKNOWN)).isEqualTo(Stage.NOT_FOUND);
    }

    @Test
    void shouldKeepOutcomesThroughRestartsAndLostDisks() {
        String id = submit(a);
        app.worker(GROUP, 1);
        finish(app, "kept");

        mesh.kill(a, b);
        a = mesh.restart(a);
        b = mesh.restart(b);
        assertThat(state(id).getResult()).isEqualTo(data("kept"));
        for (MeshNode lost : List.of(a, b)) {
            mesh.kill(lost);
            mesh.withDisk(lost.identity.name());
            mesh.pass(10 * SECOND);
        }

        assertThat(state(id).getResult()).isEqualTo(data("kept"));
    }

    @Test
    void shouldFollowAWatchThroughARollout() {
        List<String> ids = backlog();
        List<TrackedState> seen = watch(ids);
        app.worker(GROUP, 1);
        finish(app, "first");

        for (MeshNode server : List.of(a, b)) {
            mesh.drain(server);
            mesh.restart(server);
            mesh.pass(2 * SECOND);
            finish(app, "later");
        }
        app.work();
        mesh.pass(2 * SECOND);

        assertThat(seen.stream().filter(TrackedStates::isFinal))
                .allMatch(state -> state.getStage() == Stage.DONE)
                .extracting(TrackedState::getId)
                .containsExactlyInAnyOrderElementsOf(ids);
    }

    static Stream<Integer> moments() {
        return IntStream.range(2, 40).boxed();
    }

    /** Kills one of the servers after a number of inputs, and returns it. */
    private MeshNode killDuring(int moment, Runnable action) {
        MeshNode killed = moment % 2 == 0 ? a : b;
        mesh.interrupt(action, moment / 2, () -> mesh.kill(killed));
        mesh.pass(10 * SECOND);
        return killed;
    }

    @ParameterizedTest
    @MethodSource("moments")
    void shouldKeepTheResultWheneverAServerIsKilled(int moment) {
        String id = submit(a);
        app.worker(GROUP, 1);
        List<TrackedState> seen = watch(List.of(id));

        MeshNode killed = killDuring(moment, () -> finish(app, "result"));

        assertThat(app.running()).isEmpty();
        assertThat(List.of(seen.getLast(), state(id)))
                .allMatch(state -> state.getResult().equals(data("result")));
        mesh.restart(killed);
        mesh.pass(10 * SECOND);
        assertThat(app.running()).isEmpty();
        assertThat(state(id).getResult()).isEqualTo(data("result"));
    }

    @ParameterizedTest
    @MethodSource("moments")
    void shouldStartNoCancelledJobWheneverAServerIsKilled(int moment) {
        String id = submit(a);
        List<List<TrackedState>> answers = new ArrayList<>();

        MeshNode killed =
                killDuring(moment, () -> answers.add(begin(app, about(id).setCancels(true))));

        assertThat(answers.getFirst())
                .extracting(TrackedState::getStage)
                .hasSize(1)
                .isSubsetOf(Stage.CANCELLED, Stage.WAITING);
        assertThat(app.work()).isEmpty();
        mesh.restart(killed);
        mesh.pass(10 * SECOND);
        assertThat(app.work()).isEmpty();
        assertThat(stage(id)).isEqualTo(Stage.CANCELLED);
    }

    @ParameterizedTest
    @MethodSource("moments")
    void shouldNotRetryAStoppingJobWheneverAServerIsKilled(int moment) {
        String id = submit(a);
        app.worker(GROUP, 1);
        List<List<TrackedState>> answers = new ArrayList<>();

        killDuring(moment, () -> answers.add(begin(app, about(id).setCancels(true))));

        assertThat(answers.getFirst()).singleElement().matches(TrackedState::getStopping);
        assertThat(app.effects.stopped)
                .containsExactly(app.effects.leases.getFirst().id());
        app.end(Result.FAILED, 0);
        assertThat(app.running()).isEmpty();
        assertThat(stage(id)).isEqualTo(Stage.CANCELLED);
        assertThat(app.figures().getFailed()).isZero();
    }

    @Test
    void shouldCountAJobAsDoneWhoseHandlerReturnsAfterTheCancellation() {
        String id = submit(a, JobHeaders.ORDER_KEY, "k");
        String next = submit(a, JobHeaders.ORDER_KEY, "k");
        app.worker(GROUP, 2);
        assertThat(cancel(id).getStopping()).isTrue();
        assertThat(app.running()).containsExactly(id);

        finish(app, "anyway");

        assertThat(cancel(id).getResult()).isEqualTo(data("anyway"));
        assertThat(app.running()).containsExactly(next);
    }

    @ParameterizedTest(name = "cancelled: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepTheStartButNotTheProgressOfAnAttemptThatHasNotSucceeded(boolean isCancelled) {
        String id = submit(a);
        app.worker(GROUP, 1);
        progress(app, app.effects.leases.getFirst().id(), "half");
        long startedMs = (isCancelled ? cancel(id) : state(id)).getStartedMs();
        mesh.pass(SECOND);

        app.end(Result.FAILED, 0);

        assertThat(stage(id)).isEqualTo(isCancelled ? Stage.CANCELLED : Stage.FAILED);
        assertThat(state(id).getStartedMs()).isPositive().isEqualTo(startedMs);
        assertThat(state(id).hasProgress()).isFalse();
    }

    @Test
    void shouldCancelJobsInMemoryAndOnDisk() {
        List<String> ids = backlog();
        List<String> cancelled = List.of(ids.getFirst(), ids.getLast());

        assertThat(cancelled).allMatch(id -> cancel(id).getStage() == Stage.CANCELLED);

        assertThat(cancel(ids.getLast()).getStage()).isEqualTo(Stage.CANCELLED);
        assertThat(app.work()).hasSize(98).doesNotContainAnyElementsOf(cancelled);
    }

    /** Lets so many jobs fail that those which fail next leave the memory. */
    private void fillTheRoomOfFailedJobs() {
        a.publish(20);
        app.work(GROUP, Result.FAILED);
        mesh.pass(SECOND);
    }

    @ParameterizedTest(name = "tracked: {0}")
    @ValueSource(booleans = {false, true})
    void shouldTakeALateAcknowledgementOfAJobOnTheDisk(boolean isTracked) {
        fillTheRoomOfFailedJobs();
        String id = isTracked ? submit(a) : a.publish(1).getFirst();
        app.worker(GROUP, 1);
        long lease = app.effects.leases.getFirst().id();
        long spilled = a.node.spilled();
        app.end(Result.FAILED, 0);
        assertThat(a.node.spilled()).isGreaterThan(spilled);

        report(app, new Jobs.LeaseEnd(lease, Result.DONE, Optional.of(data("late"))));

        assertThat(app.figures().getFailed()).isEqualTo(20);
        assertThat(stage(id)).isEqualTo(isTracked ? Stage.DONE : Stage.NOT_FOUND);
    }

    @ParameterizedTest(name = "after {0} further failures and {1} hours")
    @CsvSource({"5000, 0", "0, 2"})
    void shouldFindAJobOnTheDiskForAnyLateAcknowledgement(int failures, int hours) {
        fillTheRoomOfFailedJobs();
        String id = submit(a);
        app.worker(GROUP, 1);
        long lease = app.effects.leases.getFirst().id();
        app.end(Result.FAILED, 0);
        for (int i = 0; i < failures; i += 20) {
            fillTheRoomOfFailedJobs();
        }
        mesh.skip(hours * HOUR);
        mesh.pass(2 * SECOND);
        long failed = app.figures().getFailed();

        report(app, new Jobs.LeaseEnd(lease, Result.DONE, Optional.of(data("late"))));
        mesh.pass(2 * SECOND);

        assertThat(app.figures().getFailed()).isEqualTo(failed - 1);
        assertThat(stage(id)).isEqualTo(Stage.DONE);
    }

    @Test
    void shouldTakeALateAcknowledgementOfAPolledJobOnTheDisk() {
        fillTheRoomOfFailedJobs();
        mesh.rules.declare(GROUP, "w attempts=1");
        mesh.nodes.forEach(node -> node.node.setRules(mesh.rules.get()));
        String id = submit(a);
        Jobs.PolledJob job = app.await(app.poll(1, 1)).jobs().getFirst();
        long spilled = a.node.spilled();
        mesh.pass(12 * SECOND);
        assertThat(a.node.spilled()).isGreaterThan(spilled);

        assertThat(app.await(app.report(job, LeaseOrder.Verb.ACKNOWLEDGE))).isEqualTo(LeaseVerdict.LEASE_APPLIED);

        assertThat(stage(id)).isEqualTo(Stage.DONE);
    }

    @Test
    void shouldFreeTheDeduplicationIdOfACancelledJob() {
        String id = submit(a, JobHeaders.DEDUP_ID, "report");
        assertThat(submit(a, JobHeaders.DEDUP_ID, "report")).isEqualTo(id);

        cancel(id);

        assertThat(submit(a, JobHeaders.DEDUP_ID, "report")).isNotEqualTo(id);
    }

    @Test
    void shouldRefuseToExtendTheLeaseOfACancelledJob() {
        String id = submit(a);
        Jobs.PolledJob job = app.await(app.poll(1, 1)).jobs().getFirst();

        assertThat(cancel(id).getStopping()).isTrue();

        assertThat(app.await(app.report(job, LeaseOrder.Verb.EXTEND))).isEqualTo(LeaseVerdict.LEASE_CANCELLED);
        mesh.pass(12 * SECOND);
        assertThat(stage(id)).isEqualTo(Stage.CANCELLED);
    }

    @Test
    void shouldCountTheAttemptThatACancellationHasStopped() {
        String id = submit(a);
        app.worker(GROUP, 1);
        assertThat(cancel(id).getAttempts()).isOne();

        report(app, new Jobs.LeaseEnd(app.effects.leases.removeFirst().id(), Result.RETURNED, Optional.empty()));

        assertThat(state(id))
                .extracting(TrackedState::getStage, TrackedState::getAttempts)
                .containsExactly(Stage.CANCELLED, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldNotMoveAStoppingJobWheneverItsHandlerEnds(int moment) {
        String id = submit(a);
        app.worker(GROUP, 1);
        assertThat(cancel(id).getStopping()).isTrue();
        List<List<JobProgress>> moved = new ArrayList<>();

        mesh.interrupt(() -> moved.add(a.begin(command(JobCommand.Verb.MOVE, id).addTargets(OTHER))), moment, () -> {
            // The report reaches the owner in one turn with the next notes of the move.
            mesh.notesPerTurn = Integer.MAX_VALUE;
            app.end(Result.RETURNED, 0);
        });
        mesh.pass(10 * SECOND);

        assertThat(moved.getFirst()).hasSize(1);
        assertThat(app.work(OTHER, Result.DONE)).isEmpty();
        assertThat(stage(id)).isEqualTo(Stage.CANCELLED);
    }

    @Test
    void shouldNotMoveAJobOntoAnUntrackedJobOfItsMessage() {
        app.work(OTHER, Result.DONE);
        String id = submit(a, JobHeaders.KEEP_GROUP, "w");

        assertThat(a.run(command(JobCommand.Verb.MOVE, id).addTargets(OTHER)).getSkipped())
                .isOne();

        assertThat(app.work(OTHER, Result.DONE)).containsExactly(id);
        assertThat(state(id))
                .extracting(TrackedState::getStage, TrackedState::getGroup)
                .containsExactly(Stage.WAITING, "w/j/#");
    }

    @Test
    void shouldKeepTheIdThroughARetryAndAMove() {
        String id = submit(a);
        List<TrackedState> seen = watch(List.of(id));
        app.work(GROUP, Result.FAILED);
        assertThat(seen.getLast())
                .extracting(TrackedState::getStage, TrackedState::getError)
                .containsExactly(Stage.FAILED, "oops");

        a.run(command(JobCommand.Verb.RETRY, id));
        assertThat(stage(id)).isEqualTo(Stage.WAITING);
        a.run(command(JobCommand.Verb.MOVE, id).addTargets(OTHER));
        assertThat(state(id).getGroup()).isEqualTo("o/j/#");

        app.work(OTHER, Result.DONE);
        assertThat(stage(id)).isEqualTo(Stage.DONE);
    }

    @Test
    void shouldKeepAWatchWhoseRoundsASlowDiskAnswersTogether() {
        String id = backlog().getLast();
        a.disk.hangs = true;
        List<TrackedState> seen = watch(List.of(id));
        mesh.pass(3 * SECOND);
        a.disk.hangs = false;
        mesh.pass(100);

        cancel(id);

        assertThat(seen).extracting(TrackedState::getStage).containsExactly(Stage.WAITING, Stage.CANCELLED);
    }

    @Test
    void shouldEndTheWatchesOfDeletedAndPurgedJobs() {
        List<String> ids = backlog();
        List<TrackedState> seen = watch(ids);

        a.run(command(JobCommand.Verb.DELETE, ids.getFirst()).addIds(ids.getLast()));
        assertThat(seen.stream().filter(TrackedStates::isFinal)).hasSize(2);
        a.census(Census.newBuilder().setName("w").setAction(Action.PURGE));
        mesh.kill(a);

        assertThat(seen.stream().filter(state -> state.getStage() == Stage.DELETED))
                .hasSize(100);
        assertThat(ids).allMatch(id -> stage(id) == Stage.DELETED);
        assertThat(app.work()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPreferDoneAfterAPartition(boolean isDoneAtTheOwner) {
        String id = submit(a);
        mesh.isolate(a);
        mesh.pass(20 * SECOND);
        MeshNode working = isDoneAtTheOwner ? a : b;
        MeshNode cancelling = isDoneAtTheOwner ? b : a;
        assertThat(cancelling
                        .await(begin(cancelling, about(id).setCancels(true)))
                        .getStage())
                .isEqualTo(Stage.CANCELLED);
        assertThat(working.work()).containsExactly(id);

        mesh.connect(a);
        mesh.pass(10 * SECOND);

        assertThat(mesh.nodes)
                .allMatch(node -> node.await(begin(node, about(id))).getStage() == Stage.DONE);
    }

    @Test
    void shouldVisitAPausedLookUpOnlyWhenItIsDue() {
        mesh.kill(b);
        watch(Stream.generate(() -> UUID.randomUUID().toString()).limit(100).toList());
        mesh.pass(3 * SECOND);

        Map<String, Long> visits = new Visits(app.node.tracking()).during(() -> mesh.pass(SECOND));

        assertThat(visits.get("Lookups.pausing")).isLessThan(1000);
    }

    @Test
    void shouldRefuseTrackedJobsAloneWhenOutcomesHaveTheirShare() {
        String id = submit(a);
        List.of(a, b).forEach(server -> server.disk.full.add(Tracked.OUTCOMES));

        assertThat(a.publish("j/1", JobHeaders.KEEP_MS, "1", JobHeaders.TRACKED_BY, SHOP)
                        .refusal())
                .isPresent();

        assertThat(a.publish(1)).hasSize(1);
        assertThat(app.work()).hasSize(2);
        assertThat(stage(id)).isEqualTo(Stage.DONE);
    }

    @Test
    void shouldHoldTrackedJobsBackWhileTheirResultsHaveNoRoom() {
        submit(a);
        app.work();
        String id = submit(a);
        a.disk.full.add(Storage.Share.RESULTS.group());
        mesh.pass(SECOND);

        app.worker(GROUP, 1);
        assertThat(app.running()).isEmpty();

        a.disk.full.clear();
        mesh.pass(SECOND);
        assertThat(app.running()).containsExactly(id);
    }

    @Test
    void shouldBoundTheResultsThatASlowWatcherHasNotRead() {
        List<String> ids = backlog();
        TrackedJobs.Handle handle = open(ids);
        app.worker(GROUP, 1);
        ids.forEach(id -> finish(app, "x".repeat(Tracked.MAX_RESULT_BYTES)));
        assertThat(app.node.tracking().bytes()).isLessThan(1024 * 1024);
        assertThat(app.node.groupBytes())
                .as("with the results that a worker's node keeps")
                .isLessThan(3 * 1024 * 1024);

        List<TrackedState> seen = read(handle, new ArrayList<>());
        app.wake();

        assertThat(seen).allMatch(state -> state.getStage() == Stage.DONE).hasSameSizeAs(ids);
        assertThat(app.node.tracking().bytes()).isZero();
    }

    @Test
    void shouldVisitNoWatcherOfAnUnchangedJobInATick() {
        watch(backlog());
        mesh.pass(SECOND);

        Map<String, Long> visits = new Visits(a.node.tracking()).during(() -> mesh.pass(SECOND));

        assertThat(visits.getOrDefault("Watchers.byId", 0L)).isLessThan(10);
    }

    @Test
    void shouldTellAWatchOfTheChangesOfJobsOnTheDisk() {
        String moved = backlog().getLast();
        String delayed = submit(a, JobHeaders.DELAY_MS, "10000");
        List<TrackedState> ofMoved = watch(List.of(moved));
        List<TrackedState> ofDelayed = watch(List.of(delayed));

        a.run(command(JobCommand.Verb.MOVE, moved).addTargets(OTHER));
        mesh.pass(2 * SECOND);
        assertThat(ofMoved).extracting(TrackedState::getGroup).containsExactly("w/j/#", "o/j/#");

        mesh.pass(10 * SECOND);
        assertThat(ofDelayed).extracting(TrackedState::getStage).containsExactly(Stage.DELAYED, Stage.WAITING);
    }

    @Test
    void shouldForgetTheWatchersOfAWatchThatHasEnded() {
        List<String> ids = backlog();
        app.node.tracking().watches().end(open(ids));
        assertThat(a.node.tracking().bytes()).isPositive();

        mesh.skip(90 * SECOND);

        assertThat(a.node.tracking().bytes()).isZero();
    }

    @Test
    void shouldReadOnceForALookUp() {
        String id = backlog().getLast();
        List.of(a, b).forEach(server -> server.disk.reads.clear());

        assertThat(stage(id)).isEqualTo(Stage.WAITING);

        assertThat(a.disk.reads).hasSize(1);
        assertThat(b.disk.reads).isEmpty();
    }

    @Test
    void shouldKeepAnOutcomeInMemoryUntilTheNextTick() {
        String id = submit(a);
        app.work();
        a.disk.reads.clear();

        assertThat(stage(id)).isEqualTo(Stage.DONE);
        assertThat(a.disk.reads).isEmpty();

        mesh.pass(SECOND);
        assertThat(stage(id)).isEqualTo(Stage.DONE);
        assertThat(a.disk.reads).hasSize(1);
    }

    @Test
    void shouldTrackOneOfSeveralGroups() {
        mesh.rules.declare(OTHER, "");
        mesh.nodes.forEach(node -> node.node.setRules(mesh.rules.get()));
        List<String> groups = List.of(GROUP, OTHER);
        assertThat(a.node.tracking().refusal(a.message("j/1"), groups))
                .hasValueSatisfying(text -> assertThat(text).contains("'w/j/#', 'o/j/#'", JobHeaders.KEEP_GROUP));

        String id = submit(a, JobHeaders.KEEP_GROUP, "o");

        assertThat(app.work()).containsExactly(id);
        assertThat(state(id))
                .extracting(TrackedState::getStage, TrackedState::getGroup)
                .containsExactly(Stage.WAITING, "o/j/#");
    }

    @Test
    void shouldRefuseTrackedJobsWhileAMemberRunsAnOlderRelease() {
        mesh.protocolVersion = NodeIdentity.OLDEST_PROTOCOL_VERSION;
        MeshNode old = mesh.sidecar("old");
        assertThat(a.node.tracking().refusal(a.message("j/1"), List.of(GROUP)))
                .hasValueSatisfying(text -> assertThat(text).contains("the node old"));

        mesh.drain(old);

        assertThat(a.node.tracking().refusal(a.message("j/1"), List.of(GROUP))).isEmpty();
    }
}
