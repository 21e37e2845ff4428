package io.nexusd.sim;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.proto.jobs.ActionResult;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.GetJobRequest;
import io.nexusd.proto.jobs.JobPage;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.jobs.ResumeGroupRequest;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.sim.load.Simulated;
import io.nexusd.sim.world.Network;
import io.nexusd.testkit.LongRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of operators on jobs. With disks, the memory holds only a part of the jobs. */
@Simulated
@LongRun
class JobOperationsSimulationTest {
    private Simulation sim;
    private JobDesk a;
    private JobDesk b;

    private static Simulation mesh(long seed, int size, boolean hasDisks) {
        Simulation mesh = JobDesk.mesh(seed, size, hasDisks).declare("w", "j/#");
        return hasDisks ? mesh.set("jobs.backlog-bytes", 20_000) : mesh;
    }

    private void start(Simulation mesh) {
        sim = mesh.up();
        a = new JobDesk(sim, 0);
        b = new JobDesk(sim, sim.nodes().size() - 1);
    }

    private static ChangeJobsRequest.Builder ids(String... ids) {
        return ChangeJobsRequest.newBuilder().setGroup("w").addAllIds(List.of(ids));
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldListShowAndDeleteJobsOfAllNodes(boolean hasDisks) {
        start(mesh(1, 3, hasDisks));
        List<String> jobs = new ArrayList<>();
        for (JobDesk desk : List.of(a, b, a, b)) {
            jobs.addAll(desk.put("j/a", 90));
        }

        assertThat(b.list("w", JobState.STATE_ANY)).map(JobView::getId).isEqualTo(jobs);
        JobView shown = b.admin(
                        "GetJob", GetJobRequest.newBuilder().setGroup("w").setId(jobs.get(250)), JobPage.parser())
                .getJobs(0);
        assertThat(shown.getContent().getPayload().toStringUtf8()).isEqualTo("order");
        assertThat(b.act(
                                "DeleteJobs",
                                JobDesk.all("w")
                                        .setState(JobState.STATE_WAITING)
                                        .setDryRun(true))
                        .getJobs())
                .isEqualTo(360);
        ActionResult deleted = b.act("DeleteJobs", ids(jobs.remove(250), jobs.remove(0), "unknown"));
        sim.node(0).vanish();

        assertThat(deleted.getJobs()).isEqualTo(2);
        assertThat(deleted.getUnknownIdsList()).containsExactly("unknown");
        sim.up(0).run(ofSeconds(15));
        assertThat(b.take("w", "j/#")).containsExactlyInAnyOrderElementsOf(jobs);
        a.awaitBalance();
    }

    @Test
    void shouldRefuseWhatIsUnknownOrAmbiguous() {
        start(mesh(2, 1, false));

        assertThatThrownBy(() -> a.act("RetryJobs", JobDesk.all("v"))).hasMessageContainingAll("NOT_FOUND", "'v'");
        assertThatThrownBy(() -> a.act("RetryJobs", ids("7"))).hasMessageContainingAll("NOT_FOUND", "'7'");
        assertThatThrownBy(() -> a.act("RetryJobs", ids())).hasMessageContaining("INVALID_ARGUMENT");
        assertThatThrownBy(() -> a.act("RetryJobs", JobDesk.all(""))).hasMessageContaining("INVALID_ARGUMENT");
        assertThatThrownBy(() -> a.act("DeleteJobs", JobDesk.all("w"))).hasMessageContaining("needs a state");
        assertThatThrownBy(() -> a.act("MoveJobs", JobDesk.all("w").setTo("w")))
                .hasMessageContaining("their own group");
    }

    @Test
    void shouldNotDeliverADeletedRunningJobAgain() {
        start(mesh(3, 2, false));
        String id = a.put("j/a", 1).get(0);
        GrpcSubscription worker =
                b.client().subscribe(JobDesk.worker("w", "j/#")).awaitMessages(1);
        assertThat(a.list("w", JobState.STATE_RUNNING))
                .singleElement()
                .matches(
                        job -> job.getWorker().startsWith("n1") && job.getNode().startsWith("n0"));

        assertThat(a.act("DeleteJobs", ids(id)).getComplete()).isTrue();
        b.client().unsubscribe(worker.id());

        assertThat(b.take("w", "j/#")).isEmpty();
        a.awaitBalance();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldReturnDeadLettersToTheirGroupAlone(boolean hasDisks) {
        start(mesh(4, 2, hasDisks).declare("repair", "dead"));
        List<String> jobs = a.put("j/a", 150);
        b.fail("w", "j/#");
        GrpcSubscription other = a.client().subscribe(JobDesk.worker("audit", "j/#"));

        assertThat(a.act("RetryJobs", JobDesk.all("repair")).getJobs()).isEqualTo(150);

        assertThat(a.work(JobDesk.worker("w", "j/#"), null))
                .allMatch(job ->
                        job.getTopic().equals("j/a") && job.getHeadersCount() == 0 && job.getDeliveryCount() == 1)
                .map(Message::getMessageId)
                .containsExactlyInAnyOrderElementsOf(jobs);
        assertThat(other.messages()).isEmpty();
        assertThat(a.group("repair").getBacklog()).isZero();
        a.awaitBalance();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldMoveTheJobsThatTheTargetMayGetWithTheirStatus(boolean hasDisks) {
        start(mesh(5, 2, hasDisks));
        a.put("j/a", 30);
        b.fail("w", "j/#");
        List<String> jobs = a.put("j/a", 200);
        List<String> others = a.put("j/b", 5);
        b.take("renamed", "j/a");

        ActionResult moved = b.act("MoveJobs", JobDesk.all("w").setTo("renamed"));

        assertThat(List.of(
                        moved.getJobs(), moved.getSkipped(), b.group("renamed").getFailed()))
                .containsExactly(230L, 5L, 30L);
        assertThat(b.take("renamed", "j/a")).isEqualTo(jobs);
        assertThat(b.take("w", "j/#")).isEqualTo(others);
        a.awaitBalance();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldHoldAPauseThroughARollout(boolean hasDisks) {
        start(mesh(6, 2, hasDisks));
        assertThat(a.act("PauseGroup", PauseGroupRequest.newBuilder().setGroup("w"))
                        .getComplete())
                .isTrue();
        List<String> jobs = new ArrayList<>(a.put("j/a", 10));

        for (int i = 0; i < 2; i++) {
            sim.node(i).stop();
            sim.up(i);
        }
        if (hasDisks) {
            sim.nodes().forEach(SimNode::vanish);
            sim.up();
        }
        jobs.addAll(b.put("j/a", 10));
        GrpcSubscription worker = b.client().subscribe(JobDesk.worker("w", "j/#"));
        sim.run(ofSeconds(10));

        assertThat(worker.messages()).isEmpty();
        assertThat(b.group("w").getPausedMs()).isGreaterThan(10_000);
        b.act("ResumeGroup", ResumeGroupRequest.newBuilder().setGroup("w"));
        assertThat(worker.awaitMessages(20).messages())
                .map(Message::getMessageId)
                .containsExactlyInAnyOrderElementsOf(jobs);
    }

    @Test
    void shouldEndATimedPauseAndNotReviveOneThatWasResumed() {
        start(mesh(7, 2, true));
        a.act("PauseGroup", PauseGroupRequest.newBuilder().setGroup("w"));
        sim.node(0).stop();
        b.act("ResumeGroup", ResumeGroupRequest.newBuilder().setGroup("w"));
        sim.up(0);
        assertThat(a.group("w").getPausedMs()).isZero();

        a.act("PauseGroup", PauseGroupRequest.newBuilder().setGroup("w").setDurationMs(30_000));
        GrpcSubscription worker = b.client().subscribe(JobDesk.worker("w", "j/#"));
        a.put("j/a", 1);
        sim.run(ofSeconds(28));
        assertThat(worker.messages()).isEmpty();
        sim.run(ofSeconds(4));
        assertThat(worker.messages()).hasSize(1);
    }

    @Test
    void shouldReachASparseMeshAndNameASilentNode() {
        start(mesh(8, 9, false).set("mesh.full-mesh-limit", 3));
        sim.run(ofSeconds(20));
        IntStream.range(0, 9).forEach(i -> new JobDesk(sim, i).put("j/a", 2));
        assertThat(a.list("w", JobState.STATE_WAITING)).hasSize(18);

        sim.node(8).pause();
        ActionResult result = a.act("DeleteJobs", JobDesk.all("w").setState(JobState.STATE_WAITING));

        assertThat(result.getComplete()).isFalse();
        assertThat(result.getJobs()).isEqualTo(16);
        assertThat(result.getSilentNodesList()).singleElement().asString().startsWith("n8");
    }

    @Test
    void shouldApplyTheAttemptsAndTheBackoffThatOneNodeDeclares() {
        Simulation mesh = mesh(9, 2, false);
        mesh.node(1).set("jobs.retries", "w attempts=3 backoff-ms=10000");
        start(mesh);
        a.put("j/a", 1);

        for (long backoffMs : List.of(10_000L, 20_000L)) {
            assertThat(a.work(JobDesk.worker("w", "j/#"), AckRequest.newBuilder()))
                    .hasSize(1);
            assertThat(a.list("w", JobState.STATE_DELAYED).get(0).getDueInMs())
                    .isBetween(backoffMs - 4000, backoffMs - 3000);
            sim.run(Duration.ofMillis(backoffMs));
        }
        a.work(JobDesk.worker("w", "j/#"), AckRequest.newBuilder());

        assertThat(a.list("w", JobState.STATE_FAILED)).map(JobView::getAttempts).containsExactly(3);
    }

    @Test
    void shouldCountOnlyDueJobsAsWorkAndNeverReportNoneFromAPartOfTheMesh() {
        start(mesh(10, 2, false));
        a.put("j/a", 2);
        b.fail("w", "j/#");
        a.put("j/a", 3);
        b.work(JobDesk.worker("w", "j/#"), AckRequest.newBuilder().setRedeliveryDelayMs(3_600_000));
        a.put("j/a", 4);
        String load = "/api/v1/groups/load?group=w";
        assertThat(sim.node(1).view(load).getMap())
                .containsAllEntriesOf(Map.of("work", 4, "delayed", 3, "failed", 2, "partial", false));
        a.act("PauseGroup", PauseGroupRequest.newBuilder().setGroup("w"));
        assertThat(sim.node(1).view(load).getInteger("work")).isZero();

        sim.isolate(0);

        assertThat(sim.node(1).view(load).getInteger("status")).isEqualTo(503);
        sim.run(Duration.ofMinutes(1));
        assertThat(sim.node(1).view(load).getInteger("status")).isEqualTo(503);
    }

    @Test
    void shouldMeasureTheTimeInTheQueueAndInTheHandler() {
        start(mesh(11, 1, false));
        a.put("j/a", 1);
        sim.run(ofSeconds(40));
        GrpcSubscription worker =
                a.client().subscribe(JobDesk.worker("w", "j/#")).awaitMessages(1);
        sim.run(ofSeconds(3));
        a.client()
                .acknowledge(AckRequest.newBuilder()
                        .setSubscriptionId(worker.id())
                        .setUpTo(worker.messages().get(0).getDeliveryId()));

        assertThat(HttpGet.of(sim, sim.node(0).ip(), Network.ADMIN_PORT, "/metrics")
                        .body())
                .contains(
                        "nexusd_jobs_queue_seconds_sum{filter=\"j/#\",group=\"w\"} 40.",
                        "nexusd_jobs_handler_seconds_sum{filter=\"j/#\",group=\"w\"} 3.");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldLimitTheWindowOfAnMqttWorkerOnlyBesideOthers(int members) {
        start(mesh(12, 2, false).set("mqtt.port", SimNode.MQTT_PORT));
        List<MqttDevice> devices =
                IntStream.range(0, members).mapToObj(sim::mqtt).toList();
        for (MqttDevice device : devices) {
            device.connect("collector" + devices.indexOf(device));
            device.subscribe("$share/w/j/#");
            device.stopAcknowledging();
        }

        a.put("j/a", 200);
        sim.run(ofSeconds(2));

        assertThat(devices).allSatisfy(device -> assertThat(device.texts()).hasSize(members == 1 ? 200 : 32));
    }
}
