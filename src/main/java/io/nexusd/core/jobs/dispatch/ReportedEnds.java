package io.nexusd.core.jobs.dispatch;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.model.JobId;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.SubmittedJobs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The jobs that workers of this node have finished, until their owner has stored and replicated those ends. Only this node can tell the next
 * owner of them, so no limit applies to their number. Does no I/O. Not thread-safe.
 */
final class ReportedEnds {
    /** An owner is asked to confirm this many ends at once, since each request makes it wait for its disk and its replica. */
    private static final int BATCH = 2048;

    /** How long an end whose owner is gone waits for the inquiry of the next one, which may be behind a partition. */
    private static final long ORPHAN_NS = TimeUnit.HOURS.toNanos(2);

    private static final int END_BYTES = 112;

    /** The part of that for the id of the job. */
    private static final int ID_BYTES = 80;

    /** It is also asked when results of this size wait. */
    private static final int BATCH_BYTES = 512 * 1024;

    /** The objects around a result. */
    private static final int RESULT_BYTES = 200;

    /** The memory for the last results, confirmed or not, which a grant to this node may cross. */
    private static final int RECENT_BYTES = 1024 * 1024;

    /** An end, with the whole report if the job is tracked, and otherwise with null. */
    private record End(JobId job, JobOutcome tracked) {
        int resultBytes() {
            return tracked == null
                    ? 0
                    : RESULT_BYTES
                            + tracked.data().orElseThrow().getSerializedSize()
                            + tracked.status().error().length();
        }
    }

    private record Orphan(End end, long sinceNs) {}

    private static final class Unconfirmed {
        private final List<End> jobs = new ArrayList<>();
        private long resultBytes;

        /** The stored ends of jobs that another server may admit again. They have no results, since the first admission has the outcome. */
        private final List<End> repeatable = new ArrayList<>(0);

        /** The number of the first jobs that the open request covers; 0 for no request. */
        private int asked;

        private long serial;
    }

    private final NotePeers peers;
    private final JobPost post;
    private final Map<NodeId, Unconfirmed> byOwner = new HashMap<>();

    /** The ends that no owner will confirm, with the time when that became known. */
    private final Map<JobId, Orphan> orphans = new LinkedHashMap<>();

    private final Map<JobId, End> recent = new LinkedHashMap<>();
    private long recentBytes;

    /** The size of the results among the unconfirmed ends and the orphans. */
    private long resultBytes;

    private long lastSerial;
    private int unconfirmed;

    ReportedEnds(NotePeers peers, JobPost post) {
        this.peers = peers;
        this.post = post;
    }

    /** Adds an end that is being reported to another node. */
    void add(NodeId owner, JobOutcome outcome) {
        End end = new End(outcome.job(), outcome.data().isPresent() ? outcome : null);
        if (!peers.isMember(owner)) {
            orphan(end);
        } else {
            Unconfirmed ends = byOwner.computeIfAbsent(owner, first -> new Unconfirmed());
            ends.jobs.add(end);
            ends.resultBytes += end.resultBytes();
            resultBytes += end.resultBytes();
            unconfirmed++;
        }
    }

    /** Remembers the end of a tracked job for a while, whichever node owns the job. */
    void addRecent(JobOutcome tracked) {
        End end = new End(tracked.job(), tracked);
        recentBytes += recent.putIfAbsent(end.job(), end) == null ? end.resultBytes() : 0;
        Iterator<End> oldest = recent.values().iterator();
        while (recentBytes > RECENT_BYTES) {
            recentBytes -= oldest.next().resultBytes();
            oldest.remove();
        }
    }

    /** To be called after the reports to an owner have been sent. */
    void onSent(NodeId owner) {
        Unconfirmed ends = byOwner.get(owner);
        if (ends != null && ends.asked == 0 && (ends.jobs.size() >= BATCH || ends.resultBytes >= BATCH_BYTES)) {
            ends.asked = ends.jobs.size();
            ends.serial = ++lastSerial;
            post.send(owner, LeaseNote.newBuilder().setSerial(ends.serial).setFlush(true), List.of());
        }
    }

    void onFlushed(NodeId owner, long serial, List<SubmittedJobs> repeatable) {
        Unconfirmed ends = byOwner.get(owner);
        if (ends != null && ends.serial == serial) {
            List<End> confirmed = ends.jobs.subList(0, ends.asked);
            long bytes = confirmed.stream().mapToLong(End::resultBytes).sum();
            ends.resultBytes -= bytes;
            resultBytes -= bytes;
            unconfirmed -= ends.asked + ends.repeatable.size();
            Predicate<End> isRepeatable = isAmong(repeatable);
            ends.repeatable.removeIf(isRepeatable.negate());
            confirmed.stream().filter(isRepeatable).forEach(end -> ends.repeatable.add(new End(end.job(), null)));
            unconfirmed += ends.repeatable.size();
            confirmed.clear();
            ends.asked = 0;
            expire();
            if (ends.resultBytes >= BATCH_BYTES) {
                onSent(owner);
            }
        }
    }

    private static Predicate<End> isAmong(List<SubmittedJobs> ranges) {
        Map<Integer, List<SubmittedJobs>> bySource =
                ranges.stream().collect(Collectors.groupingBy(SubmittedJobs::getSourceHash));
        return end -> {
            for (SubmittedJobs range : bySource.getOrDefault(end.job().source().hashCode(), List.of())) {
                if (range.getFirstNumber() <= end.job().number() && end.job().number() <= range.getLastNumber()) {
                    return true;
                }
            }
            return false;
        };
    }

    /** An owner is gone, or reports to it may have been lost. */
    void onReset(NodeId owner) {
        Unconfirmed ends = byOwner.remove(owner);
        if (ends != null) {
            unconfirmed -= ends.jobs.size() + ends.repeatable.size();
            resultBytes -= ends.resultBytes;
            ends.jobs.forEach(this::orphan);
            ends.repeatable.forEach(this::orphan);
        }
    }

    private void orphan(End end) {
        expire();
        if (orphans.putIfAbsent(end.job(), new Orphan(end, peers.clock().nowNs())) == null) {
            resultBytes += end.resultBytes();
        }
    }

    private void expire() {
        Iterator<Orphan> oldest = orphans.values().iterator();
        while (oldest.hasNext()) {
            Orphan orphan = oldest.next();
            if (peers.clock().nowNs() - orphan.sinceNs() <= ORPHAN_NS) {
                return;
            }
            resultBytes -= orphan.end().resultBytes();
            oldest.remove();
        }
    }

    boolean isOrphan(JobId job) {
        return !orphans.isEmpty() && orphans.containsKey(job);
    }

    /** The report of a tracked job that has ended lately, or whose owner is gone. */
    Optional<JobOutcome> tracked(JobId job) {
        return Optional.ofNullable(orphans.get(job))
                .map(orphan -> orphan.end().tracked())
                .or(() -> Optional.ofNullable(recent.get(job)).map(End::tracked));
    }

    private Stream<End> ends() {
        expire();
        return Stream.concat(
                orphans.values().stream().map(Orphan::end),
                byOwner.values().stream().flatMap(ends -> Stream.concat(ends.repeatable.stream(), ends.jobs.stream())));
    }

    /** The ends of untracked jobs, some more than once. */
    Stream<JobId> untracked() {
        return ends().filter(end -> end.tracked() == null).map(End::job);
    }

    /** The reports of tracked jobs, each once. */
    Stream<JobOutcome> tracked() {
        Set<JobId> seen = new HashSet<>();
        return Stream.concat(ends(), recent.values().stream())
                .filter(end -> end.tracked() != null && seen.add(end.job()))
                .map(End::tracked);
    }

    /** The memory, without the ids of the last ends, of which the caller keeps a number in any case. */
    long bytes(int sharedIds) {
        return (long) END_BYTES * (unconfirmed + orphans.size() + recent.size())
                - (long) ID_BYTES * Math.min(unconfirmed, sharedIds)
                + resultBytes
                + recentBytes;
    }
}
