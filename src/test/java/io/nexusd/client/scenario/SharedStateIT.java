package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.RetainedMap;
import io.nexusd.testkit.FreePort;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each client reads retained messages, follows them in a map, and holds a present value. */
@LongRun
@ExtendWith(ShowLogs.class)
class SharedStateIT {
    private static RestartableMesh mesh;
    private static NexusdClient other;

    @BeforeAll
    static void start() {
        mesh = new RestartableMesh("state");
        mesh.complete();
        other = NexusdClient.connect(mesh.at(2));
    }

    @AfterAll
    static void stop() {
        if (other != null) {
            other.close();
        }
        if (mesh != null) {
            mesh.close();
        }
    }

    private static void retain(String topic, String text) {
        other.publish(Message.of(topic, text).retained());
    }

    private static void awaitChange(Role watcher, String change) {
        watcher.application().expect(change, () -> watcher.events("change").contains(change));
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    void shouldGetAndListAcrossPages(Language language) {
        String prefix = "read/" + language + "/";
        IntStream.range(0, 8).forEach(i -> retain(prefix + i, "x".repeat(200_000)));
        retain(prefix + 8, "small");
        String at = " at=" + mesh.at(2);
        try (Application application = new Application(language)) {
            assertThat(application.start("get topic=" + prefix + 8 + at).events("value"))
                    .containsExactly("small");
            assertThat(application.start("get topic=" + prefix + 9 + at).events("value"))
                    .containsExactly("none");
            assertThat(application.start("page topic=" + prefix + "#" + at).events("listed"))
                    .isEqualTo(IntStream.range(0, 9).mapToObj(i -> prefix + i).toList());
            assertThat(application
                            .start("page limit=5 after=" + prefix + "1 topic=" + prefix + "+" + at)
                            .events("listed"))
                    .isEqualTo(IntStream.range(2, 7).mapToObj(i -> prefix + i).toList());

            Role refused = application.send("get topic=" + prefix + "#" + at);
            application.expect(
                    "the refusal", () -> (application.errors() + refused.events("problem")).contains("has a wildcard"));
        }
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    void shouldFollowChangesAndBeRightAfterAReconnect(Language language) {
        String prefix = "map/" + language + "/";
        List.of("cleared", "kept", "replaced").forEach(name -> retain(prefix + name, "old"));
        AtomicInteger target = new AtomicInteger(mesh.node(2).appPort());
        try (Application application = new Application(language);
                TcpProxy proxy = new TcpProxy(target::get)) {
            Role watcher = application.start("watch topic=" + prefix + "# at=127.0.0.1:" + proxy.port());
            retain(prefix + "brief", "new");
            other.publish(Message.of(prefix + "brief", "last").retained().expiresAfter(Duration.ofSeconds(2)));
            awaitChange(watcher, "expired " + prefix + "brief");

            target.set(FreePort.tcp());
            proxy.cut();
            other.publish(Message.clearing(prefix + "cleared"));
            retain(prefix + "replaced", "new");
            target.set(mesh.node(2).appPort());
            watcher.awaitEvents("change", 10);
            application.tell(watcher, "show");
            watcher.awaitEvents("did", 2);

            assertThat(watcher.events("change").stream().map(line -> line.replace(prefix, "")))
                    .containsExactly(
                            "current cleared old",
                            "current kept old",
                            "current replaced old",
                            "caught_up",
                            "set brief new",
                            "set brief last",
                            "expired brief",
                            "set replaced new",
                            "cleared cleared",
                            "caught_up");
            assertThat(watcher.events("entry")).containsExactlyInAnyOrder(prefix + "kept old", prefix + "replaced new");
        }
    }

    @ParameterizedTest
    @EnumSource(Language.class)
    @ReleaseRun
    void shouldHoldAValueThroughADrainUntilItIsWithdrawnClosedOrKilled(Language language) {
        String topic = "present/" + language;
        List<String> seen = new CopyOnWriteArrayList<>();
        String announce = "announce topic=" + topic + " at=" + mesh.at(0, 1);
        try (Application application = new Application(language);
                RetainedMap map = other.watchRetained(
                        topic,
                        change -> seen.add(change.kind()
                                + change.value()
                                        .map(value -> " " + value.text())
                                        .orElse("")))) {
            Role holder = application.start(announce);
            application.expect("the value", () -> map.containsKey(topic));
            ReceivedMessage first = map.get(topic);
            assertThat(first.holder()).isNotEmpty();
            assertThat(application
                            .start("get topic=" + topic + " at=" + mesh.at(2))
                            .events("holder"))
                    .containsExactly(first.holder());

            mesh.stop(0);
            application.expect(
                    "the value of the next node",
                    () -> other.getRetained(topic)
                            .filter(value -> !value.sourceNode().equals(first.sourceNode()))
                            .isPresent());
            mesh.complete();
            application.tell(holder, "update");
            holder.awaitEvents("did", 2);
            application.tell(holder, "withdraw");
            application.expect("the withdrawal", () -> seen.size() >= 4);
            application.start(announce).close();
            application.expect("the close", () -> seen.size() >= 6);
            application.start(announce);
            application.kill();
            Application.waitFor("the kill", () -> seen.size() >= 8);

            assertThat(seen)
                    .containsExactly(
                            "CAUGHT_UP", "SET first", "SET second", "LEFT", "SET first", "LEFT", "SET first", "LEFT");
            assertThat(holder.events("problem")).isEmpty();
        }
    }
}
