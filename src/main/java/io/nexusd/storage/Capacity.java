package io.nexusd.storage;

import java.util.Optional;

/** Decides whether a directory is full. Does no I/O. */
final class Capacity {
    /** Deleting rows needs room in the log, so new work stops before the file system is full. */
    private static final long RESERVE_BYTES = 32L * 1024 * 1024;

    private static final int RESERVE_DIVISOR = 4;

    private Capacity() {}

    /** The reason to refuse new work, with the remedy; empty while there is room. It has no figure that changes with each commit. */
    static Optional<String> refusal(Database.Usage usage, long maxBytes) {
        long reserve = Math.min(RESERVE_BYTES, usage.totalBytes() / RESERVE_DIVISOR);
        if (usage.bytes() >= maxBytes) {
            return Optional.of("the data directory of this node is full: " + maxBytes
                    + " bytes are allowed (data.max-bytes); try again later, start more workers, or raise the limit");
        }
        return usage.freeBytes() < reserve
                ? Optional.of("the disk of this node is full: less than " + reserve
                        + " bytes are free for data.dir; try again later, start more workers, or make room on it")
                : Optional.empty();
    }
}
