package io.nexusd.core.jobs.operations;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.model.Packed;
import io.nexusd.proto.jobs.JobLookup;
import io.nexusd.proto.jobs.JobsFound;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    /** The lowest and the highest message id among the jobs of a segment that were read. */
    private static final class IdRange {
        private final BitSet read = new BitSet(0);
        private String first;
        private String last;

        void add(int slot, String id) {
            read.set(slot);
            first = first == null || id.compareTo(first) < 0 ? id : first;
            last = last == null || id.compareTo(last) > 0 ? id : last;
        }

        boolean mayHaveAny(NavigableSet<String> ids) {
            return first != null && !ids.subSet(first, true, last, true).isEmpty();
        }
    }

    /** The jobs of one segment that have yet to be read. */
    private record Step(Segment segment, BitSet slots) {}

    private final JobParts parts;
    private final Predicate<String> isUnsettled;
    private final Predicate<String> isSourceOfMove;
    private final Map<SegmentId, IdRange> ranges = new HashMap<>();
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
        for (String group : lookup.getGroupsList()) {
            for (Segment segment : parts.store().segments().ofGroup(group)) {
                BitSet slots = segment.bodies();
                IdRange range = ranges.get(segment.id);
                if (range != null && !range.mayHaveAny(wanted)) {
                    slots.andNot(range.read);
                }
                if (!slots.isEmpty()) {
                    steps.add(new Step(segment, slots));
                }
            }
        }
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
        IdRange range = ranges.computeIfAbsent(segment.id, first -> new IdRange());
        for (Item item : items.orElse(List.of())) {
            range.add(item.slot(), item.job().message().messageId());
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
