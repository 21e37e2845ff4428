package io.nexusd.sim;

import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.admin.PurgeGroupResponse;
import io.nexusd.proto.admin.RetireRequest;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ordered jobs beyond the memory of their holder, which takes about 40 of them. */
@Simulated
@LongRun
class OrderedSpillSimulationTest {
    private static final int JOB_BYTES = 4000;
    private static final int BACKLOG_BYTES = 200_000;

    /** By key, the ids in the order of their publishes. */
    private final Map<String, List<String>> published = new TreeMap<>();

    private final List<Message> done = new ArrayList<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private Simulation sim;

    private Simulation mesh(long seed, int size) {
        sim = JobDesk.mesh(seed, size, true)
                .set("jobs.backlog-bytes", BACKLOG_BYTES)
                .declare("w", "j/#");
        return sim;
    }

    private JobDesk desk(int node) {
        return new JobDesk(sim, node);
    }

    private List<PublishResponse> put(int node, int count, IntFunction<String> topic, IntFunction<String> key) {
        List<PublishResponse> responses = desk(node).client().stream(
                "PublishStream",
                IntStream.range(0, count)
                        .mapToObj(i -> GrpcClient.message(topic.apply(i), "x".repeat(JOB_BYTES))
                                .putHeaders(ORDER_KEY, key.apply(i))
                                .build())
                        .toList(),
                PublishResponse.parser());
        assertThat(responses).hasSize(count).allMatch(response -> response.getDisks() > 0);
        for (int i = 0; i < count; i++) {
            published
                    .computeIfAbsent(key.apply(i), first -> new ArrayList<>())
                    .add(responses.get(i).getMessageId());
        }
        return responses;
    }

    private List<PublishResponse> put(int node, int count, int keys) {
        return put(node, count, i -> "j/a", i -> "k" + i % keys);
    }

    private static String keyOf(Message job) {
        return job.getHeadersOrThrow(ORDER_KEY);
    }

    private void work(int node, String group) {
        done.addAll(desk(node).work(JobDesk.worker(group, "j/#"), null));
    }

    private Map<String, List<String>> doneByKey() {
        return done.stream()
                .collect(Collectors.groupingBy(
                        OrderedSpillSimulationTest::keyOf,
                        Collectors.mapping(Message::getMessageId, Collectors.toList())));
    }

    private int count() {
        return published.values().stream().mapToInt(List::size).sum();
    }

    private void assertEachRanOnceInOrder(int node) {
        sim.untilAsserted(
                () -> assertThat(sim.nodes()).filteredOn(SimNode::isUp).allMatch(running -> running.storedJobs() == 0));
        assertThat(done).hasSize(count());
        assertThat(doneByKey()).isEqualTo(published);

        desk(node).awaitBalance();
    }

    /** Completes the jobs that meet a condition, until a time has passed. */
    private void workFor(Duration time, int node, GrpcSubscription worker, Predicate<Message> isDone) {
        for (long ms = 0; ms < time.toMillis() && done.size() < count(); ms += 50) {
            sim.run(ofMillis(50));
            List<Message> due = worker.messages().stream()
                    .filter(job -> isDone.test(job) && acknowledged.add(job.getDeliveryId()))
                    .toList();
            done.addAll(due);
            if (!due.isEmpty()) {
                desk(node)
                        .client()
                        .acknowledge(AckRequest.newBuilder()
                                .setSubscriptionId(worker.id())
                                .addAllDeliveryIds(
                                        due.stream().map(Message::getDeliveryId).toList()));
            }
        }
    }

    @ParameterizedTest(name = "{0} nodes, {1} keys")
    @CsvSource({"1,1", "1,300", "3,3", "3,30"})
    void shouldStoreWhatTheMemoryCannotHold(int size, int keys) {
        mesh(1, size).up();
        assertThat(put(0, 300, keys)).extracting(PublishResponse::getDisks).containsOnly(Math.min(2, size));
        sim.run(ofSeconds(2));
        assertThat(desk(0).group("w").getBacklog()).isEqualTo(300);
        assertThat(desk(0).group("w").getBytes()).isLessThan(3 * BACKLOG_BYTES / 2);
        sim.nodes().forEach(SimNode::vanish);
        sim.up().run(ofSeconds(6));
        put(size - 1, 30, keys);
        work(size - 1, "w");
        assertEachRanOnceInOrder(0);
    }

    @ParameterizedTest(name = "{0} of them")
    @ValueSource(ints = {1, 4})
    void shouldRunOtherKeysPastThoseThatAreStuck(int stuck) {
        mesh(2, 2).up();
        put(0, 200, i -> "j/a", i -> i % 5 == 0 ? "free" + i % 3 : "stuck" + i % stuck);
        GrpcSubscription worker = desk(1).client().subscribe(JobDesk.worker("w", "j/#"));
        workFor(ofSeconds(8), 1, worker, job -> keyOf(job).startsWith("free"));
        put(1, 50, i -> "j/a", i -> i % 5 == 0 ? "free0" : "stuck0");
        workFor(ofSeconds(3), 1, worker, job -> keyOf(job).startsWith("free"));
        assertThat(done).hasSize(50);
        assertThat(desk(0).group("w").getBytes()).isLessThan(2 * BACKLOG_BYTES);
        workFor(ofSeconds(25), 1, worker, job -> true);
        assertEachRanOnceInOrder(0);
    }

    @Test
    void shouldKeepTheOrderAcrossTheFiltersOfAGroup() {
        mesh(3, 2).declare("w", "other").up();
        put(0, 300, i -> i % 7 < 5 ? "j/a" : "other", i -> "k" + i % 3);
        done.addAll(desk(1).work(JobDesk.worker("w", "j/#").addTopics("other"), null));
        assertEachRanOnceInOrder(0);
    }

    @Test
    void shouldLeaveTheBacklogInPlaceDuringARollout() {
        mesh(4, 3).up();
        put(0, 1500, 50);
        LongSupplier written = () -> sim.nodes().stream()
                .mapToLong(node -> node.disk().writtenBytes())
                .sum();
        sim.run(ofSeconds(2));
        long before = written.getAsLong();
        for (int node = 0; node < 3; node++) {
            sim.node(node).stop();
            put((node + 1) % 3, 20, 50);
            sim.up(node).run(ofSeconds(3));
        }
        assertThat(written.getAsLong() - before).isLessThan(1500L * JOB_BYTES);
        work(1, "w");
        assertEachRanOnceInOrder(1);
    }

    @Test
    void shouldRestoreTheSecondCopyAfterEachLoss() {
        mesh(5, 3).up();
        put(0, 200, 10);
        for (int node = 0; node < 3; node++) {
            sim.node(node).vanish().disk().destroy();
            put((node + 1) % 3, 30, 10);
            sim.up(node).run(ofSeconds(3));
            sim.untilAsserted(
                    () -> assertThat(desk(0).group("w").getSingleCopy()).isZero());
            assertThat(desk(0).group("w").getBytes()).isLessThan(2 * BACKLOG_BYTES);
        }
        work(0, "w");
        assertEachRanOnceInOrder(0);
    }

    @Test
    void shouldTakeTheRowsOfARetiringNode() {
        mesh(6, 2).up();
        put(0, 300, 10);
        sim.await(
                "the retirement",
                () -> desk(0).admin("Retire", RetireRequest.newBuilder().setNode("n0"), RetireResponse.parser())
                        .getDone());
        sim.node(0).vanish().disk().destroy();
        sim.awaitMesh();
        work(1, "w");
        assertEachRanOnceInOrder(1);
    }

    @Test
    void shouldListDeleteAndMoveSpilledJobs() {
        mesh(7, 3).up();
        put(0, 200, 4);
        sim.node(0).stop();
        put(1, 100, 4);
        sim.up(0).run(ofSeconds(3));
        assertThat(desk(2).list("w", JobState.STATE_WAITING)).hasSize(300);
        assertThat(desk(2).act(
                                "DeleteJobs",
                                ChangeJobsRequest.newBuilder()
                                        .setGroup("w")
                                        .addIds(published.get("k1").remove(40)))
                        .getJobs())
                .isOne();
        GrpcSubscription worker = desk(2).client().subscribe(JobDesk.worker("target", "j/#"));
        ActionResult moved = desk(2).act("MoveJobs", JobDesk.all("w").setTo("target"));
        assertThat(moved.getComplete()).isTrue();
        assertThat(moved.getJobs()).isEqualTo(299);
        workFor(ofSeconds(10), 2, worker, job -> true);
        assertEachRanOnceInOrder(2);
    }

    @Test
    void shouldWaitAndWarnWhileTheOnlyCopiesAreAway() {
        mesh(9, 3).up();
        put(0, 200, 2);
        sim.run(ofSeconds(2));
        int keeper = sim.node(1).storedJobs() > 0 ? 1 : 2;
        int last = 3 - keeper;
        for (int node : List.of(0, keeper)) {
            sim.node(node).kill();
            sim.awaitMesh().run(ofSeconds(2));
        }
        put(last, 10, 2);
        work(last, "w");
        sim.untilAsserted(() ->
                assertThat(sim.node(last).log()).anyMatch(line -> line.contains("wait for a server or its disk")));

        sim.up(0, keeper).run(ofSeconds(6));
        work(last, "w");
        assertEachRanOnceInOrder(last);
    }

    @Test
    void shouldRunNewJobsAfterAPurge() {
        mesh(8, 2).up();
        put(0, 200, 2);
        desk(1).admin("PurgeGroup", PurgeGroupRequest.newBuilder().setName("w"), PurgeGroupResponse.parser());
        published.clear();
        put(1, 100, 2);
        sim.run(ofSeconds(2));
        sim.node(0).vanish().disk().destroy();
        sim.awaitMesh().run(ofSeconds(2));
        work(1, "w");
        assertEachRanOnceInOrder(1);
    }

    static LongStream seeds() {
        return Seeds.of(6);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldKeepTheOrderWhileServersEnd(long seed) {
        mesh(seed, 4).node(3).set("node.role", "sidecar");
        sim.up();
        SplittableRandom random = new SplittableRandom(seed);
        int keys = 2 + random.nextInt(random.nextBoolean() ? 3 : 20);
        GrpcSubscription worker =
                desk(3).client().subscribe(JobDesk.worker("w", "j/#").setAckTimeoutMs(600_000));
        for (int step = 3; step >= 0; step--) {
            put(3, 120, keys);
            workFor(ofMillis(random.nextInt(600)), 3, worker, job -> true);
            SimNode node = sim.node(random.nextInt(3));
            if (step == 0) {
                node.vanish().disk().destroy();
            } else if (random.nextBoolean()) {
                node.kill();
            } else {
                node.stop();
            }
            put(3, 1 + random.nextInt(40), keys);
            workFor(ofMillis(random.nextInt(600)), 3, worker, job -> true);
            node.start();
            sim.awaitMesh().run(ofSeconds(2));
        }
        workFor(ofSeconds(40), 3, worker, job -> true);
        assertEachRanOnceInOrder(3);
    }
}
