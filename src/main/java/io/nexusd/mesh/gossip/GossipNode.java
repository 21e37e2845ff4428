package io.nexusd.mesh.gossip;

import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Links.KnownMembers;
import io.nexusd.bus.Links.LinkDown;
import io.nexusd.bus.Links.LinkUp;
import io.nexusd.bus.Links.NodeInterest;
import io.nexusd.bus.Links.PeerActive;
import io.nexusd.bus.Links.PeerConnected;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.mesh.gossip.MembershipEvent.InterestChanged;
import io.nexusd.mesh.gossip.MembershipEvent.Joined;
import io.nexusd.mesh.gossip.MembershipEvent.Learned;
import io.nexusd.mesh.gossip.MembershipEvent.Removed;
import io.nexusd.mesh.gossip.MembershipEvent.Send;
import io.nexusd.mesh.gossip.MembershipEvent.SuspicionChanged;
import io.nexusd.model.FalseAlarms;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.mesh.GossipFrame.Digest;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The membership of one node as a state machine without I/O. Each method is one step: it takes the monotonic and, where it is stored, the
 * wall clock in milliseconds, and returns what has changed and what is to be sent. A mesh in which all are neighbours relays no rumours,
 * because every node hears every other. Not thread-safe.
 */
final class GossipNode {
    /** Nodes count their members at different moments, so one that hears from a sparse mesh takes part for these intervals. */
    private static final long TAKE_PART_INTERVALS = 10;

    private final OwnState own;
    private final Members members;
    private final MemberTable table;
    private final RandomGenerator random;
    private final Confirmations.Waits waits;
    private final OwnLag lag = new OwnLag();
    private final FalseAlarms alarms = new FalseAlarms();
    private final RumourQueue queue = new RumourQueue();
    private final Neighbourhood neighbourhood;
    private final Probes probes;
    private final FailureDetector detector;
    private final SilentLinks silentLinks;
    private final NeighbourPlan plan;
    private final MemberRumours memberRumours;
    private final Confirmations confirmations;
    private final InterestPulls pulls;
    private final InterestSpread interestSpread;
    private final Repair repair;
    private long takePartUntilMs;
    private long tookPartAtMs;
    private boolean takesPart;
    private long intervalBeganMs;
    private int repairs;
    /** Wall clock of the last rumours, which vouch for the members that nobody suspects. */
    private long rumouredWallMs;

    GossipNode(NodeIdentity self, Confirmations.Waits waits, RandomGenerator random) {
        this.waits = waits;
        this.random = random;
        own = new OwnState(self);
        members = new Members(self.id());
        table = new MemberTable(members, self.id(), 0, 0);
        neighbourhood = new Neighbourhood(own, members);
        probes = new Probes(members, neighbourhood, queue, lag, random);
        detector = new FailureDetector(own, members, table, neighbourhood, probes, queue, lag, alarms);
        silentLinks = new SilentLinks(members, table, lag, alarms);
        plan = new NeighbourPlan(members, table, neighbourhood, detector);
        memberRumours = new MemberRumours(own, members, table, detector, queue);
        confirmations = new Confirmations(self.id(), members, queue, lag);
        pulls = new InterestPulls(members, queue, lag);
        interestSpread = new InterestSpread(own, members, queue, pulls, confirmations);
        repair = new Repair(own, members, queue);
    }

    Members members() {
        return members;
    }

    MemberTable table() {
        return table;
    }

    /** Equal on two nodes that agree on all members and their interest. */
    Digest digest() {
        return repair.digest();
    }

    /** The membership table in the order of the ids. */
    List<PeerView> views() {
        return members.all().stream()
                .map(member -> member.view(plan.isNeighbour(member.id()), rumouredWallMs))
                .toList();
    }

    /** Sets the configuration; to be called before the first step. */
    List<MembershipEvent> configure(int beaconIntervalMs, int peerTimeoutMs, int fullMeshLimit, long nowMonoMs) {
        table.setTimes(beaconIntervalMs, peerTimeoutMs);
        members.setFullMeshLimit(fullMeshLimit);
        members.former().tick(nowMonoMs);
        return finish(new ArrayList<>(), nowMonoMs);
    }

    /** Sets what the heartbeats of this node state. */
    List<MembershipEvent> describe(NodeIdentity identity, long configHash, boolean leaving, long nowMonoMs) {
        lag.onHeartbeat(nowMonoMs);
        boolean isLeavingNow = leaving && !own.isLeaving();
        if (own.describe(identity, configHash, leaving) || isLeavingNow) {
            own.introduction().forEach(queue::spread);
        }
        return finish(new ArrayList<>(), nowMonoMs);
    }

    /** The interest of this node has changed. */
    List<MembershipEvent> onLocalInterest(NodeInterest changed, long nowMonoMs) {
        List<MembershipEvent> events = new ArrayList<>();
        if (takesPart) {
            queue.spread(InterestSpread.difference(own.interest(), changed));
        } else if (own.interest().filters().size() >= MemberInterest.LARGE_FILTERS) {
            List<NodeId> linked = members.all().stream()
                    .filter(RemoteMember::isLinked)
                    .map(RemoteMember::id)
                    .toList();
            if (!linked.isEmpty()) {
                events.add(new Send(linked, List.of(InterestSpread.difference(own.interest(), changed))));
            }
        }
        own.setInterest(changed);
        return finish(events, nowMonoMs);
    }

    /** Subscriptions of this node wait for a revision of its interest that no question has named since they began. */
    List<MembershipEvent> onAwaited(long revision, long nowMonoMs) {
        if (mayAsk()) {
            confirmations.ask(revision);
        }
        return finish(new ArrayList<>(), nowMonoMs);
    }

    /** A new node first gets the members from its seed, whose confirmation alone would otherwise look complete. */
    private boolean mayAsk() {
        return members.isSparse() || (takesPart && lag.awakeMs() - tookPartAtMs > 2L * table.beaconIntervalMs());
    }

    /** The router has applied a revision of the interest of a member. */
    List<MembershipEvent> onInterestApplied(NodeId id, long revision, long nowMonoMs) {
        confirmations.onApplied(id, revision);
        return finish(new ArrayList<>(), nowMonoMs);
    }

    List<MembershipEvent> onLinkUp(LinkUp up, long nowMonoMs, long nowWallMs) {
        NodeId id = up.peer().id();
        boolean isNew = !members.contains(id);
        silentLinks.onLinkUp(id);
        List<MembershipEvent> events = table.onLinkUp(up, nowMonoMs, nowWallMs);
        onHello(id, isNew, isNew || plan.isNeighbour(id));
        return finish(events, nowMonoMs);
    }

    List<MembershipEvent> onPeerConnected(PeerConnected connected, long nowMonoMs, long nowWallMs) {
        NodeId id = connected.peer().id();
        boolean isNew = !members.contains(id);
        List<MembershipEvent> events = table.onPeerConnected(connected, nowMonoMs, nowWallMs);
        onHello(id, isNew, isNew);
        return finish(events, nowMonoMs);
    }

    private void onHello(NodeId id, boolean isNew, boolean mayDiffer) {
        detector.onHeard(id);
        long removedAt = members.former().incarnation(id);
        if (takesPart && isNew && removedAt >= 0) {
            queue.tell(id, Rumours.dead(id, removedAt));
        }
        if (mayDiffer && members.isSparse() && !(own.identity().isRestricted() && members.isRestricted(id))) {
            repair.begin(id);
        }
    }

    List<MembershipEvent> onLinkDown(LinkDown down, long nowMonoMs) {
        silentLinks.onLinkDown(down.id());
        return finish(down.idle() ? table.onLinkClosed(down.id()) : table.onLinkDown(down.id()), nowMonoMs);
    }

    List<MembershipEvent> onHeartbeat(HeartbeatReceived received, long nowMonoMs, long nowWallMs) {
        detector.onHeard(received.heartbeat().id());
        return finish(table.onHeartbeat(received, nowMonoMs, nowWallMs), nowMonoMs);
    }

    List<MembershipEvent> onActivity(PeerActive active, long nowMonoMs, long nowWallMs) {
        detector.onHeard(active.id());
        return finish(table.onActivity(active.id(), active.agoMs(), nowMonoMs, nowWallMs), nowMonoMs);
    }

    List<MembershipEvent> onLinksRead(Gossip.LinksRead report, long nowMonoMs, long nowWallMs) {
        List<MembershipEvent> events = new ArrayList<>();
        lag.onLinksRead();
        silentLinks.onReport(report, nowMonoMs, events);
        report.links().forEach(read -> events.addAll(table.onActivity(read.id(), read.agoMs(), nowMonoMs, nowWallMs)));
        return finish(events, nowMonoMs);
    }

    List<MembershipEvent> onInterestFetched(NodeInterest state, long nowMonoMs, long nowWallMs) {
        List<MembershipEvent> events = table.onInterestFetched(state, nowMonoMs, nowWallMs);
        if (takesPart
                && members.get(state.id()) != null
                && events.stream().anyMatch(InterestChanged.class::isInstance)) {
            // The fetch has overtaken the rumour, which this node will therefore not relay.
            queue.spread(Rumours.interestOffer(state.id(), state.revision()));
        }
        return finish(events, nowMonoMs);
    }

    /** A long list from a member is mostly that of a sparse mesh, whose rumours follow: only a few of it are dialed. */
    List<MembershipEvent> onMembersFetched(NodeId from, KnownMembers known, long nowMonoMs) {
        List<MembershipEvent> learned = table.onMembersFetched(known, nowMonoMs);
        if (members.get(from) == null || learned.size() < members.fullMeshLimit()) {
            return learned;
        }
        return List.of(learned.get(random.nextInt(learned.size())));
    }

    /** Removes a member that was taken out of the configuration. */
    List<MembershipEvent> dismiss(NodeId id, long nowMonoMs) {
        return finish(table.dismiss(id), nowMonoMs);
    }

    /** Removes all members, because this node has left its cluster. */
    List<MembershipEvent> leaveCluster(long nowMonoMs) {
        takesPart = false;
        takePartUntilMs = 0;
        List<MembershipEvent> events = finish(table.removeAll(), nowMonoMs);
        members.former().clear();
        return events;
    }

    /** A frame was received. Only members are believed, so every rumour has come through nodes that were admitted by their hello. */
    List<MembershipEvent> onRumours(NodeId from, List<Rumour> rumours, long nowMonoMs, long nowWallMs) {
        RemoteMember sender = members.get(from);
        if (sender == null) {
            return List.of();
        }
        rumouredWallMs = nowWallMs;
        detector.onHeard(from);
        List<MembershipEvent> events = table.onActivity(from, 0, nowMonoMs, nowWallMs);
        for (Rumour rumour : rumours) {
            if (sender.identity().isRestricted() && !RumourRights.mayState(sender.identity(), rumour)) {
                memberRumours.onHearsay(from, rumour, nowMonoMs, events);
                continue;
            }
            switch (rumour.getKindCase()) {
                case ALIVE, SUSPECT, DEAD, LEFT -> memberRumours.on(from, rumour, nowMonoMs, nowWallMs, events);
                case INTEREST_CHANGE, INTEREST_OFFER, INTEREST_REQUEST, INTEREST_PAGE -> {
                    if (takesPart || members.isSparse() || !members.contains(from)) {
                        interestSpread.on(from, rumour, events);
                    } else {
                        interestSpread.onDirect(sender, rumour, events);
                    }
                }
                case DIGEST, BUCKETS, FINGERPRINTS -> {
                    takePart(rumour.hasDigest());
                    repair.on(from, rumour);
                }
                case PROBE -> probes.onProbe(from, new NodeId(rumour.getProbe()), table.beaconIntervalMs(), nowMonoMs);
                case PROBE_RESULT -> probes.onResult(rumour.getProbeResult());
                case AWAIT -> confirmations.onAwait(from, rumour.getAwait(), events);
                case CONFIRMED -> confirmations.onConfirmed(rumour.getConfirmed(), events);
                case PING, KIND_NOT_SET -> {}
            }
        }
        pulls.request();
        return finish(events, nowMonoMs);
    }

    /** To be called several times per beacon interval, with the period of the calls. */
    List<MembershipEvent> tick(long tickMs, long nowMonoMs) {
        List<MembershipEvent> events = new ArrayList<>();
        int intervalMs = table.beaconIntervalMs();
        members.former().tick(nowMonoMs);
        detector.tick(tickMs, nowMonoMs, events);
        table.fetchOverdue(nowMonoMs, events);
        pulls.tick(intervalMs);
        pulls.request();
        confirmations.tick(intervalMs, events);
        if (mayAsk()) {
            confirmations.askAgain(waits, intervalMs);
        }
        if (lag.awakeMs() - intervalBeganMs + tickMs / 2 >= intervalMs && !own.isLeaving()) {
            intervalBeganMs = lag.awakeMs();
            List<RemoteMember> neighbours = neighbourhood.neighbours();
            if (members.isSparse() && !neighbours.isEmpty()) {
                repair.begin(neighbours
                        .get(Math.floorMod(repairs++, neighbours.size()))
                        .id());
            }
            members.former().nextToDial(members.size() + 1, random).ifPresent(lost -> events.add(new Learned(lost)));
        }
        queue.onTick();
        return finish(events, nowMonoMs);
    }

    /** The time of a {@link MembershipEvent.FlushDue} has passed. */
    List<MembershipEvent> flush(long nowMonoMs) {
        queue.onFlushTimer();
        return finish(new ArrayList<>(), nowMonoMs);
    }

    private void takePart(boolean isSparseMesh) {
        if (isSparseMesh) {
            takePartUntilMs = lag.awakeMs() + TAKE_PART_INTERVALS * table.beaconIntervalMs();
        }
        boolean tookPart = takesPart;
        takesPart = lag.awakeMs() < takePartUntilMs;
        if (takesPart && !tookPart) {
            tookPartAtMs = lag.awakeMs();
            own.introduction().forEach(queue::spread);
        }
    }

    /** Ends a step: follows the changes of the members, and adds what is to be sent. */
    private List<MembershipEvent> finish(List<MembershipEvent> events, long nowMonoMs) {
        // By index, because a new member can add events.
        for (int i = 0; i < events.size(); i++) {
            MembershipEvent event = events.get(i);
            if (event instanceof Joined joined) {
                onJoined(joined.peer(), nowMonoMs, events);
            } else if (event instanceof Removed removed) {
                onRemoved(removed);
            } else if (event instanceof SuspicionChanged changed && !changed.suspected() && members.isSparse()) {
                alarms.add(changed.peer().id(), nowMonoMs);
            }
        }
        plan.review(nowMonoMs, events);
        takePart(members.isSparse());
        if (queue.isDue(nowMonoMs, events)) {
            confirmations.flush();
            if (own.identity().isRestricted()) {
                queue.keepForAll(rumour -> RumourRights.mayState(own.identity(), rumour));
            }
            queue.flushToAll(takesPart ? neighbourhood.ids() : List.of(), nowMonoMs, events);
        }
        queue.flushToEach(members, events);
        return events;
    }

    private void onJoined(NodeIdentity peer, long nowMonoMs, List<MembershipEvent> events) {
        members.former().found(peer.id());
        members.find(peer.id()).ifPresent(member -> {
            neighbourhood.onJoined(member);
            plan.onJoined(member, nowMonoMs, events);
        });
    }

    private void onRemoved(Removed removed) {
        NodeIdentity peer = removed.peer();
        neighbourhood.onRemoved(peer.id());
        detector.onRemoved(peer.id());
        pulls.onRemoved(peer.id());
        confirmations.onRemoved(peer.id());
        if (takesPart && removed.reason() == RemovalReason.DEAD) {
            members.former().markLost(peer.id());
        } else if (takesPart && removed.reason() == RemovalReason.LEFT) {
            queue.spread(Rumours.left(peer.id(), peer.startedAtMs()));
        }
    }
}
