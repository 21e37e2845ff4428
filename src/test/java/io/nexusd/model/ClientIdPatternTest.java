package io.nexusd.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientIdPatternTest {
    @ParameterizedTest
    @CsvSource({
        "*, any, true",
        "d1, d1, true",
        "d1, d10, false",
        "d*, d, true",
        "d*, ad, false",
        "*-7, valve-7, true",
        "ab*ba, aba, false",
        "a*b*c, a-c-b-c, true",
        "a*b*c, a-c, false",
        "a\\*, a*, true",
        "a\\*, ab, false",
        "a\\\\*, a\\b, true",
        "a.b, axb, false"
    })
    void shouldMatch(String pattern, String id, boolean matches) {
        assertThat(new ClientIdPattern(pattern).matches(id)).isEqualTo(matches);
    }
}
