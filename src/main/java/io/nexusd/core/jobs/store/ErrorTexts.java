package io.nexusd.core.jobs.store;

import io.nexusd.model.JobStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** The errors of jobs. Many jobs fail for one reason, so each text is kept and charged once. Not thread-safe. */
public final class ErrorTexts {
    private static final String NOT_KEPT = "the error was not kept: this node holds too many different ones";
    private static final int ENTRY_BYTES = 112;
    private static final int STATUS_BYTES = 32;
    private static final long MIN_LIMIT_BYTES = 1024 * 1024;

    private static final class Entry {
        private final String text;
        private int users;

        Entry(String text) {
            this.text = text;
        }
    }

    private final Map<String, Entry> entries = new HashMap<>();
    private final BooleanSupplier hasDisk;
    private long limitBytes = MIN_LIMIT_BYTES;
    private long textBytes;
    private long users;

    /** Creates the errors of a node. If it has a disk, a failed job always keeps its error, and leaves the memory instead. */
    ErrorTexts(BooleanSupplier hasDisk) {
        this.hasDisk = hasDisk;
    }

    public void setLimit(long bytes) {
        limitBytes = Math.max(MIN_LIMIT_BYTES, bytes);
    }

    /** Returns the status to keep, and to {@link #release} later. */
    public JobStatus retain(JobStatus status) {
        if (status.error().isEmpty()) {
            return status;
        }
        boolean fits = textBytes < limitBytes
                || entries.containsKey(status.error())
                || (status.isFailed() && hasDisk.getAsBoolean());
        Entry entry = entries.computeIfAbsent(fits ? status.error() : NOT_KEPT, Entry::new);
        textBytes += entry.users++ == 0 ? sizeOf(entry) : 0;
        users++;
        return status.withError(entry.text);
    }

    public void release(JobStatus status) {
        if (!status.error().isEmpty()) {
            Entry entry = entries.get(status.error());
            users--;
            if (--entry.users == 0) {
                entries.remove(entry.text);
                textBytes -= sizeOf(entry);
            }
        }
    }

    /** Whether the texts take more than the limit divided by a number. */
    boolean exceed(int divisor) {
        return textBytes > limitBytes / divisor;
    }

    public long bytes() {
        return textBytes + users * STATUS_BYTES;
    }

    private static int sizeOf(Entry entry) {
        return ENTRY_BYTES + 2 * entry.text.length();
    }
}
