package io.nexusd.core.session.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BodyCountsTest {

    private static final int NUMBERS = 60;

    @Test
    void shouldFreeEachMessageWithItsLastReference() {
        Random random = new Random(1);
        BodyCounts counts = new BodyCounts();
        int[] expected = new int[NUMBERS + 1];
        List<int[]> held = new ArrayList<>();
        for (int step = 0; step < 2000; step++) {
            if (held.size() < random.nextInt(8)) {
                int first = random.nextInt(1, NUMBERS + 1);
                int last = random.nextInt(first, NUMBERS + 1);
                counts.hold(first, last, 10);
                IntStream.rangeClosed(first, last).forEach(number -> expected[number]++);
                held.add(new int[] {first, last});
            } else if (!held.isEmpty()) {
                int[] range = held.remove(random.nextInt(held.size()));
                BitSet freed = new BitSet();
                counts.release(range[0], range[1], (first, last) -> freed.set((int) first, (int) last + 1));
                assertThat(freed.stream().toArray())
                        .isEqualTo(IntStream.rangeClosed(range[0], range[1])
                                .filter(number -> --expected[number] == 0)
                                .toArray());
            }
            BitSet gaps = new BitSet();
            counts.forEachGap((first, last) -> gaps.set((int) first, (int) Math.min(last, NUMBERS) + 1));
            assertThat(gaps.stream().toArray())
                    .isEqualTo(IntStream.rangeClosed(1, NUMBERS)
                            .filter(number -> expected[number] == 0)
                            .toArray());
            assertThat(counts.bodyBytes()).isEqualTo(10L * (NUMBERS - gaps.cardinality()));
        }
    }

    @Test
    void shouldNeedOneEntryForManySmallPages() {
        BodyCounts counts = new BodyCounts();
        counts.hold(1, 1, 250);
        long ofOne = counts.heldBytes();

        IntStream.rangeClosed(2, 1000).forEach(number -> counts.hold(number, number, 250 + number % 3));

        assertThat(counts.heldBytes()).isEqualTo(ofOne);
    }
}
