package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Makes room on the disk for a group in use whose share is full: abandoned groups give up their oldest jobs, and so do its own failed jobs
 * while they outnumber its others. Does no I/O. Not thread-safe.
 */
public final class DiskRoom {
    private final MeshClock clock;
    private final GroupTable groups;
    private final JobStore store;
    private final JobDisk disk;
    /** Null until it is needed after a tick. */
    private Deque<Group> abandoned;

    public DiskRoom(MeshClock clock, GroupTable groups, JobStore store, JobDisk disk) {
        this.clock = clock;
        this.groups = groups;
        this.store = store;

        this.disk = disk;
    }

    /** Whether the disk takes a job of a group, if need be in the place of jobs that yield. */
    public boolean reserve(Group group, long bytes) {
        if (disk.refusal(group.key).isEmpty()) {
            return true;
        }
        if (disk.isRefusing()) {
            return false;
        }
        Optional<Group> yielding = group.workers() > 0 ? nextAbandoned() : Optional.empty();
        if (yielding.isPresent()) {
            return free(yielding.get(), bytes, GroupQueue::oldest, Removal.GROUP_ABANDONED);
        }
        return store.failed(group.key) > waiting(group)
                && free(
                        group,
                        bytes,
                        queue ->
                                queue.failed().isEmpty() ? null : queue.failed().first(),
                        Removal.FAILED_OVERFLOW);
    }

    private long waiting(Group group) {
        GroupQueue queue = store.queue(group.key);
        return store.backlog().of(group.key).queued() + (queue == null ? 0 : queue.queued());
    }

    /** The one with the most jobs. */
    private Optional<Group> nextAbandoned() {
        if (abandoned == null) {
            abandoned = groups.all().stream()
                    .filter(this::mayYield)
                    .sorted(Comparator.comparingLong(this::waiting).reversed())
                    .collect(Collectors.toCollection(ArrayDeque::new));
        }
        while (!abandoned.isEmpty() && !mayYield(abandoned.element())) {
            abandoned.remove();
        }
        return Optional.ofNullable(abandoned.peek());
    }

    private boolean mayYield(Group group) {
        return group.isAbandoned(clock.nowNs()) && waiting(group) > 0;
    }

    /** Drops jobs of this size: first those in memory, which are the oldest, and then rows. {@code oldest} returns null for none. */
    private boolean free(Group group, long bytes, Function<GroupQueue, Job> oldest, Removal reason) {
        GroupQueue queue = store.queue(group.key);
        long owed = bytes;
        while (owed > 0 && queue != null && oldest.apply(queue) != null) {
            Job job = oldest.apply(queue);
            owed -= Job.bytes(job.message);
            store.drop(job, reason);
        }
        owed -= owed > 0 ? store.dropUnloaded(group.key, reason == Removal.FAILED_OVERFLOW, owed, reason) : 0;
        return owed < bytes;
    }

    /** To be called about once a second. */
    public void tick() {
        abandoned = null;
    }
}
