package io.nexusd.mesh.gossip;

import io.nexusd.mesh.gossip.MembershipEvent.SuspicionChanged;
import io.nexusd.model.FalseAlarms;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.mesh.GossipFrame.Dead;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import io.nexusd.proto.mesh.GossipFrame.Suspect;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which members are suspected and which are dead: SWIM with Lifeguard, over the heartbeats of lasting links.
 *
 * <p>A member that is silent for two intervals is suspected. Where every node hears the member itself, it is removed after the peer
 * timeout. In a sparse mesh its neighbours judge for all: they probe it through others, accuse it, and announce its death unless it refutes
 * them in time. Not thread-safe.
 */
final class FailureDetector {
    /** The silent intervals after which a member is suspected, and the intervals that it has to refute a verdict. */
    private static final long SUSPECT_INTERVALS = 2;

    /** A member with a long interval of heartbeats is removed after this number of its intervals, not after the peer timeout. */
    private static final long DEAD_INTERVALS = 3;

    /** The most intervals by which false alarms postpone a probe. Recovery expects an accusation within ten seconds. */
    private static final int MAX_EXTRA_INTERVALS = 5;

    private final OwnState own;
    private final Members members;
    private final MemberTable table;
    private final Neighbourhood neighbourhood;
    private final Probes probes;
    private final RumourQueue queue;
    private final OwnLag lag;
    private final FalseAlarms alarms;
    private final Map<NodeId, Suspicion> suspicions = new LinkedHashMap<>();
    /** When any member was last heard, by {@link OwnLag#awakeMs}. */
    private long contactMs;

    FailureDetector(
            OwnState own,
            Members members,
            MemberTable table,
            Neighbourhood neighbourhood,
            Probes probes,
            RumourQueue queue,
            OwnLag lag,
            FalseAlarms alarms) {
        this.own = own;
        this.members = members;
        this.table = table;
        this.neighbourhood = neighbourhood;
        this.probes = probes;
        this.queue = queue;
        this.lag = lag;
        this.alarms = alarms;
    }

    /** Suspects, replaces and removes silent members. To be called several times per interval, with the period of the calls. */
    void tick(long tickMs, long nowMonoMs, List<MembershipEvent> events) {
        long pausedMs = lag.onTick(tickMs, table.beaconIntervalMs(), nowMonoMs);
        List<RemoteMember> judgedAlone = members.unrumoured();
        List<RemoteMember> neighbours = members.isSparse() ? neighbourhood.neighbours() : List.of();
        if (pausedMs > 0) {
            judgedAlone.forEach(member -> member.ignoreSilence(pausedMs, nowMonoMs));
            neighbours.forEach(member -> member.ignoreSilence(pausedMs, nowMonoMs));
        }
        judgedAlone.forEach(member -> judgeAlone(member, nowMonoMs, events));
        neighbours.forEach(member -> watch(member, nowMonoMs, events));
        probes.tick(table.beaconIntervalMs());
        if (!suspicions.isEmpty()) {
            List.copyOf(suspicions.keySet()).forEach(id -> conclude(members.get(id), nowMonoMs, events));
        }
        if (members.isSparse() && lag.awakeMs() - contactMs > Suspicion.LONGEST_TIMEOUT * timeoutMs(0)) {
            // Cut off from everybody. To judge a thousand members eight at a time would take an hour.
            members.all().forEach(member -> table.remove(member, RemovalReason.DEAD, events));
        }
    }

    private void judgeAlone(RemoteMember member, long nowMonoMs, List<MembershipEvent> events) {
        if (table.replaceIfUnanswered(member, intervalMs(member), nowMonoMs, events)) {
            return;
        }
        if (member.silentMs(nowMonoMs) >= timeoutMs(member.beaconIntervalMs())) {
            table.remove(member, RemovalReason.DEAD, events);
        } else if (isSilent(member, nowMonoMs)) {
            show(member, true, member.silentMs(nowMonoMs), events);
        }
    }

    private void watch(RemoteMember member, long nowMonoMs, List<MembershipEvent> events) {
        Suspicion known = suspicions.get(member.id());
        if (!members.contains(member.id())) {
            return;
        } else if (!isSilent(member, nowMonoMs)) {
            probes.cancel(member.id());
            if (known != null && known.isOwn()) {
                // Only the member can clear its name elsewhere, and what kept it silent may have kept the accusation
                // from it.
                queue.tell(member.id(), Rumours.suspect(member.id(), known.incarnation(), own.id()));
                known.withdraw();
                neighbourhood.setPassedOver(member, false);
            }
            return;
        }
        show(member, true, member.silentMs(nowMonoMs), events);
        long probeIntervals = SUSPECT_INTERVALS + Math.min(MAX_EXTRA_INTERVALS, alarms.patience(nowMonoMs) - 1);
        if ((known != null && known.isOwn()) || member.silentMs(nowMonoMs) <= probeIntervals * intervalMs(member)) {
            return;
        }
        Probes.Outcome outcome = probes.probe(member, table.beaconIntervalMs());
        if (outcome == Probes.Outcome.OPEN) {
            return;
        }
        Suspicion suspicion = suspicion(member, member.incarnation());
        suspicion.accuse(lag.awakeMs());
        neighbourhood.setPassedOver(member, true);
        if (outcome == Probes.Outcome.UNANSWERED) {
            lag.doubt();
        }
        if (suspicion.addAccuser(own.id(), lag.awakeMs())) {
            queue.spreadLater(Rumours.suspect(member.id(), suspicion.incarnation(), own.id()));
        }
    }

    /** Ends a suspicion whose time has come, by the removal of the member or by its acquittal. */
    private void conclude(RemoteMember member, long nowMonoMs, List<MembershipEvent> events) {
        if (member == null) {
            return;
        }
        Suspicion suspicion = suspicions.get(member.id());
        long nowMs = lag.awakeMs();
        long timeoutMs = timeoutMs(member.beaconIntervalMs());
        boolean isProven = suspicion.isProven(
                own.id(), neighbourhood.watchers(member) - 1, timeoutMs * patience(nowMonoMs), nowMs);
        boolean isCondemned = nowMs >= suspicion.verdictDueMs();
        if (isProven || (isCondemned && !isAudible(member, nowMonoMs))) {
            remove(member, suspicion, events);
            if (!isCondemned) {
                queue.spread(Rumours.dead(member.id(), suspicion.incarnation()));
            }
        } else if (isCondemned) {
            queue.tell(member.id(), Rumours.dead(member.id(), suspicion.incarnation()));
            acquit(member, nowMonoMs, events);
        } else if (!suspicion.isOwn()
                && suspicion.verdictDueMs() == Suspicion.NEVER
                && nowMs - suspicion.rumouredAtMs()
                        > 2 * Suspicion.LONGEST_TIMEOUT * timeoutMs * alarms.patience(nowMonoMs)) {
            // The accusers have ended themselves, and the member has new neighbours.
            acquit(member, nowMonoMs, events);
        }
    }

    private void remove(RemoteMember member, Suspicion suspicion, List<MembershipEvent> events) {
        member.setIncarnation(suspicion.incarnation());
        table.remove(member, RemovalReason.DEAD, events);
    }

    void onSuspect(Suspect suspect, long nowMonoMs, List<MembershipEvent> events) {
        NodeId id = new NodeId(suspect.getInstanceUuid());
        if (id.equals(own.id())) {
            if (own.refute(suspect.getIncarnation())) {
                lag.doubt();
                own.introduction().forEach(queue::spread);
            }
            return;
        }
        Suspicion suspicion = current(id, suspect.getIncarnation());
        if (suspicion != null && suspicion.addAccuser(new NodeId(suspect.getAccuser()), lag.awakeMs())) {
            queue.spreadLater(Rumour.newBuilder().setSuspect(suspect).build());
            RemoteMember member = members.get(id);
            if (!isAudible(member, nowMonoMs)) {
                show(member, true, 0, events);
            }
        }
    }

    /**
     * Another node has removed a member. This node follows only when the member has had time to refute it here: when a split ends, each
     * side hears that it is dead.
     */
    void onDead(Dead dead, long nowMonoMs, List<MembershipEvent> events) {
        NodeId id = new NodeId(dead.getInstanceUuid());
        if (id.equals(own.id())) {
            if (own.refute(dead.getIncarnation())) {
                own.introduction().forEach(queue::spread);
            }
            return;
        }
        Suspicion suspicion = current(id, dead.getIncarnation());
        if (suspicion == null) {
            return;
        }
        long dueMs = suspicion.rumouredAtMs() == Suspicion.NEVER
                ? lag.awakeMs() + 2 * timeoutMs(0) * patience(nowMonoMs)
                : suspicion.rumouredAtMs() + SUSPECT_INTERVALS * table.beaconIntervalMs() * patience(nowMonoMs);
        if (suspicion.condemn(dueMs)) {
            queue.spread(Rumour.newBuilder().setDead(dead).build());
            conclude(members.get(id), nowMonoMs, events);
        }
    }

    /** A member has a new incarnation. Returns whether all that it refutes is an accusation, whose end is not urgent. */
    boolean onIncarnation(RemoteMember member, long nowMonoMs, List<MembershipEvent> events) {
        Suspicion suspicion = suspicions.get(member.id());
        if (suspicion == null || suspicion.incarnation() >= member.incarnation()) {
            return false;
        }
        acquit(member, nowMonoMs, events);
        return suspicion.verdictDueMs() == Suspicion.NEVER;
    }

    private void acquit(RemoteMember member, long nowMonoMs, List<MembershipEvent> events) {
        suspicions.remove(member.id());
        neighbourhood.setPassedOver(member, false);
        if (!member.isWatched() || !isSilent(member, nowMonoMs)) {
            show(member, false, 0, events);
        }
    }

    /** A member is no neighbour any more, so its silence means nothing. */
    void onUnwatched(RemoteMember member, List<MembershipEvent> events) {
        probes.cancel(member.id());
        Suspicion suspicion = suspicions.get(member.id());
        if (suspicion == null || suspicion.rumouredAtMs() == Suspicion.NEVER) {
            show(member, false, 0, events);
        }
    }

    /** A member was heard on a link. */
    void onHeard(NodeId id) {
        contactMs = lag.awakeMs();
        probes.onHeard(id);
    }

    void onRemoved(NodeId id) {
        suspicions.remove(id);
        probes.cancel(id);
    }

    /** The suspicion against an incarnation; null where the node is no member or has refuted it. */
    private Suspicion current(NodeId id, long incarnation) {
        RemoteMember member = members.get(id);
        if (member == null || incarnation < member.incarnation()) {
            return null;
        }
        Suspicion suspicion = suspicion(member, incarnation);
        return suspicion.incarnation() == incarnation ? suspicion : null;
    }

    /** The suspicion against this incarnation or a later one. */
    private Suspicion suspicion(RemoteMember member, long incarnation) {
        Suspicion suspicion = suspicions.get(member.id());
        if (suspicion == null || suspicion.incarnation() < incarnation) {
            suspicion = new Suspicion(incarnation);
            suspicions.put(member.id(), suspicion);
            neighbourhood.setPassedOver(member, false);
        }
        return suspicion;
    }

    private static void show(RemoteMember member, boolean suspected, long silentMs, List<MembershipEvent> events) {
        if (member.isSuspected() != suspected) {
            member.setSuspected(suspected);
            events.add(new SuspicionChanged(member.identity(), suspected, silentMs));
        }
    }

    private int patience(long nowMonoMs) {
        return Math.max(lag.patience(), alarms.patience(nowMonoMs));
    }

    private boolean isSilent(RemoteMember member, long nowMonoMs) {
        return member.silentMs(nowMonoMs) > SUSPECT_INTERVALS * intervalMs(member);
    }

    private boolean isAudible(RemoteMember member, long nowMonoMs) {
        return member.wasHeardWithin(SUSPECT_INTERVALS * intervalMs(member), nowMonoMs);
    }

    private int intervalMs(RemoteMember member) {
        return Math.max(table.beaconIntervalMs(), member.beaconIntervalMs());
    }

    private long timeoutMs(int intervalOfMemberMs) {
        return Math.max(table.peerTimeoutMs(), DEAD_INTERVALS * intervalOfMemberMs);
    }
}
