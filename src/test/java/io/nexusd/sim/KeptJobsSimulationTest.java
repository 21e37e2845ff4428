package io.nexusd.sim;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.proto.admin.JobGroup;
import io.nexusd.proto.jobs.JobState;
import io.nexusd.proto.jobs.JobView;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.sim.load.Simulated;
import io.nexusd.testkit.LongRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an ordinary day does to confirmed jobs, with the default times and policies. */
@Simulated
@LongRun
class KeptJobsSimulationTest {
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

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepJobsWhileTheWorkersAreAway(boolean hasDisks) {
        start(JobDesk.mesh(1, 2, hasDisks));
        List<String> jobs = new ArrayList<>(a.put("j/a", 100));
        sim.run(ofMinutes(6));
        jobs.addAll(a.put("j/a", 100));

        assertThat(b.take("w", "j/#")).isEqualTo(jobs);
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldDoOrRefuseEachJobOfAFlood(boolean hasDisks) {
        start(JobDesk.mesh(2, 2, hasDisks).set("jobs.backlog-bytes", 100_000));

        List<PublishResponse> responses = a.publish(GrpcClient.message("j/a", "x".repeat(1000)), 300);

        List<String> confirmed = responses.stream()
                .filter(PublishResponse::getSuccess)
                .map(PublishResponse::getMessageId)
                .toList();
        assertThat(confirmed).hasSizeBetween(hasDisks ? 300 : 70, hasDisks ? 300 : 100);
        assertThat(b.take("w", "j/#")).isEqualTo(confirmed);
        a.awaitBalance();
    }

    @Test
    void shouldRefuseForAFullGroupAlthoughOthersWantTheMessage() {
        start(JobDesk.mesh(3, 2, false).set("jobs.backlog-bytes", 100_000));
        GrpcSubscription reader = b.client().subscribe(GrpcClient.awaiting("j/#", "other"));
        PublishRequest.Builder message = GrpcClient.message("j/a", "x".repeat(1000));
        String first = a.client().publish(message.clone().setRequireJob(true)).getMessageId();

        List<PublishResponse> refused = a.publish(message, 199).stream()
                .filter(response -> response.getCopies() == 0)
                .toList();

        assertThat(refused).isNotEmpty().noneMatch(PublishResponse::getSuccess);
        assertThatThrownBy(() -> a.client().publish(message.setRequireJob(true)))
                .hasMessageContainingAll("RESOURCE_EXHAUSTED", "'w'");
        assertThatThrownBy(() -> a.client().publish(message.setTopic("other")))
                .hasMessageContainingAll("FAILED_PRECONDITION", "jobs.groups");
        assertThat(b.take("w", "j/#")).startsWith(first).hasSize(200 - refused.size());
        assertThat(reader.messages()).hasSize(200 - refused.size()).allMatch(one -> one.getHeadersCount() == 0);
        a.awaitBalance();
    }

    @Test
    void shouldApplyAPolicyThatAnOperatorHasSetAndSaySoOnce() {
        start(JobDesk.mesh(4, 1, false)
                .set("jobs.backlog-bytes", 20_000)
                .set("jobs.undeclared-when-full", "drop-oldest")
                .set("jobs.group-linger-ms", 300_000));

        List<String> jobs = a.put("j/a", 200);

        assertThat(b.take("w", "j/#")).endsWith(jobs.get(199)).doesNotContain(jobs.get(0));
        assertThat(sim.node(0).log())
                .filteredOn(line -> line.contains("can drop confirmed jobs"))
                .singleElement()
                .asString()
                .contains("jobs.group-linger-ms", "jobs.undeclared-when-full");
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldGiveNoJobToAMemberWithoutAcknowledgements(boolean hasDisks) {
        start(JobDesk.mesh(5, 2, hasDisks).declare("w", "j/#"));
        List<String> jobs = new ArrayList<>(a.put("j/a", 50));

        GrpcSubscription look = b.client().subscribe(GrpcClient.awaiting("j/#").setGroup("w"));
        jobs.add(a.client()
                .publish(GrpcClient.message("j/a", "x").setRequireJob(true))
                .getMessageId());
        sim.run(ofSeconds(5));
        sim.node(0).stop();

        assertThat(look.messages()).isEmpty();
        assertThat(sim.node(1).log()).anyMatch(line -> line.startsWith("WARN") && line.contains(look.id()));
        assertThat(b.group("w").getWarningsList()).singleElement().asString().contains("without acknowledgements");
        assertThat(b.take("w", "j/#")).isEqualTo(jobs);
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepTheStatusOfJobsThroughADrainAKillAndARestart(boolean hasDisks) {
        start(JobDesk.mesh(6, 3, hasDisks));
        GrpcSubscription letters = b.client().subscribe(GrpcClient.awaiting("dead"));
        List<String> failed = a.put("j/a", 20);
        b.fail("w", "j/#");
        List<String> delayed = a.put("j/a", 10);
        b.work(
                JobDesk.worker("w", "j/#"),
                AckRequest.newBuilder()
                        .setRedeliveryDelayMs(ofMinutes(5).toMillis())
                        .setError("later"));
        assertThat(letters.messages()).hasSize(20);
        a.awaitBalance();

        sim.node(0).stop();
        int owner = b.list("w", JobState.STATE_ANY).get(0).getNode().startsWith("n1") ? 1 : 2;
        sim.node(owner).kill();
        sim.run(ofSeconds(15));
        if (hasDisks) {
            sim.node(3 - owner).vanish();
            sim.up().run(ofSeconds(5));
        }

        JobDesk last = new JobDesk(sim, 3 - owner);
        assertThat(last.take("w", "j/#")).isEmpty();
        assertThat(last.group("w"))
                .extracting(JobGroup::getBacklog, JobGroup::getWaiting, JobGroup::getDelayed, JobGroup::getFailed)
                .containsExactly(10L, 0L, 10L, 20L);
        assertThat(last.list("w", JobState.STATE_FAILED))
                .hasSize(20)
                .allMatch(job -> job.getAttempts() == 2 && job.getError().equals("card declined"));
        assertThat(last.list("w", JobState.STATE_DELAYED))
                .hasSize(10)
                .allMatch(job -> job.getAttempts() == 1 && job.getError().equals("later"));
        sim.run(ofMinutes(5));
        assertThat(last.take("w", "j/#")).containsExactlyInAnyOrderElementsOf(delayed);
        assertThat(last.act("RetryJobs", JobDesk.all("w")).getJobs()).isEqualTo(20);
        assertThat(last.take("w", "j/#")).containsExactlyInAnyOrderElementsOf(failed);
        last.awaitBalance();
    }

    @Test
    void shouldKeepADelayThatWasReportedToADeadOwner() {
        start(JobDesk.mesh(7, 3, false));
        a.put("j/a", 1);
        GrpcSubscription worker =
                b.client().subscribe(JobDesk.worker("w", "j/#")).awaitMessages(1);

        sim.node(0).vanish();
        b.client()
                .acknowledge(AckRequest.newBuilder()
                        .setSubscriptionId(worker.id())
                        .addRejected(worker.messages().get(0).getDeliveryId())
                        .setRedeliveryDelayMs(ofHours(1).toMillis()));
        sim.run(ofSeconds(30));

        assertThat(worker.messages()).hasSize(1);
        assertThat(b.group("w").getDelayed()).isOne();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepEveryFailedJob(boolean hasDisks) {
        start(JobDesk.mesh(8, 2, hasDisks).set("jobs.backlog-bytes", 40_000).declare("w", "j/#"));
        List<String> jobs = new ArrayList<>();

        for (int i = 0; i < 6; i++) {
            a.publish(GrpcClient.message("j/a", "x"), 50).stream()
                    .filter(PublishResponse::getSuccess)
                    .forEach(response -> jobs.add(response.getMessageId()));
            b.fail("w", "j/#");
        }

        assertThat(jobs.size() == 300).as("all fit").isEqualTo(hasDisks);
        assertThat(sim.node(0).metric("nexusd_jobs_lost_total")).isZero();
        assertThat(a.list("w", JobState.STATE_FAILED)).map(JobView::getId).containsExactlyInAnyOrderElementsOf(jobs);
        b.act("RetryJobs", JobDesk.all("w"));
        assertThat(b.take("w", "j/#")).containsExactlyInAnyOrderElementsOf(jobs);
        a.awaitBalance();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldNameTheJobAndItsErrorInADeadLetter(boolean hasDisks) {
        start(JobDesk.mesh(9, 2, hasDisks).declare("repair", "dead"));
        String id = a.put("j/a", 1).get(0);

        b.fail("w", "j/#");

        assertThat(a.work(JobDesk.worker("repair", "dead"), null).get(0).getHeadersMap())
                .containsEntry("nexusd-dead-letter-id", id)
                .containsEntry("nexusd-dead-letter-error", "card declined")
                .containsEntry("nexusd-dead-letter-group", "w/j/#");
        assertThat(a.group("w").getFailed()).isZero();
    }

    @ParameterizedTest(name = "disks: {0}")
    @ValueSource(booleans = {false, true})
    void shouldWarnOfOverlappingFiltersUnlessTheSameWorkersHaveBoth(boolean hasDisks) {
        start(JobDesk.mesh(10, 2, hasDisks));

        a.take("w", "j/a");
        a.work(JobDesk.worker("both", "k/#").addTopics("k/a"), null);

        assertThat(b.group("w").getWarningsList())
                .singleElement()
                .asString()
                .contains("'j/#' and 'j/a'", "GROUPS DELETE w");
        assertThat(sim.node(0).log())
                .filteredOn(line -> line.contains("overlap"))
                .singleElement()
                .asString()
                .startsWith("WARN")
                .contains("'w'");
    }

    @Test
    void shouldKeepAJobAsFailedWhenTheGroupForItsDeadLetterIsFull() {
        start(JobDesk.mesh(11, 1, false).set("jobs.backlog-bytes", 20_000).declare("repair", "dead"));
        List<String> jobs = a.put("j/a", 3);
        a.publish(GrpcClient.message("dead", "x"), 100);

        a.fail("w", "j/#");

        assertThat(a.list("w", JobState.STATE_FAILED)).map(JobView::getId).containsExactlyInAnyOrderElementsOf(jobs);
        a.awaitBalance();
    }
}
