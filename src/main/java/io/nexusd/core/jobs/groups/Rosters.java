package io.nexusd.core.jobs.groups;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.GroupState;
import io.nexusd.proto.notes.Wire.Roster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The latest roster of each node that has had a member of a group, this one included. Those of nodes that are no members are kept for some
 * time: a roster may precede its node, and a node that returns does not send it to all members again. Not thread-safe.
 */
final class Rosters {
    private static final int MAX_NODES = 16_384;
    /** How long a roster outlives its node, and a group its last member on that node, whose leases may still matter. */
    private static final long MEMORY_NS = 600_000_000_000L;

    private static final int ROSTER_BYTES = 300;

    /** A state with its entry, and the objects of its texts. */
    private static final int STATE_BYTES = 160;

    /** What a roster means to this node. */
    enum Verdict {
        NEW,
        KNOWN,
        /** It has changes that follow one which this node lacks. */
        PREMATURE
    }

    private static final class Kept {
        private final Map<String, GroupState> groups = new LinkedHashMap<>();

        /** When each empty state was stated, the oldest first. */
        private final SequencedMap<String, Long> emptiedNs = new LinkedHashMap<>();

        private long revision;
        private long presentNs;
        private boolean wasMember;
    }

    private final NotePeers peers;
    private final Map<NodeId, Kept> byNode = new LinkedHashMap<>();
    private long stateBytes;

    Rosters(NotePeers peers) {
        this.peers = peers;
    }

    /** Records a change of this node, and returns it for the others. */
    Roster change(List<GroupState> states) {
        Kept own = byNode.computeIfAbsent(peers.self(), self -> new Kept());
        Roster change = Roster.newBuilder()
                .setNode(peers.self().value())
                .setRevision(own.revision + 1)
                .addAllGroups(states)
                .build();
        apply(change);
        return change;
    }

    Verdict apply(Roster roster) {
        Kept kept = byNode.get(new NodeId(roster.getNode()));
        long revision = kept == null ? 0 : kept.revision;
        if (roster.getRevision() <= revision || (kept == null && byNode.size() >= MAX_NODES)) {
            return Verdict.KNOWN;
        }
        if (!roster.getWhole() && roster.getRevision() != revision + 1) {
            return Verdict.PREMATURE;
        }
        kept = byNode.computeIfAbsent(new NodeId(roster.getNode()), node -> new Kept());
        if (roster.getWhole()) {
            clear(kept);
        }
        kept.revision = roster.getRevision();
        kept.presentNs = peers.clock().nowNs();
        for (GroupState state : roster.getGroupsList()) {
            stateBytes += sizeOf(state) - sizeOf(kept.groups.put(state.getGroup(), state));
            if (isEmpty(state)) {
                kept.emptiedNs.putLast(state.getGroup(), kept.presentNs);
            } else {
                kept.emptiedNs.remove(state.getGroup());
            }
        }
        return Verdict.NEW;
    }

    private void clear(Kept kept) {
        stateBytes -= kept.groups.values().stream().mapToLong(Rosters::sizeOf).sum();
        kept.groups.clear();
        kept.emptiedNs.clear();
    }

    private static long sizeOf(GroupState state) {
        return state == null ? 0 : STATE_BYTES + state.getGroup().length();
    }

    long bytes() {
        return (long) ROSTER_BYTES * byNode.size() + stateBytes;
    }

    Optional<Roster> whole(NodeId node) {
        return Optional.ofNullable(byNode.get(node))
                .map(kept -> Roster.newBuilder()
                        .setNode(node.value())
                        .setRevision(kept.revision)
                        .setWhole(true)
                        .addAllGroups(kept.groups.values())
                        .build());
    }

    /** The rosters of this node, its members, and nodes that are about to be. */
    List<Roster> all() {
        return byNode.entrySet().stream()
                .filter(entry -> isPresent(entry.getKey()) || !entry.getValue().wasMember)
                .flatMap(entry -> whole(entry.getKey()).stream())
                .toList();
    }

    private boolean isPresent(NodeId node) {
        return node.equals(peers.self()) || peers.isMember(node);
    }

    void onDown(NodeId node) {
        Optional.ofNullable(byNode.get(node)).ifPresent(kept -> kept.wasMember = true);
    }

    /** Whether a node has been removed before. Nodes that have joined since do not know its roster. */
    boolean hasReturned(NodeId node) {
        return byNode.containsKey(node) && byNode.get(node).wasMember;
    }

    /** The state of a group on a node that has members of it, or has recently had some. */
    Optional<GroupState> state(NodeId node, String group) {
        return Optional.ofNullable(byNode.get(node)).map(kept -> kept.groups.get(group));
    }

    /** The nodes for which there is a {@link #state} of a group. */
    List<NodeId> nodesWith(String group) {
        return byNode.entrySet().stream()
                .filter(entry -> entry.getValue().groups.containsKey(group))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether there is a {@link #state} on a node for a group that meets a condition. */
    boolean hasAny(NodeId node, Predicate<String> condition) {
        for (String group : byNode.containsKey(node) ? byNode.get(node).groups.keySet() : Set.<String>of()) {
            if (condition.test(group)) {
                return true;
            }
        }
        return false;
    }

    /** To be called about once a second. */
    void trim() {
        long nowNs = peers.clock().nowNs();
        byNode.forEach((node, kept) -> {
            kept.presentNs = isPresent(node) ? nowNs : kept.presentNs;
            while (!kept.emptiedNs.isEmpty()
                    && nowNs - kept.emptiedNs.firstEntry().getValue() > MEMORY_NS) {
                String group = kept.emptiedNs.pollFirstEntry().getKey();
                stateBytes -= sizeOf(kept.groups.remove(group));
            }
            if (nowNs - kept.presentNs > MEMORY_NS) {
                clear(kept);
            }
        });
        byNode.values().removeIf(kept -> nowNs - kept.presentNs > MEMORY_NS);
    }

    /** Whether a node has no member and no declaration. */
    static boolean isEmpty(GroupState state) {
        return state.getWorkers() == 0 && state.getPlainMembers() == 0 && !state.getDeclared();
    }
}
