package io.nexusd.core.session.ack;

import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.Subscriber;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.queue.DeliveryFailure;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.telemetry.Meters;
import java.util.List;

/**
 * The deliveries of an acknowledged subscription without a group. It keeps a message that was not processed, and delivers it again itself.
 * Lives on the event loop of the sessions.
 */
public final class DurableSubscription extends AcknowledgedDeliveries {
    /** A message whose dead letter has found no receiver is delivered again after this time. */
    private static final long DEAD_LETTER_WAIT_NS = 30_000_000_000L;

    private boolean isNamed;

    public DurableSubscription(Subscriber subscriber, Sources sources, Meters meters, SessionOutlet outlet) {
        super(subscriber, sources, meters, outlet);
    }

    /** Takes messages that are delivered again. They are in flight already, so they need only a free handler. */
    @Override
    int takeFirst(SubscriberSink to, List<SubscriberEvent> events, int maxBytes, long nowNs) {
        int bytes = 0;
        while (!to.isAway() && bytes < maxBytes && sinkHasRoom() && inFlight.freeSlots() > 0) {
            QueuedMessage message = inFlight.pollDue(nowNs);
            if (message == null) {
                break;
            }
            if (message.envelope().expiredAt(nowNs) && !to.mustRepeat(message)) {
                expired(message);
            } else {
                events.add(deliver(message, nowNs));
                bytes += message.bytes();
            }
        }
        return bytes;
    }

    @Override
    QueuedMessage putInFlight(SubscriberSink to, QueuedMessage message, long nowNs) {
        isNamed = to.isNamed();
        if (to.isAway()) {
            inFlight.park(message);
            return message;
        }
        return super.putInFlight(to, message, nowNs);
    }

    @Override
    boolean hasOnlyCopy() {
        return isNamed && rules.deadLetterTopic().isEmpty();
    }

    /** Under a name, the message stays until its dead letter is confirmed, so that neither a refusal nor a kill loses both. */
    @Override
    void giveUp(QueuedMessage message, DeliveryFailure failure) {
        if (!isNamed || rules.deadLetterTopic().isEmpty()) {
            super.giveUp(message, failure);
            return;
        }
        inFlight.redeliver(message, outlet.nowNs() + DEAD_LETTER_WAIT_NS);
        outlet.publishDeadLetter(subscriber, message, failure).onSuccess(hasReceiver -> {
            if (hasReceiver && inFlight.removeWaiting(message.envelope().messageId()) != null) {
                settled(message, false);
            }
        });
    }

    @Override
    public List<Redelivery> restart(long nowNs) {
        failOutstanding(nowNs);
        return List.of();
    }

    @Override
    void deliverAgain(QueuedMessage message, long dueNs, long nowNs) {
        inFlight.redeliver(message, dueNs);
    }

    /** Takes a message that the subscriber has got through another subscription; returns the id of its delivery. */
    public long adopt(QueuedMessage message, long nowNs) {
        meters.targets(1);
        QueuedMessage own = new QueuedMessage(message.envelope(), 0, message.kind(), message.fromPeer(), nowNs);
        return inFlight.deliver(own, nowNs).deliveryId();
    }

    /** Undoes every outstanding delivery, so that the messages come again in order. */
    public void releaseAll(long nowNs) {
        inFlight.requeue(nowNs);
    }
}
