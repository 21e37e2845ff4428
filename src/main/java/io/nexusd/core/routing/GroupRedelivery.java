package io.nexusd.core.routing;

import io.nexusd.bus.Routing.Assignment;
import io.nexusd.bus.Routing.Delivery;
import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.routing.UnassignedMessages.Waiting;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Assigns messages of groups to another member when the assigned one is no longer available or has not processed them, on this node before
 * other nodes. Owns the messages that wait for a member. Does no I/O. Not thread-safe.
 */
final class GroupRedelivery {
    /** Maximum number of redeliveries of a message. It is rarely reached: a message needs as many departed members. */
    private static final int MAX_HOPS = 8;

    private final NodeId self;
    private final RouteTable routes;
    private final UnassignedMessages unassigned;
    private final BiPredicate<NodeId, Envelope> accepts;

    /** The decisions for a list of messages. */
    static final class Decisions {
        private final List<Delivery> deliveries = new ArrayList<>();
        private final List<Forwarding> forwardings = new ArrayList<>();
        private final List<Redelivery> unassignable = new ArrayList<>();
        private final List<Redelivery> expired = new ArrayList<>();

        List<Delivery> deliveries() {
            return deliveries;
        }

        List<Forwarding> forwardings() {
            return forwardings;
        }

        /** The messages for which no member was found in time. */
        List<Redelivery> unassignable() {
            return unassignable;
        }

        /** The messages whose lifetime has ended. */
        List<Redelivery> expired() {
            return expired;
        }
    }

    /**
     * Redelivery for the groups of a route table.
     *
     * @param limit the largest number of messages that wait for a member
     * @param byteLimit the largest number of their bytes
     * @param accepts whether another node would accept a message from this one
     */
    GroupRedelivery(NodeId self, RouteTable routes, int limit, long byteLimit, BiPredicate<NodeId, Envelope> accepts) {

        this.accepts = accepts;
        unassigned = new UnassignedMessages(limit, byteLimit);
        this.self = self;
        this.routes = routes;
    }

    /**
     * Decides about messages that were not processed. Those without another member wait for one.
     *
     * @param waitNs the longest wait, 0 for none
     */
    Decisions decide(List<Redelivery> messages, long waitNs, long nowNs) {
        Decisions decisions = new Decisions();
        for (Redelivery message : messages) {
            boolean waits = !assign(message, message.hops() + 1, decisions, nowNs);
            if (waits && (waitNs == 0 || !unassigned.add(new Waiting(message, nowNs + waitNs)))) {
                decisions.unassignable.add(message);
            }
        }
        return decisions;
    }

    /** Decides again about the messages that wait for a member. */
    Decisions retry(long nowNs) {
        Decisions decisions = new Decisions();
        for (Waiting waiting : unassigned.takeAll()) {
            boolean waits = !assign(waiting.message(), 0, decisions, nowNs);
            if (waits && (waiting.untilNs() - nowNs <= 0 || !unassigned.add(waiting))) {
                decisions.unassignable.add(waiting.message());
            }
        }
        return decisions;
    }

    /** Changes the limits for messages that will wait. */
    void setLimits(int messages, long bytes) {
        unassigned.setLimits(messages, bytes);
    }

    /** The number of messages that wait for a member. */
    int waiting() {
        return unassigned.size();
    }

    long waitingBytes() {
        return unassigned.bytes();
    }

    /** Assigns a message, or counts it as expired; returns false if there is no member for it. */
    private boolean assign(Redelivery message, int hops, Decisions decisions, long nowNs) {
        if (message.envelope().expiredAt(nowNs)) {
            decisions.expired.add(message);
            return true;
        }
        if (hops > MAX_HOPS) {
            return false;
        }
        String sharedFilter = message.sharedFilter();
        String topic = message.envelope().topic();
        GroupAssignment groups = routes.groups();
        Optional<Long> member = groups.assignMemberExcept(sharedFilter, topic, message.triedMember());
        Optional<NodeId> node = member.isPresent()
                ? Optional.empty()
                : groups.assignNode(sharedFilter, topic, id -> accepts.test(id, message.envelope()));
        if (member.isEmpty() && node.isEmpty()) {
            member = groups.assignMember(sharedFilter, topic);
        }
        if (member.isPresent()) {
            Assignment assignment = new Assignment(member.get(), sharedFilter, hops, message.deliveries());
            decisions.deliveries.add(delivery(message, assignment));
        } else if (node.isPresent()) {
            Receiver receiver = new Receiver(node.get(), false, List.of(sharedFilter), hops, message.deliveries());
            decisions.forwardings.add(new Forwarding(message.envelope(), List.of(receiver), message.receipt()));
        }
        return member.isPresent() || node.isPresent();
    }

    /** The message keeps its origin. */
    private Delivery delivery(Redelivery message, Assignment assignment) {
        Envelope envelope = message.envelope();
        boolean fromPeer = !envelope.source().equals(self.value());
        return new Delivery(envelope, List.of(), List.of(assignment), fromPeer, message.receipt());
    }
}
