package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.mesh.gossip.MembershipEvent.InterestAwaited;
import io.nexusd.mesh.gossip.MembershipEvent.InterestChanged;
import io.nexusd.model.Crc64;
import io.nexusd.model.NodeId;
import io.nexusd.model.Utf8Order;
import io.nexusd.proto.mesh.GossipFrame.InterestChange;
import io.nexusd.proto.mesh.GossipFrame.InterestOffer;
import io.nexusd.proto.mesh.GossipFrame.InterestRequest;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.List;

/**
 * Spreads interest as differences. A node relays a difference once it has applied it and the hash is right. Where one is missing or too
 * large for a frame, it pulls the complete interest from the neighbour that is ahead, and offers it to the others. Not thread-safe.
 */
final class InterestSpread {
    /** The limit for the added filters of a change, and for the removed ones. Together they fit into a frame. */
    private static final int MAX_CHANGE_BYTES = 28 * 1024;

    private final OwnState own;
    private final Members members;
    private final RumourQueue queue;
    private final InterestPulls pulls;
    private final Confirmations confirmations;

    InterestSpread(OwnState own, Members members, RumourQueue queue, InterestPulls pulls, Confirmations confirmations) {
        this.own = own;
        this.members = members;
        this.queue = queue;
        this.pulls = pulls;
        this.confirmations = confirmations;
    }

    /** The rumour that takes other nodes from one revision of an interest to the next. */
    static Rumour difference(NodeInterest before, NodeInterest after) {
        List<String> added = Utf8Order.without(after.filters(), before.filters());
        List<String> removed = Utf8Order.without(before.filters(), after.filters());
        boolean fits = FilterLists.endWithin(added, 0, MAX_CHANGE_BYTES) == added.size()
                && FilterLists.endWithin(removed, 0, MAX_CHANGE_BYTES) == removed.size();
        return fits
                ? Rumour.newBuilder()
                        .setInterestChange(InterestChange.newBuilder()
                                .setInstanceUuid(after.id().value())
                                .setFromRevision(before.revision())
                                .setRevision(after.revision())
                                .setHash(after.topicHash())
                                .addAllAdded(added)
                                .addAllRemoved(removed))
                        .build()
                : Rumours.interestOffer(after.id(), after.revision());
    }

    void on(NodeId from, Rumour rumour, List<MembershipEvent> events) {
        if (rumour.hasInterestChange()) {
            InterestChange change = rumour.getInterestChange();
            RemoteMember member = behind(new NodeId(change.getInstanceUuid()), change.getRevision());
            if (member != null && !apply(member, change, events)) {
                pulls.offered(from, change);
            }
        } else if (rumour.hasInterestOffer()) {
            InterestOffer offer = rumour.getInterestOffer();
            if (behind(new NodeId(offer.getInstanceUuid()), offer.getRevision()) != null) {
                pulls.offered(from, new NodeId(offer.getInstanceUuid()), offer.getRevision());
            }
        } else if (rumour.hasInterestRequest()) {
            onRequest(from, rumour.getInterestRequest());
        } else if (rumour.hasInterestPage()) {
            pulls.onPage(from, rumour.getInterestPage()).ifPresent(pulled -> onPulled(pulled, events));
        }
    }

    /** Applies what a member sends about itself where all are neighbours. What cannot be applied is fetched at its next heartbeat. */
    void onDirect(RemoteMember from, Rumour rumour, List<MembershipEvent> events) {
        InterestChange change = rumour.getInterestChange();
        InterestOffer offer = rumour.getInterestOffer();
        if (rumour.hasInterestChange()
                && change.getInstanceUuid().equals(from.id().value())) {
            if (from.interestRevision() < change.getRevision() && !apply(from, change, events)) {
                from.interest().missDifference();
            } else if (from.interest().isAwaited()) {
                events.add(new InterestAwaited(from.id(), from.interestRevision()));
            }
        } else if (rumour.hasInterestOffer()
                && offer.getInstanceUuid().equals(from.id().value())) {
            if (from.interestRevision() < offer.getRevision()) {
                from.interest().missDifference();
            }
        } else {
            on(from.id(), rumour, events);
        }
    }

    /** The member if this node lacks that revision of its interest; otherwise null. */
    private RemoteMember behind(NodeId id, long revision) {
        RemoteMember member = members.get(id);
        return member != null && member.interestRevision() < revision ? member : null;
    }

    private boolean apply(RemoteMember member, InterestChange change, List<MembershipEvent> events) {
        if (member.interestRevision() != change.getFromRevision() || change.getRevision() <= change.getFromRevision()) {
            return false;
        }
        List<String> filters = FilterLists.union(
                Utf8Order.without(member.interest().filters(), change.getRemovedList()), change.getAddedList());
        if (Crc64.ofLines(filters) != change.getHash()) {
            return false;
        }
        store(member, filters, change.getHash(), change.getRevision(), events);
        queue.spread(Rumour.newBuilder().setInterestChange(change).build());
        return true;
    }

    private void onPulled(InterestPulls.Pulled pulled, List<MembershipEvent> events) {
        NodeInterest interest = pulled.interest();
        RemoteMember member = behind(interest.id(), interest.revision());
        if (member != null) {
            store(member, interest.filters(), interest.topicHash(), interest.revision(), events);
            queue.spread(Rumours.interestOffer(member.id(), interest.revision()));
            pulled.changes().forEach(change -> apply(member, change, events));
        }
    }

    private void store(
            RemoteMember member, List<String> filters, long hash, long revision, List<MembershipEvent> events) {
        if (member.interest().store(filters, hash, revision)) {
            events.add(new InterestChanged(member.id(), filters));
        }
        members.changed(member);
        confirmations.onStored(member, events);
    }

    private void onRequest(NodeId from, InterestRequest request) {
        RemoteMember member = behind(new NodeId(request.getInstanceUuid()), Long.MAX_VALUE);
        if (new NodeId(request.getInstanceUuid()).equals(own.id())) {
            pulls.serve(from, request.getFrom(), own.interest());
        } else if (member != null && member.interestRevision() != Fingerprint.NO_REVISION) {
            MemberInterest held = member.interest();
            pulls.serve(
                    from,
                    request.getFrom(),
                    new NodeInterest(member.id(), held.filters(), held.hash(), held.revision()));
        }
    }
}
