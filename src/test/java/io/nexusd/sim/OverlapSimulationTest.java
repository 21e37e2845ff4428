package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.memory.Heap;
import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.admin.PurgeGroupResponse;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Stores;
import io.nexusd.testkit.LongRun;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs through a fault that falls into the recovery from another one. */
@Simulated
@LongRun
class OverlapSimulationTest {
    private static final int LARGE_BYTES = 64 * 1024;

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void shouldKeepADelayWhenTheClockIsSetDuringAFailover(int hours) {
        Simulation sim = new Simulation(1, 3).declare("w", "j").up();
        sim.publisher(0).with(job -> job.dedupId("first")).publish("j", 1).awaitConfirmed();
        Worker worker = sim.worker("w", "j", 1);
        sim.run(ofSeconds(1));

        sim.node(0).kill();
        sim.publisher(1).with(job -> job.dedupId("late").delay(ofSeconds(20))).publish("j", 1);
        sim.run(ofSeconds(1));
        sim.node(1).stepWallClock(ofHours(hours));

        sim.run(ofSeconds(18));
        assertThat(worker.done()).hasSize(1);
        sim.checkNothingLost();
    }

    @Test
    void shouldReplicateADoubledBacklogOnceTheKilledNodeIsBack() {
        Simulation sim = new Simulation(1, 3)
                .memory(Heap.MIN_LIMIT_BYTES)
                .declare("w", "j")
                .up();
        for (int node = 0; node < 3; node++) {
            int jobs = (int) (sim.node(node).daemon().backlogBytes() * 85 / 100 / LARGE_BYTES);
            sim.publisher(node).publish("j", jobs, LARGE_BYTES).awaitConfirmed();
        }

        for (SimNode node : sim.nodes()) {
            node.kill();
            sim.run(ofSeconds(7));
            node.start();
            sim.run(ofSeconds(25));
        }

        sim.worker("w", "j", 0);
        sim.checkNothingLost();
    }

    private static Simulation spilling(int size) {
        return JobDesk.mesh(1, size, true)
                .set("jobs.backlog-bytes", 10_000)
                .declare("w", "j")
                .up();
    }

    @ParameterizedTest(name = "{0} ms after the confirmation")
    @ValueSource(ints = {1, 30})
    void shouldRunAJobOnceWhoseOwnerIsKilledWhileItSpills(int afterMs) {
        Simulation sim = spilling(2);
        sim.publisher(0).publish("j", 40).awaitConfirmed();
        sim.node(0).disk().setLatency(ofMillis(20));
        sim.node(1).disk().setLatency(ofMillis(60));
        Publisher publisher = sim.publisher(0).with(job -> job.dedupId("a")).publish("j", 1);
        sim.awaitClosely("the confirmation", publisher::isAnswered);
        sim.run(ofMillis(afterMs));

        sim.node(0).kill().start();
        sim.awaitMesh().run(ofSeconds(8));

        assertThat(new JobDesk(sim, 1).group("w").getBacklog()).isEqualTo(41);
        sim.worker("w", "j", 1);
        sim.checkNothingLost();
    }

    @ParameterizedTest(name = "it returns: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRunAJobOnceWhoseOwnerIsKilledWhileItLoads(boolean returns) {
        Simulation sim = spilling(2);
        sim.publisher(0).publish("j", 60).awaitConfirmed();
        sim.node(0).disk().setLatency(ofMillis(200));
        Worker worker = sim.worker("w", "j", 1);
        sim.await("the first spilled job", () -> worker.done().size() > 36);
        worker.application().close();

        sim.node(0).kill();
        if (returns) {
            sim.node(0).start();
        }
        sim.run(ofSeconds(8));

        assertThat(new JobDesk(sim, 1).group("w").getBacklog())
                .isEqualTo(60 - worker.done().size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRememberATakeoverWhoseDiskIsLost(int lost) {
        Simulation sim = spilling(3);
        sim.publisher(0).publish("j", 10).awaitConfirmed();
        sim.node(0).kill();
        sim.run(ofSeconds(8));
        sim.node(lost).loseDisk();
        sim.run(ofSeconds(8));

        sim.up(0, lost).run(ofSeconds(8));

        assertThat(new JobDesk(sim, 0).group("w").getBacklog()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldAdoptOnlyTheLatestReplicasAfterAPowerLoss(int former) {
        Simulation sim = spilling(3);
        sim.publisher(0).publish("j", 10).awaitConfirmed();
        sim.node(former).kill();
        sim.run(ofSeconds(1));
        sim.nodes().forEach(SimNode::vanish);

        // The nodes wait a minute for the owner, which may have run longer.
        sim.up(1, 2).run(ofSeconds(72));

        assertThat(new JobDesk(sim, 1).group("w").getBacklog()).isEqualTo(10);
    }

    @Test
    void shouldHoldAKeyWhoseJobBeganJustBeforeAllNodesLostPower() {
        Simulation sim = JobDesk.mesh(1, 2, false).declare("w", "j");
        sim.node(0).set("data.dir", "data");
        sim.node(1).set("node.role", "sidecar");
        Worker first = sim.up().worker("w", "j", 1).takes(ofSeconds(25));
        sim.worker("other", "other", 1);
        sim.run(ofSeconds(2));
        sim.publisher(0).with(job -> job.orderKey("k")).publish("j", 1);
        sim.awaitClosely("the start", () -> !first.started().isEmpty());

        sim.nodes().forEach(SimNode::vanish);
        Worker second = sim.up(0).worker("w", "j", 0);

        sim.await("the end of the handler", () -> !first.done().isEmpty());
        assertThat(second.started()).isEmpty();
    }

    @Test
    void shouldTakeOverOnceWhatANodeHasAcceptedBeforeItLoadedItsRows() {
        Simulation sim = spilling(3);
        sim.publisher(0).publish("j", 5).awaitConfirmed();
        sim.nodes().forEach(SimNode::vanish);
        // For five seconds it expects the third node.
        sim.up(0, 1)
                .publisher(0)
                .with(job -> job.delay(ofSeconds(1)))
                .publish("j", 3)
                .awaitConfirmed();

        sim.node(0).kill();
        sim.up(0, 2).run(ofSeconds(12));

        assertThat(new JobDesk(sim, 1).group("w").getBacklog()).isEqualTo(8);
    }

    @Test
    void shouldAskAboutEachPageThatItLoadsAfterACrash() {
        Simulation sim =
                JobDesk.mesh(1, 3, false).set("jobs.backlog-bytes", 10_000).declare("w", "j");
        sim.node(0).set("data.dir", "data").disk().setLatency(ofMillis(20));
        sim.select(1, 2).forEach(node -> node.set("node.role", "sidecar"));
        sim.up().worker("other", "other", 2);
        sim.publisher(0).publish("j", 16).awaitConfirmed();
        Worker first =
                sim.worker("w", "j", options -> options.concurrency(16), 1).takes(ofMillis(100));
        sim.awaitClosely("the starts", () -> first.started().size() == 16);

        sim.node(0).vanish();
        sim.run(ofSeconds(1));
        first.application().close();
        Worker second = sim.worker("w", "j", 2);
        sim.up(0).run(ofSeconds(15));

        assertThat(second.started()).isEmpty();
    }

    @Test
    void shouldNotPurgeAgainWhenAFrozenNodePassesTheCommandOn() {
        Simulation sim = JobDesk.mesh(1, 6, false)
                .set("mesh.full-mesh-limit", 2)
                .set("discovery.peer-timeout-ms", 60_000)
                .declare("w", "j")
                .up();
        sim.run(ofSeconds(5));
        sim.node(3).pause().endAfter(ofSeconds(20));
        new JobDesk(sim, 0)
                .admin("PurgeGroup", PurgeGroupRequest.newBuilder().setName("w"), PurgeGroupResponse.parser());
        sim.run(ofSeconds(5));
        IntStream.of(1, 2, 4, 5).forEach(node -> sim.publisher(node).publish("j", 1));
        sim.run(ofSeconds(15));

        sim.worker("w", "j", 0);
        sim.checkNothingLost();
    }

    private static boolean ownsJobs(SimNode node) {
        return Stores.of(node.daemon().host, "JobStore")
                .filter(store -> !((JobStore) store).isEmpty())
                .isPresent();
    }

    @Test
    void shouldNotLoadJobsWhoseStoredReplicasAreBeingAdopted() {
        Simulation sim = spilling(2);
        sim.publisher(0).publish("j", 10).awaitConfirmed();
        sim.nodes().forEach(SimNode::vanish);
        sim.up(1).node(1).disk().setLatency(ofMillis(300));
        sim.await("the first page", () -> ownsJobs(sim.node(1)));

        sim.node(0).start();

        assertThat(sim.runUntil(() -> ownsJobs(sim.node(0)), ofSeconds(10))).isFalse();
        sim.worker("w", "j", 0);
        sim.checkNothingLost();
    }

    @Test
    void shouldKeepItsReplicasThroughKillsAtAnyMomentOfItsStart() {
        Simulation sim = spilling(2);
        sim.publisher(0).publish("j", 40).awaitConfirmed();
        sim.nodes().forEach(SimNode::vanish);
        sim.node(1).disk().setLatency(ofMillis(20));
        for (int ms = 20; ms < 500; ms += 60) {
            sim.node(1).start();
            sim.run(ofMillis(ms));
            sim.node(1).vanish().start();
            sim.run(ofSeconds(2));
            sim.node(1).vanish();
        }

        sim.node(0).loseDisk();
        sim.up().worker("w", "j", 0);
        sim.checkNothingLost();
    }

    @Test
    void shouldWaitForSpilledOrderedJobsWhoseReplicasAreOnAFailingDisk() {
        Simulation sim = JobDesk.mesh(1, 3, true)
                .set("jobs.backlog-bytes", 10_000)
                .declare("w", "j")
                .up(0, 1);
        Publisher publisher = sim.publisher(0, 2)
                .with(job -> job.orderKey("k"))
                .publish("j", 60)
                .awaitConfirmed();
        sim.up(2).node(1).breakDisk(true).endAfter(ofSeconds(30));
        publisher.publish("j", 1).awaitConfirmed();
        sim.run(ofSeconds(3));
        sim.node(0).kill();
        sim.run(ofSeconds(8));
        publisher.publish("j", 1).awaitConfirmed();

        Worker worker = sim.worker("w", "j", 2);

        sim.await("all jobs", () -> worker.done().size() == 62);
        assertThat(worker.done()).isEqualTo(publisher.publications());
    }

    @ParameterizedTest(name = "the standby restarts too: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNotAwaitAReplacedDiskUnderAnEarlierProcess(boolean restarts) {
        Simulation sim = spilling(2);
        sim.publisher(0).with(job -> job.orderKey("k")).publish("j", 15).awaitConfirmed();
        sim.nodes().forEach(SimNode::vanish);
        sim.slow(sim.select(0), sim.select(1), ofMillis(100));
        sim.nodes().forEach(SimNode::start);
        sim.await("their meeting", () -> sim.node(1).isStarted() && sim.node(1).members() == 1);
        sim.run(ofMillis(300));
        sim.node(0).loseDisk();
        if (restarts) {
            sim.node(1).vanish().start();
        }
        sim.heal();

        sim.up(0).worker("w", "j", 1);

        sim.checkNothingLost();
    }

    @Test
    void shouldRepeatAClaimForAnOwnerThatReturnsAfterIt() {
        Simulation sim = JobDesk.mesh(1, 2, true)
                .set("jobs.standby", false)
                .declare("w", "j")
                .up();
        Worker worker =
                sim.worker("w", "j", options -> options.concurrency(1), 0, 1).takes(ofSeconds(25));
        Worker other = sim.worker("w", "j", 1);
        sim.run(ofSeconds(6));
        sim.publisher(0).publish("j", 1);
        sim.awaitClosely("the start", () -> !worker.started().isEmpty());
        sim.node(0).kill();
        sim.run(ofSeconds(8));

        sim.up(0).await("the end of the handler", () -> !worker.done().isEmpty());

        assertThat(other.started()).isEmpty();
        sim.checkNothingLost();
    }

    @Test
    void shouldKeepAnInheritedDelayWhenTheClockIsSetBack() {
        Simulation sim = new Simulation(1, 2).declare("w", "j").up(0);
        sim.publisher(0).with(job -> job.delay(ofSeconds(20))).publish("j", 1).awaitConfirmed();
        sim.up(1).node(0).stop();

        sim.node(1).stepWallClock(ofHours(-1));

        sim.worker("w", "j", 1);
        sim.checkNothingLost();
    }

    @ParameterizedTest(name = "delayed by {0} s")
    @ValueSource(ints = {0, 1, 30})
    void shouldKeepAJobOnceWhoseStandbyHasNotLearnedOfItsSpill(int delay) {
        Simulation sim = spilling(2);
        sim.publisher(0).publish("j", 40).awaitConfirmed();
        sim.slow(sim.select(0), sim.select(1), ofMillis(300));
        sim.publisher(0)
                .with(job -> job.dedupId("a").delay(ofSeconds(delay)))
                .publish("j", 1)
                .awaitConfirmed();
        sim.run(ofMillis(100));

        sim.isolate(0);
        sim.node(0).vanish();
        sim.run(ofSeconds(1));
        sim.heal();
        sim.up(0).run(ofSeconds(8 + delay));

        assertThat(sim.nodes().stream()
                        .mapToDouble(node -> node.metric("nexusd_jobs_backlog") + node.metric("nexusd_jobs_delayed"))
                        .sum())
                .isEqualTo(41);
        sim.worker("w", "j", 1);
        sim.checkNothingLost();
    }

    @Test
    void shouldPassInheritedJobsToAnotherSidecarWhileTheDiskOfTheServerIsFull() {
        Simulation sim = JobDesk.mesh(1, 4, false).set("jobs.standby", false).declare("w", "j");
        sim.node(1).set("data.dir", "data");
        sim.select(2, 3).forEach(node -> node.set("node.role", "sidecar"));
        sim.up(0, 2).publisher(0).publish("j", 5).awaitConfirmed();
        sim.node(0).stop();
        sim.node(1).breakDisk(false);
        sim.select(1, 3).forEach(SimNode::start);
        sim.run(ofSeconds(3));

        sim.node(2).stop();

        sim.worker("w", "j", 3);
        sim.checkNothingLost();
    }

    @Test
    void shouldNotMoveAJobThatItsWorkerMayStillClaim() {
        Simulation sim = JobDesk.mesh(1, 3, false).declare("w", "j");
        sim.node(2).set("node.role", "sidecar");
        Worker worker = sim.up().worker("w", "j", 2, 1).takes(ofSeconds(25));
        sim.run(ofSeconds(1));
        sim.publisher(0).publish("j", 1);
        sim.awaitClosely("the start", () -> !worker.started().isEmpty());
        sim.select(0, 2).forEach(SimNode::vanish);
        Worker other = sim.worker("other", "j", 1);
        sim.await("the takeover", () -> ownsJobs(sim.node(1)));

        new JobDesk(sim, 1).act("MoveJobs", JobDesk.all("w").setTo("other"));

        sim.await("the end of the handler", () -> !worker.done().isEmpty());
        assertThat(other.started()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotReviveADeletedJobThatTwoStandbysHad(int drained) {
        Simulation sim = JobDesk.mesh(1, 3, false).declare("w", "j").up();
        sim.publisher(0).publish("j", 3).awaitConfirmed();
        sim.slow(sim.select(0), sim.select(3 - drained), ofMillis(100));
        sim.node(drained).drain();
        sim.run(ofMillis(150));
        sim.node(0).kill();
        sim.await("the heir", () -> ownsJobs(sim.node(3 - drained)));

        JobDesk desk = new JobDesk(sim, 3 - drained);
        desk.act("DeleteJobs", JobDesk.all("w").setState(JobState.STATE_WAITING));
        sim.run(ofSeconds(10));

        assertThat(desk.group("w").getBacklog()).isZero();
    }

    @ParameterizedTest(name = "with disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepJobsOnceWhoseOwnerIsKilledDuringTheirHandover(boolean hasDisks) {
        Simulation sim = JobDesk.mesh(1, 3, hasDisks).declare("w", "j").up();
        sim.publisher(0).publish("j", 10, LARGE_BYTES).awaitConfirmed();
        sim.slow(sim.select(0), sim.select(1, 2), ofMillis(100));
        sim.node(0).drain();
        sim.await("an heir", () -> ownsJobs(sim.node(1)) || ownsJobs(sim.node(2)));

        sim.node(0).kill();
        sim.run(ofSeconds(8));
        sim.up(0).run(ofSeconds(8));

        assertThat(new JobDesk(sim, 1).group("w").getBacklog()).isEqualTo(10);
    }

    @Test
    void shouldKeepAJobOnTheFullDiskOfItsStandbyWhenItLeavesTheSpill() {
        Simulation sim = spilling(2);
        sim.publisher(0).with(job -> job.delay(ofSeconds(20))).publish("j", 20).awaitConfirmed();
        sim.node(1).breakDisk(false);
        sim.run(ofSeconds(25));

        sim.node(0).loseDisk();
        sim.node(1).vanish();
        sim.heal();

        sim.up().worker("w", "j", 0);
        sim.checkNothingLost();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotTakeReplicatedJobsThatHaveWaitedThroughAShortFreeze(int frozen) {
        Simulation sim = JobDesk.mesh(1, 3, false).declare("w", "j").up();
        sim.publisher(0).publish("j", 10, LARGE_BYTES / 8).awaitConfirmed();
        // A running job keeps the sender in the mesh until the thaw.
        sim.worker("slow", "s", 0).takes(job -> ofSeconds(6));
        sim.publisher(0).publish("s", 1).awaitConfirmed();
        sim.node(frozen).pause().endAfter(ofSeconds(4));

        sim.node(0).drain();
        sim.run(ofMillis(5500));

        assertThat(new JobDesk(sim, 2).group("w").getBacklog()).isEqualTo(10);
        sim.worker("w", "j", 2);
        sim.checkNothingLost();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotTakeAParcelThatHasWaitedThroughAFreeze(int frozen) {
        Simulation sim = JobDesk.mesh(1, 3, true).declare("w", "j").up();
        sim.publisher(0).publish("j", 10, LARGE_BYTES / 8).awaitConfirmed();
        Fault freeze = sim.node(frozen).pause();
        sim.node(0).stop();
        sim.run(ofSeconds(5));

        freeze.end();
        sim.up(0).run(ofSeconds(10));

        assertThat(new JobDesk(sim, 2).group("w").getBacklog()).isEqualTo(10);
    }

    @Test
    void shouldHoldTheKeyOfARunningJobThatIsDeletedBeforeItsRowIsLoaded() {
        Simulation sim = JobDesk.mesh(1, 3, true)
                .set("jobs.holder-wait-ms", 500)
                .declare("w", "j")
                .up();
        Worker first = sim.worker("w", "j", 2).takes(ofSeconds(25));
        Publisher publisher =
                sim.publisher(0).with(job -> job.orderKey("k")).publish("j", 1).awaitConfirmed();
        sim.run(ofSeconds(1));
        sim.nodes().forEach(SimNode::vanish);
        sim.select(0, 1).forEach(SimNode::start);
        sim.run(ofSeconds(1));

        new JobDesk(sim, 0)
                .act(
                        "DeleteJobs",
                        JobDesk.all("w")
                                .setAll(false)
                                .addIds(publisher.confirmed().get(0).receipt.messageId()));

        Worker second = sim.worker("w", "j", 0);
        sim.publisher(0).with(job -> job.orderKey("k")).publish("j", 1).awaitConfirmed();
        sim.await("the end of the handler", () -> !first.done().isEmpty());
        assertThat(second.started()).isEmpty();
        sim.await("the next job", () -> !second.done().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRememberAnIdWhoseStandbyReturnsBeforeItsHolderCountsAsDead(int restarted) {
        Simulation sim = JobDesk.mesh(1, 3, true).declare("w", "j").up();
        sim.publisher(0).with(job -> job.dedupId("a")).publish("j", 1).awaitConfirmed();
        sim.run(ofSeconds(2));
        sim.node(0).kill();
        sim.node(restarted).kill().start();
        sim.run(ofSeconds(7));

        Publisher again =
                sim.publisher(3 - restarted).with(job -> job.dedupId("a")).publish("j", 1);
        sim.run(ofSeconds(8));
        sim.up(0);

        assertThat(again.awaitConfirmed().confirmed().get(0).isDuplicate()).isTrue();
    }

    @Test
    void shouldNotRunAfterAFreezeWhatItsStandbyHasDone() {
        Simulation sim = new Simulation(1, 2).declare("w", "j").up();
        sim.publisher(0).with(job -> job.delay(ofSeconds(2))).publish("j", 3).awaitConfirmed();
        GrpcSubscription local = sim.node(0).client().subscribe(JobDesk.worker("w", "j"));
        Worker other = sim.worker("w", "j", 1);

        sim.node(0).pause().last(ofSeconds(15));
        sim.run(ofSeconds(5));

        assertThat(other.done()).hasSize(3);
        assertThat(local.messages()).isEmpty();
    }

    @Test
    void shouldNotAwaitAStandbyThatItsFailingDiskHasNotRecorded() {
        Simulation sim = spilling(2);
        sim.publisher(0).with(job -> job.orderKey("k")).publish("j", 3).awaitConfirmed();
        Fault failure = sim.node(1).breakDisk(true);
        sim.node(1).kill().start();
        sim.run(ofSeconds(15));
        sim.nodes().forEach(SimNode::vanish);
        failure.end();

        sim.up().worker("w", "j", 0);

        sim.checkNothingLost();
    }

    @Test
    void shouldNotAwaitAHolderThatItsFailingDiskHasNotRecorded() {
        Simulation sim = spilling(2);
        sim.publisher(1).with(job -> job.orderKey("k")).publish("j", 3).awaitConfirmed();
        Fault failure = sim.node(0).breakDisk(true);
        sim.node(0).kill().start();
        sim.run(ofSeconds(3));
        sim.node(1).stop();
        sim.node(0).kill();
        failure.end();

        sim.up().worker("w", "j", 0);

        sim.checkNothingLost();
    }
}
