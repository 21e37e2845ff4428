package io.nexusd.mesh.gossip;

import io.nexusd.mesh.gossip.MembershipEvent.FlushDue;
import io.nexusd.mesh.gossip.MembershipEvent.Send;
import io.nexusd.model.NodeId;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The rumours that wait to be sent. Those for one node leave at the end of the step. Those for all neighbours leave at once too, unless
 * others have just left: a burst then shares a frame, and the frames per second have a limit at every size. Not thread-safe.
 */
final class RumourQueue {
    /** The shortest time between two frames for all neighbours. A rumour needs five hops to reach a thousand nodes. */
    static final long SPACING_MS = 40;

    private static final int MAX_WAITING = 4096;

    private final Map<NodeId, List<Rumour>> byReceiver = new LinkedHashMap<>();
    private final List<Rumour> forAll = new ArrayList<>();
    private boolean isUrgent;
    private boolean isFlushRequested;
    private long flushedMonoMs = Long.MIN_VALUE / 2;

    void tell(NodeId receiver, Rumour rumour) {
        byReceiver.computeIfAbsent(receiver, id -> new ArrayList<>()).add(rumour);
    }

    /** Tells all neighbours. */
    void spread(Rumour rumour) {
        forAll.add(rumour);
        isUrgent = true;
    }

    /** Tells all neighbours at the next tick, or with something urgent before it. */
    void spreadLater(Rumour rumour) {
        forAll.add(rumour);
    }

    /** Makes the next flush due although no rumour for all is urgent. */
    void hurry() {
        isUrgent = true;
    }

    /** Makes what waits for a tick urgent. */
    void onTick() {
        isUrgent |= !forAll.isEmpty();
    }

    /** The time of a {@link FlushDue} has passed. */
    void onFlushTimer() {
        isFlushRequested = false;
    }

    /** Whether the rumours for all may leave now. If they have to wait, a timer is requested. */
    boolean isDue(long nowMonoMs, List<MembershipEvent> events) {
        long waitMs = flushedMonoMs + SPACING_MS - nowMonoMs;
        if (forAll.size() >= MAX_WAITING || (isUrgent && waitMs <= 0)) {
            return true;
        }
        if (isUrgent && !isFlushRequested) {
            isFlushRequested = true;
            events.add(new FlushDue(waitMs));
        }
        return false;
    }

    /** Drops the waiting rumours for all that do not meet a condition. */
    void keepForAll(Predicate<Rumour> condition) {
        forAll.removeIf(condition.negate());
    }

    void flushToAll(List<NodeId> neighbours, long nowMonoMs, List<MembershipEvent> events) {
        if (!forAll.isEmpty() && !neighbours.isEmpty()) {
            events.add(new Send(neighbours, List.copyOf(forAll)));
        }
        forAll.clear();
        isUrgent = false;
        flushedMonoMs = nowMonoMs;
    }

    /** Sends the rumours for single nodes, as far as these are still members. */
    void flushToEach(Members members, List<MembershipEvent> events) {
        if (byReceiver.isEmpty()) {
            return;
        }
        byReceiver.forEach((receiver, rumours) -> {
            if (members.get(receiver) != null) {
                events.add(new Send(List.of(receiver), List.copyOf(rumours)));
            }
        });
        byReceiver.clear();
    }
}
