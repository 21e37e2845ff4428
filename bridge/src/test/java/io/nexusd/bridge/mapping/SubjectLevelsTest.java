package io.nexusd.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectLevelsTest {
    @ParameterizedTest
    @CsvSource({"a/b, a.b", "a.b, /a=2Eb", "living room/küche, /living=20room.küche", "*/>, /=2A./=3E", "a=20b, a=20b"})
    void shouldGiveEachTopicAValidSubjectOfItsOwn(String topic, String subject) {
        assertThat(Subjects.ofLevels(topic)).isEqualTo(subject).matches(Subjects::isValid);
        assertThat(Subjects.toLevels(subject)).isEqualTo(topic);
    }
}
