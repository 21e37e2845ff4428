package io.nexusd.sim;

import io.nexusd.sim.Timeline.Kind;
import io.nexusd.sim.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Where the copies of jobs are, and which copies have ended with a process or a disk. A machine has at most one copy of a job, in its memory
 * or on its disk. Reads both, and believes nothing that a daemon reports.
 */
final class JobCopies {
    /** The end of one copy. */
    static final class Loss {
        /** Null if a fault of a disk has destroyed the copy. */
        final Daemon process;

        /** The machines that still had a copy once the packets on their way had arrived. */
        final Set<SimNode> survivors = new HashSet<>();

        /** The machines that had a copy at that moment. */
        final Set<SimNode> holders = new HashSet<>();

        private Loss(Daemon process) {
            this.process = process;
        }

        @Override
        public String toString() {
            return (process == null ? "a disk" : process) + " leaving " + survivors;
        }
    }

    private final Simulation sim;
    private final Map<Publication, List<Loss>> losses = new HashMap<>();

    /** By daemon that has drained, the free memory of each server at the end of the drain. */
    private final Map<Daemon, Map<Daemon, Long>> roomAtDrain = new HashMap<>();

    JobCopies(Simulation sim) {
        this.sim = sim;
    }

    /** The copies of a job that have ended, in their order. */
    List<Loss> losses(Publication job) {
        return losses.getOrDefault(job, List.of());
    }

    Map<Daemon, Long> roomAtEndOf(Daemon drained) {
        return roomAtDrain.get(drained);
    }

    /** The jobs of each machine at present. */
    Map<SimNode, Set<Publication>> byMachine() {
        Map<SimNode, Set<Publication>> all = new LinkedHashMap<>();
        for (SimNode node : sim.nodes()) {
            Set<Publication> jobs = new HashSet<>(node.stored.jobs());
            if (node.isUp()) {
                jobs.addAll(Contents.jobs(sim, node.daemon()));
            }
            all.put(node, jobs);
        }
        return all;
    }

    /** To be called when a process has ended, while its memory can still be read. */
    void onEnd(Daemon process) {
        if (process.end == Kind.DRAIN) {
            roomAtDrain.put(
                    process,
                    sim.daemons.values().stream()
                            .filter(other -> other.end == null && !other.isSidecar)
                            .collect(Collectors.toMap(other -> other, Daemon::roomForCopies)));
        }
        Set<Publication> jobs = new HashSet<>(Contents.jobs(sim, process));
        jobs.removeAll(sim.nodeOf(process).stored.jobs());
        record(jobs, process, process.ip);
    }

    /** Injects a fault into the disk of a machine. */
    void damage(SimNode node, Runnable fault) {
        sim.timeline.mark(Kind.DAMAGE, node.ip());
        record(node.stored.destroyedBy(fault), null, node.ip());
    }

    private void record(Set<Publication> jobs, Daemon process, String ip) {
        if (jobs.isEmpty()) {
            return;
        }
        Map<Publication, Loss> recorded = new HashMap<>();
        for (Publication job : jobs) {
            recorded.put(job, new Loss(process));
            losses.computeIfAbsent(job, first -> new ArrayList<>()).add(recorded.get(job));
        }
        addHolders(recorded, loss -> loss.holders);
        // A packet on its way can still create a copy, or acknowledge one so that its sender rightly deletes its own.
        sim.world.after(World.MS + sim.timeline.delayNs(ip), () -> addHolders(recorded, loss -> loss.survivors));
    }

    private void addHolders(Map<Publication, Loss> recorded, Function<Loss, Set<SimNode>> machines) {
        byMachine()
                .forEach((machine, present) -> recorded.forEach((job, loss) -> {
                    if (present.contains(job) && !machine.stored.isOutdated(job)) {
                        machines.apply(loss).add(machine);
                    }
                }));
    }
}
