package io.nexusd.sim;

import static io.nexusd.sim.Reach.IN_TRANSIT_NS;
import static io.nexusd.sim.Reach.REDIAL_NS;
import static io.nexusd.sim.Reach.SECOND;

import io.nexusd.model.Topic;
import io.nexusd.sim.Subscriber.Gap;
import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.Timeline.Period;
import io.nexusd.sim.Timeline.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The limits of the promises in docs/concepts/safety.md and docs/clients/mqtt.md, judged by the daemons that held a message and by the faults between them. */
final class Causes {
    private static final long LINGER_NS = 30 * SECOND;

    /** How long a node looks for a log that another member has named. */
    private static final long SEARCH_NS = 5 * SECOND;

    private final Simulation sim;
    private final Timeline timeline;
    private final Collection<Daemon> daemons;
    private final Reach reach;
    private final Reach servers;
    private final Excuses excuses;
    private final Map<Daemon, Contents> contents = new HashMap<>();

    Causes(Simulation sim, Reach reach, Excuses excuses) {
        this.excuses = excuses;
        this.sim = sim;
        this.reach = reach;
        servers = reach.ofServers();
        timeline = sim.timeline;
        daemons = sim.daemons.values();
    }

    /** The log with the message was lost before the subscriber could read it, the subscriber was away too long, or the log was full. */
    boolean explainLoss(Receiver subscriber, Publication message) {
        LongPredicate isHinderedUntil = isHindered(subscriber, message);
        return excuses.apply(
                        Excuse.LOG_LOST,
                        lossesOfLog(message.origin).stream()
                                .filter(lost -> lost.heldAlone.logs().contains(message.origin)
                                        || hasVanishedAsHeir(lost, message.origin))
                                .anyMatch(lost -> lost.endNs - message.answeredNs < IN_TRANSIT_NS
                                        || isHinderedUntil.test(lost.endNs)))
                || excuses.apply(
                        Excuse.LOG_OUT_OF_REACH,
                        longSilences(subscriber, message.origin).stream()
                                .anyMatch(away -> away.overlaps(message.sentNs, message.answeredNs + IN_TRANSIT_NS)
                                        || isHinderedUntil.test(away.fromNs())))
                || excuses.apply(Excuse.LOG_FULL, hasOverflowed(message));
    }

    /** The last daemon with a retained message on this topic ended before another one could fetch it. */
    boolean explainForgotten(Publication message) {
        return excuses.apply(
                Excuse.RETAINED_MESSAGE_LOST,
                servers.daemons().stream()
                        .filter(last -> !reach.hasLeftItsDisk(last) || hasMissedTheCommit(last, message))
                        .anyMatch(last -> last.heldAlone.messages().stream()
                                .filter(held -> held.topic.equals(message.topic))
                                .anyMatch(held -> last.endNs - held.sentNs < IN_TRANSIT_NS
                                        || !servers.hasHadCompany(
                                                last, last.endNs - Checker.SETTLE.toNanos(), last.endNs))));
    }

    /** The disk of this daemon could not store the message, and the other disk with the message or a later one was destroyed. */
    private boolean hasMissedTheCommit(Daemon last, Publication message) {
        return !reach.hasSaved(last)
                && daemons.stream()
                        .anyMatch(other -> other.hasDisk
                                && !other.keepsDisk()
                                && other.held.messages().stream()
                                        .anyMatch(held ->
                                                held.topic.equals(message.topic) && held.sentNs >= message.sentNs));
    }

    /** Whether faults on its path have held a message up, from its transit until a given time. */
    private LongPredicate isHindered(Receiver subscriber, Publication message) {
        List<Period> waits = new ArrayList<>(subscriber.outages());
        // Its publishers may have moved to this origin, so their order makes all messages wait for an heir of its log.
        daemons.stream()
                .filter(daemon -> daemon.wasKilled() && daemon.stopNs < daemon.endNs)
                .filter(daemon -> hasTopicsOf(daemon, subscriber))
                .forEach(daemon -> waits.add(new Period(daemon.stopNs, daemon.endNs)));
        List<Period> hindered = timeline.periods(onPath(subscriber, message.origin), waits, Checker.SETTLE.toNanos());
        List<Period> all =
                Stream.concat(hindered.stream(), searchesForLogs(subscriber)).toList();
        return untilNs -> all.stream()
                .anyMatch(period -> period.overlaps(message.answeredNs, message.answeredNs + IN_TRANSIT_NS)
                        && period.contains(untilNs));
    }

    private boolean hasTopicsOf(Daemon origin, Receiver subscriber) {
        return sim.ledger.sentTo(origin).anyMatch(any -> Topic.matches(subscriber.filter, any.topic));
    }

    /**
     * A node that thaws still names the origins that have ended without its notice. A publisher may have moved from one of them, so the other nodes
     * hold newer messages back while they look for its log.
     */
    private Stream<Period> searchesForLogs(Receiver subscriber) {
        return timeline.spans().stream()
                .filter(span -> span.kind == Kind.PAUSE
                        && reach.isPartition(span)
                        && daemons.stream()
                                .anyMatch(origin -> origin.wasKilled()
                                        && origin.endNs > span.fromNs - Reach.FROZEN_NS - SECOND
                                        && origin.endNs < span.toNs
                                        && hasTopicsOf(origin, subscriber)))
                .map(span -> new Period(span.toNs, span.toNs + SEARCH_NS));
    }

    /** The faults of a subscriber, of its nodes, and of the daemons that have held the log of an origin. In a sparse mesh, others relay for them. */
    private Predicate<Span> onPath(Receiver subscriber, Daemon origin) {
        Set<String> machines = new HashSet<>(subscriber.machines);
        daemons.stream()
                .filter(daemon -> sim.isSparse() || contentsOf(daemon).logs().contains(origin))
                .forEach(holder -> machines.add(holder.ip));
        return span -> machines.stream().anyMatch(span::touches);
    }

    /** Whether a gap tells the subscriber of this loss. */
    boolean covers(Gap gap, Publication message) {
        if (message.origin.hasId(gap.source())) {
            // A node that is reported as lost may publish on behind a partition, and end there.
            return gap.atNs() >= message.sentNs || (gap.isOfLostNode() && message.origin.end != null);
        }
        return (gap.atNs() >= message.sentNs || hasStayedLost(gap, message.origin))
                && (gap.source().isEmpty() || reach.mayNotKnow(gap.reporter(), message.origin, gap.atNs()));
    }

    /** A node that has never met an origin reports it without a name, and learns no more if that one ends behind the partition. */
    private boolean hasStayedLost(Gap gap, Daemon origin) {
        return gap.source().isEmpty()
                && origin.end != null
                && origin.startNs < gap.reporter().startNs
                && reach.isApart(origin.ip, gap.reporter().ip, gap.reporter().startNs, origin.endNs);
    }

    /** The origin ended behind a partition, without a word to the subscription since its first matching message. */
    boolean explainSilence(Subscriber subscriber, Publication message) {
        Daemon origin = message.origin;
        long firstNs = sim.ledger
                .from(origin)
                .filter(any -> any.isConfirmed() && Topic.matches(subscriber.filter, any.topic))
                .mapToLong(any -> any.answeredNs)
                .min()
                .orElseThrow();
        long sinceNs = Math.max(firstNs, subscriber.sinceNs);
        boolean hasWitness = subscriber.sinceNs < firstNs
                && daemons.stream().anyMatch(other -> reach.isWitness(other, origin, firstNs));
        return origin.end != null
                && !hasWitness
                && subscriber.machines.stream()
                        .anyMatch(machine -> reach.isApart(origin.ip, machine, sinceNs, origin.endNs));
    }

    /** Nobody can know what a node has published last if it was killed or is silent. */
    boolean explainGap(Subscriber subscriber, Gap gap) {
        return daemons.stream()
                .filter(source -> gap.source().isEmpty() || source.hasId(gap.source()))
                .anyMatch(source -> isGone(subscriber, source, gap)
                        || reach.isStranger(gap.reporter(), source, gap.atNs())
                        || longSilences(subscriber, source).stream()
                                .anyMatch(away -> away.fromNs() + LINGER_NS <= gap.atNs()
                                        && gap.atNs() - away.toNs() <= Checker.LAST_GAP.toNanos()));
    }

    private boolean isGone(Subscriber subscriber, Daemon source, Gap gap) {
        if (source.stopNs > gap.atNs()) {
            return false;
        }
        List<String> topics =
                sim.ledger.sentTo(source).map(message -> message.topic).toList();
        // The heir of a log tells of the drain as soon as it is in reach. An origin without a log has none.
        long untoldUntilNs = topics.isEmpty() ? Math.min(source.endNs, gap.atNs()) : gap.atNs();
        boolean mayMatch =
                hasEndedSilently(source) || topics.stream().anyMatch(topic -> Topic.matches(subscriber.filter, topic));
        return reach.mayNotKnow(gap.reporter(), source, gap.atNs())
                || mayBeReportedAsSilent(source, gap)
                || (!source.wasKilled() && reach.isApart(source.ip, gap.reporter().ip, source.stopNs, untoldUntilNs))
                || (mayMatch && lossesOfLog(source).stream().anyMatch(lost -> lost.stopNs <= gap.atNs()));
    }

    /** A member that could not see how a node ended takes it for silent: it was cut off from its drain, or frozen when its kill could be seen. A sparse mesh relays that. */
    private boolean mayBeReportedAsSilent(Daemon source, Gap gap) {
        Predicate<Span> hides =
                span -> source.wasKilled() ? span.kind == Kind.PAUSE : span.kind == Kind.CUT && span.touches(source.ip);
        long noticedNs = source.stopNs + reach.delayNs(source.ip, gap.reporter().ip, source.stopNs);
        return timeline.any(
                span -> hides.test(span)
                        && (sim.isSparse() || (source.wasKilled() && span.touches(gap.reporter().ip)))
                        && span.fromNs <= noticedNs
                        && span.toNs >= source.endNs
                        && span.toNs - span.fromNs > Checker.SETTLE.toNanos() / 2
                        && span.toNs <= gap.atNs(),
                source.stopNs,
                Math.max(source.endNs, noticedNs));
    }

    /** Whether a message was published during an MQTT session. */
    boolean isDueWithin(Period session, Publication message) {
        boolean mayPrecedeInterest = message.sentNs - session.fromNs() < REDIAL_NS
                && timeline.any(
                        span -> span.kind == Kind.SLOW && (sim.isSparse() || span.touches(message.origin.ip)),
                        session.fromNs(),
                        message.sentNs);
        return session.contains(message.sentNs) && !mayPrecedeInterest;
    }

    /** The session ended while the message was on its way there. {@link #explainEnd} judges that end. */
    boolean explainLoss(MqttSubscriber device, Period session, Publication message) {
        return excuses.apply(
                        Excuse.MESSAGE_ENDED_WITH_SESSION,
                        session.toNs() != Timeline.OPEN
                                && (message.answeredNs + IN_TRANSIT_NS >= session.toNs()
                                        || isHindered(device, message).test(session.toNs())))
                || explainLoss(device, message);
    }

    /** An MQTT session has one copy. A client that cannot get it from the node that has it gets a new one. */
    boolean explainEnd(MqttSubscriber.Loss loss) {
        return excuses.apply(
                        Excuse.SESSION_LOST, loss.holders().stream().anyMatch(holder -> hasEndedWith(holder, loss)))
                || excuses.apply(
                        Excuse.SESSION_OUT_OF_REACH,
                        loss.holders().stream()
                                .anyMatch(holder -> reach.hasLostFirstDial(loss.successor(), holder, loss.noticedNs())
                                        || timeline.any(
                                                span -> span.separates(holder.ip, loss.successor().ip),
                                                loss.noticedNs() - Checker.SETTLE.toNanos(),
                                                loss.noticedNs())));
    }

    private boolean hasEndedWith(Daemon holder, MqttSubscriber.Loss loss) {
        if (holder.isSidecar) {
            return holder.stopNs <= loss.noticedNs()
                    && !servers.hasHadCompany(holder, holder.stopNs - Checker.SETTLE.toNanos(), holder.stopNs);
        }
        boolean hasItsDisk = holder.hasDisk
                && holder.diskLostNs > loss.noticedNs()
                && holder.ip.equals(loss.successor().ip)
                && loss.holders().size() == 1;
        return !hasItsDisk
                && ((holder.wasKilled() && holder.endNs <= loss.noticedNs())
                        || (holder.stopNs <= loss.noticedNs()
                                && (servers.hasDrainedAlone(holder) || servers.hasSavedAlone(holder))));
    }

    /** A publisher that leaves a node which is frozen, cut off or killed can overtake the messages that wait there or at its heir, on a slow link or for its dial. */
    boolean explainOvertaking(Receiver subscriber, Publication late, long arrivalNs, Publication early) {
        Predicate<Span> delays = span -> span.separates(late.origin.ip, early.origin.ip)
                || hidesHeir(span, subscriber, late.origin)
                || (span.kind == Kind.PAUSE
                        && late.origin.wasKilled()
                        && subscriber.machines.stream().anyMatch(span::touches))
                || (span.touches(late.origin.ip)
                        && (span.silences() || (span.kind == Kind.SLOW && late.origin.wasKilled())));
        boolean precedesLink = daemons.stream()
                .anyMatch(daemon -> subscriber.machines.contains(daemon.ip)
                        && (reach.isJoining(daemon, late.origin, late.sentNs)
                                || reach.isJoining(late.origin, daemon, late.answeredNs)));
        return late.origin != early.origin
                && (precedesLink
                        || waitsOnLoneDisk(late, early)
                        || timeline.any(delays, late.sentNs - Checker.SETTLE.toNanos(), arrivalNs));
    }

    /** Whether only the disk of a killed server had a message when its publisher sent a later one. */
    private boolean waitsOnLoneDisk(Publication late, Publication early) {
        return sim.hasDisks()
                && late.origin.wasKilled()
                && late.origin.endNs <= early.sentNs
                && daemons.stream()
                        .noneMatch(other -> other != late.origin
                                && other.startNs <= late.origin.endNs
                                && other.endNs > late.answeredNs);
    }

    /** Whether a fault keeps a subscriber from a daemon that has inherited the log of an origin. */
    private boolean hidesHeir(Span span, Receiver subscriber, Daemon origin) {
        return span.toNs > origin.stopNs
                && daemons.stream()
                        .filter(heir ->
                                !heir.equals(origin) && contentsOf(heir).logs().contains(origin))
                        .anyMatch(heir ->
                                subscriber.machines.stream().anyMatch(machine -> span.separates(heir.ip, machine)));
    }

    /** A partition has left a second copy of a session, which lacks what preceded the SUBACK or the end of a server, or what the log has not yielded in time. */
    boolean explainMerge(Receiver device, Publication late, long arrivalNs) {
        return (late.sentNs < device.sinceNs
                        || arrivalNs - late.sentNs >= 2 * LINGER_NS
                        || !servers.ended(late.sentNs, arrivalNs).isEmpty()
                        || longSilences(device, late.origin).stream()
                                .anyMatch(away ->
                                        away.contains(late.answeredNs) && away.toNs() - late.answeredNs >= LINGER_NS))
                && (sim.hasDisks() || sim.nodes().stream().anyMatch(SimNode::isSidecar))
                && timeline.any(
                        span -> reach.isPartition(span)
                                && device.machines.stream().anyMatch(span::touches),
                        late.sentNs,
                        arrivalNs);
    }

    /** The ends by which the log of an origin may have been lost: those of its holders. */
    private List<Daemon> lossesOfLog(Daemon origin) {
        if (origin.end == null) {
            return List.of();
        }
        return daemons.stream()
                .filter(daemon -> daemon.held.logs().contains(origin))
                .filter(daemon -> daemon.wasKilled()
                        || (daemon.end != null && (reach.hasDrainedAlone(daemon) || reach.hasLostItsHeir(daemon))))
                .toList();
    }

    /** The other holders of a log had drained to their end before they could notice the silence of this one. */
    private boolean hasVanishedAsHeir(Daemon heir, Daemon origin) {
        return heir.end == Kind.VANISH
                && daemons.stream()
                        .filter(other -> contentsOf(other).logs().contains(origin))
                        .allMatch(other -> other.endNs < heir.endNs + REDIAL_NS);
    }

    private Contents contentsOf(Daemon daemon) {
        return daemon.end == null
                ? contents.computeIfAbsent(daemon, running -> Contents.of(sim, running))
                : daemon.held;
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
        Predicate<Span> concerns = onPath(subscriber, origin);
        return timeline.periods(span -> span.silences() && concerns.test(span), REDIAL_NS).stream()
                .filter(period -> period.toNs() - period.fromNs() >= LINGER_NS)
                .toList();
    }

    /** Whether the origin has published more than its log holds, within the age of the log around a message. */
    private boolean hasOverflowed(Publication message) {
        return sim.ledger
                        .from(message.origin)
                        .filter(any -> Math.abs(any.sentNs - message.sentNs) <= 2 * LINGER_NS)
                        .mapToLong(any -> any.bytes + 90L)
                        .sum()
                > message.origin.logBytes();
    }
}
