package io.nexusd.core.jobs.dispatch;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.Whereabouts;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseOrder.Verb;
import io.nexusd.proto.jobs.LeaseVerdict;
import io.nexusd.proto.jobs.LeaseVerdicts;
import io.nexusd.proto.jobs.SubmittedJobs;
import io.nexusd.proto.jobs.WorkerTerms;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The owner's side of the reports of polling workers, and of the claims of workers that have moved. Does no I/O. Not thread-safe. */
public final class LeaseOwner {
    private static final int REMEMBERED = 8192;
    private static final int ENTRY_BYTES = 96;

    /** A job of a poll. */
    private record Ticket(long holder, long number) {}

    private final NotePeers peers;
    private final JobStore store;
    private final Attempts attempts;
    private final Grants grants;
    private final JobPost post;
    private final Whereabouts whereabouts;

    /** How the last leases of polls have ended, so that a repeated report succeeds again. */
    private final Map<Ticket, Verb> ended = new BoundedMap<>(REMEMBERED);

    public LeaseOwner(JobParts parts, Attempts attempts, Grants grants, JobPost post) {
        peers = parts.peers();
        store = parts.store();
        this.attempts = attempts;
        this.grants = grants;
        this.post = post;
        whereabouts = parts.replication().whereabouts();
    }

    static boolean isClaim(LeaseOrder order) {
        return order.getVerb() == Verb.CLAIM || order.getVerb() == Verb.CLAIM_REJECTED;
    }

    /** Answers orders: claims at once, so that the grant keeps its place among inquiries, and reports when disk and replica have them. */
    public void onOrders(NodeId from, LeaseNote request) {
        if (isAcknowledgement(request)) {
            LeaseOrder order = request.getOrders().getOrders(0);
            JobId job = new JobId(request.getGroups(0), order.getSource(), order.getNumber());
            store.lateAcknowledgements().load(job, order.getHolder(), () -> decide(from, request));
        } else {
            decide(from, request);
        }
    }

    private static boolean isAcknowledgement(LeaseNote request) {
        List<LeaseOrder> orders = request.getOrders().getOrdersList();
        return orders.size() == 1
                && orders.getFirst().getVerb() == Verb.ACKNOWLEDGE
                && orders.getFirst().getHolder() != 0
                && request.getGroupsCount() == 1;
    }

    private void decide(NodeId from, LeaseNote request) {
        LeaseVerdicts.Builder verdicts = LeaseVerdicts.newBuilder();
        List<JobCopy> granted = new ArrayList<>();
        int room = Grants.GRANT_BYTES;
        for (LeaseOrder order : request.getOrders().getOrdersList()) {
            List<JobId> ids = request.getGroupsList().stream()
                    .map(group -> new JobId(group, order.getSource(), order.getNumber()))
                    .toList();
            // Overlapping filters may each have a job of the message.
            Job job = ids.stream()
                    .map(store::get)
                    .filter(Objects::nonNull)
                    .max(Comparator.comparing(LeaseOwner::mayRun))
                    .orElse(null);
            LeaseVerdict verdict;
            if (order.getVerb() == ended.get(new Ticket(order.getHolder(), order.getNumber()))) {
                verdict = LeaseVerdict.LEASE_APPLIED;
            } else if (job == null) {
                verdict = ofAbsent(ids, order);
            } else if (job.isLeaving() || room < 0) {
                verdict = LeaseVerdict.LEASE_IN_DOUBT;
            } else {
                verdict = isClaim(order)
                        ? claim(job, order, from, request.getOrders().getTerms())
                        : report(job, order);
                if (isClaim(order) && verdict == LeaseVerdict.LEASE_APPLIED) {
                    granted.add(job.copy());
                    room -= job.noteBytes();
                }
            }
            verdicts.addVerdicts(verdict);
        }
        LeaseNote.Builder answer = request.toBuilder().setVerdicts(verdicts);
        if (granted.isEmpty() && verdicts.getVerdictsList().contains(LeaseVerdict.LEASE_APPLIED)) {
            // The next job of a key is then ready when the worker has its answer.
            store.advanceKeys();
            store.whenEndsAreWritten(() -> store.durability()
                    .await(
                            Durability.Scope.CHANGES,
                            outcome -> post.send(
                                    from,
                                    outcome.isCommitted()
                                            ? answer
                                            : answer.setVerdicts(LeaseVerdicts.getDefaultInstance()),
                                    List.of())));
        } else {
            post.send(from, answer, granted);
        }
    }

    /** Answers when the disk and the replicas have the ends that a node has reported. Those do not reach a second admission of a {@code repeatable} job. */
    public void onFlush(NodeId from, LeaseNote request, List<SubmittedJobs> repeatable) {
        Runnable answer =
                () -> post.send(from, request.toBuilder().setFlushed(true).addAllRepeatable(repeatable), List.of());
        Runnable awaitCommit = () -> store.durability().awaitSuccess(answer);
        store.lateAcknowledgements().whenApplied(() -> store.whenEndsAreWritten(awaitCommit));
    }

    private static boolean continuesLease(LeaseOrder order) {
        return order.getVerb() == Verb.EXTEND || order.getVerb() == Verb.PROGRESS;
    }

    private static boolean mayRun(Job job) {
        return job.mayRun() || job.status().hasLease();
    }

    private LeaseVerdict ofAbsent(List<JobId> ids, LeaseOrder order) {
        if (!isClaim(order) && !continuesLease(order)) {
            ids.forEach(id -> store.keyQueues().endHold(id, null, order.getAttempt()));
        }
        if (isClaim(order)) {
            store.screening().onNamed(ids.stream());
        }
        boolean mayAppear = ids.stream()
                .anyMatch(id -> whereabouts.isMoving(id.group())
                        || store.backlog().of(id.group()).doubtful() > 0);
        return mayAppear ? LeaseVerdict.LEASE_IN_DOUBT : LeaseVerdict.LEASE_UNKNOWN;
    }

    private LeaseVerdict claim(Job job, LeaseOrder order, NodeId node, WorkerTerms terms) {
        if (!isClaimable(job, order, node)) {
            return LeaseVerdict.LEASE_OVER;
        }
        if (order.getVerb() == Verb.CLAIM_REJECTED) {
            attempts.claims.onRejection(job);
        }
        int holdMs = Attempts.holdMs(terms.toBuilder().setClaims(true).build(), job.order != null);
        if (grants.isServed(node)) {
            store.regrant(job, node, order.getAttempt(), holdMs);
            return LeaseVerdict.LEASE_APPLIED;
        }
        // Noting a later attempt ends the claim of the one before it.
        if (job.state() != State.LEASED
                && (!job.status().hasLease()
                        || order.getAttempt() > job.status().deliveries())) {
            store.detach(
                    job,
                    JobStatus.leased(
                            order.getAttempt(),
                            new JobStatus.Lease(0, holdMs),
                            job.status().error(),
                            peers.clock().nowNs()));
        }
        return LeaseVerdict.LEASE_IN_DOUBT;
    }

    /** Whether no later attempt has begun. The status counts an attempt once its job is not leased any more, unless its first owner has ended. */
    private boolean isClaimable(Job job, LeaseOrder order, NodeId node) {
        JobStatus status = job.status();
        if (status.isFailed()
                || status.lease().holder() != 0
                || job.state() == State.UNCONFIRMED
                || status.isScheduled(peers.clock().nowNs())) {
            return false;
        }
        if (job.state() == State.LEASED) {
            return order.getAttempt() == status.deliveries() + 1 && !job.node().equals(node);
        }
        boolean isCounted = order.getAttempt() == status.deliveries() && order.getAttempt() > 0;
        // The last owner may have ended with retries that its standby had not got.
        return order.getAttempt() > status.deliveries()
                || (isCounted && (status.hasLease() || order.getVerb() == Verb.CLAIM));
    }

    /** Whether a poll acknowledges a job after the end of its lease, while no other worker has the job. */
    private static boolean isLateAcknowledgement(Job job, LeaseOrder order) {
        return order.getVerb() == Verb.ACKNOWLEDGE
                && order.getHolder() == job.lateHolder()
                && job.state() != State.LEASED
                && !job.status().hasLease();
    }

    private LeaseVerdict report(Job job, LeaseOrder order) {
        JobStatus status = job.status();
        if (order.getHolder() == 0
                || (status.lease().holder() != order.getHolder() && !isLateAcknowledgement(job, order))
                || status.deliveries() != order.getAttempt()) {
            return LeaseVerdict.LEASE_OVER;
        }
        if (job.state() == State.UNCERTAIN) {
            store.detach(job, status);
        }
        if (job.isCancelled() && continuesLease(order)) {
            return LeaseVerdict.LEASE_CANCELLED;
        }
        long nowNs = peers.clock().nowNs();
        String error = order.getError().isEmpty() ? "its worker has rejected it" : JobStatus.cut(order.getError());
        switch (order.getVerb()) {
            case ACKNOWLEDGE -> store.completeDetached(job, order.getData());
            case PROGRESS -> {
                attempts.onProgress.accept(job, order.getData());
                return LeaseVerdict.LEASE_APPLIED;
            }
            case REJECT -> attempts.takeBack(job, JobStatus.due(status.deliveries(), order.getTimeMs(), error, nowNs));
            case GIVE_UP -> attempts.takeBack(job, JobStatus.failed(status.deliveries(), 0, error, nowNs));
            case RELEASE -> store.retry(job, JobStatus.due(status.deliveries() - 1, 0, status.error(), nowNs), false);
            case EXTEND -> {
                long timeMs = order.getTimeMs() > 0
                        ? order.getTimeMs()
                        : status.lease().durationMs();
                store.detach(
                        job,
                        JobStatus.due(status.deliveries(), timeMs, status.error(), nowNs)
                                .with(status.lease()));
                return LeaseVerdict.LEASE_APPLIED;
            }
            default -> {
                return LeaseVerdict.LEASE_OVER;
            }
        }
        ended.put(new Ticket(order.getHolder(), order.getNumber()), order.getVerb());
        return LeaseVerdict.LEASE_APPLIED;
    }

    public long bytes() {
        return (long) ENTRY_BYTES * ended.size() + attempts.claims.bytes();
    }
}
