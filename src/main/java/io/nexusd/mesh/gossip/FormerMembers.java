package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The members that were removed in the last ten minutes. Rumours of their last incarnation do not bring them back, and those that were
 * lost are dialed now and then, because they may be on the other side of a split. Bounded. Not thread-safe.
 */
final class FormerMembers {
    private static final long KEEP_MS = 600_000;

    /** The dials per interval that all members together make, so that a dead node is not called by a thousand others. */
    private static final int DIALS_OF_THE_MESH = 8;

    private record Former(KnownMember description, long incarnation, long removedMonoMs) {}

    /** In the order of removal. */
    private final Map<NodeId, Former> byId = new BoundedMap<>(Members.MAX_MEMBERS);

    private final Map<NodeId, KnownMember> lost = new BoundedMap<>(Members.MAX_MEMBERS);
    /** The time of the last tick. */
    private long nowMonoMs;

    void add(RemoteMember member) {
        Former before = byId.remove(member.id());
        long incarnation = Math.max(member.incarnation(), before == null ? 0 : before.incarnation());
        byId.put(member.id(), new Former(member.description(), incarnation, nowMonoMs));
    }

    /** A former member was removed without a word, so it is worth dialing. */
    void markLost(NodeId id) {
        Former former = byId.get(id);
        if (former != null) {
            lost.put(id, former.description());
        }
    }

    /** The node is a member again, or has ended for good. */
    void found(NodeId id) {
        lost.remove(id);
    }

    /** The incarnation with which the node was removed; -1 if it was not, or has refuted that since. */
    long incarnation(NodeId id) {
        Former former = byId.get(id);
        return former == null ? -1 : former.incarnation();
    }

    void forget(NodeId id) {
        byId.remove(id);
        lost.remove(id);
    }

    void clear() {
        byId.clear();
        lost.clear();
    }

    void tick(long newMonoMs) {
        nowMonoMs = newMonoMs;
        Iterator<Former> oldest = byId.values().iterator();
        while (oldest.hasNext()) {
            Former former = oldest.next();
            if (nowMonoMs - former.removedMonoMs() < KEEP_MS) {
                return;
            }
            oldest.remove();
            lost.remove(former.description().id());
        }
    }

    /**
     * Chooses the lost member that this node dials in this interval, if any.
     *
     * @param nodes the number of nodes that share the dials
     */
    Optional<KnownMember> nextToDial(int nodes, RandomGenerator random) {
        if (random.nextInt(nodes) >= Math.min(lost.size(), DIALS_OF_THE_MESH)) {
            return Optional.empty();
        }
        return lost.values().stream().skip(random.nextInt(lost.size())).findFirst();
    }
}
