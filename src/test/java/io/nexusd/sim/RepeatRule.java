package io.nexusd.sim;

import io.nexusd.sim.JobHistory.Events;
import io.nexusd.sim.JobHistory.Grant;
import io.nexusd.sim.JobHistory.Held;
import io.nexusd.sim.JobHistory.Lease;
import io.nexusd.sim.Timeline.Kind;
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

    /** A starting server waits this long for one that it last saw running. */
    private static final long AWAITED_NS = 60 * Reach.SECOND;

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
                .or(() -> awaitedWitness(events, judged).map(node -> "it had to wait for the disk of " + node))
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
                .mapToLong(Lease::sinceNs)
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
                .filter(end -> !isPassingOn(events, end, grant))
                .map(Held::by)
                .findFirst();
    }

    /** Whether a replica may have got an end only this instant, when the sides of a partition have met. */
    private boolean isPassingOn(Events events, Held end, Grant grant) {
        return !end.by().equals(grant.owner())
                && !events.completions.contains(end)
                && !events.acknowledgements.contains(end)
                && events.completions.stream()
                        .filter(first -> first.sinceNs() <= grant.atNs())
                        .noneMatch(first -> reach.isConnected(end.by(), first.by(), grant.atNs(), grant.atNs()));
    }

    /** In a mesh of two servers with intact disks, the one that has finished a job after the granting server had stopped beside it. */
    private Optional<Daemon> awaitedWitness(Events events, Grant grant) {
        Daemon owner = grant.owner();
        List<Daemon> servers = List.copyOf(reach.ofServers().daemons());
        boolean applies = grant.atNs() - owner.startNs < AWAITED_NS
                && servers.stream().allMatch(server -> server.hasDisk && server.diskLostNs > grant.atNs())
                && servers.stream().map(server -> server.ip).distinct().count() == 2
                && !sim.timeline.any(span -> span.kind == Kind.DAMAGE || span.kind == Kind.DISK, 0, grant.atNs());
        Optional<Daemon> last = servers.stream()
                .filter(server -> applies && server.ip.equals(owner.ip) && server.startNs < owner.startNs)
                .reduce((one, next) -> next);
        return last.flatMap(stopped -> events.completions.stream()
                .filter(end -> end.sinceNs() > stopped.endNs
                        && reach.arrivalNs(end.sinceNs()) < end.by().stopNs
                        && end.by().stopNs < owner.startNs
                        && reach.canAsk(stopped, end.by(), stopped.endNs)
                        && reach.canAsk(end.by(), stopped, stopped.stopNs - 1))
                .map(Held::by)
                .findFirst());
    }

    /** A claim is valid while its worker is healthy and has not passed on the end. It outlasts its node by the time to claim the job elsewhere. */
    private Optional<Daemon> witnessOfClaim(Events events, Run run, Grant own, Grant other) {
        long atNs = other.atNs();
        boolean isPassedOn = Stream.concat(events.acknowledgements.stream(), events.completions.stream())
                .anyMatch(end -> end.sinceNs() >= run.endNs() && end.sinceNs() <= atNs);
        if (isPassedOn || sim.timeline.any(span -> span.touches(run.worker()), own.atNs(), atNs)) {
            return Optional.empty();
        }
        List<Lease> leases = events.leases.stream()
                .filter(lease -> lease.sinceNs() >= own.atNs() && lease.sinceNs() < atNs)
                .toList();
        // The worker of an earlier attempt claims the job only to repeat its rejection.
        return leases.stream()
                .filter(lease -> lease.sinceNs() <= run.startNs() || lease.isClaim())
                .filter(lease -> lease.deliveries() >= leases.get(0).deliveries())
                .reduce((one, next) -> next)
                .map(Lease::by)
                .filter(node -> node.stopNs > atNs
                        ? reach.canAsk(other.owner(), node, atNs)
                        : atNs - reach.lastRanNs(node, node.stopNs) < CLAIM_NS
                                && reach.isConnected(other.owner(), node, node.stopNs, atNs));
    }
}
