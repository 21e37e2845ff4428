package io.nexusd.core.jobs;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.GroupTable.Group;
import io.nexusd.model.Packed;
import io.nexusd.model.Settings.BacklogPolicy;
import io.nexusd.model.note.JobNote.JobCopy;
import io.nexusd.model.note.JobNote.JobId;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Turns messages into jobs within the limit of the backlog, and decides how long their publishers wait. Does no I/O. Not thread-safe. */
public final class Intake {
    /** A group without a completed job in this time does not slow its publishers. */
    private static final long STALLED_NS = 1_000_000_000L;
    /** The part of the limit above it that small groups may use, and below it from which publishers are slowed. */
    private static final int MARGIN_DIVISOR = 8;

    private static final int MAX_PAGE_BYTES = 512 * 1024;

    /** What has become of a message for one group. */
    public enum Admission {
        QUEUED,
        /** It is queued for a group that has no worker at present. */
        UNATTENDED,
        /** It is queued, and older jobs were dropped for it. */
        DISPLACING,
        DROPPED
    }

    /**
     * How safe the jobs of a publish are.
     *
     * @param copies 0 if they were withdrawn, because the disk has failed or no second node has them although one must
     */
    public record Confirmation(int copies, Optional<String> diskFailure) {}

    private record Slowed(Set<Group> groups, long untilNs, Runnable proceed) {}

    private final MeshClock clock;
    private final GroupTable groups;
    private final Backlog backlog;
    private final JobEffects effects;
    private final JobDisk disk;
    private final Supplier<JobRules> rules;
    /** Bounded by the windows of the publishing calls. */
    private final List<Slowed> slowed = new ArrayList<>();

    private Set<Group> slowing = new HashSet<>();

    /** The jobs since the last {@link #whenConfirmed} that no worker gets before they have a required copy or are on disk. */
    private List<Job> unconfirmed = new ArrayList<>();

    /** Whether a job was spilled since then. */
    private boolean hasSpilled;

    Intake(
            MeshClock clock,
            GroupTable groups,
            Backlog backlog,
            JobEffects effects,
            JobDisk disk,
            Supplier<JobRules> rules) {
        this.disk = disk;
        this.clock = clock;
        this.groups = groups;
        this.backlog = backlog;
        this.effects = effects;
        this.rules = rules;
    }

    /**
     * The groups for which a message on this topic is a job.
     *
     * @param hasOlderMembers whether a group has members on a node that cannot pull; its messages are pushed to all members in turn
     */
    public List<String> groupsOf(String topic, Predicate<String> hasOlderMembers) {
        List<Group> matching = groups.matching(topic);
        if (matching.isEmpty()) {
            return List.of();
        }
        List<String> keys = new ArrayList<>(matching.size());
        for (Group group : matching) {
            if (!group.hasPlainMembers && !hasOlderMembers.test(group.key)) {
                keys.add(group.key);
            }
        }
        return keys;
    }

    /** These groups without those that have the name and the workers of another: a worker with two matching filters gets a message once. */
    public List<String> distinct(List<String> keys) {
        if (keys.size() < 2) {
            return keys;
        }
        List<String> distinct = new ArrayList<>();
        for (String key : keys) {
            if (distinct.stream().noneMatch(other -> groups.get(other).isTwinOf(groups.get(key)))) {
                distinct.add(key);
            }
        }
        return distinct;
    }

    /** The reason to refuse a message for these groups; empty if it may be published. */
    public Optional<String> refusal(List<String> keys, int payloadBytes) {
        for (String key : keys) {
            Group group = groups.get(key);
            if (policy(group) == BacklogPolicy.REFUSE
                    && !makeRoom(group, payloadBytes, rules.get().backlogBytes())) {
                return Optional.of("the backlog of the group '" + group.shared.group() + "' on '"
                        + group.shared.filter() + "' is full: this node has " + backlog.bytes() + " bytes of jobs, and "
                        + rules.get().backlogBytes()
                        + " are allowed (jobs.backlog-bytes); publish later, start more workers, "
                        + (group.isCutOff ? "delete the group if its unreachable workers are gone for good, " : "")
                        + "or raise the limit");
            }
        }
        return Optional.empty();
    }

    /**
     * Adds a job for which there was no {@link #refusal}.
     *
     * @param isSoleReceiver whether slowing the publisher delays nobody else
     */
    public Admission add(String key, Packed message, boolean isSoleReceiver) {
        return add(key, message, isSoleReceiver, rules.get().needsStandby() || disk.isOn());
    }

    /** Adds a job whose publish was confirmed before its group was known. */
    void addLate(String key, Packed message) {
        add(key, message, false, false);
    }

    /** Whether a new job can be expected to get the required copies. */
    public boolean hasEnoughNodes() {
        return !rules.get().needsStandby() || backlog.replication().canCopy();
    }

    /** Whether jobs for which the memory is full are kept on disk alone. */
    public boolean spills() {
        return disk.isOn() && !rules.get().needsStandby();
    }

    private boolean fitsInMemory(Group group, int bytes) {
        return backlog.spill().jobs(group.key) == 0
                && bytes <= effects.memoryLeft(backlog.bytes())
                && (backlog.isEmpty()
                        || backlog.bytes() + bytes <= rules.get().backlogBytes()
                        || fitsInMargin(group, bytes));
    }

    private boolean fitsInMargin(Group group, int bytes) {
        long allowed = rules.get().backlogBytes();
        return bytes(group) < allowed / MARGIN_DIVISOR && backlog.bytes() + bytes <= allowed + allowed / MARGIN_DIVISOR;
    }

    /** The size in which spilled jobs return. */
    int pageBytes() {
        return (int) Math.min(MAX_PAGE_BYTES, rules.get().backlogBytes() / MARGIN_DIVISOR);
    }

    /**
     * Whether jobs of a group may return from the disk: while the memory is half empty, and whenever its workers are about to run out.
     *
     * @param wereInMemory whether an earlier process had them in memory, so that they return in any case and get their second copy
     */
    boolean hasRoomForPage(String key, boolean wereInMemory) {
        if (effects.memoryLeft(backlog.bytes()) < pageBytes() && !backlog.isEmpty()) {
            return false;
        }
        Group group = groups.get(key);
        GroupQueue queue = backlog.queue(key);
        return wereInMemory
                || backlog.bytes() < rules.get().backlogBytes() / 2
                || (group != null
                        && (group.workers > 0 || group.hasPlainMembers)
                        && (queue == null || queue.queued() == 0 || fitsInMargin(group, 0)));
    }

    /** The size up to which the backlog drops nothing. Jobs that were taken over from another node do not displace any. */
    public long capacityBytes() {
        return rules.get().backlogBytes() + backlog.inheritedBytes();
    }

    private Admission add(String key, Packed message, boolean isSoleReceiver, boolean awaitsCopy) {
        Group group = groups.get(key);
        JobCopy job = new JobCopy(key, message, 0);
        BacklogPolicy policy = policy(group);
        Admission admission = group.workers == 0 ? Admission.UNATTENDED : Admission.QUEUED;
        if (spills() && !fitsInMemory(group, Job.bytes(message))) {
            effects.entered(1);
            backlog.spill().add(job);
            hasSpilled = true;
            return admission;
        }
        // The backlog may be above a limit that was lowered. A new job then displaces only its own size.
        long limit = Math.max(capacityBytes(), backlog.bytes());
        while (!spills() && policy != BacklogPolicy.REFUSE && !makeRoom(group, Job.bytes(message), limit)) {
            GroupQueue queue = backlog.queue(key);
            if (policy == BacklogPolicy.DROP_NEWEST || queue == null || queue.oldest() == null) {
                effects.entered(1);
                effects.dropped(Meters.Dropped.QUEUE_FULL, job);
                return Admission.DROPPED;
            }
            backlog.drop(queue.oldest(), Meters.Dropped.QUEUE_FULL);
            admission = Admission.DISPLACING;
        }
        Job added = backlog.add(job, awaitsCopy ? Job.State.HELD : Job.State.WAITING);
        if (awaitsCopy) {
            unconfirmed.add(added);
        }
        if ((isSoleReceiver || policy == BacklogPolicy.BLOCK) && isSlowing(group)) {
            slowing.add(group);
        }
        return admission;
    }

    /** Reports the outcome of a job that was just added under this number; false if it was dropped. */
    public boolean confirmAs(JobId id, long receipt) {
        Job job = backlog.get(id);
        if (job != null) {
            job.receipt = receipt;
        }
        // The outcome of a spilled job is not followed, so its publisher sees a timeout.
        return job != null || backlog.spill().jobs(id.group()) > 0;
    }

    /** Whether a job fits, if need be at the cost of a larger group. So a stalled group does not stop the others. */
    private boolean makeRoom(Group group, int bytes, long limit) {
        while (backlog.bytes() + bytes > limit && !backlog.isEmpty()) {
            long own = bytes(group);
            Optional<GroupQueue> larger = backlog.queues().stream()
                    .filter(queue -> queue.bytes > own
                            && queue.oldest() != null
                            && policy(groups.get(queue.group)) != BacklogPolicy.REFUSE)
                    .max(Comparator.comparingLong(queue -> queue.bytes));
            if (larger.isEmpty()) {
                return fitsInMargin(group, bytes);
            }
            backlog.drop(larger.get().oldest(), Meters.Dropped.QUEUE_FULL);
        }
        return true;
    }

    private long bytes(Group group) {
        GroupQueue queue = backlog.queue(group.key);
        return queue == null ? 0 : queue.bytes;
    }

    private BacklogPolicy policy(Group group) {
        if (group == null) {
            return rules.get().whenFull();
        }
        return group.isCutOff
                ? BacklogPolicy.REFUSE
                : group.whenFull.orElse(rules.get().whenFull());
    }

    private boolean isSlowing(Group group) {
        long limit = rules.get().backlogBytes();
        return backlog.bytes() > limit - limit / MARGIN_DIVISOR
                && group.workers > 0
                && bytes(group) >= limit / MARGIN_DIVISOR / 2
                && (policy(group) == BacklogPolicy.BLOCK
                        || clock.nowNs() - backlog.queue(group.key).progressNs < STALLED_NS);
    }

    /** Runs an action when the jobs added so far are committed and copied, and workers that make progress have freed room for more. */
    public void whenConfirmed(Consumer<Confirmation> proceed) {
        Set<Group> slow = slowing.isEmpty() ? Set.of() : slowing;
        slowing = slow.isEmpty() ? slowing : new HashSet<>();
        List<Job> held = unconfirmed.isEmpty() ? List.of() : unconfirmed;
        unconfirmed = held.isEmpty() ? unconfirmed : new ArrayList<>();
        long untilNs = clock.nowNs() + rules.get().blockTimeoutNs();
        JobRules present = rules.get();
        boolean isOnDiskAlone = hasSpilled;
        hasSpilled = false;
        disk.whenCommitted(failure -> backlog.replication().whenCopied(nodes -> {
            boolean isWithdrawn = failure.isPresent() || (nodes == 1 && present.needsStandby() && !held.isEmpty());
            held.forEach(job -> settle(job, isWithdrawn));
            int copies = present.isDiskACopy() ? 2 : isOnDiskAlone ? 1 : nodes;
            Confirmation outcome = new Confirmation(isWithdrawn ? 0 : copies, failure);
            if (slow.isEmpty() || isWithdrawn) {
                proceed.accept(outcome);
            } else {
                slowed.add(new Slowed(slow, untilNs, () -> proceed.accept(outcome)));
            }
        }));
    }

    private void settle(Job job, boolean isWithdrawn) {
        if (job.state == Job.State.HELD && isWithdrawn) {
            backlog.drop(job, Meters.Dropped.SUPERSEDED);
        } else if (job.state == Job.State.HELD) {
            backlog.move(job, Job.State.WAITING, null, 0);
        }
    }

    /** Releases the publishers that need not wait any longer; returns whether others do. */
    boolean advance() {
        slowed.removeIf(wait -> {
            boolean isOver = wait.untilNs() - clock.nowNs() <= 0
                    || wait.groups().stream().noneMatch(this::isSlowing);
            if (isOver) {
                wait.proceed().run();
            }
            return isOver;
        });
        return !slowed.isEmpty();
    }
}
