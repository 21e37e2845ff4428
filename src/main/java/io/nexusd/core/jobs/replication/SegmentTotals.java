package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Sorts the segments of each group into a few buckets of segments in the same state, and sums their jobs. A question about a group then costs
 * the same however many segments the node has. Only the segments that have changed are counted again. Does no I/O. Not thread-safe.
 */
final class SegmentTotals {
    private static final int BUCKET_BYTES = 700;

    /**
     * What the segments of a bucket have in common. It does not depend on the members, so that no change of those needs a new count.
     *
     * @param hasPart whether this node has bodies, may have some, or is named by the assignment
     * @param lacksJobs whether the heads show open jobs that this node lacks
     * @param target the replica of an owned segment
     */
    record State(
            String group,
            NodeId owner,
            Optional<NodeId> target,
            boolean isOwner,
            boolean isNamed,
            boolean hasPart,
            boolean isOrdered,
            boolean hasIds,
            boolean isRead,
            boolean hasOpenJobs,
            boolean lacksJobs,
            boolean isCleared,
            boolean isInTransit,
            boolean isRestored) {
        boolean isOpen() {
            return hasOpenJobs || !isRead;
        }
    }

    /**
     * The jobs of some segments.
     *
     * @param unsentJobs the jobs that the target lacks
     * @param stayingBytes the size of the owned jobs that are not being handed over
     * @param missingJobs the open jobs that this node lacks
     */
    record Sum(long jobs, long bytes, long unsentJobs, long unsentBytes, long stayingBytes, long missingJobs) {
        static final Sum ZERO = new Sum(0, 0, 0, 0, 0, 0);

        Sum plus(Sum other, int sign) {
            return new Sum(
                    jobs + sign * other.jobs,
                    bytes + sign * other.bytes,
                    unsentJobs + sign * other.unsentJobs,
                    unsentBytes + sign * other.unsentBytes,
                    stayingBytes + sign * other.stayingBytes,
                    missingJobs + sign * other.missingJobs);
        }
    }

    /** The segments in one state. */
    static final class Bucket {
        final State state;
        final Set<SegmentSync> segments = new LinkedHashSet<>(2);
        Sum sum = Sum.ZERO;

        /** The highest order number that any of its segments has had. */
        long lastOrder;

        private Bucket(State state) {
            this.state = state;
        }
    }

    private final NodeId self;
    private final Map<String, Map<State, Bucket>> byName = new LinkedHashMap<>();
    private final Map<Optional<NodeId>, Sum> ownedByTarget = new HashMap<>();
    private final List<SegmentSync> stale = new ArrayList<>();

    /** The names that have gained or lost a bucket. */
    private final Set<String> changedNames = new LinkedHashSet<>();

    private int buckets;
    private long jobBytes;

    SegmentTotals(NodeId self) {
        this.self = self;
    }

    /** Has a segment counted again before the next question. */
    void onChanged(SegmentSync sync) {
        if (!sync.isStale) {
            sync.isStale = true;
            stale.add(sync);
        }
    }

    void update() {
        for (SegmentSync sync : stale) {
            sync.isStale = false;
            count(sync);
        }
        stale.clear();
    }

    private void count(SegmentSync sync) {
        State state = sync.isRemoved ? null : stateOf(sync);
        if (sync.bucket != null) {
            add(sync, -1);
            if (!sync.bucket.state.equals(state)) {
                leave(sync);
            }
        }
        if (state == null) {
            return;
        }
        if (sync.bucket == null) {
            sync.bucket = byName.computeIfAbsent(SharedFilter.nameOf(state.group()), name -> new LinkedHashMap<>(2))
                    .computeIfAbsent(state, Bucket::new);
            if (sync.bucket.segments.isEmpty()) {
                buckets++;
                changedNames.add(SharedFilter.nameOf(state.group()));
            }
            sync.bucket.segments.add(sync);
        }
        Segment segment = sync.segment;
        long unsent = sync.missing().cardinality();
        sync.counted = new Sum(
                segment.jobs(),
                sync.bytes(),
                unsent,
                unsent * segment.jobBytes(),
                state.isOwner() && sync.heir == null ? sync.bytes() : 0,
                segment.missingJobs());
        sync.bucket.lastOrder = Math.max(sync.bucket.lastOrder, segment.index().lastOrder());
        add(sync, 1);
    }

    private State stateOf(SegmentSync sync) {
        Segment segment = sync.segment;
        NodeId owner = segment.assignment().owner();
        boolean isNamed = segment.assignment().names(self);
        return new State(
                segment.group(),
                owner,
                Optional.ofNullable(owner.equals(self) && sync.target != null ? sync.target.node : null),
                owner.equals(self),
                isNamed,
                isNamed || segment.hasJobs() || !segment.isRead() || sync.mayHaveLostAll(),
                segment.isOrdered(),
                segment.mayHaveIds(),
                segment.isRead(),
                segment.hasOpenJobs(),
                segment.missingJobs() > 0,
                sync.isCleared,
                sync.isInTransit,
                sync.isRestored);
    }

    private void add(SegmentSync sync, int sign) {
        Bucket bucket = sync.bucket;
        bucket.sum = bucket.sum.plus(sync.counted, sign);
        jobBytes += sign * sync.counted.bytes();
        if (bucket.state.isOwner()) {
            ownedByTarget.compute(bucket.state.target(), (target, before) -> {
                Sum after = (before == null ? Sum.ZERO : before).plus(sync.counted, sign);
                return after.equals(Sum.ZERO) ? null : after;
            });
        }
    }

    private void leave(SegmentSync sync) {
        Bucket bucket = sync.bucket;
        sync.bucket = null;
        bucket.segments.remove(sync);
        if (bucket.segments.isEmpty()) {
            buckets--;
            changedNames.add(SharedFilter.nameOf(bucket.state.group()));
            byName.computeIfPresent(SharedFilter.nameOf(bucket.state.group()), (name, ofName) -> {
                ofName.remove(bucket.state);
                return ofName.isEmpty() ? null : ofName;
            });
        }
    }

    /** The buckets of the groups with a name. The next question may change them. */
    Collection<Bucket> named(String name) {
        update();
        return byName.getOrDefault(name, Map.of()).values();
    }

    Stream<Bucket> of(String group) {
        return named(SharedFilter.nameOf(group)).stream()
                .filter(bucket -> bucket.state.group().equals(group));
    }

    Stream<Bucket> all() {
        update();
        return byName.values().stream().flatMap(ofName -> ofName.values().stream());
    }

    List<String> takeChangedNames() {
        update();
        List<String> names = List.copyOf(changedNames);
        changedNames.clear();
        return names;
    }

    /** The jobs that this node owns, by their replica. */
    Map<Optional<NodeId>, Sum> ownedByTarget() {
        update();
        return ownedByTarget;
    }

    /** The size of all jobs of which this node has a copy. */
    long jobBytes() {
        update();
        return jobBytes;
    }

    long bytes() {
        return (long) BUCKET_BYTES * buckets;
    }
}
