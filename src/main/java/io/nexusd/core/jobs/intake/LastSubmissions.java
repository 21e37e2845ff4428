package io.nexusd.core.jobs.intake;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.replication.Twins;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.SubmittedJobs;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The jobs that each node has submitted last. Only its next note shows that the node has got the answer, so it may submit these jobs to another
 * server too. The same holds for the last jobs that an earlier owner has taken. Does no I/O. Not thread-safe.
 */
final class LastSubmissions {
    /** A job that has ended, without its message. */
    private static final int JOB_BYTES = 160;

    /** More than one note has. */
    private static final int MAX_INHERITED = 2048;

    /** Beyond this number of lanes, those of a node share one range of numbers, so that the ranges fit into a note. */
    private static final int MAX_RANGES = 4096;

    /** A node has one open note for each group and kind of jobs. */
    record Lane(NodeId origin, String name, boolean isKeyed) {}

    private record Taken(Lane lane, SequencedCollection<Job> jobs, LongSummaryStatistics numbers, long untilNs) {}

    private final NotePeers peers;
    private final Twins twins;
    private final Map<Lane, Taken> byLane = new LinkedHashMap<>();
    private long jobs;

    LastSubmissions(NotePeers peers, Twins twins) {
        this.peers = peers;
        this.twins = twins;
    }

    void onTaken(Lane lane, List<Job> taken) {
        if (!lane.origin().equals(peers.self())) {
            LongSummaryStatistics numbers = new LongSummaryStatistics();
            taken.forEach(job -> numbers.accept(job.id.number()));
            Taken before = byLane.put(
                    lane, new Taken(lane, taken, numbers, peers.clock().nowNs() + Submitter.TIMEOUT_NS));
            jobs += taken.size() - (before == null ? 0 : before.jobs().size());
        }
    }

    /** This node has taken a job over. Nothing tells which jobs were in the last note to the earlier owner, so it keeps as many as a note can have. */
    void onInherited(Job job) {
        NodeId origin = new NodeId(job.id.source());
        if (peers.clock().sinceNs(job.id.number()) >= Submitter.TIMEOUT_NS || !peers.isMember(origin)) {
            return;
        }
        // The key of a group differs from every name, so a new note does not replace these jobs.
        Lane lane = new Lane(origin, job.id.group(), job.isKeyed());
        SequencedCollection<Job> last =
                byLane.containsKey(lane) ? byLane.get(lane).jobs() : new ArrayDeque<>();
        if (last.size() == MAX_INHERITED) {
            last.removeFirst();
            jobs--;
        }
        last.addLast(job);
        jobs++;
        LongSummaryStatistics numbers =
                byLane.containsKey(lane) ? byLane.get(lane).numbers() : new LongSummaryStatistics();
        numbers.accept(job.id.number());
        byLane.put(lane, new Taken(lane, last, numbers, peers.clock().nowNs() + Submitter.TIMEOUT_NS));
    }

    /** A member is gone, or notes to it may have been lost. A node that drains waits for its answers. */
    void onReset(NodeId member) {
        for (Taken last : remove(taken -> taken.lane().origin().equals(member))) {
            if (!peers.isDraining(member)) {
                add(Twins.Fact.DONE, last, Job::isDone);
                add(Twins.Fact.UNANSWERED, last, job -> !job.isDone());
            }
        }
    }

    private void add(Twins.Fact fact, Taken last, Predicate<Job> applies) {
        twins.add(fact, last.jobs().stream().filter(applies).map(job -> job.id).toList());
    }

    /** The jobs that workers have done, and that their nodes may yet submit elsewhere. */
    Stream<JobId> done() {
        return byLane.values().stream()
                .flatMap(taken -> taken.jobs().stream())
                .filter(Job::isDone)
                .map(job -> job.id);
    }

    /** Ranges that include all jobs which their nodes may yet submit elsewhere. */
    List<SubmittedJobs> ranges() {
        Map<Lane, LongSummaryStatistics> numbers = new LinkedHashMap<>();
        byLane.forEach((lane, taken) -> numbers.computeIfAbsent(
                        byLane.size() > MAX_RANGES ? new Lane(lane.origin(), "", false) : lane,
                        first -> new LongSummaryStatistics())
                .combine(taken.numbers()));
        return numbers.entrySet().stream()
                .map(lane -> SubmittedJobs.newBuilder()
                        .setSourceHash(lane.getKey().origin().value().hashCode())
                        .setFirstNumber(lane.getValue().getMin())
                        .setLastNumber(lane.getValue().getMax())
                        .build())
                .toList();
    }

    /** Forgets the jobs that their nodes would have given up by now. */
    void expire() {
        remove(taken -> taken.untilNs() - peers.clock().nowNs() <= 0);
    }

    private List<Taken> remove(Predicate<Taken> condition) {
        List<Taken> removed = byLane.values().stream().filter(condition).toList();
        for (Taken taken : removed) {
            byLane.remove(taken.lane());
            jobs -= taken.jobs().size();
        }
        return removed;
    }

    long bytes() {
        return JOB_BYTES * (jobs + byLane.size());
    }
}
