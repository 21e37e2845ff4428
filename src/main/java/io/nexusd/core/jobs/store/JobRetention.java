package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Ends groups without workers, and failed jobs, when a time that an operator has set is up. Does no I/O. Not thread-safe. */
public final class JobRetention {
    /** After an outage or a restore, an operator has this time for the failed jobs that were found on disk. */
    private static final long GRACE_NS = TimeUnit.DAYS.toNanos(1);

    /** Choosing groups sorts the table, so several are evicted at once. */
    private static final int EVICTED_AT_ONCE = 256;

    private final MeshClock clock;
    private final GroupTable groups;
    private final JobStore store;
    private final JobEffects effects;
    private final long startedNs;

    public JobRetention(MeshClock clock, GroupTable groups, JobStore store, JobEffects effects) {
        this.clock = clock;
        this.groups = groups;
        this.store = store;
        this.effects = effects;
        startedNs = clock.nowNs();
    }

    /** To be called about once a second, with whether this node has a disk. */
    public void tick(JobRules rules, boolean isStored) {
        long nowNs = clock.nowNs();
        boolean isInGrace = isStored && nowNs - startedNs < Math.min(GRACE_NS, rules.failedRetentionNs());
        store.backlog().groups().stream().filter(group -> group.delayed() > 0).forEach(group -> keep(group.group));
        for (GroupQueue queue : store.queues()) {
            if (queue.scheduledBytes > 0) {
                keep(queue.group);
            }
            while (!isInGrace
                    && !queue.failed().isEmpty()
                    && nowNs - queue.failed().first().status.atNs() >= rules.failedRetentionNs()) {
                store.drop(queue.failed().first(), Removal.FAILED_EXPIRED);
            }
        }
        for (Group group : List.copyOf(groups.all())) {
            if (!group.isWanted()
                    && nowNs - group.idleFromNs() >= rules.groupLingerNs()
                    && !(group.mayBeDeclared() && store.has(group.key))) {
                expire(group);
            }
        }
    }

    /** The retention of a group begins when its last delayed job is due. */
    private void keep(String key) {
        Optional.ofNullable(groups.get(key)).ifPresent(groups::touch);
    }

    private void expire(Group group) {
        if (store.failed(group.key) == 0) {
            store.remove(group.key, Removal.GROUP_EXPIRED);
            groups.remove(group);
        } else if (!group.isExpired()) {
            store.purge(group.key, Removal.GROUP_EXPIRED);
            groups.expire(group);
        }
    }

    /** Makes room in a full table by ending the empty groups that are idle longest. */
    public void evictGroups() {
        List<Group> evicted = longestIdle();
        evicted.forEach(groups::remove);
        effects.groupsEvicted(evicted.size());
    }

    private List<Group> longestIdle() {
        return groups.all().stream()
                .filter(group -> !group.isWanted() && !store.has(group.key))
                .sorted(Comparator.comparingLong(group -> group.idleSinceNs() - startedNs))
                .limit(EVICTED_AT_ONCE)
                .toList();
    }
}
