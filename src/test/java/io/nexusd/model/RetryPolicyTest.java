package io.nexusd.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetryPolicyTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "mail",
                "attempts=3",
                "mail attempts=",
                "mail attempts=-1",
                "mail tries=3",
                "mail attempts=3 attempts=4",
                "mail/a attempts=3",
                "mail backoff-ms=5x",
                "mail backoff-ms=9 max-backoff-ms=8"
            })
    void shouldRefuse(String text) {
        assertThat(RetryPolicy.parse(text)).isEmpty();
    }

    @Test
    void shouldDoubleTheBackoffUpToItsLimitAndKeepALongerDelay() {
        RetryPolicy policy =
                RetryPolicy.parse(" mail  backoff-ms=1000\tmax-backoff-ms=5000").orElseThrow();

        assertThat(Stream.of(1, 2, 3, 4, 99)
                        .map(count -> policy.after(JobStatus.due(count, 1500, "", 0), 0)
                                .delayMs(0)))
                .containsExactly(1500L, 2000L, 4000L, 5000L, 5000L);
        assertThat(RetryPolicy.parse(policy.text())).contains(policy);
    }
}
