package io.nexusd.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CacheSlotsTest {

    @Test
    void shouldGiveEachHashOneSlot() {
        CacheSlots slots = new CacheSlots(2);
        assertThat(slots.find(0)).isEqualTo(CacheSlots.NONE);

        int first = slots.take(0);
        int second = slots.take(7);
        assertThat(new int[] {first, second}).containsExactlyInAnyOrder(0, 1);

        assertThat(slots.find(0)).isEqualTo(first);
        assertThat(slots.take(7)).as("a hash has one slot").isEqualTo(second);
    }

    @Test
    void shouldKeepNearlyAllOfAThousandTopics() {
        CacheSlots slots = new CacheSlots(8192);
        int[] hashes =
                IntStream.range(0, 1000).map(i -> ("orders/" + i).hashCode()).toArray();
        IntStream.of(hashes).forEach(slots::take);

        assertThat(IntStream.of(hashes).filter(hash -> slots.find(hash) == CacheSlots.NONE))
                .hasSizeLessThan(30);
    }

    @Test
    void shouldReplaceRarelyButLetAFrequentKeyIn() {
        CacheSlots slots = new CacheSlots(2);
        slots.take(1);
        slots.take(2);

        assertThat(slots.take(3)).isEqualTo(CacheSlots.NONE);
        IntStream.range(0, 20).forEach(i -> slots.take(3));
        assertThat(slots.find(3)).isNotEqualTo(CacheSlots.NONE);
    }
}
