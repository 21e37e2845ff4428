package io.nexusd.sim;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.admin.DeleteGroupRequest;
import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.jobs.ResumeGroupRequest;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.nexusd.transport.grpc.ServiceNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each bulk command with each job option, while a worker on each of two servers keeps completing jobs. A job is known by the number in its
 * payload. With disks, most of the jobs are only on the disk.
 */
@Simulated
@LongRun
class CommandsUnderLoadSimulationTest {
    private static final int BATCH = 60;
    private static final List<Integer> FIRST = IntStream.range(0, BATCH).boxed().toList();
    private static final List<Integer> SECOND =
            IntStream.range(BATCH, 2 * BATCH).boxed().toList();
    private static final int KEYS = 7;
    private static final int HELD_PER_WORKER = 2;
    private static final Duration DELAY = ofSeconds(3);

    /** Outlasts a test, so only a command can make such a job due. */
    private static final Duration LONG_DELAY = Duration.ofDays(1);

    enum Option {
        NONE,
        DEDUP_ID,
        ORDER_KEY,
        DELAY_MS,
        DELIVER_AT
    }

    enum Removal {
        PURGE,
        DELETE_GROUP,
        DELETE_WAITING
    }

    /** Holds its jobs until it is told to complete them. */
    private final class Member {
        private final GrpcClient client;
        private final GrpcSubscription subscription;
        private int completed;

        Member(GrpcClient client) {
            this.client = client;
            subscription = client.subscribe(JobDesk.worker("w", "j/#").setMaxInFlight(HELD_PER_WORKER))
                    .awaitMessages(1);
        }

        List<Message> held() {
            return subscription.messages().stream().skip(completed).toList();
        }

        void completeHeldJobs() {
            for (Message job : held()) {
                done.add(numberOf(job));
                completed++;
                client.acknowledge(AckRequest.newBuilder()
                        .setSubscriptionId(subscription.id())
                        .addDeliveryIds(job.getDeliveryId()));
            }
        }
    }

    private final List<Integer> done = new ArrayList<>();
    private Simulation sim;
    private List<JobDesk> desks;
    private List<Member> workers;
    private Option option;

    static Stream<Arguments> options() {
        return Stream.of(false, true)
                .flatMap(hasDisks -> Stream.of(Option.values()).map(option -> Arguments.of(option, hasDisks)));
    }

    private static Stream<Arguments> optionsWith(Object... values) {
        return Stream.of(values)
                .flatMap(value -> options().map(row -> Arguments.of(row.get()[0], row.get()[1], value)));
    }

    static Stream<Arguments> removals() {
        return optionsWith((Object[]) Removal.values());
    }

    /** A job with an order key cannot be delayed. */
    static Stream<Arguments> states() {
        return optionsWith(JobState.STATE_FAILED, JobState.STATE_DELAYED)
                .filter(row -> row.get()[0] != Option.ORDER_KEY || row.get()[2] != JobState.STATE_DELAYED);
    }

    private void start(Option chosen, boolean hasDisks) {
        option = chosen;
        sim = JobDesk.mesh(3, 2, hasDisks).declare("w", "j/#");
        if (hasDisks) {
            sim.set("jobs.backlog-bytes", 5_000);
        }
        sim.up();
        desks = List.of(new JobDesk(sim, 0), new JobDesk(sim, 1));
    }

    private JobDesk desk() {
        return desks.get(0);
    }

    /** Publishes a batch through both servers in turn. A long delay applies to any option. */
    private void publish(List<Integer> batch, Duration delay) {
        Instant dueAt = Instant.ofEpochMilli(
                        desk().client().subscribe("time").info().getTimestampMs())
                .plus(delay);
        for (int number : batch) {
            PublishRequest.Builder job = GrpcClient.message("j/a", String.valueOf(number));
            if (option == Option.DELIVER_AT) {
                job.putHeaders(JobHeaders.DELIVER_AT, dueAt.toString());
            } else if (option == Option.DELAY_MS || delay.equals(LONG_DELAY)) {
                job.putHeaders(JobHeaders.DELAY_MS, String.valueOf(delay.toMillis()));
            }
            if (option == Option.DEDUP_ID) {
                job.putHeaders(JobHeaders.DEDUP_ID, "id-" + number);
            } else if (option == Option.ORDER_KEY) {
                job.putHeaders(JobHeaders.ORDER_KEY, "key-" + number % KEYS);
            }
            desks.get(number % 2).client().publish(job);
        }
    }

    private void publishDue(List<Integer> batch) {
        publish(batch, DELAY);
        if (option == Option.DELAY_MS || option == Option.DELIVER_AT) {
            sim.run(DELAY.plusSeconds(1));
        }
    }

    /** Publishes a batch whose jobs are failed or delayed and a batch of due jobs, and lets an action change the first batch. */
    private void actOnFirstOfTwoBatches(String method, JobState state) {
        if (state == JobState.STATE_DELAYED) {
            publish(FIRST, LONG_DELAY);
        } else {
            publishDue(FIRST);
            desk().fail("w", "j/#");
        }
        publishDue(SECOND);
        assertThat(actUnderLoad(method, JobDesk.all("w").setState(state))).isEqualTo(BATCH);
        workUntilIdle();
    }

    private boolean isAnyJobHeld() {
        return workers.stream().anyMatch(worker -> !worker.held().isEmpty());
    }

    private void workUntilIdle() {
        while (sim.runUntil(this::isAnyJobHeld, ofSeconds(3))) {
            workers.forEach(Member::completeHeldJobs);
        }
    }

    private static int numberOf(Message job) {
        return Integer.parseInt(GrpcSubscription.text(job));
    }

    /** Starts the workers, and lets them complete jobs from before the command until its answer. */
    private <R> R underLoad(String method, MessageLite.Builder request, Parser<R> parser) {
        // The metrics lag behind the publishes.
        sim.run(ofSeconds(2));
        // One server owns all jobs with an id or a key, and the other one has their replicas.
        assertThat(sim.nodes())
                .filteredOn(node -> node.metric("nexusd_jobs_backlog") > 0)
                .hasSize(option == Option.DEDUP_ID || option == Option.ORDER_KEY ? 1 : 2);
        workers = desks.stream().map(desk -> new Member(desk.client())).toList();
        workers.forEach(Member::completeHeldJobs);
        sim.awaitClosely("further jobs", this::isAnyJobHeld);
        List<R> answers = new ArrayList<>();
        GrpcCall<R> call = desk().client().open(ServiceNames.path(ServiceNames.ADMIN, method), parser, answers::add);
        call.send(List.of(request.build()));
        call.halfClose();
        sim.run(ofMillis(1));
        while (call.status() == null) {
            workers.forEach(Member::completeHeldJobs);
            sim.awaitClosely("a job or the answer", () -> isAnyJobHeld() || call.status() != null);
        }
        assertThat(call.status().isOk()).as("%s", call.status()).isTrue();
        return answers.get(0);
    }

    /** Returns the number of jobs that the action has changed. */
    private long actUnderLoad(String method, MessageLite.Builder request) {
        ActionResult result = underLoad(method, request, ActionResult.parser());
        assertThat(result.getComplete()).isTrue();
        return result.getJobs();
    }

    /** Checks that the workers complete no more than they can hold. */
    private void assertThatNoFurtherJobStarts() {
        int before = done.size();
        workUntilIdle();
        assertThat(done.size() - before).isLessThanOrEqualTo(HELD_PER_WORKER * desks.size());
        assertThat(done).hasSizeLessThan(BATCH).doesNotHaveDuplicates();
    }

    private void assertThatKeysKeptTheirOrder(List<Integer> batch) {
        for (int key = 0; option == Option.ORDER_KEY && key < KEYS; key++) {
            int remainder = key;
            assertThat(done)
                    .filteredOn(number -> batch.contains(number) && number % KEYS == remainder)
                    .isSorted();
        }
    }

    /** Checks that the group is empty, also after both servers were killed. */
    private void assertThatNoJobIsLeft() {
        assertThat(desk().list("w", JobState.STATE_ANY)).isEmpty();
        desk().awaitBalance();
        sim.nodes().forEach(SimNode::kill);
        sim.up().run(ofSeconds(2));
        assertThat(desk().list("w", JobState.STATE_ANY)).isEmpty();
    }

    private List<Integer> take(String group) {
        return desk().work(JobDesk.worker(group, "j/#"), null).stream()
                .map(CommandsUnderLoadSimulationTest::numberOf)
                .toList();
    }

    @ParameterizedTest(name = "{2}: {0}, disks: {1}")
    @MethodSource("removals")
    void shouldRemoveTheBacklogAndFreeItsIdsAndKeys(Option option, boolean hasDisks, Removal removal) {
        start(option, hasDisks);
        publishDue(FIRST);

        if (removal == Removal.DELETE_WAITING) {
            long deleted = actUnderLoad("DeleteJobs", JobDesk.all("w").setState(JobState.STATE_WAITING));
            assertThatNoFurtherJobStarts();
            assertThat(deleted).isEqualTo(BATCH - done.size());
        } else {
            underLoad(
                    removal == Removal.PURGE ? "PurgeGroup" : "DeleteGroup",
                    removal == Removal.PURGE
                            ? PurgeGroupRequest.newBuilder().setName("w")
                            : DeleteGroupRequest.newBuilder().setName("w"),
                    Empty.parser());
            assertThatNoFurtherJobStarts();
        }

        assertThatKeysKeptTheirOrder(FIRST);
        assertThatNoJobIsLeft();
        List<Integer> removed =
                FIRST.stream().filter(number -> !done.contains(number)).toList();
        publishDue(FIRST);
        assertThat(take("w")).containsAll(removed).doesNotHaveDuplicates();
    }

    @ParameterizedTest(name = "{0}, disks: {1}")
    @MethodSource("options")
    void shouldRunEachJobInOneGroupAfterAMove(Option option, boolean hasDisks) {
        start(option, hasDisks);
        publishDue(FIRST);
        take("target");

        long moved = actUnderLoad("MoveJobs", JobDesk.all("w").setTo("target"));

        assertThatNoFurtherJobStarts();
        assertThat(moved).isEqualTo(BATCH - done.size());
        done.addAll(take("target"));
        assertThat(done).containsExactlyInAnyOrderElementsOf(FIRST);
        assertThatKeysKeptTheirOrder(FIRST);
        assertThatNoJobIsLeft();
    }

    @ParameterizedTest(name = "{2}: {0}, disks: {1}")
    @MethodSource("states")
    void shouldRunEachRetriedJobOnce(Option option, boolean hasDisks, JobState state) {
        start(option, hasDisks);

        actOnFirstOfTwoBatches("RetryJobs", state);

        assertThat(done).hasSize(2 * BATCH).containsAll(FIRST).containsAll(SECOND);
        assertThatKeysKeptTheirOrder(FIRST);
        assertThatKeysKeptTheirOrder(SECOND);
        assertThatNoJobIsLeft();
    }

    @ParameterizedTest(name = "{2}: {0}, disks: {1}")
    @MethodSource("states")
    void shouldDeleteOnlyTheJobsInAState(Option option, boolean hasDisks, JobState state) {
        start(option, hasDisks);

        actOnFirstOfTwoBatches("DeleteJobs", state);

        assertThat(done).containsExactlyInAnyOrderElementsOf(SECOND);
        assertThatKeysKeptTheirOrder(SECOND);
        assertThatNoJobIsLeft();
        publishDue(FIRST);
        assertThat(take("w")).containsExactlyInAnyOrderElementsOf(FIRST);
    }

    @ParameterizedTest(name = "{0}, disks: {1}")
    @MethodSource("options")
    void shouldStartNoJobBetweenPauseAndResume(Option option, boolean hasDisks) {
        start(option, hasDisks);
        publishDue(FIRST);

        actUnderLoad("PauseGroup", PauseGroupRequest.newBuilder().setGroup("w"));

        assertThatNoFurtherJobStarts();
        desks.get(1).act("ResumeGroup", ResumeGroupRequest.newBuilder().setGroup("w"));
        workUntilIdle();
        assertThat(done).containsExactlyInAnyOrderElementsOf(FIRST);
        assertThatKeysKeptTheirOrder(FIRST);
        assertThatNoJobIsLeft();
    }
}
