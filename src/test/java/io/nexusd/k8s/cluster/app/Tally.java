package io.nexusd.k8s.cluster.app;

import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.SubscriptionEvent;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** What one subscriber has seen of numbered messages, whose numbers rise within each topic. Thread-safe. */
final class Tally {
    private final BitSet seen = new BitSet();
    private final Map<String, Integer> highestByTopic = new HashMap<>();
    private int doubled;
    private int reordered;
    private int reportedLosses;
    private long lastNs = System.nanoTime();
    private long longestPauseNs;

    synchronized void onMessage(ReceivedMessage message) {
        long nowNs = System.nanoTime();
        longestPauseNs = Math.max(longestPauseNs, nowNs - lastNs);
        lastNs = nowNs;
        int number = ByteBuffer.wrap(message.payload()).getInt();
        if (seen.get(number)) {
            doubled++;
        } else if (highestByTopic.merge(message.topic(), number, Math::max) > number) {
            reordered++;
        }
        seen.set(number);
    }

    synchronized void onEvent(SubscriptionEvent event) {
        System.out.println(Instant.now() + " " + event + " after " + highestByTopic);
        if (event instanceof SubscriptionEvent.Gap || event instanceof SubscriptionEvent.Dropped) {
            reportedLosses++;
        }
    }

    /** Returns the longest time between two messages since the last call. */
    synchronized long takeLongestPauseMs() {
        long pauseMs = TimeUnit.NANOSECONDS.toMillis(longestPauseNs);
        longestPauseNs = 0;
        return pauseMs;
    }

    synchronized int missing(int published) {
        return published - seen.cardinality();
    }

    synchronized String result(int published) {
        String counts = "%d lost, %d doubled, %d reordered, %d reported losses"
                .formatted(missing(published), doubled, reordered, reportedLosses);
        return missing(published) == 0
                ? counts
                : counts + "; lost between " + seen.nextClearBit(0) + " and " + seen.previousClearBit(published - 1);
    }
}
