package io.nexusd.sim;

import io.nexusd.client.SubscriptionEvent;
import io.nexusd.sim.Receiver.Timed;
import io.nexusd.sim.world.Journal;
import io.nexusd.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/** Compares what the applications got with what was confirmed to them, after the mesh has recovered. {@link Excuse} lists the exceptions. */
final class Checker {
    /** The time to notice a failure and to react to it: twice {@code discovery.peer-timeout-ms}. */
    static final Duration SETTLE = Duration.ofSeconds(10);

    /** The time after which a silent node is reported as lost, with {@link #SETTLE} to spare. */
    static final Duration LAST_NOTICE = Duration.ofSeconds(45);

    /** The time after which a node that cannot find its mesh reports what it cannot recover, with {@link #SETTLE} to spare. */
    static final Duration LAST_GAP = Duration.ofSeconds(90);

    private static final long VERSION_TICK_NS = 2 * World.MS;

    private final Simulation sim;
    private final Excuses excuses;
    private final Reach reach;
    private final Causes causes;
    private final DrainCauses drainCauses;
    private final LossRule lossRule;
    private final RepeatRule repeatRule;
    private final List<String> violations = new ArrayList<>();

    Checker(Simulation sim, Excuses excuses) {
        this.excuses = excuses;
        this.sim = sim;
        reach = new Reach(sim);
        causes = new Causes(sim, reach, excuses);
        drainCauses = new DrainCauses(sim, reach);
        lossRule = new LossRule(sim, reach);
        repeatRule = new RepeatRule(sim, reach);
    }

    /** Whether nothing is missing that has yet to arrive or to be reported. */
    boolean isSettled() {
        checkAbsences();
        return violations.isEmpty()
                && sim.nodes().stream().filter(SimNode::isUp).allMatch(node -> openJobs(node) == 0);
    }

    private void checkAbsences() {
        sim.ledger.subscribers.forEach(this::checkLosses);
        sim.ledger.devices.forEach(this::checkLosses);
        checkRetained();
        sim.ledger.models.forEach(
                model -> model.checkAbsences((what, cases) -> report(Subsystem.SESSIONS, what, cases), excuses));
        sim.ledger.states.forEach(state -> state.check((what, cases) -> report(Subsystem.RETAINED, what, cases)));
        for (Ledger.Group group : sim.ledger.groups.values()) {
            report(
                    Subsystem.JOBS,
                    "jobs lost for " + group.name,
                    sim.ledger
                            .undone(group)
                            .flatMap(job -> lossRule.objection(job).map(why -> job + ": " + why).stream()));
        }
    }

    List<String> violations() {
        checkAbsences();
        for (Subscriber subscriber : sim.ledger.subscribers) {
            checkArrivals(subscriber);
            checkEvents(subscriber);
        }
        for (MqttSubscriber device : sim.ledger.devices) {
            checkArrivals(device);
            report(Subsystem.SESSIONS, "duplicates on one connection of " + device.name(), device.repeated.stream());
            report(
                    Subsystem.SESSIONS,
                    "sessions lost without a cause for " + device.name(),
                    device.losses.stream().filter(loss -> !causes.explainEnd(loss)));
        }
        sim.ledger.groups.values().forEach(this::checkRepetitions);
        PublishRules publishes = new PublishRules(sim);
        report(
                Subsystem.JOBS,
                "refused publishes that had an effect",
                publishes.effectiveRefusals().map(one -> one + ": " + one.failure));
        report(Subsystem.JOBS, "jobs that waited for one sick server", publishes.stalledJobs(RandomRun.UNATTENDED));
        report(Subsystem.JOBS, "jobs without a second copy", sim.copyRule.late().stream());
        sim.ledger.models.forEach(
                model -> model.checkRuns((what, cases) -> report(Subsystem.JOB_OPTIONS, what, cases), excuses));
        report(
                Subsystem.NODE,
                "exceeded budgets",
                sim.daemons.values().stream()
                        .filter(daemon -> daemon.overdraft != null)
                        .map(daemon -> daemon.host.name() + " held " + daemon.overdraft));
        report(
                Subsystem.NODE,
                "errors in logs",
                sim.world.journal().lines().stream().filter(this::isUnexpected));
        sim.nodes().stream().filter(SimNode::isUp).forEach(this::checkAccounts);
        return violations;
    }

    private void checkArrivals(Receiver subscriber) {
        Set<Publication> seen = new HashSet<>();
        Map<List<Object>, Publication> latest = new HashMap<>();
        List<Publication> repeated = new ArrayList<>();
        List<String> overtaken = new ArrayList<>();
        for (Timed<Publication> arrival : subscriber.arrivals) {
            Publication message = arrival.what();
            if (!seen.add(message)) {
                repeated.add(message);
            } else if (message.isConfirmed()) {
                Publication last = latest.merge(
                        List.of(message.publisher, message.topic), message, (a, b) -> a.number > b.number ? a : b);
                if (last != message
                        && !excuses.apply(
                                Excuse.NEW_MQTT_SESSION_REORDERS,
                                subscriber.hasStartedOver(message.sentNs, arrival.atNs()))
                        && !excuses.apply(
                                Excuse.MERGED_SESSION_REORDERS,
                                subscriber instanceof MqttSubscriber device
                                        && (device.hasContinuedAnOutdatedCopy(message.sentNs, arrival.atNs())
                                                || causes.explainMerge(device, message, arrival.atNs())))
                        && !excuses.apply(
                                Excuse.RECOVERY_BEFORE_SUBACK_REORDERS,
                                subscriber instanceof MqttSubscriber device
                                        && device.hasRecoveredEarlier(message, arrival.atNs()))
                        && !excuses.apply(
                                Excuse.PUBLISHER_CHANGED_NODES,
                                causes.explainOvertaking(subscriber, message, arrival.atNs(), last))) {
                    overtaken.add(message + " after " + last);
                }
            }
        }
        report(Subsystem.MESSAGES, "duplicates for " + subscriber.name(), repeated.stream());
        report(Subsystem.MESSAGES, "messages out of order for " + subscriber.name(), overtaken.stream());
    }

    private void checkLosses(Subscriber subscriber) {
        List<Publication> lost =
                sim.ledger.absent(subscriber).filter(Publication::isConfirmed).toList();
        report(
                Subsystem.MESSAGES,
                "messages lost without a gap for " + subscriber.name(),
                lost.stream()
                        .filter(message -> subscriber.reported.stream().noneMatch(gap -> causes.covers(gap, message)))
                        .filter(message -> !excuses.apply(
                                Excuse.NO_GAP_BEHIND_PARTITION, causes.explainSilence(subscriber, message))));
        report(
                Subsystem.MESSAGES,
                "messages lost without a cause for " + subscriber.name(),
                lost.stream().filter(message -> !causes.explainLoss(subscriber, message)));
    }

    /** MQTT has no gaps, and what a session had not delivered ends with it. */
    private void checkLosses(MqttSubscriber device) {
        report(
                Subsystem.SESSIONS,
                "messages lost without a cause for " + device.name(),
                sim.ledger
                        .absent(device)
                        .filter(message -> message.isConfirmed()
                                && device.sessions.stream()
                                        .anyMatch(session -> causes.isDueWithin(session, message)
                                                && !causes.explainLoss(device, session, message))));
    }

    /** All nodes have the same retained messages, and none is older than the last confirmed one of its topic. */
    private void checkRetained() {
        List<Publication> confirmed = sim.ledger
                .all()
                .filter(message -> message.isRetained && message.isConfirmed())
                .toList();
        if (confirmed.isEmpty()) {
            return;
        }
        List<Set<Publication>> states = sim.nodes().stream()
                .filter(SimNode::isUp)
                .map(node -> Contents.of(sim, node.daemon()).messages().stream()
                        .filter(message -> message.isRetained)
                        .collect(Collectors.toSet()))
                .distinct()
                .toList();
        report(
                Subsystem.RETAINED,
                "further states of the retained messages",
                states.stream().skip(1));
        List<Publication> present = states.stream().flatMap(Set::stream).toList();
        report(
                Subsystem.RETAINED,
                "retained messages lost",
                confirmed.stream()
                        .filter(message -> present.stream().noneMatch(value -> mayReplace(value, message))
                                && !causes.explainForgotten(message)));
    }

    /** Versions are ordered by wall clocks, in milliseconds. A publish without a confirmation may take effect at any later time. */
    private boolean mayReplace(Publication value, Publication other) {
        return value.topic.equals(other.topic)
                && (!value.isConfirmed() || value.answeredNs + sim.timeline.skewNs + VERSION_TICK_NS >= other.sentNs);
    }

    private void checkEvents(Subscriber subscriber) {
        List<Publication> absent =
                sim.ledger.absent(subscriber).filter(Publication::isConfirmed).toList();
        report(
                Subsystem.MESSAGES,
                "gaps without a loss for " + subscriber.name(),
                subscriber.reported.stream()
                        .filter(gap -> absent.stream()
                                        .noneMatch(
                                                message -> message.sentNs <= gap.atNs() && causes.covers(gap, message))
                                && !excuses.apply(Excuse.GAP_WITHOUT_LOSS, causes.explainGap(subscriber, gap))));
        report(
                Subsystem.MESSAGES,
                "ends of " + subscriber.name(),
                subscriber.events().stream()
                        .filter(event -> event instanceof SubscriptionEvent.Ended
                                && subscriber.application().host.isAlive()));
    }

    /** A job starts again only after its handler has rejected it. */
    private void checkRepetitions(Ledger.Group group) {
        List<String> taken = new ArrayList<>();
        List<String> repeated = new ArrayList<>();
        group.runs.forEach((job, runs) -> {
            for (int i = 1; i < runs.size(); i++) {
                Worker.Run last = runs.get(i - 1);
                Worker.Run next = runs.get(i);
                boolean overlaps = next.startNs() < last.endNs();
                if (overlaps || group.done.getOrDefault(job, List.of()).contains(last)) {
                    repeatRule
                            .objection(group, job, last, next)
                            .ifPresent(why -> (overlaps ? taken : repeated).add(job + ": " + runs + ": " + why));
                }
            }
        });
        report(Subsystem.JOBS, "running jobs taken from their worker in " + group.name, taken.stream());
        report(Subsystem.JOBS, "finished jobs that ran again in " + group.name, repeated.stream());
    }

    private boolean isUnexpected(Journal.Line line) {
        if (line.level() != Level.ERROR) {
            return false;
        }
        Daemon daemon = sim.daemons.get(line.source());
        boolean reportsLeftovers = daemon != null
                && line.thrown() == null
                && line.atNs() >= daemon.stopNs
                && drainCauses.explainLeftovers(daemon);
        // A daemon that was frozen during a commit learns of the failure when it thaws.
        boolean reportsItsDisk = daemon != null
                && line.text().contains("data.dir")
                && sim.timeline.any(
                        span -> span.kind == Timeline.Kind.DISK && span.touches(daemon.ip),
                        reach.lastRanNs(daemon, line.atNs() - World.MS) - SETTLE.toNanos(),
                        line.atNs());
        boolean reportsDamage = daemon != null
                && line.text().contains("data.dir")
                && sim.timeline.any(
                        span -> span.kind == Timeline.Kind.DAMAGE && span.touches(daemon.ip), 0, line.atNs());
        return !excuses.apply(Excuse.ERROR_OF_DISK, reportsItsDisk || reportsDamage)
                && !excuses.apply(Excuse.ERROR_OF_DRAIN, reportsLeftovers);
    }

    private void checkAccounts(SimNode node) {
        long unaccounted = node.unaccounted();
        if (unaccounted != 0) {
            // The handler of a deleted job can end at any time, and the number of queued messages is up to a second
            // old.
            sim.run(Duration.ofSeconds(1));
            unaccounted = node.unaccounted();
        }
        if (unaccounted != 0) {
            violations.add(Subsystem.NODE.label() + unaccounted + " messages unaccounted for on " + node);
        }
        if (openJobs(node) != 0) {
            violations.add(Subsystem.JOBS.label() + openJobs(node) + " open jobs on " + node);
        }
    }

    private static long openJobs(SimNode node) {
        return (long) (node.metric("nexusd_jobs_backlog") + node.metric("nexusd_jobs_running"));
    }

    private void report(Subsystem subsystem, String what, Stream<?> cases) {
        List<?> all = cases.toList();
        if (!all.isEmpty()) {
            violations.add(subsystem.label() + all.size() + " " + what + ", first " + all.get(0));
        }
    }
}
