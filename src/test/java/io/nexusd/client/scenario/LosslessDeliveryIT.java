package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Pause;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;

/** All clients get each confirmed message once and in order while nodes are stopped, killed and frozen under 1,000 messages a second. */
@Tag("busy")
@LongRun
@ExtendWith(ShowLogs.class)
class LosslessDeliveryIT {
    private static RestartableMesh mesh;

    private static List<Application> applications = List.of();

    private Numbers numbers;

    @BeforeAll
    static void startMesh() {
        applications = Application.inEachLanguage();
        mesh = new RestartableMesh("lossless");
    }

    @AfterAll
    static void stopMesh() {
        applications.forEach(Application::close);
        if (mesh != null) {
            mesh.close();
        }
    }

    @BeforeEach
    void completeMesh(TestInfo test) {
        numbers = new Numbers(applications, test.getTestMethod().orElseThrow().getName());
        mesh.complete();
    }

    @AfterEach
    void closeRoles() {
        numbers.close();
    }

    @Test
    @Tag("load")
    void shouldLoseNothingInARollingRestart() {
        try (TcpProxy balancer = balancer()) {
            numbers.listen(mesh.at(0, 1, 2));
            numbers.listen("127.0.0.1:" + balancer.port());
            numbers.publish(mesh.at(1, 2, 0));
            for (int node = 0; node < 3; node++) {
                numbers.awaitSubscribers();
                mesh.stop(node);
                mesh.restart();
            }
            numbers.assertComplete();
        }
    }

    @Test
    @Tag("load")
    void shouldLoseNothingWhenTheOnlyNodeOfASubscriberRestarts() {
        CliRun command = CliRun.start(
                        "127.0.0.1",
                        mesh.node(0).appPort(),
                        "",
                        "SUBSCRIBE",
                        "command",
                        "--raw",
                        "--ready",
                        "--count",
                        "1")
                .awaitReady();
        numbers.listen(mesh.at(0));
        numbers.publish(mesh.at(1));
        mesh.stop(0);
        CliRun.start("127.0.0.1", mesh.node(1).appPort(), "", "PUBLISH", "command", "meanwhile")
                .ends(0);
        mesh.restart();
        numbers.assertComplete();
        assertThat(command.ends(0).lines()).containsExactly("meanwhile");
        assertThat(command.err()).contains("resumed").doesNotContain("gap");
    }

    /** They connect to the draining node again and again. */
    @Test
    @Tag("load")
    void shouldConfirmEverythingWhenTheOnlyNodeOfPublishersRestarts() {
        numbers.listen(mesh.at(1));
        numbers.publish(mesh.at(0));
        for (int round = 0; round < 5; round++) {
            numbers.awaitSubscribers();
            mesh.stop(0);
            mesh.restart();
            numbers.awaitMore(100);
        }
        numbers.assertComplete();
    }

    @Test
    void shouldLoseNothingWhenTheNodeOfASubscriberIsKilled() {
        numbers.listen(mesh.at(0, 2));
        numbers.publish(mesh.at(1));
        mesh.node(0).kill();
        numbers.assertComplete();
    }

    @Test
    @Tag("load")
    void shouldLoseNothingWhenTheNodeOfASubscriberIsFrozen() {
        numbers.listen(mesh.at(0));
        numbers.listen(mesh.at(0, 2));
        numbers.publish(mesh.at(1));
        mesh.node(0).freeze();
        Pause.seconds(12);
        mesh.node(0).thaw();
        numbers.assertComplete();
    }

    @Test
    @Tag("load")
    void shouldLoseNothingWhenTwoOfThreeNodesDrainAtOnce() {
        try (TcpProxy balancer = balancer()) {
            numbers.listen(mesh.at(0, 1, 2));
            numbers.listen("127.0.0.1:" + balancer.port());
            numbers.publish(mesh.at(1, 0, 2));
            mesh.stop(0, 1);
            numbers.assertComplete();
        }
    }

    /** It knows nothing about readiness, so it also leads to nodes that are draining or gone. */
    private static TcpProxy balancer() {
        AtomicInteger next = new AtomicInteger();
        return new TcpProxy(() -> mesh.node(next.getAndIncrement() % 3).appPort());
    }
}
