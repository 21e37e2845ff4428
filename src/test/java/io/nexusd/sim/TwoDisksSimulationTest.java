package io.nexusd.sim;

import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.core.memory.Heap;
import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.admin.JobGroup;
import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.admin.PurgeGroupResponse;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.SimDisk;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas on disk. The memory of a node holds about 20 of these jobs. */
@Simulated
@LongRun
class TwoDisksSimulationTest {
    private static final int JOB_BYTES = 4000;

    private Simulation sim;

    private Simulation mesh(long seed, int size) {
        sim = JobDesk.mesh(seed, size, true).set("jobs.backlog-bytes", 100_000).declare("w", "j/#");
        return sim;
    }

    private JobDesk desk(int node) {
        return new JobDesk(sim, node);
    }

    private List<String> put(int node, int count, int disks, String header, Object value) {
        List<PublishResponse> responses = desk(node)
                .publish(GrpcClient.message("j/a", "x".repeat(JOB_BYTES)).putHeaders(header, value.toString()), count);
        assertThat(responses).extracting(PublishResponse::getDisks).containsOnly(disks);
        return new ArrayList<>(
                responses.stream().map(PublishResponse::getMessageId).toList());
    }

    private List<String> put(int node, int count, int disks) {
        return put(node, count, disks, "plain", 1);
    }

    private void lose(int node) {
        sim.node(node).vanish().disk().destroy();
    }

    private void failWrites(int node) {
        sim.node(node).disk().setFailing(true);
        assertThatThrownBy(() -> desk(node)
                        .client()
                        .publish(GrpcClient.message("other", "x").setRetain(true)))
                .hasMessageContaining("cannot be written");
    }

    private void awaitTwoCopies(int node, int jobs) {
        sim.untilAsserted(() -> {
            JobGroup group = desk(node).group("w");
            assertThat(group.getBacklog() + group.getFailed()).isEqualTo(jobs);
            assertThat(group.getSingleCopy()).isZero();
        });
    }

    private List<String> silent(int node) {
        return desk(node)
                .admin("GetGroups", GetGroupsRequest.newBuilder(), GetGroupsResponse.parser())
                .getSilentNodesList();
    }

    @ParameterizedTest(name = "node {0}, with a power loss: {1}")
    @CsvSource({"0,false", "0,true", "1,true", "2,true"})
    void shouldKeepEachKindOfJobWhenAVolumeIsLost(int lost, boolean isPowerLoss) {
        mesh(1, 3).set("jobs.min-copies", 2).up();
        List<String> failed = put(0, 40, 2);
        desk(0).fail("w", "j/#");
        List<String> ordered = put(0, 5, 2, ORDER_KEY, "k");
        List<String> due = Stream.of(ordered, put(0, 1, 2, DEDUP_ID, "d"), put(0, 100, 2))
                .flatMap(List::stream)
                .toList();
        List<String> delayed = put(0, 50, 2, DELAY_MS, 100_000);

        lose(lost);
        if (isPowerLoss) {
            sim.nodes().forEach(SimNode::vanish);
            sim.up((lost + 1) % 3, (lost + 2) % 3);
        }
        // After a power loss, the nodes wait a minute for one that may have run longer.
        sim.run(ofSeconds(70));

        JobDesk other = desk((lost + 1) % 3);
        assertThat(other.take("w", "j/#"))
                .containsExactlyInAnyOrderElementsOf(due)
                .containsSubsequence(ordered);
        assertThat(other.client()
                        .publish(GrpcClient.message("j/a", "").putHeaders(DEDUP_ID, "d"))
                        .getDuplicate())
                .isTrue();
        assertThat(other.list("w", JobState.STATE_FAILED))
                .extracting(JobView::getId)
                .containsExactlyInAnyOrderElementsOf(failed);
        sim.run(ofSeconds(26));
        assertThat(other.take("w", "j/#")).containsExactlyInAnyOrderElementsOf(delayed);
        other.awaitBalance();
    }

    @ParameterizedTest(name = "with the header {0}")
    @ValueSource(strings = {"plain", ORDER_KEY})
    void shouldRestoreTheSecondCopyWhenNoStandbyHasMemoryForTwoBacklogs(String header) {
        sim = JobDesk.mesh(11, 3, true)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("g0", "j0")
                .declare("g1", "j1")
                .declare("g2", "j2")
                .up();
        for (int node = 0; node < 3; node++) {
            for (int key = 0; key < 25; key++) {
                assertThat(desk(node)
                                .publish(
                                        GrpcClient.message("j" + node, "x".repeat(64 * 1024))
                                                .putHeaders(header, "k" + key),
                                        10))
                        .allMatch(response -> response.getDisks() == 2);
            }
        }

        lose(2);

        sim.run(ofSeconds(10));
        for (String group : List.of("g0", "g1", "g2")) {
            sim.untilAsserted(() -> assertThat(desk(0).group(group))
                    .extracting(JobGroup::getBacklog, JobGroup::getSingleCopy)
                    .containsExactly(250L, 0L));
        }
        lose(1);
        sim.awaitMesh().run(ofSeconds(2));
        for (int node = 0; node < 3; node++) {
            assertThat(desk(0).take("g" + node, "j" + node)).hasSize(250);
        }
    }

    /** Restarts the first server with jobs that it cannot read yet, and lets some seconds pass. */
    private SimNode restartedWithUnreadJobs(int servers) {
        mesh(1, servers).up().publisher(0).publish("j/a", 10).awaitConfirmed();
        SimNode server = sim.node(0);
        server.kill();
        server.disk().setFailingSelects(true);
        server.start();
        sim.run(ofSeconds(10));
        return server;
    }

    @Test
    void shouldHoldUpARolloutUntilARestartedServerHasReadItsJobs() {
        SimNode server = restartedWithUnreadJobs(2);
        assertThat(server.isReady()).isFalse();

        server.disk().setFailingSelects(false);
        sim.run(ofSeconds(2));

        assertThat(server.isReady()).isTrue();
    }

    @Test
    void shouldBecomeReadyWithUnreadJobsSoonIfAloneAndOtherwiseAfterHalfAMinute() {
        assertThat(restartedWithUnreadJobs(1).isReady()).isTrue();

        SimNode server = restartedWithUnreadJobs(2);
        sim.run(ofSeconds(22));
        assertThat(server.isReady()).isTrue();
    }

    @Test
    void shouldRestoreTheSecondCopyAfterEachLoss() {
        mesh(2, 3).up();
        List<String> ids = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            ids.addAll(put(node, 100, 2));
            put(node, 20, 2, DELAY_MS, 86_400_000);
        }
        lose(0);
        sim.awaitMesh().run(ofSeconds(2));
        assertThat(sim.node(1).metric("nexusd_jobs_unreplicated") + sim.node(2).metric("nexusd_jobs_unreplicated"))
                .isPositive();
        awaitTwoCopies(1, 360);
        sim.up(0);
        lose(1);
        sim.up(1);
        awaitTwoCopies(1, 360);
        lose(2);
        sim.awaitMesh();

        assertThat(desk(0).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(desk(0).group("w").getDelayed()).isEqualTo(60);
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {2, 3})
    void shouldCopyOnlyTheDifferenceInARollout(int size) {
        mesh(3, size).up();
        List<String> ids = put(0, 2000, 2);
        LongSupplier written = () -> sim.nodes().stream()
                .mapToLong(node -> node.disk().writtenBytes())
                .sum();
        long before = written.getAsLong();
        for (int node = 0; node < size; node++) {
            sim.node(node).stop();
            sim.run(ofSeconds(1));
            JobDesk other = desk((node + 1) % size);
            ids.addAll(put(other.index(), 30, size - 1));
            other.act("DeleteJobs", ChangeJobsRequest.newBuilder().setGroup("w").addIds(ids.remove(1500)));
            assertThat(silent(other.index())).isEmpty();
            sim.up(node);
            awaitTwoCopies(node, ids.size());
        }

        assertThat(written.getAsLong() - before).isLessThan(1000L * JOB_BYTES);
        lose(0);
        sim.awaitMesh();
        assertThat(desk(1).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @ParameterizedTest(name = "node {0} stops first, a purge: {1}")
    @CsvSource({"0,false", "1,false", "0,true", "1,true"})
    void shouldNotBringBackJobsThatEndedWhileAVolumeWasAway(int first, boolean isPurge) {
        mesh(4, 2).up();
        put(0, 100, 2);
        put(0, 20, 2, DELAY_MS, 20_000);
        sim.node(first).stop();
        sim.run(ofSeconds(isPurge ? 3 : 20));
        JobDesk last = desk(1 - first);
        if (isPurge) {
            last.admin("PurgeGroup", PurgeGroupRequest.newBuilder().setName("w"), PurgeGroupResponse.parser());
        } else {
            assertThat(last.take("w", "j/#")).hasSize(120);
        }
        sim.node(last.index()).stop();

        sim.up(first).run(ofSeconds(20));
        assertThat(desk(first).take("w", "j/#")).isEmpty();
        assertThat(silent(first)).containsExactly("n" + last.index());
        sim.up(last.index());
        assertThat(desk(first).take("w", "j/#")).isEmpty();
        assertThat(sim.nodes()).allMatch(node -> node.storedJobs() == 0);
    }

    @Test
    void shouldNotRepeatJobsWhenAKilledNodeStartsBeforeThoseThatRanThem() {
        mesh(10, 3).up();
        put(0, 100, 2);
        sim.node(0).kill();
        sim.awaitMesh();
        assertThat(desk(1).take("w", "j/#")).hasSize(100);
        sim.select(1, 2).forEach(SimNode::vanish);

        sim.up(0).run(ofSeconds(30));
        assertThat(desk(0).take("w", "j/#")).isEmpty();
        sim.up(1, 2);
        assertThat(desk(0).take("w", "j/#")).isEmpty();
        assertThat(desk(0).group("w").getBacklog()).isZero();
    }

    @ParameterizedTest(name = "node {0} returns second")
    @ValueSource(ints = {0, 1})
    void shouldNotRepeatJobsWhenANodeThatWasKilledDuringADrainStartsFirst(int second) {
        mesh(1, 3).declare("slow", "s/#").up();
        List<String> ordered = put(0, 3, 2, ORDER_KEY, "k");
        Worker slow = sim.worker("slow", "s/#", 1).takes(ofSeconds(60));
        sim.publisher(1).publish("s/a", 1).awaitConfirmed();
        sim.await("the job that prolongs the drain", () -> !slow.started().isEmpty());
        sim.node(1).drain();
        sim.run(ofSeconds(2));
        assertThat(sim.node(1).isUp()).isTrue();
        sim.node(2).kill();
        assertThat(desk(0).take("w", "j/#")).isEqualTo(ordered);
        sim.await("the end of the drain", () -> !sim.node(1).isUp());
        sim.node(0).stop();

        sim.up(2).run(ofSeconds(30));
        assertThat(desk(2).take("w", "j/#")).isEmpty();
        sim.up(second).run(ofSeconds(30));
        assertThat(desk(2).take("w", "j/#")).isEmpty();
        sim.up(1 - second);
        assertThat(put(2, 3, 2, ORDER_KEY, "k")).isEqualTo(desk(2).take("w", "j/#"));
    }

    @Test
    void shouldNotWaitForTheLostVolumeOfTheOnlyServer() {
        mesh(12, 2).node(1).set("node.role", "sidecar").set("data.dir", "");
        sim.up();
        put(1, 1, 1, ORDER_KEY, "k");
        lose(0);
        sim.up(0).run(ofSeconds(6));

        List<String> later = put(1, 2, 1, ORDER_KEY, "k");
        assertThat(desk(1).take("w", "j/#")).isEqualTo(later);
    }

    @Test
    void shouldKeepJobsWhenTheLastVolumeOfAShutdownIsLost() {
        mesh(5, 3).up();
        List<String> ids = put(0, 100, 2);
        sim.nodes().forEach(SimNode::stop);
        sim.node(2).disk().destroy();
        sim.up().run(ofSeconds(10));
        assertThat(desk(0).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failing", "hanging", "full"})
    void shouldStateOneDiskWhileTheOnlyStandbyCannotStore(String fault) {
        mesh(6, 3).node(1).set("data.max-bytes", fault.equals("full") ? 100_000 : 100_000_000);
        sim.up(0, 1);
        List<String> ids = new ArrayList<>();
        while (fault.equals("full") && sim.node(1).metric("nexusd_data_refusing") == 0) {
            ids.add(desk(0).client().publish("j/a", "x".repeat(JOB_BYTES)).getMessageId());
        }
        sim.node(1).disk().setFailing(fault.equals("failing"));
        if (fault.equals("hanging")) {
            sim.node(1).disk().stall();
        }
        ids.addAll(put(0, 100, 1));

        sim.up(2);
        awaitTwoCopies(0, ids.size());
        ids.addAll(put(0, 1, 2));
        lose(0);
        sim.awaitMesh();
        assertThat(desk(2).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @ParameterizedTest(name = "its process drains: {0}")
    @ValueSource(booleans = {false, true})
    void shouldCopyTheJobsOfADiskThatCanOnlyBeRead(boolean drains) {
        mesh(1, 2).up(0);
        List<String> ids = put(0, 150, 1);
        failWrites(0);

        sim.up(1);
        if (drains) {
            sim.node(0).stop();
            sim.node(0).disk().destroy();
        } else {
            sim.run(ofSeconds(10));
            lose(0);
        }
        sim.run(ofSeconds(15));

        assertThat(desk(1).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void shouldCopyWhatAFailingDiskYieldsBehindJobsThatItCannotRead() {
        mesh(1, 2).up(0);
        put(0, 2100, 1, DELAY_MS, 86_400_000);
        SimDisk disk = sim.node(0).disk();
        disk.damagePage(disk.select(StoredJobs::isJob));
        List<String> ids = put(0, 150, 1);
        failWrites(0);

        sim.up(1).run(ofSeconds(10));
        lose(0);
        sim.run(ofSeconds(15));

        assertThat(desk(1).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @ParameterizedTest(name = "the disk hangs: {0}")
    @ValueSource(booleans = {false, true})
    void shouldCopyAJobWhoseRowAFailingDiskHasYetToCommit(boolean hangs) {
        mesh(1, 3).up(0, 1);
        sim.run(ofSeconds(2));
        sim.node(1).disk().setFailing(!hangs);
        if (hangs) {
            sim.node(1).disk().stall();
        }
        List<String> ids = put(0, 1, 1);

        lose(0);
        sim.up(2).run(ofSeconds(30));
        lose(1);
        sim.run(ofSeconds(15));

        assertThat(desk(2).take("w", "j/#")).containsExactlyElementsOf(ids);
    }

    @ParameterizedTest(name = "{0}, and the volume of node {1} is full")
    @CsvSource({"MoveJobs, 0", "MoveJobs, 1", "RetryJobs, 0", "RetryJobs, 1"})
    void shouldKeepBothDisksOfAJobThatAnOperatorChanges(String action, int full) {
        mesh(1, 2).up();
        boolean moves = action.equals("MoveJobs");
        List<String> ids = put(0, 10, 2);
        if (moves) {
            desk(0).take("v", "j/#");
        } else {
            desk(0).fail("w", "j/#");
        }
        Fault fault = sim.node(full).breakDisk(false);
        sim.await("the refusal", () -> sim.node(full).metric("nexusd_data_refusing") == 1);

        desk(0).act(action, moves ? JobDesk.all("w").setTo("v") : JobDesk.all("w"));
        sim.run(ofSeconds(1));
        lose(1 - full);
        sim.node(full).vanish();
        fault.end();
        sim.up().run(ofSeconds(70));

        assertThat(desk(0).take(moves ? "v" : "w", "j/#")).hasSameSizeAs(ids);
    }

    @Test
    void shouldNameANodeThatHasLeftWithTheOnlyCopies() {
        mesh(7, 2).set("jobs.standby", false).up();
        put(0, 100, 1, DELAY_MS, 86_400_000);
        sim.node(0).stop();
        sim.run(ofSeconds(1));
        assertThat(silent(1)).containsExactly("n0");
        sim.up(0);
        assertThat(silent(1)).isEmpty();
    }

    @Test
    void shouldLoseNothingWhenTwoOfThreeNodesStopTogether() {
        mesh(8, 3).up();
        List<String> ids =
                Stream.of(put(1, 100, 2), put(2, 100, 2)).flatMap(List::stream).toList();
        sim.select(1, 2).forEach(SimNode::drain);
        sim.run(ofSeconds(15));
        assertThat(desk(0).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void shouldNotClaimToSeeAllJobsWhileCutOff() {
        mesh(9, 3).up().isolate(0);
        sim.run(ofSeconds(10));
        assertThat(silent(0)).isNotEmpty();
        sim.heal();
        sim.awaitMesh().untilAsserted(() -> assertThat(silent(0)).isEmpty());
    }

    static LongStream seeds() {
        return Seeds.of(6);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldLoseNothingWhenADiskIsDestroyedAtAnyMoment(long seed) {
        mesh(seed, 4)
                .set("jobs.min-copies", 2)
                .set("mesh.full-mesh-limit", seed % 5 == 0 ? 2 : 32)
                .node(3)
                .set("node.role", "sidecar");
        sim.up();
        SplittableRandom random = new SplittableRandom(seed);
        Worker worker = sim.worker("w", "j/#", 3).takes(ofMillis(100 + random.nextInt(900)));
        List<Publisher> publishers = List.of(
                sim.publisher(0),
                sim.publisher(3),
                sim.publisher(1).with(message -> message.delay(ofSeconds(1 + random.nextInt(30)))));
        for (int step = random.nextInt(4); step >= 0; step--) {
            publishers.forEach(publisher -> publisher.publish("j/a", 80, JOB_BYTES));
            sim.run(ofMillis(random.nextInt(random.nextBoolean() ? 30 : 3000)));
            SimNode node = sim.node(random.nextInt(3));
            if (step == 0) {
                node.vanish().disk().destroy();
            } else if (random.nextBoolean()) {
                node.kill();
            } else {
                node.stop();
            }
            if (step == 0 && random.nextBoolean()) {
                sim.nodes().forEach(SimNode::vanish);
            }
            for (SimNode down : sim.nodes().stream().filter(one -> !one.isUp()).toList()) {
                sim.run(ofSeconds(random.nextInt(8)));
                down.start();
            }
            sim.awaitMesh().run(ofMillis(random.nextInt(2000)));
        }
        worker.takes(ofMillis(1));
        sim.checkNothingLost();
    }

    @ParameterizedTest(name = "node {0} starts first")
    @ValueSource(ints = {1, 2})
    void shouldRememberIdsWhoseStandbyStartsLaterThanAnotherNode(int first) {
        mesh(10, 3).up();
        put(0, 1, 2, DEDUP_ID, "d");
        sim.run(ofSeconds(2));
        sim.nodes().forEach(SimNode::vanish);

        sim.node(first).start();
        sim.run(ofSeconds(3));
        // The two wait a minute for the third node, which may have run longer.
        sim.up(3 - first).run(ofSeconds(60));

        assertThat(desk(first)
                        .client()
                        .publish(GrpcClient.message("j/a", "").putHeaders(DEDUP_ID, "d"))
                        .getDuplicate())
                .isTrue();
    }

    @ParameterizedTest(name = "node {0} stays")
    @ValueSource(ints = {1, 2})
    void shouldRememberIdsWhoseHolderAndStandbyAreKilled(int survivor) {
        mesh(11, 3).up();
        put(0, 1, 2, DEDUP_ID, "d");
        sim.run(ofSeconds(2));

        sim.select(0, 3 - survivor).forEach(node -> sim.after(ofSeconds(10), node.kill()::start));

        assertThat(desk(survivor)
                        .client()
                        .publish(GrpcClient.message("j/a", "").putHeaders(DEDUP_ID, "d"))
                        .getDuplicate())
                .isTrue();
    }

    @Test
    void shouldReplicateFoundJobsThatExceedTheMemory() {
        mesh(1, 3).set("jobs.backlog-bytes", 1_000_000).up();
        List<String> ids = put(0, 150, 2);
        sim.nodes().forEach(SimNode::vanish);
        sim.set("jobs.backlog-bytes", 100_000).up().run(ofSeconds(10));

        lose(0);
        sim.run(ofSeconds(10));
        sim.nodes().forEach(SimNode::vanish);
        sim.up().run(ofSeconds(15));

        awaitTwoCopies(1, 150);
        assertThat(desk(1).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void shouldKeepTheOrderWhenAServerThatRanAloneStartsAMomentAfterTheFormerHolder() {
        mesh(1, 3).up();
        List<String> done = put(1, 1, 2, ORDER_KEY, "k");
        assertThat(desk(1).take("w", "j/#")).isEqualTo(done);
        sim.node(0).kill().loseDisk();
        sim.node(2).kill();
        sim.run(ofSeconds(20));
        sim.node(1).stop();
        sim.up(0).run(ofSeconds(6));
        List<String> ordered = put(0, 3, 1, ORDER_KEY, "k");
        sim.node(0).stop();

        sim.node(2).start();
        sim.node(1).start();
        sim.after(ofMillis(1500), sim.node(0)::start);
        sim.run(ofSeconds(1));
        ordered.addAll(put(1, 1, 2, ORDER_KEY, "k"));

        assertThat(desk(1).take("w", "j/#")).isEqualTo(ordered);
    }

    @ParameterizedTest(name = "the disk of the heir fails: {0}")
    @ValueSource(booleans = {false, true})
    void shouldTakeTheJobsOfAFailingDiskIntoMemoryWhenNoOtherHasRoom(boolean fails) {
        mesh(1, 2).up();
        List<String> ids = put(0, 3, 2);
        ids.addAll(put(0, 2, 2, DELAY_MS, 40_000));
        ids.addAll(put(0, 1, 2, DEDUP_ID, "d"));
        ids.addAll(put(0, 2, 2, ORDER_KEY, "k"));
        Fault full = sim.node(1).breakDisk(fails);
        Fault failure = sim.node(0).breakDisk(true);
        failWrites(0);
        sim.run(ofSeconds(2));

        sim.node(0).stop();
        assertThat(sim.node(0).log()).noneMatch(line -> line.contains("what=jobs"));
        full.end();
        failure.end();
        sim.up(0).run(ofSeconds(40));

        assertThat(desk(1).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void shouldNotBringBackAJobThatWasDeletedBeforeItWasLoaded() {
        mesh(1, 2).set("jobs.backlog-bytes", 1_000_000).up();
        List<String> ids = put(0, 150, 2);
        sim.nodes().forEach(SimNode::vanish);
        sim.set("jobs.backlog-bytes", 100_000).node(0).disk().setLatency(ofMillis(200));
        sim.up();
        desk(0).act("DeleteJobs", ChangeJobsRequest.newBuilder().setGroup("w").addIds(ids.remove(149)));

        lose(0);
        sim.run(ofSeconds(15));

        assertThat(desk(1).take("w", "j/#")).hasSameSizeAs(ids).containsAll(ids);
    }
}
