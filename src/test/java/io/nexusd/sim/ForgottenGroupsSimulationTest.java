package io.nexusd.sim;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Groups that nobody uses. */
@Simulated
@LongRun
class ForgottenGroupsSimulationTest {
    private Simulation sim;
    private JobDesk desk;

    private void start(Simulation mesh) {
        sim = mesh.up();
        desk = new JobDesk(sim, 0);
        desk.take("w", "j");
    }

    private long confirmedOf(String topic, int count) {
        return desk.publish(GrpcClient.message(topic, "x".repeat(1000)), count).stream()
                .filter(response -> response.getCopies() > 0)
                .count();
    }

    @Test
    void shouldKeepTheJobsOfAForgottenGroupAndWarnOfItsBacklog() {
        start(JobDesk.mesh(2, 1, false).set("jobs.backlog-bytes", 100_000));
        long kept = confirmedOf("j", 100);

        sim.run(ofMinutes(61));
        desk.client().subscribe(JobDesk.worker("live", "k").setMaxInFlight(1));

        assertThat(confirmedOf("k", 30)).isBetween(5L, 15L);
        assertThat(desk.group("w").getWaiting()).isEqualTo(kept);
        assertThat(sim.node(0).view("/api/v1/health").encode()).contains("of the room of one group");
    }

    @Test
    void shouldServeANewGroupUntilForgottenOnesOnItsTopicAreFull() {
        start(JobDesk.mesh(3, 2, false).set("jobs.backlog-bytes", 1_000_000));
        List<String> early = desk.put("j", 1);
        List<String> filters = IntStream.range(0, 33).mapToObj(i -> "t/" + i).toList();
        for (int i = 0; i < 500; i++) {
            desk.client()
                    .unsubscribe(desk.client()
                            .subscribe(JobDesk.worker("pod-" + i, "k")
                                    .addAllTopics(filters)
                                    .setAwaitInterestMs(0))
                            .id());
        }
        sim.node(1).stop();
        JobDesk fresh = new JobDesk(sim.up(1), 1);
        GrpcSubscription worker = fresh.client().subscribe(JobDesk.worker("new", "k"));

        List<PublishResponse> responses = fresh.publish(GrpcClient.message("k", "x"), 150);

        int confirmed =
                (int) responses.stream().filter(PublishResponse::getSuccess).count();
        assertThat(confirmed).isPositive();
        assertThat(responses)
                .filteredOn(response -> !response.getSuccess())
                .isNotEmpty()
                .allMatch(response -> response.getErrorMessage().contains("GROUPS DELETE pod-"));
        assertThat(worker.awaitMessages(confirmed).messages()).hasSize(confirmed);
        assertThat(fresh.take("w", "j")).isEqualTo(early);
    }
}
