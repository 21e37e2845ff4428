package io.nexusd.core.jobs.operations;

import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.codec.GroupFigures;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.groups.Pauses;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.Whereabouts;
import io.nexusd.core.jobs.store.DiskBacklog;
import io.nexusd.core.jobs.store.GroupQueue;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.proto.notes.Wire.Counted;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.proto.notes.Wire.GroupState;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The figures of groups for operators, on this node and summed over the mesh, and their orders. Does no I/O. Not thread-safe. */
public final class GroupCensus {
    private static final long TIMEOUT_NS = 2_000_000_000L;
    private static final int MAX_OPEN = 256;

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobStore store;
    private final Pauses pauses;
    private final JobChanges changes;
    private final Whereabouts whereabouts;
    private final Supplier<List<String>> away;
    private final JobDisk disk;
    private final BooleanSupplier isDiskACopy;
    private final Polls<List<Figures>> polls;
    private final GroupQueue noJobs = GroupQueue.empty();

    public GroupCensus(
            NotePeers peers,
            GroupTable groups,
            JobStore store,
            Pauses pauses,
            JobDisk disk,
            JobChanges changes,
            Whereabouts whereabouts,
            Supplier<List<String>> away,
            BooleanSupplier isDiskACopy) {
        this.changes = changes;
        this.whereabouts = whereabouts;
        this.away = away;
        this.disk = disk;
        this.isDiskACopy = isDiskACopy;
        this.peers = peers;
        this.groups = groups;
        this.store = store;
        this.pauses = pauses;
        polls = new Polls<>(peers, List.of(), TIMEOUT_NS, MAX_OPEN);
    }

    /** Asks every node. An empty name or filter stands for any. */
    public void take(Census wanted, Consumer<GroupTotals> reply) {
        // They are known even if this node counts as silent, because its disk fails.
        List<Figures> own = new ArrayList<>();
        List<NodeId> owners = peers.placement().jobOwners();
        own.addAll(ofSidecars(wanted, owners));
        polls.ask(
                owners,
                id -> {
                    Census census = wanted.toBuilder().setId(id).build();
                    own.addAll(apply(census).getGroupsList());
                    polls.extend(id, census.getAction() != Action.NONE && disk.isOn() ? TIMEOUT_NS : 0);
                    whenStored(census, () -> polls.onAnswer(peers.self(), id, List.of()));
                    Note note = Note.newBuilder().setCensus(census).build();
                    if (census.getAction() == Action.DELETE) {
                        peers.members().stream()
                                .filter(member -> !owners.contains(member))
                                .forEach(sidecar -> peers.send(sidecar, note));
                    }
                    return note;
                },
                GroupCensus::sum,
                (figures, silent) -> reply.accept(totals(sum(own, figures), silent)));
    }

    private GroupTotals totals(List<Figures> figures, List<String> silent) {
        Stream<String> missing = peers.placement().lacksServer()
                ? Stream.of(JobOperations.SERVERS)
                : figures.stream()
                        .flatMap(group -> group.getAwayList().stream())
                        .distinct();
        return new GroupTotals(figures, Stream.concat(silent.stream(), missing).toList());
    }

    private static List<Figures> sum(List<Figures> some, List<Figures> others) {
        Map<String, Figures> sums = new TreeMap<>();
        Stream.concat(some.stream(), others.stream())
                .forEach(one -> sums.merge(one.getGroup(), one, GroupFigures::sum));
        return List.copyOf(sums.values());
    }

    public void onCensus(NodeId from, Note question) {
        Census census = question.getCensus();
        Counted counted = apply(census);
        whenStored(
                census,
                () -> peers.waves().answer(from, question, Note.newBuilder().setCounted(counted)));
    }

    /** An order is answered after its commit, and not at all if that fails. */
    private void whenStored(Census census, Runnable answer) {
        if (census.getAction() == Action.NONE) {
            answer.run();
        } else {
            store.whenPurged(() -> store.durability().await(Durability.Scope.CHANGES, outcome -> {
                if (outcome.isCommitted()) {
                    answer.run();
                }
            }));
        }
    }

    /** The members on sidecars, which are not asked. */
    private List<Figures> ofSidecars(Census census, List<NodeId> asked) {
        return named(census).stream()
                .flatMap(group -> group.nodes().entrySet().stream())
                .filter(node -> !node.getKey().equals(peers.self())
                        && peers.placement().isSidecar(node.getKey())
                        && !asked.contains(node.getKey()))
                .map(Map.Entry::getValue)
                .map(state -> Figures.newBuilder()
                        .setGroup(state.getGroup())
                        .setWorkers(state.getWorkers())
                        .setPlainMembers(state.getPlainMembers())
                        .setOverdueHandlers(state.getOverdueHandlers())
                        .build())
                .toList();
    }

    private List<Group> named(Census census) {
        return groups.all().stream()
                .filter(group -> census.getName().isEmpty() || census.getName().equals(group.shared.group()))
                .filter(group ->
                        census.getFilter().isEmpty() || census.getFilter().equals(group.shared.filter()))
                .toList();
    }

    private Counted apply(Census census) {
        List<Group> named = named(census);
        Counted counted = Counted.newBuilder()
                .setId(census.getId())
                .addAllGroups(figures(named).stream().map(this::withBlocked).toList())
                .build();
        for (Group group : named) {
            if (census.getAction() == Action.PURGE) {
                changes.purge(group.key, false);
            } else if (census.getAction() == Action.DELETE) {
                changes.purge(group.key, true);
                if (!group.isWanted()) {
                    groups.remove(group);
                }
            }
        }
        return counted;
    }

    public void onCounted(NodeId from, Counted counted) {
        polls.onAnswer(from, counted.getId(), counted.getGroupsList());
    }

    /** Answers what is complete or overdue; returns whether anything remains. */
    public boolean advance() {
        return polls.advance();
    }

    /** The figures of every group on this node. */
    public List<Figures> here() {
        return figures(groups.all());
    }

    private List<Figures> figures(Collection<Group> named) {
        Map<String, Long> singleCopies = isDiskACopy.getAsBoolean() ? Map.of() : whereabouts.singleCopies();
        List<String> absent = away.get();
        Map<String, Long> missing = whereabouts.missingJobs();
        return named.stream()
                .map(group -> withoutCopies(group)
                        .setSingleCopy(singleCopies.getOrDefault(group.key, 0L))
                        .addAllAway(absent)
                        .setMissing(missing.getOrDefault(group.key, 0L))
                        .build())
                .toList();
    }

    /** The figures of a group that depend on no other node. */
    Figures.Builder withoutCopies(Group group) {
        GroupQueue queue = Objects.requireNonNullElse(store.queue(group.key), noJobs);
        DiskBacklog.OfGroup onDisk = store.backlog().of(group.key);
        GroupState own = group.nodes().get(peers.self());
        long running = queue.jobs(Job.State.LEASED).stream()
                        .filter(job -> !job.isLeaving())
                        .count()
                + queue.jobs(Job.State.DETACHED).size();
        long ageMs = queue.oldest() == null ? 0 : ageMs(queue.oldest().message().unpack());
        return Figures.newBuilder()
                .setGroup(group.key)
                .setWaiting(queue.queued() + onDisk.queued())
                .setRunning(running)
                .setBytes(queue.bytes())
                .setOldestAgeMs(ageMs)
                .setRedelivered(queue.redelivered())
                .setDeadLetters(queue.deadLetters())
                .setWorkers(group.workersOn(peers.self()))
                .setOnNoDisk(disk.isOn() ? 0 : queue.queued() + running + store.failed(group.key))
                .setDeclared(group.isDeclared())
                .setDelayed(queue.delayed() + onDisk.delayed())
                .setFailed(store.failed(group.key))
                .setDone(queue.done())
                .setPlainMembers(own == null ? 0 : own.getPlainMembers())
                .setOverdueHandlers(own == null ? 0 : own.getOverdueHandlers())
                .addAllOverlaps(group.overlaps())
                .setPausedMs(pauses.pausedMs(group));
    }

    /** This reads every blocked job, so the metrics go without it. */
    private Figures withBlocked(Figures group) {
        long inMemory = Stream.ofNullable(store.queue(group.getGroup()))
                .flatMap(queue -> queue.jobs(Job.State.BLOCKED).stream())
                .filter(job -> store.keyQueues().blocker(job).isPresent())
                .count();
        return group.toBuilder()
                .setBlocked(inMemory + store.backlog().of(group.getGroup()).ordered())
                .build();
    }

    private long ageMs(Envelope message) {
        return Math.max(0, peers.clock().sinceNs(message.number()) / 1_000_000 - JobOptions.delayMs(message));
    }
}
