package io.nexusd.launch;

import static io.nexusd.launch.TrimSchedule.Step.COLLECT_PROMOTED;
import static io.nexusd.launch.TrimSchedule.Step.SHRINK_HEAP;
import static io.nexusd.launch.TrimSchedule.Step.TRIM_NATIVE_HEAP;
import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.launch.TrimSchedule.Step;
import io.nexusd.launch.TrimSchedule.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrimScheduleTest {
    private static final long HEARTBEAT_BYTES = 500_000;
    private static final long LOAD_BYTES = 50_000_000;

    private final TrimSchedule schedule = new TrimSchedule(new Usage(0, 0, 0));
    private long allocatedBytes;
    private long compiledMs;
    private long heldBytes;

    @Test
    void shouldShrinkAfterTheStartAndThenEveryFiveMinutes() {
        assertThat(checksWith(SHRINK_HEAP, 70, HEARTBEAT_BYTES)).containsExactly(3, 33, 63);
    }

    @Test
    void shouldShrinkOnlyOnceTheLoadHasEnded() {
        checksWith(SHRINK_HEAP, 3, HEARTBEAT_BYTES);

        assertThat(checksWith(SHRINK_HEAP, 5, LOAD_BYTES)).isEmpty();
        assertThat(checksWith(SHRINK_HEAP, 2, HEARTBEAT_BYTES)).isEmpty();
        assertThat(checksWith(SHRINK_HEAP, 1, LOAD_BYTES)).isEmpty();
        assertThat(checksWith(SHRINK_HEAP, 10, HEARTBEAT_BYTES)).containsExactly(3);
    }

    @Test
    void shouldCollectAndTrimUnderLoad() {
        assertThat(checksWith(COLLECT_PROMOTED, 70, LOAD_BYTES)).containsExactly(30, 60);
        assertThat(check(LOAD_BYTES)).containsExactly(TRIM_NATIVE_HEAP);
    }

    @Test
    void shouldShrinkWhenTheBudgetHasReleasedMemory() {
        heldBytes = 30 << 20;
        checksWith(SHRINK_HEAP, 5, HEARTBEAT_BYTES);
        heldBytes = 0;

        assertThat(check(HEARTBEAT_BYTES)).containsExactly(SHRINK_HEAP, TRIM_NATIVE_HEAP);
    }

    @Test
    void shouldTrimAfterACompilationOfAnIdleProcess() {
        checksWith(SHRINK_HEAP, 3, HEARTBEAT_BYTES);
        compiledMs += 400;

        assertThat(checksWith(TRIM_NATIVE_HEAP, 10, HEARTBEAT_BYTES)).containsExactly(1, 2);
    }

    /** Runs checks, and returns the numbers of the checks that take the step, counted from 1. */
    private List<Integer> checksWith(Step step, int checks, long bytesEach) {
        List<Integer> numbers = new ArrayList<>();
        for (int number = 1; number <= checks; number++) {
            if (check(bytesEach).contains(step)) {
                numbers.add(number);
            }
        }
        return numbers;
    }

    private Set<Step> check(long bytes) {
        allocatedBytes += bytes;
        return schedule.check(new Usage(allocatedBytes, compiledMs, heldBytes));
    }
}
