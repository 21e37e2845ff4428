package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.ReleaseRun;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import io.nexusd.testkit.TestDaemon;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The state, progress, result and cancellation of tracked jobs, at a daemon with a data directory. */
@LongRun
@ExtendWith(ShowLogs.class)
class TrackedJobsIT {
    private static final String LAST_PROGRESS = "running [1000] application/json";

    private static List<Application> applications = List.of();
    private static TestDaemon.Builder builder;
    private static TestDaemon daemon;

    @BeforeAll
    static void start(@TempDir Path data) {
        applications = Application.inEachLanguage();
        builder = TestDaemon.onLoopback("tracked").environment("NEXUSD_DATA_DIR", data.toString());
        daemon = builder.start().awaitReady();
    }

    @AfterAll
    static void stop() {
        applications.forEach(Application::close);
        if (daemon != null) {
            daemon.close();
        }
    }

    @Test
    void shouldReturnTheResultToAnyClient() {
        inEachLanguage(queue -> {
            queue.worker("");
            Role submitter = queue.run("submit", "text=a,return,65536 waits=1");
            assertThat(submitter.events("result")).containsExactly("65536");
            String id = submitter.events("submitted").getFirst();
            assertThat(queue.result(id)).isEqualTo("65536");
            assertThat(queue.cancel(id)).isEqualTo("done 65536");
            assertThat(queue.run("track", "job=" + id).events("state")).containsExactly("done 65536");
            assertThat(queue.result(queue.submit("b,return,0"))).isEqualTo("0");
            assertThat(queue.result(queue.submit("c,ack,7"))).isEqualTo("7");
        });
    }

    @Test
    void shouldTrackTheJobOfTheNamedGroup() {
        inEachLanguage(queue -> {
            queue.worker("");
            queue.worker("group=others").close();
            assertThat(queue.result(queue.submit("a,return,1 group=workers"))).isEqualTo("1");
            assertThat(queue.state(queue.submit("b,return,1 group=others"))).isEqualTo("waiting");
        });
    }

    @Test
    void shouldReportAFailedJobWithItsError() {
        inEachLanguage(queue -> {
            queue.worker("deliveries=2");
            assertThat(queue.result(queue.submit("a,throw,0"))).matches("failed .*a fault");
        });
    }

    @Test
    void shouldFailAJobOnceWhoseResultCannotBeSent() {
        inEachLanguage(queue -> {
            Role worker = queue.worker("");
            assertThat(queue.result(queue.submit("a,return,65537"))).matches("failed .*65537 bytes.*65536.*");
            assertThat(queue.result(queue.submit("b,odd,0"))).startsWith("failed the result ");
            assertThat(worker.events("started")).containsExactly("a", "b");
        });
    }

    @Test
    void shouldIgnoreTheResultOfAnUntrackedJob() {
        inEachLanguage(queue -> {
            Role worker = queue.worker("");
            queue.run("job", "text=untracked,odd,0");
            assertThat(queue.result(queue.submit("a,return,1"))).isEqualTo("1");
            assertThat(worker.events("started")).containsExactly("untracked", "a");
        });
    }

    @Test
    void shouldShowTheLatestProgress() {
        inEachLanguage(queue -> {
            Role worker = queue.worker("");
            String id = queue.submit("a,gate,3");
            Role watcher = queue.send("track", "job=" + id);
            queue.awaitState(watcher, LAST_PROGRESS);
            assertThat(queue.state(id)).isEqualTo(LAST_PROGRESS);
            queue.proceed(worker);
            watcher.awaitEvents("did", 1);
            assertThat(watcher.events("state")).endsWith(LAST_PROGRESS, "done 3");
            Application.waitFor("the warning", () -> !logged(worker, id).isEmpty());
            assertThat(logged(worker, id)).singleElement().asString().contains("1025 bytes");
        });
    }

    @Test
    void shouldNotFindAnUnknownJob() {
        inEachLanguage(queue -> {
            for (String id : List.of(UUID.randomUUID().toString(), "No-Id", "x".repeat(2000))) {
                assertThat(List.of(queue.state(id), queue.cancel(id), queue.result(id)))
                        .containsOnly("NOT_FOUND");
                assertThat(queue.run("track", "job=" + id).events("state")).containsExactly("NOT_FOUND");
            }
        });
    }

    @Test
    void shouldNeverStartACancelledJob() {
        inEachLanguage(queue -> {
            queue.worker("").close();
            String waiting = queue.submit("waiting,return,1");
            String delayed = queue.submit("delayed,return,1 delay=600000");
            assertThat(List.of(queue.state(waiting), queue.state(delayed))).containsExactly("waiting", "delayed");
            for (String id : List.of(waiting, delayed, waiting)) {
                assertThat(List.of(queue.cancel(id), queue.result(id))).containsOnly("cancelled");
            }
            Role worker = queue.worker("");
            queue.result(queue.submit("last,return,1"));
            assertThat(worker.events("started")).containsExactly("last");
        });
    }

    @Test
    void shouldStopTheHandlerOfACancelledJob() {
        inEachLanguage(queue -> {
            Role worker = queue.worker("deliveries=1");
            String id = queue.submit("a,obey,1");
            worker.awaitEvents("started", 1);
            assertThat(queue.cancel(id)).isIn("running stopping", "cancelled");
            assertThat(queue.result(id)).isEqualTo("cancelled");
            assertThat(queue.result(queue.submit("last,return,1"))).isEqualTo("1");
            assertThat(worker.events("started")).containsExactly("a", "last");
            assertThat(worker.events("stopped")).containsExactly("a");
            assertThat(logged(worker, id)).isEmpty();
        });
    }

    @Test
    void shouldKeepTheResultOfAHandlerThatReturnsAfterTheCancellation() {
        inEachLanguage(queue -> {
            Role worker = queue.worker("");
            String id = queue.submit("a,finish,5");
            worker.awaitEvents("started", 1);
            assertThat(queue.cancel(id)).isEqualTo("running stopping");
            worker.awaitEvents("stopped", 1);
            queue.proceed(worker);
            assertThat(queue.result(id)).isEqualTo("5");
        });
    }

    @Test
    void shouldKeepTheResultOfAHandlerThatEndsAfterItsConnection() throws IOException {
        for (Application application : applications) {
            try (TrackedQueue queue = new TrackedQueue(application, address());
                    TcpProxy proxy = new TcpProxy(daemon.appPort())) {
                Role worker = queue.worker("at=127.0.0.1:" + proxy.port());
                String id = queue.submit("a,gate,5");
                worker.awaitEvents("started", 1);
                proxy.cut();
                queue.proceed(worker);
                assertThat(queue.result(id)).as("%s", worker).isEqualTo("5");
                assertThat(worker.events("started")).containsExactly("a");
            }
        }
    }

    @Test
    @ReleaseRun
    void shouldAwaitManyLargeResults() {
        inEachLanguage(queue -> {
            queue.worker("").close();
            List<String> ids = queue.submit("a,return,60000", 100);
            // Two waits share the first job.
            Role waiter = queue.send("result", "job=" + String.join(",", ids) + "," + ids.getFirst());
            Role worker = queue.worker("concurrency=50");
            waiter.awaitEvents("did", 1);
            assertThat(waiter.events("result")).hasSize(101).containsOnly("60000");
            assertThat(worker.events("started")).hasSize(100);
        });
    }

    @Test
    void shouldWatchAcrossARestartOfTheDaemon() {
        record Scene(TrackedQueue queue, String id, Role worker, Role watcher, Role waiter) {}
        List<Scene> scenes = applications.stream()
                .map(application -> {
                    TrackedQueue queue = new TrackedQueue(application, address());
                    Role worker = queue.worker("");
                    String id = queue.submit("a,gate,9");
                    return new Scene(
                            queue, id, worker, queue.send("track", "job=" + id), queue.send("result", "job=" + id));
                })
                .toList();
        scenes.forEach(scene -> scene.queue().awaitState(scene.watcher(), LAST_PROGRESS));
        daemon.kill();
        daemon.exitCode(Application.LIMIT);
        daemon.close();
        daemon = builder.start().awaitReady();
        for (Scene scene : scenes) {
            // The worker claims its job, and states the progress again.
            Application.waitFor(
                    "the progress of " + scene,
                    () -> scene.queue().state(scene.id()).equals(LAST_PROGRESS));
            scene.queue().proceed(scene.worker());
            Stream.of(scene.watcher(), scene.waiter()).forEach(role -> role.awaitEvents("did", 1));
            assertThat(scene.watcher().events("state")).as("%s", scene).endsWith("done 9");
            assertThat(scene.waiter().events("result")).containsExactly("9");
            scene.queue().close();
        }
    }

    @Test
    void shouldMoveToAnotherNodeAndCancelThere() {
        record Scene(TrackedQueue queue, String id, Role worker, Role watcher) {}
        try (RestartableMesh mesh = new RestartableMesh("tracked-mesh")) {
            mesh.complete();
            List<Scene> scenes = applications.stream()
                    .map(application -> {
                        TrackedQueue queue = new TrackedQueue(application, mesh.at(0, 1));
                        Role worker = queue.worker("at=" + mesh.at(0, 2));
                        String id = queue.submit("a,finish,6");
                        Role watcher = queue.send("track", "job=" + id);
                        queue.awaitState(watcher, "running");
                        worker.awaitEvents("started", 1);
                        return new Scene(queue, id, worker, watcher);
                    })
                    .toList();
            mesh.node(0).kill();
            for (Scene scene : scenes) {
                Application.waitFor(
                        "the claim of " + scene,
                        () -> scene.queue().state(scene.id()).equals("running"));
                assertThat(scene.queue().cancel(scene.id())).as("%s", scene).isEqualTo("running stopping");
                scene.worker().awaitEvents("stopped", 1);
                scene.queue().proceed(scene.worker());
                scene.watcher().awaitEvents("did", 1);
                assertThat(scene.watcher().events("state")).as("%s", scene).endsWith("done 6");
                scene.queue().close();
            }
        }
    }

    private static List<String> logged(Role role, String id) {
        // The logger of Java writes to standard output.
        return Stream.of(role.application().errors(), role.application().otherOutput())
                .flatMap(String::lines)
                .filter(line -> line.contains(id))
                .toList();
    }

    private static String address() {
        return "127.0.0.1:" + daemon.appPort();
    }

    private static void inEachLanguage(Consumer<TrackedQueue> scenario) {
        for (Application application : applications) {
            try (TrackedQueue queue = new TrackedQueue(application, address())) {
                scenario.accept(queue);
            } catch (AssertionError e) {
                throw new AssertionError(application.language() + ": " + e.getMessage(), e);
            }
        }
    }
}
