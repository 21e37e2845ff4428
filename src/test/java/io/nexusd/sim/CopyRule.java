package io.nexusd.sim;

import io.nexusd.sim.Timeline.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An open job has a second copy once the mesh has been free of faults for ten seconds, provided that another server has room for it. While a server
 * with a disk is away, the others may wait a further minute for that disk. After a long cut, the ten seconds begin with the next dial.
 */
final class CopyRule {
    private static final long COPY_NS = Checker.SETTLE.toNanos();
    private static final long ABSENT_DISK_NS = 60 * Reach.SECOND;

    /** The ten dials at a fixed interval, each of which takes 5 s during a cut. */
    private static final long FIXED_DIALS_NS = 50 * Reach.SECOND;

    /** The last dial of a cut, and the default of {@code peers.retry-max-interval-ms}. */
    private static final long NEXT_DIAL_NS = 65 * Reach.SECOND;

    /** What the manual states for a job besides its payload. */
    private static final int OVERHEAD_BYTES = 300;

    private final Simulation sim;
    private final List<String> late = new ArrayList<>();

    CopyRule(Simulation sim) {
        this.sim = sim;
    }

    static long sizeOf(Publication job) {
        return (long) job.bytes + OVERHEAD_BYTES;
    }

    /** The jobs that have lacked a second copy at some {@link #sample}. */
    List<String> late() {
        return late;
    }

    /** Applies the rule to the present moment. To be called before each fault, which is when a second copy matters. */
    void sample() {
        List<SimNode> servers = sim.nodes().stream()
                .filter(node -> node.isUp() && !node.isSidecar())
                .toList();
        boolean awaitsDisk = sim.nodes().stream().anyMatch(node -> node.hasRun() && node.hasDisk() && !node.isUp());
        long sinceNs = sim.world.nowNs() - COPY_NS - (awaitsDisk ? ABSENT_DISK_NS : 0);
        if (servers.size() < 2 || sim.timeline.any(span -> span.kind != Kind.WORKER, sinceNs, sim.world.nowNs())) {
            return;
        }
        Map<SimNode, Set<Publication>> jobs = sim.copies.byMachine();
        for (Ledger.Group group : sim.ledger.groups.values()) {
            sim.ledger.undone(group).filter(job -> job.answeredNs < sinceNs).forEach(job -> check(job, jobs, servers));
        }
    }

    private void check(Publication job, Map<SimNode, Set<Publication>> jobs, List<SimNode> servers) {
        List<SimNode> machines = jobs.keySet().stream()
                .filter(node -> jobs.get(node).contains(job))
                .toList();
        if (machines.size() == 1) {
            servers.stream()
                    .filter(other -> !machines.contains(other) && other.daemon().roomForCopies() >= sizeOf(job))
                    .filter(other -> !awaitsDial(other, machines.get(0)))
                    .findFirst()
                    .ifPresent(other -> late.add(job + " was only on " + machines + " at " + sim.now() + ", but "
                            + other + " had room for " + other.daemon().roomForCopies() + " bytes"));
        }
    }

    private boolean awaitsDial(SimNode one, SimNode other) {
        long sinceNs = sim.world.nowNs() - COPY_NS;
        return !one.daemon().host.isConnectedSince(other.ip(), sinceNs)
                && sim.timeline.any(
                        span -> span.kind == Kind.CUT
                                && span.isBetween(one.ip(), other.ip())
                                && span.toNs - span.fromNs > FIXED_DIALS_NS,
                        sinceNs - NEXT_DIAL_NS,
                        sinceNs);
    }
}
