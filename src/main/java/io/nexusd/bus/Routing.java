package io.nexusd.bus;

import static io.nexusd.bus.Component.CORE_ROUTING;
import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.FRONTEND_GRPC;
import static io.nexusd.bus.Component.MESH_DIALER;
import static io.nexusd.bus.Component.MESH_LINK;

import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Messages between applications, router and peers. A burst of messages is one record. They are routed by the {@link Interests}. */
public final class Routing {
    /**
     * Routes a burst of accepted publishes, in order: to the matching local subscriptions, and once to every peer with matching
     * interest. The reply waits for the reply of DELIVER, and for that of FORWARD while the links are behind. The limits on unanswered
     * publishes of a call bound the requests in flight.
     */
    @Flow(
            from = {FRONTEND_ADMIN, FRONTEND_GRPC},
            to = CORE_ROUTING)
    public static final Query<Publish, Published> PUBLISH = Query.patient("routing.publish");

    /** Asks for the outcome of the sources that a reply to PUBLISH has left out. The receiver of such a reply has to ask, once. */
    @Flow(from = FRONTEND_GRPC, to = CORE_ROUTING)
    public static final Query<Pending, Published> PENDING_OUTCOME = Query.patient("routing.pending-outcome");

    /**
     * Routes one accepted publish like PUBLISH, in order with it. The reply comes when every receiver has the message or will not get it,
     * or when the time has expired.
     */
    @Flow(
            from = {FRONTEND_ADMIN, FRONTEND_GRPC},
            to = CORE_ROUTING)
    public static final Query<PublishConfirmed, Confirmed> PUBLISH_CONFIRMED =
            Query.patient("routing.publish-confirmed");

    /** Messages of PUBLISH_CONFIRMED have reached receivers, or will not reach them. */
    @Flow(
            from = {MESH_DIALER, FRONTEND_GRPC},
            to = CORE_ROUTING)
    public static final Address<Settled> SETTLED = new Address<>("routing.settled");

    /**
     * Routes messages of a peer, in order, to local subscriptions only, so that no message takes more than one hop. The reply is the
     * acknowledgement, and permits the sender to send more.
     */
    @Flow(from = MESH_LINK, to = CORE_ROUTING)
    public static final Query<PeerMessages, Received> PEER_MESSAGES = Query.patient("routing.peer-messages");

    /**
     * Delivers messages to local subscriptions, in the order in which they were routed.
     * The reply means that the messages are in the queues of the subscribers or are counted as dropped.
     * For messages of a peer it also means that the streams have accepted as much as they can now, so that a peer is not read faster than
     * its messages are delivered. The reply is delayed while a subscriber is behind but making progress, and under the policy {@code
     * block}. It follows the commit of messages for stored subscriptions. The windows of publishers and links bound the requests in flight.
     */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Query<Deliver, Delivered> DELIVER = Query.patient("routing.deliver");

    /**
     * A retained message was fetched from another node after these subscriptions had been opened. In order with DELIVER.
     */
    @Flow(from = CORE_ROUTING, to = FRONTEND_GRPC)
    public static final Address<RetainedFound> RETAINED_FOUND = new Address<>("routing.retained-found");

    /**
     * Forwards messages to peers, in the order in which they were routed. The reply means that the messages are in the outbound queues or
     * are counted as dropped. It is delayed while a link is behind but making progress, and under the policy {@code block}.
     */
    @Flow(from = CORE_ROUTING, to = MESH_DIALER)
    public static final Query<Forward, Forwarded> FORWARD = Query.patient("routing.forward");

    /**
     * Messages of groups whose assigned member is no longer available or has not processed them, to be assigned to another member. A
     * message for which no member is found in time is counted as dropped.
     */
    @Flow(
            from = {MESH_DIALER, FRONTEND_GRPC},
            to = CORE_ROUTING)
    public static final Address<Redeliver> REDELIVER = new Address<>("routing.redeliver");

    private Routing() {}

    /**
     * Accepted publishes, in order.
     *
     * @param sources who has sent them; their counts add up to the number of publishes
     */
    public record Publish(List<Envelope> envelopes, List<Source> sources) {
        public Publish {
            envelopes = List.copyOf(envelopes);
            sources = List.copyOf(sources);
        }

        /** Publishes of one {@linkplain Source#publisher publisher}. */
        public Publish(List<Envelope> envelopes, int publisher) {
            this(envelopes, List.of(new Source(publisher, envelopes.size())));
        }

        /** Publishes that need no order with those of other requests. */
        public Publish(List<Envelope> envelopes) {
            this(envelopes, Source.UNORDERED);
        }
    }

    /**
     * Consecutive publishes of one publisher.
     *
     * @param publisher a hash of the stream or client whose publishes keep their order, or {@link #UNORDERED}
     */
    public record Source(int publisher, int count) {
        public static final int UNORDERED = 0;

        /** The publisher that stands for a stream, or for the id of a client. */
        public static int of(Object stream) {
            // Without the shift, neighbours such as "device0" and "device1" would wait for each other.
            return (stream.hashCode() << 1) | 1;
        }
    }

    /**
     * The outcome of a publish.
     *
     * @param receivers for each publish of the request, in order, the number of matching local subscriptions and interested peers
     * @param overflows counts by the index of the publish; an index may occur more than once
     * @param jobs the ascending indexes of the publishes that have become jobs
     * @param copies how safe these are
     * @param repeats ascending by index
     * @param pending present if some of several sources wait for a disk. The other components and their indexes leave these sources out
     */
    public record Published(
            List<Integer> receivers,
            List<OverflowCount> overflows,
            List<Refused> refused,
            List<Integer> jobs,
            Copies copies,
            List<Missed> missed,
            List<Repeat> repeats,
            Optional<Pending> pending) {
        public Published {
            repeats = List.copyOf(repeats);
            missed = List.copyOf(missed);
            receivers = List.copyOf(receivers);
            overflows = List.copyOf(overflows);
            refused = List.copyOf(refused);
            jobs = List.copyOf(jobs);
        }

        /** The outcome of all sources. */
        public Published(
                List<Integer> receivers,
                List<OverflowCount> overflows,
                List<Refused> refused,
                List<Integer> jobs,
                Copies copies,
                List<Missed> missed,
                List<Repeat> repeats) {
            this(receivers, overflows, refused, jobs, copies, missed, repeats, Optional.empty());
        }

        /** An outcome without refusals and jobs. */
        public Published(List<Integer> receivers, List<OverflowCount> overflows) {
            this(receivers, overflows, List.of(), List.of(), Copies.NONE, List.of(), List.of());
        }

        /** This outcome as the reply to a request that has had further sources. */
        public Published without(Pending others) {
            return new Published(receivers, overflows, refused, jobs, copies, missed, repeats, Optional.of(others));
        }
    }

    /**
     * The sources of a request whose outcome is the reply to PENDING_OUTCOME.
     *
     * @param sources their ascending indexes in the request
     */
    public record Pending(long ticket, List<Integer> sources) {
        public Pending {
            sources = List.copyOf(sources);
        }
    }

    /**
     * A publish, by its index, whose response has the message id of an earlier one.
     *
     * @param isDuplicate whether the publisher is told that it has made no new job
     */
    public record Repeat(int index, String messageId, boolean isDuplicate) {}

    /** A publish, by its index, that no group has got. */
    public record Refused(int index, String reason, Cause cause) {
        /** The kinds of refusals. */
        public enum Cause {
            NO_ROOM,
            /** A node or a disk has failed meanwhile, so the publish may have left a job or a retained message behind. */
            UNAVAILABLE,
            /** A second node, or the mesh, is missing. The publish had no effect, so it may be repeated. */
            POSTPONED,
            /** Its publisher has reached its rate. */
            LIMITED,
            /** It requires a job, and no group of workers wants it. */
            NO_GROUP,
            /** The rules of a server deny it, which this sidecar did not have yet. */
            DENIED,
            /** The other nodes refuse this one, so it would reach none of their subscribers. */
            SHUT_OUT
        }
    }

    /** A group, as its shared filter, that had no room for the publish with this index. */
    public record Missed(int index, String group) {
        /** The group as name/filter. */
        public String declaration() {
            return SharedFilter.of(group).orElseThrow().declaration();
        }
    }

    /** An accepted publish whose {@linkplain Source#publisher publisher} waits for receipts, and the maximum wait. */
    public record PublishConfirmed(Envelope envelope, int timeoutMs, int publisher) {
        public PublishConfirmed(Envelope envelope, int timeoutMs) {
            this(envelope, timeoutMs, Source.UNORDERED);
        }
    }

    /**
     * The outcome of a publish, and its receipts: first the one of this node, then those of the peers to which the message was forwarded.
     */
    public record Confirmed(Published published, List<NodeReceipt> receipts) {
        public Confirmed {
            receipts = List.copyOf(receipts);
        }
    }

    /** The outcome of a message on a node. */
    public enum NodeOutcome {
        DELIVERED,
        /** At least one subscription does not get it. */
        DROPPED,
        /** There is no link to the node. */
        UNREACHABLE,
        TIMED_OUT
    }

    /**
     * The receipt of a node.
     *
     * @param subscribers subscriptions that have the message
     * @param dropped subscriptions that do not get it
     */
    public record NodeReceipt(NodeId id, String name, NodeOutcome outcome, int subscribers, int dropped) {}

    /** Outcomes of messages with receipts. */
    public record Settled(List<Settlement> settlements) {
        public Settled {
            settlements = List.copyOf(settlements);
        }
    }

    /**
     * The outcome of a message for some of its targets.
     *
     * @param receipt the number under which the router delivered or forwarded the message
     * @param peer the peer that was to get it; empty for subscriptions of this node
     * @param targets the number of targets that are settled
     * @param subscribers subscriptions that have the message
     * @param dropped subscriptions that do not get it
     * @param isReached false if the peer was removed before it had the message
     */
    public record Settlement(
            long receipt, Optional<NodeId> peer, int targets, int subscribers, int dropped, boolean isReached) {}

    /**
     * The receivers of one message of a list whose queues were full, or that have no stream. A receiver is a subscription or a link.
     *
     * @param index its place in the list, from 0
     * @param dropped receivers that dropped the message, or another one to make room for it
     * @param blocked receivers at which the message waited for room
     * @param waiting receiving subscriptions that have no stream now
     */
    public record OverflowCount(int index, int dropped, int blocked, int waiting) {}

    /** Messages of a peer, in order. */
    public record PeerMessages(List<Incoming> messages) {
        public PeerMessages {
            messages = List.copyOf(messages);
        }

        /** Whether the peer expects a receipt for any of the messages. */
        public boolean expectReceipts() {
            for (Incoming message : messages) {
                if (message.receipt() != 0) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * One message of a peer.
     *
     * @param direct whether it is for the subscriptions without a group
     * @param sharedFilters the shared filters under which it is for one member each ({@link io.nexusd.model.SharedFilter#interest()})
     * @param hops how often it was redelivered because the assigned member was no longer available
     * @param deliveries how often members of the group received it without acknowledging it
     * @param receipt the number under which the peer expects a receipt, 0 for none
     */
    public record Incoming(
            Envelope envelope, boolean direct, List<String> sharedFilters, int hops, int deliveries, long receipt) {
        public Incoming {
            sharedFilters = List.copyOf(sharedFilters);
        }

        /** A message that no member of a group has received yet. */
        public Incoming(Envelope envelope, boolean direct, List<String> sharedFilters, int hops) {
            this(envelope, direct, sharedFilters, hops, 0, 0);
        }
    }

    /** The subscribers of those messages for which the peer expects a receipt. */
    public record Received(List<SubscriberCount> receipts) {
        /** The reply to messages without receipts. */
        public static final Received WITHOUT_RECEIPTS = new Received(List.of());

        public Received {
            receipts = List.copyOf(receipts);
        }
    }

    /**
     * The subscriptions that get a message, and those whose queues had no room for it.
     *
     * @param receipt as in {@link Incoming}
     */
    public record SubscriberCount(long receipt, int subscribers, int dropped) {}

    /**
     * Messages for local subscriptions, in order.
     *
     * @param elsewhere whether the publishes of the burst have other receivers too, on other nodes or at another frontend
     * @param awaitsCommit whether a publisher waits until stored sessions have the messages on disk
     * @param awaitedElsewhere the indexes of the deliveries whose publishers also wait for a job or for another commit
     */
    public record Deliver(
            List<Delivery> deliveries, boolean elsewhere, boolean awaitsCommit, Set<Integer> awaitedElsewhere) {
        public Deliver {
            deliveries = List.copyOf(deliveries);
            awaitedElsewhere = Set.copyOf(awaitedElsewhere);
        }

        public Deliver(List<Delivery> deliveries, boolean elsewhere, boolean awaitsCommit) {
            this(deliveries, elsewhere, awaitsCommit, Set.of());
        }
    }

    /**
     * One message and the handles of the local subscriptions that get it, each once.
     *
     * @param subscriptions those without a group
     * @param assignments the group members that get it besides
     * @param receipt the number under which its outcomes are reported in SETTLED, 0 for none
     */
    public record Delivery(
            Envelope envelope, List<Long> subscriptions, List<Assignment> assignments, boolean fromPeer, long receipt) {
        public Delivery {
            subscriptions = List.copyOf(subscriptions);
            assignments = List.copyOf(assignments);
        }

        /** A message whose outcomes are not reported. */
        public Delivery(Envelope envelope, List<Long> subscriptions, List<Assignment> assignments, boolean fromPeer) {
            this(envelope, subscriptions, assignments, fromPeer, 0);
        }

        /** The number of subscriptions that get the message. */
        public int targets() {
            return subscriptions.size() + assignments.size();
        }
    }

    /**
     * A group member to which a message is assigned, and the shared filter of the group that matches.
     *
     * @param hops as in {@link Incoming}
     * @param deliveries as in {@link Incoming}
     */
    public record Assignment(long handle, String sharedFilter, int hops, int deliveries) {
        /** An assignment of a message that no member has received yet. */
        public Assignment(long handle, String sharedFilter, int hops) {
            this(handle, sharedFilter, hops, 0);
        }
    }

    /**
     * The outcome of a delivery: the messages are in the queues of the subscribers or are counted as dropped.
     *
     * @param overflows counts by the index of the delivery
     * @param unstored the indexes of the deliveries that the disk has not taken for a subscription that is stored there
     * @param problem the reason for that; otherwise empty
     * @param committed the indexes of the deliveries that are in the last commit of the stored subscriptions
     */
    public record Delivered(
            List<OverflowCount> overflows, List<Integer> unstored, String problem, List<Integer> committed) {
        public Delivered {
            committed = List.copyOf(committed);
            overflows = List.copyOf(overflows);
            unstored = List.copyOf(unstored);
        }

        public Delivered(List<OverflowCount> overflows) {
            this(overflows, List.of(), "");
        }

        public Delivered(List<OverflowCount> overflows, List<Integer> unstored, String problem) {
            this(overflows, unstored, problem, List.of());
        }
    }

    /**
     * A retained message for these subscriptions.
     *
     * @param first whether its topic had no retained message before; otherwise it replaces the known one
     */
    public record RetainedFound(Envelope envelope, List<Long> subscriptions, boolean first) {
        public RetainedFound {
            subscriptions = List.copyOf(subscriptions);
        }
    }

    /** Messages for peers, in order. */
    public record Forward(List<Forwarding> forwardings) {
        public Forward {
            forwardings = List.copyOf(forwardings);
        }
    }

    /**
     * One message and the peers that get it, each once.
     *
     * @param receipt as in {@link Delivery}
     */
    public record Forwarding(Envelope envelope, List<Receiver> receivers, long receipt) {
        public Forwarding {
            receivers = List.copyOf(receivers);
        }

        /** A message whose outcomes are not reported. */
        public Forwarding(Envelope envelope, List<Receiver> receivers) {
            this(envelope, receivers, 0);
        }
    }

    /**
     * A peer that gets a message.
     *
     * @param direct whether the message is for its subscriptions without a group
     * @param sharedFilters the shared filters under which the message is for one member each
     * @param hops as in {@link Incoming}
     * @param deliveries as in {@link Incoming}
     */
    public record Receiver(NodeId id, boolean direct, List<String> sharedFilters, int hops, int deliveries) {
        public Receiver {
            sharedFilters = List.copyOf(sharedFilters);
        }

        /** A receiver of a message that no member of a group has received yet. */
        public Receiver(NodeId id, boolean direct, List<String> sharedFilters, int hops) {
            this(id, direct, sharedFilters, hops, 0);
        }
    }

    /**
     * The outcome of a forwarding: the messages are in the outbound queues or are counted as dropped.
     *
     * @param overflows counts by the index of the forwarding
     */
    public record Forwarded(List<OverflowCount> overflows) {
        public Forwarded {
            overflows = List.copyOf(overflows);
        }
    }

    /** Messages of groups that are to be assigned to another member. */
    public record Redeliver(List<Redelivery> messages) {
        public Redeliver {
            messages = List.copyOf(messages);
        }
    }

    /**
     * One message that its assigned group member did not get.
     *
     * @param deliveries as in {@link Incoming}
     * @param triedMember the handle of the member on this node that gets it again only if there is no other member, 0 for none
     * @param receipt as in {@link Delivery}
     */
    public record Redelivery(
            Envelope envelope, String sharedFilter, int hops, int deliveries, long triedMember, long receipt) {
        /** A message that no member has received yet. */
        public Redelivery(Envelope envelope, String sharedFilter, int hops) {
            this(envelope, sharedFilter, hops, 0, 0, 0);
        }

        /** The message after one more delivery that was not acknowledged. */
        public Redelivery delivered() {
            return new Redelivery(envelope, sharedFilter, 0, deliveries + 1, triedMember, receipt);
        }
    }
}
