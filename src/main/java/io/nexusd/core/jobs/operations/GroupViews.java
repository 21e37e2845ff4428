package io.nexusd.core.jobs.operations;

import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.codec.GroupFigures;
import io.nexusd.model.SharedFilter;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.admin.JobGroup;
import io.nexusd.proto.jobs.GroupLoad;
import io.nexusd.proto.notes.Wire.Figures;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** What operators see of groups. */
public final class GroupViews {
    private GroupViews() {}

    /** A row for each group. Its warnings name no group besides these. */
    public static GetGroupsResponse rows(GroupTotals totals) {
        Set<String> shown = totals.groups().stream().map(Figures::getGroup).collect(Collectors.toSet());
        GetGroupsResponse.Builder rows = GetGroupsResponse.newBuilder().addAllSilentNodes(totals.silent());
        totals.groups().forEach(group -> rows.addGroups(row(group, GroupAdvice.of(group, shown::contains))));
        return rows.build();
    }

    private static JobGroup row(Figures figures, List<String> warnings) {
        SharedFilter shared = SharedFilter.of(figures.getGroup()).orElseThrow();
        return JobGroup.newBuilder()
                .setName(shared.group())
                .setFilter(shared.filter())
                .setBacklog(figures.getWaiting())
                .setWaiting(GroupFigures.waiting(figures))
                .setDelayed(figures.getDelayed())
                .setFailed(figures.getFailed())
                .setDone(figures.getDone())
                .addAllWarnings(warnings)
                .setPausedMs(figures.getPausedMs())
                .setOldestAgeMs(figures.getOldestAgeMs())
                .setRunning(figures.getRunning())
                .setRedelivered(figures.getRedelivered())
                .setDeadLetters(figures.getDeadLetters())
                .setWorkers(figures.getWorkers())
                .setOverdueHandlers(figures.getOverdueHandlers())
                .setBytes(figures.getBytes())
                .setSingleCopy(figures.getSingleCopy())
                .setMissing(figures.getMissing())
                .setOnNoDisk(figures.getOnNoDisk())
                .setDeclared(figures.getDeclared())
                .build();
    }

    /** The sum of one or more groups. */
    public static GroupLoad load(GroupTotals totals, boolean mayMissNodes) {
        Figures sum = totals.groups().stream().reduce(GroupFigures::sum).orElseThrow();
        long work = totals.groups().stream()
                .mapToLong(one ->
                        one.getRunning() + (one.getPausedMs() > 0 ? 0 : GroupFigures.waiting(one) - one.getBlocked()))
                .sum();
        return GroupLoad.newBuilder()
                .setWork(work)
                .setBlocked(sum.getBlocked())
                .setWaiting(GroupFigures.waiting(sum))
                .setDelayed(sum.getDelayed())
                .setRunning(sum.getRunning())
                .setFailed(sum.getFailed())
                .setWorkers(sum.getWorkers())
                .setPaused(sum.getPausedMs() > 0)
                .setPartial(mayMissNodes || !totals.silent().isEmpty())
                .build();
    }
}
