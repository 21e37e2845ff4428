package io.nexusd.sim;

import io.nexusd.sim.world.World;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** What was done to the machines and when, for the checker. */
final class Timeline {
    static final long OPEN = Long.MAX_VALUE / 2;

    enum Kind {
        START,
        DRAIN,
        KILL,
        VANISH,
        PAUSE,
        CUT,
        SLOW,
        /** A disk fails, hangs or is full. */
        DISK,
        /** A fault has destroyed or changed rows of a disk. */
        DAMAGE,
        /** A disk works, but each operation is slow. */
        SLOW_DISK,
        /** A worker was stopped, or has lost its connection. */
        WORKER
    }

    /** A fault of the machines {@code one}, or between them and {@code other}. */
    static final class Span {
        final Kind kind;
        final Set<String> one;
        final Set<String> other;
        final long fromNs;
        long toNs = OPEN;

        /** Whether a cut lets the packets of {@code other} pass. */
        boolean isOneWay;

        /** What a delay adds to a round trip. */
        long roundTripNs;

        Span(Kind kind, Set<String> one, Set<String> other, long fromNs) {
            this.kind = kind;
            this.one = one;
            this.other = other;
            this.fromNs = fromNs;
        }

        void end(long nowNs) {
            toNs = nowNs;
        }

        boolean isOpen() {
            return toNs == OPEN;
        }

        boolean isReset() {
            return kind == Kind.SLOW && fromNs == toNs;
        }

        boolean silences() {
            return kind == Kind.CUT || kind == Kind.PAUSE;
        }

        boolean touches(String ip) {
            return one.contains(ip) || other.contains(ip);
        }

        boolean separates(String a, String b) {
            return kind == Kind.PAUSE ? touches(a) || touches(b) : kind == Kind.CUT && isBetween(a, b);
        }

        boolean isBetween(String a, String b) {
            return (one.contains(a) && other.contains(b)) || (one.contains(b) && other.contains(a));
        }
    }

    /** A stretch of time. */
    record Period(long fromNs, long toNs) {
        boolean overlaps(long otherFromNs, long otherToNs) {
            return fromNs <= otherToNs && otherFromNs <= toNs;
        }

        boolean contains(long ns) {
            return overlaps(ns, ns);
        }
    }

    /** In the order of their beginning. */
    private final List<Span> spans = new ArrayList<>();

    private final World world;
    private final Runnable beforeFault;

    /** The sum of all steps of wall clocks, whatever their direction. */
    long skewNs;

    Timeline(World world, Runnable beforeFault) {
        this.world = world;
        this.beforeFault = beforeFault;
    }

    Span begin(Kind kind, Set<String> one, Set<String> other) {
        beforeFault.run();
        Span span = new Span(kind, one, other, world.nowNs());
        spans.add(span);
        return span;
    }

    Span begin(Kind kind, String ip) {
        return begin(kind, Set.of(ip), Set.of());
    }

    void mark(Kind kind, String ip) {
        begin(kind, ip).end(world.nowNs());
    }

    List<Span> spans() {
        return spans;
    }

    /** The most that slow links add to the packets of a machine at present. */
    long delayNs(String ip) {
        return spans.stream()
                .filter(span -> span.isOpen() && span.touches(ip))
                .mapToLong(span -> span.roundTripNs / 2)
                .sum();
    }

    /** What slow links add to a round trip between two machines at present. */
    long roundTripNs(String one, String other) {
        return spans.stream()
                .filter(span -> span.isOpen() && span.isBetween(one, other))
                .mapToLong(span -> span.roundTripNs)
                .sum();
    }

    boolean hasSilentEnd() {
        return spans.stream()
                .anyMatch(
                        span -> span.kind == Kind.VANISH && world.nowNs() - span.toNs < Checker.LAST_NOTICE.toNanos());
    }

    /** Whether a fault of a kind was in force at some time between two moments. */
    boolean any(Predicate<Span> filter, long fromNs, long toNs) {
        return spans.stream().anyMatch(span -> span.fromNs <= toNs && fromNs <= span.toNs && filter.test(span));
    }

    /** The periods of some faults, each prolonged by the time to recover from it, and joined where they then overlap. */
    List<Period> periods(Predicate<Span> filter, long recoveryNs) {
        return periods(filter, List.of(), recoveryNs);
    }

    /** The same, together with further periods. */
    List<Period> periods(Predicate<Span> filter, List<Period> further, long recoveryNs) {
        List<Period> all = new ArrayList<>(further);
        spans.stream().filter(filter).forEach(span -> all.add(new Period(span.fromNs, span.toNs)));
        all.sort(Comparator.comparingLong(Period::fromNs));
        List<Period> periods = new ArrayList<>();
        for (Period period : all) {
            Period next = new Period(period.fromNs, period.toNs + recoveryNs);
            if (!periods.isEmpty() && periods.get(periods.size() - 1).contains(next.fromNs)) {
                Period last = periods.remove(periods.size() - 1);
                next = new Period(last.fromNs, Math.max(last.toNs, next.toNs));
            }
            periods.add(next);
        }
        return periods;
    }
}
