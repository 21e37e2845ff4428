package io.nexusd.sim;

import static io.nexusd.sim.GrpcClient.numbers;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.admin.PurgeGroupResponse;
import io.nexusd.proto.admin.RetireRequest;
import io.nexusd.proto.admin.RetireResponse;
import io.nexusd.proto.sidecar.AckMode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.SubscribeRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backlogs on disk: their shares, their purge, a start with less memory, and the retirement of their node. */
@Simulated
@LongRun
class DiskBacklogSimulationTest {
    private static final String JOB = "x".repeat(20_000);

    private static Simulation small(long seed, int size) {
        return Visits.mesh(seed, size).set("jobs.backlog-bytes", 400_000).set("data.max-bytes", 4_000_000);
    }

    private static SubscribeRequest.Builder worker(String group) {
        return GrpcClient.awaiting(group)
                .setGroup(group)
                .setAckMode(AckMode.ACK_EXPLICIT)
                .setAckTimeoutMs(0)
                .setMaxInFlight(1);
    }

    /** Returns the number of jobs that node 0 takes. */
    private static int fill(Simulation sim, String group) {
        int jobs = 0;
        for (; sim.node(0).metric("nexusd_data_refusing") == 0; jobs++) {
            sim.node(0).client().publish(group, JOB);
        }
        return jobs;
    }

    private static RetireResponse retire(SimNode node, String name) {
        return node.client()
                .admin("Retire", RetireRequest.newBuilder().setNode(name).build(), RetireResponse.parser());
    }

    private static PurgeGroupResponse purge(SimNode node) {
        return node.client()
                .admin(
                        "PurgeGroup",
                        PurgeGroupRequest.newBuilder().setName("idle").build(),
                        PurgeGroupResponse.parser());
    }

    @ParameterizedTest(name = "the limit is lowered: {0}")
    @ValueSource(booleans = {false, true})
    void shouldRefuseOnlyTheFullGroup(boolean isLowered) {
        Simulation sim = small(1, 1).set("jobs.groups", "idle/idle").up();
        int held = fill(sim, "idle");
        if (isLowered) {
            sim.node(0).stop();
            sim.set("data.max-bytes", 1_000_000).up();
        }
        GrpcClient client = sim.node(0).client();
        GrpcSubscription busy = client.subscribe(worker("busy"));
        Visits visits = new Visits(sim).come(0);

        assertThatThrownBy(() -> client.publish("idle", JOB))
                .hasMessageContainingAll("idle", "share", "data.max-bytes");
        client.publish("busy", "job");
        client.publish(GrpcClient.message("t/a", "state").setRetain(true));

        assertThat(busy.awaitMessages(1).payloads()).containsExactly("job");
        assertThat(visits.leave().ofName).isEqualTo(visits.ofDevice).containsExactly("state");
        assertThat(sim.node(0).metric("nexusd_jobs_backlog")).isEqualTo(held);
    }

    @Test
    void shouldKeepTheJobsOfAnIdleGroupWhileAnotherFillsItsShare() {
        Simulation sim = small(2, 1).up();
        GrpcClient client = sim.node(0).client();
        client.unsubscribe(client.subscribe(worker("idle")).id());
        int held = fill(sim, "idle");
        sim.run(ofMinutes(61));
        client.subscribe(worker("busy"));

        client.publish("busy", JOB);
        assertThatThrownBy(() -> numbers(0, 100).forEach(number -> client.publish("busy", JOB)))
                .hasMessageContaining("is full");
        assertThat(sim.node(0).metric("nexusd_jobs_lost_total")).isZero();
        assertThat(sim.node(0).metric("nexusd_jobs_backlog", "group", "idle")).isEqualTo(held);
        sim.node(0).awaitBalance();
    }

    @Test
    void shouldRefuseNewJobsInsteadOfEvictingFailedOnes() {
        Simulation sim = small(3, 1).up();
        GrpcClient client = sim.node(0).client();
        GrpcSubscription failing = client.subscribe(worker("busy").setMaxDeliveries(1));

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 300; i++) {
                        client.publish("busy", JOB);
                        client.acknowledge(AckRequest.newBuilder()
                                .setSubscriptionId(failing.id())
                                .addRejected(failing.awaitMessages(i + 1)
                                        .messages()
                                        .get(i)
                                        .getDeliveryId()));
                    }
                })
                .hasMessageContaining("retry or delete its failed jobs");

        sim.run(ofSeconds(2));
        assertThat(sim.node(0).metric("nexusd_jobs_failed"))
                .isEqualTo(failing.messages().size());
        assertThat(sim.node(0).metric("nexusd_jobs_lost_total")).isZero();
    }

    @ParameterizedTest(name = "ordered on node {0}")
    @ValueSource(ints = {0, 1})
    void shouldReportAPurgeAfterItsCommit(int node) {
        Simulation sim = small(4, 2).set("jobs.groups", "idle/idle").up();
        fill(sim, "idle");
        sim.node(0).disk().setLatency(ofMillis(300));

        assertThat(purge(sim.node(node)).getSilentNodesList()).isEmpty();
        assertThat(sim.node(0).storedJobs()).isZero();

        sim.node(0).client().publish("idle", JOB);
        sim.node(0).disk().setFailing(true);
        assertThat(purge(sim.node(node)).getSilentNodesList()).containsExactly("n0");
    }

    @Test
    void shouldServeWorkersBesideABacklogOfALargerMemory() {
        Simulation sim = Visits.mesh(5, 1)
                .declare("idle", "idle")
                .declare("busy", "busy")
                .up();
        sim.publisher(0).publish("idle", 400, 100_000).awaitConfirmed();
        sim.node(0).kill();
        sim.memory(32 << 20).up().run(ofSeconds(5));

        Worker busy = sim.worker("busy", "busy", 0);
        sim.publisher(0).publish("busy", 100, 100_000).awaitConfirmed();
        sim.await("the new jobs", () -> busy.done().size() == 100);

        sim.worker("idle", "idle", 0);
        sim.checkNothingLost();
    }

    @Test
    @ReleaseRun
    void shouldMoveMoreThanTheOthersHaveMemoryFor() {
        Simulation sim =
                Visits.mesh(6, 3).memory(32 << 20).declare("idle", "idle").up();
        Visits visits = new Visits(sim).come(2).leave();
        SimNode old = sim.node(2);
        old.client().publishNumbers("t/a", 0, 10);
        sim.publisher(2).publish("idle", 800, 100_000).awaitConfirmed();
        assertThatThrownBy(() -> retire(old, "n1")).hasMessageContaining("this node is 'n2'");

        assertThat(retire(old, "n2"))
                .isEqualTo(
                        RetireResponse.newBuilder().setJobs(800).setSessions(2).build());
        sim.await("the end", () -> retire(old, "n2").getDone());

        assertThat(old.isReady()).isFalse();
        sim.select(0, 1).forEach(node -> assertThat(node.storedJobs()).isEqualTo(800));
        // The operator takes a while, and the mesh goes on.
        sim.run(ofMinutes(12));
        sim.node(0).stop().start();
        sim.run(ofSeconds(20));
        assertThat(retire(old, "n2").getDone()).isTrue();
        assertThat(old.stop().log()).noneMatch(line -> line.startsWith("ERROR"));
        sim.select(0, 1).forEach(SimNode::vanish);
        sim.up(0, 1);
        Worker worker = sim.worker("idle", "idle", 0);
        sim.await("all jobs", () -> Set.copyOf(worker.done()).size() == 800);
        assertThat(visits.come(0).leave().ofName).isEqualTo(visits.ofDevice).isEqualTo(numbers(0, 10));
        assertThat(visits.stream().hasGap()).isFalse();
    }

    @Test
    void shouldNotBeRetiredWhileNoDiskHasRoom() {
        Simulation sim = small(7, 3).set("jobs.groups", "idle/idle").up(0);
        int held = fill(sim, "idle");
        assertThatThrownBy(() -> retire(sim.node(0), "n0")).hasMessageContaining("no other node");
        sim.node(1).set("data.max-bytes", 500_000);
        sim.up(1).run(ofSeconds(1));

        assertThat(sim.runUntil(() -> retire(sim.node(0), "n0").getDone(), ofSeconds(20)))
                .isFalse();
        sim.node(2).start();
        sim.await("the end", () -> retire(sim.node(0), "n0").getDone());

        sim.untilAsserted(() -> assertThat(
                        sim.node(1).metric("nexusd_jobs_backlog") + sim.node(2).metric("nexusd_jobs_backlog"))
                .isEqualTo(held));
    }

    @Test
    void shouldNotTiePublishersToASlowWorkerWhenTheMemoryIsNearlyFull() {
        Simulation sim = new Simulation(1, 1).declare("workers", "jobs");
        sim.set("data.dir", "data").set("jobs.backlog-bytes", 1_000_000).up();
        Publisher publisher = sim.publisher(0).publish("jobs", 760, 1000).awaitConfirmed();
        sim.worker("workers", "jobs", 0).takes(Duration.ofMillis(500));
        sim.run(Duration.ofSeconds(1));
        assertThat(sim.node(0).metric("nexusd_jobs_bytes")).isBetween(900_000.0, 990_000.0);

        publisher.publish("jobs", 1, 1000);
        sim.run(Duration.ofMillis(200));

        assertThat(publisher.confirmed()).hasSize(761);
    }

    @Test
    void shouldStopReportingAFailedReadThatNobodyRepeats() {
        Simulation sim = Visits.mesh(1, 1).up();
        Visits visits = new Visits(sim).come(0).leave();
        sim.publisher(0).publish("t/a", 1500, 20_000).awaitConfirmed();
        sim.run(ofMinutes(1));
        sim.node(0).disk().setFailingSelects(true);
        visits.come(0).leave();
        sim.run(ofSeconds(5));
        sim.node(0).disk().setFailingSelects(false);
        assertThat(sim.node(0).metric("nexusd_data_refusing")).isOne();

        sim.run(ofMinutes(2));

        assertThat(sim.node(0).metric("nexusd_data_refusing")).isZero();
    }
}
