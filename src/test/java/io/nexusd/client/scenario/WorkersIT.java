package io.nexusd.client.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.testkit.LongRun;
import io.nexusd.testkit.Pause;
import io.nexusd.testkit.ShowLogs;
import io.nexusd.testkit.TcpProxy;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Workers of all clients with jobs that take time. The scenarios mostly wait, so they run at the same time. Jobs are published on node 0, and
 * only node 2 is ever stopped.
 */
@LongRun
@ExtendWith(ShowLogs.class)
class WorkersIT {
    private static final String FOR_EVER = "3600000";

    private final ExecutorService threads = Executors.newFixedThreadPool(4 * Language.values().length);
    private final List<Application> applications = new ArrayList<>();
    private final List<DynamicTest> results = new ArrayList<>();
    private final RestartableMesh mesh = new RestartableMesh("workers");
    private NexusdClient publisher;

    @AfterEach
    void stop() {
        threads.shutdownNow();
        applications.forEach(Application::close);
        if (publisher != null) {
            publisher.close();
        }
        mesh.close();
    }

    @TestFactory
    List<DynamicTest> shouldFinishJobs() {
        applications.addAll(Application.inEachLanguage());
        mesh.complete();
        publisher = NexusdClient.connect(mesh.at(0));
        inEachClient("a backlog that outlasts the time limit", queue -> backlog(queue, "", 150, 500));
        begin("the node of a worker is stopped, and killed", () -> {
            stoppedNode();
            killedNode();
        });
        inEachClient("a backlog with two deliveries", queue -> backlog(queue, " limit=3000 deliveries=2", 50, 200));
        inEachClient("a backlog without a group", this::withoutGroup);
        inEachClient("a worker is killed in its next job", queue -> killedWorker(queue, 0));
        inEachClient("a worker is killed in a prefetched job", queue -> killedWorker(queue, 100));
        inEachClient("a job crashes its workers", this::crashingJob);
        inEachClient("an idle worker on the same node", queue -> idleWorker(queue, 0, false));
        inEachClient("an idle worker joins on another node", queue -> idleWorker(queue, 1, true));
        inEachClient("prefetched jobs behind a long one", this::prefetchedJobs);
        inEachClient("the only worker is away", this::absentWorker);
        inEachClient("a fault of a second", this::passingFault);
        inEachClient("a dead letter fails again", this::repeatedDeadLetter);
        inEachClient("closing during a job and a request", this::closing);
        inEachClient("an extended time limit", this::extended);
        inEachClient("a time limit that extends itself", this::selfExtended);
        inEachClient("a payload that is not JSON", this::badJson);
        inEachClient("a handler that outlasts its lease", queue -> backlog(queue, " limit=4000 allows=0", 1, 6000));
        inEachClient("a handler at its time limit", this::stoppedHandler);
        inEachClient("a handler that ignores its time limit", this::deafHandler);
        inEachClient("a late acknowledgement", this::lateAcknowledgement);
        inEachClient("a handler that ends its thread or task", this::quittingHandler);
        inEachClient("a postponed job", this::postponedJob);
        inEachClient("a job that is postponed for long", this::delayedByItsHandler);
        inEachClient("a loop that passes over a job", this::passingLoop);
        inEachClient("a durable subscription whose handler fails", this::failingDurable);
        inEachClient("a durable subscription with a payload that is not JSON", this::unreadableDurable);
        inEachClient("a member without acknowledgements", this::carelessMember);
        inEachClient("a publish right after subscribing", this::newSubscriptions);
        inEachClient("a concurrency above the default window", this::concurrent);
        inEachClient("a connection breaks during a job", this::brokenConnection);
        inEachClient("requests from all languages", this::requests);
        return results;
    }

    private void backlog(JobQueue queue, String options, int jobs, int durationMs) {
        queue.worker(mesh.at(1) + options);
        queue.publish(jobs, "sleep " + durationMs);
        queue.assertEachRanOnce();
    }

    private void withoutGroup(JobQueue queue) {
        queue.soleWorker(mesh.at(1) + " limit=3000 deliveries=2");
        queue.publish(100, "sleep 0");
        queue.publish(50, "sleep 200");
        queue.assertEachRanOnce();
        assertThat(queue.events("started").stream().map(Integer::valueOf).toList())
                .isSorted();
    }

    private void killedWorker(JobQueue queue, int shortJobs) {
        try (Application process = new Application(queue.application().language())) {
            Role worker = queue.worker(process, mesh.at(1));
            worker.awaitEvents("did", 1);
            queue.publish(shortJobs, "sleep 0");
            queue.publish(1, "sleep 30");
            queue.publish(1, "hang " + FOR_EVER);
            worker.awaitEvents("started", shortJobs + 2);
            Pause.seconds(3);
        }
        queue.worker(mesh.at(1));
        queue.assertEachRanOnce(String.valueOf(shortJobs + 1));
    }

    private void crashingJob(JobQueue queue) {
        String where = mesh.at(1) + " deliveries=3";
        for (int delivery = 1; delivery <= 3; delivery++) {
            try (Application process = new Application(queue.application().language())) {
                Role worker = queue.worker(process, where);
                if (delivery == 1) {
                    worker.awaitEvents("did", 1);
                    queue.publish(1, "crash 0");
                    queue.publish(20, "sleep 10");
                }
                Application.waitFor(
                        "the crash of " + worker, () -> worker.events("started").contains("0"));
            }
        }
        try (Application process = new Application(queue.application().language())) {
            queue.worker(process, where);
            queue.awaitAll();
        }
        assertThat(queue.events("done")).hasSize(20);
        assertThat(queue.deadLetters()).extracting(ReceivedMessage::text).containsExactly("0 crash 0");
    }

    private void idleWorker(JobQueue queue, int node, boolean joinsLater) {
        Role busy = queue.worker(mesh.at(0) + " window=1");
        queue.publish(1, "extend " + FOR_EVER);
        busy.awaitEvents("started", 1);
        queue.publish(joinsLater ? 19 : 0, "sleep 10");
        Role idle = queue.worker(mesh.at(node) + " window=1");
        queue.publish(joinsLater ? 0 : 19, "sleep 10");
        idle.awaitEvents("done", 19);
        assertThat(idle.events("started")).hasSize(19).doesNotHaveDuplicates();
    }

    private void prefetchedJobs(JobQueue queue) {
        Role busy = queue.worker(mesh.at(0) + " deliveries=1");
        queue.publish(200, "sleep 0");
        queue.awaitAll();
        queue.publish(1, "extend " + FOR_EVER);
        queue.publish(19, "sleep 0");
        busy.awaitEvents("started", 201);
        queue.worker(mesh.at(1) + " deliveries=1").awaitEvents("done", 19);
        assertThat(queue.deadLetters()).isEmpty();
    }

    private void absentWorker(JobQueue queue) {
        queue.worker(mesh.at(1)).close();
        queue.publish(10, "sleep 0");
        Pause.seconds(1);
        queue.publish(10, "sleep 0");
        queue.worker(mesh.at(1));
        queue.assertEachRanOnce();
    }

    private void passingFault(JobQueue queue) {
        queue.worker(mesh.at(1) + " deliveries=5");
        queue.publish(1, "fail 1000");
        queue.awaitAll();
        assertThat(queue.deadLetters()).isEmpty();
        assertThat(queue.events("started")).hasSizeBetween(2, 5);
    }

    private void repeatedDeadLetter(JobQueue queue) {
        queue.worker(mesh.at(1) + " deliveries=2");
        queue.publish(1, "fail " + FOR_EVER);
        queue.awaitAll();
        ReceivedMessage letter = queue.deadLetters().get(0);
        publisher.publish(Message.of(queue.topic(), letter.payload()).headers(letter.headers()));
        Application.waitFor("the second dead letter", () -> queue.deadLetters().size() == 2);
        assertThat(queue.events("started")).hasSize(4);
    }

    private void closing(JobQueue queue) {
        Role worker = queue.worker(mesh.at(1));
        queue.publish(1, "sleep 2000");
        queue.publish(5, "sleep 0");
        worker.awaitEvents("started", 1);
        worker.close();
        assertThat(worker.events("done")).contains("0");
        queue.worker(mesh.at(1));
        queue.assertEachRanOnce();

        String topic = "requests/" + queue.topic();
        Role responder = queue.application().start("respond topic=" + topic + " at=" + mesh.at(1));
        CompletionStage<ReceivedMessage> reply =
                publisher.requestAsync(Message.of(topic, "0 sleep 2000"), Application.LIMIT);
        responder.awaitEvents("started", 1);
        responder.close();
        assertThat(reply.thenApply(ReceivedMessage::text))
                .succeedsWithin(Application.LIMIT)
                .isEqualTo("reply");
    }

    private void selfExtended(JobQueue queue) {
        // With its only delivery timed out, it would be a dead letter.
        queue.worker(mesh.at(1) + " limit=9000 deliveries=1 extends=true");
        queue.publish(1, "sleep 12000");
        queue.assertEachRanOnce();
    }

    private void stoppedHandler(JobQueue queue) {
        Role worker = queue.worker(mesh.at(1) + " allows=200 deliveries=2");
        queue.publish(1, "stop " + FOR_EVER);
        queue.awaitAll();
        worker.awaitEvents("stopped", 2);
        assertThat(queue.deadLetters().get(0).header("nexusd-dead-letter-reason"))
                .isEqualTo("timed_out");
        assertThat(queue.deadLetters().get(0).header("nexusd-dead-letter-error"))
                .contains("has reached its time limit");
    }

    private void deafHandler(JobQueue queue) {
        Role worker = queue.worker(mesh.at(1) + " allows=2000 concurrency=2");
        queue.publish(1, "deaf " + FOR_EVER);
        Application.waitFor(
                "the overdue handler of " + queue.topic(), () -> figures(queue).getInteger("overdue_handlers", 0) == 1);
        assertThat(figures(queue).getJsonArray("warnings").encode()).contains("after their time limit");
        assertThat(mesh.node(1).body("/metrics")).contains("nexusd_jobs_overdue_handlers");
        queue.publish(20, "sleep 100");
        worker.awaitEvents("done", 20);
        assertThat(worker.events("started")).containsOnlyOnce("0");
        queue.application()
                .expect(
                        "the warning",
                        () -> (queue.application().errors()
                                        + queue.application().otherOutput())
                                .contains("ignores its time limit"));
    }

    private JsonObject figures(JobQueue queue) {
        return new JsonObject(mesh.node(0).body("/api/v1/groups"))
                .getJsonArray("groups").stream()
                        .map(JsonObject.class::cast)
                        .filter(group -> group.getString("filter").equals(queue.topic()))
                        .findFirst()
                        // The answer may be older than the group.
                        .orElseGet(JsonObject::new);
    }

    /** A handler that cannot have noticed its limit has done its work when it returns. An interrupt or a cancellation is always noticed. */
    private void lateAcknowledgement(JobQueue queue) {
        if (Set.of(Language.JAVA, Language.ASYNCIO).contains(queue.application().language())) {
            queue.worker(mesh.at(1) + " limit=500 deliveries=1");
            queue.publish(1, "deaf 2500");
            Application.waitFor(
                    "the dead letter of " + queue.topic(),
                    () -> queue.deadLetters().size() == 1);
        } else {
            backlog(queue, " limit=500", 2, 2500);
        }
    }

    private void quittingHandler(JobQueue queue) {
        queue.worker(mesh.at(1));
        queue.publish(2, "quit 0");
        queue.assertEachRanOnce("0", "1");
    }

    private void postponedJob(JobQueue queue) {
        Role worker = queue.worker(mesh.at(1) + " deliveries=1");
        queue.publish(1, "postpone 100");
        queue.assertEachRanOnce("0");
        assertThat(worker.events("attempt")).containsExactly("1");
    }

    private void delayedByItsHandler(JobQueue queue) {
        Role worker = queue.worker(mesh.at(1));
        queue.publish(1, "postpone " + FOR_EVER);
        Application.waitFor(
                "the delay of " + queue.topic(), () -> figures(queue).getInteger("delayed", 0) == 1);
        assertThat(worker.events("started")).hasSize(1);
    }

    private void passingLoop(JobQueue queue) {
        Role worker = queue.loop(mesh.at(1) + " limit=2000");
        queue.publish(1, "fail 100");
        worker.awaitEvents("done", 1);
        assertThat(worker.events("started")).hasSizeGreaterThan(1);
    }

    private void unreadableDurable(JobQueue queue) {
        Role reader = queue.durable(mesh.at(1));
        queue.publish(1, "json 0");
        queue.publish(1, "sleep 0");
        reader.awaitEvents("done", 1);
        reader.awaitEvents("started", 4);
        assertThat(reader.events("started")).containsOnlyOnce("1");
    }

    private void failingDurable(JobQueue queue) {
        Role reader = queue.durable(mesh.at(1));
        queue.publish(1, "fail 100");
        reader.awaitEvents("done", 1);
        assertThat(reader.events("started")).hasSizeGreaterThan(1);
    }

    private void carelessMember(JobQueue queue) {
        queue.worker(mesh.at(1));
        List<Role> members = Stream.of(0, 1)
                .map(node -> queue.application()
                        .start("listen group=workers topic=" + queue.topic() + " at=" + mesh.at(node)))
                .toList();
        queue.publish(30, "sleep 10");
        queue.assertEachRanOnce();
        members.forEach(Role::close);
        assertThat(members)
                .allSatisfy(member -> assertThat(member.events("got")).isEmpty());
    }

    private void newSubscriptions(JobQueue queue) {
        for (int i = 0; i < 3; i++) {
            String topic = "new/" + queue.topic() + "/" + i;
            Role listener = queue.application().start("listen hasty=1 topic=" + topic + " at=" + mesh.at(1));
            publisher.publish(Message.of(topic, "first"));
            listener.awaitEvents("got", 1);
            listener.close();
        }
    }

    private void badJson(JobQueue queue) {
        queue.worker(mesh.at(1) + " deliveries=1000");
        queue.publish(1, "json 0");
        queue.awaitAll();
        assertThat(queue.deadLetters()).hasSize(1);
        assertThat(queue.events("started")).hasSize(1);
    }

    private void extended(JobQueue queue) {
        queue.worker(mesh.at(1) + " limit=3000 concurrency=2");
        queue.publish(1, "extend 5000");
        queue.assertEachRanOnce();
    }

    private void concurrent(JobQueue queue) {
        Role worker = queue.worker(mesh.at(1) + " concurrency=300");
        queue.publish(300, "extend " + FOR_EVER);
        worker.awaitEvents("started", 300);
        queue.publish(1, "sleep 0");
        queue.worker(mesh.at(1)).awaitEvents("done", 1);
        assertThat(worker.events("started")).hasSize(300);
    }

    private void brokenConnection(JobQueue queue) {
        try (TcpProxy proxy = new TcpProxy(mesh.node(1).appPort())) {
            Role worker = queue.worker("127.0.0.1:" + proxy.port());
            queue.publish(1, "sleep 3000");
            queue.publish(5, "sleep 0");
            worker.awaitEvents("started", 1);
            proxy.cut();
            queue.assertEachRanOnce();
            worker.close();
        }
    }

    private void requests(JobQueue queue) {
        String topic = "requests/" + queue.topic();
        assertThat(reply(queue.application(), topic, "sleep")).startsWith("NO_RESPONDERS");
        Role responder = queue.application().start("respond topic=" + topic + " at=" + mesh.at(1));
        Role failing = queue.application().start("respond topic=" + topic + "/failing at=" + mesh.at(1));
        long startMs = System.currentTimeMillis();
        for (Application requester : applications) {
            assertThat(reply(requester, topic, "sleep")).isEqualTo("reply");
            assertThat(reply(requester, topic + "/failing", "throw"))
                    .startsWith("RESPONDER_FAILED")
                    .endsWith("a fault");
        }
        // Each requester waits for 30 s.
        long lastMs = System.currentTimeMillis() + 30_000;
        responder.close();
        assertThat(responder.events("deadline").stream().map(Long::valueOf))
                .hasSameSizeAs(applications)
                .allSatisfy(deadlineMs -> assertThat(deadlineMs).isBetween(startMs + 29_000, lastMs));
        failing.close();
    }

    private String reply(Application application, String topic, String action) {
        Role requester = application.start("request topic=" + topic + " action=" + action + " at=" + mesh.at(0));
        requester.close();
        return requester.events("reply").get(0);
    }

    /** Starts jobs at node 2 that outlast it. Each has an idle worker elsewhere, which would get it unless it is claimed. */
    private List<JobQueue> startLongJobs() {
        List<JobQueue> queues = queues();
        List<Role> workers = queues.stream()
                .map(queue -> queue.worker(mesh.at(2, 1) + " limit=120000"))
                .toList();
        queues.forEach(queue -> queue.publish(1, "sleep 16000"));
        workers.forEach(worker -> worker.awaitEvents("started", 1));
        queues.forEach(queue -> queue.worker(mesh.at(1)));
        return queues;
    }

    private void assertClaimed(JobQueue queue) {
        Application.waitFor(
                "the last report for " + queue.topic(),
                () -> mesh.node(0)
                        .body("/api/v1/jobs?group=workers/" + queue.topic())
                        .contains("\"jobs\":[]"));
        queue.assertRuns();
    }

    private void stoppedNode() {
        List<JobQueue> queues = queues();
        List<Role> workers =
                queues.stream().map(queue -> queue.worker(mesh.at(2))).toList();
        List<JobQueue> moving = queues();
        moving.forEach(queue -> queue.worker(mesh.at(2, 1)));
        List<JobQueue> claiming = startLongJobs();
        moving.forEach(queue -> queue.publish(40, "sleep 200"));
        queues.forEach(queue -> queue.publish(40, "sleep 200"));
        workers.forEach(worker -> worker.awaitEvents("done", 1));
        mesh.stop(2);
        mesh.complete();
        claiming.forEach(this::assertClaimed);
        moving.forEach(JobQueue::assertEachRanOnce);
        // A restarted node that does not meet its mesh within seconds reports a gap as a precaution.
        queues.forEach(JobQueue::assertRuns);
        workers.forEach(Role::close);
    }

    private void killedNode() {
        List<JobQueue> queues = queues();
        List<Role> workers =
                queues.stream().map(queue -> queue.worker(mesh.at(2))).toList();
        queues.forEach(queue -> queue.worker(mesh.at(1)));
        List<JobQueue> claiming = startLongJobs();
        queues.forEach(queue -> queue.publish(1000, "sleep 5"));
        workers.forEach(worker -> worker.awaitEvents("done", 50));
        mesh.node(2).kill();
        queues.forEach(queue -> queue.publish(400, "sleep 5"));
        queues.forEach(JobQueue::awaitAll);
        claiming.forEach(this::assertClaimed);
    }

    private List<JobQueue> queues() {
        return applications.stream()
                .map(application -> new JobQueue(publisher, application))
                .toList();
    }

    private void inEachClient(String name, Consumer<JobQueue> scenario) {
        for (Application application : applications) {
            begin(application.language() + ": " + name, () -> scenario.accept(new JobQueue(publisher, application)));
        }
    }

    private void begin(String name, Runnable scenario) {
        results.add(DynamicTest.dynamicTest(name, CompletableFuture.runAsync(scenario, threads)::join));
    }
}
