package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.model.JobStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;

/**
 * Records the leases of workers on this node as deliveries, on the disk and the replica, because a job may take down both its worker and its
 * owner. Long leases of other nodes are recorded too, since these may be out of reach when the next owner asks. Does no I/O. Not thread-safe.
 */
final class LeaseWrites {
    /** Most leases end sooner, and cost no write. */
    private static final long GRACE_NS = 20_000_000L;

    private static final long REMOTE_GRACE_NS = 500_000_000L;

    private record Lease(Job job, long dueNs) {}

    private final MeshClock clock;
    private final BiConsumer<Job, JobStatus> write;
    private final Deque<Lease> unwritten = new ArrayDeque<>();
    private final Deque<Lease> remote = new ArrayDeque<>();

    LeaseWrites(MeshClock clock, BiConsumer<Job, JobStatus> write) {
        this.clock = clock;
        this.write = write;
    }

    /** A job that has run before, or whose owner has ended, is recorded at once. */
    void add(Job job) {
        if (job.status.deliveries() > 0 || job.isInherited) {
            write(job);
        } else {
            unwritten.add(new Lease(job, clock.nowNs() + GRACE_NS));
        }
    }

    void addRemote(Job job) {
        if (job.order != null) {
            // After a power loss, a second run would overlap with the first, or with the next job of its key.
            unwritten.add(new Lease(job, clock.nowNs() + GRACE_NS));
        } else if (job.holdMs > 0) {
            remote.add(new Lease(job, clock.nowNs() + REMOTE_GRACE_NS));
        }
    }

    void write(Job job) {
        job.isLeaseCopied = true;
        write.accept(job, job.running());
    }

    /** Returns whether leases of this node or of ordered jobs wait for their time. For the others, the next tick is soon enough. */
    boolean advance(boolean isDraining) {
        writeDue(remote, clock.nowNs() + (isDraining ? REMOTE_GRACE_NS : 0));
        writeDue(unwritten, clock.nowNs());
        return !unwritten.isEmpty();
    }

    private void writeDue(Deque<Lease> leases, long byNs) {
        for (; !leases.isEmpty(); leases.remove()) {
            Job job = leases.element().job();
            if (job.state == Job.State.LEASED && (job.isInSession || job.holdMs > 0) && !job.isLeaseCopied) {
                if (leases.element().dueNs() - byNs > 0) {
                    return;
                }
                write(job);
            }
        }
    }
}
