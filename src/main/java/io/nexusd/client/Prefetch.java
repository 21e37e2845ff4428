package io.nexusd.client;

import java.util.concurrent.TimeUnit;

/** The number of deliveries that handlers will start soon, according to the last ones. Not thread-safe. */
final class Prefetch {
    private static final int SAMPLES = 32;
    private static final long AHEAD_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MAX_MESSAGES = 1024;
    /** Half of what stops the reading of a stream: deliveries that are not read cannot be released. */
    private static final long MAX_BYTES = 512 * 1024;

    private int samples;
    private long totalNs;
    private long totalBytes;
    private int messages;

    int messages() {
        return messages;
    }

    /** Notes a finished handler. The number changes only by a factor of 2 or more, so that few changes are sent. */
    void finished(long durationNs, int bytes, int concurrency) {
        totalNs += durationNs;
        totalBytes += bytes;
        if (++samples == SAMPLES) {
            long byTime = AHEAD_NS * SAMPLES * concurrency / Math.max(1, totalNs);
            long bySize = MAX_BYTES * SAMPLES / Math.max(1, totalBytes);
            int wanted = (int) Math.min(MAX_MESSAGES, Math.min(byTime, bySize));
            restartAt(wanted >= 2 * messages || 2 * wanted <= messages ? wanted : messages);
        }
    }

    /** Takes nothing in advance until handlers are measured again. */
    void reset() {
        restartAt(0);
    }

    private void restartAt(int number) {
        messages = number;
        samples = 0;
        totalNs = 0;
        totalBytes = 0;
    }
}
