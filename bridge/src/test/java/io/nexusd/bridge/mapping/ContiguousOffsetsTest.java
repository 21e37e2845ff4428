package io.nexusd.bridge.mapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ContiguousOffsetsTest {
    @Test
    void shouldNeverPassARecordThatIsNotProcessed() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            ContiguousOffsets offsets = new ContiguousOffsets(100);
            List<Long> open = new ArrayList<>();
            long next = 100;
            for (int step = 0; step < 300; step++) {
                if (open.isEmpty() || random.nextBoolean()) {
                    // Compaction leaves gaps.
                    next += random.nextInt(3);
                    offsets.received(next);
                    open.add(next);
                    next++;
                } else {
                    offsets.processed(open.remove(random.nextInt(open.size())));
                }
                long expected = open.stream().mapToLong(Long::longValue).min().orElse(next);
                assertThat(offsets.position()).as("seed %d", seed).isEqualTo(expected);
            }
        }
    }

    @Test
    void shouldIgnoreARecordThatItDoesNotKnow() {
        ContiguousOffsets offsets = new ContiguousOffsets(5);
        offsets.processed(7);
        offsets.received(5);
        offsets.processed(4);
        assertThat(offsets.position()).isEqualTo(5);
        offsets.processed(5);
        offsets.processed(5);
        assertThat(offsets.position()).isEqualTo(6);
        assertThatThrownBy(() -> offsets.received(5)).isInstanceOf(IllegalArgumentException.class);
    }
}
