package io.nexusd.sim;

import static io.nexusd.sim.Reach.DRAIN_NS;
import static io.nexusd.sim.Reach.SECOND;

import io.nexusd.sim.Timeline.Kind;
import java.util.Collection;

/** Why a drain may log an error. No such cause excuses a lost job. */
final class DrainCauses {
    private final Simulation sim;
    private final Timeline timeline;
    private final Collection<Daemon> daemons;
    private final Reach reach;

    DrainCauses(Simulation sim, Reach reach) {
        this.sim = sim;
        this.reach = reach.ofServers();
        timeline = sim.timeline;
        daemons = this.reach.daemons();
    }

    /** Whether a drain was unable to place what it had, or the copies of a node that was killed meanwhile, so that it must log an error. */
    boolean explainLeftovers(Daemon daemon) {
        return daemon.stopNs != Timeline.OPEN
                && (reach.hasDrainedAlone(daemon)
                        || lacksRoom(daemon)
                        || hasUnreadJobs(daemon, daemon.endNs)
                        || hasOnlyUnreadHeirs(daemon)
                        // Logs and sessions leave after the last deliveries, which may take two thirds of the time.
                        || (daemon.endNs - daemon.stopNs > DRAIN_NS - SECOND
                                && reach.isAloneFrom(daemon.stopNs + DRAIN_NS * 6 / 10, daemon))
                        || timeline.any(span -> span.kind == Kind.SLOW, daemon.stopNs + DRAIN_NS / 2, daemon.endNs)
                        || reach.hasLostItsHeir(daemon));
    }

    /** Whether the disk of a daemon has failed from its start until a time, so that it could never read the jobs of its last process. */
    private boolean hasUnreadJobs(Daemon daemon, long atNs) {
        return timeline.any(
                span -> span.kind == Kind.DISK && span.touches(daemon.ip) && span.fromNs <= daemon.startNs,
                atNs - SECOND,
                atNs);
    }

    /** A node takes no job of a segment that it has yet to read. {@link LossRule} still requires that its disk has these jobs. */
    private boolean hasOnlyUnreadHeirs(Daemon drained) {
        return daemons.stream()
                .filter(other -> reach.isSuccessor(other, drained, drained.stopNs))
                .allMatch(heir -> hasUnreadJobs(heir, drained.endNs));
    }

    /** Whether the open jobs exceeded the backlogs of the daemons that stayed in reach. */
    private boolean lacksRoom(Daemon daemon) {
        return openBytes(daemon) > Math.max(1, heirs(daemon)) * daemon.backlogBytes();
    }

    /** The jobs of the mesh that were open at the end of a daemon. */
    private long openBytes(Daemon daemon) {
        return sim.ledger.groups.values().stream()
                .flatMap(group -> sim.ledger
                        .all()
                        .filter(job -> job.isConfirmed()
                                && job.sentNs <= daemon.endNs
                                && group.isOwed(job)
                                && (!group.done.containsKey(job)
                                        || group.done.get(job).get(0).endNs() > daemon.stopNs)))
                .mapToLong(CopyRule::sizeOf)
                .sum();
    }

    private long heirs(Daemon daemon) {
        return daemons.stream()
                .filter(other -> other != daemon
                        && other.startNs <= daemon.stopNs
                        && other.stopNs > daemon.endNs
                        && !timeline.any(span -> span.separates(daemon.ip, other.ip), daemon.stopNs, daemon.endNs))
                .count();
    }
}
