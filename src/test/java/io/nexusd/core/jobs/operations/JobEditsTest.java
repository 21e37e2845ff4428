package io.nexusd.core.jobs.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.JobCommand;
import io.nexusd.proto.jobs.JobCommand.Verb;
import io.nexusd.proto.jobs.JobState;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class JobEditsTest extends JobFixture {
    private static final JobCommand RETRY =
            JobCommand.newBuilder().setVerb(Verb.RETRY).build();
    private static final String LETTERS = "$share/dead/dead/#";

    private final String originalId = message().messageId();

    private JobCopy letter(String id, String topic) {
        Envelope message = message(
                "own",
                "header",
                JobHeaders.DEAD_LETTER_ID,
                id,
                JobHeaders.DEAD_LETTER_TOPIC,
                topic,
                JobHeaders.DEAD_LETTER_GROUP,
                GROUP,
                JobHeaders.DEAD_LETTER_ERROR,
                "broken");
        String derived = originalId.substring(0, 14) + '8' + originalId.substring(15);
        return new JobCopy(LETTERS, Packed.of(message.withId(derived)), JobStatus.NEW);
    }

    @ParameterizedTest
    @CsvSource({
        "STATE_FAILED, 0, STATE_ANY, true",
        "STATE_DELAYED, 1, STATE_ANY, true",
        "STATE_DELAYED, 0, STATE_ANY, false",
        "STATE_DELAYED, 0, STATE_DELAYED, true",
        "STATE_WAITING, 1, STATE_WAITING, false"
    })
    void shouldRetryScheduledJobsOnlyIfTheirStateIsNamed(
            JobState state, int deliveries, JobState named, boolean isCovered) {
        JobCopy job = job(GROUP, JobStatus.due(deliveries, SECOND, "", nowNs));
        assertThat(JobEdits.awaitsRetry(
                        job, state, RETRY.toBuilder().setState(named).build()))
                .isEqualTo(isCovered);
    }

    @ParameterizedTest
    @CsvSource({"STATE_FAILED, 0", "STATE_DELAYED, 3"})
    void shouldMakeAJobDueAndResetOnlyTheAttemptsOfAFailedOne(JobState state, int deliveries) {
        JobCopy job = job(GROUP, JobStatus.due(3, HOUR, "error", nowNs));
        assertThat(JobEdits.successor(job, state, RETRY))
                .contains(new JobCopy(GROUP, job.message(), JobStatus.due(deliveries, 0, "error", 0)));
    }

    @ParameterizedTest
    @EnumSource(names = {"STATE_RUNNING", "STATE_WAITING"})
    void shouldNotRetryAJobThatRunsOrIsDue(JobState state) {
        assertThat(JobEdits.successor(job(), state, RETRY)).isEmpty();
    }

    @Test
    void shouldMoveAJobToTheFirstTargetThatMatchesItsTopic() {
        JobCopy job = job(GROUP, failed());
        JobCommand.Builder move = JobCommand.newBuilder().setVerb(Verb.MOVE).addTargets("$share/o/x/#");
        assertThat(JobEdits.successor(job, JobState.STATE_FAILED, move.build())).isEmpty();
        move.addTargets(OTHER).addTargets("$share/o/#");
        assertThat(JobEdits.successor(job, JobState.STATE_FAILED, move.build()))
                .contains(new JobCopy(OTHER, job.message(), job.status()));
    }

    @Test
    void shouldReturnADeadLetterToItsGroupAsTheOriginalMessage() {
        JobCopy letter = letter(originalId, "j/7");
        assertThat(JobEdits.awaitsRetry(letter, JobState.STATE_WAITING, RETRY)).isTrue();
        JobCopy original =
                JobEdits.successor(letter, JobState.STATE_WAITING, RETRY).orElseThrow();
        assertThat(original.group()).isEqualTo(GROUP);
        assertThat(original.message().unpack())
                .extracting(Envelope::messageId, Envelope::topic, Envelope::headers)
                .containsExactly(originalId, "j/7", Map.of("own", "header"));
        assertThat(JobEdits.successor(letter, JobState.STATE_FAILED, RETRY))
                .map(JobCopy::group)
                .contains(LETTERS);
    }

    @Test
    void shouldReturnADeadLetterOnlyToANamedGroup() {
        JobCopy letter = letter(originalId, "j/7");
        JobCommand.Builder retry = RETRY.toBuilder().addTargets(OTHER);
        assertThat(JobEdits.successor(letter, JobState.STATE_WAITING, retry.build()))
                .isEmpty();
        assertThat(JobEdits.successor(
                        letter, JobState.STATE_WAITING, retry.addTargets(GROUP).build()))
                .isPresent();
    }

    @Test
    void shouldLeaveADeadLetterWhoseHeadersDescribeNoJob() {
        assertThat(JobEdits.successor(letter("short", "j/7"), JobState.STATE_WAITING, RETRY))
                .isEmpty();
        assertThat(JobEdits.successor(letter(originalId, "x/7"), JobState.STATE_WAITING, RETRY))
                .isEmpty();
    }

    @Test
    void shouldKeepTheNewNumberOfAMarkedJobInItsTarget() {
        JobCopy job = job(JobHeaders.MOVES_TO, OTHER);
        JobCopy moved = JobEdits.unmarked(JobEdits.renumbered(job, new NodeId("mover"), 77), OTHER);
        assertThat(moved.id()).isEqualTo(new JobId(OTHER, "mover", 77));
        assertThat(moved.message().messageId()).isEqualTo(job.message().messageId());
        assertThat(moved.message().unpack().headers()).isEmpty();
    }
}
