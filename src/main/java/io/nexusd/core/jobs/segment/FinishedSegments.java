package io.nexusd.core.jobs.segment;

import io.nexusd.core.jobs.segment.SegmentId.Series;
import java.util.HashMap;
import java.util.Map;
import org.roaringbitmap.RoaringBitmap;

/**
 * The segments whose jobs have all ended, as ranges of indexes. Its size depends on the number of processes and of open segments, not on the
 * number of jobs, so it needs no cap. Does no I/O. Not thread-safe.
 */
public final class FinishedSegments {
    private final Map<Series, RoaringBitmap> indexes = new HashMap<>();

    public void add(SegmentId segment) {
        RoaringBitmap finished = indexes.computeIfAbsent(segment.series(), first -> new RoaringBitmap());
        finished.add(segment.index());
        finished.runOptimize();
    }

    public boolean contains(SegmentId segment) {
        RoaringBitmap finished = indexes.get(segment.series());
        return finished != null && finished.contains(segment.index());
    }

    /** Adds what another store knows. */
    public void merge(FinishedSegments other) {
        other.indexes.forEach((series, theirs) -> {
            RoaringBitmap finished = indexes.computeIfAbsent(series, first -> new RoaringBitmap());
            finished.or(theirs);
            finished.runOptimize();
        });
    }

    /** The size of the ranges. */
    public long bytes() {
        return indexes.values().stream()
                .mapToLong(RoaringBitmap::getLongSizeInBytes)
                .sum();
    }
}
