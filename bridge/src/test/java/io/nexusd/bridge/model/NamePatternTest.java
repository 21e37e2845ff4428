package io.nexusd.bridge.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nexusd.model.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NamePatternTest {
    @Test
    void shouldReturnWhatTheWildcardsStandFor() {
        NamePattern filter = NamePattern.of(Naming.TOPIC, "sensors/+/temp/#");
        assertThat(filter.match("sensors/kitchen/temp/a/b")).contains(List.of("kitchen", "a/b"));
        assertThat(filter.match("sensors/kitchen/temp")).contains(List.of("kitchen", ""));
        assertThat(filter.match("sensors/kitchen/light")).isEmpty();
        assertThat(filter.wildcards()).isEqualTo(2);

        NamePattern subjects = NamePattern.of(Naming.ENGINE, "plant.*.>");
        assertThat(subjects.match("plant.kitchen.a.b")).contains(List.of("kitchen", "a.b"));
        assertThat(subjects.match("plant.kitchen")).isEmpty();
    }

    /** The daemon selects the messages of a route, and the rules must not see it otherwise. */
    @Test
    void shouldMatchWhatTheDaemonMatches() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int i = 0; i < 20_000; i++) {
            String filter = levels(random, "a", "b", "+") + (random.nextInt(3) == 0 ? "/#" : "");
            String topic = levels(random, "a", "b", "c");
            assertThat(NamePattern.of(Naming.TOPIC, filter).match(topic).isPresent())
                    .as("%s matches %s, seed %d", filter, topic, seed)
                    .isEqualTo(Topic.matches(filter, topic));
        }
    }

    private static String levels(Random random, String... words) {
        return IntStream.rangeClosed(0, random.nextInt(4))
                .mapToObj(level -> words[random.nextInt(words.length)])
                .collect(Collectors.joining("/"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a..b", ".a", "a.b*", "a.>.b", "a b", "a\tb"})
    void shouldRefuseAnInvalidPatternOfAnEngine(String pattern) {
        assertThatThrownBy(() -> NamePattern.of(Naming.ENGINE, pattern)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "sensors/+/temp, plant.{1}, sensors/kitchen/temp, plant.kitchen",
        "sensors/#, plant.{1}, sensors/a/b, plant.a.b",
        "sensors/#, plant.{1}, sensors, plant",
        "#, all.{topic}, a/b, all.a.b",
        "#, '{key}.x', a, K.x",
        "#, '{header:room}', a, hall",
        "+/+, '{2}.{1}', a/b, b.a",
        "#, fixed, a/b, fixed",
    })
    void shouldFillInTheTemplate(String from, String to, String topic, String expected) throws UnmappableException {
        TopicRule rule = TopicRule.of(Naming.TOPIC, from, to);
        List<String> wildcards = rule.from().match(topic).orElseThrow();
        NameTemplate.Parts parts = new NameTemplate.Parts(wildcards, topic, "K", Map.of("room", "hall"));
        assertThat(rule.to().orElseThrow().fill(parts)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plant.{2}",
                "plant.{0}",
                "{unknown}",
                "{header:}",
                "a{",
                "a}b",
                " ",
                "plant.>",
                "*.{1}",
                "plant.",
                "a b"
            })
    void shouldRefuseAnInvalidTemplate(String to) {
        assertThatThrownBy(() -> TopicRule.of(Naming.TOPIC, "a/+", to)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"do/#", "do/+/{1}", "do/", "$do/{1}"})
    void shouldRefuseATemplateThatGivesNoTopic(String to) {
        assertThatThrownBy(() -> TopicRule.of(Naming.ENGINE, "a.*", to)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldReportAMissingKeyOrHeader() {
        NameTemplate template =
                TopicRule.of(Naming.ENGINE, "a", "x/{header:room}").to().orElseThrow();
        assertThatThrownBy(() -> template.fill(new NameTemplate.Parts(List.of(), "a", "", Map.of())))
                .isInstanceOf(UnmappableException.class)
                .hasMessageContaining("room");
        assertThat(TopicRule.of(Naming.ENGINE, "a", "").to()).isEqualTo(Optional.empty());
    }
}
