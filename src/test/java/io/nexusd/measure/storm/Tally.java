package io.nexusd.measure.storm;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** What the publisher had confirmed, and what the handlers saw. Thread-safe. */
final class Tally {
    /**
     * The events since the last {@link #takePeriod}.
     *
     * @param repeated the starts of jobs that had started before
     * @param disordered the first starts of ordered jobs while their key was in use, or after a later job of their key
     * @param early the starts before the due time
     * @param publisherPauseNs the longest time without a confirmation
     * @param workerPauseNs the longest time without a start
     */
    record Period(
            long repeated, long disordered, long early, long refused, long publisherPauseNs, long workerPauseNs) {}

    /** The longest time between two events. */
    private static final class Pause {
        private long lastNs;
        private long longestNs;

        Pause(long nowNs) {
            lastNs = nowNs;
        }

        void onEvent(long nowNs) {
            longestNs = Math.max(longestNs, nowNs - lastNs);
            lastNs = nowNs;
        }

        long take(long nowNs) {
            onEvent(nowNs);
            long taken = longestNs;
            longestNs = 0;
            return taken;
        }
    }

    private final BitSet confirmed = new BitSet();
    private final BitSet started = new BitSet();
    private final BitSet done = new BitSet();
    private final Map<String, Integer> lastOfKey = new HashMap<>();
    private final Map<String, Integer> runningOfKey = new HashMap<>();
    private final Pause ofPublisher;
    private final Pause ofWorkers;
    private long repeated;
    private long disordered;
    private long early;
    private long refused;

    Tally(long nowNs) {
        ofPublisher = new Pause(nowNs);
        ofWorkers = new Pause(nowNs);
    }

    synchronized void onAnswer(int job, boolean isConfirmed, long nowNs) {
        if (isConfirmed) {
            confirmed.set(job);
            ofPublisher.onEvent(nowNs);
        } else {
            refused++;
        }
    }

    /** The key is empty for a job without one. A job whose publish has failed has no place in the order of its key. */
    synchronized void onStart(int job, String key, long dueNs, long nowNs) {
        ofWorkers.onEvent(nowNs);
        early += nowNs - dueNs < 0 ? 1 : 0;
        boolean isBusy = !key.isEmpty() && runningOfKey.merge(key, 1, Integer::sum) > 1;
        if (started.get(job)) {
            repeated++;
        } else if (!key.isEmpty() && confirmed.get(job)) {
            disordered += lastOfKey.merge(key, job, Math::max) > job || isBusy ? 1 : 0;
        }
        started.set(job);
    }

    synchronized void onEnd(int job, String key) {
        done.set(job);
        runningOfKey.computeIfPresent(key, (same, running) -> running - 1);
    }

    synchronized Period takePeriod(long nowNs) {
        Period period =
                new Period(repeated, disordered, early, refused, ofPublisher.take(nowNs), ofWorkers.take(nowNs));
        repeated = 0;
        disordered = 0;
        early = 0;
        refused = 0;
        return period;
    }

    synchronized int confirmed() {
        return confirmed.cardinality();
    }

    /** The number of confirmed jobs that no handler has finished. */
    synchronized int open() {
        BitSet open = (BitSet) confirmed.clone();
        open.andNot(done);
        return open.cardinality();
    }
}
