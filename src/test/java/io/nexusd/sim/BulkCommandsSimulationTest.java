package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.JobHeaders;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.jobs.ResumeGroupRequest;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.transport.grpc.ServiceNames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands on many jobs that have options and lie on two servers. With disks, most of the jobs are only on the disk. */
@Simulated
@LongRun
class BulkCommandsSimulationTest {
    private static final int JOBS_PER_SERVER = 60;

    private Simulation sim;
    private JobDesk a;
    private JobDesk b;
    private int published;

    enum Option {
        NONE,
        DEDUP_ID,
        ORDER_KEY,
        DELAY
    }

    static Stream<Arguments> options() {
        return Stream.of(Option.values())
                .flatMap(option -> Stream.of(Arguments.of(option, false), Arguments.of(option, true)));
    }

    /** The group "old" has its keys on the second server, and "new" will have its keys on the first. */
    private void start(int servers, boolean hasDisks) {
        sim = JobDesk.mesh(1, servers, hasDisks).declare("old", "j/#");
        (hasDisks ? sim.set("jobs.backlog-bytes", 10_000) : sim).up();
        a = new JobDesk(sim, 0);
        b = new JobDesk(sim, 1);
        b.client().publish(job(Option.DEDUP_ID));
        assertThat(b.take("old", "j/#")).hasSize(1);
    }

    private PublishRequest.Builder job(Option option) {
        PublishRequest.Builder job = GrpcClient.message("j/a", String.valueOf(published++));
        return switch (option) {
            case NONE -> job;
            case DEDUP_ID -> job.putHeaders(JobHeaders.DEDUP_ID, "id-" + published);
            case ORDER_KEY -> job.putHeaders(JobHeaders.ORDER_KEY, "key-" + published % 4);
            case DELAY -> job.putHeaders(JobHeaders.DELAY_MS, "60000");
        };
    }

    private List<String> publish(Option option) {
        return Stream.of(a, b)
                .flatMap(desk -> IntStream.range(0, JOBS_PER_SERVER)
                        .mapToObj(i -> desk.client().publish(job(option)).getMessageId()))
                .toList();
    }

    private List<String> listed(String group) {
        return a.list(group, JobState.STATE_ANY).stream().map(JobView::getId).toList();
    }

    private ActionResult move(String from, String to) {
        return a.act("MoveJobs", JobDesk.all(from).setTo(to));
    }

    @ParameterizedTest(name = "{0}, disks: {1}")
    @MethodSource("options")
    void shouldLeaveOneJobForEachMessageThatBothGroupsHave(Option option, boolean hasDisks) {
        start(2, hasDisks);
        List<String> jobs = new ArrayList<>(publish(option));
        a.take("new", "j/#");
        jobs.addAll(publish(option));

        ActionResult moved = move("old", "new");

        assertThat(moved.getComplete()).isTrue();
        assertThat(moved.getJobs()).isEqualTo(jobs.size());
        assertThat(listed("old")).isEmpty();
        assertThat(listed("new")).containsExactlyInAnyOrderElementsOf(jobs);
        sim.run(ofSeconds(60));
        assertThat(b.take("new", "j/#")).containsExactlyInAnyOrderElementsOf(jobs);
        a.awaitBalance();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRecogniseAMessageWhoseJobsWereRetried(boolean hasDisks) {
        start(2, hasDisks);
        a.take("new", "j/#");
        List<String> jobs = publish(Option.DELAY);
        for (String group : List.of("old", "new")) {
            assertThat(a.act("RetryJobs", JobDesk.all(group).setState(JobState.STATE_DELAYED))
                            .getJobs())
                    .isEqualTo(jobs.size());
        }

        move("old", "new");

        assertThat(b.take("new", "j/#")).containsExactlyInAnyOrderElementsOf(jobs);
        a.awaitBalance();
    }

    @ParameterizedTest(name = "{0}, disks: {1}")
    @MethodSource("options")
    void shouldLoseNoMessageWhenTwoMovesCross(Option option, boolean hasDisks) {
        start(2, hasDisks);
        a.take("new", "j/#");
        List<String> jobs = publish(option);

        GrpcCall<ActionResult> back =
                b.client().open(ServiceNames.path(ServiceNames.ADMIN, "MoveJobs"), ActionResult.parser(), result -> {});
        back.send(List.of(JobDesk.all("new").setTo("old").build()));
        back.halfClose();
        move("old", "new");
        sim.awaitClosely("the second move", () -> back.status() != null);
        assertThat(back.status().isOk()).isTrue();

        assertThat(Stream.concat(listed("old").stream(), listed("new").stream()))
                .containsAll(jobs);
        move("old", "new");
        assertThat(listed("new")).containsExactlyInAnyOrderElementsOf(jobs);
    }

    @Test
    void shouldMoveNothingWhileAnOwnerOfTheTargetIsSilent() {
        start(3, false);
        a.take("new", "j/#");
        List<String> jobs = publish(Option.DEDUP_ID);

        Fault pause = sim.node(0).pause();
        ActionResult result = b.act("MoveJobs", JobDesk.all("old").setTo("new"));
        pause.end();
        sim.run(ofSeconds(20));

        assertThat(result.getComplete()).isFalse();
        assertThat(result.getSilentNodesList()).anyMatch(name -> name.startsWith("n0"));
        assertThat(move("old", "new").getComplete()).isTrue();
        assertThat(b.take("new", "j/#")).containsExactlyInAnyOrderElementsOf(jobs);
        assertThat(listed("old")).isEmpty();
    }

    /** Subscribes a worker that keeps its first jobs until {@link #finish}. */
    private GrpcSubscription busyWorker() {
        return b.client()
                .subscribe(JobDesk.worker("old", "j/#").setMaxInFlight(3).setAckTimeoutMs(0));
    }

    private List<String> finish(GrpcSubscription worker) {
        List<Message> running = List.copyOf(worker.messages());
        b.client()
                .acknowledge(AckRequest.newBuilder()
                        .setSubscriptionId(worker.id())
                        .addAllDeliveryIds(
                                running.stream().map(Message::getDeliveryId).toList()));
        b.client().unsubscribe(worker.id());
        return running.stream().map(Message::getMessageId).toList();
    }

    /** Completes the jobs of a group, and checks that those of each key come in the order of their publishes. */
    private List<String> takeInOrder(String group) {
        List<Message> jobs = b.work(JobDesk.worker(group, "j/#"), null);
        jobs.stream()
                .filter(job -> job.containsHeaders(JobHeaders.ORDER_KEY))
                .collect(Collectors.groupingBy(job -> job.getHeadersOrThrow(JobHeaders.ORDER_KEY)))
                .values()
                .forEach(ofKey -> assertThat(ofKey)
                        .map(job -> Integer.valueOf(job.getPayload().toStringUtf8()))
                        .isSorted());
        return jobs.stream().map(Message::getMessageId).toList();
    }

    /** Publishes jobs, and lets the delayed ones become due. */
    private List<String> publishDue(Option option) {
        List<String> jobs = new ArrayList<>(publish(option));
        sim.run(ofSeconds(option == Option.DELAY ? 62 : 0));
        return jobs;
    }

    @ParameterizedTest(name = "{0}, disks: {1}")
    @MethodSource("options")
    void shouldMoveAllButTheRunningJobs(Option option, boolean hasDisks) {
        start(2, hasDisks);
        List<String> jobs = publishDue(option);
        GrpcSubscription worker = busyWorker().awaitMessages(3);
        a.take("new", "j/#");

        ActionResult moved = move("old", "new");

        assertThat(List.of(moved.getJobs(), moved.getSkipped())).containsExactly(jobs.size() - 3L, 3L);
        jobs.removeAll(finish(worker));
        assertThat(takeInOrder("new")).containsExactlyInAnyOrderElementsOf(jobs);
        assertThat(listed("old")).isEmpty();
        a.awaitBalance();
    }

    @ParameterizedTest(name = "{0}, disks: {1}")
    @MethodSource("options")
    void shouldDeleteAllWaitingJobsAndFreeTheirIdsAndKeys(Option option, boolean hasDisks) {
        start(2, hasDisks);
        int first = published;
        List<String> jobs = publishDue(option);
        GrpcSubscription worker = busyWorker().awaitMessages(3);

        ActionResult deleted = a.act("DeleteJobs", JobDesk.all("old").setState(JobState.STATE_WAITING));

        assertThat(deleted.getJobs()).isEqualTo(jobs.size() - 3);
        List<String> running = listed("old");
        assertThat(finish(worker)).containsExactlyInAnyOrderElementsOf(running);
        published = first;
        List<String> again = publishDue(option);
        // The ids of the jobs that have run are still known.
        again.removeAll(running);
        assertThat(takeInOrder("old")).doesNotContainAnyElementsOf(jobs).containsExactlyInAnyOrderElementsOf(again);
        a.awaitBalance();
    }

    @ParameterizedTest(name = "{0}, disks: {1}")
    @MethodSource("options")
    @ReleaseRun
    void shouldRetryEachFailedJobOnceBesideAWorker(Option option, boolean hasDisks) {
        start(2, hasDisks);
        List<String> jobs = publishDue(option);
        b.fail("old", "j/#");
        GrpcSubscription worker = busyWorker();

        assertThat(a.act("RetryJobs", JobDesk.all("old")).getJobs()).isEqualTo(jobs.size());

        worker.awaitMessages(3);
        a.act("PauseGroup", PauseGroupRequest.newBuilder().setGroup("old"));
        jobs.removeAll(finish(worker));
        assertThat(b.take("old", "j/#")).isEmpty();
        a.act("ResumeGroup", ResumeGroupRequest.newBuilder().setGroup("old"));
        assertThat(takeInOrder("old")).containsExactlyInAnyOrderElementsOf(jobs);
        a.awaitBalance();
    }

    @Test
    void shouldDeleteTheListedJobsAfterANodeWithAClockAheadHasLeft() {
        start(2, true);
        sim.node(1).stop().stepWallClock(ofHours(1));
        sim.node(1).start();
        sim.awaitMesh().run(ofSeconds(5));
        sim.node(1).stop();
        IntStream.range(0, 10)
                .forEach(i -> a.client().publish(job(Option.NONE).putHeaders(JobHeaders.DELAY_MS, "600000")));
        sim.node(0).stop();
        sim.up(0);
        assertThat(sim.runUntil(() -> sim.node(0).metric("nexusd_jobs_delayed") == 10, ofSeconds(90)))
                .isTrue();
        assertThat(listed("old")).hasSize(10);

        assertThat(a.act("DeleteJobs", JobDesk.all("old").setState(JobState.STATE_DELAYED))
                        .getJobs())
                .isEqualTo(10);

        assertThat(listed("old")).isEmpty();
    }
}
