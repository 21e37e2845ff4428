package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillRow;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The spilled rows of an owner whose jobs its standby has also got in memory. A job is in both places while it moves between them, and
 * the owner may end before or after that commit. A takeover continues from the memory, and removes these rows. Not thread-safe.
 */
final class TwinRows {
    /** More than one commit loads. */
    private static final int MAX_LOADED = 8192;

    /** By then the owner has committed the load, and has said so. */
    private static final long LOADED_NS = 30_000_000_000L;

    private static final int ENTRY_BYTES = 128;

    private record Twin(SpillRow row, long stamp) {}

    private final Map<JobId, Twin> spilled = new HashMap<>();

    /** The stamp of each row. It outlasts the copy, since the job may be done before its load is committed. */
    private final Map<SpillRow, Long> loaded = new BoundedMap<>(MAX_LOADED);

    private long loadedNs;

    void onSpilled(JobId job, boolean hasCopy, SpillRow row, long stamp) {
        loaded.remove(row);
        if (hasCopy) {
            spilled.put(job, new Twin(row, stamp));
        }
    }

    void onLoaded(SpillRow row, long stamp, long nowNs) {
        loaded.put(row, stamp);
        loadedNs = nowNs;
    }

    void onCopyRemoved(JobId job) {
        if (!spilled.isEmpty()) {
            spilled.remove(job);
        }
    }

    /** Copies were evicted, so the rows may be all that is left of their jobs. */
    void onEvicted() {
        loaded.clear();
    }

    void expire(long nowNs) {
        if (nowNs - loadedNs > LOADED_NS) {
            loaded.clear();
        }
    }

    /** Whether the owner has a job on its disk alone. */
    boolean isSpilled(JobId job) {
        return spilled.containsKey(job);
    }

    /** The rows of each run, with their stamps. */
    Map<RunId, SortedMap<Long, Long>> byRun() {
        Map<RunId, SortedMap<Long, Long>> all = new LinkedHashMap<>();
        BiConsumer<SpillRow, Long> add = (row, stamp) ->
                all.computeIfAbsent(row.run(), first -> new TreeMap<>()).put(row.row(), stamp);
        loaded.forEach(add);
        spilled.values().forEach(twin -> add.accept(twin.row(), twin.stamp()));
        return all;
    }

    long bytes() {
        return (long) ENTRY_BYTES * (spilled.size() + loaded.size());
    }
}
