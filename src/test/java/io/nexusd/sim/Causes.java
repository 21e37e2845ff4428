package io.nexusd.sim;

import io.nexusd.model.Topic;
import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.Timeline.Period;
import io.nexusd.sim.Timeline.Span;
import io.nexusd.sim.world.World;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The limits of the promises in docs/delivery.md and docs/jobs.md, as questions to the timeline. It believes nothing that a daemon says. */
final class Causes {
    private static final long SECOND = 1000 * World.MS;
    private static final long LINGER_NS = 30 * SECOND;
    private static final long DRAIN_NS = 10 * SECOND;

    /** The time to dial again, at the default {@code peers.retry-interval-ms}, and to exchange something. */
    private static final long REDIAL_NS = 3 * SECOND;

    /** The time for which a message is on its way in a healthy mesh. */
    private static final long IN_TRANSIT_NS = SECOND / 10;

    private final Simulation sim;
    private final Timeline timeline;
    private final Collection<Daemon> daemons;

    /** The faults with the reactions to them. Faults in different periods must not add up. */
    private final List<Period> disturbed;

    Causes(Simulation sim) {
        this.sim = sim;
        timeline = sim.timeline;
        daemons = sim.daemons.values();
        disturbed = timeline.periods(span -> true, Checker.SETTLE.toNanos());
    }

    /** The log with the message was lost before the subscriber could read it, the subscriber was away too long, or the log was full. */
    boolean explainLoss(Subscriber subscriber, Publication message) {
        return lossesOfLog(message.origin).stream()
                        .anyMatch(lost -> lost.endNs - message.answeredNs < IN_TRANSIT_NS
                                || isSamePeriod(message.answeredNs, lost.endNs))
                || longSilences(subscriber, message.origin).stream()
                        .anyMatch(away -> away.overlaps(message.sentNs, message.answeredNs + IN_TRANSIT_NS)
                                || isSamePeriod(message.answeredNs, away.fromNs()))
                || mayOverflowLog(message.origin);
    }

    /** Nobody can know what a node has published last if it was killed or is silent. */
    boolean explainGap(Subscriber subscriber, long atNs) {
        Set<Daemon> origins = new HashSet<>();
        sim.ledger
                .all()
                .filter(message -> message.origin != null && Topic.matches(subscriber.filter, message.topic))
                .forEach(message -> origins.add(message.origin));
        Predicate<Daemon> isRecent = lost -> lost.stopNs <= atNs
                && (isSamePeriod(lost.endNs, atNs)
                        || isSamePeriod(lost.endNs, atNs - LINGER_NS)
                        || atNs - lost.endNs <= Checker.LAST_NOTICE.toNanos());
        return origins.stream().flatMap(origin -> lossesOfLog(origin).stream()).anyMatch(isRecent)
                || daemons.stream().filter(this::hasEndedSilently).anyMatch(isRecent)
                || longSilences(subscriber, null).stream()
                        .anyMatch(away -> away.fromNs() + LINGER_NS <= atNs && isSamePeriod(away.fromNs(), atNs));
    }

    /** A publisher that leaves a node which is frozen or cut off can overtake the messages that wait there. */
    boolean explainOvertaking(Publication late, long arrivalNs, Publication early) {
        return late.origin != early.origin
                && timeline.any(
                        span -> span.silences() && span.touches(late.origin.ip),
                        late.sentNs - Checker.SETTLE.toNanos(),
                        arrivalNs);
    }

    /** Both holders of a job ended before another copy could be made, or a drain had nowhere to put it. */
    boolean explainUndone(Publication job) {
        for (Daemon last : daemons) {
            if (last.end == null || last.endNs < job.sentNs || (last != job.origin && job.origin.endNs > last.endNs)) {
                continue;
            }
            boolean hadNoCopy = !hasHadCompany(last, last.endNs - Checker.SETTLE.toNanos(), last.endNs)
                    || hasLostAnotherBefore(last);
            if (last.wasKilled() ? hadNoCopy : hasDrainedAlone(last) || lacksRoom(last)) {
                return true;
            }
        }
        return false;
    }

    /** Without failures, a job is done exactly once. */
    boolean explainRepetition(Period one, Period other) {
        Period first = one.fromNs() <= other.fromNs() ? one : other;
        Period second = one.fromNs() <= other.fromNs() ? other : one;
        return disturbed.stream().anyMatch(period -> period.overlaps(first.fromNs(), second.fromNs()))
                && timeline.any(
                        span -> span.kind != Kind.START, first.fromNs() - Checker.SETTLE.toNanos(), second.fromNs());
    }

    /** Whether a drain was unable to place what it had, so that it must log an error. */
    boolean explainLeftovers(Daemon daemon) {
        return daemon.stopNs != Timeline.OPEN && (hasDrainedAlone(daemon) || lacksRoom(daemon));
    }

    /** The ends by which the log of an origin may have been lost: its own, or after its drain that of any possible heir. */
    private List<Daemon> lossesOfLog(Daemon origin) {
        if (origin.end == null) {
            return List.of();
        }
        return daemons.stream()
                .filter(daemon -> daemon == origin || (!origin.wasKilled() && daemon.endNs >= origin.stopNs))
                .filter(daemon -> daemon.wasKilled() || (daemon.end != null && hasDrainedAlone(daemon)))
                .toList();
    }

    private boolean hasEndedSilently(Daemon daemon) {
        return daemon.end == Kind.VANISH
                || (daemon.end != null
                        && timeline.any(
                                span -> span.kind == Kind.CUT && span.touches(daemon.ip),
                                daemon.stopNs - REDIAL_NS,
                                daemon.endNs + REDIAL_NS));
    }

    /** The times in which a subscriber may not have reached an origin, or any node for null, for {@code history.linger-ms}. */
    private List<Period> longSilences(Subscriber subscriber, Daemon origin) {
        Predicate<Span> concerns = span -> origin == null
                || origin.end != null
                || span.touches(origin.ip)
                || subscriber.machines.stream().anyMatch(span::touches);
        return timeline.periods(span -> span.silences() && concerns.test(span), REDIAL_NS).stream()
                .filter(period -> period.toNs() - period.fromNs() >= LINGER_NS)
                .toList();
    }

    private boolean mayOverflowLog(Daemon origin) {
        return sim.ledger
                        .all()
                        .filter(message -> message.origin == origin)
                        .mapToLong(message -> message.bytes + 90L)
                        .sum()
                > origin.logBytes();
    }

    /** Whether, throughout a time, every other running daemon was in reach, and there was one. */
    private boolean hasHadCompany(Daemon daemon, long fromNs, long toNs) {
        return daemons.stream()
                        .anyMatch(other -> other != daemon
                                && other.startNs <= Math.max(fromNs, daemon.startNs)
                                && other.stopNs > toNs)
                && !timeline.any(
                        span -> (span.silences() || span.kind == Kind.SLOW)
                                && (span.kind == Kind.PAUSE || span.touches(daemon.ip)),
                        fromNs,
                        toNs);
    }

    private boolean hasLostAnotherBefore(Daemon daemon) {
        return daemons.stream()
                .anyMatch(other -> other != daemon
                        && other.wasKilled()
                        && other.endNs <= daemon.endNs
                        && daemon.endNs - other.endNs <= Checker.SETTLE.toNanos());
    }

    /** Whether no daemon that stayed was in reach for long enough during the time that a drain may take. */
    private boolean hasDrainedAlone(Daemon daemon) {
        for (long fromNs = daemon.stopNs;
                fromNs + REDIAL_NS <= daemon.stopNs + DRAIN_NS - SECOND;
                fromNs += SECOND / 4) {
            long beginNs = fromNs;
            long endNs = fromNs + REDIAL_NS;
            if (daemons.stream()
                    .anyMatch(other -> other != daemon
                            && other.startNs <= beginNs
                            && other.stopNs > endNs
                            && !timeline.any(span -> span.separates(daemon.ip, other.ip), beginNs, endNs))) {
                return false;
            }
        }
        return true;
    }

    /** Whether the open jobs exceeded the backlogs of the daemons that stayed in reach. */
    private boolean lacksRoom(Daemon daemon) {
        long openBytes = sim.ledger.groups.values().stream()
                .flatMap(group -> sim.ledger
                        .all()
                        .filter(job -> job.isConfirmed()
                                && job.sentNs <= daemon.endNs
                                && group.isOwed(job)
                                && (!group.done.containsKey(job)
                                        || group.done.get(job).get(0).toNs() > daemon.stopNs)))
                .mapToLong(job -> job.bytes + 300L)
                .sum();
        long heirs = daemons.stream()
                .filter(other -> other != daemon
                        && other.startNs <= daemon.stopNs
                        && other.stopNs > daemon.endNs
                        && !timeline.any(span -> span.separates(daemon.ip, other.ip), daemon.stopNs, daemon.endNs))
                .count();
        return openBytes > Math.max(1, heirs) * daemon.backlogBytes();
    }

    private boolean isSamePeriod(long oneNs, long otherNs) {
        return disturbed.stream().anyMatch(period -> period.contains(oneNs) && period.contains(otherNs));
    }
}
