package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Spills the latest jobs beyond the limit. After a takeover a node has two backlogs in memory, for which no standby may have room. The heap
 * is nearly full then, so it takes a step only when disk and standby have the last. Does no I/O. Not thread-safe.
 */
final class Shedding {
    private static final int STEP_PAGES = 4;
    private static final int MAX_SILENT = 64;

    private final JobParts parts;
    private final JobStore store;
    private final Room room;

    /** The removed members that may only be cut off. */
    private final Set<NodeId> silentOwners = BoundedMap.newSet(MAX_SILENT);

    private Deque<Job> excess = new ArrayDeque<>();
    private boolean isWaiting;
    private boolean hasShed;

    Shedding(JobParts parts, Room room) {
        this.parts = parts;
        this.room = room;
        store = parts.store();
        store.onFound(this::onFound);
    }

    void begin() {
        if (!room.exceedsMargin(store.bytes())
                || !room.spills()
                || !store.replicator().canStore()
                || parts.peers().isDraining(parts.peers().self())) {
            return;
        }
        // The latest jobs go, since a standby that declines keeps the earliest.
        Deque<Job> resting = candidates();
        excess = new ArrayDeque<>();
        // New jobs beyond the limit spill when they are confirmed.
        long passing = store.select(job -> job.state == Job.State.UNCONFIRMED).stream()
                .mapToLong(job -> Job.bytes(job.message))
                .sum();
        for (long bytes = store.bytes() - passing;
                bytes > room.limit()
                        && !resting.isEmpty()
                        && !(mayBeGivenBack(resting.getLast()) && !room.exceedsMargin(bytes));
                excess.add(resting.removeLast())) {
            bytes -= Job.bytes(resting.getLast().message);
        }
    }

    /** The last go first. The jobs that may be given back or merged after a partition stay, since spilled ones would keep two owners. */
    private Deque<Job> candidates() {
        List<Job> jobs = withoutFirstOrdered(store.select(job -> isResting(job) || job.state == Job.State.UNCERTAIN));
        boolean mayBeDivided = jobs.stream().anyMatch(this::mayBeGivenBack);
        Map<Boolean, List<Job>> byStay = jobs.stream()
                .collect(Collectors.partitioningBy(job -> mayBeDivided
                        && (mayBeGivenBack(job)
                                || JobOptions.of(job.message.unpack()).isKeyed())));
        Deque<Job> ordered = new ArrayDeque<>(byStay.get(true));
        ordered.addAll(byStay.get(false));
        return ordered;
    }

    /** Their holder fetches ordered jobs up to half of the limit, so these would return at once. */
    private List<Job> withoutFirstOrdered(List<Job> jobs) {
        List<Job> others = new ArrayList<>();
        long keptBytes = 0;
        for (Job job : jobs) {
            if (job.isInOrder() && keptBytes < room.limit() / 2) {
                keptBytes += Job.bytes(job.message);
            } else {
                others.add(job);
            }
        }
        return others;
    }

    boolean mayBeGivenBack(Job job) {
        return job.takenFrom()
                .filter(owner -> silentOwners.contains(owner) || parts.peers().isReachable(owner))
                .isPresent();
    }

    void onDown(NodeId member) {
        if (!parts.peers().isRefused(member) && !parts.peers().isDraining(member)) {
            silentOwners.add(member);
        }
    }

    /**
     * Whether a page of an earlier process may pass through the full memory into the spill. Until its last row is read, no standby has all jobs
     * of this node, and without workers that would last.
     */
    boolean passesFound(String group) {
        return excess.isEmpty()
                && store.stowing().isEmpty()
                && room.hasMemory(2L * room.pageBytes())
                && mayRespill(group);
    }

    private boolean mayRespill(String key) {
        GroupTable.Group group = parts.groups().get(key);
        return group != null
                && group.workers() == 0
                && store.replicator().canStore()
                && store.replicator().copies() > 1
                && !parts.disk().isRefusing()
                && !parts.peers().isDraining(parts.peers().self());
    }

    private void onFound(Job job) {
        if (room.exceedsMargin(store.bytes()) && mayRespill(job.id.group())) {
            excess.add(job);
        }
    }

    private static boolean isResting(Job job) {
        return job.state == Job.State.WAITING || job.state == Job.State.DELAYED || job.state == Job.State.BLOCKED;
    }

    private boolean hasNext() {
        return !excess.isEmpty() && excess.element().state != Job.State.UNCERTAIN;
    }

    void advance() {
        while (hasNext()
                && !isWaiting
                && store.stowingBytes() < room.pageBytes()
                && !parts.disk().isRefusing()
                && !room.ordered().isCongested()) {
            for (int bytes = 0; bytes <= STEP_PAGES * room.pageBytes() && hasNext(); ) {
                bytes += shed(excess.remove());
            }
            isWaiting = true;
            parts.disk().whenCommitted(failure -> isWaiting = false);
            hasShed = true;
        }
        if (hasShed && excess.isEmpty() && store.stowing().isEmpty() && !room.exceedsMargin(store.bytes())) {
            hasShed = false;
            store.replicator().onShrunk();
        }
    }

    /** Returns the memory that it frees. */
    private int shed(Job job) {
        if (!isResting(job)) {
            return 0;
        }
        int bytes = Job.bytes(job.message);
        if (job.isInOrder()) {
            room.ordered().shed(job);
        } else {
            store.stow(job);
        }
        return bytes;
    }
}
