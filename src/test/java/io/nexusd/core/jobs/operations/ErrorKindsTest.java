package io.nexusd.core.jobs.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.jobs.JobProgress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ErrorKindsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            order 503 declined after 1.5 s                 | order # declined after #.# s
            provider answered HTTP 503                     | provider answered HTTP 503
            HTTP/1.1 402 for order 7                       | HTTP/1.1 402 for order #
            404 Client Error: /users/17                    | 404 Client Error: /users/#
            exit code 3                                    | exit code 3
            [Errno 111] refused $1                         | [Errno 111] refused $#
            no user 123e4567-e89b-12d3-a456-426614174000   | no user #
            commit 9f86d081ab at 0x7f3a                    | commit # at #
            """)
    void shouldKeepStatusCodesAndReplaceOtherNumbers(String error, String kind) {
        assertThat(ErrorKinds.of(error)).isEqualTo(kind);
    }

    @Test
    void shouldNameATracebackByItsLastLineAndOtherErrorsByTheFirst() {
        String frames = "  File \"pay.py\", line 3, in <module>\n    pay(order)\nKeyError: 'card'\n";

        assertThat(ErrorKinds.of("Traceback (most recent call last):\n" + frames))
                .isEqualTo("KeyError: 'card'");
        assertThat(ErrorKinds.of("ll last):\n" + frames)).isEqualTo("KeyError: 'card'");
        assertThat(ErrorKinds.of("\nTypeError: no card\n    at pay (pay.js:3)")).isEqualTo("TypeError: no card");
        assertThat(ErrorKinds.of(" \n")).isEqualTo(ErrorKinds.NONE);
    }

    @Test
    void shouldCountTheJobsBeyondItsLimitTogether() {
        ErrorKinds kinds = new ErrorKinds();
        for (int i = 0; i < ErrorKinds.MAX_KINDS + 5; i++) {
            kinds.add("kind" + i, 1);
        }
        kinds.add("kind7", 2);
        JobProgress.Builder progress = JobProgress.newBuilder();
        kinds.writeTo(progress);

        assertThat(progress.getErrorsCount()).isEqualTo(ErrorKinds.MAX_KINDS);
        assertThat(progress.getErrors(0).getJobs()).isEqualTo(3);
        assertThat(progress.getOtherErrors()).isEqualTo(5);
    }
}
