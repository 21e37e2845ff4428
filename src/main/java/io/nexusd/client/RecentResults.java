package io.nexusd.client;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * The results of the last acknowledged jobs. A job comes again if its acknowledgement was lost, and the second acknowledgement needs the
 * result too. A job whose result has left this memory runs again. Not thread-safe.
 */
final class RecentResults {
    private static final long MAX_BYTES = 16 * 1024 * 1024;

    /** The estimated size of an entry without its payload. It limits the entries to 32,768. */
    private static final int ENTRY_BYTES = 512;

    private final SequencedMap<String, JobOutput> byId = new LinkedHashMap<>();
    private long bytes;

    void put(String id, JobOutput result) {
        bytes += sizeOf(result) - sizeOf(byId.putLast(id, result));
        while (bytes > MAX_BYTES) {
            bytes -= sizeOf(byId.pollFirstEntry().getValue());
        }
    }

    /** Returns null if there is none. */
    JobOutput get(String id) {
        return byId.get(id);
    }

    private static long sizeOf(JobOutput result) {
        return result == null ? 0 : ENTRY_BYTES + result.size();
    }
}
