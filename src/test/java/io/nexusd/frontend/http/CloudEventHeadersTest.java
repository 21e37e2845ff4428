package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CloudEventHeadersTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Euro%20%E2%82%AC|Euro \u20ac",
                "2027-01-31T00:00:00+01:00|2027-01-31T00:00:00+01:00",
                "/a%2520b|/a%20b",
                "\"a \\\"b\\\"\"|a \"b\"",
                "100%|100%",
                "%C0%A0|%C0%A0"
            })
    void shouldDecodeOnceAndKeepWhatIsNotEncoded(String header, String attribute) {
        assertThat(CloudEventHeaders.decode(header)).isEqualTo(attribute);
        assertThat(CloudEventHeaders.decode(CloudEventHeaders.encode(attribute)))
                .isEqualTo(attribute);
    }
}
