package io.nexusd.core.jobs;

import io.nexusd.core.jobs.Job.State;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** The jobs of one group that this node owns, by state. Not thread-safe. */
final class GroupQueue {
    /** Enough for an offer and a pull. */
    private static final long AVOID_NS = 250_000_000L;

    private static final Comparator<Job> BY_TIME =
            Comparator.<Job>comparingLong(job -> job.dueNs).thenComparing(Job.OLDEST_FIRST);

    final String group;

    /** The name of the group, without its filter. */
    final String name;
    /** The nodes that will pull when they have credit. */
    final Set<NodeId> offered = new HashSet<>();
    /** Those of them that have not answered the offer yet, and since when. */
    final Map<NodeId, Long> asked = new HashMap<>();

    private final TreeSet<Job> waiting = new TreeSet<>(Job.OLDEST_FIRST);
    private final TreeSet<Job> timed = new TreeSet<>(BY_TIME);
    private final TreeSet<Job> failed = new TreeSet<>(BY_TIME);
    private final Map<NodeId, Set<Job>> avoiding = new HashMap<>();
    private final Set<Job> uncertain = new LinkedHashSet<>();
    private final Set<Job> leased = new LinkedHashSet<>();
    private final Set<Job> held = new LinkedHashSet<>();
    private final Set<Job> blocked = new LinkedHashSet<>();

    /** Gets each change of {@link #scheduledBytes}. */
    private final LongConsumer onScheduled;

    long bytes;
    long failedBytes;
    long scheduledBytes;
    long done;
    long redelivered;
    long deadLetters;
    long progressNs;
    int turn;
    /** In a group that spreads: the jobs that each worker of this node has got beyond each of the others. */
    double lead;

    GroupQueue(String group, long nowNs, LongConsumer onScheduled) {
        this.group = group;
        this.onScheduled = onScheduled;
        name = SharedFilter.of(group).map(SharedFilter::group).orElse("");
        progressNs = nowNs;
    }

    /** Changes the state of a job. */
    void move(Job job, State state, NodeId node, long dueNs) {
        if (job.state != State.CLOSED) {
            jobs(job.state).remove(job);
        }
        if (job.state == State.AVOIDING) {
            avoiding.computeIfPresent(job.node, (avoided, jobs) -> jobs.remove(job) && jobs.isEmpty() ? null : jobs);
        }
        boolean isDelayed =
                state == State.DELAYED || (state == State.HELD && job.status.phase() == JobStatus.Phase.DELAYED);
        if (job.isScheduled != (isDelayed && job.status.deliveries() == 0)) {
            job.isScheduled = !job.isScheduled;
            long change = job.isScheduled ? Job.bytes(job.message) : -Job.bytes(job.message);
            scheduledBytes += change;
            onScheduled.accept(change);
        }
        job.state = state;
        job.node = node;
        job.dueNs = dueNs;
        if (state != State.CLOSED) {
            jobs(state).add(job);
        }
        if (state == State.AVOIDING) {
            avoiding.computeIfAbsent(node, avoided -> new LinkedHashSet<>()).add(job);
        }
    }

    /** The jobs in a state. Delayed and avoiding ones are kept together. */
    Set<Job> jobs(State state) {
        return switch (state) {
            case WAITING -> waiting;
            case DELAYED, AVOIDING -> timed;
            case UNCERTAIN -> uncertain;
            case HELD -> held;
            case BLOCKED -> blocked;
            case LEASED -> leased;
            case FAILED -> failed;
            case CLOSED -> Set.of();
        };
    }

    /** Ends the delays that have passed; returns whether others remain. */
    boolean wake(long nowNs) {
        while (!timed.isEmpty() && timed.first().dueNs - nowNs <= 0) {
            Job job = timed.first();
            if (job.state == State.DELAYED && job.node != null) {
                move(job, State.AVOIDING, job.node, nowNs + AVOID_NS);
            } else {
                move(job, State.WAITING, null, 0);
            }
        }
        return !timed.isEmpty();
    }

    int availableFor(NodeId node) {
        int available = waiting.size();
        for (Map.Entry<NodeId, Set<Job>> entry : avoiding.entrySet()) {
            available += entry.getKey().equals(node) ? 0 : entry.getValue().size();
        }
        return available;
    }

    /** The next job for a node, or null. */
    Job nextFor(NodeId node) {
        for (Map.Entry<NodeId, Set<Job>> entry : avoiding.entrySet()) {
            if (!entry.getKey().equals(node)) {
                return entry.getValue().iterator().next();
            }
        }
        return waiting.isEmpty() ? null : waiting.first();
    }

    /** The job that is dropped first, or null if workers may have all of them. */
    Job oldest() {
        if (!waiting.isEmpty()) {
            return waiting.first();
        }
        return !blocked.isEmpty() ? blocked.iterator().next() : timed.isEmpty() ? null : timed.first();
    }

    /** The failed jobs, in the order of their failures. */
    NavigableSet<Job> failed() {
        return failed;
    }

    /** Whether a delay ends before this time. */
    boolean isDueBy(long ns) {
        return !timed.isEmpty() && timed.first().dueNs - ns <= 0;
    }

    int delayed() {
        return timed.size() - avoiding.values().stream().mapToInt(Set::size).sum();
    }

    /** The number of jobs that are neither leased nor failed. */
    int queued() {
        return waiting.size() + timed.size() + uncertain.size() + held.size() + blocked.size();
    }
}
