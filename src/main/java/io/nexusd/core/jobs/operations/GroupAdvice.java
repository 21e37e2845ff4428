package io.nexusd.core.jobs.operations;

import io.nexusd.model.SharedFilter;
import io.nexusd.model.ShellWord;
import io.nexusd.proto.notes.Wire.Figures;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The warnings about groups, which the log and the views of operators share. */
final class GroupAdvice {
    private GroupAdvice() {}

    /** The warnings about a group. They name only the other groups that are visible. */
    static List<String> of(Figures figures, Predicate<String> isVisible) {
        SharedFilter group = SharedFilter.of(figures.getGroup()).orElseThrow();
        List<String> warnings = new ArrayList<>();
        List<String> overlaps = figures.getOverlapsList();
        overlaps.stream()
                .filter(filter -> isVisible.test(new SharedFilter(group.group(), filter).interest()))
                .forEach(filter -> warnings.add(overlap(group, filter)));
        if (figures.getPlainMembers() > 0
                && (figures.getWorkers() > 0 || figures.getDeclared() || figures.getWaiting() > 0)) {
            warnings.add(plainMember(group, "a subscription, which the log of its node names,"));
        }
        if (figures.getMissing() > 0) {
            warnings.add(figures.getMissing() + " jobs of the group '" + group.group() + "' on '" + group.filter()
                    + "' are missing on their owner, and run only when another server or a backup supplies them;"
                    + " start all servers, check their logs for a damaged disk, or restore a backup");
        }
        if (figures.getOverdueHandlers() > 0) {
            warnings.add(
                    "handlers of the group '" + group.group() + "' on '" + group.filter()
                            + "' still run after their time limit (" + figures.getOverdueHandlers()
                            + "), and take no further job; the logs of their workers name the jobs; restart these workers, and let the handler react to its cancellation");
        }
        return warnings;
    }

    static String overlap(SharedFilter group, String otherFilter) {
        List<String> filters = Stream.of(group.filter(), otherFilter).sorted().toList();
        return "the filters '" + filters.get(0) + "' and '" + filters.get(1) + "' of the group '" + group.group()
                + "' overlap, so a job that matches both runs twice; give all workers the same filters, then end the unused one with GROUPS DELETE "
                + ShellWord.first(group.group()) + " FILTER";
    }

    static String plainMember(SharedFilter group, String member) {
        return member + " is in the group '" + group.group() + "' on '" + group.filter()
                + "' without acknowledgements: it gets no job; let it acknowledge, or take it out of the group";
    }
}
