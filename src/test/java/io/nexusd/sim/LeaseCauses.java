package io.nexusd.sim;

import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.Timeline.Span;
import io.nexusd.sim.Worker.Run;
import java.util.List;
import java.util.function.Predicate;

/** Why a job that is running or done may start again. The drain or kill of its owner, or of its worker's node, is no reason. */
final class LeaseCauses {
    private static final long SETTLE_NS = Checker.SETTLE.toNanos();

    /** {@code discovery.peer-timeout-ms}, and the check that follows it. */
    private static final long TAKEOVER_NS = 5 * Reach.SECOND + Reach.SECOND / 2;

    private final Timeline timeline;
    private final Reach reach;
    private final Excuses excuses;

    LeaseCauses(Simulation sim, Reach reach, Excuses excuses) {
        this.reach = reach;
        this.excuses = excuses;
        timeline = sim.timeline;
    }

    boolean explain(Ledger.Group group, Publication job, List<Run> earlier, Run next) {
        Run last = earlier.get(earlier.size() - 1);
        List<Daemon> holders = reach.daemons().stream()
                .filter(daemon -> daemon.startNs <= next.startNs()
                        && (next.holders().contains(daemon)
                                || earlier.stream()
                                        .anyMatch(run -> run.holders().contains(daemon))
                                || daemon.held.messages().contains(job)
                                || daemon.equals(job.origin)
                                || (daemon.maySpill() && daemon.endNs >= job.sentNs)))
                .toList();
        Predicate<Span> divides = span -> reach.isPartition(span)
                && (span.touches(last.at().ip) || holders.stream().anyMatch(holder -> span.touches(holder.ip)));
        long reportedNs = Math.min(next.startNs(), reportedNs(last, holders));
        return excuses.apply(
                        "repeated job: its worker failed during the lease",
                        timeline.any(
                                span -> span.touches(last.worker()), last.startNs() - Reach.IN_TRANSIT_NS, reportedNs))
                || excuses.apply(
                        "repeated job: an earlier delivery waited in a frozen worker or its node",
                        wasFrozenWithIt(job, last, next))
                || excuses.apply(
                        "repeated job: a second run has shared its lease with the first, which was rejected",
                        next.startNs() < last.endNs()
                                && earlier.stream()
                                        .anyMatch(first -> first.endNs() > last.startNs()
                                                && first.endNs() <= next.startNs()
                                                && !group.done
                                                        .getOrDefault(job, List.of())
                                                        .contains(first)))
                || excuses.apply(
                        "repeated job: a partition during the lease",
                        timeline.any(divides, earlier.get(0).startNs() - SETTLE_NS, reportedNs))
                || excuses.apply(
                        "repeated job: its worker lost a second node before its claim", couldNotClaim(last, reportedNs))
                || excuses.apply(
                        "repeated job: it moved during a partition, and kept two owners",
                        timeline.any(
                                divides.or(span -> cutsOffAHolder(span, job))
                                        .and(span -> hasMoved(group, holders, span)),
                                job.sentNs - SETTLE_NS,
                                next.startNs()))
                || excuses.apply(
                        "repeated job: its owner was killed during a retry or move of spilled jobs",
                        holders.stream()
                                .anyMatch(holder -> holder.wasKilled()
                                        && holder.maySpill()
                                        && isEdited(group, holder.endNs, holder.endNs)))
                || excuses.apply(
                        "repeated job: the only disk that recorded its end was destroyed",
                        hasLostItsRecord(job, last, next, holders))
                || excuses.apply(
                        "repeated job: the only server had no disk, and ended before it confirmed the job",
                        reach.ofServers().daemons().stream()
                                .anyMatch(lost -> (holders.contains(lost) || lost.equals(last.at()))
                                        && !lost.hasDisk
                                        && lost.endNs + Reach.IN_TRANSIT_NS >= last.startNs()
                                        && lost.endNs <= next.startNs()
                                        && wasSubmittedAgain(job, lost)))
                || excuses.apply(
                        "repeated job: the node of its worker ended before any server could learn of its end",
                        hadNobodyToTell(last, next))
                || excuses.apply(
                        "repeated job: the node of its worker was killed between its owner and the takeover",
                        hasLostBothWitnesses(job, last))
                || excuses.apply(
                        "repeated job: of two servers, the one that was killed first returned alone",
                        reach.ofServers().hasReturnedStale(job.sentNs, next.startNs()))
                || excuses.apply(
                        "repeated job: a broken disk did not record its end",
                        timeline.any(
                                span -> span.kind == Kind.DISK
                                        && reach.ended(span.fromNs, span.toNs + Reach.REDIAL_NS).stream()
                                                .anyMatch(ended -> span.touches(ended.ip) || holders.contains(ended)),
                                job.sentNs,
                                reportedNs));
    }

    private boolean cutsOffAHolder(Span span, Publication job) {
        return reach.isPartition(span)
                && reach.daemons().stream()
                        .anyMatch(daemon -> span.touches(daemon.ip) && daemon.heldAtPartitions.contains(job));
    }

    /** The lease of the later run is the older one, and has ended during the freeze. */
    private boolean wasFrozenWithIt(Publication job, Run last, Run next) {
        return timeline.any(
                span -> span.kind == Kind.PAUSE
                        && (span.touches(next.worker()) || span.touches(next.at().ip))
                        && span.fromNs <= last.startNs()
                        && span.toNs >= last.startNs()
                        && next.startNs() - span.toNs < Reach.SECOND,
                job.sentNs,
                next.startNs());
    }

    /** When owner and standby know the outcome of a run, after the failovers in between. */
    private long reportedNs(Run run, List<Daemon> holders) {
        long reportedNs = reach.arrivalNs(run.endNs());
        return reach.ended(run.startNs(), reportedNs).stream()
                .filter(ended -> ended.equals(run.at()) || holders.contains(ended))
                .mapToLong(ended -> ended.endNs + SETTLE_NS)
                .reduce(reportedNs, Math::max);
    }

    /** A disk with the job was away from the run until the end of a daemon whose disk was destroyed, or a sidecar had to submit it again. */
    private boolean hasLostItsRecord(Publication job, Run last, Run next, List<Daemon> holders) {
        return reach.daemons().stream()
                .filter(lost -> lost.diskLostNs <= next.startNs() && lost.endNs + Reach.IN_TRANSIT_NS >= last.startNs())
                .anyMatch(lost -> wasSubmittedAgain(job, lost)
                        || holders.stream()
                                .anyMatch(away -> away.keepsDisk()
                                        // A drain leaves the mesh before it closes its directory.
                                        && away.endNs <= last.endNs() + (away.wasKilled() ? 1 : 2) * Reach.IN_TRANSIT_NS
                                        && reach.restartNs(away) + Reach.REDIAL_NS >= lost.endNs));
    }

    private boolean wasSubmittedAgain(Publication job, Daemon lost) {
        return job.answeredNs > lost.endNs && !reach.ofServers().hasSuccessor(lost);
    }

    /** All servers were down from the end of a run, or before their commit, until the end of the node of its worker. */
    private boolean hadNobodyToTell(Run last, Run next) {
        Daemon witness = last.at();
        return witness.endNs >= last.endNs()
                && witness.endNs <= next.startNs()
                && reach.ofServers().daemons().stream()
                        .allMatch(server -> server.endNs <= last.endNs() + Reach.IN_TRANSIT_NS
                                || server.startNs + Reach.REDIAL_NS >= witness.endNs);
    }

    /** The owner was killed before it had the report of a run, and the node that had the report before the standby asked for it. */
    private boolean hasLostBothWitnesses(Publication job, Run run) {
        Daemon witness = run.at();
        return witness.wasKilled()
                && witness.endNs >= run.endNs()
                && reach.ofServers().daemons().stream()
                        .anyMatch(owner -> !owner.equals(witness)
                                && owner.wasKilled()
                                && owner.held.messages().contains(job)
                                && reach.arrivalNs(owner.endNs) >= run.startNs()
                                && owner.endNs <= run.endNs() + Reach.IN_TRANSIT_NS
                                && witness.endNs <= owner.endNs + TAKEOVER_NS);
    }

    /** A client needs seconds for each silent node that it tries, and a job waits only for one. */
    private boolean couldNotClaim(Run run, long untilNs) {
        Daemon left = run.at();
        return left.stopNs <= untilNs
                && (timeline.any(span -> span.kind == Kind.PAUSE, left.stopNs, untilNs)
                        || reach.daemons().stream()
                                .anyMatch(other -> !other.equals(left)
                                        && other.stopNs <= untilNs
                                        && (other.end == Kind.VANISH ? reach.restartNs(other) : other.endNs)
                                                >= left.stopNs)
                        || reach.daemons().stream()
                                .noneMatch(other -> other.startNs < left.stopNs && other.stopNs > untilNs));
    }

    /** After a partition, a standby gives a job back only to the process from which it took it, and under the same number. */
    private boolean hasMoved(Ledger.Group group, List<Daemon> holders, Span partition) {
        long mergedNs = partition.toNs + SETTLE_NS;
        return isEdited(group, partition.fromNs, mergedNs)
                || holders.stream()
                        .anyMatch(holder -> holder.stopNs <= mergedNs
                                && (holder.hasDisk ? reach.restartNs(holder) : holder.endNs) + SETTLE_NS
                                        >= partition.fromNs);
    }

    private static boolean isEdited(Ledger.Group group, long fromNs, long toNs) {
        return group.edits.stream().anyMatch(edit -> edit.overlaps(fromNs, toNs));
    }
}
