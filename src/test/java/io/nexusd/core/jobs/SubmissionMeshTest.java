package io.nexusd.core.jobs;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.JOB_BYTES;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static io.nexusd.model.JobHeaders.DEDUP_ID;
import static io.nexusd.model.JobHeaders.ORDER_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.intake.Intake;
import io.nexusd.core.jobs.intake.Submitter;
import io.nexusd.model.Copies;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.Packed;
import io.nexusd.model.Sender;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.Submissions;
import io.nexusd.proto.notes.Wire.Census;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A sidecar that submits jobs to two servers with disks. */
class SubmissionMeshTest {
    private MeshNode sidecar;
    private MeshNode owner;
    private MeshNode standby;
    private final JobMesh mesh = new JobMesh();

    @BeforeEach
    void declare() {
        mesh.rules.declare(GROUP, "");
        List<MeshNode> servers = List.of(mesh.withDisk("a"), mesh.withDisk("b"));
        sidecar = mesh.sidecar("s");
        int first = sidecar.peers.placement().owners("w").indexOf(servers.get(0).id);
        owner = servers.get(first);
        standby = servers.get(1 - first);
    }

    @AfterEach
    void check() {
        mesh.check();
    }

    private static String reason(Acceptance answer) {
        return answer.refusal().orElseThrow().reason();
    }

    private List<Submissions> submissions() {
        return owner.received.stream()
                .map(note -> note.getKeys().getNote().getSubmissions())
                .filter(all -> all.getJobsCount() > 0)
                .toList();
    }

    private void submitPastSilentOwner(String... headers) {
        owner.isFrozen = true;
        List<Acceptance> answer = sidecar.submit("j/1", headers);
        List.of(sidecar, standby).forEach(other -> other.lose(owner));
        assertThat(sidecar.await(answer).copies().isJob()).isTrue();
        assertThat(standby.work()).hasSize(1);
    }

    /** The owner reads no notes, and notices no freeze. */
    private void passWithOwnerCutOff(int seconds) {
        for (int second = 0; second < seconds; second++) {
            mesh.pass(SECOND);
            owner.node.onActive();
        }
    }

    private void chooseHolder() {
        sidecar.publish(1, DEDUP_ID, "first");
        owner.work();
        owner.received.clear();
    }
    /** The servers take a job, and their answer waits in the queue of the frozen sidecar. */
    private List<Acceptance> submitUnanswered(String... headers) {
        owner.isFrozen = true;
        List<Acceptance> answer = sidecar.submit("j/1", headers);
        sidecar.isFrozen = true;
        owner.thaw();
        return answer;
    }

    @Test
    void shouldKeepNothingOnTheSidecar() {
        assertThat(sidecar.publish("j/1"))
                .extracting(Acceptance::copies, Acceptance::unattended)
                .containsExactly(new Copies(2, 2), 1);
        assertThat(sidecar.node.bytes()).isZero();
        assertThat(sidecar.node.copies()).isEqualTo(2);
        assertThat(owner.node.ids()).isZero();
        assertThat(submissions().get(0).getJobs(0)).matches(job -> !job.getShared() && !job.getRepeated());
        assertThat(sidecar.node.isHandedOver()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "plain, false",
        "plain, true",
        "nexusd-dedup-id, false",
        "nexusd-dedup-id, true",
        "nexusd-order-key, false",
        "nexusd-order-key, true"
    })
    void shouldNotRepeatADoneJobAfterALostAnswer(String header, boolean isKilled) {
        chooseHolder();
        List<Acceptance> answer = submitUnanswered(header, "1");
        assertThat(owner.work()).hasSize(1);
        mesh.pass(15 * SECOND);
        if (isKilled) {
            mesh.kill(owner);
            sidecar.thaw();
        } else {
            mesh.reset(sidecar, owner);
        }
        assertThat(sidecar.await(answer)).matches(one -> one.copies().isJob() && !one.isDuplicate());
        assertThat(mesh.open()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", DEDUP_ID})
    void shouldNotAdmitADuplicateBehindALaterJobOfItsKeyAfterALostAnswer(String header) {
        chooseHolder();
        submitUnanswered(DEDUP_ID, "1", ORDER_KEY, "k");
        List<Acceptance> duplicate = sidecar.submit("j/1", DEDUP_ID, "1", ORDER_KEY, "k");
        List<Acceptance> later = sidecar.submit("j/2", header, "2", ORDER_KEY, "k");
        owner.isFrozen = true;
        sidecar.thaw();
        sidecar.isFrozen = true;
        owner.thaw();
        owner.run(JobCommand.newBuilder()
                .setVerb(JobCommand.Verb.DELETE)
                .addGroups(GROUP)
                .setDedupId("1"));

        mesh.reset(sidecar, owner);

        assertThat(sidecar.await(duplicate).isDuplicate()).isTrue();
        assertThat(owner.work()).containsExactly(sidecar.await(later).messageId());
    }

    @Test
    void shouldAdmitNoSecondJobAtAStandbyThatHasNotTakenOverYet() {
        List<Acceptance> answer = submitUnanswered();
        sidecar.lose(owner);
        sidecar.thaw();
        mesh.pass(SECOND);
        assertThat(mesh.open()).isOne();
        mesh.isolate(owner);
        assertThat(sidecar.await(answer).refusal()).isEmpty();
        mesh.connect(owner);
        assertThat(mesh.open()).isOne();
    }

    @Test
    void shouldSubmitElsewhereWhatADeadServerNeverGot() {
        sidecar.publish(1);
        owner.isFrozen = true;
        List<Acceptance> answer = sidecar.submit("j/1");
        mesh.kill(owner);
        assertThat(sidecar.await(answer).copies()).isEqualTo(new Copies(1, 1));
        assertThat(mesh.open()).isEqualTo(2);
    }

    @Test
    void shouldLeaveADrainingServerUnlessItHasBegun() {
        List<Acceptance> begun = submitUnanswered();
        owner.work();
        owner.peers.onDraining(owner.id);
        mesh.reset(sidecar, owner);
        assertThat(begun).hasSize(1);
        List<Acceptance> next = sidecar.submit("j/1");
        mesh.pass(40);
        assertThat(submissions()).hasSize(5);
        mesh.beginDrain(owner);
        sidecar.await(next);
        assertThat(standby.node.open()).isOne();
    }

    @Test
    void shouldGiveUpAfterTwentySeconds() {
        owner.isFrozen = true;
        sidecar.receipt = 7;
        List<Acceptance> answer = sidecar.submit("j/1");
        mesh.pass(19_980);
        assertThat(answer).isEmpty();
        assertThat(sidecar.node.bytes()).isPositive();
        mesh.pass(20);
        assertThat(reason(answer.get(0))).contains("could not be confirmed");
        assertThat(sidecar.effects.events).containsExactly("undelivered 7 at s3");
    }

    @Test
    void shouldRefuseAtOnceWithoutAServer() {
        assertThat(sidecar.node.submitter().hasNoServer()).isFalse();
        mesh.kill(owner, standby);
        assertThat(reason(sidecar.submit("j/1").get(0))).isEqualTo(Submitter.NO_SERVER);
        assertThat(sidecar.census(Census.newBuilder()).silent()).containsExactly("all servers");
    }

    @Test
    void shouldReportTheDelivery() {
        sidecar.receipt = 7;
        sidecar.publish(1);
        assertThat(sidecar.effects.events).isEmpty();
        standby.work();
        assertThat(sidecar.effects.events).containsExactly("delivered 7 at " + standby.id.value());
    }

    @Test
    void shouldTryTheNextServerBeforeItRefuses() {
        owner.disk.full.add(GROUP);
        sidecar.publish(1);
        assertThat(standby.node.open()).isOne();
        standby.disk.full.add(GROUP);
        assertThat(reason(sidecar.publish("j/1"))).contains("full share");
    }

    @Test
    void shouldRefuseAJobForBothGroupsIfAnUndeclaredOneIsFull() {
        owner.worker(OTHER, 0);
        mesh.nodes.forEach(each -> each.disk.full.add(OTHER));
        assertThat(reason(sidecar.publish("j/1"))).contains("full share");
        assertThat(submissions())
                .filteredOn(all -> all.getJobsCount() > 0)
                .isNotEmpty()
                .allMatch(all -> all.getAsks() && all.getJobs(0).getShared());
        assertThat(mesh.nodes).allSatisfy(each -> assertThat(each.node.open()).isZero());
    }

    @Test
    void shouldApplyTheLimitOfAPrincipal() {
        sidecar.sender = new Sender("shop", Sender.Allowance.UNLIMITED, new Sender.Allowance(2 * JOB_BYTES, ""));
        sidecar.publish(2);
        assertThat(reason(sidecar.publish("j/1"))).isEqualTo("the limit of shop");
    }

    @Test
    void shouldApplyTheCopiesThatTheSidecarRequires() {
        mesh.kill(standby);
        mesh.rules.minCopies = 2;
        sidecar.node.setRules(mesh.rules.get());
        assertThat(reason(sidecar.publish("j/1"))).isEqualTo(Intake.NO_STANDBY);
    }

    @Test
    void shouldBatchJobsInOrderUpToTheSizeOfANote() {
        owner.isFrozen = true;
        sidecar.jobBytes = 200 * 1024;
        List<List<Acceptance>> answers =
                Stream.generate(() -> sidecar.submit("j/1")).limit(4).toList();
        owner.thaw();
        assertThat(submissions()).map(Submissions::getJobsCount).containsExactly(1, 2, 1);
        assertThat(owner.work())
                .isEqualTo(answers.stream()
                        .map(answer -> answer.get(0).messageId())
                        .toList());
    }

    @Test
    void shouldForgetTheIdOfAJobWhoseCommitFails() {
        chooseHolder();
        mesh.kill(standby);
        owner.disk.hangs = true;
        List<Acceptance> answer = sidecar.submit("j/1", DEDUP_ID, "1");
        owner.disk.setFailing(true);
        owner.disk.hangs = false;
        assertThat(reason(sidecar.await(answer))).isEqualTo("broken disk");
        owner.disk.setFailing(false);

        assertThat(sidecar.publish("j/1", DEDUP_ID, "1").isDuplicate()).isFalse();
        assertThat(sidecar.publish("j/1", DEDUP_ID, "1").isDuplicate()).isTrue();
    }

    @Test
    void shouldNotConfirmTheRepetitionOfAWithdrawnJob() {
        chooseHolder();
        mesh.kill(standby);
        owner.disk.hangs = true;
        List<Acceptance> answer = submitUnanswered(ORDER_KEY, "k");
        owner.disk.setFailing(true);
        owner.disk.hangs = false;
        mesh.settle();
        owner.disk.setFailing(false);
        mesh.reset(sidecar, owner);
        assertThat(reason(answer.get(0))).contains("could not be confirmed");
    }

    @Test
    void shouldRefuseTheQueuedJobsOfARefusedKey() {
        chooseHolder();
        long before = sidecar.node.groupBytes();
        owner.disk.full.add(GROUP);
        submitUnanswered(ORDER_KEY, "k");
        owner.disk.full.clear();
        List<Acceptance> same = sidecar.submit("j/2", ORDER_KEY, "k");
        List<Acceptance> other = sidecar.submit("j/2", ORDER_KEY, "other");
        sidecar.thaw();
        assertThat(reason(same.get(0))).contains("an earlier job");
        assertThat(owner.work()).containsExactly(other.get(0).messageId());
        assertThat(sidecar.node.groupBytes()).isGreaterThan(before);
        mesh.pass(2 * SECOND);
        assertThat(sidecar.node.groupBytes()).isEqualTo(before);
    }

    @Test
    void shouldLetAKeyWaitBeyondTheTimeoutWhileItMoves() {
        mesh.kill(owner, standby);
        owner = mesh.server("c");
        mesh.pass(SECOND);
        chooseHolder();
        owner.worker(GROUP, 1);
        sidecar.publish(9, ORDER_KEY, "k");
        long memoryBytes = owner.effects.memoryBytes;
        owner.effects.memoryBytes = 0;
        List<List<Acceptance>> answers = Stream.generate(() -> sidecar.submit("j/1", ORDER_KEY, "k"))
                .limit(40)
                .toList();
        for (int i = 0; i < 6; i++) {
            owner.end(Result.DONE, 0);
            mesh.nowNs += 2_000_000_000L;
            mesh.pass(20);
            mesh.nowNs += 2_000_000_000L;
            mesh.pass(20);
        }
        assertThat(answers).allMatch(List::isEmpty);
        assertThat(submissions()).map(Submissions::getJobsCount).endsWith(32);
        owner.effects.memoryBytes = memoryBytes;
        mesh.pass(20);
        assertThat(sidecar.await(answers.get(0)).refusal()).isEmpty();
    }

    @Test
    void shouldKeepOnlyKeylessLateJobsThatNoServerTakes() {
        sidecar.isFrozen = true;
        owner.worker(OTHER, 0);
        mesh.pass(20);
        List.of(owner, standby).forEach(each -> each.disk.full.add(OTHER));
        sidecar.effects.log.addAll(
                List.of(Packed.of(sidecar.message("j/1")), Packed.of(sidecar.message("j/1", DEDUP_ID, "1"))));
        sidecar.thaw();
        mesh.pass(SECOND);
        assertThat(mesh.open()).isOne();
        assertThat(sidecar.effects.removed).isEqualTo(Map.of(Removal.UNADMITTED, 1L));
    }

    @Test
    void shouldAdmitNoKeyedJobOnASidecarThatInheritedTheKeys() {
        JobMesh diskless = new JobMesh();
        diskless.rules.declare(GROUP, "");
        MeshNode server = diskless.server("a");
        MeshNode heir = diskless.sidecar("s");
        heir.publish(1, DEDUP_ID, "first");
        diskless.drain(server);
        assertThat(heir.node.open()).isOne();
        heir.isFrozen = true;
        MeshNode next = diskless.server("b");
        TestPeers.setLinked(heir.peers, next.id, false);
        List<Acceptance> answer = heir.submit("j/1", DEDUP_ID, "second");
        heir.thaw();
        diskless.pass(100);
        assertThat(answer).isEmpty();
        TestPeers.setLinked(heir.peers, next.id, true);
        assertThat(heir.await(answer).refusal()).isEmpty();
        diskless.kill(heir);
        assertThat(next.work()).hasSize(2);
    }

    @Test
    void shouldNotAwaitTheReplacedDirectoryOfTheOnlyServer() {
        JobMesh small = new JobMesh();
        small.rules.declare(GROUP, "");
        MeshNode lost = small.withDisk("a");
        MeshNode publisher = small.sidecar("s");
        publisher.publish(1, DEDUP_ID, "first");
        small.kill(lost);
        MeshNode replacement = small.withDisk("a");
        small.pass(SECOND);
        small.kill(replacement);
        small.restart(replacement);
        assertThat(publisher.await(publisher.submit("j/1", DEDUP_ID, "second")).refusal())
                .isEmpty();
    }

    @Test
    void shouldNotAwaitTheReplacedDiskOfTheOnlyServerForOrderedJobsOnASidecar() {
        JobMesh alone = new JobMesh();
        alone.rules.declare(GROUP, "");
        MeshNode server = alone.withDisk("a");
        MeshNode sidecar = alone.sidecar("s");
        List<String> jobs = sidecar.publish(3, JobHeaders.ORDER_KEY, "k");
        server.disk.setFailing(true);
        alone.beginDrain(server);
        server.node.proceed(DrainPhase.LAST_ATTEMPT);
        alone.pass(SECOND);
        alone.kill(server);
        assertThat(sidecar.node.open()).isEqualTo(3);
        alone.pass(SECOND);

        alone.withDisk("a");
        alone.pass(10 * SECOND);

        assertThat(sidecar.work()).isEqualTo(jobs);
    }

    @ParameterizedTest(name = "the sidecar ends: {0}")
    @ValueSource(booleans = {false, true})
    void shouldKeepTheRowsOfJobsThatADrainHasPassedDownFromAFailingDisk(boolean ends) {
        JobMesh alone = new JobMesh();
        alone.rules.declare(GROUP, "");
        MeshNode server = alone.withDisk("a");
        MeshNode sidecar = alone.sidecar("s");
        List<String> jobs = sidecar.publish(3);
        server.disk.setFailing(true);
        alone.beginDrain(server);
        assertThat(sidecar.node.open()).isEqualTo(3);
        server.disk.setFailing(false);
        alone.drain(server);

        if (ends) {
            alone.kill(sidecar);
        }
        MeshNode back = alone.restart(server);
        alone.pass(10 * SECOND);

        assertThat(back.work()).containsExactlyInAnyOrderElementsOf(jobs);
        assertThat(alone.open()).isZero();
    }

    @Test
    void shouldKeepAnInheritedJobThatItCannotConfirmAndSaySo() {
        mesh.rules.minCopies = 2;
        sidecar.node.setRules(mesh.rules.get());
        owner.disk.hangs = true;
        List<Acceptance> answer = sidecar.submit("j/1");
        assertThat(standby.replicas()).isOne();

        mesh.kill(owner);

        assertThat(reason(sidecar.await(answer))).contains("publish it again, with a deduplication id");
        assertThat(mesh.open()).isOne();
    }

    @Test
    void shouldNotSubmitElsewhereWhatARefusingServerHasAlreadyStarted() {
        owner.disk.hangs = true;
        List<Acceptance> answer = sidecar.submit("j/1");
        sidecar.isFrozen = true;
        mesh.kill(owner);
        MeshNode other = mesh.withDisk("other");
        standby.worker(GROUP, 1);
        mesh.pass(12 * SECOND);
        assertThat(standby.running()).hasSize(1);
        List.of(standby, other).forEach(each -> each.disk.setFailing(true));

        sidecar.thaw();

        assertThat(reason(sidecar.await(answer))).contains("publish it again, with a deduplication id");
        assertThat(other.node.open()).isZero();
    }

    @Test
    void shouldNotDoubtARepetitionBecauseAnotherSubmissionFails() {
        chooseHolder();
        mesh.kill(standby);
        List<Acceptance> answer = submitUnanswered();
        assertThat(owner.work()).hasSize(1);
        owner.disk.hangs = true;
        List<Acceptance> other = owner.submit("j/2");
        owner.disk.whenCommitted(failure -> owner.disk.setFailing(false));
        mesh.reset(sidecar, owner);

        owner.disk.setFailing(true);
        owner.disk.hangs = false;
        mesh.settle();

        assertThat(owner.await(other).refusal()).isPresent();
        assertThat(sidecar.await(answer).copies().isJob()).isTrue();
        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldNotTakeASubmissionThatHasWaitedThroughAFreeze() {
        submitPastSilentOwner();
        mesh.pass(10 * SECOND);

        owner.thaw();

        assertThat(mesh.open()).isZero();
    }

    @Test
    void shouldNotTakeASubmissionThatHasWaitedThroughAPartition() {
        submitPastSilentOwner();

        passWithOwnerCutOff(10);
        owner.thaw();

        assertThat(mesh.open()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {DEDUP_ID, ORDER_KEY})
    void shouldNotTakeAKeyedSubmissionThatHasWaitedThroughAPartition(String header) {
        chooseHolder();
        submitPastSilentOwner(header, "k");

        passWithOwnerCutOff(10);
        owner.thaw();

        assertThat(mesh.open()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {DEDUP_ID, ORDER_KEY})
    void shouldTakeAnOldKeyedSubmissionWhenItsSenderRepeatsIt(String header) {
        chooseHolder();
        owner.isFrozen = true;
        List<Acceptance> answer = sidecar.submit("j/1", header, "k");
        passWithOwnerCutOff(4);

        owner.thaw();
        mesh.pass(SECOND);

        assertThat(sidecar.await(answer).copies().isJob()).isTrue();
        assertThat(submissions()).hasSize(2);
        assertThat(owner.work()).hasSize(1);
    }

    @Test
    void shouldTakeAnOldSubmissionWhenItsSenderRepeatsIt() {
        owner.isFrozen = true;
        List<Acceptance> answer = sidecar.submit("j/1");
        passWithOwnerCutOff(4);

        owner.thaw();

        assertThat(sidecar.await(answer).copies().isJob()).isTrue();
        assertThat(submissions()).hasSize(2);
        assertThat(owner.work()).hasSize(1);
        mesh.pass(SECOND);
        long charged = owner.node.groupBytes();
        IntStream.range(0, 6).forEach(second -> mesh.pass(SECOND));
        assertThat(owner.node.groupBytes())
                .as("memory after the sender is forgotten")
                .isEqualTo(charged - 112);
    }

    @Test
    void shouldConfirmOneDiskForAJobThatOnlyTheStandbyHasStored() {
        owner.disk.hangs = true;
        List<Acceptance> answer = sidecar.submit("j/1");
        owner.disk.setFailing(true);
        owner.disk.hangs = false;
        assertThat(sidecar.await(answer).copies()).isEqualTo(new Copies(2, 1));
        mesh.kill(owner);
        assertThat(standby.work()).containsExactly(answer.get(0).messageId());
    }
}
