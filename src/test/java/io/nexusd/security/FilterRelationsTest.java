package io.nexusd.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Topic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilterRelationsTest {
    private static final List<String> LETTERS = List.of("a", "b", "c");

    /** Filters have up to four levels; topics have one more, which a final '#' matches. */
    private static final int MAX_TOPIC_LEVELS = 5;

    @Test
    void shouldAgreeWithTheMatchedTopicsForAllFiltersOfUpToFourLevels() {
        List<String> topics = texts(LETTERS, MAX_TOPIC_LEVELS);
        List<String> filters = texts(List.of("a", "b", "c", "+"), MAX_TOPIC_LEVELS - 1);
        for (String parent : texts(List.of("a", "b", "c", "+"), MAX_TOPIC_LEVELS - 2)) {
            filters.add(parent + "/#");
        }
        filters.add("#");
        assertThat(filters)
                .allSatisfy(
                        filter -> assertThat(Topic.problemWithFilter(filter)).isEmpty());

        List<BitSet> matched =
                filters.stream().map(filter -> matchedTopics(filter, topics)).toList();
        List<String> wrong = new ArrayList<>();
        for (int i = 0; i < filters.size(); i++) {
            for (int j = 0; j < filters.size(); j++) {
                BitSet onlyInSecond = (BitSet) matched.get(j).clone();
                onlyInSecond.andNot(matched.get(i));
                if (FilterRelations.contains(filters.get(i), filters.get(j)) != onlyInSecond.isEmpty()) {
                    wrong.add(filters.get(i) + " contains " + filters.get(j));
                }
                if (FilterRelations.overlap(filters.get(i), filters.get(j))
                        != matched.get(i).intersects(matched.get(j))) {
                    wrong.add(filters.get(i) + " overlaps " + filters.get(j));
                }
                BitSet inBoth = (BitSet) matched.get(j).clone();
                inBoth.and(matched.get(i));
                if (!FilterRelations.intersection(filters.get(i), filters.get(j))
                        .map(common -> matched.get(filters.indexOf(common)))
                        .orElseGet(BitSet::new)
                        .equals(inBoth)) {
                    wrong.add(filters.get(i) + " intersects " + filters.get(j));
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void shouldMatchTopicsLikeTheRulesOfTopics() {
        List<String> filters = texts(List.of("a", "$a", "+", "#"), 3);
        filters.removeIf(filter -> Topic.problemWithFilter(filter).isPresent());
        for (String topic : texts(List.of("a", "b", "$a"), 3)) {
            for (String filter : filters) {
                boolean isMatched = Topic.matches(filter, topic);
                assertThat(FilterRelations.contains(filter, topic))
                        .as("%s contains %s", filter, topic)
                        .isEqualTo(isMatched);
                assertThat(FilterRelations.overlap(filter, topic))
                        .as("%s overlaps %s", filter, topic)
                        .isEqualTo(isMatched);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "#, +/#, true",
        "+/#, #, true",
        "a/#, a, true",
        "a/#, a/#, true",
        "a/#, a/b/+/#, true",
        "a, a/#, false",
        "a/+, a/#, false",
        "a/+/#, a/#, false",
        "+, #, false",
        "ab/+, a/b, false",
        "a/b, ab, false",
        "#, $SYS/#, false",
        "+/x, $SYS/x, false",
        "$SYS/#, $SYS/x, true",
        "$SYS/#, #, false",
    })
    void shouldContain(String pattern, String filter, boolean expected) {
        assertThat(FilterRelations.contains(pattern, filter)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "a/#, a, true",
        "a/#, +, true",
        "a/+, +/b, true",
        "a/b/#, +/+/c/d, true",
        "a/+, a, false",
        "a/+, a/b/c, false",
        "a/#, b/#, false",
        "#, $SYS/#, false",
        "+/x, $SYS/x, false",
        "$SYS/#, $SYS/+, true",
    })
    void shouldOverlapInBothOrders(String one, String other, boolean expected) {
        assertThat(FilterRelations.overlap(one, other)).isEqualTo(expected);
        assertThat(FilterRelations.overlap(other, one)).isEqualTo(expected);
    }

    @Test
    void shouldCompareTheLongestFilters() {
        String parent = String.join("/", Collections.nCopies(Topic.MAX_LEVELS - 1, "+"));
        assertThat(FilterRelations.contains(parent + "/#", parent + "/a")).isTrue();
        assertThat(FilterRelations.contains(parent + "/+", parent + "/#")).isFalse();
        assertThat(FilterRelations.overlap(parent + "/a", parent + "/b")).isFalse();
        assertThat(FilterRelations.overlap(parent + "/#", parent)).isTrue();
    }

    private static BitSet matchedTopics(String filter, List<String> topics) {
        BitSet matched = new BitSet(topics.size());
        for (int i = 0; i < topics.size(); i++) {
            matched.set(i, Topic.matches(filter, topics.get(i)));
        }
        return matched;
    }

    /** All texts of one to the given number of levels. */
    private static List<String> texts(List<String> levels, int maxLevels) {
        List<String> texts = new ArrayList<>(levels);
        List<String> longest = levels;
        for (int i = 1; i < maxLevels; i++) {
            longest = longest.stream()
                    .flatMap(text -> levels.stream().map(level -> text + "/" + level))
                    .toList();
            texts.addAll(longest);
        }
        return texts;
    }
}
