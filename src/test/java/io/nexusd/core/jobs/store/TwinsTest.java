package io.nexusd.core.jobs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.replication.Twins.Fact;
import io.nexusd.model.JobCopy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TwinsTest extends JobFixture {
    private Job admit(JobCopy copy, JobStore.Entry entry, Fact fact) {
        replication.twins().add(fact, List.of(copy.id()));
        return store.admit(copy, entry, false);
    }

    @ParameterizedTest(name = "{0}, ordered: {1}, {2}")
    @CsvSource({
        "AT_ONCE, false, UNANSWERED, false",
        "AT_ONCE, false, READMITTED, true",
        "AT_ONCE, false, DONE, true",
        "AT_ONCE, true, READMITTED, false",
        "AT_ONCE, true, DONE, true",
        "REPEATED, false, READMITTED, false",
        "REPEATED, false, DONE, true"
    })
    void shouldEndOnlyAnAdmissionThatAnotherOneMakesNeedless(
            JobStore.Entry entry, boolean isOrdered, Fact fact, boolean yields) {
        Job job = admit(isOrdered ? ordered("key") : job(), entry, fact);
        Job other = admit(job());

        assertThat(store.yieldToTwin(job)).isEqualTo(yields);
        assertThat(job.isOpen()).isNotEqualTo(yields);
        assertThat(store.yieldToTwin(other)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"UNANSWERED, true", "READMITTED, true", "UNANSWERED, false"})
    void shouldRecordThatAJobInDoubtIsDoneOrHasADeadLetter(Fact fact, boolean isDone) {
        Job job = admit(job(), JobStore.Entry.AT_ONCE, fact);
        Job other = admit(job());

        store.complete(job, isDone);
        store.complete(other, true);

        assertThat(replication.twins().isDone(job.id)).isTrue();
        assertThat(replication.twins().isDone(other.id)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveTheInquiryAboutARepeatedJobToTheNextOwner(boolean isSurplus) {
        Job job = store.admit(job(), JobStore.Entry.REPEATED, isSurplus);
        store.writeRow(job);
        disown(job, server("next"));

        store.confirm(job);

        assertThat(store.get(job.id)).isNull();
        assertThat(job.place().segment().wasOffered(job.slot))
                .as("the next owner asks the workers only about offered jobs")
                .isTrue();
    }

    @Test
    void shouldKeepAFactForTwoHours() {
        Job job = admit(job(), JobStore.Entry.AT_ONCE, Fact.DONE);

        assertAfter(120 * MINUTE, () -> !replication.twins().isDone(job.id));
    }
}
