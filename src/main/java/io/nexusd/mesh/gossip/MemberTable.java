package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LinkUp;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Links.PeerConnected;
import io.nexusd.mesh.gossip.MembershipEvent.IdentityChanged;
import io.nexusd.mesh.gossip.MembershipEvent.InterestAwaited;
import io.nexusd.mesh.gossip.MembershipEvent.InterestChanged;
import io.nexusd.mesh.gossip.MembershipEvent.InterestFetchDue;
import io.nexusd.mesh.gossip.MembershipEvent.Joined;
import io.nexusd.mesh.gossip.MembershipEvent.Learned;
import io.nexusd.mesh.gossip.MembershipEvent.MembersFetchDue;
import io.nexusd.mesh.gossip.MembershipEvent.Removed;
import io.nexusd.mesh.gossip.MembershipEvent.SuspicionChanged;
import io.nexusd.model.Heartbeat;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.telemetry.Meters.Sync;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The rules of the membership: which nodes are members, and when their interest is fetched. A node becomes a member by stating its
 * identity over a connection, or when a member vouches for it. Beacons can be forged by every host on the LAN, so they change nothing
 * about members that send heartbeats over links. Each method takes the monotonic and, where it is stored, the wall clock in
 * milliseconds, and returns what has changed. Not thread-safe.
 */
final class MemberTable {
    /** How long reports about a node that announced its departure are ignored. */
    private static final long TOMBSTONE_MS = 60_000;

    /** The shortest time between two fetches of the members that one member knows. */
    private static final long MEMBERS_FETCH_SPACING_MS = 2_000;

    /** Longer intervals of heartbeats count as this one when silence is judged. */
    private static final int MAX_INTERVAL_MS = 60_000;

    private final NodeId self;
    private int beaconIntervalMs;
    private int peerTimeoutMs;
    private final SplittableRandom random = new SplittableRandom();
    private final Members members;
    private final Namesakes namesakes;
    private final Tombstones tombstones = new Tombstones(Members.MAX_MEMBERS, TOMBSTONE_MS);

    MemberTable(Members members, NodeId self, int beaconIntervalMs, int peerTimeoutMs) {
        this.members = members;
        this.namesakes = new Namesakes(members);
        this.self = self;
        this.beaconIntervalMs = beaconIntervalMs;
        this.peerTimeoutMs = peerTimeoutMs;
    }

    /** Changes the times by which silence is judged. */
    void setTimes(int newBeaconIntervalMs, int newPeerTimeoutMs) {
        beaconIntervalMs = newBeaconIntervalMs;
        peerTimeoutMs = newPeerTimeoutMs;
    }

    int beaconIntervalMs() {
        return beaconIntervalMs;
    }

    int peerTimeoutMs() {
        return peerTimeoutMs;
    }

    /** Removes all members, because this node has left its cluster. */
    List<MembershipEvent> removeAll() {
        List<MembershipEvent> events = new ArrayList<>();
        members.all().forEach(member -> remove(member, RemovalReason.LEFT, events));
        return events;
    }

    /** Removes a member that was taken out of the configuration. It becomes a member again when it connects. */
    List<MembershipEvent> dismiss(NodeId id) {
        List<MembershipEvent> events = new ArrayList<>();
        members.find(id).ifPresent(member -> remove(member, RemovalReason.DISMISSED, events));
        return events;
    }

    /** An outbound link is up and the peer has stated its identity. */
    List<MembershipEvent> onLinkUp(LinkUp up, long nowMonoMs, long nowWallMs) {
        List<MembershipEvent> events = new ArrayList<>();
        if (isNew(up.peer().id())) {
            namesakes.onNewInstance(up.peer(), Optional.of(up.dialed()), nowMonoMs, events);
        }
        join(up.peer(), nowMonoMs, nowWallMs, events).ifPresent(member -> {
            member.linkUp(up.dialed(), up.encrypted());
            if (members.isSparse()) {
                return;
            }
            member.interest().advertised(up.topicHash(), 0);
            // The hash of an empty interest is 0, and practically no other interest has this hash: no fetch is needed.
            // An interest that is known already may be newer than this link.
            if (up.topicHash() == 0 && member.interest().revision() == 0) {
                store(member, new NodeInterest(member.id(), List.of(), 0), events);
            } else if (member.interest().isStale()) {
                fetchInterest(member, Sync.LINK_UP, events);
            }
        });
        return events;
    }

    /** The link to a peer broke. The peer remains a member until it has been silent for the peer timeout. */
    List<MembershipEvent> onLinkDown(NodeId id) {
        List<MembershipEvent> events = new ArrayList<>();
        members.find(id).filter(RemoteMember::isLinked).ifPresent(member -> {
            member.linkDown(true);
            member.challenge()
                    .ifPresent(challenge ->
                            namesakes.replace(member, challenge.challenger(), challenge.atMonoMs(), events));
        });
        return events;
    }

    /** The link to a peer was closed because it was idle. */
    List<MembershipEvent> onLinkClosed(NodeId id) {
        members.find(id).ifPresent(member -> member.linkDown(false));
        return new ArrayList<>();
    }

    /** A peer has connected to this node and stated its identity. */
    List<MembershipEvent> onPeerConnected(PeerConnected connected, long nowMonoMs, long nowWallMs) {
        List<MembershipEvent> events = new ArrayList<>();
        if (isNew(connected.peer().id())) {
            namesakes.onNewInstance(connected.peer(), Optional.empty(), nowMonoMs, events);
        }
        join(connected.peer(), nowMonoMs, nowWallMs, events)
                .ifPresent(member -> member.setConnectedFrom(connected.fromIp()));
        return events;
    }

    /** A heartbeat was received over a link. */
    List<MembershipEvent> onHeartbeat(HeartbeatReceived received, long nowMonoMs, long nowWallMs) {
        List<MembershipEvent> events = new ArrayList<>();
        Heartbeat heartbeat = received.heartbeat();
        Optional<RemoteMember> found = members.find(heartbeat.id());
        if (found.isEmpty()) {
            if (!heartbeat.leaving() && !heartbeat.id().equals(self) && !tombstones.covers(heartbeat.id(), nowMonoMs)) {
                events.add(new Learned(new KnownMember(heartbeat.id(), "", heartbeat.mesh())));
                rejoin(heartbeat.id(), nowMonoMs, nowWallMs, events);
            }
            return events;
        }
        RemoteMember member = found.get();
        // A member that sends heartbeats less often than this node must not be suspected between two of them.
        member.setBeaconIntervalMs(Math.min(received.beaconIntervalMs(), MAX_INTERVAL_MS));
        if (heartbeat.leaving()) {
            removeLeaving(member, nowMonoMs, events);
            return events;
        }
        heard(member, nowMonoMs, nowWallMs, events);
        member.measured(received.roundTripUs(), received.clockAheadMs());
        if (members.isSparse()) {
            return events;
        }
        advertised(member, heartbeat.topicHash(), received.awaitedRevision(), nowMonoMs, events);
        if (received.membersHash() != members.hash()
                && member.isLinked()
                && member.startMembersFetch(MEMBERS_FETCH_SPACING_MS, nowMonoMs)) {
            events.add(new MembersFetchDue(member.id()));
        }
        return events;
    }

    /** Something other than a heartbeat was received from a member {@code agoMs} ago. */
    List<MembershipEvent> onActivity(NodeId id, long agoMs, long nowMonoMs, long nowWallMs) {
        List<MembershipEvent> events = new ArrayList<>();
        members.find(id)
                .filter(member -> nowMonoMs - agoMs > member.heardMonoMs())
                .ifPresent(member -> heard(member, nowMonoMs - agoMs, nowWallMs - agoMs, events));
        return events;
    }

    /** The interest of a member was fetched. */
    List<MembershipEvent> onInterestFetched(NodeInterest state, long nowMonoMs, long nowWallMs) {
        List<MembershipEvent> events = new ArrayList<>();
        members.find(state.id())
                .filter(member -> member.interest().isFetching())
                .ifPresent(member -> {
                    member.interest().fetchEnded();
                    heard(member, nowMonoMs, nowWallMs, events);
                    store(member, state, events);
                    if (member.interest().hasChangedSinceFetch()) {
                        fetchInterest(member, Sync.HASH_CHANGED, events);
                    }
                });
        return events;
    }

    /**
     * A fetch of an interest failed. It is repeated at the next heartbeat that {@link RemoteMember#interestFetches} allows, or as soon
     * as a new link is up.
     */
    void onInterestFetchFailed(NodeId id) {
        members.find(id).ifPresent(member -> member.interest().fetchEnded());
    }

    /** The list of members that a member knows was fetched. */
    List<MembershipEvent> onMembersFetched(KnownMembers known, long nowMonoMs) {
        List<MembershipEvent> events = new ArrayList<>();
        known.members().forEach(member -> onNamed(member, nowMonoMs, events));
        return events;
    }

    /** A member has named a node, which is dialed if it is unknown. */
    void onNamed(KnownMember member, long nowMonoMs, List<MembershipEvent> events) {
        if (isNew(member.id()) && !tombstones.covers(member.id(), nowMonoMs)) {
            events.add(new Learned(member));
        }
    }

    /** A member vouches for a node that has not {@link #hasLeft left}. Adds it or updates its identity; empty if the table is full. */
    Optional<RemoteMember> onVouched(NodeIdentity peer, long nowMonoMs, long nowWallMs, List<MembershipEvent> events) {
        boolean isNew = isNew(peer.id());
        if (isNew) {
            namesakes.onNewInstance(peer, Optional.empty(), nowMonoMs, events);
        }
        Optional<RemoteMember> member = admit(peer, nowMonoMs, events);
        if (isNew && member.isPresent()) {
            member.get().setVouchedWallMs(nowWallMs);
            if (!members.isSparse()) {
                events.add(new Learned(member.get().description()));
            }
        }
        return member;
    }

    /** Whether this instance has announced its departure a short time ago. */
    boolean hasLeft(NodeIdentity peer, long nowMonoMs) {
        return tombstones.covers(peer.id(), peer.startedAtMs(), nowMonoMs);
    }

    /** A member reports the departure of a node that started at the given time. Returns whether that is news. */
    boolean onLeft(NodeId id, long startedAtMs, long nowMonoMs, List<MembershipEvent> events) {
        Optional<RemoteMember> member = members.find(id);
        if (tombstones.covers(id, startedAtMs, nowMonoMs)
                || member.filter(later -> later.identity().startedAtMs() > startedAtMs)
                        .isPresent()) {
            return false;
        }
        tombstones.add(id, startedAtMs, nowMonoMs);
        member.ifPresent(left -> remove(left, RemovalReason.LEFT, events));
        return true;
    }

    /** Replaces a member that has not been heard since a later instance appeared. Returns whether it did. */
    boolean replaceIfUnanswered(RemoteMember member, int intervalMs, long nowMonoMs, List<MembershipEvent> events) {
        Optional<RemoteMember.Challenge> unanswered =
                member.challenge().filter(challenge -> nowMonoMs - challenge.atMonoMs() > intervalMs + intervalMs / 2);
        unanswered.ifPresent(challenge -> namesakes.replace(member, challenge.challenger(), nowMonoMs, events));
        return unanswered.isPresent();
    }

    /** Whether an outbound link to a member is up over which its members and retained messages can be fetched. */
    boolean isLinked(NodeId id) {
        return members.find(id).filter(RemoteMember::isLinked).isPresent();
    }

    private boolean isNew(NodeId id) {
        return !id.equals(self) && !members.contains(id);
    }

    /** As {@link #admit}, for a node that this one has heard itself. */
    private Optional<RemoteMember> join(
            NodeIdentity peer, long nowMonoMs, long nowWallMs, List<MembershipEvent> events) {
        Optional<RemoteMember> member = admit(peer, nowMonoMs, events);
        member.ifPresent(admitted -> heard(admitted, nowMonoMs, nowWallMs, events));
        return member;
    }

    /** Adds a node or updates its identity; empty if it is this node, left a short time ago, or the table is full. */
    private Optional<RemoteMember> admit(NodeIdentity peer, long nowMonoMs, List<MembershipEvent> events) {
        if (peer.id().equals(self) || hasLeft(peer, nowMonoMs)) {
            return Optional.empty();
        }
        Optional<RemoteMember> found = members.find(peer.id());
        if (found.isEmpty() && members.isFull()) {
            return Optional.empty();
        }
        RemoteMember member = found.orElseGet(() -> new RemoteMember(peer, random));
        if (found.isEmpty()) {
            members.add(member);
            if (!members.isSparse()) {
                member.watchFrom(nowMonoMs);
            }
            tombstones.rejoined(peer.id());
            events.add(new Joined(peer));
        } else {
            NodeIdentity before = member.identity();
            if (!peer.name().equals(before.name()) || !peer.mesh().equals(before.mesh())) {
                events.add(new IdentityChanged(before, peer));
            }
            members.setIdentity(member, peer);
        }
        return Optional.of(member);
    }

    /** A replaced instance that still sends heartbeats is alive: it becomes a member again and has to be dialed. */
    private void rejoin(NodeId id, long nowMonoMs, long nowWallMs, List<MembershipEvent> events) {
        namesakes
                .takeReturned(id, beaconIntervalMs / 2, nowMonoMs)
                .ifPresent(returned -> join(returned.older(), nowMonoMs, nowWallMs, events)
                        .ifPresent(member -> {
                            // Its successor may answer now where it answered before; its source address remains to be
                            // dialed.
                            member.setConnectedFrom(returned.connectedFrom());
                            namesakes.reportConflict(member.identity(), returned.successor(), events);
                            events.add(new Learned(member.description()));
                        }));
    }

    private void heard(RemoteMember member, long nowMonoMs, long nowWallMs, List<MembershipEvent> events) {
        boolean wasSuspected = member.heard(nowMonoMs, nowWallMs);
        // Messages that it sent before its end may arrive a little later than the hello of its successor.
        member.takeNamesake(beaconIntervalMs / 2, nowMonoMs)
                .ifPresent(namesake -> namesakes.reportConflict(member.identity(), namesake, events));
        if (wasSuspected) {
            events.add(new SuspicionChanged(member.identity(), false, 0));
        }
    }

    private void advertised(
            RemoteMember member, long hash, long awaitedRevision, long nowMonoMs, List<MembershipEvent> events) {
        member.interest().advertised(hash, awaitedRevision);
        members.changed(member);
        if (member.interest().isCurrent()) {
            confirm(member, events);
        } else if (!member.interest().expectsDifference()) {
            fetchIfStale(member, nowMonoMs, events);
        }
    }

    /** Fetches the interests whose differences have not come. To be called at each tick. */
    void fetchOverdue(long nowMonoMs, List<MembershipEvent> events) {
        for (RemoteMember member : members.unrumoured()) {
            if (member.interest().isDifferenceOverdue()) {
                member.interest().missDifference();
                fetchIfStale(member, nowMonoMs, events);
            }
        }
    }

    private static void fetchIfStale(RemoteMember member, long nowMonoMs, List<MembershipEvent> events) {
        if (member.isLinked()
                && member.interest().isStale()
                && member.interestFetches().mayBegin(nowMonoMs)) {
            fetchInterest(member, Sync.HASH_CHANGED, events);
        }
    }

    private static void fetchInterest(RemoteMember member, Sync trigger, List<MembershipEvent> events) {
        member.interest().fetchStarted();
        events.add(new InterestFetchDue(member.id(), trigger));
    }

    private void store(RemoteMember member, NodeInterest state, List<MembershipEvent> events) {
        if (state.revision() < member.interest().revision()) {
            // A response to an abandoned fetch. What was confirmed to the member must not be lost.
            return;
        }
        if (member.interest().store(state.filters(), state.topicHash(), state.revision())) {
            events.add(new InterestChanged(member.id(), state.filters()));
        }
        members.changed(member);
        confirm(member, events);
    }

    private static void confirm(RemoteMember member, List<MembershipEvent> events) {
        if (member.interest().isAwaited()) {
            events.add(new InterestAwaited(member.id(), member.interest().revision()));
        }
    }

    private void removeLeaving(RemoteMember member, long nowMonoMs, List<MembershipEvent> events) {
        tombstones.add(member.id(), member.identity().startedAtMs(), nowMonoMs);
        remove(member, RemovalReason.LEFT, events);
    }

    void remove(RemoteMember member, RemovalReason reason, List<MembershipEvent> events) {
        if (members.contains(member.id())) {
            members.remove(member.id());
            events.add(new Removed(member.identity(), reason, Optional.empty()));
        }
    }
}
