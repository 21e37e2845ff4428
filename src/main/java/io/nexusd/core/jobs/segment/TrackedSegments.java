package io.nexusd.core.jobs.segment;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The segments with tracked jobs or outcomes. Outcomes stay for days, so these are sorted by the times in their ids and by their expiry, and
 * no question visits all of them. Not thread-safe.
 */
final class TrackedSegments {
    /** No outcome of a segment expires before this second. */
    record Expiry(int second, long serial) {}

    private final TimeRanges<Segment> byRange = new TimeRanges<>();
    private final NavigableMap<Expiry, Segment> byExpiry =
            new TreeMap<>(Comparator.comparingInt(Expiry::second).thenComparingLong(Expiry::serial));
    private long lastSerial;

    /** To be called when a segment with an index has got an id, or its first due time may have changed. */
    void update(Segment segment) {
        TrackedIndex index = segment.tracked;
        long serial = index.range == null ? ++lastSerial : index.range.serial();
        TimeRanges.Range range = index.range(serial);
        Expiry expiry = segment.hasOutcomes() ? new Expiry(segment.index().firstDueSecond(), serial) : null;
        if (!range.equals(index.range) || (expiry != null && !expiry.equals(index.expiry))) {
            remove(index);
            index.range = range;
            index.expiry = expiry;
            byRange.put(range, segment);
            if (expiry != null) {
                byExpiry.put(expiry, segment);
            }
        }
    }

    void remove(TrackedIndex index) {
        if (index.range != null) {
            byRange.remove(index.range);
        }
        if (index.expiry != null) {
            byExpiry.remove(index.expiry);
        }
    }

    /** The places that may have an id, those in the oldest index first. */
    List<Place> find(TrackedIndex.Key key) {
        List<Place> found = new ArrayList<>(2);
        byRange.forEachNear(
                key.timeMs(), segment -> segment.tracked.find(key, slot -> found.add(new Place(segment, slot))));
        found.sort(
                Comparator.comparingLong(place -> place.segment().tracked.range.serial()));
        return found;
    }

    /** The outcomes that have expired before a second and have not ended. */
    List<Place> expiredBefore(int second) {
        List<Place> expired = new ArrayList<>(0);
        for (Segment segment :
                List.copyOf(byExpiry.headMap(new Expiry(second, 0)).values())) {
            segment.index().dueBefore(second).stream().forEach(slot -> expired.add(new Place(segment, slot)));
            update(segment);
        }
        return expired;
    }
}
