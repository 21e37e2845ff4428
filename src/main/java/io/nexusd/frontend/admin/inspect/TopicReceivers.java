package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Inspection.Explanation;
import io.nexusd.bus.Inspection.GroupMatch;
import io.nexusd.bus.Inspection.LocalMatch;
import io.nexusd.bus.Inspection.PeerMatch;
import io.nexusd.bus.Inspection.SubscriptionStatus;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The receivers that a message on a topic would have if it were published on this node now.
 *
 * @param members number of other members, to which a retained message is forwarded
 */
public record TopicReceivers(
        List<Subscriber> subscribers, List<Peer> peers, List<Group> groups, Optional<Envelope> retained, int members) {
    /** A subscription without a group, and its matching filters. */
    public record Subscriber(SubscriptionStatus subscription, List<String> filters) {}

    /**
     * A peer and its matching filters.
     *
     * @param member its entry in the membership table, unless it was removed in the meantime
     */
    public record Peer(NodeId id, Optional<PeerView> member, List<String> filters) {}

    /**
     * A group, one member of which gets the message.
     *
     * @param subscriptions ids of its members on this node
     * @param nodes names of the other nodes with members
     * @param next the id or the name of the next receiver, empty when there is none
     * @param isNextLocal whether the next receiver is a subscription of this node
     * @param isJob whether the message waits for a free worker, so that there is no next receiver
     */
    public record Group(
            String group,
            String filter,
            List<String> subscriptions,
            List<String> nodes,
            String next,
            boolean isNextLocal,
            boolean isJob) {}

    /** The names behind the handles and ids of an explanation. */
    private record Names(Map<Long, SubscriptionStatus> subscriptions, Map<NodeId, PeerView> peers) {
        String of(long handle) {
            SubscriptionStatus subscription = subscriptions.get(handle);
            return subscription == null ? "subscription " + handle : subscription.id();
        }

        String of(NodeId id) {
            PeerView peer = peers.get(id);
            return peer == null || peer.peer().name().isEmpty()
                    ? id.value()
                    : peer.peer().name();
        }
    }

    static TopicReceivers of(
            Explanation explanation, Collection<SubscriptionStatus> subscriptions, Collection<PeerView> members) {
        Names names = new Names(new HashMap<>(), new HashMap<>());
        subscriptions.forEach(one -> names.subscriptions.put(one.handle(), one));
        members.forEach(one -> names.peers.put(one.peer().id(), one));
        return new TopicReceivers(
                explanation.subscriptions().stream()
                        .filter(match -> names.subscriptions.containsKey(match.handle()))
                        .map(match -> subscriber(match, names))
                        .toList(),
                explanation.peers().stream().map(match -> peer(match, names)).toList(),
                explanation.groups().stream().map(match -> group(match, names)).toList(),
                explanation.retained(),
                explanation.members());
    }

    private static Subscriber subscriber(LocalMatch match, Names names) {
        return new Subscriber(names.subscriptions.get(match.handle()), match.filters());
    }

    private static Peer peer(PeerMatch match, Names names) {
        return new Peer(match.id(), Optional.ofNullable(names.peers.get(match.id())), match.filters());
    }

    private static Group group(GroupMatch match, Names names) {
        return new Group(
                match.group(),
                match.filter(),
                match.members().stream().map(names::of).toList(),
                match.nodes().stream().map(names::of).toList(),
                match.nextMember()
                        .map(names::of)
                        .or(() -> match.nextNode().map(names::of))
                        .orElse(""),
                match.nextMember().isPresent(),
                match.isJob());
    }
}
