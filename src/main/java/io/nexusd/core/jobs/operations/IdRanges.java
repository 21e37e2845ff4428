package io.nexusd.core.jobs.operations;

import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.TimeRanges;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;

/** The lowest and the highest message id among the jobs that a search has read of each segment. Not thread-safe. */
final class IdRanges {
    /** A range with its entries, and its segment, which the range keeps in memory even if that has finished. */
    private static final int RANGE_BYTES = 1500;

    /** The first digits of a message id are the time of its publish. */
    private static final int TIME_DIGITS = 12;

    private static final int HEX = 16;

    private static final class IdRange {
        private final Segment segment;
        private final BitSet read = new BitSet(0);
        private final long serial;
        private String first;
        private String last;
        private long firstMs = Long.MAX_VALUE;
        private long lastMs;

        IdRange(Segment segment, long serial) {
            this.segment = segment;
            this.serial = serial;
        }

        void add(int slot, String id) {
            read.set(slot);
            first = first == null || id.compareTo(first) < 0 ? id : first;
            last = last == null || id.compareTo(last) > 0 ? id : last;
            firstMs = Math.min(firstMs, timeMs(id));
            lastMs = Math.max(lastMs, timeMs(id));
        }

        TimeRanges.Range times() {
            return TimeRanges.Range.of(firstMs, lastMs, serial);
        }
    }

    private final Map<Segment, IdRange> bySegment = new HashMap<>();
    private final TimeRanges<IdRange> byTime = new TimeRanges<>();

    /** Accepts any text, since a directory of format 1 may have any id. */
    private static long timeMs(String id) {
        return id.chars()
                .mapToLong(character -> Character.digit(character, HEX))
                .filter(digit -> digit >= 0)
                .limit(TIME_DIGITS)
                .reduce(0, (time, digit) -> time * HEX + digit);
    }

    void add(Segment segment, List<Item> items) {
        if (!items.isEmpty()) {
            IdRange range = bySegment.computeIfAbsent(segment, first -> new IdRange(segment, bySegment.size() + 1));
            byTime.remove(range.times());
            items.forEach(item -> range.add(item.slot(), item.job().message().messageId()));
            byTime.put(range.times(), range);
        }
    }

    /** The jobs of a segment that its range does not cover yet. */
    BitSet unread(Segment segment) {
        BitSet slots = segment.bodies();
        if (bySegment.containsKey(segment)) {
            slots.andNot(bySegment.get(segment).read);
        }
        return slots;
    }

    /** The segments whose range has one of some ids. */
    Set<Segment> withAny(NavigableSet<String> ids) {
        Set<IdRange> near = new LinkedHashSet<>();
        ids.stream().mapToLong(IdRanges::timeMs).distinct().forEach(timeMs -> byTime.forEachNear(timeMs, near::add));
        Set<Segment> segments = new LinkedHashSet<>();
        for (IdRange range : near) {
            if (!ids.subSet(range.first, true, range.last, true).isEmpty()) {
                segments.add(range.segment);
            }
        }
        return segments;
    }

    long bytes() {
        return (long) RANGE_BYTES * bySegment.size();
    }
}
