package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.Deadlines;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupChanges;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Ends groups without workers, and failed jobs, when a time that an operator has set is up. Also ends the failed jobs whose twins are done. Does no I/O. Not thread-safe. */
public final class JobRetention {
    /** After an outage or a restore, an operator has this time for the failed jobs that were found on disk. */
    private static final long GRACE_NS = TimeUnit.DAYS.toNanos(1);

    /** Choosing groups sorts the table, so several are evicted at once. */
    private static final int EVICTED_AT_ONCE = 256;

    /** The facts of twins are kept by a digest, so a search computes the digest of each failed job in memory. */
    private static final long TWIN_SEARCH_NS = TimeUnit.SECONDS.toNanos(30);

    private final MeshClock clock;
    private final GroupTable groups;
    private final JobStore store;
    private final JobEffects effects;
    private final long startedNs;
    private final GroupChanges.Reader changes;
    private final Deadlines deadlines = new Deadlines();

    /** The times from which the deadlines follow. */
    private long failedNs;

    private long lingerNs;
    private long searchedNs;

    public JobRetention(MeshClock clock, GroupTable groups, JobStore store, JobEffects effects) {
        this.clock = clock;
        this.groups = groups;
        this.store = store;
        this.effects = effects;
        startedNs = clock.nowNs();
        searchedNs = startedNs;
        changes = groups.changes().newReader();
    }

    /** To be called about once a second, with whether this node has a disk. */
    public void tick(JobRules rules, boolean isStored) {
        if (clock.nowNs() - searchedNs >= TWIN_SEARCH_NS) {
            searchedNs = clock.nowNs();
            store.endFailedTwins();
        }
        Set<String> keys = changes.take();
        keys.addAll(deadlines.takeDue(clock.nowNs()));
        if (failedNs != rules.failedRetentionNs() || lingerNs != rules.groupLingerNs()) {
            failedNs = rules.failedRetentionNs();
            lingerNs = rules.groupLingerNs();
            store.queues().forEach(queue -> keys.add(queue.group));
            groups.all().forEach(group -> keys.add(group.key));
        }
        long graceEndNs = startedNs + (isStored ? Math.min(GRACE_NS, failedNs) : 0);
        for (String key : keys) {
            deadlines.remove(key);
            Optional.ofNullable(store.queue(key)).ifPresent(queue -> expireFailed(queue, graceEndNs));
            Optional.ofNullable(groups.get(key)).ifPresent(this::expireIfIdle);
        }
    }

    /** Returns whether a time has come. Otherwise the group is visited again then. */
    private boolean reaches(String key, long ns) {
        boolean hasCome = ns - clock.nowNs() <= 0;
        if (!hasCome) {
            deadlines.add(key, ns);
        }
        return hasCome;
    }

    private void expireFailed(GroupQueue queue, long graceEndNs) {
        while (!queue.failed().isEmpty()
                && reaches(queue.group, queue.failed().first().status.atNs() + failedNs)
                && reaches(queue.group, graceEndNs)) {
            store.drop(queue.failed().first(), Removal.FAILED_EXPIRED);
        }
    }

    private void expireIfIdle(Group group) {
        GroupQueue queue = store.queue(group.key);
        groups.setDelayedJobs(
                group,
                (queue != null && queue.scheduledBytes > 0)
                        || store.backlog().of(group.key).delayed() > 0);
        if (group.isIdle()
                && reaches(group.key, group.idleFromNs() + lingerNs)
                && !(group.mayBeDeclared() && store.has(group.key))) {
            expire(group);
        }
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
        evicted.forEach(this::expire);
        effects.groupsEvicted(evicted.size());
    }

    private List<Group> longestIdle() {
        return groups.all().stream()
                .filter(group -> !group.isWanted() && !store.has(group.key))
                .sorted(Comparator.comparingLong(group -> group.idleSinceNs() - startedNs))
                .limit(EVICTED_AT_ONCE)
                .toList();
    }

    public long bytes() {
        return deadlines.bytes();
    }
}
