package io.nexusd.core.jobs.store;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.model.JobCopy;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes room on the disk for a group in use whose share is full: abandoned groups give up their oldest jobs, and so do its own failed jobs
 * while they outnumber its others. Does no I/O. Not thread-safe.
 */
public final class DiskRoom {
    /** New jobs of this size are taken before the rows that yield to them are read and deleted. */
    private static final long MAX_OWED_BYTES = 4L << 20;

    private final MeshClock clock;
    private final GroupTable groups;
    private final JobStore store;
    private final JobEffects effects;
    private final JobDisk disk;
    /** The groups whose rows are being read. */
    private final Map<String, Eviction> evictions = new HashMap<>();
    /** Null until it is needed after a tick. */
    private Deque<Group> abandoned;

    /** Removes the oldest jobs of a group that are on disk only. */
    private final class Eviction implements RowVisitor {
        private final Table table;
        private final Group group;
        private final Removal reason;
        private long owedBytes;
        private boolean hasTaken;

        Eviction(Table table, Group group, Removal reason) {
            this.table = table;
            this.group = group;
            this.reason = reason;
        }

        @Override
        public boolean take(JobCopy job, long row) {
            boolean yields = owedBytes > 0 && (reason == Removal.FAILED_OVERFLOW || group.isAbandoned(clock.nowNs()));
            if (yields) {
                hasTaken = true;
                owedBytes -= Job.bytes(job.message());
                effects.dropped(reason, job);
            }
            return yields;
        }

        @Override
        public void onPage(long lastRow) {
            if (lastRow > 0 && owedBytes > 0 && hasTaken) {
                read();
            } else {
                evictions.remove(group.key);
            }
        }

        Eviction read() {
            hasTaken = false;
            store.spill().visit(store.runs(table, group.key).get(0), 0, this);
            return this;
        }
    }

    public DiskRoom(MeshClock clock, GroupTable groups, JobStore store, JobEffects effects, JobDisk disk) {
        this.clock = clock;
        this.groups = groups;
        this.store = store;
        this.effects = effects;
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
            Table table = Stream.of(Table.JOBS, Table.ORDERED_JOBS)
                    .filter(one -> store.spilled(one, yielding.get().key) > 0)
                    .findFirst()
                    .orElse(Table.SPILLED_JOBS);
            return free(yielding.get(), bytes, GroupQueue::oldest, table, Removal.GROUP_ABANDONED);
        }
        return store.failed(group.key) > waiting(group)
                && free(
                        group,
                        bytes,
                        queue ->
                                queue.failed().isEmpty() ? null : queue.failed().first(),
                        Table.FAILED_JOBS,
                        Removal.FAILED_OVERFLOW);
    }

    private long waiting(Group group) {
        GroupQueue queue = store.queue(group.key);
        return store.spill().jobs(group.key) + (queue == null ? 0 : queue.queued());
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
    private boolean free(Group group, long bytes, Function<GroupQueue, Job> oldest, Table table, Removal reason) {
        GroupQueue queue = store.queue(group.key);
        long owed = bytes;
        while (owed > 0 && queue != null && oldest.apply(queue) != null) {
            Job job = oldest.apply(queue);
            owed -= Job.bytes(job.message);
            store.drop(job, reason);
        }
        if (owed <= 0 || store.spill().jobs(table, group.key) == 0) {
            return owed < bytes;
        }
        Eviction eviction = evictions.computeIfAbsent(group.key, key -> new Eviction(table, group, reason).read());
        boolean isTaken = eviction.owedBytes < MAX_OWED_BYTES;
        eviction.owedBytes += isTaken ? owed : 0;
        return isTaken;
    }

    /** To be called about once a second. */
    public void tick() {
        abandoned = null;
    }
}
