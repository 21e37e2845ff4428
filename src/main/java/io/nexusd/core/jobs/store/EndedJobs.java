package io.nexusd.core.jobs.store;

import io.nexusd.model.JobId;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The inherited jobs that had come last and have ended here. Their former owner may have been moving them between its memory and its spill, so
 * that a second row has outlasted them, here or there. Not thread-safe.
 */
public final class EndedJobs {
    /** A returning owner remembers few names, and each member tells it some. */
    private static final int MAX_JOBS = 256;

    private static final int JOB_BYTES = 160;

    private final NavigableMap<Long, JobId> bySerial = new TreeMap<>();
    private final Set<JobId> ids = new LinkedHashSet<>();

    void add(Job job) {
        if (ids.add(job.id)) {
            bySerial.put(job.serial, job.id);
        }
        if (bySerial.size() > MAX_JOBS) {
            ids.remove(bySerial.pollFirstEntry().getValue());
        }
    }

    boolean contains(JobId job) {
        return !ids.isEmpty() && ids.contains(job);
    }

    public Collection<JobId> all() {
        return Collections.unmodifiableSet(ids);
    }

    public long bytes() {
        return (long) JOB_BYTES * ids.size();
    }
}
