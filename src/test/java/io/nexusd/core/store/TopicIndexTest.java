package io.nexusd.core.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class TopicIndexTest {
    private static final int NAMES = 2048;

    private final Slots<StoredTopic> slots = new Slots<>();
    private final TopicIndex index = new TopicIndex(slots);

    @Test
    void shouldAgreeWithAMapWhileItGrowsAndShrinks() {
        compareWithMap(i -> "devices/" + i);
    }

    @Test
    void shouldFindNamesThatAllHaveOneHash() {
        // "Aa" and "BB" have the same hash.
        compareWithMap(i -> Integer.toBinaryString(NAMES + i).replace("0", "Aa").replace("1", "BB"));
    }

    @Test
    void shouldFindANameWhoseHashIsZero() {
        compareWithMap(i -> "f5a5a608".repeat(i % 20 + 1));
    }

    private void compareWithMap(IntFunction<String> names) {
        Random random = new Random(1);
        Map<String, StoredTopic> expected = new HashMap<>();
        for (int step = 0; step < 60_000; step++) {
            boolean isGrowing = step / 15_000 % 2 == 0;
            String name = names.apply(random.nextInt(NAMES));
            StoredTopic topic = index.get(name);
            assertThat(topic).isSameAs(expected.get(name));
            if (topic == null && (isGrowing || random.nextInt(50) == 0)) {
                topic = new StoredTopic(name, slots.next());
                slots.add(topic);
                index.add(topic);
                expected.put(name, topic);
            } else if (topic != null && (!isGrowing || random.nextInt(10) == 0)) {
                index.remove(topic);
                slots.remove(topic.slot);
                expected.remove(name);
            }
            assertThat(index.size()).isEqualTo(expected.size());
        }
        assertThat(slots.all()).containsExactlyInAnyOrderElementsOf(expected.values());
    }
}
