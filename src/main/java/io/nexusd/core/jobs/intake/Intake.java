package io.nexusd.core.jobs.intake;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.Durability.Kept;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.store.Admission;
import io.nexusd.core.jobs.store.GroupQueue;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.Copies;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings.BacklogPolicy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Puts new jobs into the store, whether they were published here or submitted, and decides how long their publishers wait. {@link
 * Admissions} has made room for them. Does no I/O. Not thread-safe.
 */
public final class Intake {
    public static final String NO_STANDBY =
            "no second node can keep a copy of the job, and jobs.min-copies is 2; publish again later, or start another server with room, and with a disk if this one has a disk";

    /** A group without a completed job in this time does not slow its publishers. */
    private static final long STALLED_NS = 1_000_000_000L;

    /** A disk takes what the memory cannot. A short wait keeps a flood in memory for fast workers, and does not tie publishers to slow ones. */
    private static final long SPILL_WAIT_NS = 100_000_000L;

    /** Workers that finish fewer jobs in that wait are slow. Their publishers then do not wait for {@link #SLOW_NS}. */
    private static final int FAST_JOBS = 100;

    private static final long SLOW_NS = 10_000_000_000L;

    /**
     * How safe the jobs of a batch are, or why their publish fails.
     *
     * @param areKept whether the jobs of a failed publish stay, because another node may already have confirmed them
     */
    public record Confirmation(Copies copies, Optional<String> failure, boolean areKept) {}

    /** A wait, with the number of the jobs that each of its groups had done before. */
    private record Slowed(Map<Group, Long> done, long untilNs, Runnable proceed) {}

    private record Receipt(NodeId origin, BiConsumer<NodeId, Boolean> report) implements Job.Receipt {
        @Override
        public void settle(NodeId node, boolean isDelivered) {
            report.accept(node, isDelivered);
        }
    }

    private final MeshClock clock;
    private final GroupTable groups;
    private final JobStore store;
    private final Room room;
    private final JobEffects effects;
    private final JobDisk disk;
    private final Replication replication;
    private final Supplier<JobRules> rules;
    /** Bounded by the windows of the publishing calls. */
    private final List<Slowed> slowed = new ArrayList<>();

    public Intake(JobParts parts, Room room, Supplier<JobRules> rules) {
        clock = parts.peers().clock();
        groups = parts.groups();
        store = parts.store();
        effects = parts.effects();
        disk = parts.disk();
        replication = parts.replication();
        this.room = room;
        this.rules = rules;
    }

    /** Begins a batch of jobs that were published on this node. */
    public Batch begin() {
        boolean needsStandby = rules.get().needsStandby();
        return new Batch(
                needsStandby || disk.isOn() ? JobStore.Entry.UNCONFIRMED : JobStore.Entry.AT_ONCE, needsStandby);
    }

    /** Begins a batch that its sender submits again if this node ends. */
    Batch beginSubmitted(int minCopies) {
        return new Batch(JobStore.Entry.UNWRITTEN, needsReplica(minCopies));
    }

    /** The stricter {@code jobs.min-copies} of this node and a sender applies. */
    boolean needsReplica(int minCopies) {
        return rules.get().needsStandby() || (minCopies > 1 && !rules.get().isDiskACopy());
    }

    /** Adds a job whose publish was confirmed before its group was known. It cannot be refused, so only the memory limits it. */
    void addLate(JobCopy job) {
        if (room.spills() || room.hasMemory(Job.bytes(job.message()))) {
            new Batch(JobStore.Entry.AT_ONCE, false).add(job, false, false);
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
        return !rules.get().needsStandby() || replication.canCopy();
    }

    /** Reports the outcome of a job that was just added to the node of its publisher. That of a spilled job is not followed. */
    public void follow(JobId id, NodeId origin, BiConsumer<NodeId, Boolean> report) {
        if (store.get(id) != null) {
            store.follow(store.get(id), new Receipt(origin, report));
        } else if (store.backlog().of(id.group()).queued() == 0) {
            report.accept(origin, false);
        }
    }

    /** Jobs that are confirmed or withdrawn together. */
    public final class Batch {
        private final JobStore.Entry entry;
        private final boolean needsStandby;
        private final List<Job> unconfirmed = new ArrayList<>();
        private final Set<Group> slowing = new HashSet<>();
        private boolean hasJobs;

        /** Where a second node has the jobs that this batch confirms, at worst. */
        private Kept replica = Kept.ON_DISK;

        private Batch(JobStore.Entry entry, boolean needsStandby) {
            this.entry = entry;
            this.needsStandby = needsStandby;
        }

        /**
         * Adds a job.
         *
         * @param isKeyed whether it has an id or an order key, so that it displaces no other
         * @param isSoleReceiver whether slowing the publisher delays nobody else
         */
        public Admission add(JobCopy job, boolean isKeyed, boolean isSoleReceiver) {
            return add(job, entry, isKeyed, isSoleReceiver);
        }

        /** Adds a submitted job that another server may have admitted before. */
        Admission addRepeated(JobCopy job, boolean isKeyed, boolean isSoleReceiver) {
            return add(job, JobStore.Entry.REPEATED, isKeyed, isSoleReceiver);
        }

        /** The confirmation also covers an earlier job, for whose second copy it does not wait. */
        void include(Kept secondCopy) {
            replica = secondCopy.compareTo(replica) < 0 ? secondCopy : replica;
        }

        boolean needsStandby() {
            return needsStandby;
        }

        /** The jobs that wait for the confirmation, or have waited for it. */
        List<Job> jobs() {
            return unconfirmed;
        }

        private Admission add(JobCopy job, JobStore.Entry ofJob, boolean isKeyed, boolean isSoleReceiver) {
            Group group = groups.get(job.group());
            BacklogPolicy policy = room.policy(group);
            Admission displacing = policy.dropsJobs() && !room.spills() && !isKeyed
                    ? room.displace(group, Job.bytes(job.message()))
                    : Admission.QUEUED;
            if (displacing == Admission.DROPPED) {
                effects.entered(1);
                effects.dropped(Removal.POLICY, job);
                return displacing;
            }
            boolean leavesMemory = room.spills() && !room.fitsInMemory(group, job);
            Job added = store.admit(job, ofJob, leavesMemory);
            hasJobs = true;
            if (entry != JobStore.Entry.AT_ONCE) {
                unconfirmed.add(added);
            }
            if (!leavesMemory && (isSoleReceiver || policy == BacklogPolicy.BLOCK) && isSlowing(group)) {
                slowing.add(group);
            }
            return displacing == Admission.QUEUED && group.workers() == 0 ? Admission.UNATTENDED : displacing;
        }

        /** Runs an action when the jobs are safe or withdrawn, and their publishers need not be slowed any longer. */
        public void confirm(Consumer<Confirmation> proceed) {
            requireCopies();
            store.durability().await(Durability.Scope.ADDITIONS, outcome -> {
                Confirmation confirmation = settle(outcome);
                pace(() -> proceed.accept(confirmation));
            });
        }

        /** Confirms submitted jobs, with the rows of their ids. The caller has to {@link #pace} its answer. */
        void confirm(Runnable writeIds, Consumer<Confirmation> proceed) {
            hasJobs = true;
            requireCopies();
            store.durability()
                    .awaitReplicaFirst(
                            () -> {
                                unconfirmed.forEach(store::writeRow);
                                writeIds.run();
                            },
                            outcome -> proceed.accept(settle(outcome)));
        }

        private void requireCopies() {
            if (needsStandby) {
                store.durability().requireReplica();
            }
        }

        private Confirmation settle(Durability.Outcome outcome) {
            include(outcome.replica());
            boolean isStoredThere = replica == Kept.ON_DISK;
            int nodes = replica == Kept.NOWHERE ? 1 : 2;
            // A replica confirms a submission that is repeated there, so an end that it learns later would lose the
            // job.
            boolean mustStay = entry == JobStore.Entry.UNWRITTEN && outcome.mayBeCopied();
            boolean lacksCopy = nodes == 1 || (disk.isOn() && !isStoredThere);
            Optional<String> failure = outcome.isCommitted() && lacksCopy && needsStandby && hasJobs
                    ? Optional.of(NO_STANDBY)
                    : outcome.failure().filter(any -> !(mustStay && isStoredThere));
            for (Job job : unconfirmed) {
                if (job.state() == Job.State.UNCONFIRMED && failure.isPresent() && !mustStay) {
                    store.drop(job, Removal.UNCONFIRMED);
                } else if (job.state() == Job.State.UNCONFIRMED) {
                    store.confirm(job);
                }
            }
            if (failure.isPresent()) {
                slowing.clear();
                return new Confirmation(Copies.NONE, failure, mustStay);
            }
            int disks = (disk.isOn() && outcome.isCommitted() ? 1 : 0) + (disk.isOn() && isStoredThere ? 1 : 0);
            return new Confirmation(new Copies(rules.get().isDiskACopy() ? 2 : nodes, disks), failure, false);
        }

        /** Runs an action, perhaps at once, when the workers have freed room or make no progress. */
        void pace(Runnable proceed) {
            if (slowing.isEmpty()) {
                proceed.run();
            } else {
                long waitNs = Math.min(rules.get().blockTimeoutNs(), room.spills() ? SPILL_WAIT_NS : Long.MAX_VALUE);
                Map<Group, Long> done = new HashMap<>();
                slowing.forEach(group -> done.put(group, doneJobs(group)));
                slowed.add(new Slowed(done, clock.nowNs() + waitNs, proceed));
            }
        }
    }

    private long doneJobs(Group group) {
        GroupQueue queue = store.queue(group.key);
        return queue == null ? 0 : queue.done();
    }

    private boolean isSlowing(Group group) {
        return group.workers() > 0
                && room.isTight(group)
                && !(room.spills() && store.queue(group.key).hasSlowWorkers(clock.nowNs()))
                && (room.policy(group) == BacklogPolicy.BLOCK
                        || clock.nowNs() - store.queue(group.key).progressNs() < STALLED_NS);
    }

    private void onTimeout(Group group, long doneBefore) {
        GroupQueue queue = store.queue(group.key);
        if (queue != null && queue.done() - doneBefore < FAST_JOBS) {
            queue.setSlowWorkersUntil(clock.nowNs() + SLOW_NS);
        }
    }

    /** Releases the publishers that need not wait any longer; returns whether others do. */
    public boolean advance() {
        slowed.removeIf(wait -> {
            if (room.spills() && wait.untilNs() - clock.nowNs() <= 0) {
                wait.done().forEach(this::onTimeout);
            }
            boolean isOver = wait.untilNs() - clock.nowNs() <= 0
                    || wait.done().keySet().stream().noneMatch(this::isSlowing);
            if (isOver) {
                wait.proceed().run();
            }
            return isOver;
        });
        return !slowed.isEmpty();
    }
}
