package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.Series;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The segments into which this process admits jobs, one for each series. Does no I/O. Not thread-safe. */
final class OpenSegments {
    /** A segment is the unit of a repair and of a handover, so its size is limited too. */
    private static final long SEGMENT_BYTES = 1024 * 1024;

    /** A segment can finish only once it is closed. It stays open while it has open jobs, or rare jobs would get a segment each. */
    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final int SERIES_BYTES = 200;

    /** Jobs whose delays lie on different sides of one of these times are in different series, so that a job that stays keeps no segment to itself. */
    private static final List<Duration> DELAYS =
            List.of(Duration.ofSeconds(30), Duration.ofHours(1), Duration.ofDays(1));

    /** A kind of jobs, and the number of the {@link #DELAYS} that their delay reaches. */
    private record Lane(Series.Kind kind, int delays) {}

    private static final class Open {
        private final Series series;
        private int nextIndex;

        /** Null between two segments. */
        private SegmentSync sync;

        private int sizeAtTick;
        private long usedNs;

        Open(Series series) {
            this.series = series;
        }
    }

    private final ReplicationParts parts;
    private final Map<Lane, Map<String, Open>> byLane = new LinkedHashMap<>();
    private final Digests digests = new Digests();
    private long lastSeries;
    private int series;

    OpenSegments(ReplicationParts parts) {
        this.parts = parts;
    }

    /** The segment for the next job of a group, with the given replica unless that is null. */
    SegmentSync next(String group, Series.Kind kind, long delayMs, PeerLink partner) {
        int delays = 0;
        while ((kind == Series.Kind.PLAIN || kind == Series.Kind.OUTCOME)
                && delays < DELAYS.size()
                && delayMs >= DELAYS.get(delays).toMillis()) {
            delays++;
        }
        Open open = byLane.computeIfAbsent(new Lane(kind, delays), first -> new LinkedHashMap<>())
                .computeIfAbsent(group, first -> {
                    series++;
                    UUID name = digests.of(parts.peers().self().value(), Long.toString(++lastSeries));
                    return new Open(Series.of(group, name.getMostSignificantBits(), kind));
                });

        SegmentSync last = open.sync;
        if (last != null
                && (last.segment.size() == Segment.JOBS
                        || last.segment.addedBytes() >= SEGMENT_BYTES
                        || !last.isCleared
                        || (partner != null && !partner.equals(last.target)))) {
            close(open);
        }
        if (open.sync == null) {
            begin(open, partner);
        }
        return open.sync;
    }

    private void begin(Open open, PeerLink partner) {
        Assignment assignment = new Assignment(
                1, parts.peers().self(), Optional.ofNullable(partner).map(link -> link.node));
        open.sync = parts.syncs().of(parts.table().begin(new SegmentId(open.series, open.nextIndex++), assignment));
        open.sync.isCleared = true;
        open.sync.isAdmittedHere = true;
        open.sizeAtTick = -1;
        parts.syncs().begin(open.sync, partner);
        if (partner != null) {
            parts.servers().onReplica();
        }
        parts.syncs().ownership.onOwned(open.sync.segment, new BitSet(0));
    }

    /** Admits no further job into a segment, which need not be open. */
    void close(Segment segment) {
        for (Map<String, Open> byGroup : byLane.values()) {
            Open open = byGroup.get(segment.group());
            if (open != null && open.sync != null && open.sync.segment.equals(segment)) {
                close(open);
            }
        }
    }

    private void close(Open open) {
        if (open.sync.segment.equals(parts.table().get(open.sync.segment.id))) {
            parts.table().close(open.sync.segment);
            parts.syncs().onChanged(open.sync);
        }
        open.sync = null;
    }

    /** Closes the idle segments, and forgets the series of groups that have ended. To be called about once a second. */
    void tick(Predicate<String> isGroup) {
        long nowNs = parts.peers().clock().nowNs();
        series = 0;
        for (Map<String, Open> byGroup : byLane.values()) {
            byGroup.values().removeIf(open -> {
                if (open.sync != null && open.sync.segment.size() != open.sizeAtTick) {
                    open.sizeAtTick = open.sync.segment.size();
                    open.usedNs = nowNs;
                } else if (open.sync != null && nowNs - open.usedNs >= IDLE_NS && !open.sync.segment.hasOpenJobs()) {
                    close(open);
                }
                return open.sync == null && !isGroup.test(open.series.group());
            });
            series += byGroup.size();
        }
    }

    long bytes() {
        return (long) SERIES_BYTES * series;
    }
}
