package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Table;
import io.nexusd.model.JobCopy;

/** How far a data directory had got in spilling: its last row, and the count of the rows of its sorted tables. */
public record SpillPosition(long row, long delayedCount) {
    public static final SpillPosition START = new SpillPosition(0, 0);

    public SpillPosition max(SpillPosition other) {
        return new SpillPosition(Math.max(row, other.row), Math.max(delayedCount, other.delayedCount));
    }

    /** Whether a row was written after this position, and up to a later one. */
    public boolean precedes(Table table, long number, JobCopy job, SpillPosition end) {
        return switch (table) {
            // A delayed row has only the low bits of its count.
            case DELAYED_JOBS ->
                Math.floorMod(end.delayedCount - number, 1L << JobRows.DELAYED_COUNT_BITS)
                        < end.delayedCount - delayedCount;
            case ORDERED_JOBS -> delayedCount < SpillStamp.of(job) && SpillStamp.of(job) <= end.delayedCount;
            default -> row < number && number <= end.row;
        };
    }
}
