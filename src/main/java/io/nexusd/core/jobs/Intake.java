package io.nexusd.core.jobs;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.GroupTable.Group;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import io.nexusd.model.Settings.BacklogPolicy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Turns messages into jobs as {@link Admissions} has planned, and decides how long their publishers wait. Does no I/O. Not thread-safe. */
public final class Intake {
    public static final String NO_STANDBY =
            "no second node can keep a copy of the job, and jobs.min-copies is 2; publish again later, or start another node with free memory";

    /** A group without a completed job in this time does not slow its publishers. */
    private static final long STALLED_NS = 1_000_000_000L;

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
    private final Room room;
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

    /** Whether one was delayed. */
    private boolean hasDelayed;

    Intake(
            MeshClock clock,
            GroupTable groups,
            Backlog backlog,
            Room room,
            JobEffects effects,
            JobDisk disk,
            Supplier<JobRules> rules) {
        this.disk = disk;
        this.clock = clock;
        this.groups = groups;
        this.backlog = backlog;
        this.room = room;
        this.effects = effects;
        this.rules = rules;
    }

    /**
     * Adds a job of a group that takes it.
     *
     * @param isSoleReceiver whether slowing the publisher delays nobody else
     */
    public Admission add(JobCopy job, boolean isSoleReceiver) {
        return add(job, isSoleReceiver, rules.get().needsStandby() || disk.isOn());
    }

    /** Adds a job whose publish was confirmed before its group was known. It cannot be refused, so only the memory limits it. */
    void addLate(JobCopy job) {
        if (room.spills() || room.hasMemory(Job.bytes(job.message()))) {
            add(job, false, false);
        } else {
            dropLate(job);
        }
    }

    void dropLate(JobCopy job) {
        effects.entered(1);
        effects.dropped(Removal.UNADMITTED, job);
    }

    /** Whether a new job can be expected to get the required copies. */
    public boolean hasEnoughNodes() {
        return !rules.get().needsStandby() || backlog.replication().canCopy();
    }

    private Admission add(JobCopy job, boolean isSoleReceiver, boolean awaitsCopy) {
        Group group = groups.get(job.group());
        Packed message = job.message();
        BacklogPolicy policy = room.policy(group);
        Admission admission = group.workers == 0 ? Admission.UNATTENDED : Admission.QUEUED;
        if (room.spills() && !room.fitsInMemory(group, job)) {
            effects.entered(1);
            backlog.spill().add(job);
            hasSpilled = true;
            return admission;
        }
        Admission displacing =
                policy.dropsJobs() && !room.spills() ? room.displace(group, Job.bytes(message)) : Admission.QUEUED;
        if (displacing == Admission.DROPPED) {
            effects.entered(1);
            effects.dropped(Removal.POLICY, job);
            return displacing;
        }
        hasDelayed |= job.status().phase() == JobStatus.Phase.DELAYED;
        Job added = backlog.add(job, awaitsCopy ? Job.State.HELD : Job.State.WAITING);
        if (awaitsCopy) {
            unconfirmed.add(added);
        }
        if ((isSoleReceiver || policy == BacklogPolicy.BLOCK) && isSlowing(group)) {
            slowing.add(group);
        }
        return displacing == Admission.DISPLACING ? displacing : admission;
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

    private boolean isSlowing(Group group) {
        return group.workers > 0
                && room.isTight(group)
                && (room.policy(group) == BacklogPolicy.BLOCK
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
        boolean hasOptions = hasDelayed;
        hasDelayed = false;
        disk.whenCommitted(failure -> backlog.replication().whenCopied(reached -> {
            int nodes = hasOptions && !backlog.replication().keepsOptions() ? 1 : reached;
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

    /** Runs an action, perhaps at once, when the workers of these groups have freed room or make no progress. */
    void pace(Set<Group> takers, Runnable proceed) {
        if (takers.stream().anyMatch(this::isSlowing)) {
            slowed.add(new Slowed(takers, clock.nowNs() + rules.get().blockTimeoutNs(), proceed));
        } else {
            proceed.run();
        }
    }

    /** Gives a held job to the workers, or takes it back. */
    void settle(Job job, boolean isWithdrawn) {
        if (job.state == Job.State.HELD && isWithdrawn) {
            backlog.drop(job, Removal.UNCONFIRMED);
        } else if (job.state == Job.State.HELD) {
            backlog.release(job);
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
