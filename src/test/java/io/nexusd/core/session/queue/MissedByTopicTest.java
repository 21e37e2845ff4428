package io.nexusd.core.session.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MissedByTopicTest {
    private final MissedByTopic table = new MissedByTopic();

    @Test
    void keepsTheValuesOfEveryTopicWhileItGrows() {
        int topics = 100_000;
        for (int i = 0; i < topics; i++) {
            assertEquals(MissedByTopic.NONE, table.indexOf("devices/" + i));
            table.note(table.add("devices/" + i), i + 1L, i % 7);
        }

        assertEquals(topics, table.size());
        for (int i = 0; i < topics; i++) {
            assertEquals(i, table.indexOf("devices/" + i));
            assertEquals("devices/" + i, table.topic(i));
            assertEquals(i, table.lastSequence(i));
            assertEquals(i % 7, table.messages(i));
        }
    }

    @Test
    void thePositionLiesBeforeTheOldestMessageInAnyOrder() {
        int index = table.add("orders");

        table.note(index, 9, 1);
        table.note(index, 4, 5);
        table.note(index, 10, 2);

        assertEquals(3, table.lastSequence(index));
        assertEquals(8, table.messages(index));
    }

    @Test
    void refusesNamesOfOneHashBeyondALimit() {
        int refused = 0;
        for (int i = 0; i < 1024; i++) {
            // "Aa" and "BB" have the same hash.
            String name = Integer.toBinaryString(1024 + i).replace("0", "Aa").replace("1", "BB");
            int index = table.add(name);
            assertEquals(index, table.indexOf(name));
            refused += index == MissedByTopic.NONE ? 1 : 0;
        }

        assertEquals(257, table.size());
        assertEquals(1024 - 257, refused);
    }
}
