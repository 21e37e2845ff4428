package io.nexusd.core.jobs.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Routing.Refused.Cause;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.model.Copies;
import io.nexusd.model.JobOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResendsTest extends JobFixture {
    private static final UUID ID = new UUID(0, 0);
    private final Resends resends = new Resends(clock, store, rules);
    private final List<Acceptance> replies = new ArrayList<>();
    private final Acceptance first =
            new Acceptance(message().messageId(), false, true, new Copies(2, 1), List.of(), 0, 0, Optional.empty());

    @Test
    void shouldAnswerRepetitionsLikeTheFirstPublishForFiveMinutes() {
        Consumer<Acceptance> end = resends.begin(ID);
        assertThat(resends.isKnown(ID)).isTrue();
        resends.repeat(ID, replies::add);
        end.accept(first);
        resends.repeat(ID, replies::add);
        assertThat(replies).hasSize(2).containsOnly(Acceptance.repeating(first.messageId(), true, first.copies()));
        assertAfter(5 * MINUTE, () -> {
            resends.trim();
            return !resends.isKnown(ID);
        });
        assertThat(store.memory()).isZero();
    }

    @Test
    void shouldPassOnARefusalAndForgetIt() {
        Acceptance refusal = Acceptance.refused(Cause.NO_ROOM, "full");
        Consumer<Acceptance> end = resends.begin(ID);
        resends.repeat(ID, replies::add);
        end.accept(refusal);
        assertThat(replies).containsExactly(refusal);
        assertThat(resends.isKnown(ID)).isFalse();
    }

    @Test
    void shouldTakeAThirdOfTheMemoryOfTheIdsOnceNoClientSendsAgain() {
        rules.maxIds = 3 * 8 * Resends.ENTRY_BYTES / IdTable.ENTRY_BYTES;
        IntStream.range(0, 9).forEach(i -> resends.begin(new UUID(0, i)).accept(first));
        assertAfter(30 * SECOND, () -> {
            resends.trim();
            return !resends.isKnown(ID);
        });
        assertThat(store.memory()).isEqualTo(8 * Resends.ENTRY_BYTES);
    }

    @Test
    void shouldIdentifyAPublishByItsResendId() {
        assertThat(Stream.of("a", "b", "a")
                        .map(id -> resends.idOf(message(), new JobOptions(false, id, 0, "", "", "", "")))
                        .distinct())
                .hasSize(2);
    }
}
