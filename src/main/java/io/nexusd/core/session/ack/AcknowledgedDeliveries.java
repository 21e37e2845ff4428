package io.nexusd.core.session.ack;

import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.Acknowledgement.Outcome;
import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.Subscriber;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.queue.Backlog;
import io.nexusd.core.session.queue.DeliveryFailure;
import io.nexusd.core.session.queue.DeliveryQueue;
import io.nexusd.core.session.queue.QueueMemory;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.core.session.resume.CatchUp;
import io.nexusd.model.Position;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Dropped;
import java.util.ArrayList;
import java.util.List;

/**
 * The deliveries of one acknowledged subscription. Takes messages while few enough are in flight, applies acknowledgements and timeouts, and
 * counts the outcome of each message. A subclass decides where a message goes that was not processed. Lives on the event loop of the sessions.
 */
public abstract class AcknowledgedDeliveries {
    /** Where messages wait for their first delivery. */
    public record Sources(Backlog backlog, CatchUp catchUp, DeliveryQueue queue) {}

    final Subscriber subscriber;
    final AcknowledgementRules rules;
    final Meters meters;
    final SessionOutlet outlet;
    public final InFlightMessages inFlight;
    final HandlerSlots slots;

    private final Backlog backlog;
    private final CatchUp catchUp;
    private final DeliveryQueue queue;

    /** The stream for which {@link #next} takes messages, and the number of deliveries that it still accepts. */
    private SubscriberSink sink;

    private int sinkRoom;
    private long acknowledged;
    private long redelivered;

    AcknowledgedDeliveries(Subscriber subscriber, Sources sources, Meters meters, SessionOutlet outlet) {
        this.subscriber = subscriber;
        this.meters = meters;
        this.outlet = outlet;
        rules = subscriber.options().acknowledgement().orElseThrow();
        backlog = sources.backlog();
        catchUp = sources.catchUp();
        queue = sources.queue();
        slots = new HandlerSlots(rules);
        inFlight = new InFlightMessages(rules.timeoutMs(), slots, outlet.memory());
    }

    /** Adds the deliveries that precede those from the {@link Sources}; returns their size. */
    abstract int takeFirst(SubscriberSink to, List<SubscriberEvent> events, int maxBytes, long nowNs);

    /** Arranges another delivery of a message, not before the given time. */
    abstract void deliverAgain(QueuedMessage message, long dueNs, long nowNs);

    /**
     * The stream on which the messages in flight were written has ended or was replaced. They are due for another delivery.
     *
     * @return messages for other members of the group
     */
    public abstract List<Redelivery> restart(long nowNs);

    public void continueIdsAfter(long deliveryId) {
        inFlight.continueIdsAfter(deliveryId);
    }

    /** Returns the events to write next, of approximately the given size. The messages are in flight from now on. */
    public List<SubscriberEvent> next(SubscriberSink to, int maxBytes, long nowNs) {
        sink = to;
        sinkRoom = to.freeDeliveries();
        List<SubscriberEvent> events = new ArrayList<>();
        int bytes = takeFirst(to, events, maxBytes, nowNs);
        if (inFlight.defers()) {
            return events;
        }
        if (!backlog.isEmpty()) {
            int room = room();
            for (SubscriberEvent event : backlog.next(maxBytes - bytes, room, nowNs)) {
                events.add(event instanceof QueuedMessage message ? deliver(message, nowNs) : event);
            }
        }
        if (backlog.isEmpty() && catchUp.holdsLive() && room() > 0) {
            for (SubscriberEvent event : catchUp.next(maxBytes - bytes, room(), nowNs)) {
                events.add(event instanceof QueuedMessage message ? deliver(message, nowNs) : event);
            }
            if (!events.isEmpty()) {
                return events;
            }
        }
        // Live messages stay within a limit that the application has chosen for its queue.
        boolean staysQueued = to.collects() && subscriber.options().maxQueued() > 0;
        while (!staysQueued && backlog.isEmpty() && !catchUp.holdsLive() && bytes < maxBytes && room() > 0) {
            QueuedMessage message = queue.poll(nowNs);
            if (message == null) {
                break;
            }
            events.add(deliver(message, nowNs));
            bytes += message.bytes();
        }
        return events;
    }

    /** Moves all messages from the {@link Sources} behind the pages of a stored session, so that its position passes them. */
    public void deferAll(SubscriberSink to, long nowNs) {
        List<SubscriberEvent> events = backlog.next(Integer.MAX_VALUE, nowNs);
        if (catchUp.holdsLive()) {
            events.addAll(catchUp.next(Integer.MAX_VALUE, Integer.MAX_VALUE, nowNs));
        }
        if (!catchUp.holdsLive()) {
            for (QueuedMessage message = queue.poll(nowNs); message != null; message = queue.poll(nowNs)) {
                events.add(message);
            }
        }
        for (SubscriberEvent event : events) {
            if (event instanceof QueuedMessage message) {
                defer(to, message);
            }
        }
    }

    /** A message of QoS 0 is not stored, so it overtakes the pages, within the limits of the queue. */
    private void defer(SubscriberSink to, QueuedMessage message) {
        if (!to.mayDiscard(message)) {
            inFlight.defer(message);
        } else if (to.isAway()) {
            processed(message);
        } else if (inFlight.parked() < queue.limit() && inFlight.bytes() < queue.byteLimit() && !isCrowded()) {
            inFlight.park(message);
        } else {
            queue.countLost(message.topic());
            settled(message, false);
        }
    }

    final QueuedMessage deliver(QueuedMessage message, long nowNs) {
        if (sink.refuses(message)) {
            refused(message);
            return message;
        }
        if (!sink.awaitsAcknowledgement(message)) {
            processed(message);
            return message;
        }
        return putInFlight(sink, message, nowNs);
    }

    QueuedMessage putInFlight(SubscriberSink to, QueuedMessage message, long nowNs) {
        sinkRoom--;
        return inFlight.deliver(message, nowNs);
    }

    final boolean sinkHasRoom() {
        return sinkRoom > 0;
    }

    /** The sink cannot carry the message. */
    void refused(QueuedMessage message) {
        meters.dropped(Dropped.UNDELIVERABLE, message.topic(), 1);
        settled(message, false);
    }

    /** Everything is written that can be at present. */
    public void onFlushed() {}

    /** Sets the concurrency of a new stream. */
    public void setConcurrency(int concurrency) {
        slots.reset(concurrency);
    }

    /** Messages in flight are also limited by their size, to the byte limit of the queue. A single message may exceed it. */
    private int room() {
        if (sink.collects()) {
            return inFlight.bytes() < queue.byteLimit() ? Math.min(sinkRoom, AcknowledgementRules.MAX_IN_FLIGHT) : 0;
        }
        int size = inFlight.size();
        return size > 0
                        && (inFlight.bytes() >= queue.byteLimit()
                                || (!sink.isAway() && inFlight.hasDelivered() && isCrowded()))
                ? 0
                : Math.max(0, Math.min(Math.min(sinkRoom, inFlight.freeSlots()), slots.maxInFlight() - size));
    }

    final boolean isCrowded() {
        return outlet.memory().isCrowded(inFlight.bytes(), inFlight.size());
    }

    /** Whether the next delivery is large, and not being written to another subscriber. */
    public boolean isNextLarge() {
        return inFlight.isNextLarge();
    }

    /** The memory of the messages in flight if no other subscription had them. */
    public long weight() {
        return QueueMemory.weight(inFlight.bytes(), inFlight.size());
    }

    public long ownBytes() {
        return inFlight.ownBytes();
    }

    /** Drops the oldest messages in flight, never jobs, until at most this {@link #weight} is left; returns their number. */
    public int shedTo(long bytes, boolean evenDelivered) {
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

    /** Applies the report of the application. */
    public Outcome apply(Acknowledgement report, long nowNs) {
        long oldest = inFlight.oldestId();
        Acknowledgement.LeaseChanges changes = report.leases();
        Acknowledgement.HandlerNews handlers = report.handlers();
        int accepted = applyLeases(changes, nowNs + InFlightMessages.toNs(handlers.releaseDelayMs()), nowNs);
        slots.apply(handlers);
        if (handlers.blockedAfter() > 0) {
            inFlight.keepThrough(handlers.blockedAfter(), nowNs)
                    .forEach(message -> deliverAgain(message, nowNs, nowNs));
        }
        List<QueuedMessage> rejected = new ArrayList<>();
        for (Long id : report.rejected()) {
            QueuedMessage message = handlers.areRunning() ? inFlight.markOverdue(id) : inFlight.remove(id);
            if (message != null) {
                rejected.add(message);
            } else if (!handlers.areRunning()) {
                inFlight.removeOverdue(id);
            }
        }
        accepted += rejected.size();
        for (Long id : report.processed()) {
            QueuedMessage message = inFlight.remove(id);
            if (message != null) {
                processed(message);
                accepted++;
            } else if (acknowledgeLate(id)) {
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
            accepted += acknowledgeLate(id) ? 1 : 0;
        }
        inFlight.onReported(oldest, nowNs);
        DeliveryFailure failure = handlers.haveTimedOut()
                ? DeliveryFailure.timedOut(report.error())
                : DeliveryFailure.rejected(report.error());
        if (report.givesUp() && !(handlers.haveTimedOut() && hasOnlyCopy())) {
            rejected.forEach(message -> giveUp(message, failure));
            rejected.clear();
        }
        fail(rejected, failure, nowNs + InFlightMessages.toNs(report.redeliveryDelayMs()), nowNs);
        return new Outcome(accepted + through.size(), unknown);
    }

    /** Returns the number of deliveries that were outstanding. */
    private int applyLeases(Acknowledgement.LeaseChanges changes, long releasedDueNs, long nowNs) {
        slots.apply(changes);
        int known = 0;
        for (long id : changes.released()) {
            QueuedMessage message = inFlight.release(id);
            if (message == null) {
                inFlight.removeOverdue(id);
            } else {
                deliverAgain(message, releasedDueNs, nowNs);
                known++;
            }
        }
        for (long id : changes.extended()) {
            known += inFlight.extend(id, changes.extensionMs(), nowNs) ? 1 : 0;
        }
        return known;
    }

    /** Applies an acknowledgement that comes after the time limit; false if it has no effect. */
    private boolean acknowledgeLate(long deliveryId) {
        InFlightMessages.Overdue late = inFlight.removeOverdue(deliveryId);
        return late != null && processedLate(late);
    }

    boolean processedLate(InFlightMessages.Overdue late) {
        QueuedMessage repetition = inFlight.removeRepetition(late.messageId());
        if (repetition != null) {
            processed(repetition);
        }
        return repetition != null;
    }

    /** Ends a delivery as processed and returns its message; null if it is not outstanding. */
    public QueuedMessage complete(long deliveryId) {
        QueuedMessage message = inFlight.remove(deliveryId);
        if (message != null) {
            processed(message);
        }
        return message;
    }

    private void processed(QueuedMessage message) {
        countProcessed(message.deliveryType());
        settled(message, true);
    }

    final void countProcessed(Meters.Delivered type) {
        acknowledged++;
        meters.delivered(type, 1);
    }

    final void expired(QueuedMessage message) {
        meters.dropped(Dropped.EXPIRED, message.topic(), 1);
        settled(message, false);
    }

    /** Reports the final outcome of a message, if the router expects it. */
    void settled(QueuedMessage message, boolean isDelivered) {
        if (message.receipt() != 0) {
            outlet.settled(message, isDelivered);
        }
    }

    /** Ends the deliveries whose time has expired. To be called while there is a stream. */
    public void tick(long nowNs) {
        fail(inFlight.removeTimedOut(nowNs), DeliveryFailure.TIMED_OUT, nowNs, nowNs);
    }

    /** Drops the messages that expired while they waited for another delivery. */
    public void removeExpired(long nowNs) {
        inFlight.removeExpired(nowNs, message -> sink != null && sink.mustRepeat(message))
                .forEach(this::expired);
    }

    /** Ends every outstanding delivery. One that no handler has started does not count as a failure. */
    public final void failOutstanding(long nowNs) {
        List<QueuedMessage> unstarted = inFlight.releaseUnstarted();
        fail(inFlight.removeThrough(Long.MAX_VALUE), DeliveryFailure.DISCONNECTED, nowNs, nowNs);
        unstarted.forEach(message -> deliverAgain(message, nowNs, nowNs));
    }

    /** Removes and returns all messages in flight. */
    public List<QueuedMessage> drain() {
        return inFlight.drain();
    }

    /** Retries or dead-letters failed deliveries. */
    private void fail(List<QueuedMessage> messages, DeliveryFailure failure, long dueNs, long nowNs) {
        for (QueuedMessage message : messages) {
            if (message.envelope().expiredAt(nowNs)) {
                expired(message);
            } else if (isExhausted(message)) {
                giveUp(message, failure);
            } else {
                meters.redelivered(failure.reason());
                redelivered++;
                retry(message, failure, dueNs, nowNs);
            }
        }
    }

    /** As {@link #deliverAgain}, after a delivery that has failed. */
    void retry(QueuedMessage message, DeliveryFailure failure, long dueNs, long nowNs) {
        deliverAgain(message, dueNs, nowNs);
    }

    /** Whether a message was delivered as often as the subscription allows. */
    final boolean isExhausted(QueuedMessage message) {
        return rules.maxDeliveries() > 0 && message.deliveries() >= rules.maxDeliveries();
    }

    /** Whether giving up would drop a message that is promised to stay. A time limit that nobody has set is no reason for that. */
    boolean hasOnlyCopy() {
        return false;
    }

    void giveUp(QueuedMessage message, DeliveryFailure failure) {
        outlet.giveUp(subscriber, message, failure);
        if (message.lease() == 0) {
            settled(message, false);
        }
    }

    /** The number of messages that were delivered and not acknowledged, including those that wait for another delivery. */
    public int inFlight() {
        return inFlight.size();
    }

    /** The position from which everything comes again that is not acknowledged. */
    public Position before(Position written) {
        return written.before(inFlight.lowestNumbers());
    }

    /** The number of acknowledged messages. */
    public long acknowledged() {
        return acknowledged;
    }

    /** The number of deliveries that were repeated or will be. */
    public long redelivered() {
        return redelivered;
    }
}
