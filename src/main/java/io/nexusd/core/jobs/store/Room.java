package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupChanges;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.model.JobCopy;
import io.nexusd.model.Settings.BacklogPolicy;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Divides the memory for jobs among the groups. A job keeps its room, unless somebody has chosen a policy for its group that
 * drops jobs. Does no I/O. Not thread-safe.
 */
public final class Room {
    /** The part of the limit above it that small groups may use, and below it from which publishers are slowed. */
    private static final int MARGIN_DIVISOR = 8;

    private static final int MAX_PAGE_BYTES = 512 * 1024;

    /** After a takeover, the workers wait for the first page. */
    private static final int FIRST_PAGE_BYTES = 128 * 1024;

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobStore store;
    private final JobEffects effects;
    private final JobDisk disk;
    private final Replication replication;
    private final Supplier<JobRules> rules;
    /** The queues whose policy drops jobs. */
    private final Map<String, GroupQueue> dropping = new LinkedHashMap<>();

    private final GroupChanges.Reader changes;

    /** The default policy at the last tick; null before the first. */
    private BacklogPolicy whenFull;

    /** The queue that had the most failed jobs, until it has lost a page of them. Null if it is to be found again. */
    private GroupQueue mostFailed;

    private long mostFailedBytes;

    public Room(JobParts parts, Supplier<JobRules> rules) {
        peers = parts.peers();
        groups = parts.groups();
        changes = groups.changes().newReader();
        store = parts.store();
        effects = parts.effects();
        disk = parts.disk();
        this.rules = rules;
        replication = parts.replication();
    }

    public BacklogPolicy policy(Group group) {
        // Workers that are cut off may still be running, so nothing of theirs is dropped.
        return group.isCutOff()
                ? BacklogPolicy.REFUSE
                : group.whenFull().orElse(rules.get().whenFull());
    }

    /** Whether jobs for which the memory is full are kept on disk alone. */
    public boolean spills() {
        return disk.isOn();
    }

    long limit() {
        return rules.get().backlogBytes();
    }

    long margin() {
        return limit() / MARGIN_DIVISOR;
    }

    /** Whether the jobs that could wait on the disk take more memory than reading pages ever gives them. */
    boolean isFarAboveLimit() {
        return store.bytes() - store.keyQueues().jobBytes() - store.table().scheduledBytes > limit() + 2 * margin();
    }

    /** Whether a further job fits into the memory while the workers are asked for it. */
    public boolean hasRoomToAsk() {
        return store.bytes() < 2 * limit() + margin() && hasMemory(2L * pageBytes());
    }

    /** Whether the memory has room for the index of a further job on the disk. It leaves room for pages, since only workers can shrink it. */
    public boolean hasRoomForIndex(long jobBytes) {
        return replication.overheadBytes() < limit() || hasMemory(jobBytes + margin());
    }

    /** The room that delayed jobs leave for failed ones. With a disk, it is what failed jobs keep in memory. */
    private long failedShare() {
        return limit() / (spills() ? 4 : 2);
    }

    /** The size up to which the backlog drops nothing. Jobs that were taken over from another node do not displace any. */
    public long capacity() {
        return limit() + store.table().inheritedBytes;
    }

    /** The memory of the jobs of a group that are neither failed nor scheduled. */
    private long bytes(Group group) {
        GroupQueue queue = store.queue(group.key);
        return queue == null ? 0 : queue.bytes - queue.failedBytes - queue.scheduledBytes;
    }

    public boolean hasMemory(long bytes) {
        return bytes <= effects.memoryLeft(store.memory());
    }

    private boolean isFree(long bytes) {
        return store.bytes() + bytes <= limit() && hasMemory(bytes);
    }

    /** Whether a job can stay in memory, on a node that {@link #spills}. */
    public boolean fitsInMemory(Group group, JobCopy job) {
        int bytes = Job.bytes(job.message());
        if (job.status().isScheduled(peers.clock().nowNs())) {
            return store.table().scheduledBytes + bytes <= limit() / 4 && isFree(bytes);
        }
        DiskBacklog.OfGroup onDisk = store.backlog().of(group.key);
        return (onDisk.queued() == 0 || (OrderKey.of(job.message()) == null ? onDisk.plain() : onDisk.ordered()) == 0)
                && hasMemory(bytes)
                && (fits(bytes, limit()) || fitsInMargin(group, bytes));
    }

    /** Whether delayed jobs may take this much more memory. They leave a quarter for the jobs that are due. */
    public boolean maySchedule(long bytes) {
        return store.table().scheduledBytes + Math.min(store.table().failedBytes, failedShare()) + bytes
                <= limit() - limit() / 4;
    }

    /** Whether the jobs of a key have as much room as is left for all others. */
    public boolean isKeyFull(Group group, String key) {

        return store.keyQueues().jobBytes(group, key) > Math.max(limit() - store.bytes(), margin() / MARGIN_DIVISOR);
    }

    /** Whether a job with a key has room. It displaces no job of its own group. */
    public boolean reserveKeyed(Group group, long bytes) {
        return spills() ? hasRoomForIndex(bytes) : reserve(group, bytes);
    }

    private boolean fits(long bytes, long limit) {
        return store.bytes() + bytes <= limit || store.isEmpty();
    }

    /** Half of the margin is reserved for groups that are in use, however many idle ones there are. */
    private boolean fitsInMargin(Group group, long bytes) {
        return bytes(group) < margin()
                && store.bytes() + bytes <= limit() + (group.isWanted() ? margin() : margin() / 2);
    }

    /** Whether a group that drops none of its own jobs has room for more, if need be at the cost of groups whose policy drops jobs. */
    public boolean reserve(Group group, long bytes) {
        while (!fits(bytes, limit())) {
            if (!dropOfLarger(group)) {
                return hasMemory(bytes) && fitsInMargin(group, bytes);
            }
        }
        return hasMemory(bytes);
    }

    /** Makes room for a job of a group whose policy drops jobs. */
    public Admission displace(Group group, int bytes) {
        // The backlog may be above a limit that was lowered. A new job then displaces only its own size.
        long limit = Math.max(capacity(), store.bytes());
        Admission admission = Admission.QUEUED;
        while (!fits(bytes, limit)) {
            if (dropOfLarger(group)) {
                continue;
            }
            if (fitsInMargin(group, bytes)) {
                break;
            }
            GroupQueue own = store.queue(group.key);
            if (policy(group) == BacklogPolicy.DROP_NEWEST || own == null || own.oldest() == null) {
                return Admission.DROPPED;
            }
            store.drop(own.oldest(), Removal.POLICY);
            admission = Admission.DISPLACING;
        }
        Optional.ofNullable(store.queue(group.key)).ifPresent(queue -> dropping.put(queue.group, queue));
        return admission;
    }

    private boolean dropOfLarger(Group group) {
        if (dropping.isEmpty()) {
            return false;
        }
        long own = bytes(group);
        Optional<GroupQueue> larger = dropping.values().stream()
                .filter(queue -> queue.bytes - queue.failedBytes > own && queue.oldest() != null && drops(queue))
                .max(Comparator.comparingLong(queue -> queue.bytes));
        larger.ifPresent(queue -> store.drop(queue.oldest(), Removal.POLICY));
        return larger.isPresent();
    }

    private boolean drops(GroupQueue queue) {
        Group group = groups.get(queue.group);
        return group != null && policy(group).dropsJobs();
    }

    private GroupQueue mostFailed() {
        if (mostFailed == null
                || mostFailed.failed().isEmpty()
                || mostFailed.failedBytes < mostFailedBytes - pageBytes()) {
            mostFailed = Collections.max(store.queues(), Comparator.comparingLong(queue -> queue.failedBytes));
            mostFailedBytes = mostFailed.failedBytes;
        }
        return mostFailed;
    }

    /** Whether the backlog is nearly full, and a group has enough of it that its workers can make room. */
    public boolean isTight(Group group) {
        return store.bytes() > limit() - margin() && bytes(group) >= margin() / 2;
    }

    /** The size in which spilled jobs return. */
    public int pageBytes() {
        return (int) Math.min(store.segments().hasJustTakenOver() ? FIRST_PAGE_BYTES : MAX_PAGE_BYTES, margin());
    }

    boolean hasMemoryForPage() {
        return hasMemory(pageBytes()) || store.isEmpty();
    }

    private boolean isHalfEmpty() {
        return store.bytes() < (limit() + store.table().scheduledBytes) / 2;
    }

    /**
     * Whether jobs of a group may be read from the disk: while the memory is half empty, and whenever its workers are about to run out. Around a
     * handover, reading ahead would delay the workers.
     */
    boolean hasRoomForPage(String key) {
        Group group = groups.get(key);
        if (store.segments().hasJustTakenOver() || peers.isDraining(peers.self())) {
            boolean hasFew = store.queue(key) == null || store.queue(key).bytes < pageBytes() / 2;
            boolean mayStart = !store.segments().isStarting()
                    && (store.backlog().of(key).ordered() == 0
                            || store.keyQueues().isHeld(store.backlog().of(key).name));
            return hasMemoryForPage() && (hasFew || (mayStart && isRunningOut(key)));
        }
        return hasMemoryForPage()
                && (isHalfEmpty()
                        || (group != null && group.workers() > 0 && (isRunningOut(key) || fitsInMargin(group, 0))));
    }

    /** Whether ordered jobs may be read long before their retry is due. */
    boolean hasRoomForRetries() {
        return isHalfEmpty() && hasMemory(2 * margin());
    }

    boolean hasRoomForFailed() {
        return hasMemoryForPage()
                && isHalfEmpty()
                && store.table().failedBytes < failedShare() / 4
                && !store.table().errors.exceed(8);
    }

    /** Whether a group has no job for its workers in memory. Jobs that wait for their time or their key do not keep further ones out. */
    private boolean isRunningOut(String key) {
        GroupQueue queue = store.queue(key);
        return queue == null
                || queue.queued() == 0
                || (queue.jobs(Job.State.WAITING).isEmpty()
                        && store.bytes()
                                        - Math.min(
                                                limit(),
                                                store.table().scheduledBytes
                                                        + store.keyQueues().jobBytes())
                                < limit() + margin());
    }

    /** Whether the workers of a group have no job to take, and the memory has no room for the jobs that they would take from the disk. */
    boolean isStarving(DiskBacklog.OfGroup onDisk) {
        Group group = groups.get(onDisk.group);
        GroupQueue queue = store.queue(onDisk.group);
        return onDisk.plain() + onDisk.ordered() > 0
                && group != null
                && group.workers() > 0
                && (queue == null || !queue.hasAny(Job.State.WAITING, Job.State.UNCONFIRMED, Job.State.UNCERTAIN))
                && !(hasMemoryForPage() && isRunningOut(onDisk.group));
    }

    /** Whether less than a margin is free, of the limit or of the memory. */
    boolean isNearlyFull() {
        return store.bytes() > limit() - margin() || !hasMemory(margin());
    }

    /** Whether delayed jobs may be read from the disk. */
    boolean hasRoomForDelayed(String key, boolean isDue) {
        return hasMemoryForPage() && (store.bytes() < limit() - margin() || (isDue && isRunningOut(key)));
    }

    /** Takes failed jobs beyond their share out of the memory. The oldest stay, because they expire first. */
    void advance() {
        while (spills() && !disk.isFailing() && (store.table().failedBytes > failedShare() || hasTooManyErrors())) {
            Job latest = mostFailed().failed().last();
            // A quarter of the share stays even if the jobs are large, or they would return at once.
            if ((store.table().failedBytes - Job.bytes(latest.message) < failedShare() / 4 && !hasTooManyErrors())
                    || !latest.owned.segment.isOnDisk(latest.slot)) {
                return;
            }
            store.unload(latest);
        }
    }

    /** Failed jobs leave half of the room for errors to the jobs that are retried. */
    private boolean hasTooManyErrors() {
        return store.table().failedBytes > 0 && store.table().errors.exceed(2);
    }

    /** To be called about once a second. */
    public void tick() {
        mostFailed = null;

        Set<String> keys = changes.take();
        if (whenFull != rules.get().whenFull()) {
            whenFull = rules.get().whenFull();
            store.queues().forEach(queue -> keys.add(queue.group));
        }
        for (String key : keys) {
            GroupQueue queue = store.queue(key);
            if (queue != null && drops(queue)) {
                dropping.put(key, queue);
            } else {
                dropping.remove(key);
            }
        }
    }
}
