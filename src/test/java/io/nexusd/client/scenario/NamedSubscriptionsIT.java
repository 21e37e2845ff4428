package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.NexusdClient;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ShowLogs;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each client continues a subscription with a name on another node, although the application does not acknowledge. */
@LongRun
@ExtendWith(ShowLogs.class)
class NamedSubscriptionsIT {
    private static RestartableMesh mesh;
    private static NexusdClient publisher;

    private final List<String> published = new ArrayList<>();
    private String topic;

    @BeforeAll
    static void start() {
        mesh = new RestartableMesh("named");
        mesh.complete();
        publisher = NexusdClient.connect(mesh.at(2));
    }

    @AfterAll
    static void stop() {
        if (publisher != null) {
            publisher.close();
        }
        if (mesh != null) {
            mesh.close();
        }
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    void shouldContinueAfterACloseATakeoverAndAKill(Language language) {
        topic = "named/" + language;
        try (Application application = new Application(language);
                Application next = new Application(language)) {
            Role first = work(application, 0);
            publish(40, "sleep 20");
            first.awaitEvents("done", 3);
            first.close();
            assertThat(first.events("problem")).singleElement().asString().contains("unknown_position");
            publish(5, "sleep 0");

            Role second = work(application, 1);
            awaitLast(second);
            List<String> started = new ArrayList<>(first.events("started"));
            started.addAll(second.events("started"));
            assertThat(started).isEqualTo(published);
            assertThat(second.events("problem")).isEmpty();

            Role third = work(application, 0);
            second.awaitEvents("problem", 1);
            assertThat(second.events("problem").get(0)).contains("taken over");

            String interrupted = publish(1, "sleep 600000");
            application.expect("the long job", () -> third.events("started").contains(interrupted));
            application.kill();
            String last = publish(1, "sleep 0");
            Role fourth = next.start("listen" + options(1));
            next.expect("the last job", () -> jobsOf(fourth).contains(last));
            assertThat(jobsOf(fourth)).endsWith(interrupted, last);
            assertThat(fourth.events("problem")).isEmpty();
        }
    }

    private Role work(Application application, int node) {
        return application.start("work" + options(node));
    }

    private String options(int node) {
        return " durable=" + topic + " topic=" + topic + " at=" + mesh.at(node);
    }

    private static List<String> jobsOf(Role listener) {
        return listener.events("got").stream()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    /** Returns the id of the last job. */
    private String publish(int count, String action) {
        IntStream.range(0, count).forEach(_ -> {
            String id = String.valueOf(published.size());
            published.add(id);
            publisher.publish(topic, id + " " + action);
        });
        return published.get(published.size() - 1);
    }

    private void awaitLast(Role role) {
        String last = published.get(published.size() - 1);
        role.application()
                .expect("job " + last + " at " + role, () -> role.events("done").contains(last));
    }
}
