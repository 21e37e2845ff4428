package io.nexusd.core.jobs;

import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Polls;
import io.nexusd.core.jobs.GroupTable.Group;
import io.nexusd.model.Capability;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.model.note.JobNote.Action;
import io.nexusd.model.note.JobNote.Census;
import io.nexusd.model.note.JobNote.Counted;
import io.nexusd.model.note.JobNote.Figures;
import io.nexusd.model.note.JobNote.GroupState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The figures of groups for operators, on this node and summed over the mesh, and their orders. Does no I/O. Not thread-safe. */
public final class GroupCensus {
    private static final long TIMEOUT_NS = 2_000_000_000L;
    private static final int MAX_OPEN = 256;

    private final NotePeers peers;
    private final GroupTable groups;
    private final Backlog backlog;
    private final Pauses pauses;
    private final JobDisk disk;
    private final BooleanSupplier isDiskACopy;
    private final Polls<List<Figures>> polls;

    GroupCensus(
            NotePeers peers,
            GroupTable groups,
            Backlog backlog,
            Pauses pauses,
            JobDisk disk,
            BooleanSupplier isDiskACopy) {
        this.disk = disk;
        this.isDiskACopy = isDiskACopy;
        this.peers = peers;
        this.groups = groups;
        this.backlog = backlog;
        this.pauses = pauses;
        polls = new Polls<>(peers, List.of(), TIMEOUT_NS, MAX_OPEN);
    }

    /** Asks every node. An empty name or filter stands for any. */
    public void take(String name, String filter, Action action, Consumer<GroupTotals> reply) {
        // They are known even if this node counts as silent, because its disk fails.
        List<Figures> own = new ArrayList<>();
        polls.ask(
                peers.members(Capability.JOBS),
                id -> {
                    Census census = new Census(id, name, filter, action);
                    own.addAll(apply(census).groups());
                    polls.extend(id, action != Action.NONE && disk.isOn() ? TIMEOUT_NS : 0);
                    whenStored(census, () -> polls.onAnswer(peers.self(), id, List.of()));
                    return census;
                },
                GroupCensus::sum,
                (figures, silent) -> reply.accept(new GroupTotals(sum(own, figures), silent)));
    }

    private static List<Figures> sum(List<Figures> some, List<Figures> others) {
        Map<String, Figures> sums = new TreeMap<>();
        Stream.concat(some.stream(), others.stream()).forEach(one -> sums.merge(one.group(), one, Figures::plus));
        return List.copyOf(sums.values());
    }

    void onCensus(NodeId from, Census census) {
        Counted counted = apply(census);
        whenStored(census, () -> peers.waves().answer(from, census, counted));
    }

    /** An order is answered after its commit, and not at all if that fails. */
    private void whenStored(Census census, Runnable answer) {
        if (census.action() == Action.NONE) {
            answer.run();
        } else {
            disk.whenCommitted(failure -> {
                if (failure.isEmpty()) {
                    answer.run();
                }
            });
        }
    }

    private Counted apply(Census census) {
        List<Group> named = groups.all().stream()
                .filter(group -> census.name().isEmpty() || census.name().equals(group.shared.group()))
                .filter(group -> census.filter().isEmpty() || census.filter().equals(group.shared.filter()))
                .toList();
        Counted counted = new Counted(census.id(), figures(named));
        for (Group group : named) {
            if (census.action() == Action.PURGE) {
                backlog.purge(group.key, Removal.DELETED);
            } else if (census.action() == Action.DELETE) {
                backlog.remove(group.key, Removal.DELETED);
                if (!group.isWanted()) {
                    groups.remove(group);
                }
            }
        }
        return counted;
    }

    void onCounted(NodeId from, Counted counted) {
        polls.onAnswer(from, counted.id(), counted.groups());
    }

    /** Answers what is complete or overdue; returns whether anything remains. */
    boolean advance() {
        return polls.advance();
    }

    /** The figures of every group on this node. */
    public List<Figures> here() {
        return figures(groups.all());
    }

    /** The figures of some groups on this node: first those in use, then those with jobs, then a tenth as many others. */
    public List<Figures> foremost(int limit) {
        List<Group> chosen = new ArrayList<>();
        groups.all().stream().filter(Group::isWanted).limit(limit).forEach(chosen::add);
        groups.all().stream()
                .filter(group -> !group.isWanted() && backlog.has(group.key))
                .limit(limit - chosen.size())
                .forEach(chosen::add);
        groups.all().stream()
                .filter(group -> !group.isWanted() && !backlog.has(group.key))
                .limit(Math.min(limit / 10, limit - chosen.size()))
                .forEach(chosen::add);
        return figures(chosen);
    }

    private List<Figures> figures(Collection<Group> named) {
        boolean isSingle = !backlog.isEmpty() && backlog.replication().copies() == 1;
        List<Figures> figures = new ArrayList<>();
        GroupQueue none = new GroupQueue("", 0, change -> {});
        for (Group group : named) {
            GroupQueue queue = Objects.requireNonNullElse(backlog.queue(group.key), none);
            long spilled = backlog.spill().jobs(group.key) + backlog.spill().delayed(group.key);
            GroupState own = group.nodes.get(peers.self());
            long running = queue.jobs(Job.State.LEASED).size();
            long ageMs =
                    queue.oldest() == null ? 0 : ageMs(queue.oldest().message.unpack());
            figures.add(new Figures(
                    group.key,
                    queue.queued() + spilled,
                    running,
                    queue.bytes,
                    ageMs,
                    queue.redelivered,
                    queue.deadLetters,
                    group.workersOn(peers.self()),
                    isDiskACopy.getAsBoolean()
                            ? 0
                            : spilled
                                    + backlog.spill().jobs(Table.FAILED_JOBS, group.key)
                                    + (isSingle
                                            ? queue.queued()
                                                    + running
                                                    + queue.failed().size()
                                            : 0),
                    group.isDeclared,
                    queue.delayed() + backlog.spill().delayed(group.key),
                    backlog.failed(group.key),
                    queue.done,
                    own == null ? 0 : own.plainMembers(),
                    group.overlaps,
                    pauses.pausedMs(group)));
        }
        return figures;
    }

    private long ageMs(Envelope message) {
        return Math.max(0, (peers.clock().next() - message.number()) / 1_000_000 - JobOptions.delayMs(message));
    }
}
