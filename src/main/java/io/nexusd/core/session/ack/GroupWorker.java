package io.nexusd.core.session.ack;

import io.nexusd.bus.Jobs;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.codec.TrackedStates;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.Subscriber;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.queue.DeliveryFailure;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOutcome.Result;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.jobs.JobData;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Redelivered;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The deliveries of a member of a group that acknowledges. It keeps nothing for itself: a job that it does not process returns to its owner,
 * and a pushed message goes to another member. Lives on the event loop of the sessions.
 */
public final class GroupWorker extends AcknowledgedDeliveries {
    private static final int MAX_REFUSALS = 8;
    private static final long SUSPECT_DELAY_MS = 100;

    /** Jobs that are not written yet. The credit bounds them. */
    private final Deque<QueuedMessage> jobs = new ArrayDeque<>();

    /** Jobs that the worker has started on an earlier stream. They need no free handler. */
    private final Deque<QueuedMessage> claimed = new ArrayDeque<>(0);

    /** Pushed messages for other members, collected until the present operation ends. */
    private final List<Redelivery> forOthers = new ArrayList<>(0);

    /** The leases of cancelled jobs, and those of them that the worker has yet to learn. */
    private final Set<Long> cancelled = new HashSet<>(0);

    private final Set<Long> unannounced = new HashSet<>(0);

    /** By lease, the results in the report that is being applied. */
    private final Map<Long, JobData> results = new HashMap<>(0);

    private int credit;
    private int overdueHandlers;

    public GroupWorker(Subscriber subscriber, Sources sources, Meters meters, SessionOutlet outlet) {
        super(subscriber, sources, meters, outlet);
        String group = new SharedFilter(
                        subscriber.options().group(),
                        subscriber.options().filters().get(0))
                .interest();
        inFlight.onJobEnded(startedNs ->
                meters.jobTimers().of(group).handler().record(outlet.nowNs() - startedNs, TimeUnit.NANOSECONDS));
    }

    /** This node ends the stream. A running job keeps its lease if its worker will claim it, or if its key has to wait for the handler. */
    public void leaveRunningJobs(long nowNs) {
        inFlight.removeRunning(
                job -> rules.claimsJobs() || job.envelope().headers().containsKey(JobHeaders.ORDER_NUMBER),
                nowNs,
                (job, leftMs) -> outlet.leaseEnded(new Jobs.LeaseEnd(
                        job.lease(), Result.RETURNED, job.deliveries(), leftMs, "", Jobs.Handler.RUNNING)));
    }

    public void addJob(Jobs.Lease lease, long nowNs) {
        QueuedMessage job = QueuedMessage.of(lease, nowNs);
        String lastError = lease.lastError();
        if (lease.isClaimed()) {
            claimed.add(job);
        } else if (isExhausted(job) && !job.envelope().expiredAt(outlet.nowNs())) {
            // Its last worker has failed together with its node, or its dead letter was refused.
            giveUp(
                    job,
                    lastError.isEmpty()
                            ? DeliveryFailure.DISCONNECTED
                            : new DeliveryFailure(Redelivered.DISCONNECTED, lastError));
        } else {
            jobs.add(job);
        }
    }

    /** The job of a lease is cancelled. */
    public void stop(long lease) {
        if (cancelled.add(lease)) {
            unannounced.add(lease);
        }
    }

    private void announceCancelled(List<SubscriberEvent> events) {
        List<Long> deliveries = inFlight.withLeases(unannounced).stream()
                .map(QueuedMessage::deliveryId)
                .toList();
        unannounced.clear();
        if (!deliveries.isEmpty()) {
            events.add(new Notice.Cancelled(deliveries));
        }
    }

    /** A cancelled job returns to its owner, which ends it, so it makes no dead letter. */
    @Override
    void giveUp(QueuedMessage message, DeliveryFailure failure) {
        if (cancelled.contains(message.lease())) {
            outlet.leaseEnded(message, Result.RETURNED, 0, failure.error());
        } else {
            super.giveUp(message, failure);
        }
    }

    @Override
    int takeFirst(SubscriberSink to, List<SubscriberEvent> events, int maxBytes, long nowNs) {
        int bytes = 0;
        while (bytes < maxBytes && sinkHasRoom() && !claimed.isEmpty()) {
            QueuedMessage delivery = deliver(claimed.remove(), nowNs);
            inFlight.extend(delivery.deliveryId(), 0, nowNs);
            events.add(delivery);
            bytes += delivery.bytes();
        }
        while (bytes < maxBytes && sinkHasRoom() && !jobs.isEmpty()) {
            QueuedMessage job = jobs.remove();
            if (job.envelope().expiredAt(nowNs)) {
                expired(job);

            } else if (inFlight.freeSlots() <= 0 || (!cancelled.isEmpty() && cancelled.contains(job.lease()))) {
                outlet.leaseEnded(job, Result.RETURNED, 0);
            } else if (job.deliveries() > 0
                    && job.deliveries() + 1 == rules.maxDeliveries()
                    && inFlight.isBusyWithRepetition()) {
                // It would lose its last delivery, unstarted, if the job before it takes down this node again.
                outlet.leaseEnded(job, Result.RETURNED, SUSPECT_DELAY_MS);
            } else {
                events.add(deliver(job, nowNs));
                bytes += job.bytes();
            }
        }
        if (!unannounced.isEmpty() && claimed.isEmpty()) {
            announceCancelled(events);
        }
        return bytes;
    }

    /** A job that the sink cannot carry is offered to other workers a few times, and then fails. */
    @Override
    void refused(QueuedMessage message) {
        if (message.lease() != 0) {
            outlet.leaseEnded(
                    message.deliveredAs(0),
                    message.deliveries() < MAX_REFUSALS ? Result.RETURNED : Result.FAILED,
                    0,
                    "the connection of its worker cannot carry it");
        } else {
            super.refused(message);
        }
    }

    /** Reports to the router how many jobs the worker may hold, if that has changed. */
    @Override
    public void onFlushed() {
        int now = Math.max(0, inFlight.freeSlots() + inFlight.jobs());
        // While memory is short, a worker with more than its share gets no further job.
        now = isCrowded() ? Math.min(now, inFlight.jobs()) : now;
        // The loss of this node counts as a delivery of each job that it holds, so none with a single delivery waits
        // here.
        now = rules.maxDeliveries() == 1 ? Math.min(now, slots.running()) : now;
        if (now != credit) {
            credit = now;
            outlet.credit(subscriber.handle(), now);
        }
        if (slots.overdue() != overdueHandlers) {
            overdueHandlers = slots.overdue();
            outlet.overdueHandlers(subscriber.handle(), overdueHandlers);
        }
    }

    @Override
    public boolean isNextLarge() {
        return jobs.isEmpty() ? super.isNextLarge() : jobs.element().isLargeAndUnwritten();
    }

    @Override
    public Acknowledgement.Outcome apply(Acknowledgement report, long nowNs) {
        report.outputs().progress().forEach(this::onProgress);
        report.outputs().results().forEach(this::onResult);
        Acknowledgement.Outcome outcome = super.apply(report, nowNs);
        results.clear();
        Acknowledgement.LeaseChanges changes = report.leases();
        if (!changes.claims().isEmpty()) {
            outlet.claim(new Jobs.Claimed(subscriber.handle(), changes.claims()));
        }
        if (changes.extensionMs() > rules.timeoutMs()) {
            // The owner knows only the usual time.
            changes.extended().stream()
                    .map(inFlight::leaseOf)
                    .filter(lease -> lease != 0)
                    .forEach(lease ->
                            outlet.leaseEnded(new Jobs.LeaseEnd(lease, Result.RUNNING, 0, changes.extensionMs(), "")));
        }
        outlet.reassign(takeForOthers());
        return outcome;
    }

    private void onProgress(long deliveryId, JobData progress) {
        long lease = inFlight.leaseOf(deliveryId);
        if (lease != 0 && TrackedStates.isValidProgress(progress)) {
            outlet.leaseEnded(new Jobs.LeaseEnd(lease, Result.RUNNING, Optional.of(progress)));
        }
    }

    /** Keeps a result for the acknowledgement that follows. One that is too large fails its job instead. */
    private void onResult(long deliveryId, JobData result) {
        long lease = inFlight.lastLeaseOf(deliveryId);
        Optional<String> problem = TrackedStates.problemWithResult(result);
        if (lease != 0 && problem.isEmpty()) {
            results.put(lease, result);
        } else if (lease != 0 && inFlight.removeOverdue(deliveryId) == null) {
            giveUp(inFlight.remove(deliveryId), DeliveryFailure.rejected(problem.orElseThrow()));
        }
    }

    private Optional<JobData> resultOf(long lease) {
        return results.isEmpty() ? Optional.empty() : Optional.ofNullable(results.get(lease));
    }

    @Override
    boolean processedLate(InFlightMessages.Overdue late) {
        if (late.lease() == 0) {
            return super.processedLate(late);
        }
        // The job has left the ledger of this session, and its owner counts the copy that is no longer needed.
        meters.targets(1);
        countProcessed(late.type());
        outlet.leaseEnded(new Jobs.LeaseEnd(late.lease(), Result.DONE, resultOf(late.lease())));
        return true;
    }

    @Override
    void settled(QueuedMessage message, boolean isDelivered) {
        if (message.lease() == 0) {
            super.settled(message, isDelivered);
        } else {
            outlet.leaseEnded(new Jobs.LeaseEnd(
                    message.lease(),
                    isDelivered ? Result.DONE : Result.GIVEN_UP,
                    message.deliveries(),
                    0,
                    "",
                    Jobs.Handler.ENDED,
                    resultOf(message.lease())));
        }
    }

    @Override
    public void tick(long nowNs) {
        super.tick(nowNs);
        if (!cancelled.isEmpty()) {
            // An owner repeats its order for a job that is not written yet.
            cancelled.retainAll(inFlight.withLeases(cancelled).stream()
                    .map(QueuedMessage::lease)
                    .collect(Collectors.toSet()));
        }
        for (QueuedMessage due = inFlight.pollDue(nowNs); due != null; due = inFlight.pollDue(nowNs)) {
            forOthers.add(due.redelivery());
        }
        outlet.reassign(takeForOthers());
    }

    @Override
    public List<Redelivery> restart(long nowNs) {
        failOutstanding(nowNs);
        claimed.forEach(job -> retry(job.deliveredAs(0), DeliveryFailure.DISCONNECTED, nowNs, nowNs));
        claimed.clear();
        jobs.forEach(job -> deliverAgain(job, nowNs, nowNs));
        jobs.clear();
        credit = 0;
        overdueHandlers = 0;
        inFlight.drain().forEach(delayed -> forOthers.add(delayed.redelivery()));
        return takeForOthers();
    }

    @Override
    void retry(QueuedMessage message, DeliveryFailure failure, long dueNs, long nowNs) {
        if (message.lease() == 0) {
            super.retry(message, failure, dueNs, nowNs);
        } else {
            outlet.leaseEnded(new Jobs.LeaseEnd(
                    message.lease(),
                    Result.RETURNED,
                    message.deliveries(),
                    (dueNs - nowNs) / 1_000_000,
                    failure.error(),
                    failure.reason() == Redelivered.DISCONNECTED ? Jobs.Handler.DISCONNECTED : Jobs.Handler.ENDED));
        }
    }

    @Override
    void deliverAgain(QueuedMessage message, long dueNs, long nowNs) {
        if (message.lease() != 0) {
            outlet.leaseEnded(message, Result.RETURNED, (dueNs - nowNs) / 1_000_000);
        } else if (dueNs - nowNs <= 0) {
            forOthers.add(message.redelivery());
        } else {
            inFlight.redeliver(message, dueNs);
        }
    }

    private List<Redelivery> takeForOthers() {
        List<Redelivery> taken = forOthers.isEmpty() ? List.of() : List.copyOf(forOthers);
        forOthers.clear();
        return taken;
    }

    @Override
    public int inFlight() {
        return super.inFlight() + jobs.size() + claimed.size();
    }
}
