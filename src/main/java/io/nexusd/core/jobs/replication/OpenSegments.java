package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.JobStatus;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/** The segments into which this process admits jobs, one for each series. Does no I/O. Not thread-safe. */
final class OpenSegments {
    /** A segment is the unit of a repair and of a handover, so its size is limited too. */
    static final long SEGMENT_BYTES = 1024 * 1024;

    /** A segment can finish only once it is closed. It stays open while it has open jobs, or rare jobs would get a segment each. */
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    /** The segments that are numbered together. The record of those that have finished takes at most a bit for each. */
    private static final int BLOCK = 1 << 16;

    private static final int OPEN_BYTES = 200;

    /** Jobs whose delays lie on different sides of one of these times are in different series, so that a job that stays keeps no segment to itself. */
    private static final List<Duration> DELAYS =
            List.of(Duration.ofSeconds(30), Duration.ofHours(1), Duration.ofDays(1));

    /** Failed jobs stay longest. */
    private static final int FAILED = DELAYS.size() + 1;

    /** A group, a kind of jobs, and the number of the {@link #DELAYS} that their delay reaches, or {@link #FAILED}. */
    private record Lane(String group, Series.Kind kind, int delays) {}

    private static final class Open {
        private final Lane lane;
        private final SegmentSync sync;

        /** When it has last got a job. */
        private long usedNs;

        Open(Lane lane, SegmentSync sync) {
            this.lane = lane;
            this.sync = sync;
        }
    }

    private final ReplicationParts parts;

    private final Map<Lane, Open> byLane = new HashMap<>();

    /** Those that are not idle yet, in the order of their {@link Open#usedNs}. */
    private final SequencedSet<Open> inUse = new LinkedHashSet<>();

    private final Digests digests = new Digests();
    private long begun;
    private long block;

    OpenSegments(ReplicationParts parts) {
        this.parts = parts;
    }

    /** The segment for the next job of a group, with the given replica unless that is null. */
    SegmentSync next(String group, Series.Kind kind, JobStatus status, PeerLink partner) {
        Lane lane = new Lane(group, kind, status.isFailed() ? FAILED : delays(kind, status));
        Open open = byLane.get(lane);
        if (open != null && !takesJob(open.sync, partner)) {
            close(open);
            open = null;
        }
        open = open == null ? begin(lane, partner) : open;
        open.usedNs = parts.peers().clock().nowNs();
        inUse.addLast(open);
        return open.sync;
    }

    private int delays(Series.Kind kind, JobStatus status) {
        long delayMs = status.delayMs(parts.peers().clock().nowNs());
        int delays = 0;
        while ((kind == Series.Kind.PLAIN || kind == Series.Kind.OUTCOME)
                && delays < DELAYS.size()
                && delayMs >= DELAYS.get(delays).toMillis()) {
            delays++;
        }
        return delays;
    }

    /** Whether a segment is open and has room. */
    boolean takesJobs(Segment segment) {
        return find(segment).filter(open -> takesJob(open.sync, null)).isPresent();
    }

    private static boolean takesJob(SegmentSync sync, PeerLink partner) {
        return sync.segment.size() < Segment.JOBS
                && sync.segment.addedBytes() < SEGMENT_BYTES
                && sync.isCleared
                && (partner == null || partner.equals(sync.target));
    }

    private Open begin(Lane lane, PeerLink partner) {
        int index = (int) (begun % BLOCK);
        if (index == 0) {
            block = digests.of(parts.peers().self().value(), Long.toString(begun))
                    .getMostSignificantBits();
        }
        begun++;
        SegmentId id = new SegmentId(Series.inBlock(lane.group(), block, lane.kind(), lane.delays()), index);
        Assignment assignment = new Assignment(
                1, parts.peers().self(), Optional.ofNullable(partner).map(link -> link.node));
        SegmentSync sync = parts.syncs().of(parts.table().begin(id, assignment));
        sync.isCleared = true;
        sync.isAdmittedHere = true;
        parts.syncs().begin(sync, partner);
        if (partner != null) {
            parts.servers().onReplica();
        }
        parts.syncs().ownership.onOwned(sync.segment, new BitSet(0));
        Open open = new Open(lane, sync);
        byLane.put(lane, open);
        return open;
    }

    /** Admits no further job into a segment, which need not be open. */
    void close(Segment segment) {
        find(segment).ifPresent(this::close);
    }

    /** A segment has no open job left. */
    void onEmptied(Segment segment) {
        find(segment).filter(open -> !inUse.contains(open)).ifPresent(this::close);
    }

    private Optional<Open> find(Segment segment) {
        for (int delays = 0; delays <= FAILED; delays++) {
            Open open = byLane.get(new Lane(segment.group(), segment.id.series().kind(), delays));
            if (open != null && open.sync.segment.equals(segment)) {
                return Optional.of(open);
            }
        }
        return Optional.empty();
    }

    private void close(Open open) {
        byLane.remove(open.lane);
        inUse.remove(open);
        if (open.sync.segment.equals(parts.table().get(open.sync.segment.id))) {
            parts.table().close(open.sync.segment);
            parts.syncs().onChanged(open.sync);
        }
    }

    /** Closes the idle segments. To be called about once a second. */
    void tick() {
        long nowNs = parts.peers().clock().nowNs();
        while (!inUse.isEmpty() && nowNs - inUse.getFirst().usedNs >= IDLE_NS) {
            Open idle = inUse.removeFirst();
            if (!idle.sync.segment.hasOpenJobs()) {
                close(idle);
            }
        }
    }

    long bytes() {
        return (long) OPEN_BYTES * byLane.size();
    }
}
