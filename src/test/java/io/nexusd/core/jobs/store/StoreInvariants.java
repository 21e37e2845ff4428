package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.store.Job.State;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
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
        for (Job job : all) {
            require(table.queueOf(job).jobs(job.state).contains(job), job, "is not in the index of its state");
            // A failed job that an operator moves is unconfirmed in its new group, until CONFIRM makes it failed again.
            require(
                    job.state == State.LEAVING
                            || job.state == State.UNCONFIRMED
                            || job.status.isFailed() == (job.state == State.FAILED),
                    job,
                    "has another status");
            require(job.mayRun() || job.isLeaving == (job.state == State.LEAVING), job, "is both offered and leaving");
            require(
                    job.isInOrder() == (job.order != null && !job.status.isFailed()),
                    job,
                    "has a wrong place in its key");
        }
        if (!table.keyQueues.hasChanged()) {
            checkKeys(all);
        }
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

    /** Compares the store with a disk that has all its changes. A job whose publish is open may have no row yet. */
    public static void checkRows(JobStore store, long rows, BiPredicate<String, Long> hasRow) {
        long written = 0;
        for (Job job : store.all()) {
            boolean isWritten = hasRow.test(job.id.group(), job.row);
            require(isWritten || job.state == State.UNCONFIRMED, job, "has no row");
            written += isWritten ? 1 : 0;
        }
        equal(
                "jobs with a row",
                written
                        + store.leftRows()
                        + store.spill().runs().stream()
                                .filter(RunId::isOwn)
                                .mapToLong(store::spilled)
                                .sum(),
                rows);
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
