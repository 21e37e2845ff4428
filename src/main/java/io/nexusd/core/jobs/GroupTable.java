package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.TopicTrie;
import io.nexusd.model.note.JobNote.GroupState;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The acknowledged groups of the mesh, with their workers by node. A group outlives its last worker for some time. Does no I/O. Not thread-safe. */
final class GroupTable {
    /** The messages of further groups are pushed to their members, like those of groups without acknowledgements. */
    private static final int MAX_GROUPS = 16_384;

    private static final int CACHED_TOPICS = 4096;

    /** A node that has failed, where it was reached, and until when it is expected back. */
    record Absence(Endpoint endpoint, long untilNs) {}

    /** One group. */
    static final class Group {
        final String key;
        final SharedFilter shared;
        /** The nodes that have members or declare it, this one included. */
        final Map<NodeId, GroupState> nodes = new TreeMap<>();

        /** The nodes that have failed while they had members or declared it. They may be running behind a partition. */
        final Map<NodeId, Absence> absent = new HashMap<>();

        /** Whether its last workers have fallen silent with their node. */
        boolean isCutOff;

        long since;
        long idleSinceNs;
        int workers;
        boolean hasPlainMembers;
        boolean isDeclared;
        /** These two stay as they were when the last worker leaves. */
        long membersHash;

        Optional<BacklogPolicy> whenFull = Optional.empty();

        Group(String key, long since, long idleSinceNs) {
            this.key = key;
            this.shared = SharedFilter.of(key).orElseThrow();
            this.since = since;
            this.idleSinceNs = idleSinceNs;
        }

        int workersOn(NodeId node) {
            GroupState state = nodes.get(node);
            return state == null ? 0 : state.workers();
        }

        /** Whether the same workers have both filters in one group. */
        boolean isTwinOf(Group other) {
            return membersHash != 0
                    && membersHash == other.membersHash
                    && shared.group().equals(other.shared.group());
        }

        boolean isWanted() {
            return workers > 0 || isDeclared;
        }

        /** When the time without workers began, or will begin if the absent nodes stay away. */
        long idleFromNs() {
            long fromNs = idleSinceNs;
            for (Absence absence : absent.values()) {
                fromNs = absence.untilNs() - fromNs > 0 ? absence.untilNs() : fromNs;
            }
            return fromNs;
        }
    }

    private final MeshClock clock;
    private final JobDisk disk;
    private final Map<String, Group> groups = new LinkedHashMap<>();
    private final TopicTrie<Group> filters = new TopicTrie<>();
    private final Map<String, List<Group>> byTopic = BoundedMap.leastRecentlyUsed(CACHED_TOPICS);
    /** When groups ended here, so that one that returns gets no message twice. */
    private final Map<String, Long> ended = new BoundedMap<>(MAX_GROUPS);

    GroupTable(MeshClock clock, JobDisk disk) {
        this.disk = disk;
        this.clock = clock;
    }

    /** Null for an unknown group. */
    Group get(String key) {
        return groups.get(key);
    }

    Collection<Group> all() {
        return groups.values();
    }

    /** Returns a group, which begins unless it is known; null if there are too many. */
    Group obtain(String key, long since, long idleMs) {
        if (!groups.containsKey(key) && groups.size() < MAX_GROUPS) {
            Group group =
                    new Group(key, Math.max(since, ended.getOrDefault(key, 0L)), clock.nowNs() - idleMs * 1_000_000);
            groups.put(key, group);
            filters.add(group.shared.filter(), group);
            byTopic.clear();
            store(group);
        }
        return groups.get(key);
    }

    /** Sets the state of a group on a node, or removes the node for null. */
    void update(Group group, NodeId node, GroupState state) {
        group.idleSinceNs = group.isWanted() ? clock.nowNs() : group.idleSinceNs;
        if (state == null || state.isEmpty()) {
            group.nodes.remove(node);
        } else {
            group.nodes.put(node, state);
        }
        Collection<GroupState> states = group.nodes.values();
        boolean wasDeclared = group.isDeclared;
        group.workers = states.stream().mapToInt(GroupState::workers).sum();
        group.hasPlainMembers = states.stream().anyMatch(one -> one.plainMembers() > 0);
        group.isDeclared = states.stream().anyMatch(GroupState::isDeclared);
        if (group.workers > 0) {
            group.isCutOff = false;
            group.membersHash =
                    states.stream().mapToLong(GroupState::membersHash).sum();
        }
        if (group.isWanted() || wasDeclared) {
            Optional<BacklogPolicy> before = group.whenFull;
            group.whenFull = states.stream()
                    .filter(one -> one.isDeclared() == group.isDeclared)
                    .flatMap(one -> one.whenFull().stream())
                    .findFirst();
            if (!before.equals(group.whenFull)) {
                store(group);
            }
        }
    }

    /** After a restart of all nodes, a message is a job even if no worker has returned yet. */
    void store(Group group) {
        disk.put(
                Table.GROUPS,
                group.key,
                0,
                Bytes.utf8(group.whenFull.map(BacklogPolicy::text).orElse("")),
                null);
    }

    /** The clock of the mesh when a group last ended here; 0 for never. */
    long endedAt(String key) {
        return ended.getOrDefault(key, 0L);
    }

    void remove(Group group) {
        groups.remove(group.key);
        disk.delete(Table.GROUPS, group.key, 0, 0);
        filters.remove(group.shared.filter(), group);
        byTopic.clear();
        ended.put(group.key, clock.next());
    }

    /** The groups whose filters match a topic. */
    List<Group> matching(String topic) {
        return groups.isEmpty()
                ? List.of()
                : byTopic.computeIfAbsent(topic, unknown -> {
                    Set<Group> matched = new LinkedHashSet<>();
                    filters.match(topic, matched);
                    return List.copyOf(matched);
                });
    }
}
