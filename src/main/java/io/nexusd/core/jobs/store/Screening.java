package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.segment.SegmentIndex;
import io.nexusd.model.JobId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Lets ordered jobs start after a failover without reading all that the last owner had in memory. The answers to an inquiry name each job that a
 * worker has or has had. If none of these can be in a segment, the jobs of that segment count as not started, and stay on the disk. They are in
 * doubt again as soon as a node names a job that may be among them. Does no I/O. Not thread-safe.
 */
public final class Screening {
    private static final int SEGMENT_BYTES = 256;

    private final JobStore store;

    /** The segments that the open inquiry covers, as far as no answer has named a job that may be in them. */
    private final Set<OwnedSegment> unnamed = new LinkedHashSet<>();

    /** The jobs on the disk that count as not started. */
    private final Map<OwnedSegment, BitSet> screened = new LinkedHashMap<>();

    Screening(JobStore store) {
        this.store = store;
    }

    /** The nodes with workers of the groups in memory are being asked. */
    public void onAsked() {
        unnamed.clear();
        for (DiskBacklog.OfGroup group : store.backlog().active()) {
            if (store.queue(group.group) != null) {
                group.withDoubtful.stream()
                        .filter(owned -> owned.segment.isOrdered())
                        .forEach(unnamed::add);
            }
        }
    }

    /** The lowest message number of each segment that an inquiry has to cover, whatever the sources of its jobs. */
    public LongStream firstNumbers() {
        return Stream.concat(unnamed.stream(), screened.keySet().stream())
                .mapToLong(owned -> owned.segment.index().firstNumber());
    }

    /** A node says that its workers have these jobs, or have had them. */
    public void onNamed(Stream<JobId> jobs) {
        if (unnamed.isEmpty() && screened.isEmpty()) {
            return;
        }
        Map<String, NavigableSet<Long>> numbers = new HashMap<>();
        jobs.filter(job -> store.get(job) == null)
                .forEach(job -> numbers.computeIfAbsent(job.group(), first -> new TreeSet<>())
                        .add(job.number()));
        Predicate<OwnedSegment> mayHaveAny = owned -> {
            SegmentIndex index = owned.segment.index();
            NavigableSet<Long> ofGroup = numbers.get(owned.segment.group());
            Long next = ofGroup == null ? null : ofGroup.ceiling(index.firstNumber());
            return next != null && next <= index.lastNumber();
        };
        unnamed.removeIf(mayHaveAny);
        for (OwnedSegment owned : screened.keySet().stream().filter(mayHaveAny).toList()) {
            BitSet slots = screened.remove(owned);
            slots.and(owned.waiting);
            owned.known.andNot(slots);
            store.backlog().setDoubtful(owned, slots, true);
        }
    }

    /** All nodes have answered. A group is left out while workers without a node may yet claim its jobs. */
    public void onAnswered(Predicate<String> awaitsClaims) {
        for (OwnedSegment owned : unnamed) {
            BitSet slots = (BitSet) owned.doubtful.clone();
            // No answer names a job that a poll has taken, or the result of a tracked job.
            owned.doubtful.stream()
                    .filter(slot -> owned.segment.revision(slot) != 0 || owned.segment.isTracked(slot))
                    .forEach(slots::clear);
            if (!slots.isEmpty() && !awaitsClaims.test(owned.segment.group())) {
                owned.known.or(slots);
                store.backlog().setDoubtful(owned, slots, false);
                screened.computeIfAbsent(owned, first -> new BitSet()).or(slots);
            }
        }
        unnamed.clear();
    }

    /** A job enters the memory. Returns whether it has counted as not started. */
    boolean take(OwnedSegment owned, int slot) {
        BitSet slots = screened.get(owned);
        if (slots == null || !slots.get(slot)) {
            return false;
        }
        slots.clear(slot);
        if (slots.isEmpty()) {
            screened.remove(owned);
        }
        return true;
    }

    /** Another node has changed a segment, so that the open inquiry may have come too early for it. */
    void onMerged(OwnedSegment owned) {
        unnamed.remove(owned);
    }

    void onDisowned(OwnedSegment owned) {
        unnamed.remove(owned);
        screened.remove(owned);
    }

    long bytes() {
        return (long) SEGMENT_BYTES * (unnamed.size() + screened.size());
    }
}
