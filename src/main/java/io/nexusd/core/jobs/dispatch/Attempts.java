package io.nexusd.core.jobs.dispatch;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.store.Ending;
import io.nexusd.core.jobs.store.GroupQueue;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.proto.jobs.WorkerTerms;
import java.util.function.BiConsumer;

/** The owner's side of the end of a lease: the job is done, is delivered again, or has failed. Does no I/O. Not thread-safe. */
public final class Attempts {
    static final String NODE_ENDED = "the node of its worker has ended";

    /** With the time until its node counts as dead, enough for a client to notice a silent connection and to resume. */
    static final int CLAIM_MS = 7000;

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobStore store;
    final ClaimWaits claims;

    /** Gets the progress of the running attempt of a job. */
    BiConsumer<Job, JobData> onProgress = (job, progress) -> {};

    public Attempts(NotePeers peers, GroupTable groups, JobStore store) {
        this.peers = peers;
        this.groups = groups;
        this.store = store;
        claims = new ClaimWaits(peers, groups);
    }

    public void onProgress(BiConsumer<Job, JobData> action) {
        onProgress = action;
    }

    /** How long a job stays with a worker whose node has ended: until that could have claimed it, and with a key for a whole lease. */
    static int holdMs(WorkerTerms terms, boolean isOrdered) {
        int leaseMs = terms.getLeaseMs() > 0 ? terms.getLeaseMs() : JobStatus.DEFAULT_LEASE_MS;
        return Math.max(isOrdered ? leaseMs : 0, terms.getClaims() ? CLAIM_MS : 0);
    }

    private void onRunning(Job job, NodeId node, JobStatus reported) {
        JobStatus own = job.status();
        int holdMs = reported.hasLease()
                ? reported.lease().durationMs()
                : holdMs(WorkerTerms.getDefaultInstance(), job.order != null);
        if (job.state() != State.LEASED && !own.isFailed() && own.lease().holder() == 0) {
            store.claim(
                    job,
                    node,
                    reported.deliveries() > 0
                            ? Math.max(reported.deliveries(), own.deliveries())
                            : own.deliveries() + 1,
                    holdMs);
        } else if (job.state() == State.LEASED && job.node().equals(node)) {
            store.setHold(job, holdMs);
        }
    }

    /** Whether a report is about the attempt that an earlier owner has recorded as running. */
    private static boolean endsLease(Job job, JobStatus reported) {
        JobStatus own = job.status();
        return own.hasLease() && own.lease().holder() == 0 && reported.deliveries() == own.deliveries();
    }

    /**
     * Whether a report postpones that attempt, and so does not count it. No later attempt begins during the delay,
     * whereas a release without a delay may be of an earlier delivery with the same number.
     */
    private boolean postponesLease(Job job, JobStatus reported) {
        return job.state() != State.LEASED
                && !reported.hasLease()
                && reported.error().isEmpty()
                && reported.delayMs(peers.clock().nowNs()) > 0
                && endsLease(job, reported.started());
    }

    /** Ends the leases of detached jobs whose time has passed. */
    void expire(GroupQueue queue) {
        long nowNs = peers.clock().nowNs();
        for (Job job = queue.overdueBy(nowNs); job != null; job = queue.overdueBy(nowNs)) {
            String error = job.status().lease().holder() == 0 ? NODE_ENDED : "its lease has ended without a report";
            store.noteLateHolder(job);
            takeBack(job, JobStatus.due(job.status().deliveries(), 0, error, nowNs));
        }
    }

    /** Applies what a node reports. Returns whether a job came back from a session of this node, so that it stays in the ledger. */
    public boolean onOutcome(NodeId from, JobOutcome outcome) {
        Job job = store.get(outcome.job());
        // Only an end is worth a read.
        if (job == null && isEnd(outcome)) {
            store.lateAcknowledgements().load(outcome.job(), 0, () -> apply(store.get(outcome.job()), from, outcome));
            return false;
        }
        return apply(job, from, outcome);
    }

    private static boolean isEnd(JobOutcome outcome) {
        return outcome.result() == Result.DONE || outcome.result() == Result.GIVEN_UP;
    }

    /** The job is null if it is not in memory. */
    private boolean apply(Job job, NodeId from, JobOutcome outcome) {
        if (job == null) {
            onAbsent(from, outcome);
            return false;
        }
        switch (outcome.result()) {
            case RUNNING -> {
                onRunning(job, from, outcome.status());
                if (job.state() == State.LEASED
                        && job.node().equals(from)
                        && job.attempts() == outcome.status().deliveries()) {
                    outcome.data().ifPresent(progress -> onProgress.accept(job, progress));
                }
            }
            case DONE, GIVEN_UP -> {
                if (job.isTracked && outcome.data().isEmpty()) {
                    onOtherAdmissionDone(job);
                } else if (job.isTracked) {
                    store.complete(job, outcome.result() == Result.DONE, Ending.of(outcome));
                } else {
                    store.complete(job, outcome.result() == Result.DONE);
                }
            }
            case RETURNED, FAILED -> {
                if (job.state() == State.LEASED && job.node().equals(from)) {
                    boolean wasInSession = job.isInSession();
                    takeBack(job, outcome.status());
                    return wasInSession;
                }
                if (endsLease(job, outcome.status())) {
                    store.merge(job, next(job, outcome.status()));
                } else if (postponesLease(job, outcome.status())) {
                    store.merge(job, outcome.status().withError(job.status().error()));
                } else {
                    merge(job, outcome.status());
                }
            }
        }
        return false;
    }

    /** Applies a report about a job that is not in memory. */
    private void onAbsent(NodeId from, JobOutcome outcome) {
        if (outcome.result() != Result.RUNNING && !outcome.status().hasLease()) {
            int attempt = isEnd(outcome) ? Integer.MAX_VALUE : outcome.status().deliveries();
            store.keyQueues().endHold(outcome.job(), from, attempt);
        }
    }

    /**
     * The first owner of a repeated job says that it is done. That owner has the outcome, so the repeated job leaves none. Any other tracked job
     * is a copy of the first admission, and ends only with its result or with the outcome.
     */
    private void onOtherAdmissionDone(Job job) {
        if (job.mayBeDoneElsewhere()) {
            store.complete(job, true);
        }
    }

    /** Takes over what another node knows of a job that is not running, if that is more recent. */
    public void merge(Job job, JobStatus other) {
        JobStatus own = job.status();
        long nowNs = peers.clock().nowNs();
        boolean isLater = other.isFailed()
                || other.deliveries() > own.deliveries()
                || (other.deliveries() == own.deliveries() && other.delayMs(nowNs) > own.delayMs(nowNs));
        if (isLater && job.state() != State.LEASED && !own.isFailed()) {
            store.merge(job, next(job, other));
        }
    }

    /** Ends the lease of a job that was not done. */
    void takeBack(Job job, JobStatus reported) {
        JobStatus status = next(job, reported);
        GroupTable.Group group = groups.get(job.id.group());
        if (job.isCancelled() && !status.hasLease()) {
            // It ends as soon as it waits. A client releases it, which would take back an attempt that was reported.
            store.retry(job, JobStatus.due(Math.max(status.deliveries(), job.attempts()), 0, status.error(), 0), false);
        } else if (status.isFailed()) {
            store.fail(job, status);
        } else if (status.hasLease()) {
            store.detach(job, status);
        } else {
            store.retry(job, claims.deferred(job, status), group != null && avoidsNode(job, reported, group));
        }
    }

    /** Whether a job is first offered to other nodes: the only worker of its node has failed with it, or none there may get it. */
    private static boolean avoidsNode(Job job, JobStatus reported, GroupTable.Group group) {
        int here = job.node() == null ? 0 : group.workersOn(job.node());
        return group.workers() > here
                && ((here == 1 && reported.deliveries() > job.status().deliveries())
                        || (here > 0 && !group.hasWorkerFor(job.message().topic(), job.node())));
    }

    /** The status that follows from a report and from the retry policy of the group. */
    private JobStatus next(Job job, JobStatus reported) {
        JobStatus own = job.status();
        JobStatus status = new JobStatus(
                reported.phase(),
                Math.max(reported.deliveries(), own.deliveries()),
                reported.atNs(),
                reported.error().isEmpty() ? own.error() : reported.error());
        GroupTable.Group group = groups.get(job.id.group());
        if (reported.hasLease()) {
            return status.with(reported.lease()).inherited(peers.clock().nowNs());
        }
        return (own.hasLease() || reported.deliveries() > own.deliveries())
                        && group != null
                        && group.retries().isPresent()
                ? group.retries().get().after(status, peers.clock().nowNs())
                : status;
    }
}
