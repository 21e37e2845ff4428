package io.nexusd.sim;

import io.nexusd.model.Topic;
import io.nexusd.sim.Subscriber.Gap;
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
    boolean explainLoss(Receiver subscriber, Publication message) {
        return lossesOfLog(message.origin).stream()
                        .anyMatch(lost -> lost.endNs - message.answeredNs < IN_TRANSIT_NS
                                || isSamePeriod(message.answeredNs, lost.endNs))
                || longSilences(subscriber, message.origin).stream()
                        .anyMatch(away -> away.overlaps(message.sentNs, message.answeredNs + IN_TRANSIT_NS)
                                || isSamePeriod(message.answeredNs, away.fromNs()))
                || mayOverflowLog(message.origin);
    }

    /** Whether a gap tells the subscriber of this loss. */
    boolean covers(Gap gap, Publication message) {
        if (message.origin.hasId(gap.source())) {
            // A node that is reported as lost may publish on behind a partition, and end there.
            return gap.atNs() >= message.sentNs || (gap.isOfLostNode() && message.origin.end != null);
        }
        return gap.atNs() >= message.sentNs && (gap.source().isEmpty() || mayNotKnow(gap.reporter(), message.origin));
    }

    /** A node announces a topic with its first message there. If it ends before that note has left, nobody knows of a loss. */
    boolean explainSilence(Subscriber subscriber, Publication message) {
        Daemon origin = message.origin;
        long firstNs = sim.ledger
                .all()
                .filter(any -> any.origin == origin && any.isConfirmed() && Topic.matches(subscriber.filter, any.topic))
                .mapToLong(any -> any.answeredNs)
                .min()
                .orElseThrow();
        return origin.end != null
                && (origin.endNs - firstNs < IN_TRANSIT_NS
                        || subscriber.machines.stream()
                                .anyMatch(machine -> isApart(origin.ip, machine, firstNs, origin.endNs)));
    }

    /** Whether two machines had no time to talk between two moments. */
    private boolean isApart(String one, String other, long fromNs, long toNs) {
        return timeline.periods(span -> span.separates(one, other), REDIAL_NS).stream()
                .anyMatch(period -> period.contains(fromNs + IN_TRANSIT_NS) && period.contains(toNs));
    }

    /** Nobody can know what a node has published last if it was killed or is silent. */
    boolean explainGap(Subscriber subscriber, Gap gap) {
        return daemons.stream()
                .filter(source -> gap.source().isEmpty() || source.hasId(gap.source()))
                .anyMatch(source -> isGone(subscriber, source, gap)
                        || longSilences(subscriber, source).stream()
                                .anyMatch(away -> away.fromNs() + LINGER_NS <= gap.atNs()
                                        && isSamePeriod(away.fromNs(), gap.atNs())));
    }

    private boolean isGone(Subscriber subscriber, Daemon source, Gap gap) {
        boolean isUnknown = mayNotKnow(gap.reporter(), source);
        boolean mayMatch = isUnknown
                || hasEndedSilently(source)
                || sim.ledger
                        .all()
                        .anyMatch(
                                message -> message.origin == source && Topic.matches(subscriber.filter, message.topic));
        return source.stopNs <= gap.atNs()
                && (isUnknown
                        || (mayMatch && lossesOfLog(source).stream().anyMatch(lost -> lost.stopNs <= gap.atNs())));
    }

    /** Whether what one daemon knew when it stopped may not have reached another one, directly or through others. */
    private boolean mayNotKnow(Daemon reporter, Daemon source) {
        Set<Daemon> informed = new HashSet<>(Set.of(source));
        boolean hasGrown = source.end != null;
        while (hasGrown) {
            hasGrown = informed.addAll(daemons.stream()
                    .filter(other ->
                            informed.stream().anyMatch(one -> haveTalked(one, other, source.stopNs - REDIAL_NS)))
                    .toList());
        }
        return source.end != null && !informed.contains(reporter);
    }

    /** Whether two daemons ran in each other's reach for a while after some time. */
    private boolean haveTalked(Daemon one, Daemon other, long afterNs) {
        long lastNs = Math.min(Math.min(one.stopNs, other.stopNs), sim.world.nowNs()) - REDIAL_NS;
        for (long fromNs = Math.max(afterNs, Math.max(one.startNs, other.startNs));
                fromNs <= lastNs;
                fromNs += SECOND) {
            if (!timeline.any(span -> span.separates(one.ip, other.ip), fromNs - REDIAL_NS, fromNs + REDIAL_NS)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a message was published during an MQTT session, and no fault kept it from there until the session ended. */
    boolean isDueWithin(Period session, Publication message) {
        return session.contains(message.sentNs)
                && message.answeredNs + IN_TRANSIT_NS < session.toNs()
                && !isSamePeriod(message.answeredNs, session.toNs());
    }

    /** An MQTT session has one copy. A client that cannot get it from the node that has it gets a new one. */
    boolean explainEnd(MqttSubscriber.Loss loss) {
        Daemon holder = loss.holder();
        Predicate<Daemon> mayHold = daemon -> daemon == holder
                || (holder.stopNs <= loss.noticedNs() && !holder.wasKilled() && daemon.endNs >= holder.stopNs);
        return daemons.stream()
                .filter(mayHold)
                .anyMatch(daemon -> (daemon.wasKilled() && daemon.endNs <= loss.noticedNs())
                        || (daemon.stopNs <= loss.noticedNs() && hasDrainedAlone(daemon))
                        || timeline.any(
                                span -> span.separates(daemon.ip, loss.successor().ip),
                                loss.noticedNs() - Checker.SETTLE.toNanos(),
                                loss.noticedNs()));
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
        long ends = daemons.stream()
                .filter(daemon -> daemon.end != null && daemon.endNs >= job.sentNs)
                .count();
        for (Daemon last : daemons) {
            if (last.end == null || last.endNs < job.sentNs || (last != job.origin && job.origin.stopNs > last.endNs)) {
                continue;
            }
            boolean hadNoCopy = !hasHadCompany(last, last.endNs - Checker.SETTLE.toNanos(), last.endNs)
                    || hasLostAnotherBefore(last);
            if (last.wasKilled()
                    ? hadNoCopy && ends >= job.receipt.copies()
                    : hasDrainedAlone(last) || lacksRoom(last)) {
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

    /** Whether a drain was unable to place what it had, or the copies of a node that was killed meanwhile, so that it must log an error. */
    boolean explainLeftovers(Daemon daemon) {
        return daemon.stopNs != Timeline.OPEN
                && (hasDrainedAlone(daemon)
                        || lacksRoom(daemon)
                        || daemons.stream()
                                .anyMatch(other -> other.wasKilled()
                                        && other.endNs >= daemon.stopNs
                                        && other.endNs <= daemon.endNs
                                        && isAloneFrom(other.endNs, daemon)));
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
                                span -> span.silences() && span.touches(daemon.ip),
                                daemon.stopNs - REDIAL_NS,
                                daemon.endNs + REDIAL_NS));
    }

    /** The times in which a subscriber may not have reached an origin for {@code history.linger-ms}. */
    private List<Period> longSilences(Receiver subscriber, Daemon origin) {
        Predicate<Span> concerns = span -> origin.end != null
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
        return isAloneFrom(daemon.stopNs, daemon);
    }

    private boolean isAloneFrom(long sinceNs, Daemon daemon) {
        for (long fromNs = sinceNs; fromNs + REDIAL_NS <= daemon.stopNs + DRAIN_NS - SECOND; fromNs += SECOND / 4) {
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
