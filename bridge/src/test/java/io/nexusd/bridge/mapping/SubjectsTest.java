package io.nexusd.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.model.NamePattern;
import io.nexusd.bridge.model.Naming;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectsTest {
    @Test
    void shouldMatchEachWantedSubjectWithExactlyOneFilter() {
        List<String> filters = List.of(">", "*", "a", "a.>", "a.*", "*.b", "a.b", "*.b.>", "a.*.a", "b.a.*", "b.b");
        List<String> subjects =
                List.of("a", "b", "a.a", "a.b", "b.a", "b.b", "a.b.a", "a.a.a", "b.a.a", "b.b.a", "a.b.a.b");
        for (int chosen = 1; chosen < 1 << filters.size(); chosen++) {
            List<String> wanted = BitSet.valueOf(new long[] {chosen}).stream()
                    .mapToObj(filters::get)
                    .toList();
            List<String> disjoint = Subjects.disjoint(wanted);
            for (String subject : subjects) {
                assertThat(matches(disjoint, subject))
                        .as("%s for %s", wanted, subject)
                        .isBetween(Math.min(1, matches(wanted, subject)), 1L);
            }
        }
        assertThat(Subjects.disjoint(List.of("a.b", "b.>", "a.*"))).containsOnly("a.*", "b.>");
    }

    private static long matches(List<String> filters, String subject) {
        return filters.stream()
                .filter(filter ->
                        NamePattern.of(Naming.ENGINE, filter).match(subject).isPresent())
                .count();
    }

    @ParameterizedTest
    @CsvSource({"state/door, state/door", "küche.1, küche.1", "a=20b, a=20b", "a b, /a=20b", "ü=., /=C3=BC=3D=2E"})
    void shouldEncodeOnlyTopicsThatAreNoSubjects(String topic, String key) {
        assertThat(Subjects.keyOf(topic)).isEqualTo(key);
        assertThat(Subjects.topicOf(key)).isEqualTo(topic);
    }
}
