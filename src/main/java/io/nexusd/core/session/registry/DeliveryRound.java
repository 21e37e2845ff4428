package io.nexusd.core.session.registry;

import io.nexusd.bus.Routing.Delivered;
import io.nexusd.core.flow.BackpressureMonitor;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.core.flow.PendingReply;
import io.nexusd.core.flow.ProducerThrottle;
import io.nexusd.core.flow.ProducerThrottle.OtherReceivers;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.model.Settings;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The delivery of the messages of one DELIVER to the queues of their subscribers. Collects the outcomes, and the subscribers for which the
 * producers should wait. Used on the event loop of the sessions.
 */
final class DeliveryRound {
    /** The longest time without an acknowledgement for a link. A peer would consider it stalled after a longer one. */
    private static final long LINK_TURN_NS = 500_000_000L;

    private final Settings.Delivery rules;
    private final BackpressureMonitor backpressure;
    private final LinkReceivers linkReceivers;
    private final StoredBacklogs backlogs;
    private final long nowNs;
    private final PendingReply<Delivered> reply = new PendingReply<>(Delivered::new);
    /** Null while every subscriber keeps up, which is the usual case. */
    private Set<Session> behind;
    /** A subscriber that is not behind, null if there is none. */
    private Session keepingUp;

    private boolean fromPeer;

    DeliveryRound(
            Settings.Delivery rules,
            BackpressureMonitor backpressure,
            LinkReceivers linkReceivers,
            StoredBacklogs backlogs,
            long nowNs) {
        this.backlogs = backlogs;
        this.rules = rules;
        this.backpressure = backpressure;
        this.linkReceivers = linkReceivers;
        this.nowNs = nowNs;
    }

    /**
     * Puts consecutive messages into the queue of one subscriber.
     *
     * @param first the index of the first one in the DELIVER
     */
    void offer(QueuedMessage[] messages, int first, Session session) {
        fromPeer = messages[0].fromPeer();
        if (fromPeer) {
            linkReceivers.note(session, nowNs);
        }
        for (int i = 0; i < messages.length; i++) {
            offer(messages[i], first + i, session);
        }
        // A stored session slows its publishers only to spare them a refusal.
        boolean isPressing = !session.mailbox().journal().isOn() || backlogs.onGrown(session);
        if (session.isAway()) {
            if (!fromPeer) {
                reply.detached(first, first + messages.length);
            }
        } else if (session.mailbox().isFilling()
                && (isPressing || !session.mailbox().mustKeep(messages[messages.length - 1]))) {
            behind = behind == null ? new LinkedHashSet<>() : behind;
            behind.add(session);
        } else {
            keepingUp = session;
        }
    }

    private void offer(QueuedMessage message, int index, Session session) {
        if (session.mailbox().mustKeep(message)) {
            if (!session.mailbox().keep(message)) {
                reply.dropped(index);
            }
            return;
        }
        if (session.mailbox().offerIfRoom(message)) {
            return;
        }
        BoundedQueue.Offered offered = session.offer(message, rules, producerOf(index), nowNs);
        if (offered == BoundedQueue.Offered.BLOCKED) {
            if (!fromPeer) {
                reply.blocked(index);
            }
            session.mailbox().watchWith(backpressure);
        } else if (offered == BoundedQueue.Offered.DROPPED) {
            reply.dropped(index);
        }
    }

    /** The producer of a message for which there is no room; null if it may not wait. */
    private BoundedQueue.WaitingProducer producerOf(int index) {
        if (rules.blockTimeoutMs() == 0) {
            return null;
        }
        if (fromPeer) {
            // What a peer had sent before the link was held waits too. The link itself is held at the end of the round.
            return evicted -> {};
        }
        return evicted -> reply.released(index, evicted);
    }

    /**
     * Completes the round after every message was offered. The reply waits for the subscribers that are behind but make progress.
     *
     * @param elsewhere whether the messages have receivers besides the subscribers of this frontend
     */
    Future<Delivered> end(boolean elsewhere) {
        long waitNs = rules.blockTimeoutMs() * 1_000_000L;
        if (behind != null && (fromPeer || waitNs > 0)) {
            for (Session session : behind) {
                ProducerThrottle throttle = session.mailbox().throttle();
                throttle.setShare(rules.slowSubscriberShare());
                if (throttle.shouldThrottle(besides(session, elsewhere), nowNs)) {
                    reply.delay();
                    if (fromPeer) {
                        throttle.holdInTurn(reply::proceed, LINK_TURN_NS, nowNs);
                    } else {
                        throttle.hold(reply::proceed, nowNs + waitNs, nowNs);
                    }
                    session.mailbox().watchWith(backpressure);
                }
            }
        }
        return reply.offered();
    }

    /** The receivers that the producers of the messages have in addition to a slow one. */
    private OtherReceivers besides(Session slow, boolean elsewhere) {
        if (fromPeer) {
            return linkReceivers.besides(slow, nowNs);
        }
        if (elsewhere) {
            return OtherReceivers.UNKNOWN;
        }
        return keepingUp == null ? OtherReceivers.NONE : keepingUp.mailbox()::isQueueEmpty;
    }

    PendingReply<Delivered> reply() {
        return reply;
    }

    long nowNs() {
        return nowNs;
    }

    boolean hasSubscribersBehind() {
        return behind != null;
    }
}
