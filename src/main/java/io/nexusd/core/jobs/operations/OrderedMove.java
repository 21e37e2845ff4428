package io.nexusd.core.jobs.operations;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.store.Horizon;
import io.nexusd.core.jobs.store.Horizons;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.KeyQueues;
import io.nexusd.model.SharedFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The part of a move that concerns spilled ordered jobs. Only their holder sees them in order, so it moves them as they return to its memory,
 * and starts none meanwhile. Does no I/O. Not thread-safe.
 */
final class OrderedMove {
    private final JobParts parts;
    private final Horizons horizons;
    private final List<String> groups = new ArrayList<>();
    /** The names with ordered jobs of which this node was not the holder at the beginning. */
    private final List<String> unheld;

    private final KeyQueues keys;
    private final long lastNumber;
    /** With more ordered jobs in memory, the target has not kept up. */
    private final long maxBytes;

    private long revision = -1;
    private long lowest;
    private long progressNs;

    OrderedMove(JobParts parts, List<String> moved, long lastNumber, long backlogBytes) {
        this.parts = parts;
        this.lastNumber = lastNumber;
        horizons = parts.store().horizons();
        keys = parts.store().keyQueues();
        maxBytes = Math.max(backlogBytes, keys.jobBytes()) + backlogBytes / 2;
        progressNs = parts.peers().clock().nowNs();
        // With a disk, the first jobs may spill while the move waits.
        moved.stream()
                .filter(group -> horizons.get(group) != null || parts.disk().isOn())
                .forEach(groups::add);
        groups.forEach(horizons::beginMove);
        unheld = groups.stream()
                .map(SharedFilter::nameOf)
                .filter(this::hasUnheldJobs)
                .toList();
    }

    private boolean hasUnheldJobs(String name) {
        return !keys.isHeld(name) && keys.groups().contains(name);
    }

    /** Whether to wait, because further jobs of the keys in memory may be on a disk that only their next holder asks for. */
    boolean awaitsHolder() {
        return unheld.stream().anyMatch(this::hasUnheldJobs)
                && parts.peers().clock().nowNs() - progressNs < NotePeers.PATIENCE_NS
                && !parts.peers().isDraining(parts.peers().self());
    }

    /** Whether jobs that had no holder at the beginning have gone to another node, or still have none. */
    boolean lacksHolder() {
        return !unheld.stream().allMatch(keys::isHeld);
    }

    /** The jobs that may move now, those of each key in order. It ends when none is left that was published before the command. */
    List<Job> next(Predicate<Job> isSelected) {
        if (isEnded() || revision == horizons.revision() || keys.jobBytes() > maxBytes) {
            return List.of();
        }
        List<Job> jobs = groups.stream()
                .map(parts.store()::queue)
                .filter(Objects::nonNull)
                .flatMap(queue ->
                        Stream.concat(queue.jobs(Job.State.BLOCKED).stream(), queue.jobs(Job.State.UNCERTAIN).stream()))
                .filter(job -> job.isInOrder() && !horizons.hides(job) && isSelected.test(job))
                .toList();
        long before = lowest;
        lowest = groups.stream()
                .map(horizons::get)
                .filter(Objects::nonNull)
                .mapToLong(Horizon::lowest)
                .min()
                .orElse(Horizon.END);
        progressNs = lowest == before && jobs.isEmpty()
                ? progressNs
                : parts.peers().clock().nowNs();
        revision = jobs.isEmpty() ? horizons.revision() : -1;
        if (jobs.isEmpty() && lowest >= lastNumber) {
            end();
        }
        return jobs;
    }

    /** Whether no further job returns, because those that stay fill the memory or a volume is missing. */
    boolean isStalled() {
        return !isEnded() && parts.peers().clock().nowNs() - progressNs > 2 * NotePeers.PATIENCE_NS;
    }

    void end() {
        groups.forEach(horizons::endMove);
        groups.clear();
    }

    boolean isEnded() {
        return groups.isEmpty();
    }
}
