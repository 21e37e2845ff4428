package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.segment.Segment;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RepairPaceTest {
    private final RepairPace pace = new RepairPace();

    private int afterMerges(int merges, long eachMs) {
        for (int i = 0; i < merges; i++) {
            pace.onMerged(pace.jobs(), TimeUnit.MILLISECONDS.toNanos(eachMs));
        }
        return pace.jobs();
    }

    @Test
    void shouldFollowTheTimeOfTheMerges() {
        assertThat(afterMerges(2, 10)).isEqualTo(256);
        assertThat(afterMerges(2, 70)).isEqualTo(256);
        assertThat(afterMerges(9, 10)).isEqualTo(Segment.JOBS);
        assertThat(afterMerges(9, 200)).isEqualTo(64);
    }

    @Test
    void shouldNotGrowAfterAMergeWithFewerJobs() {
        pace.onMerged(1, 0);

        assertThat(pace.jobs()).isEqualTo(64);
    }
}
