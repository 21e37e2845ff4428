package io.nexusd.sim;

import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.WaitFor;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs through sidecars. The role server stands for a sidecar whose settings are still those of release 0.4. */
@Simulated
@LongRun
class SidecarJobsSimulationTest {
    private Simulation sim;

    /** The servers come first, then two sidecars. */
    private Simulation mesh(long seed, int servers, boolean hasDisks, String role) {
        sim = new Simulation(seed, servers + 2).declare("w", "j/#");
        for (int i = 0; i < servers && hasDisks; i++) {
            sim.node(i).set("data.dir", "data");
        }
        sim.select(servers, servers + 1)
                .forEach(node -> node.set("node.role", role).set("jobs.groups", ""));
        return sim;
    }

    private JobDesk desk(int node) {
        return new JobDesk(sim, node);
    }

    private static PublishRequest.Builder job(String header, Object value) {
        return GrpcClient.message("j/a", "x".repeat(500)).putHeaders(header, value.toString());
    }

    private List<PublishResponse> publishEachKind(int node) {
        return Stream.of(
                        job("plain", 1),
                        job(DEDUP_ID, "d"),
                        job(ORDER_KEY, "k"),
                        job(ORDER_KEY, "k"),
                        job(DELAY_MS, 2000))
                .map(desk(node).client()::publish)
                .toList();
    }

    private static List<String> ids(List<PublishResponse> responses) {
        return responses.stream().map(PublishResponse::getMessageId).toList();
    }

    private SimNode fullest() {
        return Collections.max(sim.nodes(), Comparator.comparingDouble(node -> node.metric("nexusd_jobs_bytes")));
    }

    @ParameterizedTest(name = "{0} servers, role {1}, power loss: {2}")
    @CsvSource({
        "1,sidecar,true",
        "1,server,true",
        "3,sidecar,true",
        "1,server,false",
        "2,server,false",
        "3,sidecar,false"
    })
    void shouldKeepEachKindOfJobWhenAllNodesEnd(int servers, String role, boolean isPowerLoss) {
        mesh(1, servers, true, role).up();
        List<PublishResponse> confirmed = publishEachKind(servers);
        assertThat(confirmed).allMatch(response -> response.getDisks() > 0);
        assertThat(desk(servers).group("w").getOnNoDisk()).isZero();

        sim.nodes().forEach(isPowerLoss ? SimNode::vanish : SimNode::stop);
        sim.up();

        assertThat(desk(servers + 1).client().publish(job(DEDUP_ID, "d")).getDuplicate())
                .isTrue();
        assertThat(desk(servers + 1).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids(confirmed));
    }

    static LongStream seeds() {
        return Seeds.of(8);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldNeitherFailNorDoubleAPublishWhileServersRestart(long seed) {
        mesh(seed, 3, seed % 2 == 0, "sidecar")
                .set("mesh.full-mesh-limit", seed % 5 == 0 ? 2 : 32)
                .up();
        SplittableRandom random = new SplittableRandom(seed);
        Publisher plain = sim.publisher(3).every(ofMillis(100), "j/a");
        Publisher ordered =
                sim.publisher(4).with(message -> message.orderKey("k")).every(ofMillis(200), "j/b");
        for (SimNode server : sim.select(0, 1, 2)) {
            sim.run(ofSeconds(3));
            plain.publish("j/a", 20);
            ordered.publish("j/b", 3);
            sim.run(Duration.ofNanos(random.nextLong(4_000_000)));
            List.<Runnable>of(server::stop, server::kill, server::vanish)
                    .get(random.nextInt(3))
                    .run();
            sim.run(ofSeconds(random.nextInt(8)));
            server.start();
            sim.awaitMesh();
        }
        plain.stop();
        ordered.stop();
        plain.awaitConfirmed();
        ordered.awaitConfirmed();

        sim.untilAsserted(() -> assertThat(desk(3).group("w").getBacklog())
                .isEqualTo(plain.confirmed().size() + (long) ordered.confirmed().size()));
        Worker worker = sim.worker("w", "j/#", 4);
        sim.checkNothingLost();
        assertThat(worker.done()).doesNotHaveDuplicates().containsSubsequence(ordered.confirmed());
    }

    @Test
    void shouldRefuseJobsWithoutAServerAndPassPlainMessages() {
        mesh(2, 1, true, "sidecar").up(1);
        GrpcSubscription news = desk(1).client().subscribe(GrpcClient.awaiting("news"));
        desk(1).client().publish("news", "before");
        assertThatThrownBy(() -> desk(1).client().publish("j/a", "job")).hasMessageContaining("reaches no server");

        sim.up(0, 2).node(0).kill();
        assertThatThrownBy(() -> desk(2).client().publish("j/a", "job")).hasMessageContaining("UNAVAILABLE");
        assertThatThrownBy(() -> desk(2).client().publish(job(DEDUP_ID, "d")))
                .hasMessageContaining("reaches no server");
        desk(2).client().publish("news", "after");

        assertThat(news.awaitMessages(2).payloads()).containsExactly("before", "after");
        assertThat(desk(2).admin("GetGroups", GetGroupsRequest.newBuilder(), GetGroupsResponse.parser())
                        .getSilentNodesList())
                .containsExactly("n0", "all servers");
    }

    @Test
    void shouldFillOneServerAfterTheOther() {
        mesh(3, 3, false, "sidecar").set("jobs.backlog-bytes", 100_000).up();
        List<PublishResponse> responses = desk(3).publish(job("plain", 1), 500);
        List<PublishResponse> confirmed =
                responses.stream().filter(PublishResponse::getSuccess).toList();

        assertThat(confirmed).hasSizeBetween(330, 400);
        assertThat(responses.get(499).toString()).contains("is full");
        assertThat(desk(4).group("w").getOnNoDisk()).isEqualTo(confirmed.size());
        assertThat(desk(4).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids(confirmed));
        desk(4).awaitBalance();
    }

    @Test
    void shouldHonourTheCopiesThatASidecarAsksFor() {
        mesh(4, 2, false, "sidecar").node(2).set("jobs.min-copies", 2);
        sim.up(0, 2, 3);
        assertThatThrownBy(() -> desk(2).client().publish("j/a", "job")).hasMessageContaining("jobs.min-copies is 2");
        assertThat(desk(3).client().publish("j/a", "job").getCopies()).isOne();
        sim.up(1);
        assertThat(desk(2).client().publish("j/a", "job").getCopies()).isEqualTo(2);
        assertThat(desk(0).take("w", "j/#")).hasSize(2);
    }

    @ParameterizedTest(name = "disk: {0}")
    @ValueSource(booleans = {false, true})
    void shouldMoveJobsUpAgainThatWouldHaveBeenLost(boolean hasDisk) {
        mesh(5, 1, hasDisk, hasDisk ? "server" : "sidecar").up();
        List<String> ids = ids(publishEachKind(1));
        if (hasDisk) {
            sim.node(0).kill();
        } else {
            sim.node(0).stop();
        }
        sim.run(ofSeconds(10));
        assertThat(desk(1).group("w").getOnNoDisk()).isEqualTo(5);

        sim.up(0).run(ofSeconds(5));
        sim.select(1, 2).forEach(SimNode::kill);

        assertThat(desk(0).client().publish(job(DEDUP_ID, "d")).getDuplicate()).isTrue();
        assertThat(desk(0).take("w", "j/#"))
                .containsExactlyInAnyOrderElementsOf(ids)
                .containsSubsequence(ids.subList(2, 4));
    }

    @ParameterizedTest(name = "the disk fails: {0}")
    @ValueSource(booleans = {false, true})
    void shouldTakeTheJobsOfDrainingSidecarsIntoMemoryWhenTheOnlyDiskRefusesThem(boolean fails) {
        mesh(5, 1, true, "server").up();
        Fault cut = sim.isolate(0);
        sim.run(ofSeconds(40));
        List<String> ids = ids(publishEachKind(1));
        Fault full = sim.node(0).breakDisk(fails);
        sim.run(ofSeconds(2));
        cut.end();
        sim.awaitMesh();
        assertThat(sim.select(1, 2)).anyMatch(node -> node.metric("nexusd_jobs_bytes") > 0);

        sim.select(1, 2).forEach(SimNode::drain);
        sim.await("the end of the sidecars", () -> sim.select(1, 2).stream().noneMatch(SimNode::isStarted));
        full.last(ofSeconds(1));
        sim.run(ofSeconds(5));

        assertThat(desk(0).client().publish(job(DEDUP_ID, "d")).getDuplicate()).isTrue();
        assertThat(desk(0).take("w", "j/#"))
                .containsExactlyInAnyOrderElementsOf(ids)
                .containsSubsequence(ids.subList(2, 4));
    }

    @Test
    void shouldNotRetryJobsThatAnotherServerHasTakenOverWhileOnlySidecarsAreInReach() {
        mesh(14, 2, true, "sidecar").up();
        List<String> ids = desk(0).put("j/a", 5);
        desk(2).fail("w", "j/#");
        for (SimNode server : sim.select(0, 1)) {
            server.kill();
            sim.run(ofSeconds(10));
        }
        sim.blockDials(sim.select(0, 1), sim.select(0, 1)).endAfter(ofSeconds(2));
        sim.select(0, 1).forEach(server -> server.peers(2, 3).start());
        sim.await("both servers", () -> sim.node(2).members() == 3);

        desk(2).act("RetryJobs", JobDesk.all("w"));

        sim.awaitMesh();
        assertThat(desk(2).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void shouldNotWaitForASidecarThatIsGone() {
        mesh(6, 2, true, "sidecar").up();
        desk(2).client().subscribe(JobDesk.worker("w", "j/#"));
        assertThat(desk(0).group("w").getWorkers()).isOne();
        sim.node(3).vanish();

        assertThat(desk(2).client().publish(job(DEDUP_ID, "d")).getCopies()).isEqualTo(2);
        assertThat(desk(0).admin("GetGroups", GetGroupsRequest.newBuilder(), GetGroupsResponse.parser())
                        .getSilentNodesList())
                .isEmpty();
        assertThat(desk(2).list("w", JobState.STATE_ANY)).hasSize(1);
        assertThat(sim.node(0).members()).as("before the sidecar is suspected").isEqualTo(3);
        sim.awaitMesh();
        assertThat(sim.node(0).view("/api/v1/groups/load?group=w").getBoolean("partial"))
                .isFalse();
    }

    @Test
    void shouldRunJobsBetweenSidecarsThatCannotReachEachOther() {
        mesh(7, 1, false, "sidecar").up().cut(sim.select(1), sim.select(2));
        sim.run(ofSeconds(10));
        List<String> ids = ids(publishEachKind(1));
        assertThat(desk(2).take("w", "j/#")).containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void shouldGiveTheJobsOfSidecarsBackToAServerThatWasOnlyFrozen() {
        mesh(8, 3, false, "sidecar").up();
        desk(3).put("j/a", 20);
        sim.run(ofSeconds(2));
        fullest().pause().endAfter(ofSeconds(8));
        sim.run(ofSeconds(20));
        assertThat(desk(3).group("w").getBacklog()).isEqualTo(20);
    }

    @Test
    void shouldKeepJobsOnTheirSidecarWithEqualPlacement() {
        mesh(9, 1, true, "sidecar").set("node.placement", "equal").up();
        assertThat(desk(1).client().publish("j/a", "job").getDisks()).isZero();
        sim.run(ofSeconds(2));
        assertThat(fullest()).isSameAs(sim.node(1));
    }

    @Test
    void shouldKeepTheJobsOfAGroupWhoseDeclarerIsAway() {
        mesh(10, 1, true, "sidecar")
                .set("jobs.group-linger-ms", 8000)
                .set("jobs.groups", "")
                .node(1)
                .set("jobs.groups", "w/j/#");
        sim.up();
        desk(2).put("j/a", 10);
        sim.nodes().forEach(SimNode::vanish);
        sim.up(0).run(ofSeconds(30));
        assertThat(desk(0).group("w").getBacklog()).isEqualTo(10);

        sim.node(1).set("jobs.groups", "").start();
        sim.await("the end of the group", () -> sim.node(0).metric("nexusd_jobs_lost_total") == 10);
    }

    @ParameterizedTest(name = "{0} through node {1}")
    @CsvSource({"plain,1", "nexusd-dedup-id,0", "nexusd-order-key,1"})
    void shouldReportADeliveryOnlyWhenAWorkerHasTheJob(String header, int node) {
        mesh(11, 1, false, "sidecar").up();
        Function<String, PublishResponse> publish = value -> desk(node)
                .client()
                .publish(job(header, value).setWaitFor(WaitFor.WAIT_DELIVERED).setWaitTimeoutMs(1000));
        PublishResponse unattended = publish.apply("a");
        assertThat(unattended.getSubscribersWaiting()).isOne();
        assertThat(unattended.getReceiptsList().toString()).contains("TIMED_OUT");

        desk(2).client().subscribe(JobDesk.worker("w", "j/#"));
        assertThat(publish.apply("b").getReceiptsList().toString())
                .contains("n2")
                .doesNotContain("TIMED_OUT", "DROPPED");
    }

    @Test
    void shouldSlowTheStreamOfAKeyAndLetNoJobPassARefusedOne() {
        mesh(12, 1, false, "sidecar").set("jobs.backlog-bytes", 100_000).up();
        Worker worker = sim.worker("w", "j/#", 2).takes(ofMillis(10));
        Publisher publisher = sim.publisher(1).with(message -> message.orderKey("k"));
        publisher.publish("j/a", 300, 500).awaitConfirmed();

        worker.takes(ofSeconds(8));
        publisher.publish("j/a", 100, 500).every(ofMillis(50), "j/a");
        sim.run(ofSeconds(7));
        worker.takes(ofMillis(1));
        sim.run(ofSeconds(4));
        publisher.stop();

        assertThat(publisher.awaitAnswers().publications().stream().dropWhile(Publication::isConfirmed))
                .isNotEmpty()
                .noneMatch(Publication::isConfirmed);
        assertThat(worker.done()).isEqualTo(publisher.confirmed());
    }

    @Test
    void shouldNotRewindAKeyWhenItsHolderThaws() {
        mesh(13, 3, false, "sidecar").up();
        List<Publication> jobs = sim.publisher(3)
                .with(message -> message.orderKey("k"))
                .publish("j/a", 50)
                .awaitConfirmed()
                .confirmed();
        sim.run(ofSeconds(2));
        SimNode holder = fullest();
        Worker local = sim.worker("w", "j/#", sim.nodes().indexOf(holder)).takes(ofMillis(300));
        sim.await("a running job", () -> local.started().size() == 2);
        Fault frozen = holder.pause();
        Worker other = sim.worker("w", "j/#", 4);
        sim.await("the last job", () -> other.done().contains(jobs.get(49)));
        frozen.end();

        sim.checkNothingLost();
        assertThat(local.started()).hasSize(2);
    }

    @ParameterizedTest(name = "{0} jobs of 100 KiB")
    @ValueSource(ints = {1, 100})
    void shouldAwaitAKilledServerBeforeADrainPassesJobsToASidecar(int jobs) {
        Simulation mesh = new Simulation(1, 3).declare("w", "j");
        mesh.node(2).set("node.role", "sidecar");
        mesh.up().publisher(0).publish("j", jobs, 100 * 1024).awaitConfirmed();
        mesh.node(1).kill();
        mesh.run(Duration.ofSeconds(1));

        mesh.node(0).drain();
        mesh.run(Duration.ofMillis(500));
        mesh.node(2).kill();
        mesh.node(1).start();
        mesh.run(Duration.ofSeconds(15));

        mesh.worker("w", "j", 1);
        mesh.checkNothingLost();
    }

    @ParameterizedTest(name = "the partition ends after {0} s")
    @ValueSource(ints = {1, 60})
    void shouldAwaitACutOffServerBeforeADrainPassesJobsToASidecar(int seconds) {
        Simulation mesh = new Simulation(1, 3).declare("w", "j");
        mesh.node(2).set("node.role", "sidecar");
        Fault cut = mesh.up().isolate(1);
        mesh.run(Checker.SETTLE);
        mesh.publisher(0).publish("j", 3).awaitConfirmed();

        cut.endAfter(Duration.ofSeconds(seconds));
        mesh.node(0).drain();
        mesh.run(Duration.ofMillis(seconds == 1 ? 500 : 11_000));
        if (seconds == 1) {
            mesh.node(2).kill();
        }
        mesh.run(Duration.ofSeconds(seconds + 10));

        mesh.worker("w", "j", 1);
        mesh.checkNothingLost();
    }
}
