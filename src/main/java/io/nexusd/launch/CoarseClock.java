package io.nexusd.launch;

import io.micrometer.core.instrument.Clock;

/**
 * The clock of the meter registry. Micrometer reads the wall clock twice for each sample to rotate its histograms, which took 5% of the
 * time of a message. Here the wall time is updated by {@link #tick}; measured durations stay exact.
 */
final class CoarseClock implements Clock {
    /** The interval at which {@link #tick} has to be called. Histograms rotate once a minute. */
    static final long TICK_MS = 10_000;

    /** Written by one timer, read on every event loop. */
    private volatile long wallMs = System.currentTimeMillis();

    void tick() {
        wallMs = System.currentTimeMillis();
    }

    @Override
    public long wallTime() {
        return wallMs;
    }

    @Override
    public long monotonicTime() {
        return System.nanoTime();
    }
}
