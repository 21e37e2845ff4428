package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.segment.SegmentIndex;
import io.nexusd.model.JobId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lets ordered jobs start after a failover without reading all that the last owner had in memory. The answers to an inquiry name each job that a
 * worker has or has had. If none of these can be in a segment, the jobs of that segment count as not started, and stay on the disk. They are in
 * doubt again as soon as a node names a job that may be among them. Does no I/O. Not thread-safe.
 */
public final class Screening {
    private static final int SEGMENT_BYTES = 304;
    private static final int GROUP_BYTES = 200;

    private final JobStore store;

    /** The segments that the open inquiry covers, as far as no answer has named a job that may be in them. */
    private final Set<OwnedSegment> unnamed = new LinkedHashSet<>();

    /** The jobs on the disk that count as not started. */
    private final Map<OwnedSegment, BitSet> screened = new LinkedHashMap<>();

    /** The segments of both kinds, by their group. */
    private final Map<String, Set<OwnedSegment>> byGroup = new HashMap<>();

    /** No job in these segments has a lower message number. */
    private long firstNumber;

    Screening(JobStore store) {
        this.store = store;
    }

    /** The nodes with workers of the groups in memory are being asked. The inquiry also covers the segments of one that has not ended. */
    public void onAsked() {
        for (DiskBacklog.OfGroup group : store.backlog().takeUnasked()) {
            if (store.queue(group.group) != null) {
                group.withDoubtful.stream()
                        .filter(owned -> owned.segment.isOrdered())
                        .forEach(this::cover);
            }
        }
    }

    private void cover(OwnedSegment owned) {
        firstNumber = Math.min(firstNumber(), owned.segment.index().firstNumber());
        unnamed.add(owned);
        byGroup.computeIfAbsent(owned.segment.group(), first -> new LinkedHashSet<>())
                .add(owned);
    }

    private void forgetIfUnused(OwnedSegment owned) {
        if (!unnamed.contains(owned) && !screened.containsKey(owned)) {
            byGroup.computeIfPresent(
                    owned.segment.group(), (group, all) -> all.remove(owned) && all.isEmpty() ? null : all);
        }
    }

    /** Whether an inquiry has to cover no segment. Otherwise it asks about jobs of all sources. */
    public boolean isEmpty() {
        return byGroup.isEmpty();
    }

    /** The message number from which an inquiry has to cover jobs; {@link Long#MAX_VALUE} for none. */
    public long firstNumber() {
        return isEmpty() ? Long.MAX_VALUE : firstNumber;
    }

    /** A node says that its workers have these jobs, or have had them. */
    public void onNamed(Stream<JobId> jobs) {
        if (isEmpty()) {
            return;
        }
        Map<String, NavigableSet<Long>> numbers = new LinkedHashMap<>();
        jobs.filter(job -> store.get(job) == null)
                .forEach(job -> numbers.computeIfAbsent(job.group(), first -> new TreeSet<>())
                        .add(job.number()));
        numbers.forEach((group, ofGroup) -> {
            for (OwnedSegment owned : List.copyOf(byGroup.getOrDefault(group, Set.of()))) {
                SegmentIndex index = owned.segment.index();
                Long next = ofGroup.ceiling(index.firstNumber());
                if (next != null && next <= index.lastNumber()) {
                    doubt(owned);
                }
            }
        });
    }

    private void doubt(OwnedSegment owned) {
        unnamed.remove(owned);
        BitSet slots = screened.remove(owned);
        forgetIfUnused(owned);
        if (slots != null) {
            slots.and(owned.waiting);
            owned.known.andNot(slots);
            store.backlog().setDoubtful(owned, slots, true);
        }
    }

    /** All nodes have answered. A group is left out while workers without a node may yet claim its jobs. */
    public void onAnswered(Predicate<String> awaitsClaims) {
        for (OwnedSegment owned : List.copyOf(unnamed)) {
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
            unnamed.remove(owned);
            forgetIfUnused(owned);
        }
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
            forgetIfUnused(owned);
        }
        return true;
    }

    /** Another node has changed a segment, so that the open inquiry may have come too early for it. */
    void onMerged(OwnedSegment owned) {
        unnamed.remove(owned);
        forgetIfUnused(owned);
    }

    void onDisowned(OwnedSegment owned) {
        unnamed.remove(owned);
        screened.remove(owned);
        forgetIfUnused(owned);
    }

    long bytes() {
        return (long) SEGMENT_BYTES * (unnamed.size() + screened.size()) + (long) GROUP_BYTES * byGroup.size();
    }
}
