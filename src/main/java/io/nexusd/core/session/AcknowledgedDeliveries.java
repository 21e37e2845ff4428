package io.nexusd.core.session;

import io.nexusd.bus.Jobs;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.session.Acknowledgement.Outcome;
import io.nexusd.model.Position;
import io.nexusd.model.note.JobNote.Result;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Dropped;
import io.nexusd.telemetry.Meters.Redelivered;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The deliveries of one acknowledged subscription. Takes messages from its backlog and its queue while few enough are in flight, and decides
 * what happens to a message that was not processed: another delivery, to this subscription or to another member of its group, or none. Counts
 * the outcome of each message. Lives on the event loop of the sessions.
 */
final class AcknowledgedDeliveries {
    private static final int MAX_REFUSALS = 8;

    private static final long SUSPECT_DELAY_MS = 100;

    private final Session session;
    private final AcknowledgementRules rules;
    private final boolean isShared;
    private final Backlog backlog;
    private final DeliveryQueue queue;
    private final Meters meters;
    private final SessionOutlet outlet;
    private final InFlightMessages inFlight;
    private final HandlerSlots slots;
    /** Jobs that are not written yet. The credit bounds them. */
    private final Deque<QueuedMessage> jobs = new ArrayDeque<>();

    /** The stream for which {@link #next} takes messages, and the number of deliveries that it still accepts. */
    private SubscriberSink sink;

    private int sinkRoom;
    private int credit;
    private long acknowledged;
    private long redelivered;

    /** The deliveries of a new session. */
    AcknowledgedDeliveries(
            Session session,
            AcknowledgementRules rules,
            Backlog backlog,
            DeliveryQueue queue,
            Meters meters,
            SessionOutlet outlet) {
        this.session = session;
        this.rules = rules;
        this.isShared = session.options().isShared();
        this.backlog = backlog;
        this.queue = queue;
        this.meters = meters;
        this.outlet = outlet;
        slots = new HandlerSlots(rules);
        inFlight = new InFlightMessages(rules.timeoutMs(), slots, outlet.memory());
    }

    void continueIdsAfter(long deliveryId) {
        inFlight.continueIdsAfter(deliveryId);
    }

    /** Returns the events to write next, of approximately the given size. The messages are in flight from now on. */
    List<SubscriberEvent> next(SubscriberSink to, int maxBytes, long nowNs) {
        sink = to;
        sinkRoom = to.freeDeliveries();
        List<SubscriberEvent> events = new ArrayList<>();
        int bytes = isShared ? takeJobs(events, maxBytes, nowNs) : to.isAway() ? 0 : takeDue(events, maxBytes, nowNs);
        if (!backlog.isEmpty()) {
            int room = room();
            for (SubscriberEvent event : backlog.next(maxBytes - bytes, room, nowNs)) {
                events.add(event instanceof QueuedMessage message ? deliver(message, nowNs) : event);
            }
        }
        CatchUp catchUp = session.catchUp();
        if (backlog.isEmpty() && catchUp.holdsLive() && room() > 0) {
            for (SubscriberEvent event : catchUp.next(maxBytes - bytes, room(), nowNs)) {
                events.add(event instanceof QueuedMessage message ? deliver(message, nowNs) : event);
            }
            if (!events.isEmpty()) {
                return events;
            }
        }
        while (backlog.isEmpty() && !catchUp.holdsLive() && bytes < maxBytes && room() > 0) {
            QueuedMessage message = queue.poll(nowNs);
            if (message == null) {
                break;
            }
            events.add(deliver(message, nowNs));
            bytes += message.bytes();
        }
        return events;
    }

    private QueuedMessage deliver(QueuedMessage message, long nowNs) {
        if (sink.refuses(message)) {
            refused(message);
            return message;
        }
        if (!sink.awaitsAcknowledgement(message)) {
            processed(message);
            return message;
        }
        if (sink.isAway() && !isShared) {
            inFlight.park(message);
            return message;
        }
        sinkRoom--;
        return inFlight.deliver(message, nowNs);
    }

    /** A job that the sink cannot carry is offered to other workers a few times. */
    private void refused(QueuedMessage message) {
        if (message.lease() != 0 && message.deliveries() < MAX_REFUSALS) {
            outlet.leaseEnded(message.deliveredAs(0), Result.RETURNED, 0);
        } else {
            meters.dropped(Dropped.UNDELIVERABLE, message.topic(), 1);
            settled(message, false);
        }
    }

    void addJob(QueuedMessage job) {
        jobs.add(job);
    }

    private int takeJobs(List<SubscriberEvent> events, int maxBytes, long nowNs) {
        int bytes = 0;
        while (bytes < maxBytes && sinkRoom > 0 && !jobs.isEmpty()) {
            QueuedMessage job = jobs.remove();
            if (job.envelope().expiredAt(nowNs)) {
                expired(job);
            } else if (rules.maxDeliveries() > 0 && job.deliveries() >= rules.maxDeliveries()) {
                // Its last worker has failed together with its node.
                giveUp(job, Redelivered.DISCONNECTED);
            } else if (inFlight.freeSlots() <= 0) {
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
        return bytes;
    }

    /** Reports to the router how many jobs a worker may hold, if that has changed. */
    void updateCredit() {
        int now = Math.max(0, inFlight.freeSlots() + inFlight.jobs());
        // While memory is short, a worker with more than its share gets no further job.
        now = isCrowded() ? Math.min(now, inFlight.jobs()) : now;
        // The loss of this node counts as a delivery of each job that it holds, so none with a single delivery waits
        // here.
        now = rules.maxDeliveries() == 1 ? Math.min(now, slots.running()) : now;
        if (isShared && now != credit) {
            credit = now;
            outlet.credit(session.handle(), now);
        }
    }

    /** Sets the concurrency of a new stream. */
    void setConcurrency(int concurrency) {
        slots.reset(concurrency);
    }

    /** Takes messages that are delivered again. They are in flight already, so they need only a free handler. */
    private int takeDue(List<SubscriberEvent> events, int maxBytes, long nowNs) {
        int bytes = 0;
        while (bytes < maxBytes && sinkRoom > 0 && inFlight.freeSlots() > 0) {
            QueuedMessage message = inFlight.pollDue(nowNs);
            if (message == null) {
                break;
            }
            if (message.envelope().expiredAt(nowNs) && !sink.mustRepeat(message)) {
                expired(message);
            } else {
                events.add(deliver(message, nowNs));
                bytes += message.bytes();
            }
        }
        return bytes;
    }

    /** Messages in flight are also limited by their size, to the byte limit of the queue. A single message may exceed it. */
    private int room() {
        int size = inFlight.size();
        return size > 0
                        && (inFlight.bytes() >= queue.byteLimit()
                                || (!sink.isAway() && inFlight.hasDelivered() && isCrowded()))
                ? 0
                : Math.max(0, Math.min(Math.min(sinkRoom, inFlight.freeSlots()), slots.maxInFlight() - size));
    }

    private boolean isCrowded() {
        return outlet.memory().isCrowded(inFlight.bytes(), inFlight.size());
    }

    /** Whether the next delivery is large, and not being written to another subscriber. */
    boolean isNextLarge() {
        return jobs.isEmpty() ? inFlight.isNextLarge() : jobs.element().isLargeAndUnwritten();
    }

    /** The memory of the messages in flight if no other subscription had them. */
    long weight() {
        return QueueMemory.weight(inFlight.bytes(), inFlight.size());
    }

    long ownBytes() {
        return inFlight.ownBytes();
    }

    /** Drops the oldest messages in flight, never jobs, until at most this {@link #weight} is left; returns their number. */
    int shedTo(long bytes, boolean evenDelivered) {
        int dropped = 0;
        for (; weight() > bytes; dropped++) {
            QueuedMessage message = inFlight.shedOldest(evenDelivered);
            if (message == null) {
                break;
            }
            queue.countLost(message.topic());
            settled(message, false);
        }
        inFlight.compact();
        return dropped;
    }

    /** Applies the report of the application. Rejected messages may go to other members of the group or to the dead letter topic. */
    Outcome apply(Acknowledgement report, long nowNs) {
        long oldest = inFlight.oldestId();
        Acknowledgement.LeaseChanges changes = report.leases();
        int accepted = apply(changes, nowNs);
        List<QueuedMessage> rejected = new ArrayList<>();
        for (Long id : report.rejected()) {
            QueuedMessage message = inFlight.remove(id);
            if (message != null) {
                rejected.add(message);
            } else {
                inFlight.removeOverdue(id);
            }
        }
        accepted += rejected.size();
        for (Long id : report.processed()) {
            QueuedMessage message = inFlight.remove(id);
            if (message != null) {
                processed(message);
                accepted++;
            } else if (processedLate(id)) {
                accepted++;
            }
        }
        int unknown = report.rejected().size()
                + report.processed().size()
                + changes.released().size()
                + changes.extended().size()
                - accepted;
        List<QueuedMessage> through = inFlight.removeThrough(report.upTo());
        through.forEach(this::processed);
        for (long id : inFlight.overdueThrough(report.upTo())) {
            accepted += processedLate(id) ? 1 : 0;
        }
        inFlight.onReported(oldest, nowNs);
        if (report.givesUp()) {
            rejected.forEach(message -> giveUp(message, Redelivered.REJECTED));
            rejected.clear();
        }
        outlet.reassign(
                fail(rejected, Redelivered.REJECTED, nowNs + InFlightMessages.toNs(report.redeliveryDelayMs()), nowNs));
        return new Outcome(accepted + through.size(), unknown);
    }

    /** Returns the number of deliveries that were outstanding. */
    private int apply(Acknowledgement.LeaseChanges changes, long nowNs) {
        slots.apply(changes);
        int known = 0;
        List<Redelivery> shared = new ArrayList<>(0);
        for (long id : changes.released()) {
            QueuedMessage message = inFlight.release(id);
            if (message == null) {
                inFlight.removeOverdue(id);
            } else {
                deliverAgain(message, nowNs, nowNs, shared);
                known++;
            }
        }
        outlet.reassign(shared);
        for (long id : changes.extended()) {
            known += inFlight.extend(id, changes.extensionMs(), nowNs) ? 1 : 0;
        }
        return known;
    }

    /** Applies an acknowledgement that comes after the time limit; false if it has no effect. */
    private boolean processedLate(long deliveryId) {
        InFlightMessages.Overdue late = inFlight.removeOverdue(deliveryId);
        if (late != null && late.lease() != 0) {
            // The job has left the ledger of this session, and its owner counts the copy that is no longer needed.
            acknowledged++;
            meters.targets(1);
            meters.delivered(late.type(), 1);
            outlet.leaseEnded(new Jobs.LeaseEnd(late.lease(), Result.DONE, 0, 0));
            return true;
        }
        QueuedMessage repetition = late == null ? null : inFlight.removeRepetition(late.messageId());
        if (repetition != null) {
            processed(repetition);
        }
        return repetition != null;
    }

    /** Ends a delivery as processed and returns its message; null if it is not outstanding. */
    QueuedMessage complete(long deliveryId) {
        QueuedMessage message = inFlight.remove(deliveryId);
        if (message != null) {
            processed(message);
        }
        return message;
    }

    /** Takes a message that the subscriber has got through another subscription; returns the id of its delivery. */
    long adopt(QueuedMessage message, long nowNs) {
        meters.targets(1);
        QueuedMessage own = new QueuedMessage(message.envelope(), 0, message.kind(), message.fromPeer(), nowNs);
        return inFlight.deliver(own, nowNs).deliveryId();
    }

    private void processed(QueuedMessage message) {
        acknowledged++;
        meters.delivered(message.deliveryType(), 1);
        settled(message, true);
    }

    private void expired(QueuedMessage message) {
        meters.dropped(Dropped.EXPIRED, message.topic(), 1);
        settled(message, false);
    }

    private void settled(QueuedMessage message, boolean isDelivered) {
        if (message.lease() != 0) {
            outlet.leaseEnded(message, isDelivered ? Result.DONE : Result.GIVEN_UP, 0);
        } else if (message.receipt() != 0) {
            outlet.settled(message, isDelivered);
        }
    }

    /**
     * Ends the deliveries whose time has expired, and passes on the messages that are due for other members. To be called while there is a
     * stream.
     */
    void tick(long nowNs) {
        List<Redelivery> shared = fail(inFlight.removeTimedOut(nowNs), Redelivered.TIMED_OUT, nowNs, nowNs);
        QueuedMessage due = isShared ? inFlight.pollDue(nowNs) : null;
        while (due != null) {
            shared.add(due.redelivery());
            due = inFlight.pollDue(nowNs);
        }
        outlet.reassign(shared);
    }

    /** Drops the messages that expired while they waited for another delivery. */
    void removeExpired(long nowNs) {
        inFlight.removeExpired(nowNs, message -> sink != null && sink.mustRepeat(message))
                .forEach(this::expired);
    }

    /**
     * The stream on which the messages in flight were written has ended or was replaced. They are due for another delivery.
     *
     * @return messages for other members of the group
     */
    List<Redelivery> restart(long nowNs) {
        List<QueuedMessage> unstarted = inFlight.releaseUnstarted();
        List<Redelivery> shared = fail(inFlight.removeThrough(Long.MAX_VALUE), Redelivered.DISCONNECTED, nowNs, nowNs);
        Stream.concat(unstarted.stream(), jobs.stream())
                .forEach(message -> deliverAgain(message, nowNs, nowNs, shared));
        jobs.clear();
        credit = 0;
        if (isShared) {
            inFlight.drain().forEach(delayed -> shared.add(delayed.redelivery()));
        }
        return shared;
    }

    /** Undoes every outstanding delivery of a subscription without a group, so that the messages come again in order. */
    void releaseAll(long nowNs) {
        inFlight.requeue(nowNs);
    }

    /** Removes and returns all messages in flight. */
    List<QueuedMessage> drain() {
        return inFlight.drain();
    }

    /** Decides about messages that were not processed; returns those for other members of the group. */
    private List<Redelivery> fail(List<QueuedMessage> messages, Redelivered reason, long dueNs, long nowNs) {
        List<Redelivery> shared = new ArrayList<>(0);
        for (QueuedMessage message : messages) {
            if (message.envelope().expiredAt(nowNs)) {
                expired(message);
                continue;
            }
            if (rules.maxDeliveries() > 0 && message.deliveries() >= rules.maxDeliveries()) {
                giveUp(message, reason);
                continue;
            }
            meters.redelivered(reason);
            redelivered++;
            deliverAgain(message, dueNs, nowNs, shared);
        }
        return shared;
    }

    private void giveUp(QueuedMessage message, Redelivered reason) {
        outlet.giveUp(session, message, reason);
        if (message.lease() == 0) {
            settled(message, false);
        }
    }

    private void deliverAgain(QueuedMessage message, long dueNs, long nowNs, List<Redelivery> shared) {
        if (message.lease() != 0) {
            outlet.leaseEnded(message, Result.RETURNED, (dueNs - nowNs) / 1_000_000);
        } else if (isShared && dueNs - nowNs <= 0) {
            shared.add(message.redelivery());
        } else {
            inFlight.redeliver(message, dueNs);
        }
    }

    /** The number of messages that were delivered and not acknowledged, including those that wait for another delivery. */
    int inFlight() {
        return inFlight.size() + jobs.size();
    }

    /** The position from which everything comes again that is not acknowledged. */
    Position before(Position written) {
        return written.before(inFlight.lowestNumbers());
    }

    /** The number of acknowledged messages. */
    long acknowledged() {
        return acknowledged;
    }

    /** The number of deliveries that were repeated or will be. */
    long redelivered() {
        return redelivered;
    }
}
