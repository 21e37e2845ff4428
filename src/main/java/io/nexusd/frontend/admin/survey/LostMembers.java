package io.nexusd.frontend.admin.survey;

import io.nexusd.bus.Membership.PeerDown;
import io.nexusd.bus.Surveys.Lost;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.telemetry.RecentCount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The members that were removed as dead and have not returned. The membership forgets a failed node within seconds, after which the mesh
 * would look well. A server stays until an operator dismisses it. A sidecar ends with its pod, so it stays only for some minutes.
 * Times are monotonic milliseconds. Not thread-safe.
 */
final class LostMembers {
    private static final int MAX_LOST = 4096;

    /** Longer than the mesh takes to remove a member that has failed. */
    private static final long DETECTION_MS = 60_000;

    private record Member(NodeIdentity node, long joinedAtMs) {}

    private record Removal(NodeIdentity node, long atMs) {}

    private final Map<NodeId, Member> members = new HashMap<>();
    private final Map<NodeId, Removal> lost = new BoundedMap<>(MAX_LOST);

    void onUp(NodeIdentity member, long nowMs) {
        members.put(member.id(), new Member(member, nowMs));
        lost.values().removeIf(one -> one.node().id().equals(member.id()) || isRestart(member, one.node()));
    }

    void onChanged(NodeIdentity changed) {
        Member member = members.get(changed.id());
        if (member != null) {
            onUp(changed, member.joinedAtMs());
        }
    }

    /** A restarted node has another id. Its name is not enough, because the nodes of a host share the default name. */
    private static boolean isRestart(NodeIdentity member, NodeIdentity dead) {
        return !member.name().isEmpty() && member.name().equals(dead.name()) && member.isSidecar() == dead.isSidecar();
    }

    void onDown(PeerDown down, long nowMs) {
        Member member = members.remove(down.id());
        if (member != null
                && down.reason() == RemovalReason.DEAD
                && down.successor().isEmpty()
                && !hasReturnedElsewhere(member.node(), nowMs)) {
            forgetOld(nowMs);
            lost.put(down.id(), new Removal(member.node(), nowMs));
        }
    }

    /** A node may restart on another host before its failure is detected. A namesake on the same host is more likely a second node. */
    private boolean hasReturnedElsewhere(NodeIdentity dead, long nowMs) {
        return members.values().stream()
                .filter(member -> nowMs - member.joinedAtMs() < DETECTION_MS)
                .map(Member::node)
                .anyMatch(node -> isRestart(node, dead)
                        && node.startedAtMs() > dead.startedAtMs()
                        && !node.mesh().host().equals(dead.mesh().host()));
    }

    /** Returns whether there was a node of this name. */
    boolean dismiss(String name) {
        return lost.values().removeIf(one -> one.node().name().equals(name));
    }

    List<Lost> recent(long nowMs) {
        forgetOld(nowMs);
        return lost.values().stream()
                .map(one -> new Lost(one.node(), nowMs - one.atMs()))
                .toList();
    }

    private void forgetOld(long nowMs) {
        lost.values().removeIf(one -> one.node().isSidecar() && nowMs - one.atMs() >= RecentCount.WINDOW_MS);
    }
}
