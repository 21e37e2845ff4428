package io.nexusd.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StoredFilterTest {
    static Stream<String> topics() {
        return Stream.of(
                "a/b",
                "/",
                "a".repeat(Topic.MAX_BYTES),
                "/" + "a".repeat(Topic.MAX_BYTES - 1),
                "a/" + "ü".repeat(Topic.MAX_BYTES / 2 - 1),
                "a/".repeat(Topic.MAX_LEVELS - 1) + "a");
    }

    @ParameterizedTest
    @MethodSource("topics")
    void shouldMarkEachFilterWithAValidOneThatCoversIt(String topic) {
        String mark = StoredFilter.markOf(topic);

        assertThat(Topic.problemWithFilter(mark)).isEmpty();
        assertThat(Topic.matches(mark, topic)).isFalse();
        assertThat(StoredFilter.markedIn(List.of(mark))).singleElement().matches(one -> Topic.matches(one, topic));
    }

    @Test
    void shouldSeparateTheMarksFromTheOtherFilters() {
        List<String> interest = List.of("#", "$share/g/a", "$stored/#", "$stored/a/+", "a/+");

        assertThat(StoredFilter.markedIn(interest)).containsExactly("#", "a/+");
        assertThat(InterestMarks.without(interest)).containsExactly("#", "$share/g/a", "a/+");
    }
}
