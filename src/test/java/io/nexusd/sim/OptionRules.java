package io.nexusd.sim;

import io.nexusd.sim.ModelJobs.Options;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The promises of docs/concepts/safety.md and docs/reference/cli.md, applied to the runs of {@link ModelJobs}. */
final class OptionRules {
    /** Just within the default of {@code jobs.dedup-window-ms}. */
    private static final long WINDOW_NS = 295 * Reach.SECOND;

    private final Simulation sim;
    private final Reach servers;
    private final Excuses excuses;
    private final ModelJobs model;
    private final Ledger.Group group;
    private final Map<Publication, Options> jobs;

    OptionRules(Simulation sim, ModelJobs model, Excuses excuses) {
        this.sim = sim;
        this.model = model;
        this.excuses = excuses;
        servers = new Reach(sim).ofServers();
        group = model.group;
        jobs = model.jobs;
    }

    void check(ReferenceModel.Findings findings) {
        findings.report(
                "jobs that started early",
                jobs.keySet().stream().filter(job -> starts(job).anyMatch(ns -> ns < earliestNs(job))));
        findings.report(
                "duplicates that ran",
                jobs.keySet().stream()
                        .filter(job -> job.isDuplicate() && group.runs.containsKey(job) && !hasHadTwoHolders(job)));
        findings.report("ids that were forgotten", pairs(Options::id, (first, later) -> isForgotten(first, later)));
        findings.report("overlapping runs of a key", overlaps());
        findings.report("jobs out of order", pairs(Options::key, (first, later) -> isOvertaken(first, later)));
        findings.report(
                "deleted jobs that ran",
                model.deletedNs.keySet().stream()
                        .filter(job -> starts(job)
                                .anyMatch(ns ->
                                        ns > effectiveNs(model.deletedNs.get(job)) && isPromised(job.sentNs, ns))));
        findings.report(
                "pauses in which jobs ran",
                model.pauses.stream()
                        .filter(pause -> jobs.keySet().stream()
                                .flatMapToLong(this::starts)
                                .anyMatch(ns -> pause.contains(ns)
                                        && ns > effectiveNs(pause.fromNs())
                                        && isPromised(pause.fromNs(), ns)
                                        && !excuses.apply(Excuse.PAUSE_MISSED, !servers.isKnown(pause.fromNs(), ns)))));
    }

    /** A holder that is cut off before its answer keeps the job, and the other side may have got the id from another publish. */
    private boolean hasHadTwoHolders(Publication job) {
        return excuses.apply(
                Excuse.DUPLICATE_IN_PARTITION,
                sim.timeline.any(
                        span -> servers.isPartition(span)
                                && span.fromNs >= job.sentNs - (span.isOneWay ? Reach.REDIAL_NS : 0),
                        job.sentNs,
                        job.answeredNs));
    }

    private LongStream starts(Publication job) {
        return group.runs.getOrDefault(job, List.of()).stream().mapToLong(Worker.Run::startNs);
    }

    /** On a disk, a due time is one of the wall clock. */
    private long earliestNs(Publication job) {
        return job.sentNs + jobs.get(job).delay().toNanos() - (sim.hasDisks() ? sim.timeline.skewNs : 0);
    }

    /** The jobs with the same option that break a rule, of which the first was confirmed before the other, or sent earlier on its stream. */
    private Stream<String> pairs(Function<Options, String> option, BiPredicate<Publication, Publication> isBroken) {
        Map<String, List<Publication>> byOption = jobs.keySet().stream()
                .filter(job -> job.isConfirmed() && !job.isDuplicate())
                .collect(Collectors.groupingBy(job -> option.apply(jobs.get(job)), TreeMap::new, Collectors.toList()));
        byOption.remove("");
        return byOption.values().stream()
                .flatMap(same -> same.stream()
                        .flatMap(first -> same.stream()
                                .filter(later -> precedes(first, later) && isBroken.test(first, later))
                                .map(later -> first + " " + group.runs.get(first) + " and " + later + " "
                                        + group.runs.get(later))));
    }

    private static boolean precedes(Publication first, Publication later) {
        return first.answeredNs < later.sentNs
                || (first.publisher.equals(later.publisher)
                        && first.origin.equals(later.origin)
                        && first.number < later.number);
    }

    private boolean isForgotten(Publication first, Publication later) {
        // Deleting a job frees its id.
        return later.answeredNs - first.sentNs < WINDOW_NS - (sim.hasDisks() ? sim.timeline.skewNs : 0)
                && !group.deleted.contains(first)
                && isPromised(first.sentNs, later.answeredNs);
    }

    /** A job that has failed, was deleted or is lost releases its key. The {@link LossRule} judges the loss. */
    private boolean isOvertaken(Publication first, Publication later) {
        if (model.givenUp.contains(first)
                || group.deleted.contains(first)
                || !group.done.containsKey(first)
                || !group.runs.containsKey(later)) {
            return false;
        }
        long startNs = group.runs.get(later).get(0).startNs();
        long lastNs = starts(first).max().orElse(0);
        boolean wasDone = group.done.getOrDefault(first, List.of()).stream().anyMatch(run -> run.endNs() <= startNs);
        return (!wasDone || lastNs > startNs) && isPromised(first.sentNs, Math.max(startNs, lastNs));
    }

    /** Unlike the order, this also holds for jobs that were deleted, or retried by the operator. */
    private Stream<String> overlaps() {
        List<Map.Entry<Publication, Worker.Run>> runs = jobs.keySet().stream()
                .filter(job -> !jobs.get(job).key().isEmpty())
                .flatMap(job -> group.runs.getOrDefault(job, List.of()).stream().map(run -> Map.entry(job, run)))
                .sorted(Comparator.comparingLong(run -> run.getValue().startNs()))
                .toList();
        Map<String, Map.Entry<Publication, Worker.Run>> latest = new HashMap<>();
        List<String> found = new ArrayList<>();
        for (Map.Entry<Publication, Worker.Run> run : runs) {
            Map.Entry<Publication, Worker.Run> last =
                    latest.put(jobs.get(run.getKey()).key(), run);
            long startNs = run.getValue().startNs();
            if (last != null
                    && startNs < last.getValue().endNs()
                    && isPromised(Math.min(last.getKey().sentNs, run.getKey().sentNs), startNs)) {
                found.add(last + " and " + run);
            }
        }
        return found.stream();
    }

    /** When the workers have started the jobs that were granted before a command. */
    private long effectiveNs(long answeredNs) {
        return servers.arrivalNs(answeredNs) + Reach.SECOND;
    }

    /** The options hold without a partition, through the end of any sidecars, and of one server at a time or with disks of all. */
    private boolean isPromised(long fromNs, long toNs) {
        return !excuses.apply(Excuse.OPTIONS_IN_PARTITION, !servers.isUndivided(fromNs, toNs))
                && !excuses.apply(
                        Excuse.OPTIONS_WITHOUT_SUCCESSOR,
                        servers.ended(fromNs, toNs).stream()
                                .anyMatch(ended -> !servers.hasSaved(ended) && !servers.hasSuccessor(ended)))
                && !excuses.apply(
                        Excuse.OPTIONS_ON_EMPTY_DISK,
                        servers.daemons().stream()
                                .anyMatch(one -> one.startNs >= fromNs
                                        && one.startNs <= toNs
                                        && servers.hasStartedFromNothing(one)))
                && !excuses.apply(Excuse.OPTIONS_ON_OUTDATED_DISK, servers.hasReturnedStale(fromNs, toNs))
                && !excuses.apply(Excuse.MOVE_INCOMPLETE, model.openMovesNs.floor(toNs) != null);
    }
}
