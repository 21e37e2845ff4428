package io.nexusd.core.jobs.groups;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Spread;
import io.nexusd.core.jobs.context.Deadlines;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.groups.GroupTable.Absence;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.groups.Workers.Worker;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.RetryPolicy;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.proto.jobs.WorkerTerms;
import io.nexusd.proto.notes.Wire.Audience;
import io.nexusd.proto.notes.Wire.GroupState;
import io.nexusd.proto.notes.Wire.Groups;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Roster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Keeps the {@link GroupTable} current: announces the members and declarations of this node, and applies and spreads those of
 * others. Does no I/O. Not thread-safe.
 */
public final class GroupMembers {
    /** Notified when the state of a group on a node was set. */
    public interface Observer {
        void onChanged(Group group, NodeId node, boolean isLearned);

        /** A group that has begun here turns out to exist in the mesh since this earlier time. */
        void onOlder(Group group, long since);
    }

    /** For this time, a node that has failed counts as cut off, and its groups keep their jobs. */
    private static final long ABSENCE_NS = TimeUnit.DAYS.toNanos(1);

    /** For this time, figures without a lost member count as partial. */
    private static final long MISSED_NS = TimeUnit.HOURS.toNanos(1);

    private final NotePeers peers;
    private final GroupTable groups;
    private final Workers workers;
    private final Observer observer;
    private final Map<Long, List<String>> plainByHandle = new HashMap<>();
    private final Map<String, Integer> plainByGroup = new HashMap<>();
    private final Set<NodeId> greeted = new HashSet<>();
    private final Set<NodeId> askedToGreet = new HashSet<>();

    /** By name, when the members were lost that have neither returned nor restarted. */
    private final Map<String, Long> lostNs = new BoundedMap<>(1024);

    /** When the absence of the next failed node ends, for each group that awaits one. */
    private final Deadlines absences = new Deadlines();

    private final Rosters rosters;
    /** Each revision is relayed, because the next one builds on it. */
    private final Spread<Roster, Roster> spread;

    private Map<String, JobRules.Declaration> declared = Map.of();

    public GroupMembers(NotePeers peers, GroupTable groups, Workers workers, Observer observer) {
        this.peers = peers;
        this.groups = groups;
        this.workers = workers;
        this.observer = observer;
        rosters = new Rosters(peers);
        spread = new Spread<>(
                peers, Integer.MAX_VALUE, (first, same) -> first, learned -> List.of(news(learned.values())));
    }

    /** Adds a worker, which has no credit yet. */
    public void addWorker(long handle, List<String> keys, Optional<BacklogPolicy> whenFull) {
        add(new Worker(handle, keys, whenFull, peers.clock().next()));
    }

    /** Adds an MQTT client as a worker. While it stays, the jobs of this node are divided among the workers of all nodes. */
    public void addMqttWorker(long handle, List<String> keys, Optional<BacklogPolicy> whenFull) {
        Worker worker = new Worker(handle, keys, whenFull, peers.clock().next());
        worker.isMqtt = true;
        add(worker);
        Group group = groups.get(keys.get(0));
        worker.isCapped = () -> group != null && group.workers > 1;
    }

    private void add(Worker worker) {
        workers.add(worker);
        announce(worker.groups);
    }

    public void setTerms(long handle, WorkerTerms terms) {
        workers.find(handle).ifPresent(worker -> worker.setTerms(terms));
    }

    /** Notes how many handlers of a worker ignore their time limit. Servers state that for a sidecar, so it is announced. */
    public void setOverdueHandlers(long handle, int handlers) {
        workers.find(handle).ifPresent(worker -> {
            worker.overdueHandlers = handlers;
            announce(worker.groups);
        });
    }

    /** Whether a group collects a topic that its filter matches. */
    public boolean takes(String key, String topic) {
        Group group = groups.get(key);
        return group != null && group.takes(topic);
    }

    public boolean isSpread(String key) {
        return workers.of(key).stream().anyMatch(worker -> worker.isMqtt);
    }

    /** Adds a member that does not acknowledge. */
    public void addPlain(long handle, List<String> keys) {
        plainByHandle.put(handle, keys);
        keys.forEach(key -> plainByGroup.merge(key, 1, Integer::sum));
        announce(keys);
    }

    /** Removes a subscription, which need not be a member. */
    public void remove(long handle) {
        List<String> plain = plainByHandle.remove(handle);
        if (plain != null) {
            plain.forEach(key -> plainByGroup.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1));
        }
        announce(plain == null ? workers.remove(handle) : plain);
    }

    public void declare(Map<String, JobRules.Declaration> changed) {
        if (!changed.equals(declared)) {
            Set<String> keys = new TreeSet<>(declared.keySet());
            keys.addAll(changed.keySet());
            declared = changed;
            announce(keys);
        }
    }

    private void announce(Collection<String> keys) {
        List<GroupState> states = new ArrayList<>();
        for (String key : keys) {
            Group group = declared.containsKey(key) || !workers.of(key).isEmpty()
                    ? groups.obtain(key, peers.clock().next(), 0)
                    : groups.get(key);
            if (group != null) {
                GroupState state = state(group);
                groups.update(group, peers.self(), state);
                states.add(state);
                observer.onChanged(group, peers.self(), false);
            } else {
                states.add(GroupState.newBuilder()
                        .setGroup(key)
                        .setPlainMembers(plainByGroup.getOrDefault(key, 0))
                        .build());
            }
        }
        if (!states.isEmpty()) {
            spread.announce(news(List.of(rosters.change(states))));
        }
    }

    private static Note news(Collection<Roster> changed) {
        return Note.newBuilder()
                .setGroups(Groups.newBuilder().addAllRosters(changed))
                .build();
    }

    private GroupState state(Group group) {
        List<Worker> here = workers.of(group.key);
        long hash = here.stream()
                .mapToLong(worker -> new SplittableRandom(worker.joinedAt).nextLong())
                .sum();
        Optional<JobRules.Declaration> declaration = Optional.ofNullable(declared.get(group.key));
        Optional<BacklogPolicy> whenFull = declaration
                .map(JobRules.Declaration::whenFull)
                .or(() -> here.stream()
                        .flatMap(worker -> worker.whenFull.stream())
                        .findFirst());
        long idleMs = group.isIdle() ? (peers.clock().nowNs() - group.idleFromNs()) / 1_000_000 : 0;
        int mqttWorkers = (int) here.stream().filter(worker -> worker.isMqtt).count();
        Audience audience = here.size() > mqttWorkers
                ? Audience.AUDIENCE_ANY
                : mqttWorkers > 0 ? Audience.AUDIENCE_MQTT : Audience.AUDIENCE_UNKNOWN;
        return GroupState.newBuilder()
                .setGroup(group.key)
                .setWorkers(here.size())
                .setMqttWorkers(mqttWorkers)
                .setAudienceValue(Math.max(audience.getNumber(), group.audience.getNumber()))
                .setOverdueHandlers(
                        here.stream().mapToInt(worker -> worker.overdueHandlers).sum())
                .setPlainMembers(plainByGroup.getOrDefault(group.key, 0))
                .setMembersHash(hash)
                .setDeclared(declared.containsKey(group.key))
                .setConfigured(
                        declaration.filter(JobRules.Declaration::isConfigured).isPresent())
                .setWhenFull(whenFull.map(BacklogPolicy::text).orElse(""))
                .setSince(group.since)
                .setIdleMs(idleMs)
                .setRetries(declaration
                        .flatMap(JobRules.Declaration::retries)
                        .map(RetryPolicy::text)
                        .orElse(""))
                .build();
    }

    /** A member is new, or notes to or from it may have been lost. */
    public void onReset(NodeId peer) {
        askedToGreet.remove(peer);
        greet(peer, spread.relaysTo(peer));
    }

    public void greet(NodeId peer, boolean withOthers) {
        List<Roster> stated = withOthers
                ? rosters.all()
                : rosters.whole(peers.self()).stream().toList();
        Groups.Builder note = Groups.newBuilder()
                .addAllRosters(stated)
                .addAllKnown(groups.all().stream()
                        .filter(group -> !group.isExpired)
                        .map(group -> state(group).toBuilder()
                                .addAllDeclarers(group.declarers)
                                .build())
                        .toList())
                .setGreeting(true);
        peers.send(peer, Note.newBuilder().setGroups(note));
    }

    public void onGroups(NodeId from, Note news) {
        Groups note = news.getGroups();
        if (note.getGreeting()) {
            askedToGreet.remove(from);
        }
        for (Roster roster : note.getRostersList()) {
            Rosters.Verdict verdict =
                    new NodeId(roster.getNode()).equals(peers.self()) ? Rosters.Verdict.KNOWN : rosters.apply(roster);
            if (verdict == Rosters.Verdict.NEW) {
                apply(roster);
                spread.relay(roster, roster, news);
            } else if (verdict == Rosters.Verdict.PREMATURE && peers.isMember(from) && askedToGreet.add(from)) {
                peers.send(from, Note.newBuilder().setConfused(true));
            }
        }
        if (note.getGreeting() && peers.isMember(from)) {
            greeted.add(from);
            note.getKnownList().forEach(state -> learn(from, state, false));
            groups.all().forEach(group -> noteDeclarer(group, from));
        }
    }

    private void apply(Roster roster) {
        NodeId node = new NodeId(roster.getNode());
        if (!peers.isMember(node)) {
            return;
        }
        if (roster.getWhole()) {
            clear(node);
        }
        for (GroupState state : roster.getGroupsList()) {
            if (state.getWorkers() > 0 || state.getDeclared() || groups.get(state.getGroup()) != null) {
                learn(node, state, true);
            }
        }
    }

    /**
     * Begins a group unless it is known.
     *
     * @param isCurrent whether the state is from the latest roster of its node
     */
    private void learn(NodeId node, GroupState state, boolean isCurrent) {
        boolean isLearned = groups.get(state.getGroup()) == null;
        Group group = groups.obtain(state.getGroup().intern(), state.getSince(), state.getIdleMs());
        if (group == null) {
            return;
        }
        groups.widen(group, state);
        if (isLearned) {
            // Members without acknowledgements do not begin a group, so their rosters were not applied.
            rosters.nodesWith(group.key).stream()
                    .filter(peers::isMember)
                    .forEach(other -> groups.update(
                            group, other, rosters.state(other, group.key).orElseThrow()));
        } else if (isCurrent) {
            groups.update(group, node, state);
        }
        if (isLearned && plainByGroup.containsKey(group.key)) {
            announce(List.of(group.key));
        }
        if (isLearned) {
            state.getDeclarersList().stream()
                    .filter(name -> !name.equals(peers.name(peers.self())))
                    .forEach(name -> groups.setDeclarer(group, name, true));
        }
        if (isCurrent) {
            noteDeclarer(group, node);
        }
        observer.onChanged(group, node, isLearned);
        if (!isLearned && state.getSince() != 0 && state.getSince() < group.since) {
            observer.onOlder(group, state.getSince());
        }
        if (state.getSince() != 0 && state.getSince() < group.since) {
            groups.backdate(group, state.getSince());
        }
    }

    /** A declaration lasts until a node with the same name runs without it. */
    private void noteDeclarer(Group group, NodeId node) {
        groups.setDeclarer(
                group,
                peers.name(node),
                group.nodes.containsKey(node) && group.nodes.get(node).getConfigured());
    }

    /** Whether nodes that are no members may have jobs. */
    public boolean mayMissNodes() {
        return peers.joining().isMissingItsMesh()
                || lostNs.values().stream().anyMatch(lost -> peers.clock().nowNs() - lost < MISSED_NS);
    }

    public void onUp(NodeId peer) {
        peers.identity(peer).ifPresent(node -> lostNs.remove(node.name()));
        Optional<Endpoint> endpoint = peers.identity(peer).map(NodeIdentity::mesh);
        for (Group group : groups.all()) {
            if (group.absent
                    .entrySet()
                    .removeIf(one -> one.getKey().equals(peer)
                            || endpoint.equals(Optional.of(one.getValue().endpoint())))) {
                group.idleSinceNs = peers.clock().nowNs();
                onAbsencesChanged(group);
            }
        }
        rosters.whole(peer).ifPresent(roster -> {
            apply(roster);
            if (rosters.hasReturned(peer)) {
                spread.relay(roster, roster);
            }
        });
    }

    public void onDown(NodeId peer, RemovalReason reason) {
        greeted.remove(peer);
        askedToGreet.remove(peer);
        rosters.onDown(peer);
        Optional<NodeIdentity> failed = peers.identity(peer).filter(any -> reason == RemovalReason.DEAD);
        failed.filter(node -> mayHaveOwnedJobs(peer))
                .ifPresent(node -> lostNs.put(node.name(), peers.clock().nowNs()));
        for (Group group : groups.all()) {
            GroupState state = group.nodes.get(peer);
            boolean wanted = state != null && (state.getWorkers() > 0 || state.getDeclared());
            if (state != null) {
                groups.update(group, peer, null);
            }
            // A worker that has left a silent node lately may have returned to it.
            if (failed.isPresent()
                    && (wanted
                            || (!peers.isRefused(peer)
                                    && rosters.state(peer, group.key).isPresent()))) {
                group.absent.put(
                        peer, new Absence(failed.get().mesh(), peers.clock().nowNs() + ABSENCE_NS));
                group.isCutOff |= wanted && group.workers == 0 && !group.isDeclared && !peers.isRefused(peer);
                onAbsencesChanged(group);
            }
        }
    }

    private void onAbsencesChanged(Group group) {
        group.isCutOff &= !group.absent.isEmpty();
        groups.charge(group);
        absences.remove(group.key);
        group.absent.values().forEach(absence -> absences.add(group.key, absence.untilNs()));
        groups.changes().add(group.key);
    }

    private boolean mayHaveOwnedJobs(NodeId peer) {
        return !peers.placement().isSidecar(peer)
                && !peers.placement().isBelow(peer)
                && (!peers.placement().isOutranked() || peers.placement().isAbove(peer));
    }

    private void clear(NodeId peer) {
        groups.all().stream()
                .filter(group -> group.nodes.containsKey(peer))
                .forEach(group -> groups.update(group, peer, null));
    }

    /** Passes on the rosters that this node has learned since the last call. */
    public void relay() {
        spread.flush();
    }

    /** To be called about once a second. */
    public void tick() {
        rosters.trim();
        long nowNs = peers.clock().nowNs();
        for (String key : absences.takeDue(nowNs)) {
            Group group = groups.get(key);
            if (group != null) {
                group.absent.values().removeIf(absence -> absence.untilNs() - nowNs <= 0);
                onAbsencesChanged(group);
            }
        }
    }

    public long bytes() {
        return absences.bytes() + rosters.bytes();
    }

    /** The members that have a group which meets a condition, or have recently had one. */
    public List<NodeId> nodesWithAny(Predicate<String> condition) {
        return peers.members().stream()
                .filter(node -> rosters.hasAny(node, condition))
                .toList();
    }

    /** Whether a member has stated if its members of a group acknowledge. */
    public boolean hasStated(NodeId peer, String key) {
        return rosters.state(peer, key)
                .filter(state -> state.getWorkers() + state.getPlainMembers() > 0)
                .isPresent();
    }

    /** Whether a member is about to state its groups. */
    public boolean isAwaited(NodeId peer) {
        return peers.isMember(peer) && !greeted.contains(peer) && peers.isArriving(peer);
    }

    /** Whether a group is known, and all members on nodes that announce groups are workers. */
    public boolean hasOnlyWorkers(String key) {
        Group group = groups.get(key);
        return group != null && !group.isExpired;
    }

    /** Whether the groups of a worker existed before it joined, and meet a condition. */
    public boolean predate(long handle, Predicate<String> condition) {
        return workers.find(handle).stream()
                .allMatch(worker -> worker.groups.stream()
                        .allMatch(key ->
                                hasOnlyWorkers(key) && groups.get(key).since < worker.joinedAt && condition.test(key)));
    }
}
