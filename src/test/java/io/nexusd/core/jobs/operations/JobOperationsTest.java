package io.nexusd.core.jobs.operations;

import static io.nexusd.core.jobs.JobFixture.GROUP;
import static io.nexusd.core.jobs.JobFixture.MINUTE;
import static io.nexusd.core.jobs.JobFixture.OTHER;
import static io.nexusd.core.jobs.JobFixture.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.DispatchFixture;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobStatus;
import io.nexusd.proto.jobs.ErrorCount;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobControl;
import io.nexusd.proto.jobs.JobProgress;
import io.nexusd.proto.jobs.ListedJob;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobOperationsTest extends DispatchFixture {
    private final JobOperations operations =
            new JobOperations(parts, pauses, new JobChanges(parts, room, rules), () -> List.of("away"), group -> false);
    private final List<JobProgress> replies = new ArrayList<>();

    private static JobCommand.Builder command(Verb verb) {
        return JobCommand.newBuilder().setOperation("op").setVerb(verb).addGroups(GROUP);
    }

    private boolean advance() {
        operations.advance();
        settle();
        return operations.advance();
    }

    private void submit(JobCommand.Builder command) {
        operations.submit(command.build(), replies::add);
        advance();
    }

    private void receive(JobCommand.Builder command) {
        operations.onNote(peer, JobControl.newBuilder().setCommand(command).build());
    }

    private void answer(JobProgress.Builder progress) {
        operations.onNote(
                peer,
                lastTo(peer).getJobControl().toBuilder()
                        .setProgress(progress.setOperation("op"))
                        .build());
        advance();
    }

    @Test
    void shouldSumTheFinalResultsOfAllNodes() {
        admit(2, GROUP);
        submit(command(Verb.DELETE));
        answer(JobProgress.newBuilder().setChanged(1));
        assertThat(replies).isEmpty();
        assertThat(advance()).isTrue();
        answer(JobProgress.newBuilder()
                .setChanged(3)
                .setSkipped(4)
                .addSilentNodes("away")
                .setEnded(true));
        assertThat(replies)
                .containsExactly(JobProgress.newBuilder()
                        .setOperation("op")
                        .setEnded(true)
                        .setChanged(5)
                        .setSkipped(4)
                        .addSilentNodes("away")
                        .build());
        assertThat(advance()).isFalse();
    }

    @Test
    void shouldListTheOldestJobsOfAllNodes() {
        admit(2, GROUP);
        submit(command(Verb.LIST).setLimit(2));
        answer(JobProgress.newBuilder()
                .setEnded(true)
                .addListed(ListedJob.newBuilder().setNumber(1)));
        assertThat(replies.get(0).getListedList()).map(ListedJob::hasView).containsExactly(false, true);
    }

    @Test
    void shouldNameASilentNode() {
        submit(command(Verb.LIST));
        pass(4 * SECOND);
        advance();
        assertThat(replies.get(0).getSilentNodesList()).containsExactlyInAnyOrder("peer", "away");
    }

    @Test
    void shouldSayThatASidecarReachesNoServer() {
        becomeSidecar();
        TestPeers.remove(peers, peer);
        submit(command(Verb.LIST));
        assertThat(replies.get(0).getSilentNodesList()).contains("all servers");
    }

    @Test
    void shouldReportProgressAndKeepTheResultForAMinute() {
        submit(command(Verb.DELETE).setReports(true));
        answer(JobProgress.newBuilder());
        submit(command(Verb.CONTINUE));
        answer(JobProgress.newBuilder());
        answer(JobProgress.newBuilder().setEnded(true));
        assertThat(replies).map(JobProgress::getEnded).containsExactly(false, false);
        assertBeyond(MINUTE, () -> !advance());
        submit(command(Verb.CONTINUE));
        assertThat(replies.get(2).getRefusal()).contains("does not know");
    }

    @Test
    void shouldAnswerDuringALongTaskAndForgetItAfterAMinute() {
        disk.hangs = true;
        receive(command(Verb.PAUSE));
        assertAfter(500, () -> advance() && !sentTo(peer).isEmpty());
        disk.hangs = false;
        advance();
        assertBeyond(MINUTE - 500, () -> !advance());
    }

    @Test
    void shouldIgnoreInvalidCommands() {
        List.of(
                        command(Verb.CONTINUE),
                        command(Verb.LIST).setVerbValue(99),
                        command(Verb.LIST).setLimit(-1),
                        command(Verb.LIST).setTopic("#/x"),
                        command(Verb.MOVE).addTargets("x"))
                .forEach(this::receive);
        advance();
        assertThat(sentTo(peer)).isEmpty();
        receive(command(Verb.MOVE).setTopic("#").addTargets(OTHER));
        advance();
        assertThat(sentTo(peer)).hasSize(1);
    }

    @Test
    void shouldBoundCommandsAndTasks() {
        IntStream.range(0, 40).forEach(i -> receive(command(Verb.LIST).setOperation("r" + i)));
        advance();
        assertThat(sentTo(peer)).hasSize(32);
        IntStream.range(0, 17).forEach(i -> submit(command(Verb.LIST).setOperation("s" + i)));
        assertThat(replies).singleElement().matches(reply -> reply.getRefusal().contains("the maximum"));
    }

    @Test
    void shouldChangeNoJobWhileItsNodeThaws() {
        admit(2, GROUP);
        pass(3 * SECOND);
        parts.freezes().onActive();
        submit(command(Verb.DELETE));
        assertThat(store.all()).hasSize(2);

        pass(SECOND);
        parts.freezes().onActive();
        advance();

        assertThat(store.all()).isEmpty();
    }

    @Test
    void shouldNotDropAMovedJobForAMarkedTwinInItsTarget() {
        JobCopy twin = job(OTHER, JobStatus.NEW, JobHeaders.MOVES_TO, GROUP);
        Job marked = admit(twin);
        group(GROUP);
        admit(JobEdits.unmarked(twin, GROUP));

        submit(command(Verb.MOVE).addTargets(OTHER));
        answersToLookups()
                .forEach(answer -> operations.onNote(
                        peer, JobControl.newBuilder().setFound(answer).build()));
        advance();
        advance();
        store.drop(marked, Removal.MOVED);

        assertThat(store.all()).map(job -> job.id.group()).containsExactly(OTHER);
    }

    @Test
    void shouldSendANarrowedCommandUnderAVerbOfItsOwn() {
        submit(command(Verb.DELETE).setError("timeout"));
        assertThat(lastTo(peer).getJobControl().getCommand().getVerb()).isEqualTo(Verb.NARROWED);
    }

    @Test
    void shouldSumTheErrorsOfAllNodes() {
        admit(2, GROUP, JobStatus.failed(1, 0, "timeout", nowNs));
        submit(command(Verb.ERRORS));
        ErrorCount.Builder timeouts = ErrorCount.newBuilder().setError("timeout");
        answer(JobProgress.newBuilder()
                .addErrors(timeouts.setJobs(3))
                .setOtherErrors(4)
                .setEnded(true));
        assertThat(replies.get(0).getErrorsList())
                .containsExactly(timeouts.setJobs(5).build());
        assertThat(replies.get(0).getOtherErrors()).isEqualTo(4);
    }
}
