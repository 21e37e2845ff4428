package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.context.JobDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The one wait for the disk and the replicas, which work at the same time. Does no I/O. Not thread-safe. */
public final class Durability {
    /** What the replicas must have. The disk commits all changes in each case. */
    public enum Scope {
        /** The jobs and ids that were added. */
        ADDITIONS,
        /** Also the statuses and the ends. */
        CHANGES
    }

    /** Where another node has something, the worst first. */
    public enum Kept {
        NOWHERE,
        IN_MEMORY,
        ON_DISK
    }

    /**
     * How safe the changes are.
     *
     * @param replica where another node has acknowledged them
     * @param mayBeCopied whether another node may have some, even without an acknowledgement
     * @param failure why the disk of this node does not have them
     */
    public record Outcome(Kept replica, boolean mayBeCopied, Optional<String> failure) {
        public boolean isCommitted() {
            return failure.isEmpty();
        }
    }

    /** When the rows of this node are written. */
    private enum Order {
        AT_ONCE,
        AFTER_RECEIPT,
        AFTER_ANSWER
    }

    private final class Wait {
        private final Spans spans;
        private final int count;
        private final Order order;
        private final Runnable write;
        private final Consumer<Outcome> proceed;
        private boolean isWritten;
        private boolean hasDiskAnswered;
        private Optional<String> failure = Optional.empty();

        Wait(Spans spans, Order order, Runnable write, Consumer<Outcome> proceed) {
            this.spans = spans;
            count = spans.size();
            this.order = order;
            this.write = write;
            this.proceed = proceed;
        }

        void commit() {
            isWritten = true;
            write.run();
            flush.run();
            disk.whenCommitted(problem -> {
                hasDiskAnswered = true;
                failure = problem;
            });
        }

        /** Returns whether it has ended. */
        boolean advance() {
            boolean isAnswered = spans.areAnswered(count);
            if (!isWritten && (order == Order.AFTER_RECEIPT ? spans.areReceived(count) : isAnswered)) {
                commit();
            }
            if (isAnswered && hasDiskAnswered) {
                proceed.accept(outcome());
            }
            return isAnswered && hasDiskAnswered;
        }

        private Outcome outcome() {
            return new Outcome(count == 0 ? expected.get() : spans.kept(count), spans.mayBeCopied(count), failure);
        }
    }

    private final JobDisk disk;
    private final Runnable flush;
    private final Supplier<List<Progress>> open;
    private final Supplier<List<Progress>> changed;
    private final Supplier<Kept> expected;
    private final List<Runnable> failed = new ArrayList<>();
    private List<Wait> waits = new ArrayList<>();
    private boolean isReplicaRequired;

    /** The spans of the last wait and their scope; null if a node may have answered since. */
    private Spans latest;

    private Scope latestScope;

    /**
     * Creates the waits of a node.
     *
     * @param flush passes all changed heads to the disk
     * @param open all that has unanswered changes
     * @param changed at least those of them that have changed since the last call of either
     * @param expected where a new job would be kept
     */
    Durability(
            JobDisk disk,
            Runnable flush,
            Supplier<List<Progress>> open,
            Supplier<List<Progress>> changed,
            Supplier<Kept> expected) {
        this.changed = changed;
        this.disk = disk;
        this.flush = flush;
        this.open = open;
        this.expected = expected;
    }

    /** Runs an action, never at once, when disk and replicas have answered for the changes so far. */
    public void await(Scope scope, Consumer<Outcome> proceed) {
        begin(scope, Order.AT_ONCE, () -> {}, proceed);
    }

    /**
     * Writes rows when the replica has received their jobs, and waits for both commits. This is for a job that its sender submits to another
     * node if this node ends: a row without a replica would return beside that second job.
     */
    public void awaitReplicaFirst(Runnable write, Consumer<Outcome> proceed) {
        begin(Scope.ADDITIONS, disk.isOn() ? Order.AFTER_RECEIPT : Order.AT_ONCE, write, proceed);
    }

    /** Writes rows when the replica has committed their jobs. Otherwise it could return from a power loss with the predecessors of these. */
    public void awaitStoredReplicaFirst(Runnable write, Consumer<Outcome> proceed) {
        begin(Scope.ADDITIONS, Order.AFTER_ANSWER, write, proceed);
    }

    private void begin(Scope scope, Order order, Runnable write, Consumer<Outcome> proceed) {
        boolean extendsLatest = latest != null && scope == latestScope;
        latest = extendsLatest ? latest : new Spans();
        latestScope = scope;
        (extendsLatest ? changed : open)
                .get()
                .forEach(progress -> latest.add(progress, scope == Scope.CHANGES ? progress.changed : progress.added));
        Wait wait = new Wait(latest, order, write, proceed);
        waits.add(wait);
        if (order == Order.AT_ONCE) {
            wait.commit();
        }
    }

    /** Runs an action when disk and replicas have all changes so far, however often the commit has to be repeated. */
    public void awaitSuccess(Runnable proceed) {
        await(Scope.CHANGES, outcome -> {
            if (outcome.isCommitted()) {
                proceed.run();
            } else {
                failed.add(proceed);
            }
        });
    }

    /** Changes may have been answered or given up, so the next wait covers only those that are still open. */
    void onAnswers() {
        latest = null;
    }

    /** Notes that a publish among the present waits is refused unless it gets a replica. */
    public void requireReplica() {
        isReplicaRequired = true;
    }

    /** Whether a publish has required a replica since the last time at which nobody waited. */
    boolean isReplicaRequired() {
        return isReplicaRequired;
    }

    boolean wantsReceipt() {
        for (Wait wait : waits) {
            if (!wait.isWritten && wait.order == Order.AFTER_RECEIPT) {
                return true;
            }
        }
        return false;
    }

    boolean isWaiting() {
        return !waits.isEmpty();
    }

    /** Ends the waits that are over, and returns whether there were any. Their actions may begin further waits. */
    boolean release() {
        onAnswers();
        if (waits.isEmpty()) {
            return false;
        }
        List<Wait> earlier = waits;
        waits = new ArrayList<>();
        List<Wait> left = new ArrayList<>();
        for (Wait wait : earlier) {
            if (!wait.advance()) {
                left.add(wait);
            }
        }
        waits.addAll(0, left);
        isReplicaRequired &= !waits.isEmpty();
        return left.size() < earlier.size();
    }

    /** To be called about once a second. */
    void tick() {
        if (!failed.isEmpty() && !disk.isFailing()) {
            List<Runnable> due = List.copyOf(failed);
            failed.clear();
            awaitSuccess(() -> due.forEach(Runnable::run));
        }
    }
}
