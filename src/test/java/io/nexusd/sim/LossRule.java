package io.nexusd.sim;

import io.nexusd.sim.JobCopies.Loss;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A confirmed job may be missing only if each of its copies was destroyed by an injected fault, or ended with a node without a disk that had no
 * successor with room. A copy that a daemon has deleted never counts.
 */
final class LossRule {
    private final Simulation sim;
    private final Reach servers;

    LossRule(Simulation sim, Reach reach) {
        this.sim = sim;
        servers = reach.ofServers();
    }

    /** Says why a missing job must not be missing; empty if it may be. */
    Optional<String> objection(Publication job) {
        List<Loss> losses = sim.copies.losses(job);
        List<Loss> unavoidable =
                losses.stream().filter(loss -> isUnavoidable(loss, job)).toList();
        long disks = unavoidable.stream().filter(loss -> loss.process == null).count();
        if (unavoidable.size() < job.receipt.copies() || disks < job.receipt.disks()) {
            return Optional.of("it had %d copies and %d disks, but faults ended only %s of %s"
                    .formatted(job.receipt.copies(), job.receipt.disks(), unavoidable, losses));
        }
        Loss last = losses.isEmpty() ? null : losses.get(losses.size() - 1);
        return last != null && last.survivors.isEmpty() && isUnavoidable(last, job)
                ? Optional.empty()
                : Optional.of("no fault ended its last copy: " + losses);
    }

    private boolean isUnavoidable(Loss loss, Publication job) {
        Daemon process = loss.process;
        return process == null
                || process.wasKilled()
                || (!servers.hasWorkingDisk(process) && !hasSuccessorWithRoom(process, job, loss));
    }

    /** A server that already has a copy cannot take a second one. A slow link limits the room too. */
    private boolean hasSuccessorWithRoom(Daemon drained, Publication job, Loss loss) {
        long backlogBytes = drained.held.messages().stream()
                .mapToLong(message -> message.bytes)
                .sum();
        for (Map.Entry<Daemon, Long> room : sim.copies.roomAtEndOf(drained).entrySet()) {
            Daemon successor = room.getKey();
            if (room.getValue() >= CopyRule.sizeOf(job)
                    && successor.stopNs > drained.endNs
                    && !loss.holders.contains(sim.nodeOf(successor))
                    && !loss.survivors.contains(sim.nodeOf(successor))
                    && servers.isSuccessor(successor, drained, drained.stopNs)
                    && servers.capacityBytes(drained, successor) * Reach.SHARE_OF_JOBS >= backlogBytes) {
                return true;
            }
        }
        return false;
    }
}
