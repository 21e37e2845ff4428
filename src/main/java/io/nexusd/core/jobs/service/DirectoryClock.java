package io.nexusd.core.jobs.service;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.disk.Disk;
import io.nexusd.model.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The clock of the times in the rows of jobs. It runs with the monotonic clock while a process lives, and with the wall clock between two
 * processes. So a step of the wall clock changes one row, which has the difference, and no delay. Lives on the event loop of the router.
 *
 * <p>A wall clock that is ahead at the start makes the outage look too long, and all stored times too early. So the clock remembers its last
 * outages. If the wall clock is then set back by a part of an outage, that part is added to the times in the rows from before the outage.
 */
final class DirectoryClock {
    private static final long MIN_STEP_MS = 250;
    private static final long MARK_INTERVAL_MS = 60_000;

    private static final int MAX_OUTAGES = 8;
    private static final int OUTAGE_BYTES = 3 * Long.BYTES;

    /** The time between two processes: its end on this clock, its length, and how far this clock was ahead of the wall clock. */
    private record Outage(long endMs, long lengthMs, long aheadMs) {}

    private final Disk disk;

    /** The latest first. */
    private final List<Outage> outages = new ArrayList<>();

    private long aheadOfMonotonicNs = System.currentTimeMillis() * 1_000_000 - System.nanoTime();
    private long aheadOfWallMs;

    /** The last reading that was stored. */
    private long markMs;

    DirectoryClock(Disk disk) {
        this.disk = disk;
    }

    /** It never goes back, even if the machine has booted without knowing the time. */
    void restore(Row row) {
        ByteBuffer state = ByteBuffer.wrap(
                row.state().array(), row.state().offset(), row.state().size());
        aheadOfWallMs = state.getLong();
        markMs = state.getLong();
        outages.clear();
        while (state.remaining() >= OUTAGE_BYTES) {
            outages.add(new Outage(state.getLong(), state.getLong(), state.getLong()));
        }
        if (outages.size() >= MAX_OUTAGES) {
            outages.remove(Collections.min(outages, Comparator.comparingLong(Outage::lengthMs)));
        }
        long startMs = Math.max(markMs, System.currentTimeMillis() + aheadOfWallMs);
        outages.add(0, new Outage(startMs, startMs - markMs, aheadOfWallMs));
        aheadOfMonotonicNs = startMs * 1_000_000 - System.nanoTime();
    }

    /** What has to be added to the times in a row that was written at a reading of this clock. */
    long correctionMs(long writtenMs) {
        long correctionMs = 0;
        for (Outage outage : outages) {
            long backMs = aheadOfWallMs - outage.aheadMs() - correctionMs;
            // A longer step would put the start before the last process, so it does not correct this outage.
            if (writtenMs < outage.endMs() && backMs >= MIN_STEP_MS && backMs <= outage.lengthMs() + MIN_STEP_MS) {
                correctionMs += backMs;
            }
        }
        return correctionMs;
    }

    long nowMs() {
        return (System.nanoTime() + aheadOfMonotonicNs) / 1_000_000;
    }

    /** Returns how far the wall clock has been set forward since the last call; 0 if it has not been set. */
    long takeStepMs(boolean hasRows) {
        long nowMs = nowMs();
        long differenceMs = System.currentTimeMillis() + aheadOfWallMs - nowMs;
        long stepMs = Math.abs(differenceMs) < MIN_STEP_MS ? 0 : differenceMs;
        aheadOfWallMs -= stepMs;
        if (stepMs != 0 || (hasRows && nowMs - markMs > MARK_INTERVAL_MS)) {
            markMs = nowMs;
            ByteBuffer state = ByteBuffer.allocate(2 * Long.BYTES + OUTAGE_BYTES * outages.size())
                    .putLong(aheadOfWallMs)
                    .putLong(markMs);
            outages.forEach(outage ->
                    state.putLong(outage.endMs()).putLong(outage.lengthMs()).putLong(outage.aheadMs()));
            disk.put(Table.CLOCK, "", 0, Bytes.wrap(state.array()), null);
        }
        return stepMs;
    }
}
