package io.nexusd.core.jobs.operations;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.OwnedSegments;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.JobLookup;
import io.nexusd.proto.jobs.JobsFound;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The part of this node in finding the messages that the target of a move has already. The jobs may be in memory or on the disk. A retried or
 * moved job has a new number, so the search is by message id: it reads each segment once to learn the range of its ids, and later only the
 * segments whose range has a wanted id. Does no I/O. Not thread-safe.
 */
final class TargetSearch {
    private static final int VISITS_PER_TURN = 8;

    /** The jobs of one segment that have yet to be read. */
    private record Step(Segment segment, BitSet slots) {}

    private final JobParts parts;
    private final Predicate<String> isUnsettled;
    private final Predicate<String> isSourceOfMove;
    private final IdRanges ranges = new IdRanges();

    /** The groups whose segments were listed. Later lookups of the move visit only the segments that have grown. */
    private final Set<String> listed = new HashSet<>();

    /** The segments that may have jobs which no lookup has read. */
    private final Set<Segment> grown = new LinkedHashSet<>();

    private final Deque<Step> steps = new ArrayDeque<>();
    private final NavigableSet<String> wanted = new TreeSet<>();

    private final Set<String> found = new TreeSet<>();
    private final Set<String> tracked = new TreeSet<>();

    private JobLookup lookup = JobLookup.getDefaultInstance();
    private long begunNs;
    private boolean hasSelected;
    private boolean isReading;
    private boolean hasFailed;
    private boolean isTargetMoving;

    TargetSearch(JobParts parts, Predicate<String> isUnsettled, Predicate<String> isSourceOfMove) {
        this.parts = parts;
        this.isUnsettled = isUnsettled;
        this.isSourceOfMove = isSourceOfMove;
    }

    /** Begins a lookup, and returns false if it is known. */
    boolean begin(JobLookup next) {
        if (next.getSerial() <= lookup.getSerial()) {
            return false;
        }
        lookup = next;
        begunNs = parts.peers().clock().nowNs();
        hasSelected = false;
        hasFailed = false;
        isTargetMoving = false;
        steps.clear();
        found.clear();
        tracked.clear();
        wanted.clear();
        wanted.addAll(next.getMessageIdsList());
        return true;
    }

    /** Whether this node cannot tell which jobs it has. */
    boolean hasFailed() {
        return hasFailed;
    }

    boolean isEnded() {
        return hasSelected && !hasFailed && steps.isEmpty();
    }

    /**
     * The answer so far. The asker ends its own jobs of these messages. So the answer names none if this node has been moving jobs out of the
     * target meanwhile: two moves in opposite directions would each rely on the job that the other one ends.
     */
    JobsFound answer() {
        noteMoves();
        boolean namesJobs = isEnded() && !isTargetMoving;
        return JobsFound.newBuilder()
                .setOperation(lookup.getOperation())
                .setSerial(lookup.getSerial())
                .setEnded(isEnded())
                .addAllMessageIds(namesJobs ? found : Set.of())
                .addAllTrackedIds(namesJobs ? tracked : Set.of())
                .build();
    }

    private void noteMoves() {
        isTargetMoving |= lookup.getGroupsList().stream().anyMatch(isSourceOfMove);
    }

    void advance() {
        noteMoves();
        if (!hasSelected && !hasFailed) {
            select();
        }
        for (int visits = 0; !isReading && !steps.isEmpty() && visits < VISITS_PER_TURN; visits++) {
            Step step = steps.element();
            isReading = true;
            parts.replication().reader().read(step.segment(), step.slots(), items -> onRead(step, items));
        }
    }

    private void select() {
        if (lookup.getGroupsList().stream().anyMatch(isUnsettled)) {
            hasFailed = parts.peers().clock().nowNs() - begunNs >= NotePeers.PATIENCE_NS;
            return;
        }
        hasSelected = true;
        OwnedSegments segments = parts.store().segments();
        for (String group : lookup.getGroupsList()) {
            if (listed.add(group)) {
                grown.addAll(segments.ofGroup(group));
            }
        }
        grown.removeIf(
                segment -> !segments.owns(segment) || ranges.unread(segment).isEmpty());
        Set<Segment> matching = ranges.withAny(wanted);
        matching.stream()
                .filter(segment -> segments.owns(segment) && segment.hasJobs())
                .forEach(segment -> steps.add(new Step(segment, segment.bodies())));
        grown.stream()
                .filter(segment -> !matching.contains(segment))
                .forEach(segment -> steps.add(new Step(segment, ranges.unread(segment))));
    }

    /** An owned segment may have got jobs. */
    void onGrown(Segment segment) {
        if (listed.contains(segment.group())) {
            grown.add(segment);
        }
    }

    long bytes() {
        return ranges.bytes();
    }

    private void onRead(Step step, Optional<List<Item>> items) {
        isReading = false;
        Segment segment = step.segment();
        if (!step.equals(steps.peek())) {
            return;
        }
        if (segment.hasJobs() && (items.isEmpty() || !parts.store().segments().owns(segment))) {
            hasFailed = true;
            steps.clear();
            return;
        }
        ranges.add(segment, items.orElse(List.of()));
        for (Item item : items.orElse(List.of())) {
            step.slots().set(item.slot(), !visit(segment, item));
        }
        // A job that has changed during the read is read again.
        step.slots().and(segment.bodies());
        if (step.slots().isEmpty()) {
            steps.remove();
        }
    }

    /** Returns false for a wanted job that has yet to be confirmed, since it may still be withdrawn. */
    private boolean visit(Segment segment, Item item) {
        Packed message = item.job().message();
        if (!wanted.contains(message.messageId())
                || !parts.store().segments().isOpen(segment, item.slot())
                || JobChanges.targetOf(message).isPresent()) {
            return true;
        }
        Job loaded = parts.store().segments().jobAt(segment, item.slot());
        if (loaded != null && loaded.state() == Job.State.UNCONFIRMED) {
            return false;
        }
        found.add(message.messageId());
        if (segment.isTracked(item.slot())) {
            tracked.add(message.messageId());
        }
        return true;
    }
}
