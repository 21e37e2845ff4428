package io.nexusd.sim;

import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.DELAY_MS;
import static io.nexusd.model.JobHeaders.DELIVER_AT;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.memory.Heap;
import io.nexusd.proto.jobs.ChangeJobsRequest;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.Message;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Delays, deduplication ids and order keys, with the default times. */
@Simulated
@LongRun
class JobOptionsSimulationTest {
    private Simulation sim;
    private JobDesk a;
    private JobDesk b;

    /** Starts a mesh in which the group w on j/# has had a worker. */
    private void start(Simulation mesh) {
        sim = mesh.up();
        a = new JobDesk(sim, 0);
        b = new JobDesk(sim, sim.nodes().size() - 1);
        b.take("w", "j/#");
    }

    private static PublishRequest.Builder job(String header, Object value) {
        return GrpcClient.message("j/a", "x".repeat(500)).putHeaders(header, value.toString());
    }

    private static List<String> confirmed(List<PublishResponse> responses) {
        return responses.stream()
                .filter(PublishResponse::getSuccess)
                .map(PublishResponse::getMessageId)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "nexusd-delay-ms, -1, from 0 to",
        "nexusd-delay-ms, 5s, number of milliseconds",
        "nexusd-delay-ms, 31622400001, 366 days",
        "nexusd-deliver-at, 2030-01-01T00:00:00, with its offset",
        "nexusd-deliver-at, +999999999-01-01T00:00:00Z, 366 days",
        "nexusd-dedup-id, '', 1 to 256"
    })
    void shouldNameValueAndRuleOfABadHeader(String header, String value, String rule) {
        JobDesk desk = new JobDesk(JobDesk.mesh(1, 1, false).up(), 0);
        assertThatThrownBy(() -> desk.client().publish(job(header, value)))
                .hasMessageContainingAll(header, "'" + value + "'", rule);
    }

    @Test
    void shouldRefuseWhatCannotHold() {
        start(JobDesk.mesh(1, 1, false));
        Map.of(
                        job(DELAY_MS, 5).putHeaders(ORDER_KEY, "k"),
                        "keep its place",
                        job(DELAY_MS, 5).putHeaders(DELIVER_AT, "2020-01-01T00:00:00Z"),
                        "one of them",
                        job(DELAY_MS, 5).setTtlMs(5),
                        "expire before",
                        job(DELAY_MS, 5).setTopic("other"),
                        "only a job can be delayed")
                .forEach((request, rule) ->
                        assertThatThrownBy(() -> a.client().publish(request)).hasMessageContaining(rule));
        assertThat(a.take("w", "j/#")).isEmpty();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepDelayedJobsAndTheirGroupWithoutHoldingUpOthers(boolean hasDisks) {
        start(JobDesk.mesh(2, 2, hasDisks).set("jobs.backlog-bytes", 100_000).set("jobs.group-linger-ms", 20_000));
        String soon = a.client().publish(job(DELAY_MS, 60_000)).getMessageId();
        List<String> late = new ArrayList<>(confirmed(a.publish(job(DELAY_MS, 120_000), 500)));
        assertThat(late).hasSizeBetween(hasDisks ? 500 : 80, hasDisks ? 500 : 100);
        List<String> plain = a.put("j/a", 50);
        assertThat(b.take("w", "j/#")).isEqualTo(plain);
        b.act("DeleteJobs", ChangeJobsRequest.newBuilder().setGroup("w").addIds(late.remove(late.size() - 1)));
        assertThat(b.list("w", JobState.STATE_DELAYED)).hasSize(late.size() + 1);
        assertThat(b.group("w").getDelayed()).isEqualTo(late.size() + 1L);
        assertThat(b.group("w").getOldestAgeMs()).isZero();

        sim.node(0).stop().start();
        sim.awaitMesh().run(ofSeconds(60));
        assertThat(b.take("w", "j/#")).containsExactly(soon);
        sim.run(ofSeconds(55));
        assertThat(b.take("w", "j/#")).containsExactlyInAnyOrderElementsOf(late);
        a.awaitBalance();
    }

    @Test
    void shouldStartAJobFromTheDiskOnTimeBehindLaterOnes() {
        start(JobDesk.mesh(3, 1, true).set("jobs.backlog-bytes", 100_000));
        a.publish(job(DELAY_MS, 86_400_000), 300);
        String id = a.client()
                .publish(job(DELAY_MS, 30_000).putHeaders(DEDUP_ID, "d"))
                .getMessageId();
        String other = a.client().publish(job(DELAY_MS, 40_000)).getMessageId();
        GrpcSubscription worker = a.client().subscribe(JobDesk.worker("w", "j/#"));
        sim.run(ofSeconds(39).plusMillis(800));
        assertThat(worker.messages()).extracting(Message::getMessageId).containsExactly(id);
        sim.run(ofSeconds(1));
        assertThat(worker.messages()).extracting(Message::getMessageId).containsExactly(id, other);
        assertThat(sim.node(0).spilledJobs()).isGreaterThan(250);
    }

    @Test
    void shouldRememberAnIdForFiveMinutesByTopicInEachGroup() {
        start(JobDesk.mesh(4, 2, true));
        b.take("v", "j/#");
        GrpcSubscription plain = b.client().subscribe(GrpcClient.awaiting("j/a"));
        String first = a.client().publish(job(DEDUP_ID, "pay")).getMessageId();
        String other = a.client().publish(job(DEDUP_ID, "pay").setTopic("j/b")).getMessageId();
        assertThat(b.take("w", "j/#")).containsExactly(first, other);
        sim.run(ofMinutes(5).minusSeconds(10));
        PublishResponse again = b.client().publish(job(DEDUP_ID, "pay"));
        assertThat(again.getDuplicate()).isTrue();
        assertThat(again.getMessageId()).isEqualTo(first);
        sim.run(ofSeconds(10));
        assertThat(sim.node(0).disk().rows(Table.JOB_IDS)).isZero();
        b.client().publish(job(DEDUP_ID, "pay"));
        assertThat(b.take("w", "j/#")).as("the group whose job is done").hasSize(1);
        assertThat(b.take("v", "j/#")).as("the group whose job still waits").containsExactly(first, other);
        assertThat(plain.messages()).hasSize(3);
    }

    @Test
    void shouldNotUseUpTheIdOfARefusedPublish() {
        start(JobDesk.mesh(5, 2, false).set("jobs.backlog-bytes", 100_000));
        a.client().publish(job(DEDUP_ID, "early"));
        a.publish(job("plain", ""), 200);
        assertThatThrownBy(() -> b.client().publish(job(DEDUP_ID, "late"))).hasMessageContaining("is full");
        assertThat(b.client().publish(job(DEDUP_ID, "early")).getDuplicate()).isTrue();
        b.take("w", "j/#");
        PublishResponse accepted = b.client().publish(job(DEDUP_ID, "late"));
        assertThat(accepted.getDuplicate()).isFalse();
        assertThat(b.take("w", "j/#")).containsExactly(accepted.getMessageId());
    }

    @Test
    void shouldMakeOneJobOfAResentPublish() {
        start(JobDesk.mesh(6, 2, false));
        List<String> ids = new ArrayList<>(confirmed(a.publish(job("plain", "").setResendId("r"), 3)));
        assertThat(b.work(JobDesk.worker("w", "j/#"), null))
                .singleElement()
                .satisfies(job -> assertThat(job.getHeadersMap()).containsOnlyKeys("plain"));
        ids.add(a.client().publish(job("plain", "").setResendId("r")).getMessageId());
        assertThat(ids).hasSize(4).containsOnly(ids.get(0));
        assertThat(b.take("w", "j/#")).isEmpty();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldLetOtherKeysPassOneThatARetryHolds(boolean hasDisks) {
        start(JobDesk.mesh(7, 2, hasDisks).set("jobs.backlog-bytes", 100_000));
        List<String> hot = confirmed(a.publish(job(ORDER_KEY, "hot"), 200));
        assertThat(hot).hasSizeBetween(hasDisks ? 200 : 50, hasDisks ? 200 : 70);
        assertThat(b.work(JobDesk.worker("w", "j/#"), AckRequest.newBuilder().setRedeliveryDelayMs(60_000)))
                .hasSize(1);
        List<String> cold = confirmed(b.publish(job(ORDER_KEY, "cold"), 20));
        assertThat(b.take("w", "j/#")).hasSize(20).isEqualTo(cold);

        sim.run(ofSeconds(60));
        b.fail("w", "j/#");
        assertThat(b.group("w").getFailed()).isEqualTo(hot.size());
        sim.node(0).stop();
        b.act("RetryJobs", JobDesk.all("w"));
        assertThat(b.take("w", "j/#")).isEqualTo(hot);
        b.awaitBalance();
    }

    @Test
    void shouldOrderAKeyAcrossTheFiltersOfAWorker() {
        start(JobDesk.mesh(8, 2, false));
        GrpcSubscription worker =
                b.client().subscribe(JobDesk.worker("two", "created").addTopics("paid"));
        a.client().publish(job(ORDER_KEY, "k").setTopic("created"));
        b.client().publish(job(ORDER_KEY, "k").setTopic("paid"));
        sim.run(ofSeconds(3));
        assertThat(worker.messages()).extracting(Message::getTopic).containsExactly("created");
    }

    @Test
    void shouldWaitTenMinutesForTheDirectoryThatHasTheKeys() {
        start(JobDesk.mesh(9, 2, true));
        String first = a.client().publish(job(ORDER_KEY, "k")).getMessageId();
        sim.nodes().forEach(SimNode::stop);
        sim.up(0);
        assertThatThrownBy(() -> a.client().publish(job(ORDER_KEY, "k")))
                .hasMessageContainingAll("data directory of n1", "jobs.holder-wait-ms");
        sim.run(ofMinutes(10));
        String second = a.client().publish(job(ORDER_KEY, "k")).getMessageId();
        sim.up(1).run(ofSeconds(10));
        assertThat(b.take("w", "j/#")).containsExactly(first, second);
    }

    @Test
    void shouldMergeTheKeysOfBothSidesOfAPartition() {
        start(JobDesk.mesh(10, 2, false));
        List<String> ids = new ArrayList<>(confirmed(a.publish(job(ORDER_KEY, "k"), 2)));
        sim.isolate(0);
        sim.run(ofSeconds(10));
        ids.add(a.client()
                .publish(job(ORDER_KEY, "k").putHeaders(DEDUP_ID, "a"))
                .getMessageId());
        ids.add(b.client()
                .publish(job(ORDER_KEY, "k").putHeaders(DEDUP_ID, "b"))
                .getMessageId());
        sim.heal();
        sim.awaitMesh().run(ofSeconds(5));
        assertThat(a.client().publish(job(DEDUP_ID, "b")).getDuplicate()).isTrue();
        assertThat(b.client().publish(job(DEDUP_ID, "a")).getDuplicate()).isTrue();
        assertThat(a.take("w", "j/#")).isEqualTo(ids);
        a.awaitBalance();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldCarryAFullBacklogOfOrderedJobsThroughARolloutAndAKill(boolean hasDisks) {
        start(JobDesk.mesh(11, 3, hasDisks).memory(Heap.MIN_LIMIT_BYTES));
        Map<String, List<String>> byKey = new TreeMap<>();
        for (int key = 0; key < 6; key++) {
            byKey.put(
                    "k" + key,
                    confirmed(a.publish(
                            GrpcClient.message("j/a", "x".repeat(64 * 1024)).putHeaders(ORDER_KEY, "k" + key), 100)));
        }
        sim.run(ofSeconds(2));
        assertThat(sim.node(0).metric("nexusd_jobs_bytes") + sim.node(0).spilledJobs() * 64.0 * 1024)
                .isGreaterThan(0.9 * sim.node(0).metric("nexusd_jobs_limit_bytes"));
        for (SimNode node : sim.nodes()) {
            node.stop().start();
            sim.awaitMesh();
        }
        sim.run(ofSeconds(3));
        Collections.max(sim.nodes(), Comparator.comparingDouble(node -> node.metric("nexusd_jobs_bytes")))
                .kill()
                .start();
        sim.awaitMesh().run(ofSeconds(10));
        assertThat(b.work(JobDesk.worker("w", "j/#"), null).stream()
                        .collect(Collectors.groupingBy(
                                job -> job.getHeadersOrThrow(ORDER_KEY),
                                Collectors.mapping(Message::getMessageId, Collectors.toList()))))
                .isEqualTo(byKey);
        sim.check();
    }

    @Test
    void shouldRefuseNewIdsAtTheirLimitAndKeepTheOldOnes() {
        start(JobDesk.mesh(12, 2, false).memory(Heap.MIN_LIMIT_BYTES).set("jobs.groups", "w/j/#"));
        PublishResponse last = null;
        for (int from = 0; last == null || last.getSuccess(); from += 2000) {
            List<PublishRequest> jobs = IntStream.range(from, from + 2000)
                    .mapToObj(id -> job(DEDUP_ID, id).clearPayload().setTtlMs(1).build())
                    .toList();
            last = a.client().stream("PublishStream", jobs, PublishResponse.parser())
                    .get(1999);
            sim.run(ofSeconds(1));
        }
        assertThat(last.toString()).contains("jobs.dedup-window-ms");
        double ids = sim.node(0).metric("nexusd_jobs_dedup_ids");
        sim.node(0).stop();
        sim.run(ofSeconds(1));
        assertThat(sim.node(1).metric("nexusd_jobs_dedup_ids")).isEqualTo(ids).isGreaterThan(10_000);
        assertThat(b.client().publish(job(DEDUP_ID, 0)).getDuplicate()).isTrue();
        sim.check();
    }

    @Test
    void shouldNotLeaveReplicatedJobsToAHolderWithoutAStandby() {
        Simulation mesh = JobDesk.mesh(10, 3, false);
        mesh.node(2).set("jobs.standby", false);
        start(mesh);
        List<String> ids = new ArrayList<>(confirmed(a.publish(job(ORDER_KEY, "k"), 2)));
        sim.isolate(2);
        sim.run(ofSeconds(10));
        ids.addAll(confirmed(b.publish(job(ORDER_KEY, "k"), 1)));
        sim.heal();
        sim.awaitMesh().run(ofSeconds(5));

        sim.node(2).kill();
        sim.run(ofSeconds(10));

        assertThat(a.take("w", "j/#")).hasSize(3).isEqualTo(ids);
    }
}
