package io.nexusd.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.Subscribe;
import io.nexusd.testkit.CliRun;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Release;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs in a mesh of current nodes and a released one. */
@ExtendWith(ShowLogs.class)
@LongRun
class MixedJobsIT {
    private static NexusdClient connect(TestDaemon node) {
        return NexusdClient.connect("127.0.0.1:" + node.appPort());
    }

    private static Subscribe worker(String group) {
        return Subscribe.to(group).group(group).acknowledged().awaitInterest(Duration.ofMinutes(1));
    }

    private static void awaitJobs(TestDaemon node, String group, String state, int count) {
        await().atMost(MixedMesh.LIMIT)
                .untilAsserted(
                        () -> assertThat(new JsonObject(node.body("/api/v1/jobs?group=" + group + "&state=" + state))
                                        .getJsonArray("jobs"))
                                .hasSize(count));
    }

    @Test
    void shouldKeepAndRetryJobsWhoseWorkerOrOwnerIsOlder() {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        List<String> done = new CopyOnWriteArrayList<>();
        try (MixedMesh mesh = new MixedMesh(TestDaemon.jar(), TestDaemon.jar(), Release.V0_3.jar());
                NexusdClient current = connect(mesh.node(0));
                NexusdClient leaving = connect(mesh.node(1));
                NexusdClient older = connect(mesh.node(2))) {
            mesh.awaitFull();
            Map.of("older-worker", older, "older-owner", current)
                    .forEach((group, client) -> client.subscribe(worker(group).giveUpAfter(1, "dead"), job -> {
                        if (isBroken.get()) {
                            throw new IllegalStateException("down");
                        }
                        done.add(job.text());
                    }));
            older.subscribe(worker("later").manual(), job -> job.reject(Duration.ofHours(1)));
            older.subscribe(worker("away"), job -> {}).close();
            leaving.publish(Message.of("older-worker", "a").requireJob());
            older.publish(Message.of("older-owner", "b").requireJob());
            leaving.publish("later", "c");
            leaving.publish("away", "d");
            older.subscribe(worker("options"), job -> {}).close();
            Message keyed = Message.of("options", "first").orderKey("k").dedupId("1");
            leaving.publish(keyed);
            current.publish(Message.of("options", "second").orderKey("k"));
            leaving.publish(Message.of("options", "tomorrow").delay(Duration.ofDays(1)));
            older.subscribe(
                    Subscribe.to("away").group("away").awaitInterest(Duration.ofMinutes(1)),
                    look -> done.add(look.text()));
            TestDaemon stays = mesh.node(0);
            awaitJobs(stays, "older-worker", "failed", 1);
            awaitJobs(stays, "older-owner", "failed", 1);
            awaitJobs(stays, "later", "delayed", 1);

            mesh.node(1).terminate();
            mesh.replace(1, TestDaemon.jar());
            isBroken.set(false);
            for (String group : List.of("older-worker", "older-owner")) {
                assertThat(CliRun.start("127.0.0.1", stays.appPort(), "", "JOBS", "RETRY", group, "--all")
                                .ends(5)
                                .err())
                        .contains("too old");
            }

            await().atMost(MixedMesh.LIMIT).untilAsserted(() -> assertThat(done).containsExactlyInAnyOrder("a", "b"));
            assertThat(current.publish(keyed).isDuplicate()).isTrue();
            List<String> inOrder = new CopyOnWriteArrayList<>();
            older.subscribe(worker("options").concurrency(4), job -> inOrder.add(job.text()));
            await().atMost(MixedMesh.LIMIT)
                    .untilAsserted(() -> assertThat(inOrder).containsExactly("first", "second"));
            awaitJobs(stays, "options", "delayed", 1);
            awaitJobs(stays, "away", "waiting", 1);
            assertThat(stays.body("/api/v1/jobs?group=later&state=delayed")).contains("\"attempts\":1,");
        }
    }

    @ParameterizedTest(name = "{0}, killed {1}")
    @CsvSource({"V0_2, false", "V0_3, false", "V0_3, true", "V0_4, true", "V0_5, true"})
    void shouldTakeTheJobsOfAnOlderNode(Release release, boolean isKilled) {
        try (MixedMesh mesh = new MixedMesh(TestDaemon.jar(), release.jar());
                NexusdClient current = connect(mesh.node(0));
                NexusdClient older = connect(mesh.node(1))) {
            mesh.awaitFull();
            older.subscribe(worker("w"), job -> {}).close();
            older.publish("w", "now");
            if (isKilled) {
                mesh.node(1).kill();
            } else {
                mesh.node(1).terminate();
                assertThat(mesh.node(1).exitCode(MixedMesh.LIMIT)).isZero();
            }
            List<String> done = new CopyOnWriteArrayList<>();
            current.subscribe(worker("w"), job -> done.add(job.text()));
            await().atMost(MixedMesh.LIMIT).untilAsserted(() -> assertThat(done).containsExactly("now"));
        }
    }

    @Test
    void shouldGiveAnOlderNodeNoJobThatItWouldRunTooEarly() {
        try (MixedMesh mesh = new MixedMesh(TestDaemon.jar(), Release.V0_3.jar());
                NexusdClient current = connect(mesh.node(0));
                NexusdClient older = connect(mesh.node(1))) {
            mesh.awaitFull();
            older.subscribe(worker("w"), job -> {}).close();
            assertThat(current.publish(Message.of("w", "tomorrow").delay(Duration.ofDays(1)))
                            .copies())
                    .isEqualTo(1);
            current.publish("w", "now");
            List<String> done = new CopyOnWriteArrayList<>();
            older.subscribe(worker("w"), job -> done.add(job.text()));
            await().atMost(MixedMesh.LIMIT).untilAsserted(() -> assertThat(done).containsExactly("now"));
            JobServers.awaitFigure(mesh.node(0), "w", "running", 0);
            mesh.node(0).terminate();
            assertThat(mesh.node(0).exitCode(MixedMesh.LIMIT)).isZero();
            assertThat(mesh.node(0).logLines())
                    .anyMatch(line -> line.contains("no member has taken over what=jobs count=1"));
            assertThat(done).containsExactly("now");
        }
    }
}
