package io.nexusd.mesh.gossip;

import io.nexusd.bus.Membership.InformedMembers;
import io.nexusd.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The newest revision of this node's interest that each member has confirmed. Decides which members know a subscription. Not
 * thread-safe.
 */
final class AppliedRevisions {
    /** Every member has an entry; 0 for one that has confirmed nothing. */
    private final Map<NodeId, Long> byMember = new HashMap<>();

    void joined(NodeId id) {
        byMember.putIfAbsent(id, 0L);
    }

    void removed(NodeId id) {
        byMember.remove(id);
    }

    /** A member routes by this revision or a later one. Confirmations over two links may arrive in any order. */
    void confirmed(NodeId id, long revision) {
        byMember.computeIfPresent(id, (member, known) -> Math.max(known, revision));
    }

    /** Forgets what a member has confirmed, because it may have lost the interest of this node. */
    void forget(NodeId id) {
        byMember.computeIfPresent(id, (member, known) -> 0L);
    }

    /** Forgets what all members have confirmed. */
    void forgetAll() {
        byMember.replaceAll((member, known) -> 0L);
    }

    /** The members, and those that have confirmed this revision or a later one, or need not. */
    InformedMembers informed(long revision, Set<NodeId> excused) {
        long informed = byMember.entrySet().stream()
                .filter(member -> member.getValue() >= revision || excused.contains(member.getKey()))
                .count();
        return new InformedMembers(byMember.size(), (int) informed);
    }

    /** Whether every member has confirmed this revision or a later one, or need not. */
    boolean isConfirmed(long revision, Set<NodeId> excused) {
        return byMember.entrySet().stream()
                .allMatch(member -> member.getValue() >= revision || excused.contains(member.getKey()));
    }

    /** The members that have not confirmed this revision. */
    List<NodeId> missing(long revision) {
        return byMember.entrySet().stream()
                .filter(member -> member.getValue() < revision)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The newest revision that every member has confirmed; the greatest number where there is no member. */
    long confirmedByAll() {
        return byMember.values().stream().mapToLong(known -> known).min().orElse(Long.MAX_VALUE);
    }
}
