package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.jobs.groups.GroupChanges;
import io.nexusd.core.jobs.store.Job.State;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * Unloads the jobs that no worker is likely to get before the next tick, when other workers starve. Retries, failed
 * jobs and the backlog of a group that nobody works on never free their memory by themselves. Does no I/O. Not
 * thread-safe.
 */
final class IdleJobs {
    private final MeshClock clock;
    private final JobStore store;
    private final Room room;
    private final GroupChanges.Reader changes;

    /** Whether the last tick has left no idle job in memory. Only a group that has changed since can have one. */
    private boolean isExhausted;

    IdleJobs(JobParts parts, Room room) {
        clock = parts.peers().clock();
        store = parts.store();
        changes = parts.groups().changes().newReader();
        this.room = room;
    }

    /** To be called about once a second, with whether the disk works. */
    void tick(boolean mayUnload) {
        Set<String> changed = changes.take();
        if (mayUnload
                && room.isNearlyFull()
                && store.backlog().active().stream().anyMatch(room::isStarving)) {
            NavigableSet<Job> idle = new TreeSet<>(Comparator.comparingLong(job -> job.serial));
            (isExhausted ? queuesOf(changed) : store.queues()).forEach(queue -> collect(queue, idle));
            isExhausted = unload(idle.reversed());
        } else {
            isExhausted = false;
        }
    }

    private List<GroupQueue> queuesOf(Set<String> groups) {
        return groups.stream().map(store::queue).filter(Objects::nonNull).toList();
    }

    private void collect(GroupQueue queue, Set<Job> idle) {
        idle.addAll(queue.failed());
        if (!queue.hasAny(State.LEASED, State.DETACHED)) {
            idle.addAll(queue.jobs(State.WAITING));
            idle.addAll(queue.jobs(State.BLOCKED));
        }
        for (Job job : queue.jobs(State.DELAYED)) {
            if (job.state == State.DELAYED && !isDueSoon(job)) {
                idle.add(job);
                idle.addAll(blockedBy(job));
            }
        }
    }

    /** {@link OrderedChoice} reads a retry up to two seconds before it is due. */
    private boolean isDueSoon(Job job) {
        return job.dueNs - clock.nowNs() <= (job.order == null ? 1 : 2) * NoteExchange.TICK_NS;
    }

    /** A blocked job that stayed would have the retry before it read again at once. */
    private List<Job> blockedBy(Job retry) {
        return retry.isInOrder()
                ? store.keyQueues().sameKey(retry).stream()
                        .filter(job -> job.state == State.BLOCKED)
                        .toList()
                : List.of();
    }

    /** Unloads jobs until there is room, and returns whether that has taken them all. */
    private boolean unload(Collection<Job> jobs) {
        for (Job job : jobs) {
            if (room.isNearlyFull() && job.owned.segment.isOnDisk(job.slot)) {
                store.unload(job);
            }
        }
        return jobs.stream().noneMatch(Job::isOpen);
    }
}
