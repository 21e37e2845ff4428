package io.nexusd.sim;

import io.nexusd.sim.JobHistory.Events;
import io.nexusd.sim.JobHistory.Grant;
import io.nexusd.sim.JobHistory.Held;
import io.nexusd.sim.Worker.Run;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A job may start again only if no node that the granting owner could reach had its end, or a claim that was still valid. An operator's retry or
 * move ends a job and publishes another, so it counts as both an end and a grant of the first one.
 */
final class RepeatRule {
    /** The time that a worker has to claim its job after its node has stopped. */
    private static final long CLAIM_NS = 7 * Reach.SECOND;

    /** The time for which the node of a worker keeps an end after an owner has got it, since that owner may be killed before its replica has the end. */
    private static final long TAKEOVER_NS = Checker.SETTLE.toNanos();

    private final Simulation sim;
    private final Reach reach;

    RepeatRule(Simulation sim, Reach reach) {
        this.sim = sim;
        this.reach = reach;
    }

    /** Says why a job must not have had both runs; empty if it may. */
    Optional<String> objection(Ledger.Group group, Publication job, Run earlier, Run later) {
        Events events = sim.history.of(group, job);
        Grant ofEarlier = grantOf(events, earlier);
        Grant ofLater = grantOf(events, later);
        // A grant can wait in a frozen worker until the job has started elsewhere.
        boolean isOvertaken = ofLater.atNs() < ofEarlier.atNs();
        Grant second = isOvertaken ? ofEarlier : ofLater;
        Grant own = isOvertaken ? ofLater : ofEarlier;
        Run first = isOvertaken ? later : earlier;
        boolean isDone = group.done.getOrDefault(job, List.of()).contains(first);
        if (!isDone && first.endNs() <= second.atNs()) {
            return Optional.empty();
        }
        List<Grant> uses = usesOfCommonAncestor(events, own, second);
        Grant judged = uses.get(1);
        Optional<Daemon> witness = uses.get(0).isReplacement()
                ? Optional.of(uses.get(0).owner()).filter(node -> reach.canAsk(judged.owner(), node, judged.atNs()))
                : witnessOfEnd(events, judged);
        return witness.map(node -> node + " had its end")
                .or(() -> uses.get(0).isReplacement()
                        ? Optional.empty()
                        : witnessOfClaim(events, first, own, judged).map(node -> node + " had a valid claim"))
                .map(reason -> judged.owner() + (judged.isReplacement() ? " replaced" : " granted") + " it at "
                        + judged.atNs() / 1e9 + ", but " + reason);
    }

    /** The two grants or replacements of one job from which two grants follow, the earlier first. */
    private static List<Grant> usesOfCommonAncestor(Events events, Grant one, Grant other) {
        for (Grant first = one; first != null; first = events.replacements.get(first.job())) {
            for (Grant second = other; second != null; second = events.replacements.get(second.job())) {
                if (first.job().equals(second.job())) {
                    return first.atNs() <= second.atNs() ? List.of(first, second) : List.of(second, first);
                }
            }
        }
        return List.of(one, other);
    }

    /** The last grant to the node of a run before its start. A node gives a job to a worker only once for each lease. */
    private static Grant grantOf(Events events, Run run) {
        long leasedNs = events.leases.stream()
                .filter(lease -> lease.by().equals(run.at()) && lease.sinceNs() <= run.startNs())
                .mapToLong(Held::sinceNs)
                .max()
                .orElse(run.startNs());
        List<Grant> before =
                events.grants.stream().filter(grant -> grant.atNs() <= leasedNs).toList();
        return before.stream()
                .filter(grant -> run.at().hasId(grant.node()))
                .reduce((one, next) -> next)
                .or(() -> before.stream().reduce((one, next) -> next))
                .orElseThrow(() -> new AssertionError("no owner has granted the run " + run));
    }

    private Optional<Daemon> witnessOfEnd(Events events, Grant grant) {
        boolean isPassedOn =
                events.completions.stream().anyMatch(completion -> completion.sinceNs() + TAKEOVER_NS < grant.atNs());
        return Stream.concat(grant.ends().stream(), isPassedOn ? Stream.empty() : events.acknowledgements.stream())
                .filter(end -> end.sinceNs() <= grant.atNs() && reach.canAsk(grant.owner(), end.by(), grant.atNs()))
                .map(Held::by)
                .findFirst();
    }

    /** A claim is valid while its worker is healthy and has not passed on the end. It outlasts its node by the time to claim the job elsewhere. */
    private Optional<Daemon> witnessOfClaim(Events events, Run run, Grant own, Grant other) {
        long atNs = other.atNs();
        boolean isPassedOn = Stream.concat(events.acknowledgements.stream(), events.completions.stream())
                .anyMatch(end -> end.sinceNs() >= run.endNs() && end.sinceNs() <= atNs);
        if (isPassedOn || sim.timeline.any(span -> span.touches(run.worker()), own.atNs(), atNs)) {
            return Optional.empty();
        }
        return events.leases.stream()
                .filter(lease -> lease.sinceNs() >= own.atNs() && lease.sinceNs() < atNs)
                .reduce((one, next) -> next)
                .map(Held::by)
                .filter(node -> node.stopNs > atNs
                        ? reach.canAsk(other.owner(), node, atNs)
                        : atNs - reach.lastRanNs(node, node.stopNs) < CLAIM_NS
                                && reach.isConnected(other.owner(), node, node.stopNs, atNs));
    }
}
