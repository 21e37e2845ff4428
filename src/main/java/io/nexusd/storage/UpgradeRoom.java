package io.nexusd.storage;

import io.nexusd.bus.Storage.Table;
import java.util.List;
import java.util.Optional;

/** Decides whether a volume has room to move the jobs of format 1 into the present tables. Does no I/O. */
final class UpgradeRoom {
    /** The tables in which format 1 has jobs. */
    static final List<Table> TABLES = List.of(
            Table.JOBS,
            Table.SPILLED_JOBS,
            Table.FAILED_JOBS,
            Table.DELAYED_JOBS,
            Table.ORDERED_JOBS,
            Table.JOB_REPLICAS);

    /** The jobs that are being moved are in both tables and in the log. */
    private static final long MOVING_BYTES = 4L << 20;

    private static final long GROWTH_BYTES = 60;

    private UpgradeRoom() {}

    /**
     * Returns the value, the rule and the remedy if the room is too small.
     *
     * @param freeBytes on the volume, and in unused pages of the database
     */
    static Optional<String> refusal(long jobRows, long freeBytes, long totalBytes) {
        long reserveBytes = Capacity.reserveBytes(totalBytes) + MOVING_BYTES;
        long neededBytes = reserveBytes + jobRows * GROWTH_BYTES;
        if (jobRows == 0 || freeBytes >= neededBytes) {
            return Optional.empty();
        }
        return Optional.of(
                "its volume has " + freeBytes + " bytes free, and the upgrade of its " + jobRows
                        + " rows of jobs needs " + neededBytes + " (" + reserveBytes + ", and "
                        + GROWTH_BYTES
                        + " for each row); enlarge the volume, or run the former release until workers have finished more jobs");
    }
}
