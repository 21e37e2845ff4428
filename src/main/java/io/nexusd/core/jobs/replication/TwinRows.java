package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.store.SpillRow;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The spilled rows of an owner whose jobs its standby has also got in memory. A job is in both places while it moves between them, and
 * the owner may end before or after that commit. A takeover continues from the memory, and removes these rows. The rows of jobs that the owner has
 * just inherited are known too, since their sender may turn to another heir. Not thread-safe.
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

    /** Those of jobs that came from other nodes. */
    private final Map<JobId, Twin> inherited = new BoundedMap<>(MAX_LOADED);

    private long loadedNs;
    private long inheritedNs;
    private boolean isAnnounced;

    void onSpilled(JobId job, boolean hasCopy, SpillRow row, long stamp) {
        loaded.remove(row);
        if (hasCopy) {
            spilled.put(job, new Twin(row, stamp));
        }
    }

    void onInherited(JobId job, SpillRow row, long stamp, long nowNs) {
        inherited.put(job, new Twin(row, stamp));
        inheritedNs = nowNs;
    }

    /** Removes and returns the rows of the jobs that the owner has just inherited, as in {@link #byRun}. */
    Map<RunId, SortedMap<Long, Long>> takeInherited(List<JobId> jobs) {
        return byRun(jobs.stream().map(inherited::remove).filter(Objects::nonNull));
    }

    void onLoaded(SpillRow row, long stamp, long nowNs) {
        loaded.put(row, stamp);
        loadedNs = nowNs;
        isAnnounced = false;
    }

    boolean hasUnannouncedLoads() {
        return !isAnnounced && !loaded.isEmpty();
    }

    /** The rows that were loaded, as in {@link #byRun}. */
    Map<RunId, SortedMap<Long, Long>> announceLoaded() {
        isAnnounced = true;
        return byRun(loadedTwins());
    }

    private Stream<Twin> loadedTwins() {
        return loaded.entrySet().stream().map(row -> new Twin(row.getKey(), row.getValue()));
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
        if (nowNs - inheritedNs > LOADED_NS) {
            inherited.clear();
        }
    }

    /** Whether the owner has a job on its disk alone. */
    boolean isSpilled(JobId job) {
        return spilled.containsKey(job);
    }

    /** The rows of each run, with their stamps. */
    Map<RunId, SortedMap<Long, Long>> byRun() {
        return byRun(Stream.concat(loadedTwins(), spilled.values().stream()));
    }

    private static Map<RunId, SortedMap<Long, Long>> byRun(Stream<Twin> twins) {
        Map<RunId, SortedMap<Long, Long>> all = new LinkedHashMap<>();
        twins.forEach(twin -> all.computeIfAbsent(twin.row().run(), first -> new TreeMap<>())
                .put(twin.row().row(), twin.stamp()));
        return all;
    }

    long bytes() {
        return (long) ENTRY_BYTES * (spilled.size() + loaded.size() + inherited.size());
    }
}
