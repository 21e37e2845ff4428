package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/** The jobs of one group that this node owns, by state. Not thread-safe. */
public final class GroupQueue {

    private static final Comparator<Job> BY_TIME =
            Comparator.<Job>comparingLong(job -> job.dueNs).thenComparing(Job.OLDEST_FIRST);

    public final String group;

    /** The name of the group, without its filter. */
    public final String name;

    private final TreeSet<Job> waiting = new TreeSet<>(Job.OLDEST_FIRST);
    private final TreeSet<Job> timed = new TreeSet<>(BY_TIME);
    private final TreeSet<Job> failed = new TreeSet<>(BY_TIME);
    private final TreeSet<Job> detached = new TreeSet<>(BY_TIME);
    private final Map<NodeId, Set<Job>> avoiding = new HashMap<>();
    private final Set<Job> uncertain = new LinkedHashSet<>();
    private final Set<Job> leased = new LinkedHashSet<>();
    private final Set<Job> unconfirmed = new LinkedHashSet<>();
    private final Set<Job> blocked = new LinkedHashSet<>();

    /** Gets each change of {@link #scheduledBytes}. */
    private final LongConsumer onScheduled;

    long bytes;
    long failedBytes;

    long scheduledBytes;
    long done;

    /** Until when publishers do not wait for its workers; null if they do. */
    private Long slowUntilNs;

    long redelivered;
    long deadLetters;
    long progressNs;

    GroupQueue(String group, long nowNs, LongConsumer onScheduled) {
        this.group = group;
        this.onScheduled = onScheduled;
        name = SharedFilter.of(group).map(SharedFilter::group).orElse("");
        progressNs = nowNs;
    }

    /** Changes the state of a job. */
    void move(Job job, State state, NodeId node, long dueNs) {
        if (job.state != State.NEW) {
            index(job.state).remove(job);
        }
        if (job.state == State.AVOIDING) {
            avoiding.computeIfPresent(job.node, (avoided, jobs) -> jobs.remove(job) && jobs.isEmpty() ? null : jobs);
        }
        boolean isDelayed =
                state == State.DELAYED || (state == State.UNCONFIRMED && job.status.phase() == JobStatus.Phase.DELAYED);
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
            index(state).add(job);
        }
        if (state == State.AVOIDING) {
            avoiding.computeIfAbsent(node, avoided -> new LinkedHashSet<>()).add(job);
        }
    }

    /** The jobs in a state. Delayed and avoiding ones are kept together. */
    public Set<Job> jobs(State state) {
        return Collections.unmodifiableSet(index(state));
    }

    /** Whether a job is in one of these states. */
    boolean hasAny(State... states) {
        return Arrays.stream(states).anyMatch(state -> !index(state).isEmpty());
    }

    private Set<Job> index(State state) {
        return switch (state) {
            case WAITING -> waiting;
            case DELAYED, AVOIDING -> timed;
            case UNCERTAIN -> uncertain;
            case UNCONFIRMED -> unconfirmed;

            case BLOCKED -> blocked;
            case LEASED -> leased;
            case DETACHED -> detached;
            case FAILED -> failed;
            case NEW, CLOSED -> Set.of();
        };
    }

    /** The delayed or avoiding job whose time comes first. */
    Job firstTimed() {
        return timed.first();
    }

    public int availableFor(NodeId node) {
        int available = waiting.size();
        for (Map.Entry<NodeId, Set<Job>> entry : avoiding.entrySet()) {
            available += entry.getKey().equals(node) ? 0 : entry.getValue().size();
        }
        return available;
    }

    /** The next job for a node, or null. */
    public Job nextFor(NodeId node) {
        for (Map.Entry<NodeId, Set<Job>> entry : avoiding.entrySet()) {
            if (!entry.getKey().equals(node)) {
                return entry.getValue().iterator().next();
            }
        }
        return waiting.isEmpty() ? null : waiting.first();
    }

    /** The job that is dropped first, or null if workers may have all of them. */
    public Job oldest() {
        if (!waiting.isEmpty()) {
            return waiting.first();
        }
        return !blocked.isEmpty() ? blocked.iterator().next() : timed.isEmpty() ? null : timed.first();
    }

    /** The waiting job that would start last; null if there is none. */
    Job newest() {
        return waiting.isEmpty() ? null : waiting.last();
    }

    /** The failed jobs, in the order of their failures. */
    NavigableSet<Job> failed() {
        return failed;
    }

    /** A detached job whose lease ends before this time; null if there is none. */
    public Job overdueBy(long ns) {
        return !detached.isEmpty() && detached.first().dueNs - ns <= 0 ? detached.first() : null;
    }

    /** Whether a delay or a lease ends before this time. */
    public boolean isDueBy(long ns) {
        return wakesBy(ns) || overdueBy(ns) != null;
    }

    /** Passes on when the next delay ends, and when the next lease of a detached job does. */
    public void forNextEnds(LongConsumer action) {
        if (!timed.isEmpty()) {
            action.accept(timed.first().dueNs);
        }
        if (!detached.isEmpty()) {
            action.accept(detached.first().dueNs);
        }
    }

    boolean wakesBy(long ns) {
        return !timed.isEmpty() && timed.first().dueNs - ns <= 0;
    }

    public int delayed() {
        return timed.size() - avoiding.values().stream().mapToInt(Set::size).sum();
    }

    /** The number of jobs that are neither running nor failed. */
    public int queued() {
        return waiting.size() + timed.size() + uncertain.size() + unconfirmed.size() + blocked.size();
    }

    public long bytes() {
        return bytes;
    }

    public long scheduledBytes() {
        return scheduledBytes;
    }

    public long done() {
        return done;
    }

    public long redelivered() {
        return redelivered;
    }

    public long deadLetters() {
        return deadLetters;
    }

    public boolean hasSlowWorkers(long nowNs) {
        return slowUntilNs != null && slowUntilNs - nowNs > 0;
    }

    public void setSlowWorkersUntil(long untilNs) {
        slowUntilNs = untilNs;
    }

    /** When a job was last done or given up. */
    public long progressNs() {
        return progressNs;
    }

    public static GroupQueue empty() {
        return new GroupQueue("", 0, change -> {});
    }
}
