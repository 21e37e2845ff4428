package io.nexusd.core.session.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Position;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PassedMessagesTest {
    private final PassedMessages passed = new PassedMessages();

    @Test
    void shouldKnowTheRangesBetweenGapsAlsoInAnotherCopy() {
        passed.add("a", 2);
        passed.onGap("a", 4, 4);
        List.of(4, 7, 9).forEach(number -> passed.add("a", number));
        assertThat(List.of(passed.takeChange(), passed.takeChange())).containsExactly(true, false);
        PassedMessages copy = new PassedMessages();
        copy.addAll(passed.encode());
        copy.addAll(passed.encode());
        assertThat(IntStream.range(0, 11).filter(number -> copy.contains("a", number)))
                .containsExactly(2, 3, 4, 7, 8, 9);
        assertThat(copy.bytes()).isEqualTo(160);
        assertThat(copy.takeChange()).isTrue();
        assertThat(copy.hasAnyOf("a")).isTrue();
        assertThat(copy.hasAnyOf("b")).isFalse();
    }

    @Test
    void shouldGrowNoRangeAcrossAGapThatOthersHaveDisplaced() {
        passed.add("a", 1);
        passed.onGap("a", 3, 3);
        IntStream.range(0, 40).forEach(other -> passed.onGap("other" + other, 2, 2));
        List.of(3, 7, 9).forEach(number -> passed.add("a", number));

        assertThat(IntStream.range(3, 11).filter(number -> passed.contains("a", number)))
                .containsExactly(3, 7, 8, 9);
    }

    @Test
    void shouldEndARangeAtEachOfSeveralGaps() {
        passed.add("a", 1);
        List.of(1, 5).forEach(after -> passed.onGap("a", after, after));
        List.of(3, 7, 9).forEach(number -> passed.add("a", number));

        assertThat(IntStream.range(0, 11).filter(number -> passed.contains("a", number)))
                .containsExactly(1, 3, 7, 8, 9);
    }

    @Test
    void shouldKnowOnlySingleMessagesWithinAGap() {
        passed.add("a", 1);
        passed.onGap("a", 1, 7);
        List.of(3, 5, 7, 9, 11).forEach(number -> passed.add("a", number));

        assertThat(IntStream.range(0, 13).filter(number -> passed.contains("a", number)))
                .containsExactly(1, 3, 5, 7, 9, 10, 11);
    }

    @Test
    void shouldForgetTheOldestClosedRangeFirst() {
        PassedMessages earlier = new PassedMessages();
        earlier.add("new", 9);
        earlier.add("old", 1);
        IntStream.range(0, 31).forEach(i -> passed.add("n" + i, 1));
        passed.addAll(earlier.encode());
        assertThat(Stream.of("old", "new", "n0").filter(passed::hasAnyOf)).containsExactly("new", "n0");
        passed.add("x", 1);
        passed.add("y", 1);
        assertThat(Stream.of("new", "n0", "n1").filter(passed::hasAnyOf)).containsExactly("n1");
    }

    @Test
    void shouldKnowSingleMessagesOnlyWhileTheyDisplaceNoRange() {
        List.of(1, 3).forEach(number -> passed.add("a", number));
        IntStream.range(0, 40).forEach(i -> passed.addSingle("a", 10 + 2L * i));

        assertThat(IntStream.range(0, 14).filter(number -> passed.contains("a", number)))
                .containsExactly(1, 2, 3, 10, 12);
        assertThat(passed.bytes()).isEqualTo(PassedMessages.MAX_BYTES);
    }

    @Test
    void shouldKeepOneRangeForASessionThatMovesWithoutAGap() {
        PassedMessages moved = passed;
        for (long number = 1; number < 200; number += 2) {
            moved.add("a", number);
            moved.extend("a", number + 1);
            PassedMessages next = new PassedMessages();
            next.addAll(moved.encode());
            next.continueAt(new Position(0, "home", 0, Map.of("a", number + 1), Map.of(), Set.of()));
            moved = next;
        }

        assertThat(moved.bytes()).isEqualTo(80);
        assertThat(moved.contains("a", 1)).isTrue();
    }

    @Test
    void shouldNotContinueARangeAcrossAReportedGap() {
        passed.add("a", 1);
        PassedMessages next = new PassedMessages();
        next.addAll(passed.encode());
        next.continueAt(new Position(0, "home", 0, Map.of("a", 1L), Map.of("a", 5L), Set.of()));
        next.add("a", 9);

        assertThat(IntStream.range(0, 11).filter(number -> next.contains("a", number)))
                .containsExactly(1, 9);
    }
}
