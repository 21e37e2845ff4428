package io.nexusd.client;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/** The ids of the last messages of a subscription, which a replay does not deliver again. Lives on the event loop of its client. */
final class SeenMessages {
    private static final int MAX_IDS = 4096;
    private static final int FIRST_IDS = 64;

    /** A ring, which grows up to its limit. Its length is a power of 2. */
    private String[] ids = new String[FIRST_IDS];

    private long received;
    /** Empty while nothing is replayed. */
    private Set<String> beforeReplay = Set.of();

    /** Notes a message that is delivered to the application. */
    void add(String id) {
        if (received == ids.length && ids.length < MAX_IDS) {
            ids = Arrays.copyOf(ids, 2 * ids.length);
        }
        ids[(int) received & (ids.length - 1)] = id;
        received++;
    }

    void beginReplay() {
        beforeReplay = new HashSet<>(Arrays.asList(ids));
    }

    /** Whether a replayed message was delivered before. */
    boolean isRepeated(String id) {
        return beforeReplay.contains(id);
    }

    void endReplay() {
        if (!beforeReplay.isEmpty()) {
            beforeReplay = Set.of();
        }
    }
}
