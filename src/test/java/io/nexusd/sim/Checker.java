package io.nexusd.sim;

import io.nexusd.client.SubscriptionEvent;
import io.nexusd.sim.Subscriber.Timed;
import io.nexusd.sim.world.Journal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/** Compares what the applications got with what was confirmed to them, after the mesh has recovered. {@link Causes} has the exceptions. */
final class Checker {
    /** The time to notice a failure and to react to it: twice {@code discovery.peer-timeout-ms}. */
    static final Duration SETTLE = Duration.ofSeconds(10);

    /** The time after which a silent node is reported as lost, with {@link #SETTLE} to spare. */
    static final Duration LAST_NOTICE = Duration.ofSeconds(45);

    private final Simulation sim;
    private final Causes causes;
    private final List<String> violations = new ArrayList<>();

    Checker(Simulation sim) {
        this.sim = sim;
        causes = new Causes(sim);
    }

    List<String> violations() {
        for (Subscriber subscriber : sim.ledger.subscribers) {
            checkArrivals(subscriber);
            checkLosses(subscriber);
            checkEvents(subscriber);
        }
        sim.ledger.groups.values().forEach(this::checkJobs);
        report(
                "exceeded budgets",
                sim.daemons.values().stream()
                        .filter(daemon -> daemon.overdraft != null)
                        .map(daemon -> daemon.host.name() + " held " + daemon.overdraft));
        report("errors in logs", sim.world.journal().lines().stream().filter(this::isUnexpected));
        sim.nodes().stream().filter(SimNode::isUp).forEach(this::checkAccounts);
        return violations;
    }

    private void checkArrivals(Subscriber subscriber) {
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
                if (last != message && !causes.explainOvertaking(message, arrival.atNs(), last)) {
                    overtaken.add(message + " after " + last);
                }
            }
        }
        report("duplicates for " + subscriber.name(), repeated.stream());
        report("messages out of order for " + subscriber.name(), overtaken.stream());
    }

    private void checkLosses(Subscriber subscriber) {
        List<Publication> lost =
                sim.ledger.absent(subscriber).filter(Publication::isConfirmed).toList();
        report(
                "messages lost without a gap for " + subscriber.name(),
                lost.stream().filter(message -> gaps(subscriber).noneMatch(gap -> gap.atNs() >= message.sentNs)));
        report(
                "messages lost without a cause for " + subscriber.name(),
                lost.stream().filter(message -> !causes.explainLoss(subscriber, message)));
    }

    private void checkEvents(Subscriber subscriber) {
        List<Publication> absent =
                sim.ledger.absent(subscriber).filter(Publication::isConfirmed).toList();
        report(
                "gaps without a loss for " + subscriber.name(),
                gaps(subscriber)
                        .filter(gap -> absent.stream().noneMatch(message -> message.sentNs <= gap.atNs())
                                && !causes.explainGap(subscriber, gap.atNs())));
        report(
                "ends of " + subscriber.name(),
                subscriber.events().stream()
                        .filter(event -> event instanceof SubscriptionEvent.Ended
                                && subscriber.application().host.isAlive()));
    }

    private static Stream<Timed<SubscriptionEvent>> gaps(Subscriber subscriber) {
        return subscriber.events.stream().filter(event -> Subscriber.isGap(event.what()));
    }

    private void checkJobs(Ledger.Group group) {
        report("jobs lost for " + group.name, sim.ledger.undone(group).filter(job -> !causes.explainUndone(job)));
        report(
                "jobs done twice without a failure for " + group.name,
                group.done.entrySet().stream()
                        .filter(runs -> runs.getValue().size() > 1
                                && !causes.explainRepetition(
                                        runs.getValue().get(0), runs.getValue().get(1))));
    }

    private boolean isUnexpected(Journal.Line line) {
        Daemon daemon = sim.daemons.get(line.source());
        boolean reportsLeftovers = daemon != null
                && line.thrown() == null
                && line.atNs() >= daemon.stopNs
                && causes.explainLeftovers(daemon);
        return line.level() == Level.ERROR && !reportsLeftovers;
    }

    private void checkAccounts(SimNode node) {
        long unaccounted = node.view("/varz").getJsonObject("ledger").getLong("unaccounted");
        if (unaccounted != 0) {
            violations.add(unaccounted + " messages unaccounted for on " + node);
        }
        double open = node.metric("nexusd_jobs_backlog") + node.metric("nexusd_jobs_running");
        if (open != 0) {
            violations.add((long) open + " open jobs on " + node);
        }
    }

    private void report(String what, Stream<?> cases) {
        List<?> all = cases.toList();
        if (!all.isEmpty()) {
            violations.add(all.size() + " " + what + ", first " + all.get(0));
        }
    }
}
