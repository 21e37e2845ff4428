package io.nexusd.core.jobs.groups;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.RetryPolicy;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.Audience;
import io.nexusd.proto.notes.Wire.GroupState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The acknowledged groups of the mesh, with their workers by node. A group outlives its last worker. Does no I/O. Not thread-safe. */
public final class GroupTable {
    /** With this many groups in use, workers begin no further one. The table itself takes each group in use, or its jobs would be lost. */
    private static final int MAX_GROUPS = 16_384;

    /** The objects and entries of a group, without its texts. */
    private static final int GROUP_BYTES = 600;

    /** The entry of a node. Its state is charged with its roster. */
    private static final int NODE_BYTES = 40;

    private static final int ABSENCE_BYTES = 64;
    private static final int DECLARER_BYTES = 96;
    private static final int MAX_DECLARERS = 16;
    /** A node that has failed, where it was reached, and until when it is expected back. */
    record Absence(Endpoint endpoint, long untilNs) {}

    /** One group. */
    public static final class Group {
        public final String key;
        public final SharedFilter shared;
        /** The nodes that have members or declare it, this one included. */
        final Map<NodeId, GroupState> nodes = new TreeMap<>();

        /** The nodes that have failed while they had members or declared it. They may be running behind a partition. */
        final Map<NodeId, Absence> absent = new HashMap<>();

        /** The names of some other nodes that have declared it, and may be away. */
        Set<String> declarers = Set.of();
        /** Whether its last workers have fallen silent with their node. */
        boolean isCutOff;

        /** Whether it had delayed jobs at the last tick. Its retention begins when the last of these is due. */
        boolean hasDelayedJobs;

        /** Whether its retention has ended. It collects nothing, and is known only for its failed jobs. */
        boolean isExpired;

        /** The filters of other groups with its name that get some of the same messages. */
        List<String> overlaps = List.of();

        long since;
        long idleSinceNs;
        int workers;

        boolean isDeclared;
        /** These two stay as they were when the last worker leaves. */
        long membersHash;

        Optional<BacklogPolicy> whenFull = Optional.empty();

        Optional<RetryPolicy> retries = Optional.empty();

        /** It only widens, because a worker that has left may return for its jobs. */
        Audience audience = Audience.AUDIENCE_UNKNOWN;

        private long chargedBytes;

        Group(String key, long since, long idleSinceNs) {
            this.key = key;
            this.shared = SharedFilter.of(key).orElseThrow();
            this.since = since;
            this.idleSinceNs = idleSinceNs;
        }

        public boolean isCutOff() {
            return isCutOff;
        }

        public boolean isExpired() {
            return isExpired;
        }

        public List<String> overlaps() {
            return overlaps;
        }

        public long since() {
            return since;
        }

        public long idleSinceNs() {
            return idleSinceNs;
        }

        public int workers() {
            return workers;
        }

        public boolean isDeclared() {
            return isDeclared;
        }

        public Optional<BacklogPolicy> whenFull() {
            return whenFull;
        }

        public Optional<RetryPolicy> retries() {
            return retries;
        }

        public Map<NodeId, GroupState> nodes() {
            return nodes;
        }

        public void setOverlaps(List<String> filters) {
            overlaps = filters;
        }

        public int workersOn(NodeId node) {
            GroupState state = nodes.get(node);
            return state == null ? 0 : state.getWorkers();
        }

        /** Whether a message that its filter matches is a job. One that none of its workers could get would stay for ever. */
        public boolean takes(String topic) {
            return audience != Audience.AUDIENCE_MQTT
                    || !Topic.isHiddenFromMqtt(shared.filter(), topic)
                    || nodes.keySet().stream().anyMatch(node -> hasWorkerFor(topic, node));
        }

        /** Whether a node has a worker that may get a job with this topic. */
        public boolean hasWorkerFor(String topic, NodeId node) {
            boolean isHidden = Topic.isHiddenFromMqtt(shared.filter(), topic);
            return workersOn(node) > 0
                    && (!isHidden || workersOn(node) > nodes.get(node).getMqttWorkers());
        }

        /** Whether the same workers have both filters in one group. */
        public boolean isTwinOf(Group other) {
            return membersHash != 0
                    && membersHash == other.membersHash
                    && shared.group().equals(other.shared.group());
        }

        public boolean isWanted() {
            return workers > 0 || isDeclared;
        }

        /** Whether its retention is running. */
        public boolean isIdle() {
            return !isWanted() && !hasDelayedJobs;
        }

        /** Whether a node that is away may still declare it, so that its jobs stay. */
        public boolean mayBeDeclared() {
            return !declarers.isEmpty();
        }

        /** When the time without workers began, or will begin if the absent nodes stay away. */
        public long idleFromNs() {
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
    private final GroupIndex index = new GroupIndex();
    private final Map<String, List<Group>> byName = new HashMap<>();

    /** The names whose groups have changed since {@link #takeChangedNames}. */
    private final Set<String> changedNames = new LinkedHashSet<>();

    private final GroupChanges changes = new GroupChanges();
    private Runnable onFull = () -> {};
    private Consumer<String> onNameChanged = name -> {};
    private int workers;
    private long bytes;
    /** When groups ended here, so that one that returns gets no message twice. */
    private final Map<String, Long> ended = new BoundedMap<>(MAX_GROUPS);

    public GroupTable(MeshClock clock, JobDisk disk) {
        this.disk = disk;
        this.clock = clock;
    }

    /** Null for an unknown group. */
    public Group get(String key) {
        return groups.get(key);
    }

    public Collection<Group> all() {
        return groups.values();
    }

    public List<Group> named(String name) {
        return byName.getOrDefault(name, List.of());
    }

    public GroupChanges changes() {
        return changes;
    }

    /** The workers of all groups on all nodes. */
    public int workers() {
        return workers;
    }

    public List<String> takeChangedNames() {
        List<String> names = List.copyOf(changedNames);
        changedNames.clear();
        return names;
    }

    /** Sets what gets the name of each group that begins or ends, or whose members change. */
    public void onNameChanged(Consumer<String> action) {
        onNameChanged = action;
    }

    private void noteChange(Group group) {
        changes.add(group.key);
        changedNames.add(group.shared.group());
        onNameChanged.accept(group.shared.group());
    }

    public long bytes() {
        return bytes;
    }

    /** To be called when the size of a group may have changed. */
    void charge(Group group) {
        long size = GROUP_BYTES
                + 2L * group.key.length()
                + (long) NODE_BYTES * group.nodes.size()
                + (long) ABSENCE_BYTES * group.absent.size()
                + (long) DECLARER_BYTES * group.declarers.size();
        bytes += size - group.chargedBytes;
        group.chargedBytes = size;
    }

    /** Sets what makes room when the table is full and a group that is in use begins. */
    public void onFull(Runnable action) {
        onFull = action;
    }

    /** The keys of all groups if no further one may begin; otherwise none. */
    public Set<String> keysIfFull(Predicate<String> hasJobs) {
        boolean isFull = groups.size() >= MAX_GROUPS
                && groups.values().stream()
                                .filter(group -> group.isWanted() || hasJobs.test(group.key))
                                .count()
                        >= MAX_GROUPS;
        return isFull ? Collections.unmodifiableSet(groups.keySet()) : Set.of();
    }

    /** Returns a group, which begins unless it is known; null if the table is full and the group has been idle. */
    public Group obtain(String key, long since, long idleMs) {
        if (groups.size() >= MAX_GROUPS && idleMs == 0 && !groups.containsKey(key)) {
            onFull.run();
        }
        if (!groups.containsKey(key) && (groups.size() < MAX_GROUPS || idleMs == 0)) {
            Group group =
                    new Group(key, Math.max(since, ended.getOrDefault(key, 0L)), clock.nowNs() - idleMs * 1_000_000);
            groups.put(key, group);
            index.put(group);
            byName.computeIfAbsent(group.shared.group(), name -> new ArrayList<>(1))
                    .add(group);
            charge(group);
            noteChange(group);
            store(group);
        }
        return groups.get(key);
    }

    /** Sets the state of a group on a node, or removes the node for null. */
    void update(Group group, NodeId node, GroupState state) {
        group.idleSinceNs = group.isWanted() ? clock.nowNs() : group.idleSinceNs;
        if (state == null || Rosters.isEmpty(state)) {
            group.nodes.remove(node);
        } else {
            group.nodes.put(node, state);
            widen(group, state);
        }
        charge(group);
        Collection<GroupState> states = group.nodes.values();
        boolean wasDeclared = group.isDeclared;
        workers -= group.workers;
        group.workers = states.stream().mapToInt(GroupState::getWorkers).sum();
        workers += group.workers;
        group.isDeclared = states.stream().anyMatch(GroupState::getDeclared);
        group.retries = states.stream()
                .flatMap(one -> RetryPolicy.parse(one.getRetries()).stream())
                .findFirst();
        if (group.workers > 0) {
            group.isCutOff = false;
            group.membersHash =
                    states.stream().mapToLong(GroupState::getMembersHash).sum();
        }
        noteChange(group);
        group.isExpired &= !group.isWanted();
        if (!group.isExpired) {
            index.put(group);
        }
        if (group.isWanted() || wasDeclared) {
            Optional<BacklogPolicy> before = group.whenFull;
            group.whenFull = states.stream()
                    .filter(one -> one.getDeclared() == group.isDeclared)
                    .flatMap(one -> BacklogPolicy.named(one.getWhenFull()).stream())
                    .findFirst();
            if (!before.equals(group.whenFull)) {
                store(group);
            }
        }
    }

    /** A node of release 0.6 states neither an audience nor its MQTT workers. In doubt a group collects a message. */
    void widen(Group group, GroupState state) {
        widen(group, state.getWorkers() > state.getMqttWorkers() ? Audience.AUDIENCE_ANY : state.getAudience());
    }

    private void widen(Group group, Audience stated) {
        if (stated != Audience.UNRECOGNIZED && stated.getNumber() > group.audience.getNumber()) {
            group.audience = stated;
            store(group);
        }
    }

    /** Takes a row of {@link Table#GROUPS}. The group waits for its workers as if they had just left. */
    public void restore(Row row) {
        // The rows of release 0.6 have only the policy. Such a group may have had any workers.
        String[] lines = row.state().toUtf8String().split("\n", -1);
        Group group = obtain(row.key(), clock.next(), 0);
        group.whenFull = group.whenFull.or(() -> BacklogPolicy.named(lines[0]));
        group.since = lines.length > 1 ? Math.min(group.since, Long.parseLong(lines[1])) : group.since;
        widen(group, lines.length > 2 ? Audience.forNumber(Integer.parseInt(lines[2])) : Audience.AUDIENCE_ANY);
        store(group);
    }

    /** A group turns out to exist since an earlier time. That is stored, so that a restart does not pass over what others published meanwhile. */
    void backdate(Group group, long since) {
        group.since = since;
        store(group);
    }

    /** Takes a row of {@link Table#DECLARERS}, after those of the groups. */
    public void restoreDeclarers(Row row) {
        if (groups.containsKey(row.key())) {
            row.state().toUtf8String().lines().forEach(name -> setDeclarer(groups.get(row.key()), name, true));
        }
    }

    void setDeclarer(Group group, String name, boolean declares) {
        if (declares != group.declarers.contains(name) && (!declares || group.declarers.size() < MAX_DECLARERS)) {
            Set<String> names = new TreeSet<>(group.declarers);
            if (declares) {
                names.add(name);
            } else {
                names.remove(name);
            }
            group.declarers = names;
            changes.add(group.key);
            charge(group);
            disk.put(Table.DECLARERS, group.key, 0, Bytes.utf8(String.join("\n", names)), null);
        }
    }

    /** After a restart of all nodes, a message is a job even if no worker has returned yet. */
    void store(Group group) {
        disk.put(
                Table.GROUPS,
                group.key,
                0,
                Bytes.utf8(group.whenFull.map(BacklogPolicy::text).orElse("") + "\n" + group.since + "\n"
                        + group.audience.getNumber()),
                null);
    }

    /** The clock of the mesh when a group last ended here; 0 for never. */
    public long endedAt(String key) {
        return ended.getOrDefault(key, 0L);
    }

    public void remove(Group group) {
        groups.remove(group.key);
        disk.delete(Table.GROUPS, group.key, 0, 0);
        disk.delete(Table.DECLARERS, group.key, 0, 0);
        byName.computeIfPresent(group.shared.group(), (name, all) -> all.remove(group) && all.isEmpty() ? null : all);
        bytes -= group.chargedBytes;
        workers -= group.workers;
        expire(group);
    }

    /** Restarts the time for which a group lasts without workers, because an operator attends to it. */
    public void touch(Group group) {
        restart(group);
        changes.add(group.key);
    }

    /** To be called in each tick in which the jobs of a group have changed. */
    public void setDelayedJobs(Group group, boolean hasAny) {
        if (hasAny || group.hasDelayedJobs) {
            restart(group);
        }
        group.hasDelayedJobs = hasAny;
    }

    private void restart(Group group) {
        group.idleSinceNs = clock.nowNs();
        group.isExpired = false;
        index.put(group);
    }

    /** Lets a group collect no further job. */
    public void expire(Group group) {
        group.isExpired = true;
        index.remove(group);
        noteChange(group);
        ended.put(group.key, clock.next());
    }

    /** The groups whose filters match a topic. */
    public List<Group> matching(String topic) {
        return index.matching(topic);
    }
}
