package io.nexusd.sim;

import static io.nexusd.sim.Reach.DRAIN_NS;
import static io.nexusd.sim.Reach.REDIAL_NS;
import static io.nexusd.sim.Reach.SECOND;

import io.nexusd.sim.Timeline.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The limits of the promises in docs/concepts/jobs.md, judged by the daemons that held a message and by the faults between them. */
final class JobCauses {
    private final Simulation sim;
    private final Timeline timeline;
    private final Collection<Daemon> daemons;
    private final Reach reach;
    private final Excuses excuses;

    JobCauses(Simulation sim, Reach reach, Excuses excuses) {
        this.excuses = excuses;
        this.sim = sim;
        this.reach = reach.ofServers();
        timeline = sim.timeline;
        daemons = this.reach.daemons();
    }

    /** Both holders of a job ended before another copy could be made, or a drain had nowhere to put it. */
    boolean explainUndone(Publication job) {
        Optional<Daemon> destroyed = daemons.stream()
                .filter(daemon -> daemon.hasDisk && !daemon.keepsDisk() && daemon.endNs >= job.sentNs)
                .reduce((earlier, later) -> later);
        if (destroyed.isPresent()) {
            return excuses.apply(
                    "lost job: it was confirmed with one disk, which was destroyed before a copy was possible",
                    job.receipt.disks() < 2 && couldNotStoreCopy(destroyed.get()));
        }
        List<Daemon> ended = daemons.stream()
                // A job with a key can pass through its holder between the beginning and the end of a drain.
                .filter(daemon -> daemon.held.messages().contains(job)
                        || (daemon.end != null
                                && daemon.endNs > job.sentNs
                                && daemon.stopNs < job.answeredNs
                                && daemon.endNs > job.origin.startNs))
                .toList();
        boolean hasOnlyPassed =
                ended.stream().noneMatch(daemon -> daemon.held.messages().contains(job));
        return ended.stream()
                .filter(last -> (last.heldAlone.messages().contains(job)
                                || hasOnlyPassed
                                || (last.held.messages().contains(job) && hasCompetedWithADrain(last)))
                        && !reach.hasLeftItsDisk(last))
                .anyMatch(last -> last.wasKilled()
                        ? excuses.apply(
                                        "lost job: its holders ended before another copy was possible",
                                        ended.size() >= job.receipt.copies() && couldNotCopy(last))
                                || excuses.apply(
                                        "lost job: the mesh had no room for its copy",
                                        endsSince(job) >= job.receipt.copies() && lacksRoomForCopies(last))
                        : excuses.apply(
                                        "lost job: its last holder drained alone",
                                        reach.hasDrainedAlone(last) || wasLeftAlone(last, ended))
                                || excuses.apply("lost job: no heir had room", lacksRoom(last))
                                || excuses.apply(
                                        "lost job: TCP could not carry the backlog in the time of a drain",
                                        exceedsPaths(last)));
    }

    /** The survivors could keep the jobs of a killed daemon or those of a draining one, but not both. */
    private boolean hasCompetedWithADrain(Daemon killed) {
        return killed.wasKilled()
                && openBytes(killed) > Math.max(1, heirs(killed)) * sim.memoryBytes * 8 / 10
                && daemons.stream()
                        .anyMatch(other -> !other.equals(killed)
                                && other.stopNs <= killed.endNs + REDIAL_NS
                                && other.endNs > Math.max(other.stopNs, killed.endNs));
    }

    private boolean exceedsPaths(Daemon drained) {
        long bytes = drained.held.messages().stream()
                .filter(job -> sim.ledger.groups.values().stream().anyMatch(group -> group.isOwed(job)))
                .mapToLong(job -> job.bytes)
                .sum();
        // Messages and gossip share the links.
        return bytes > 0.9 * reach.capacityBytes(drained);
    }

    /** The other holder has stopped during the drain, and was the only heir. */
    private boolean wasLeftAlone(Daemon last, List<Daemon> holders) {
        return heirs(last) == 0
                && holders.stream()
                        .anyMatch(other -> !other.equals(last)
                                && other.endNs >= last.stopNs
                                && other.endNs <= last.endNs
                                && reach.isAloneFrom(other.stopNs, last));
    }

    private boolean couldNotStoreCopy(Daemon last) {
        return couldNotCopy(last)
                || timeline.any(span -> span.kind == Kind.DISK, last.stopNs - Checker.SETTLE.toNanos(), last.endNs);
    }

    private boolean couldNotCopy(Daemon last) {
        return !reach.hasHadCompany(last, last.endNs - Checker.SETTLE.toNanos(), last.endNs)
                || hasLostAnotherBefore(last);
    }

    /** The jobs of any daemon that ends can take the room of a copy. */
    private long endsSince(Publication job) {
        return daemons.stream()
                .filter(daemon -> daemon.end != null && daemon.endNs >= job.sentNs)
                .count();
    }

    /** Whether a drain was unable to place what it had, or the copies of a node that was killed meanwhile, so that it must log an error. */
    boolean explainLeftovers(Daemon daemon) {
        return daemon.stopNs != Timeline.OPEN
                && (reach.hasDrainedAlone(daemon)
                        || lacksRoom(daemon)
                        // It could never read the jobs of its last process.
                        || timeline.any(
                                span -> span.kind == Kind.DISK
                                        && span.touches(daemon.ip)
                                        && span.fromNs <= daemon.startNs,
                                daemon.endNs - SECOND,
                                daemon.endNs)
                        // Logs and sessions leave after the last deliveries, which may take two thirds of the time.
                        || (daemon.endNs - daemon.stopNs > DRAIN_NS - SECOND
                                && reach.isAloneFrom(daemon.stopNs + DRAIN_NS * 6 / 10, daemon))
                        || timeline.any(span -> span.kind == Kind.SLOW, daemon.stopNs + DRAIN_NS / 2, daemon.endNs)
                        || reach.hasLostItsHeir(daemon));
    }

    private boolean hasLostAnotherBefore(Daemon daemon) {
        return daemons.stream()
                .anyMatch(other -> other != daemon
                        && other.wasKilled()
                        && other.endNs <= daemon.endNs
                        && daemon.endNs - other.endNs <= Checker.SETTLE.toNanos());
    }

    /** Whether the open jobs exceeded the backlogs of the daemons that stayed in reach. */
    private boolean lacksRoom(Daemon daemon) {
        return openBytes(daemon) > Math.max(1, heirs(daemon)) * daemon.backlogBytes();
    }

    /** Whether the open jobs exceeded the backlogs of all daemons. A standby needs room for all jobs of an owner. */
    private boolean lacksRoomForCopies(Daemon daemon) {

        // After a partition, a job may have an owner on each side.
        long twinBytes = reach.isUndivided(0, daemon.endNs) ? 0 : daemon.twinBytes;
        return openBytes(daemon) + twinBytes > (heirs(daemon) + 1) * daemon.backlogBytes();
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
                .mapToLong(job -> job.bytes + 300L)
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
