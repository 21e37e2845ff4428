package io.nexusd.core.cluster;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The clock that numbers messages, in nanoseconds. It starts at the wall clock, runs with the monotonic one, and jumps forward to any
 * later reading of another node. So the nodes of a mesh agree within the delay of a note, whatever their wall clocks do. Not thread-safe.
 */
public final class MeshClock {
    /** More than the clocks of nodes that have met differ by. */
    public static final long SKEW_NS = 1_000_000_000L;

    private static final long LARGE_JUMP_NS = 100_000_000L;
    private static final int MAX_JUMPS = 64;
    /** The year 2200. Later readings are ignored, so that no peer can make the numbers overflow. */
    private static final long LATEST = 7_258_118_400L * 1_000_000_000L;

    /** A step forward, at a time of the monotonic clock. */
    public record Jump(long atNs, long byNs) {}

    private final LongSupplier monotonic;
    private final Deque<Jump> jumps = new ArrayDeque<>();
    private long offsetNs;
    private long last;

    public MeshClock(LongSupplier monotonic, long wallNs) {
        this.monotonic = monotonic;
        offsetNs = wallNs - monotonic.getAsLong();
    }

    /** The clock of another node, which agrees with this one after these jumps. */
    public MeshClock after(List<Jump> itsJumps) {
        MeshClock other = new MeshClock(monotonic, nowNs() + offsetNs);
        other.jumps.addAll(itsJumps.subList(Math.max(0, itsJumps.size() - MAX_JUMPS), itsJumps.size()));
        return other;
    }

    /** The large jumps within this time, the earliest first. */
    public List<Jump> jumps(long withinNs) {
        return jumps.stream().filter(jump -> nowNs() - jump.atNs() < withinNs).toList();
    }

    /** The monotonic clock of this process, for durations. */
    public long nowNs() {
        return monotonic.getAsLong();
    }

    /** A reading that is greater than all earlier ones. */
    public long next() {
        return next(nowNs());
    }

    /** As {@link #next()}, for callers that read the monotonic clock once for many messages. */
    public long next(long nowNs) {
        last = Math.max(last + 1, nowNs + offsetNs);
        return last;
    }

    /** Makes later readings greater than that of another node. */
    public void observe(long reading) {
        long nowNs = nowNs();
        long aheadNs = reading - nowNs - offsetNs;
        if (reading > 0 && reading < LATEST && aheadNs > 0) {
            offsetNs += aheadNs;
            last = Math.max(last, reading);
            if (aheadNs > LARGE_JUMP_NS) {
                jumps.add(new Jump(nowNs, aheadNs));
                if (jumps.size() > MAX_JUMPS) {
                    jumps.remove();
                }
            }
        }
    }

    /** The difference to the monotonic clock, which grows with each jump. */
    public long offsetNs() {
        return offsetNs;
    }

    /** The time since a reading, without the jumps after it. */
    public long sinceNs(long reading) {
        return Math.max(0, nowNs() + offsetNs - skippedSince(reading) - reading);
    }

    /** The sum of the jumps after a reading. */
    public long skippedSince(long reading) {
        long offsetThenNs = offsetNs;
        for (Iterator<Jump> latestFirst = jumps.descendingIterator(); latestFirst.hasNext(); ) {
            Jump jump = latestFirst.next();
            // A reading just below the end of a jump comes from the node that was ahead.
            if (reading > jump.atNs() + offsetThenNs - jump.byNs() / 2) {
                break;
            }
            offsetThenNs -= jump.byNs();
        }
        return offsetNs - offsetThenNs;
    }

    /** Whether this clock has jumped over a reading. */
    public boolean hasSkipped(long reading) {
        long offsetThenNs = offsetNs;
        for (Iterator<Jump> latestFirst = jumps.descendingIterator(); latestFirst.hasNext(); ) {
            Jump jump = latestFirst.next();
            long end = jump.atNs() + offsetThenNs;
            if (reading > end - jump.byNs()) {
                return reading < end;
            }
            offsetThenNs -= jump.byNs();
        }
        return false;
    }

    /** Whether a reading precedes the end of the last jump. */
    public boolean hasJumpedSince(long reading) {
        return !jumps.isEmpty() && reading < jumps.getLast().atNs() + offsetNs;
    }

    /** The reading of some time ago. A jump since then does not make messages look older. */
    public long ago(long durationNs) {
        long thenNs = nowNs() - durationNs;
        long reading = thenNs + offsetNs;
        for (Jump jump : jumps) {
            reading -= jump.atNs() - thenNs > 0 ? jump.byNs() : 0;
        }
        return Math.max(0, reading);
    }
}
