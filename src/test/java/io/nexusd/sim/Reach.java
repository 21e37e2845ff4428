package io.nexusd.sim;

import io.nexusd.core.memory.Heap;
import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.world.Network;
import io.nexusd.sim.world.World;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Which daemons could talk to each other and when, by the faults of a run. It believes nothing that a daemon says. */
final class Reach {
    static final long SECOND = 1000 * World.MS;
    static final long DRAIN_NS = 10 * SECOND;

    /** The time to dial again, at the default {@code peers.retry-interval-ms}, and to exchange something. */
    static final long REDIAL_NS = 3 * SECOND;

    /** The time for which a message is on its way in a healthy mesh. */
    static final long IN_TRANSIT_NS = SECOND / 10;

    /** About as many as the dials of both directions and an exchange take. */
    private static final int ROUND_TRIPS = 10;

    /** {@code discovery.peer-timeout-ms}, which counts from the last heartbeat before a freeze. */
    static final long FROZEN_NS = 4 * SECOND;

    /** The part of a link that messages and gossip leave to the jobs of a drain. */
    static final double SHARE_OF_JOBS = 0.9;

    private final Simulation sim;
    private final Timeline timeline;
    private final Collection<Daemon> daemons;

    Reach(Simulation sim) {
        this(sim, sim.daemons.values());
    }

    private Reach(Simulation sim, Collection<Daemon> daemons) {
        this.sim = sim;
        this.daemons = daemons;
        timeline = sim.timeline;
    }

    /** The same without the sidecars, which are no company for what a server holds, and whose end excuses nothing. */
    Reach ofServers() {
        return new Reach(
                sim, daemons.stream().filter(daemon -> !daemon.isSidecar).toList());
    }

    Collection<Daemon> daemons() {
        return daemons;
    }

    /** Whether a fault is a cut, or freezes a node until it counts as dead. */
    boolean isPartition(Timeline.Span span) {
        return span.kind == Kind.CUT
                || (span.kind == Kind.PAUSE
                        && span.toNs - span.fromNs >= FROZEN_NS
                        && sim.nodes().stream().anyMatch(node -> span.touches(node.ip())));
    }

    /** Whether there was no partition between two moments, nor shortly before. */
    boolean isUndivided(long fromNs, long toNs) {
        return !timeline.any(this::isPartition, fromNs - Checker.SETTLE.toNanos(), toNs);
    }

    /** Whether a daemon could have asked another one before a moment. The asking daemon must wait for the answer after its own start or freeze. */
    boolean canAsk(Daemon asking, Daemon asked, long atNs) {
        long sinceNs = atNs - redialNs(asked.ip, atNs - 3 * REDIAL_NS, atNs);
        return asking.equals(asked)
                ? asked.endNs >= atNs
                : asked.openNs <= sinceNs && asked.stopNs > atNs && isConnected(asking, asked, atNs, atNs);
    }

    /** Whether no fault has kept a daemon from another one between two moments, nor during the time to dial before them. Its own freeze is no such fault. */
    boolean isConnected(Daemon asking, Daemon asked, long fromNs, long toNs) {
        return !timeline.any(
                span -> span.kind == Kind.PAUSE
                        ? span.touches(asked.ip) || (sim.isSparse() && isPartition(span))
                        : span.kind == Kind.CUT && (sim.isSparse() || span.isBetween(asking.ip, asked.ip)),
                fromNs - redialNs(asked.ip, fromNs - 3 * REDIAL_NS, toNs),
                toNs);
    }

    /** When an exchange between nodes has ended that takes a second without slow links and freezes. */
    long arrivalNs(long sentNs) {
        long arrivalNs = sentNs + SECOND;
        for (Timeline.Span span : timeline.spans()) {
            if (span.fromNs <= arrivalNs && span.toNs + span.roundTripNs >= sentNs) {
                arrivalNs = span.kind == Kind.PAUSE
                        ? Math.max(arrivalNs, span.toNs + SECOND)
                        : arrivalNs + ROUND_TRIPS * span.roundTripNs;
            }
        }
        return arrivalNs;
    }

    /** The time by which slow links delay a packet between two machines. */
    long delayNs(String one, String other, long sentNs) {
        return timeline.spans().stream()
                .filter(span -> span.isBetween(one, other) && span.fromNs <= sentNs && span.toNs >= sentNs)
                .mapToLong(span -> span.roundTripNs / 2)
                .sum();
    }

    /** The end of a daemon, or the start of the freeze in which it ended. */
    long lastRanNs(Daemon ended) {
        return lastRanNs(ended, ended.endNs);
    }

    /** A moment, or the start of the freeze in which a daemon was then. */
    long lastRanNs(Daemon daemon, long atNs) {
        return timeline.spans().stream()
                .filter(span -> span.kind == Kind.PAUSE
                        && span.touches(daemon.ip)
                        && span.fromNs >= daemon.startNs
                        && span.toNs >= atNs)
                .mapToLong(span -> span.fromNs)
                .reduce(atNs, Math::min);
    }

    /** Whether a daemon has ended with its state on a disk that worked and still exists. */
    boolean hasSaved(Daemon ended) {
        return ended.keepsDisk() && hasWorkingDisk(ended);
    }

    /** Whether a daemon had a disk that worked while the daemon stopped. */
    boolean hasWorkingDisk(Daemon ended) {
        return ended.hasDisk
                && !timeline.any(
                        span -> span.kind == Kind.DISK && span.touches(ended.ip),
                        ended.stopNs - REDIAL_NS,
                        ended.endNs);
    }

    /** Whether a daemon was the only one to end at its time, beside one that had the time and the memory for its replicas. */
    boolean hasSuccessor(Daemon ended) {
        return sim.memoryBytes > Heap.MIN_LIMIT_BYTES
                && ended(ended.stopNs, ended.endNs).size() == 1
                && daemons.stream()
                        .anyMatch(other -> arrivalNs(other.startNs) < ended.stopNs && other.stopNs > ended.endNs);
    }

    /** The daemons that ended between two moments, or shortly before. */
    List<Daemon> ended(long fromNs, long toNs) {
        return daemons.stream()
                .filter(daemon -> daemon.stopNs <= toNs && daemon.endNs >= fromNs - Checker.SETTLE.toNanos())
                .toList();
    }

    /** Whether two machines had no time to talk between two moments. */
    boolean isApart(String one, String other, long fromNs, long toNs) {
        long redialNs = redialNs(one, toNs - 2 * REDIAL_NS, toNs);
        return timeline.periods(span -> span.separates(one, other), redialNs).stream()
                .anyMatch(period -> period.contains(fromNs + IN_TRANSIT_NS) && period.contains(toNs));
    }

    /** Whether a fault has kept two daemons apart from the start of the later one, or from its first dial on a slow link. */
    boolean isStranger(Daemon one, Daemon other, long atNs) {
        Daemon later = one.startNs > other.startNs ? one : other;
        Daemon earlier = later == one ? other : one;
        return isApart(one.ip, other.ip, later.startNs, atNs)
                || timeline.any(
                        span -> span.separates(one.ip, other.ip)
                                && isJoining(later, earlier, span.fromNs)
                                && isApart(one.ip, other.ip, span.fromNs, atNs),
                        later.startNs,
                        atNs);
    }

    /** Whether two daemons ran in each other's reach for a while after some time. */
    private boolean haveTalked(Daemon one, Daemon other, long afterNs, long untilNs) {
        long lastNs = Math.min(Math.min(one.stopNs, other.stopNs), untilNs) - REDIAL_NS;
        for (long fromNs = Math.max(afterNs, Math.max(one.startNs, other.startNs));
                fromNs <= lastNs;
                fromNs += SECOND) {
            if (!timeline.any(span -> span.separates(one.ip, other.ip), fromNs - REDIAL_NS, fromNs + REDIAL_NS)
                    && !isJoining(one, other, fromNs + REDIAL_NS)
                    && !isJoining(other, one, fromNs + REDIAL_NS)) {
                return true;
            }
        }
        return false;
    }

    /** Whether what one daemon knew when it stopped may not have reached another one by some time, directly or through others. */
    boolean mayNotKnow(Daemon reporter, Daemon source, long atNs) {
        Set<Daemon> informed = new HashSet<>(Set.of(source));
        boolean hasGrown = source.end != null;
        while (hasGrown) {
            hasGrown = informed.addAll(daemons.stream()
                    .filter(other -> informed.stream()
                            .filter(one -> source.wasKilled()
                                    || !isApart(
                                            one.ip,
                                            other.ip,
                                            source.stopNs,
                                            Math.max(one.endNs, source.stopNs + IN_TRANSIT_NS)))
                            .anyMatch(one -> haveTalked(one, other, source.stopNs - REDIAL_NS, atNs + REDIAL_NS)))
                    .toList());
        }
        return source.end != null && !informed.contains(reporter);
    }

    /** Whether, throughout a time, every other running daemon was in reach, and there was one. */
    boolean hasHadCompany(Daemon daemon, long fromNs, long toNs) {
        return daemons.stream()
                        .anyMatch(other -> other != daemon
                                && other.startNs <= Math.max(fromNs, daemon.startNs)
                                && other.stopNs > toNs)
                && !timeline.any(
                        span -> (span.silences() || span.kind == Kind.SLOW)
                                && (span.kind == Kind.PAUSE
                                        ? daemons.stream().anyMatch(any -> span.touches(any.ip))
                                        : span.touches(daemon.ip)),
                        fromNs,
                        toNs);
    }

    /** Whether a daemon has heard what an origin said at some time, and has stayed in reach of all to pass it on after the end of the origin. */
    boolean isWitness(Daemon witness, Daemon origin, long atNs) {
        long untilNs = origin.endNs + Checker.SETTLE.toNanos();
        return Math.max(witness.startNs, origin.startNs) < atNs - REDIAL_NS
                && witness.stopNs > untilNs
                && !timeline.any(span -> span.silences() && span.touches(witness.ip), atNs - REDIAL_NS, untilNs);
    }

    /** Whether a daemon that runs now has the data directory of this one. */
    boolean hasLeftItsDisk(Daemon daemon) {
        return daemon.keepsDisk()
                && daemons.stream().anyMatch(later -> later.ip.equals(daemon.ip) && later.end == null);
    }

    /** Whether no daemon that stayed was in reach for long enough during the time that a drain may take. */
    boolean hasDrainedAlone(Daemon daemon) {
        return isAloneFrom(daemon.stopNs, daemon);
    }

    /** Whether a drain has left its state on its disk, since no earlier daemon stayed until its last deliveries had ended. It awaits no later one. */
    boolean hasSavedAlone(Daemon drained) {
        long handoverNs = Math.min(drained.endNs, drained.stopNs + DRAIN_NS * 2 / 3);
        return hasSaved(drained)
                && daemons.stream()
                        .noneMatch(other ->
                                other != drained && other.startNs < drained.stopNs && other.stopNs >= handoverNs);
    }

    /** Whether the last possible heir was killed during a drain. */
    boolean hasLostItsHeir(Daemon drained) {
        return daemons.stream()
                .anyMatch(heir -> heir.wasKilled()
                        && heir.endNs >= drained.stopNs
                        && heir.endNs <= drained.endNs
                        && isAloneFrom(heir.endNs, drained));
    }

    boolean isAloneFrom(long sinceNs, Daemon daemon) {
        return daemons.stream().noneMatch(other -> isSuccessor(other, daemon, sinceNs));
    }

    /** Whether a daemon was in reach of a draining one for long enough, after a moment and within the time that a drain may take. */
    boolean isSuccessor(Daemon other, Daemon draining, long sinceNs) {
        long lastNs = draining.stopNs + DRAIN_NS - SECOND;
        for (long fromNs = sinceNs; fromNs + REDIAL_NS <= lastNs; fromNs += SECOND / 4) {
            long endNs = fromNs + redialNs(draining.ip, fromNs, fromNs + REDIAL_NS);
            if (!other.ip.equals(draining.ip)
                    && other.startNs <= fromNs
                    && other.stopNs > endNs
                    && !(other.startNs > draining.stopNs && isDialing(other, draining, fromNs, lastNs))
                    && !isRejoining(other, draining, lastNs)
                    && !timeline.any(span -> span.separates(draining.ip, other.ip), fromNs, endNs)) {
                return true;
            }
        }
        return false;
    }

    /** The most that the window of TCP lets a drain send to another daemon. */
    double capacityBytes(Daemon drained, Daemon heir) {
        long roundTripNs = timeline.spans().stream()
                .filter(span -> span.isBetween(drained.ip, heir.ip)
                        && span.fromNs <= drained.stopNs
                        && span.toNs >= drained.endNs)
                .mapToLong(span -> span.roundTripNs)
                .sum();
        long linkedNs = Math.max(drained.stopNs, heir.startNs + ROUND_TRIPS / 2 * roundTripNs);
        return roundTripNs == 0 ? Double.POSITIVE_INFINITY : Network.bytesIn((drained.endNs - linkedNs) / roundTripNs);
    }

    /** Whether a delay has left a new daemon no time yet for its links with another one. */
    boolean isJoining(Daemon newcomer, Daemon other, long atNs) {
        return isDialing(newcomer, other, newcomer.startNs, atNs);
    }

    /** The same for two daemons of which one has removed the other during a cut or a freeze. */
    private boolean isRejoining(Daemon one, Daemon other, long atNs) {
        return timeline.any(
                span -> span.separates(one.ip, other.ip)
                        && span.toNs - span.fromNs >= FROZEN_NS + SECOND
                        && isDialing(one, other, span.toNs, atNs),
                atNs - DRAIN_NS,
                atNs);
    }

    /** The same if its first dial could begin only at a later moment. */
    private boolean isDialing(Daemon newcomer, Daemon other, long sinceNs, long atNs) {
        return sinceNs <= atNs
                && timeline.any(
                        span -> span.isBetween(newcomer.ip, other.ip)
                                && sinceNs + ROUND_TRIPS * span.roundTripNs > atNs,
                        sinceNs,
                        atNs);
    }

    /** Whether a reset has broken the first dial of a new daemon to another one, and it has had no time for the next. */
    boolean hasLostFirstDial(Daemon newcomer, Daemon other, long atNs) {
        return timeline.any(
                span -> span.isReset()
                        && span.isBetween(newcomer.ip, other.ip)
                        && span.fromNs >= newcomer.startNs
                        && isJoining(newcomer, other, span.fromNs),
                atNs - REDIAL_NS,
                atNs);
    }

    /** The {@link #ROUND_TRIPS} count on a slow link. */
    private long redialNs(String ip, long fromNs, long toNs) {
        return (timeline.any(span -> span.kind == Kind.SLOW && span.touches(ip), fromNs, toNs) ? 3 : 1) * REDIAL_NS;
    }

    /** When the next daemon has started on the machine of one. */
    long restartNs(Daemon ended) {
        return daemons.stream()
                .filter(next -> next.ip.equals(ended.ip) && next.startNs >= ended.endNs && !next.equals(ended))
                .mapToLong(next -> next.startNs)
                .min()
                .orElse(Timeline.OPEN);
    }

    /** Whether what the daemons learned at one moment can have reached one that runs at a later one, by a link or on its disk. */
    boolean isKnown(long sinceNs, long atNs) {
        List<Daemon> informed = new ArrayList<>();
        for (Daemon next : daemons) {
            if (next.startNs <= atNs
                    && (next.startNs <= sinceNs
                            ? next.endNs > sinceNs && next.stopNs > sinceNs
                            : informed.stream()
                                    .anyMatch(earlier -> earlier.endNs > next.openNs
                                            || (earlier.ip.equals(next.ip) && earlier.diskLostNs > next.startNs)))) {
                informed.add(next);
            }
        }
        return informed.stream().anyMatch(daemon -> daemon.openNs <= atNs && daemon.endNs >= atNs);
    }

    /** Whether a daemon had neither the data of an earlier one nor a running peer to learn from. */
    boolean hasStartedFromNothing(Daemon started) {
        return daemons.stream()
                .filter(other -> other.startNs < started.startNs)
                .noneMatch(other -> other.ip.equals(started.ip)
                        ? other.hasDisk && other.diskLostNs > started.startNs
                        : other.stopNs > arrivalNs(started.startNs));
    }

    /**
     * Whether a killed server has returned between two moments, and could not learn that the only other one had run after it. It takes that
     * disk for lost.
     */
    boolean hasReturnedStale(long fromNs, long toNs) {
        return daemons.stream()
                .filter(killed -> killed.wasKilled()
                        && killed.hasDisk
                        && restartNs(killed) >= fromNs
                        && restartNs(killed) <= toNs)
                .anyMatch(killed -> {
                    List<Daemon> others = daemons.stream()
                            .filter(other -> other.endNs > killed.endNs
                                    && (other.startNs < killed.endNs || isLastOfTwo(other, restartNs(killed))))
                            .toList();
                    // It cannot have met one that was still opening its directory.
                    return !others.isEmpty()
                            && others.stream().skip(1).allMatch(other -> other.startNs + IN_TRANSIT_NS > killed.endNs)
                            && others.stream()
                                    .allMatch(other -> other.endNs <= restartNs(killed) + REDIAL_NS
                                            && restartNs(other) > restartNs(killed) + REDIAL_NS);
                });
    }

    /** Whether there are two machines, and a daemon is the last that has started on its own before a moment. */
    private boolean isLastOfTwo(Daemon daemon, long beforeNs) {
        return daemons.stream().map(any -> any.ip).distinct().count() == 2
                && daemon.startNs < beforeNs
                && restartNs(daemon) >= beforeNs;
    }
}
