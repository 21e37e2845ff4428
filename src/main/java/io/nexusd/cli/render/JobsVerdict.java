package io.nexusd.cli.render;

import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.admin.JobGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Says whether the jobs of the mesh need attention, by the rules and in the words of the console. */
public record JobsVerdict(GetGroupsResponse mesh) {
    /** The most serious problem first; empty if there is none. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (mesh.getSilentNodesCount() > 0) {
            problems.add("no answer from " + Text.names(mesh.getSilentNodesList())
                    + ": the jobs and workers there are not counted");
        }
        add(problems, "jobs are missing in ", group -> group.getMissing() > 0);
        add(problems, "jobs have failed in ", group -> group.getFailed() > 0);
        add(problems, "handlers ignore their time limit in ", group -> group.getOverdueHandlers() > 0);
        add(problems, "jobs are paused in ", group -> group.getPausedMs() > 0);
        add(
                problems,
                "jobs wait without a worker in ",
                group -> group.getBacklog() > group.getDelayed() && group.getWorkers() == 0);
        long single =
                mesh.getGroupsList().stream().mapToLong(JobGroup::getSingleCopy).sum();
        if (single > 0) {
            problems.add(Text.count(single, "job") + " without a second copy");
        }
        return problems;
    }

    /** One line about all groups. */
    public String summary() {
        long waiting = mesh.getGroupsList().stream()
                .mapToLong(group -> group.getBacklog() - group.getDelayed())
                .sum();
        long failed =
                mesh.getGroupsList().stream().mapToLong(JobGroup::getFailed).sum();
        return waiting + " waiting, " + failed + " failed" + (problems().isEmpty() ? "" : "; see GROUPS");
    }

    private void add(List<String> problems, String text, Predicate<JobGroup> isAffected) {
        List<String> names = mesh.getGroupsList().stream()
                .filter(isAffected)
                .map(JobGroup::getName)
                .distinct()
                .toList();
        if (!names.isEmpty()) {
            problems.add(text + Text.names(names));
        }
    }
}
