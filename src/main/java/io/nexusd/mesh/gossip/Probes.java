package io.nexusd.mesh.gossip;

import io.nexusd.model.NodeId;
import io.nexusd.proto.mesh.GossipFrame.ProbeResult;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The indirect probes of silent neighbours, as the node that asks and as a helper. They tell a member that has ended from a path that is
 * broken. Not thread-safe.
 */
final class Probes {
    private static final int HELPERS = 3;

    /** The state of a probe of this node. */
    enum Outcome {
        /** The helpers have time left, or one of them has heard the member a short time ago. */
        OPEN,
        /** Helpers have answered, and none has heard the member. */
        UNHEARD,
        /** No helper has answered, so this node may be the one that is cut off. */
        UNANSWERED
    }

    private static final class Asked {
        final long atMs;
        final int helpers;
        int denials;
        boolean heard;

        Asked(long atMs, int helpers) {
            this.atMs = atMs;
            this.helpers = helpers;
        }
    }

    private record Helping(long atMs, Set<NodeId> askers) {}

    private final Members members;
    private final Neighbourhood neighbourhood;
    private final RumourQueue queue;
    private final OwnLag lag;
    private final RandomGenerator random;
    private final Map<NodeId, Asked> asked = new HashMap<>();
    private final Map<NodeId, Helping> helping = new LinkedHashMap<>();

    Probes(Members members, Neighbourhood neighbourhood, RumourQueue queue, OwnLag lag, RandomGenerator random) {
        this.members = members;
        this.neighbourhood = neighbourhood;
        this.queue = queue;
        this.lag = lag;
        this.random = random;
    }

    /** Probes a silent member, or continues to. To be called at each tick; after an outcome other than OPEN a new probe begins. */
    Outcome probe(RemoteMember target, int intervalMs) {
        Asked probe = asked.computeIfAbsent(target.id(), this::ask);
        long ageMs = lag.awakeMs() - probe.atMs;
        if (probe.heard) {
            if (ageMs >= 3L * intervalMs) {
                asked.remove(target.id());
            }
            return Outcome.OPEN;
        }
        // The second interval is for a denial that is late. Without helpers there is nothing to be patient for.
        long waitMs = probe.helpers == 0 ? intervalMs : (probe.denials > 0 ? 1L : 2L) * intervalMs * lag.patience();
        if (ageMs < waitMs) {
            return Outcome.OPEN;
        }
        asked.remove(target.id());
        return probe.denials > 0 ? Outcome.UNHEARD : Outcome.UNANSWERED;
    }

    private Asked ask(NodeId target) {
        List<RemoteMember> candidates = new ArrayList<>(neighbourhood.neighbours());
        candidates.removeIf(member -> member.id().equals(target)
                || member.isSuspected()
                || !member.isLinked()
                || member.identity().isRestricted());
        int helpers = Math.min(HELPERS, candidates.size());
        for (int i = 0; i < helpers; i++) {
            queue.tell(
                    candidates.remove(random.nextInt(candidates.size())).id(),
                    Rumour.newBuilder().setProbe(target.value()).build());
        }
        return new Asked(lag.awakeMs(), helpers);
    }

    /** The member needs no probe any more. */
    void cancel(NodeId target) {
        asked.remove(target);
    }

    void onResult(ProbeResult result) {
        Asked probe = asked.get(new NodeId(result.getInstanceUuid()));
        if (probe != null) {
            probe.heard |= result.getHeard();
            probe.denials += result.getHeard() ? 0 : 1;
        }
    }

    /** Another node asks for help. A link to the target is opened, and its hello is the answer. */
    void onProbe(NodeId asker, NodeId target, int intervalMs, long nowMonoMs) {
        RemoteMember member = members.get(target);
        if (member == null || member.wasHeardWithin(intervalMs, nowMonoMs)) {
            queue.tell(asker, Rumours.probeResult(target, member != null));
            return;
        }
        if (lag.wasLate()) {
            // Its denial would prove nothing, and the link would add to its load.
            return;
        }
        queue.tell(target, Rumour.newBuilder().setPing(true).build());
        helping.computeIfAbsent(target, id -> new Helping(lag.awakeMs(), new LinkedHashSet<>()))
                .askers()
                .add(asker);
    }

    /** A member was heard on a link. */
    void onHeard(NodeId id) {
        Helping help = helping.isEmpty() ? null : helping.remove(id);
        if (help != null) {
            help.askers().forEach(asker -> queue.tell(asker, Rumours.probeResult(id, true)));
        }
    }

    /** Denies at the first tick, so that the denial arrives in time. A member that is heard after that is still reported. */
    void tick(int intervalMs) {
        helping.entrySet().removeIf(entry -> {
            Helping help = entry.getValue();
            boolean isOver = lag.awakeMs() - help.atMs() >= 2L * intervalMs;
            if (!isOver) {
                help.askers().forEach(asker -> queue.tell(asker, Rumours.probeResult(entry.getKey(), false)));
            }
            return isOver;
        });
    }
}
