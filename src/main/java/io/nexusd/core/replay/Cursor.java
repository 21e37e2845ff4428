package io.nexusd.core.replay;

import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Position;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The {@link Position} of a subscription while it receives messages. Not thread-safe. */
public final class Cursor {
    private static final int MAX_STATED = 64;
    private static final int MAX_LOST = 8;
    private static final long LOST_NS = TimeUnit.DAYS.toNanos(1);

    private record Lost(long number, long reportedAt) {}

    /** Changes with each message, without a new entry in the map. */
    private static final class Last {
        private long number;

        /** The number when the floor was last raised. */
        private long settled;

        /** Whether its first message was published before the subscription began. */
        private boolean precedesStart;
    }

    private final Map<String, Last> byOrigin = new HashMap<>();
    private final Map<String, Long> reported;
    /** The numbers with which it began, and those of lost and late origins. They outlive the floor, because those messages may still be on their way to this node. */
    private final Map<String, Long> stated;

    /** The lost origins that the floor has passed. They stay in the position, because the next node may be on their side of a partition. */
    private final Map<String, Lost> lost = new BoundedMap<>(MAX_LOST);

    private final long start;
    /** The highest reading of the clock in the position with which it began. */
    private final long latest;

    private long floor;
    /** The origin of the last message, and its entry; most messages follow one of the same origin. */
    private String origin = "";

    private Last last;

    public Cursor(Position position) {
        start = position.floor();
        floor = start;
        reported = new HashMap<>(position.reported());
        stated = new HashMap<>(position.numbers());
        stated.forEach(this::advance);
        latest = Stream.concat(stated.values().stream(), reported.values().stream())
                .reduce(start, Math::max);
    }

    /** Moves past a number; false if the subscription has it already. */
    public boolean advance(String source, long number) {
        if (last == null || !source.equals(origin)) {
            origin = source;
            last = byOrigin.computeIfAbsent(source, this::begin);
        }
        boolean isNew = number > last.number;
        if (isNew) {
            last.number = number;
            if (!reported.isEmpty() && number > reported.getOrDefault(source, Long.MAX_VALUE)) {
                // The origin has returned, so its next loss is a new gap.
                reported.remove(source);
            }
        }
        return isNew;
    }

    /** An origin has forwarded a message that had waited since before the start. The position must not ask for the others of that time. */
    public void onPreceding(String source) {
        byOrigin.computeIfAbsent(source, this::begin).precedesStart = true;
    }

    private Last begin(String source) {
        lost.remove(source);
        Last first = new Last();
        first.number = stated.getOrDefault(source, 0L);
        return first;
    }

    /** Moves back, so that the messages after a number are new. */
    public void rewind(String source, long number) {
        if (from(source) > number) {
            byOrigin.computeIfAbsent(source, unknown -> new Last()).number = number;
            stated.remove(source);
            lost.remove(source);
        }
    }

    /** Whether the position has a number for an origin, and not only its floor. */
    public boolean names(String source) {
        return byOrigin.containsKey(source);
    }

    /** Whether a number is the reading of the clock with which it began here, and it has no number of the origin itself. */
    public boolean isStart(String source, long number) {
        return number == start && !names(source) && !stated.containsKey(source);
    }

    /** The number after which the subscription needs the messages of an origin. */
    public long from(String source) {
        Last known = byOrigin.get(source);
        return known == null ? floor : known.number;
    }

    /** The number after which the messages of an interrupted origin have not been offered to the subscription. */
    public long from(Interrupted event) {
        long own = byOrigin.containsKey(event.origin())
                ? from(event.origin())
                : Math.max(
                        Math.max(start, stated.getOrDefault(event.origin(), start)),
                        Math.min(floor, event.absentSince()));
        // Messages that had arrived were left to a log out of reach, which was then given up.
        return isLost(event.origin()) ? own : Math.max(own, event.intactThrough());
    }

    /** Whether the loss of an origin was reported, and it has not returned. */
    public boolean isLost(String source) {
        return reported.containsKey(source) || lost.containsKey(source);
    }

    /** Whether the loss of an origin was reported after this reading of the clock. */
    public boolean isReported(String source, long since) {
        return reported.containsKey(source) && reported.get(source) > since;
    }

    /** Notes the report of a lost origin at this reading of the clock, or with 0 that it has returned. */
    public void setReported(String source, long clock) {
        if (clock > 0) {
            reported.put(source, clock);
        } else {
            reported.remove(source);
            lost.remove(source);
        }
    }

    /** Replaces the entries up to a number, which the subscription must have passed for every origin. */
    public void raiseFloor(long number) {
        if (number > floor) {
            if (!reported.isEmpty() || !lost.isEmpty()) {
                keepLost(number);
            }
            floor = number;
            byOrigin.forEach(this::remember);
            byOrigin.values().removeIf(entry -> entry.number <= number);
            reported.values().removeIf(clock -> clock <= number);
            last = null;
        }
    }

    private void keepLost(long newFloor) {
        lost.values().removeIf(one -> newFloor - one.reportedAt() > LOST_NS);
        reported.forEach((source, clock) -> {
            long number = lost.containsKey(source) ? lost.get(source).number() : from(source);
            if (number < clock && number <= newFloor) {
                lost.put(source, new Lost(number, clock));
            }
        });
    }

    /** An origin that is lost, or has just delivered such old messages, may be read from below the floor. The oldest number gives way. */
    private void remember(String source, Last entry) {
        if (entry.number <= floor
                && (entry.number != entry.settled || reported.containsKey(source))
                && stated.put(source, entry.number) == null
                && stated.size() > MAX_STATED) {
            stated.values().remove(Collections.min(stated.values()));
        }
        entry.settled = entry.number;
    }

    /** Whether the subscription is new enough for an interruption. */
    public boolean isConcerned(Interrupted event) {
        return start >= event.begunAfter();
    }

    public long start() {
        return start;
    }

    public long latest() {
        return latest;
    }

    public long floor() {
        return floor;
    }

    /** The position, with the cluster, home and flags of {@code node}. */
    public Position position(Position node) {
        Map<String, Long> numbers = new HashMap<>();
        Map<String, Long> allReported = new HashMap<>(reported);
        lost.forEach((source, one) -> {
            numbers.put(source, one.number());
            allReported.putIfAbsent(source, one.reportedAt());
        });
        byOrigin.forEach((source, entry) ->
                numbers.put(source, entry.precedesStart ? Math.max(start, entry.number) : entry.number));
        // Such an entry says nothing, but would cause a gap once its origin is forgotten.
        numbers.values().removeIf(number -> number == floor);
        return new Position(node.cluster(), node.home(), floor, numbers, allReported, node.flags());
    }
}
