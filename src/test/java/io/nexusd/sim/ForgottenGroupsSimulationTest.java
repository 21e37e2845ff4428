package io.nexusd.sim;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups that nobody uses. */
@Simulated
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

    @ParameterizedTest(name = "declared: {0}")
    @ValueSource(booleans = {false, true})
    void shouldTakeRoomOnlyFromAnUndeclaredGroupAfterAnHour(boolean isDeclared) {
        Simulation mesh = JobDesk.mesh(2, 1, false).set("jobs.backlog-bytes", 100_000);
        start(isDeclared ? mesh.declare("w", "j") : mesh);
        long kept = confirmedOf("j", 100);
        sim.run(ofMinutes(59));
        desk.client().subscribe(JobDesk.worker("live", "k").setMaxInFlight(1));
        assertThat(confirmedOf("k", 30)).isBetween(5L, 15L);
        assertThat(desk.group("w").getWaiting()).isEqualTo(kept);

        sim.run(ofMinutes(2));

        assertThat(confirmedOf("k", 30)).isEqualTo(isDeclared ? 0 : 30);
        sim.run(ofSeconds(2));
        assertThat(sim.node(0).metric("nexusd_jobs_lost_total", "cause", "group_abandoned"))
                .isEqualTo((double) (kept - desk.group("w").getWaiting()));
        assertThat(sim.node(0).log().stream()
                        .anyMatch(line -> line.startsWith("ERROR") && line.contains("for an hour")))
                .isEqualTo(!isDeclared);
    }

    @Test
    void shouldServeANewGroupBesideThousandsOfForgottenOnes() {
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

        assertThat(responses).allMatch(response -> response.getCopies() > 0 && response.getMissedGroupsCount() <= 16);
        assertThat(worker.awaitMessages(150).messages()).hasSize(150);
        assertThat(fresh.take("w", "j")).isEqualTo(early);
    }
}
