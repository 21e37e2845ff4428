package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.sim.world.Stores;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What holds for a store between any two turns of its event loop. */
public final class StoreInvariants {
    private StoreInvariants() {}

    /** Recounts the jobs in memory, and compares the result with the indexes and sums. */
    public static void checkMemory(JobStore store) {
        JobTable table = store.table();
        long indexed = 0;
        for (GroupQueue queue : store.queues()) {
            List<Job> jobs = Stream.of(State.values())
                    .filter(state -> state != State.AVOIDING)
                    .flatMap(state -> queue.jobs(state).stream())
                    .toList();
            indexed += jobs.size();
            equal("bytes of " + queue.group, queue.bytes, bytes(jobs, job -> true));
            equal("failed bytes of " + queue.group, queue.failedBytes, bytes(jobs, job -> job.state == State.FAILED));
            equal("scheduled bytes of " + queue.group, queue.scheduledBytes, bytes(jobs, job -> job.isScheduled));
        }
        Collection<Job> all = store.all();
        equal("indexed jobs", indexed, all.size());
        equal("bytes", table.bytes, bytes(all, job -> true));
        equal("inherited bytes", table.inheritedBytes, bytes(all, job -> job.isInherited));
        equal("failed bytes", table.failedBytes, bytes(all, job -> job.state == State.FAILED));
        equal("scheduled bytes", table.scheduledBytes, bytes(all, job -> job.isScheduled));
        equal("ordered bytes", table.keyQueues.jobBytes(), bytes(all, Job::isInOrder));
        checkIndexes(store);
        for (Job job : all) {
            require(table.queueOf(job).jobs(job.state).contains(job), job, "is not in the index of its state");
            // A failed job that an operator moves is unconfirmed in its new group, until CONFIRM makes it failed again.
            require(
                    job.state == State.UNCONFIRMED || job.status.isFailed() == (job.state == State.FAILED),
                    job,
                    "has another status");
            require(
                    !job.isLeaving() || job.state == State.LEASED || job.state == State.UNCONFIRMED,
                    job,
                    "is offered without its segment");
            require(
                    job.equals(job.owned.job(job.slot)) && !job.owned.isUnloaded(job.slot),
                    job,
                    "is also on the disk alone");
            require(
                    job.isInOrder() == (job.order != null && !job.status.isFailed()),
                    job,
                    "has a wrong place in its key");
        }
        checkBacklog(store);
        if (!table.keyQueues.hasChanged()) {
            checkKeys(all);
        }
    }

    private static void checkIndexes(JobStore store) {
        JobTable table = store.table();
        List<Job> leased = store.select(job -> job.state == State.LEASED);
        equal("leased jobs", table.leased, leased.size());
        equal(
                "leases of nodes",
                table.leasedByNode.values().stream().mapToInt(Set::size).sum(),
                leased.size());
        leased.forEach(job ->
                require(table.leasedByNode.get(job.node).contains(job), job, "is not among the leases of its node"));
        table.unresolved.forEach(job -> require(job.state == State.UNCERTAIN, job, "counts as unresolved"));
        equal(
                "uncertain twins",
                table.uncertainTwins,
                store.select(Job::mayBeDoneElsewhere).size());
    }

    /** An offered job is the first of its key, and no other one of that key is offered or may run. */
    private static void checkKeys(Collection<Job> all) {
        Map<KeyQueues.KeyQueue, Job> offered = new HashMap<>();
        all.stream().filter(job -> job.isInOrder() && isOffered(job)).forEach(job -> offered.put(job.keyQueue, job));
        for (Job job : all) {
            Job first = offered.get(job.keyQueue);
            if (first != null && !first.equals(job)) {
                require(
                        !isOffered(job) && !job.mayRun() && job.order.number() >= first.order.number(),
                        job,
                        "is passed by " + first.id);
            }
        }
    }

    private static boolean isOffered(Job job) {
        return job.state == State.WAITING || job.state == State.DELAYED || job.state == State.AVOIDING;
    }

    /** Each job of an owned segment is in memory, on the disk alone, or being replaced. */
    private static void checkBacklog(JobStore store) {
        long unloaded = 0;
        for (OwnedSegment owned : store.segments().all()) {
            BitSet known = owned.unloaded();
            unloaded += known.cardinality();
            BitSet attempted = owned.unloaded();
            attempted.and(owned.attempted);
            equal("attempted jobs of " + owned.segment, owned.attempted.cardinality(), attempted.cardinality());
            known.or(owned.reserved);
            owned.loaded().forEach(job -> known.set(job.slot));
            BitSet unknown = owned.segment.bodies();
            unknown.andNot(known);
            equal("forgotten jobs of " + owned.segment, 0, owned.isOwned ? unknown.cardinality() : 0);
        }
        equal("jobs on the disk alone", store.spilled(), unloaded);
    }

    /** Whether ends wait for the next commit. */
    public static boolean defersEnds(JobStore store) {
        return (int) Stores.field(Stores.field(Stores.field(store, "replication"), "deferredEnds"), "ends") > 0;
    }

    /** Compares the segments with a disk that has all their changes, given its number of rows with a body. */
    public static void checkRows(SegmentTable table, long rows) {
        boolean areFlushed = ((Set<?>) Stores.field(table, "unflushed")).isEmpty();
        if (areFlushed && table.all().stream().allMatch(Segment::isRead)) {
            equal(
                    "jobs with a row",
                    table.all().stream()
                            .mapToLong(segment -> segment.bodies().stream()
                                    .filter(segment::isOnDisk)
                                    .count())
                            .sum(),
                    rows);
        }
    }

    private static long bytes(Collection<Job> jobs, Predicate<Job> condition) {
        return jobs.stream()
                .filter(condition)
                .mapToLong(job -> Job.bytes(job.message))
                .sum();
    }

    private static void equal(String what, long stated, long counted) {
        if (stated != counted) {
            throw new AssertionError(what + ": the store states " + stated + ", but there are " + counted);
        }
    }

    private static void require(boolean holds, Job job, String problem) {
        if (!holds) {
            throw new AssertionError(job.id + " in the state " + job.state + " " + problem);
        }
    }
}
