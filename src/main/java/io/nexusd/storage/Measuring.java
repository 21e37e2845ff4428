package io.nexusd.storage;

import java.util.List;

/**
 * Decides after which commits the use of the disk is measured, which costs half as much as a small commit. The maintenance measures it once a
 * second in any case. Not thread-safe.
 */
final class Measuring {
    /** Far less than one commit may add, so a limit is exceeded by no more than that. */
    private static final int UNMEASURED_BYTES = 32 * 1024;

    private long bytes;

    /** Counts a commit. While a share {@code isFull}, each commit may have made room. */
    boolean isDueAfter(List<Database.Entry> puts, boolean isFull) {
        for (Database.Entry row : puts) {
            bytes += SqliteDatabase.ROW_BYTES + row.bytes();
        }
        boolean isDue = isFull || bytes >= UNMEASURED_BYTES;
        bytes = isDue ? 0 : bytes;
        return isDue;
    }
}
