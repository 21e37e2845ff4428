package io.nexusd.measure.storm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TallyTest {
    private final Tally tally = new Tally(0);

    @Test
    void shouldCountOnlyConfirmedJobsAsOpen() {
        tally.onAnswer(0, true, 1);
        tally.onAnswer(1, true, 2);
        tally.onAnswer(2, false, 3);
        run(1, "");

        assertThat(tally.open()).isOne();
        assertThat(tally.takePeriod(4).refused()).isOne();
    }

    @Test
    void shouldCountRepeatsOvertakingOverlapsAndEarlyStarts() {
        for (int job = 0; job < 5; job++) {
            tally.onAnswer(job, true, 0);
        }
        run(1, "a");
        run(0, "a");
        run(0, "a");
        tally.onStart(2, "b", 0, 0);
        run(3, "b");
        tally.onStart(4, "", 1, 0);

        assertThat(tally.takePeriod(0)).isEqualTo(new Tally.Period(1, 2, 1, 0, 0, 0));
        assertThat(tally.takePeriod(0)).isEqualTo(new Tally.Period(0, 0, 0, 0, 0, 0));
    }

    @Test
    void shouldReportTheLongestPauseIncludingOneThatStillLasts() {
        tally.onAnswer(0, true, 70);
        tally.onAnswer(1, true, 80);
        tally.onStart(0, "", 0, 10);

        assertThat(tally.takePeriod(100)).isEqualTo(new Tally.Period(0, 0, 0, 0, 70, 90));
    }

    private void run(int job, String key) {
        tally.onStart(job, key, 0, 0);
        tally.onEnd(job, key);
    }
}
