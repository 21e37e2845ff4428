package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.client.Subscribe;
import io.nexusd.model.JobHeaders;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.jobs.PauseGroupRequest;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases that outlast nodes, for workers with streams and with polls. Node 0 owns the jobs at first, and the nodes 3 and 4 are sidecars. */
@Simulated
@LongRun
class LeaseSimulationTest {
    private static final String TAKE = "jobs/take?group=w&filter=j/%23";

    private final List<String> runs = new ArrayList<>();
    private Simulation sim;
    private JobDesk desk;

    private void start(long seed, boolean hasDisks) {
        sim = JobDesk.mesh(seed, 5, false).set("jobs.groups", "w/j/#").set("jobs.retries", "w attempts=3");
        sim.select(3, 4).forEach(node -> node.set("node.role", "sidecar"));
        if (hasDisks) {
            sim.select(0, 1, 2).forEach(node -> node.set("data.dir", "data"));
        }
        desk = new JobDesk(sim.up(), 2);
    }

    private void startOneServer() {
        sim = JobDesk.mesh(8, 3, false).set("jobs.groups", "w/j/#");
        sim.node(0).set("data.dir", "data");
        sim.select(1, 2).forEach(node -> node.set("node.role", "sidecar"));
        desk = new JobDesk(sim.up(), 0);
    }

    private void put(String text, String key) {
        sim.node(0)
                .client()
                .publish(GrpcClient.message("j/a", text)
                        .putAllHeaders(key.isEmpty() ? Map.of() : Map.of(JobHeaders.ORDER_KEY, key)));
    }

    private Application worker(Duration jobTime, int... nodes) {
        Application worker = sim.application(nodes);
        Subscribe options =
                Subscribe.to("j/#").group("w").manual().concurrency(2).autoExtend(ofHours(1));
        worker.await(client -> client.subscribeAsync(options, job -> {
            runs.add("start " + job.text());
            worker.host.after(jobTime.toNanos(), () -> {
                runs.add("end " + job.text());
                job.acknowledge();
            });
        }));
        return worker;
    }

    private void end(int node, String how) {
        switch (how) {
            case "drain" -> sim.node(node).stop();
            case "kill" -> sim.node(node).kill();
            default -> sim.node(node).vanish();
        }
    }

    private void putThree() {
        put("k1", "k");
        put("k2", "k");
        put("plain", "");
        sim.run(ofSeconds(1));
    }

    private void assertThatEachRanOnceInOrder() {
        sim.await("the end of all jobs", ofMinutes(10), () -> runs.contains("end k2"));
        sim.run(ofSeconds(5));
        assertThat(runs).hasSize(6).doesNotHaveDuplicates().containsSubsequence("end k1", "start k2");
        assertThat(desk.list("w", JobState.STATE_ANY)).isEmpty();
        desk.awaitBalance();
    }

    static Stream<Arguments> ends() {
        return Stream.of("drain", "kill", "vanish")
                .flatMap(how -> Stream.of(
                        Arguments.of(how, 0, 0, 45),
                        Arguments.of(how, 0, 3, 45),
                        Arguments.of(how, 3, 3, 45),
                        Arguments.of(how, 0, 0, 3)));
    }

    @ParameterizedTest(name = "{0} of node {1}, worker at {2}, jobs of {3} s")
    @MethodSource("ends")
    void shouldLeaveStartedJobsWithTheirWorker(String how, int ended, int ofWorker, int seconds) {
        start(1, seconds > 3);
        worker(ofSeconds(seconds), ofWorker, 4);
        putThree();
        worker(ofSeconds(1), 2);

        end(ended, how);

        assertThatEachRanOnceInOrder();
    }

    @ParameterizedTest(name = "{0}, worker at {1}")
    @CsvSource({"drain, 1", "kill, 1", "drain, 0", "kill, 0"})
    void shouldLeaveThemThereWhenTheOnlyServerRestarts(String how, int ofWorker) {
        startOneServer();
        worker(ofSeconds(45), ofWorker);
        putThree();
        worker(ofSeconds(1), 2);

        end(0, how);
        sim.node(0).start();

        assertThatEachRanOnceInOrder();
    }

    @ParameterizedTest(name = "key: ''{0}''")
    @ValueSource(strings = {"", "k"})
    void shouldAwaitTheClaimOfAJobThatBeganJustBeforeItsOwnerLostPower(String key) {
        start(9, true);
        put("job", key);
        sim.run(ofSeconds(1));
        worker(ofSeconds(45), 0, 4);
        sim.await("the start", () -> !runs.isEmpty());
        end(0, "vanish");
        worker(ofSeconds(1), 2);

        sim.run(ofSeconds(60));
        assertThat(runs).containsExactly("start job", "end job");
    }

    static LongStream seeds() {
        return Seeds.of(3);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldRunLongJobsOnceWhileEveryNodeIsReplaced(long seed) {
        start(seed, seed % 2 == 0);
        Random random = new Random(seed);
        List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3, 4));
        Collections.shuffle(order, random);
        put("polled", "p");
        String lease = takeOne(3, "&lease_ms=600000");
        worker(
                ofSeconds(10 + random.nextInt(110)),
                order.stream().mapToInt(node -> node).toArray());
        putThree();
        worker(ofSeconds(20), 2, 1);

        for (int node : order) {
            end(node, random.nextBoolean() ? "drain" : "kill");
            sim.node(node).start();
            sim.awaitMesh().run(ofSeconds(8));
        }

        assertThat(post(4, lease + "/ack").status()).isEqualTo(200);
        assertThatEachRanOnceInOrder();
    }

    @Test
    void shouldKeepLeasesBetweenTheSidecarsOfOneTeamOnly(@TempDir Path directory) {
        SecuredMesh mesh = new SecuredMesh(directory, 2, "shop", "shop", "payroll");
        sim = mesh.sim.up();
        mesh.setRules(SecuredMesh.RULES + SecuredMesh.allow("shop", "j/#") + SecuredMesh.allow("payroll", "j/#"));
        desk = new JobDesk(sim, 0);
        worker(ofSeconds(45), 2, 3);
        sim.run(ofSeconds(1));
        putThree();
        put("polled", "");
        String lease = takeOne(2, "");
        worker(ofSeconds(1), 1);

        end(2, "kill");

        assertThat(Stream.of(4, 3).map(node -> post(node, lease + "/ack").status()))
                .containsExactly(410, 200);
        assertThatEachRanOnceInOrder();
        assertThat(mesh.denials()).isEmpty();
    }

    @Test
    void shouldFreeClaimedJobsAtOnceWhenTheirWorkerDies() {
        start(2, false);
        Application worker = worker(ofHours(1), 3, 4);
        putThree();
        end(3, "kill");
        sim.run(ofSeconds(3));

        worker.kill();

        assertThat(desk.take("w", "j/#")).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"drain, 3", "kill, 3", "drain, 0", "kill, 0"})
    void shouldHoldOnlyTheKeyOfAWorkerThatCannotClaim(String how, int node) {
        start(3, false);
        GrpcSubscription released = sim.node(node).client().subscribe(JobDesk.worker("w", "j/#"));
        putThree();
        sim.node(node)
                .client()
                .acknowledge(AckRequest.newBuilder()
                        .setSubscriptionId(released.id())
                        .addAllExtended(List.of(1L, 2L))
                        .setExtensionMs(60_000));
        worker(ofSeconds(1), 2);

        end(node, how);
        sim.run(ofSeconds(9));
        assertThat(runs).contains("start plain");
        sim.run(ofSeconds(40));

        assertThat(runs).doesNotContain("start k1");
        assertThatEachRanOnceInOrder();
    }

    private HttpGet.Open send(int node, String path) {
        return HttpGet.post(sim, node, "/v1/" + path, Map.of(), "");
    }

    private HttpGet post(int node, String path) {
        return send(node, path).await();
    }

    private static List<JsonObject> jobs(HttpGet response) {
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return new JsonObject(response.body())
                .getJsonArray("jobs").stream().map(JsonObject.class::cast).toList();
    }

    private String takeOne(int node, String options) {
        List<JsonObject> jobs = jobs(post(node, TAKE + options));
        assertThat(jobs).hasSize(1);
        return "leases/" + jobs.get(0).getString("lease");
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "kill", "restart of all"})
    void shouldTakeReportsOfPollsAfterTheOwnerHasEnded(String how) {
        start(4, true);
        putThree();
        List<String> leases = List.of(takeOne(3, ""), takeOne(1, ""));
        assertThat(desk.group("w").getRunning()).isEqualTo(2);
        assertThat(desk.list("w", JobState.STATE_RUNNING)).hasSize(2);

        if (how.equals("restart of all")) {
            sim.nodes().forEach(SimNode::kill);
            sim.up();
        } else {
            end(0, how);
        }

        leases.forEach(lease ->
                assertThat(post(4, lease + "/extend?lease_ms=60000").status()).isEqualTo(200));
        sim.run(ofSeconds(50));
        assertThat(jobs(post(4, TAKE))).isEmpty();
        for (String lease : leases) {
            assertThat(Stream.of("/ack", "/ack", "/extend", "/reject")
                            .map(verb -> post(3, lease + verb).status()))
                    .containsExactly(200, 200, 410, 410);
        }
        assertThat(jobs(post(4, TAKE + "&max=9")))
                .extracting(job -> job.getString("payload"))
                .containsExactly("k2");
        desk.awaitBalance();
    }

    @Test
    void shouldCountALateAcknowledgementWhileNobodyElseHasTheJob() {
        start(5, false);
        put("k1", "k");
        put("k2", "k");
        String expired = takeOne(3, "&wait_ms=9000&lease_ms=1000");
        sim.run(ofSeconds(5));

        assertThat(post(4, expired + "/ack").status()).isEqualTo(200);

        assertThat(jobs(post(3, TAKE + "&wait_ms=9000&max=9")))
                .extracting(job -> job.getString("payload"))
                .containsExactly("k2");
        desk.awaitBalance();
    }

    @Test
    void shouldApplyDelaysPausesAndRetriesToPolls() {
        start(5, false);
        put("x", "");
        desk.act("PauseGroup", PauseGroupRequest.newBuilder().setGroup("w").setDurationMs(3000));
        assertThat(jobs(post(3, TAKE))).isEmpty();
        String expired = takeOne(3, "&wait_ms=9000&lease_ms=1000");
        String rejected = takeOne(4, "&wait_ms=9000");
        assertThat(post(3, expired + "/ack").status()).isEqualTo(410);

        assertThat(HttpGet.post(
                                sim,
                                1,
                                "/v1/" + rejected + "/reject",
                                Map.of(),
                                "{\"error\": \"1+1 ≠ 3\", \"delay_ms\": 5000}")
                        .await()
                        .status())
                .isEqualTo(200);
        assertThat(desk.list("w", JobState.STATE_DELAYED))
                .extracting(JobView::getError)
                .containsExactly("1+1 ≠ 3");
        assertThat(jobs(post(3, TAKE + "&wait_ms=4000"))).isEmpty();
        takeOne(3, "&wait_ms=4000&lease_ms=1000");
        sim.run(ofSeconds(2));

        assertThat(desk.list("w", JobState.STATE_FAILED))
                .extracting(JobView::getAttempts)
                .containsExactly(3);
        desk.awaitBalance();
    }

    @Test
    void shouldGiveEachJobToOneWaitingPollAndNoneToAnAbandonedOne() {
        start(6, false);
        List<HttpGet.Open> polls = IntStream.range(0, 20)
                .mapToObj(i -> send(3 + i % 2, TAKE + "&wait_ms=300000"))
                .toList();
        sim.run(ofSeconds(70));
        polls.subList(0, 4).forEach(poll -> poll.host().exit());

        List<String> ids = new ArrayList<>(desk.put("j/a", 6));
        ids.addAll(new JobDesk(sim, 0).put("j/a", 6));
        sim.run(ofSeconds(1));
        sim.select(3, 4).forEach(SimNode::stop);

        assertThat(polls.stream().skip(4).flatMap(poll -> jobs(poll.await()).stream()))
                .allMatch(job -> job.getInteger("attempt") == 1)
                .extracting(job -> job.getString("message_id"))
                .containsExactlyInAnyOrderElementsOf(ids);
    }

    @Test
    void shouldRefuseBadCallsAndWebPages() {
        sim = new Simulation(7, 1).up();

        Map.of(
                        "jobs/take?group=w",
                        "filter",
                        TAKE + "&max=0",
                        "from 1 to",
                        TAKE + "&wait=1",
                        "wait_ms",
                        TAKE + "/x",
                        "#",
                        "leases/AAAA/ack",
                        "not a lease",
                        "leases//ack",
                        "not a lease")
                .forEach((path, text) -> assertThat(post(0, path).body()).contains("\"status\":400", text));
        assertThat(HttpGet.post(sim, 0, "/v1/" + TAKE, Map.of("origin", "https://app.example"), "")
                        .await()
                        .status())
                .isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"drain, 0", "kill, 0", "drain, 3", "kill, 3"})
    void shouldHoldTheKeyOfADeletedJobWhenANodeEnds(String how, int node) {
        start(9, false);
        worker(ofSeconds(20), 3, 4);
        put("k1", "k");
        put("k2", "k");
        sim.run(ofSeconds(1));
        desk.act("DeleteJobs", JobDesk.all("w").setState(JobState.STATE_RUNNING));

        end(node, how);

        sim.await("the successor", () -> runs.contains("start k2"));
        assertThat(runs).containsExactly("start k1", "end k1", "start k2");
    }

    @Test
    void shouldMoveNoJobPastARunningOneBeforeItsNodeHasLoadedThem() {
        sim = JobDesk.mesh(10, 2, true).up();
        desk = new JobDesk(sim, 0);
        worker(ofSeconds(25), 0);
        put("k1", "k");
        put("k2", "k");
        sim.run(ofSeconds(1));
        desk.take("target", "j/#");
        // After a restart, keys and their moves wait for as many workers as the directory has noted.
        sim.run(ofSeconds(2));
        sim.nodes().forEach(SimNode::kill);
        sim.node(0).start();
        sim.run(ofSeconds(1));
        sim.after(ofSeconds(1), sim.node(1)::start);

        // Either server may claim the jobs. An operator repeats a command that is incomplete.
        while (!desk.act("MoveJobs", JobDesk.all("w").setTo("target")).getComplete()) {
            assertThat(runs).doesNotContain("end k1");
        }

        assertThat(desk.take("target", "j/#")).isEmpty();
        sim.await("the end of the first job", () -> runs.contains("end k1"));
        assertThat(desk.take("target", "j/#")).hasSize(1);
    }

    @Test
    void shouldKeepAYoungLeaseOfAKeyThroughAPowerLoss() {
        start(11, true);
        worker(ofSeconds(20), 3);
        put("k1", "k");
        sim.run(Duration.ofMillis(100));

        sim.nodes().forEach(SimNode::vanish);
        sim.up(0, 1, 2);

        assertThat(runs).containsExactly("start k1");
        assertThat(desk.take("w", "j/#")).isEmpty();
    }

    @ParameterizedTest(name = "{0} of one of {1} servers")
    @CsvSource({"vanish, 1", "vanish, 2", "kill, 1"})
    void shouldAwaitThatClaimAlsoIfTheOwnerIsBackAtOnce(String how, int servers) {
        sim = JobDesk.mesh(8, 4, false).set("jobs.groups", "w/j/#");
        sim.nodes().subList(0, servers).forEach(node -> node.set("data.dir", "data"));
        sim.nodes().subList(servers, 4).forEach(node -> node.set("node.role", "sidecar"));
        desk = new JobDesk(sim.up(), 0);
        worker(ofSeconds(45), 0, 3);
        sim.run(ofSeconds(1));
        put("job", "k");
        sim.awaitClosely("the start", () -> !runs.isEmpty());

        end(0, how);
        worker(ofSeconds(1), 2);
        sim.run(ofMillis(1500));
        sim.node(0).start();
        sim.run(ofSeconds(60));

        assertThat(runs).containsExactly("start job", "end job");
    }

    @ParameterizedTest(name = "jobs of {0} s")
    @ValueSource(ints = {10, 120})
    void shouldKeepClaimsThroughALongAbsenceOfTheOnlyServer(int seconds) {
        startOneServer();
        worker(ofSeconds(seconds), 0, 1);
        putThree();

        sim.node(0).kill();
        sim.run(ofSeconds(100));
        sim.node(0).start();

        assertThatEachRanOnceInOrder();
    }
}
