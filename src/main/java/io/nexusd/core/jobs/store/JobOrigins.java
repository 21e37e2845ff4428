package io.nexusd.core.jobs.store;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * The sources and the lowest message number of the jobs in memory, which limit the answers to an inquiry. Each inquiry reads only the jobs that
 * are new since the last one, so the result may also cover jobs that have left. Does no I/O. Not thread-safe.
 */
public final class JobOrigins {
    private static final int SOURCE_BYTES = 120;

    private final JobTable table;
    private final Set<String> sources = new HashSet<>();
    private long firstNumber = Long.MAX_VALUE;

    /** The number of jobs that have been read, and the serial up to which they were. */
    private long jobs;

    private long serial;

    JobOrigins(JobTable table) {
        this.table = table;
    }

    /** Reads the new jobs. */
    JobOrigins update() {
        trim();
        for (Job job : table.jobs.sequencedValues().reversed()) {
            if (job.serial <= serial) {
                break;
            }
            sources.add(job.id.source());
            firstNumber = Math.min(firstNumber, job.id.number());
            jobs++;
        }
        serial = table.serial;
        return this;
    }

    /** Forgets all when most of the jobs that were read have left. */
    void trim() {
        if (jobs > 2L * table.jobs.size()) {
            sources.clear();
            firstNumber = Long.MAX_VALUE;
            jobs = 0;
            serial = 0;
        }
    }

    public Set<String> sources() {
        return Collections.unmodifiableSet(sources);
    }

    /** {@link Long#MAX_VALUE} without jobs. */
    public long firstNumber() {
        return firstNumber;
    }

    long bytes() {
        return (long) SOURCE_BYTES * sources.size();
    }
}
