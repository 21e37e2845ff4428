package io.nexusd.core.jobs.operations;

import io.nexusd.codec.GroupFigures;
import io.nexusd.core.jobs.groups.GroupChanges;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.proto.notes.Wire.Figures;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Chooses the groups that have meters, and reads the figures of those that have changed. Does no I/O. Not thread-safe. */
public final class MeteredGroups {
    private static final int ENTRY_BYTES = 48;

    /** The groups without use or jobs get this part of the limit. */
    private static final int OTHERS_DIVISOR = 10;

    /** The figures that are new or may have changed, and the keys of the groups that have no meters any more. */
    public record Update(List<Figures> figures, List<String> ended) {}

    /** The groups of an earlier rank get meters first. */
    private enum Rank {
        IN_USE,
        WITH_JOBS,
        OTHER
    }

    private final GroupTable groups;
    private final JobStore store;
    private final GroupCensus census;
    private final GroupChanges.Reader changes;
    private final Map<Rank, Set<String>> byRank = new EnumMap<>(Rank.class);

    /** The metered groups whose figures change with the time. */
    private final List<String> ageing = new ArrayList<>();

    private Set<String> metered = Set.of();

    public MeteredGroups(GroupTable groups, JobStore store, GroupCensus census) {
        this.groups = groups;
        this.store = store;
        this.census = census;
        changes = groups.changes().newReader();
        List.of(Rank.values()).forEach(rank -> byRank.put(rank, new LinkedHashSet<>()));
        groups.all().forEach(group -> groups.changes().add(group.key));
    }

    /** What has changed since the last call, which has had the same limit for the number of groups. */
    public Update next(int limit) {
        Set<String> due = changes.take();
        boolean isChoiceDue = false;
        for (String key : due) {
            isChoiceDue |= updateRank(key);
        }
        List<String> ended = List.of();
        if (isChoiceDue) {
            Set<String> before = metered;
            metered = choose(limit);
            metered.stream().filter(key -> !before.contains(key)).forEach(due::add);
            ended = before.stream().filter(key -> !metered.contains(key)).toList();
        }
        due.addAll(ageing);
        List<Figures> figures = due.stream()
                .filter(metered::contains)
                .map(key -> census.withoutCopies(groups.get(key)).build())
                .toList();
        ageing.clear();
        figures.stream().filter(MeteredGroups::ages).map(Figures::getGroup).forEach(ageing::add);
        return new Update(figures, ended);
    }

    /** Returns whether a group has begun, has ended or has another rank. */
    private boolean updateRank(String key) {
        Group group = groups.get(key);
        boolean isChanged = false;
        for (Rank rank : Rank.values()) {
            Set<String> keys = byRank.get(rank);
            isChanged |= (group != null && rankOf(group) == rank) ? keys.add(key) : keys.remove(key);
        }
        return isChanged;
    }

    private Rank rankOf(Group group) {
        return group.isWanted() ? Rank.IN_USE : store.has(group.key) ? Rank.WITH_JOBS : Rank.OTHER;
    }

    private Set<String> choose(int limit) {
        Set<String> chosen = new LinkedHashSet<>();
        byRank.forEach((rank, keys) -> keys.stream()
                .limit(Math.min(limit - chosen.size(), rank == Rank.OTHER ? limit / OTHERS_DIVISOR : limit))
                .forEach(chosen::add));
        return chosen;
    }

    private static boolean ages(Figures group) {
        return GroupFigures.waiting(group) + group.getRunning() + group.getOldestAgeMs() + group.getPausedMs() > 0;
    }

    public long bytes() {
        return (long) ENTRY_BYTES * (metered.size() + groups.all().size());
    }
}
