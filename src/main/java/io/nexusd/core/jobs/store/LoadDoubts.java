package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides whether a worker may already have a job that is read from the disk. An earlier process may not have recorded its last leases.
 * An owner whose standby has declined a note starts spilled jobs before the volume with their replicas knows. Not thread-safe.
 */
public final class LoadDoubts {
    private static final int MAX_CLAIMED = 4096;
    private static final int CLAIMED_BYTES = 160;

    private final MeshClock clock;
    private final long startNs;
    private final Spill spill;
    private final Function<String, GroupQueue> queues;

    /** The groups of which a worker has a job that may be among the unread rows of an earlier process. */
    private final Set<String> claimedGroups = new HashSet<>();

    /** The jobs that workers have, and that may be among the unread replicas of another volume. */
    private final Set<JobId> claimedJobs = BoundedMap.newSet(MAX_CLAIMED);

    private Predicate<String> awaitsClaims = group -> false;
    private boolean needsInquiry;

    LoadDoubts(MeshClock clock, Spill spill, Function<String, GroupQueue> queues) {
        this.clock = clock;
        this.spill = spill;
        this.queues = queues;
        startNs = clock.nowNs();
    }

    /** Sets the groups whose workers still have the time to claim their jobs. */
    public void setAwaitsClaims(Predicate<String> condition) {
        awaitsClaims = condition;
    }

    /** A worker has a job that is not in memory. Returns whether it may be among the rows of an earlier process. */
    public boolean onClaimOfAbsent(JobId job) {
        if (spill.hasReplicas()) {
            claimedJobs.add(job);
        }
        boolean isUnread = spill.jobs(Table.JOBS, job.group()) > 0;
        if (isUnread) {
            claimedGroups.add(job.group());
        }
        return isUnread;
    }

    /** Returns whether a job that is about to be loaded is uncertain. It {@code wasInMemory} of an earlier process, or else was spilled. */
    boolean onLoading(JobCopy job, boolean wasInMemory) {
        boolean mayRun = wasInMemory ? mayHaveStarted(job) : mayBeClaimed(job);
        GroupQueue queue = queues.apply(job.group());
        needsInquiry |=
                (mayRun && (queue == null || queue.jobs(Job.State.UNCERTAIN).isEmpty()))
                        || (job.status().hasLease() && job.status().lease().holder() == 0);
        return mayRun;
    }

    /** Whether a worker may have got a job that an earlier process had in memory. */
    boolean mayHaveStarted(JobCopy stored) {
        return !stored.status().isFailed() && isInDoubt(stored.group());
    }

    private boolean isInDoubt(String group) {
        GroupQueue queue = queues.apply(group);
        return queue == null || !queue.isRecovered || claimedGroups.contains(group);
    }

    /** An ordered job starts only after its fetch, which the other volume has seen. */
    private boolean mayBeClaimed(JobCopy spilled) {
        return spill.isServing()
                && (claimedJobs.remove(spilled.id()) || awaitsClaims.test(spilled.group()))
                && !spilled.status().isFailed()
                && !spilled.status().hasLease()
                && OrderKey.of(spilled.message()) == null;
    }

    /** Whether a worker may still run a job of a group that an earlier process had in memory, and that is not loaded yet. */
    public boolean mayRunUnread(String group) {
        return spill.jobs(Table.JOBS, group) > 0
                && isInDoubt(group)
                && clock.nowNs() - startNs < JobStatus.DEFAULT_LEASE_MS * 1_000_000L;
    }

    /** Whether jobs were loaded since the last call that workers with streams may have. */
    public boolean takeNeedForInquiry() {
        boolean before = needsInquiry;
        needsInquiry = false;
        return before;
    }

    /** To be called about once a second. */
    void tick() {
        claimedGroups.removeIf(group -> spill.jobs(Table.JOBS, group) == 0);
        if (!spill.hasReplicas()) {
            claimedJobs.clear();
        }
    }

    public long bytes() {
        return (long) CLAIMED_BYTES * claimedJobs.size();
    }
}
