package io.nexusd.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageTallyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "012|true|received 3, lost 0, repeated 0, out of order 0",
                "02|false|received 2, lost 1, repeated 0, out of order 0",
                "0112|false|received 3, lost 0, repeated 1, out of order 0",
                "021|false|received 3, lost 0, repeated 0, out of order 1"
            })
    void shouldCountEachKindOfFault(String arrivals, boolean isExact, String summary) {
        MessageTally tally = new MessageTally();
        IntStream.range(0, 3).forEach(tally::onConfirmed);
        arrivals.chars().forEach(digit -> tally.onReceived(digit - '0'));

        assertThat(tally.summary()).isEqualTo("confirmed 3, " + summary);
        assertThat(tally.isExact()).isEqualTo(isExact);
    }
}
