package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.scenario.Application.Language;
import io.nexusd.client.scenario.Application.Role;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Pause;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;

/** Both clients get each confirmed message once and in order while nodes are stopped, killed and frozen under 1,000 messages a second. */
@LongRun
@ExtendWith(ShowLogs.class)
class LosslessDeliveryIT {
    private static RestartableMesh mesh;

    private final List<Application> applications = new ArrayList<>();
    private final List<Role> publishers = new ArrayList<>();
    private final List<Role> subscribers = new ArrayList<>();
    private String topic;

    @BeforeAll
    static void startMesh() {
        mesh = new RestartableMesh("lossless");
    }

    @AfterAll
    static void stopMesh() {
        mesh.close();
    }

    @BeforeEach
    void startApplications(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        Stream.of(Language.values()).map(Application::new).forEach(applications::add);
        mesh.complete();
    }

    @AfterEach
    void stopApplications() {
        applications.forEach(Application::close);
    }

    @Test
    void shouldLoseNothingInARollingRestart() {
        try (TcpProxy balancer = balancer()) {
            listen(mesh.at(0, 1, 2));
            listen("127.0.0.1:" + balancer.port());
            publish(mesh.at(1, 2, 0));
            for (int node = 0; node < 3; node++) {
                mesh.stop(node);
                mesh.restart();
            }
            assertComplete();
        }
    }

    @Test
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
        listen(mesh.at(0));
        publish(mesh.at(1));
        mesh.stop(0);
        CliRun.start("127.0.0.1", mesh.node(1).appPort(), "", "PUBLISH", "command", "meanwhile")
                .ends(0);
        mesh.restart();
        assertComplete();
        assertThat(command.ends(0).lines()).containsExactly("meanwhile");
        assertThat(command.err()).contains("resumed").doesNotContain("gap");
    }

    @Test
    void shouldLoseNothingWhenTheNodeOfASubscriberIsKilled() {
        listen(mesh.at(0, 2));
        publish(mesh.at(1));
        mesh.node(0).kill();
        assertComplete();
    }

    @Test
    void shouldLoseNothingWhenTheNodeOfASubscriberIsFrozen() {
        listen(mesh.at(0));
        listen(mesh.at(0, 2));
        publish(mesh.at(1));
        mesh.node(0).freeze();
        Pause.seconds(12);
        mesh.node(0).thaw();
        assertComplete();
    }

    @Test
    void shouldLoseNothingWhenTwoOfThreeNodesDrainAtOnce() {
        try (TcpProxy balancer = balancer()) {
            listen(mesh.at(0, 1, 2));
            listen("127.0.0.1:" + balancer.port());
            publish(mesh.at(1, 0, 2));
            mesh.stop(0, 1);
            assertComplete();
        }
    }

    /** It knows nothing about readiness, so it also leads to nodes that are draining or gone. */
    private static TcpProxy balancer() {
        AtomicInteger next = new AtomicInteger();
        return new TcpProxy(() -> mesh.node(next.getAndIncrement() % 3).appPort());
    }

    private void listen(String addresses) {
        for (Application application : applications) {
            for (String mode : List.of("", " ack=true")) {
                subscribers.add(application.send("listen topic=" + topic + " at=" + addresses + mode));
            }
        }
    }

    private void publish(String addresses) {
        subscribers.forEach(subscriber -> subscriber.awaitEvents("did", 1));
        applications.forEach(
                application -> publishers.add(application.send("publish topic=" + topic + " at=" + addresses)));
        subscribers.forEach(subscriber -> subscriber.awaitEvents("got", 1000));
    }

    private void assertComplete() {
        publishers.forEach(publisher ->
                publisher.awaitEvents("confirmed", publisher.events("confirmed").size() + 250));
        publishers.forEach(Role::close);
        for (Role publisher : publishers) {
            assertThat(publisher.events("problem"))
                    .as("failures of %s", publisher)
                    .isEmpty();
            int confirmed = publisher.events("confirmed").size();
            subscribers.forEach(subscriber -> assertReceived(subscriber, publisher, confirmed));
        }
        System.out.println(topic + ": longest pauses in ms "
                + subscribers.stream()
                        .map(subscriber -> subscriber + "=" + longestPauseMs(subscriber))
                        .toList());
        subscribers.forEach(Role::close);
    }

    private static void assertReceived(Role subscriber, Role publisher, int confirmed) {
        Application.waitFor(
                "the last message of " + publisher + " at " + subscriber,
                () -> !subscriber
                                .events("got " + publisher + " " + (confirmed - 1))
                                .isEmpty()
                        || !subscriber.events("problem").isEmpty());
        List<String> problems = new ArrayList<>(subscriber.events("problem"));
        int previous = -1;
        for (String line : subscriber.events("got " + publisher)) {
            int number = Integer.parseInt(line.substring(0, line.indexOf(' ')));
            if (number != previous + 1) {
                problems.add(number + " after " + previous);
            }
            previous = number;
        }
        assertThat(problems)
                .as("%d messages of %s at %s", confirmed, publisher, subscriber)
                .isEmpty();
    }

    private static long longestPauseMs(Role subscriber) {
        long[] times = subscriber.events("got").stream()
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .toArray();
        return IntStream.range(1, times.length)
                .mapToLong(i -> times[i] - times[i - 1])
                .max()
                .orElseThrow();
    }
}
