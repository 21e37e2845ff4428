package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.context.JobDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The one wait for the disk and the standby, which work at the same time. Does no I/O. Not thread-safe. */
public final class Durability {
    /** What the standby must have. The disk commits all changes in each case. */
    public enum Scope {
        /** The jobs and ids that were added. */
        ADDITIONS,
        /** Also the changes and removals. */
        CHANGES,
        /** The additions, unless the standby lags. A draining owner that waited longer would end with jobs that it has not sent. */
        HANDOVER
    }

    /**
     * How safe the changes are.
     *
     * @param replica where the standby has them
     * @param failure why the disk of this node does not have them
     */
    public record Outcome(Replicator.Kept replica, Optional<String> failure) {
        public boolean isCommitted() {
            return failure.isEmpty();
        }
    }

    /** Joins the two answers. */
    private static final class Wait {
        private final Consumer<Outcome> proceed;
        private int missing = 2;
        private Replicator.Kept replica;
        private Optional<String> failure = Optional.empty();

        Wait(Consumer<Outcome> proceed) {
            this.proceed = proceed;
        }

        void onCopied(Replicator.Kept kept) {
            replica = kept;
            onAnswer();
        }

        void onCommitted(Optional<String> problem) {
            failure = problem;
            onAnswer();
        }

        private void onAnswer() {
            if (--missing == 0) {
                proceed.accept(new Outcome(replica, failure));
            }
        }
    }

    private final JobDisk disk;
    private final Replicator replicator;
    private final List<Runnable> failed = new ArrayList<>();

    Durability(JobDisk disk, Replicator replicator) {
        this.disk = disk;
        this.replicator = replicator;
    }

    /** Runs an action when disk and standby have answered for the changes so far. */
    public void await(Scope scope, Consumer<Outcome> proceed) {
        Wait wait = new Wait(proceed);
        disk.whenCommitted(wait::onCommitted);
        if (scope == Scope.CHANGES) {
            replicator.onAdded(new Replica.Barrier());
        }
        if (scope == Scope.HANDOVER) {
            replicator.whenCopiedOrLagging(wait::onCopied);
        } else {
            replicator.whenCopied(wait::onCopied);
        }
    }

    /**
     * Writes rows when the standby has received their jobs, and waits for both commits. This is for a job that continues under another number if this node ends,
     * because its sender submits it again: a row without a replica would return beside that one.
     */
    public void awaitReplicaFirst(Runnable write, Consumer<Outcome> proceed) {
        Wait wait = new Wait(proceed);
        replicator.whenCopied(wait::onCopied);
        replicator.whenReceived(() -> {
            write.run();
            disk.whenCommitted(wait::onCommitted);
        });
    }

    /** Writes rows when the standby has committed their jobs. Otherwise it could return from a power loss with the predecessors of these. */
    void awaitStoredReplicaFirst(Runnable write, Consumer<Outcome> proceed) {
        replicator.whenCopied(kept -> {
            write.run();
            disk.whenCommitted(failure -> proceed.accept(new Outcome(kept, failure)));
        });
    }

    /** Runs an action when disk and standby have all changes so far, however often the commit has to be repeated. */
    void awaitSuccess(Runnable proceed) {
        await(Scope.CHANGES, outcome -> {
            if (outcome.isCommitted()) {
                proceed.run();
            } else {
                failed.add(proceed);
            }
        });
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
