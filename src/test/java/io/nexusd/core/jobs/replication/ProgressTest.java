package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.replication.Durability.Kept;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProgressTest {
    private final Progress progress = new Progress();

    private void change(Kept kept) {
        progress.onChanged();
        progress.onAnswered(progress.changed, kept);
    }

    @Test
    void shouldStateTheWorstOutcomeAfterAChange() {
        change(Kept.NOWHERE);
        change(Kept.IN_MEMORY);
        change(Kept.ON_DISK);
        assertThat(LongStream.rangeClosed(0, 3).mapToObj(progress::keptAfter))
                .containsExactly(Kept.NOWHERE, Kept.IN_MEMORY, Kept.ON_DISK, Kept.ON_DISK);
    }

    @Test
    void shouldCountOnlyTheFirstAnswerForAChange() {
        change(Kept.ON_DISK);
        progress.onAnswered(1, Kept.NOWHERE);
        assertThat(progress.keptAfter(0)).isEqualTo(Kept.ON_DISK);
        assertThat(progress.received).isOne();
        assertThat(progress.isOpen()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"IN_MEMORY", "ON_DISK"})
    void shouldKnowWhichChangesNoOtherNodeHasSeen(Kept first) {
        change(first);
        progress.onAdded();
        progress.giveUp(false);
        assertThat(LongStream.rangeClosed(0, 2).mapToObj(progress::mayBeCopiedAfter))
                .containsExactly(true, false, true);
        assertThat(progress.isOpen()).isFalse();
    }

    @Test
    void shouldNotCallAChangeUnseenThatWasGivenUpInDoubt() {
        progress.onAdded();
        progress.giveUp(true);
        progress.giveUp(false);
        assertThat(progress.mayBeCopiedAfter(0)).isTrue();
        assertThat(progress.keptAfter(0)).isEqualTo(Kept.NOWHERE);
    }
}
