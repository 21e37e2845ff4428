package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.segment.SegmentReader;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The places of the last jobs that have left the memory after an attempt. The handler of that attempt may still
 * acknowledge its job, and the indexes of the segments cannot find a job by its id. Does no I/O. Not thread-safe.
 */
public final class SpilledAttempts {
    private static final int REMEMBERED = 4096;
    private static final int ENTRY_BYTES = 144;
    private static final long KEPT_NS = TimeUnit.HOURS.toNanos(1);

    private record Spilled(OwnedSegment owned, int slot, long lateHolder, long untilNs) {
        boolean isOnDisk() {
            return owned.isUnloaded(slot);
        }
    }

    private final MeshClock clock;
    private final JobStore store;
    private final SegmentReader reader;
    private final Map<JobId, Spilled> byJob = new BoundedMap<>(REMEMBERED);
    private final List<Runnable> waits = new ArrayList<>(0);
    private int openReads;

    SpilledAttempts(MeshClock clock, JobStore store, SegmentReader reader) {
        this.clock = clock;
        this.store = store;
        this.reader = reader;
    }

    void onUnloaded(Job job) {
        if (job.status.deliveries() > 0 && job.owned.isUnloaded(job.slot)) {
            byJob.put(job.id, new Spilled(job.owned, job.slot, job.lateHolder, clock.nowNs() + KEPT_NS));
        }
    }

    /** Forgets a job that is in memory again, and returns the {@link Job#lateHolder} that it had; 0 for none. */
    long takeLateHolder(JobId job) {
        Spilled spilled = byJob.remove(job);
        return spilled == null ? 0 : spilled.lateHolder();
    }

    /** Whether a job has left the memory after the lease of a poll has ended without a report. */
    public boolean wasHeldBy(JobId job, long holder) {
        return holder != 0 && byJob.containsKey(job) && byJob.get(job).lateHolder() == holder;
    }

    /**
     * Loads a job and then runs an action, perhaps at once, and also if the read has failed. Returns false, and does
     * neither, if the job is not known to be on the disk.
     */
    public boolean load(JobId job, Runnable action) {
        Spilled spilled = byJob.get(job);
        if (spilled == null || !spilled.isOnDisk()) {
            return false;
        }
        BitSet slot = new BitSet();
        slot.set(spilled.slot());
        openReads++;
        reader.read(spilled.owned().segment, slot, items -> {
            items.orElse(List.of()).stream()
                    .filter(item -> spilled.owned().isUnloaded(item.slot()))
                    .forEach(item -> store.load(spilled.owned(), item, false));
            byJob.remove(job, spilled);
            action.run();
            onRead();
        });
        return true;
    }

    private void onRead() {
        if (--openReads == 0) {
            List<Runnable> due = List.copyOf(waits);
            waits.clear();
            due.forEach(Runnable::run);
        }
    }

    /** Runs an action, perhaps at once, after the actions of the loads so far. */
    public void whenLoaded(Runnable action) {
        if (openReads == 0) {
            action.run();
        } else {
            waits.add(action);
        }
    }

    /** To be called about once a second. The entry of a job that has ended would keep its segment in memory. */
    void tick() {
        long nowNs = clock.nowNs();
        byJob.values().removeIf(spilled -> spilled.untilNs() - nowNs <= 0 || !spilled.isOnDisk());
    }

    long bytes() {
        return (long) ENTRY_BYTES * byJob.size();
    }
}
