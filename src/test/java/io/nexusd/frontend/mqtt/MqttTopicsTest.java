package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Topic;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttTopicsTest {
    @ParameterizedTest
    @CsvSource({
        "a/b,a/b",
        "/a,%/a",
        "a//b,a/%/b",
        "a/,a/%",
        "/,%/%",
        "a/%,a/%%",
        "$aws/x,%$aws/x",
        "%$a,%%$a",
        "a/$b,a/$b",
        "50%/%d,50%/%d"
    })
    void shouldEscapeOnlyWhatTheMeshLacks(String topic, String inMesh) {
        assertThat(MqttTopics.toMesh(topic)).isEqualTo(inMesh);
        assertThat(Topic.problemWithTopic(inMesh)).isEmpty();
    }

    @Test
    void shouldReturnEveryTopicUnchanged() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String topic = random.ints(1 + random.nextInt(6), 0, 4)
                    .mapToObj(at -> "a/%$".substring(at, at + 1))
                    .collect(Collectors.joining());
            assertThat(MqttTopics.fromMesh(MqttTopics.toMesh(topic))).isEqualTo(topic);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "+/+,/a,true",
        "/+,/a,true",
        "+,/a,false",
        "a/+/b,a//b,true",
        "#,$a/b,false",
        "+/b,$a/b,false",
        "$a/#,$a/b,true",
        "#,%$a,true"
    })
    void shouldMatchAsTheStandardSays(String filter, String topic, boolean matches) {
        assertThat(MqttTopics.matches(MqttTopics.toMesh(filter), MqttTopics.toMesh(topic)))
                .isEqualTo(matches);
    }
}
