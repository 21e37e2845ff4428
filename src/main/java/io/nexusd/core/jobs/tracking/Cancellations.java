package io.nexusd.core.jobs.tracking;

import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobStore;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Follows the cancelled jobs that a worker may have: has their handlers stopped, and ends each when no worker has it. Does no I/O. Not thread-safe. */
final class Cancellations {
    private final JobStore store;
    private final Outbox outbox;
    private final Set<Job> stopping = new LinkedHashSet<>();
    private final Set<Job> moved = new LinkedHashSet<>();

    Cancellations(JobStore store, Outbox outbox) {
        this.store = store;
        this.outbox = outbox;
    }

    void onMoved(Job job) {
        if (job.isOpen() && job.isCancelled()) {
            stopping.add(job);
            moved.add(job);
        } else if (!stopping.isEmpty()) {
            stopping.remove(job);
        }
    }

    boolean isDue() {
        return !moved.isEmpty();
    }

    void advance() {
        if (!isDue()) {
            return;
        }
        List<Job> due = List.copyOf(moved);
        moved.clear();
        for (Job job : due) {
            switch (job.state()) {
                case LEASED -> outbox.stop(job.node(), job.id);
                case WAITING, DELAYED, AVOIDING, BLOCKED, FAILED -> store.cancel(job);
                case NEW, UNCONFIRMED, UNCERTAIN, DETACHED, CLOSED -> {}
            }
        }
    }

    /** Repeats the orders to stop, since notes may be lost. To be called about once a second. */
    void tick() {
        moved.addAll(stopping);
    }
}
