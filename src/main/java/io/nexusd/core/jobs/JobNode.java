package io.nexusd.core.jobs;

import io.nexusd.bus.Jobs;
import io.nexusd.bus.Storage.Extent;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.Checklist;
import io.nexusd.core.cluster.Freezes;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.context.JobRules;
import io.nexusd.core.jobs.dispatch.Attempts;
import io.nexusd.core.jobs.dispatch.Grants;
import io.nexusd.core.jobs.dispatch.LeaseCalls;
import io.nexusd.core.jobs.dispatch.LeaseOwner;
import io.nexusd.core.jobs.dispatch.Leases;
import io.nexusd.core.jobs.dispatch.Pollers;
import io.nexusd.core.jobs.format1.Format1;
import io.nexusd.core.jobs.groups.GroupMembers;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.groups.Pauses;
import io.nexusd.core.jobs.groups.Workers;
import io.nexusd.core.jobs.intake.Admissions;
import io.nexusd.core.jobs.intake.Intake;
import io.nexusd.core.jobs.intake.LateJobs;
import io.nexusd.core.jobs.intake.Resends;
import io.nexusd.core.jobs.intake.Submitted;
import io.nexusd.core.jobs.intake.Submitter;
import io.nexusd.core.jobs.keys.KeyHolders;
import io.nexusd.core.jobs.operations.GroupCensus;
import io.nexusd.core.jobs.operations.GroupWarnings;
import io.nexusd.core.jobs.operations.JobChanges;
import io.nexusd.core.jobs.operations.JobOperations;
import io.nexusd.core.jobs.operations.MeteredGroups;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.store.ClockSteps;
import io.nexusd.core.jobs.store.Compaction;
import io.nexusd.core.jobs.store.GroupQueue;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobRetention;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Paging;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.core.jobs.tracking.Tracking;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Outcomes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The part of a node in the work queues: it owns the jobs that are published here, pulls jobs for its workers, and keeps replicas for other
 * owners. Its own workers get jobs by the same notes as those of other nodes. After each input the caller invokes {@link #advance}. Does no
 * I/O. Not thread-safe.
 */
public final class JobNode {
    /** The tables that {@link #restore} takes, in that order. */
    public static final List<Table> TABLES = Stream.concat(
                    Stream.of(
                            Table.PAUSES,
                            Table.GROUPS,
                            Table.DECLARERS,
                            Table.SERVERS,
                            Table.FINISHED_SEGMENTS,
                            Table.SEGMENTS,
                            Table.KEY_HOLDERS,
                            Table.JOB_IDS),
                    Format1.TABLES.stream())
            .toList();

    private final NotePeers peers;
    private final JobDisk disk;
    private final GroupTable groups;
    private final JobStore store;
    private final Room room;
    private final Admissions admissions;
    private final Intake intake;
    private final Attempts attempts;
    private final JobRetention retention;
    private final GroupWarnings warnings;
    private final Pauses pauses;
    private final JobOperations operations;
    private final Grants grants;
    private final Workers workers;
    private final Leases leases;
    private final LeaseOwner leaseOwner;
    private final LeaseCalls leaseCalls;
    private final Pollers pollers;
    private final GroupMembers members;
    private final GroupCensus census;
    private final MeteredGroups metered;
    private final KeyHolders holders;
    private final Format1 format1;
    private final Resends resends;
    private final Paging paging;
    private final Compaction compaction;
    private final ClockSteps clockSteps;
    private final Replication replication;

    private final Submitted submitted;
    private final Submitter submitter;
    private final LateJobs late;
    private final Tracking tracking;
    private final JobPost post;
    private final Freezes freezes;
    private final Checklist<BooleanSupplier> handover = new Checklist<>(this::handoverConditions);
    private JobRules rules;
    private boolean mayWorkersDiffer;
    private boolean isStopDue;
    private boolean isRestored;

    /** The workers that may have jobs from the last process. */
    private int formerWorkers;

    public JobNode(NotePeers peers, JobRules rules, JobEffects effects, JobDisk disk) {
        this.peers = peers;
        post = new JobPost(peers);
        freezes = new Freezes(peers.clock());
        groups = new GroupTable(peers.clock(), disk);

        this.disk = disk;
        replication = new Replication(peers, disk, effects, freezes, () -> this.rules);
        store = new JobStore(peers, groups, effects, replication);
        JobParts parts = new JobParts(peers, groups, store, replication, effects, disk, freezes);
        room = new Room(parts, () -> this.rules);
        admissions = new Admissions(groups, store, room, effects, disk, () -> this.rules);
        attempts = new Attempts(peers, groups, store);
        retention = new JobRetention(peers.clock(), groups, store, effects);
        groups.onFull(retention::evictGroups);
        warnings = new GroupWarnings(groups, store);
        pauses = new Pauses(
                peers,
                groups,
                disk,
                key -> Optional.ofNullable(store.queue(key)).ifPresent(store.changed()::add));

        JobChanges changes = new JobChanges(parts, room, () -> this.rules);
        format1 = new Format1(parts, room, attempts, this::holders, () -> this.rules);
        operations = new JobOperations(parts, pauses, changes, this::away, format1::isMigrating);
        compaction = new Compaction(parts, room, operations::holdsPlaces);
        clockSteps = new ClockSteps(parts);

        intake = new Intake(parts, room, () -> this.rules);
        workers = new Workers(peers.clock(), post);
        leases = new Leases(peers, workers, attempts, effects, post);
        members = new GroupMembers(peers, groups, workers, new GroupMembers.Observer() {
            @Override
            public void onChanged(Group group, NodeId node, boolean isLearned) {
                mayWorkersDiffer = true;
                grants.offerAgain(store.queue(group.key), node);
                if (isLearned) {
                    late.add(group, effects.missedBy(group.key, group.since()));
                }
            }

            @Override
            public void onOlder(Group group, long since) {
                late.add(group, effects.missedBy(group.key, Math.max(since, groups.endedAt(group.key)), group.since()));
            }
        });
        grants = new Grants(peers, groups, members, store, attempts, pauses, effects, post);
        leaseOwner = new LeaseOwner(parts, attempts, grants, post);
        leaseCalls = new LeaseCalls(peers, workers, leases, post);
        pollers = new Pollers(peers, members, leaseCalls, post);
        paging = new Paging(parts, room);
        census = new GroupCensus(
                peers,
                groups,
                store,
                pauses,
                disk,
                changes,
                replication.whereabouts(),
                this::away,
                () -> this.rules.isDiskACopy());
        metered = new MeteredGroups(groups, store, census);
        submitted = new Submitted(parts, admissions, intake, post, () -> this.rules);
        holders = new KeyHolders(parts, submitted::isBusy, format1);
        submitter = new Submitter(parts, holders, post, () -> this.rules);
        late = new LateJobs(parts, intake, submitter);
        resends = new Resends(peers.clock(), store, () -> this.rules);

        tracking = new Tracking(parts, room, attempts, leases, changes, () -> this.rules);
        setRules(rules);
    }

    public void setRules(JobRules changed) {
        rules = changed;
        store.setErrorLimit(changed.backlogBytes() / 8);
        replication.setEnabled(changed.hasStandby());
        // A declaration would replace the row of its group, which says since when this node has made its jobs.
        if (isRestored || !disk.isOn()) {
            members.declare(changed.declared());
        }
    }

    /** Sets the memory that is left for the jobs of other nodes, and how much more the only copies of a draining node may take. */
    public void setRoom(long bytes, long reserveBytes) {
        replication.setRoom(bytes, reserveBytes);
        leaseCalls.setRoom(bytes);
    }

    public Admissions admissions() {
        return admissions;
    }

    public GroupWarnings warnings() {
        return warnings;
    }

    public Pollers pollers() {
        return pollers;
    }

    public LeaseCalls leaseCalls() {
        return leaseCalls;
    }

    public Pauses pauses() {
        return pauses;
    }

    public JobOperations operations() {
        return operations;
    }

    public Tracking tracking() {
        return tracking;
    }

    public Intake intake() {
        return intake;
    }

    JobStore store() {
        return store;
    }

    public Submitter submitter() {
        return submitter;
    }

    KeyHolders holders() {
        return holders;
    }

    public Resends resends() {
        return resends;
    }

    public GroupMembers members() {
        return members;
    }

    public GroupCensus census() {
        return census;
    }

    public MeteredGroups metered() {
        return metered;
    }

    public Replication replication() {
        return replication;
    }

    /** The names of the nodes that may have jobs which no running node counts. */
    private List<String> away() {
        return Stream.concat(replication.whereabouts().away().stream(), format1.away())
                .distinct()
                .toList();
    }

    public void onReported(Jobs.Reported reported) {
        reported.credits()
                .forEach((handle, credit) -> workers.find(handle).ifPresent(worker -> worker.setCredit(credit)));
        reported.overdueHandlers().forEach(members::setOverdueHandlers);
        reported.ends().forEach(leases::onEnd);
        reported.claims().forEach(leaseCalls::claim);
    }

    public void onNote(NodeId from, Note note) {
        onActive();
        onNote(from, note, post.jobsIn(note));
    }

    private void onNote(NodeId from, Note note, List<JobCopy> jobs) {
        switch (note.getKindCase()) {
            case OFFER -> {
                workers.onOffer(from, note.getOffer());
                pollers.onOffer(from, note.getOffer());
            }
            case LEASES -> onLeases(from, note.getLeases().getNote(), jobs);
            case PULL -> {
                store.advanceKeys();
                grants.onPull(from, note.getPull());
            }
            case GRANT -> {
                workers.onGrant(from, note.getGrant());
                jobs.forEach(job -> leases.accept(from, job));
            }
            case REPORT ->
                JobCodec.decodeOutcomes(
                                note.getReport().getOutcomesList(),
                                peers.clock().nowNs())
                        .forEach(outcome -> attempts.onOutcome(from, outcome));
            case SEGMENTS -> replication.onNote(from, note.getSegments().getNote(), jobs);
            case KEYS -> onKeys(from, note, jobs);
            case GROUPS -> members.onGroups(from, note);
            case CONFUSED -> members.greet(from, true);
            case TRACKING -> tracking.onNote(from, note.getTracking());
            case INQUIRE -> onInquiry(from, note);
            case HOLDING -> grants.onHolding(from, note.getHolding());
            case RETURNED, SUCCEEDED, VOLUMES -> format1.onNote(from, note);
            case JOB_CONTROL -> operations.onNote(from, note.getJobControl());
            case CENSUS -> census.onCensus(from, note);
            case COUNTED -> census.onCounted(from, note.getCounted());
            default -> {}
        }
    }

    private void onKeys(NodeId from, Note received, List<JobCopy> jobs) {
        KeyNote note = received.getKeys().getNote();
        switch (note.getKindCase()) {
            case SUBMISSIONS -> submitted.take(from, note, jobs, holders);
            case SEARCH -> submitted.onSearch(from, note);
            case VERDICTS, FOUND, SETTLED -> submitter.onNote(from, note);
            case INQUIRY, STATE, KIND_NOT_SET -> holders.onNote(from, received);
        }
    }

    private void onLeases(NodeId from, LeaseNote note, List<JobCopy> jobs) {
        switch (note.getKindCase()) {
            case TAKE -> {
                store.advanceKeys();
                grants.onTake(from, note);
            }
            case AVAILABLE -> pollers.onTaken(from, note, jobs);
            case ORDERS -> leaseOwner.onOrders(from, note);
            case VERDICTS -> leaseCalls.onVerdicts(from, note, jobs);
            case FLUSH -> leaseOwner.onFlush(from, note, submitted.repeatable());
            case FLUSHED -> leases.onFlushed(from, note);
            case KIND_NOT_SET -> {}
        }
    }

    private void onInquiry(NodeId from, Note question) {
        boolean hasReported = leases.reportTracked(from, question.getInquire());
        Outcomes held = leases.holding(from, question.getInquire(), submitted.doneInDoubt());
        Note answer = Note.newBuilder().setHolding(held).build();
        boolean hasClaimed = leaseCalls.onInquiry(from);
        if (!hasClaimed && !hasReported && held.getOutcomesCount() == 0 && !from.equals(peers.self())) {
            peers.waves().answer(from, question, answer);
        } else {
            // Later reports about these jobs must not overtake it.
            post.send(from, answer);
        }
    }

    /** Takes a row of the data directory. */
    public void restore(Row row) {
        switch (row.table()) {
            case PAUSES -> pauses.restore(row);
            case GROUPS -> groups.restore(row);
            case DECLARERS -> groups.restoreDeclarers(row);
            case SERVERS -> replication.servers().restore(row);
            case FINISHED_SEGMENTS, SEGMENTS -> replication.restore(row);
            case KEY_HOLDERS -> holders.restore(row);
            case JOB_IDS -> replication.ids().restore(row);
            default -> format1.restore(row);
        }
    }

    /** To be called after the last row, with the keys that have rows of jobs. The jobs themselves are read later. */
    public void onRestored(List<Extent> extents) {
        isRestored = true;
        members.declare(rules.declared());
        replication.onRestored(extents, format1.wasUsed());
        format1.onRestored(replication.servers().directory(), extents);
        formerWorkers = Math.max(replication.servers().workers(), format1.workers());
        grants.claims().onRestart(formerWorkers);
    }

    /** Restarts the timeouts for claims and for other servers. The node was unreachable while it read its data directory. */
    public void onStarted() {
        grants.claims().onRestart(formerWorkers);
        replication.onStarted();
        format1.onStarted();
    }

    /** The wall clock was set forward by this time, which may be negative. */
    public void onClockStep(long forwardMs) {
        clockSteps.onStep(forwardMs);
    }

    /** A member was added to the table of peers. */
    public void onUp(NodeId peer) {
        members.onUp(peer);
        tracking.onUp(peer);
        replication.onUp(peer);
        format1.onReset(peer);
        holders.onChanged(peer, true);
    }

    /** A member is a new neighbour, or notes to or from it may have been lost. */
    public void onReset(NodeId peer) {
        pauses.greet(peer);
        tracking.onReset(peer);
        format1.onReset(peer);
        members.onReset(peer);
        workers.onReset(peer);
        pollers.onReset(peer);
        leases.onReset(peer);
        leaseCalls.onReset(peer);
        grants.onReset(peer);
        replication.onReset(peer);
        holders.onChanged(peer, true);
        submitter.onReset(peer);
        submitted.onReset(peer);
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    public void onDown(NodeId peer, RemovalReason reason) {
        grants.claims().onLost(peer);
        tracking.onDown(peer);
        members.onDown(peer, reason);
        workers.onDown(peer);
        pollers.onReset(peer);
        leases.onReset(peer);
        leaseCalls.onReset(peer);
        replication.onDown(peer);
        format1.onDown(peer);
        grants.onDown(peer);
        holders.onChanged(peer, false);
        submitter.onReset(peer);
        submitted.onReset(peer);
    }

    /** A drain has reached its handover, or a later phase. Segments leave before, as soon as a member takes them. */
    public void proceed(DrainPhase phase) {
        replication.proceed(phase);
        holders.proceed(phase);
        isStopDue |= phase == DrainPhase.HANDOVER;
        stopIfDue();
    }

    /** Ordered jobs cannot start elsewhere while this node has their keys. */
    private void stopIfDue() {
        if (isStopDue && !holders.isServingInDrain()) {
            isStopDue = false;
            mayWorkersDiffer = true;
            grants.stop();
        }
    }

    /** Whether other nodes have all jobs and ids of this node that they can take. */
    public boolean isHandedOver() {
        return handover.all(BooleanSupplier::getAsBoolean);
    }

    private List<BooleanSupplier> handoverConditions() {
        return List.of(
                submitter::isEmpty,
                () -> !grants.awaitsAnswers(),
                () -> !(peers.isRetiring() && format1.isMigrating()),
                replication.whereabouts()::isHandedOver,
                () -> !replication.awaitsSpareCopies(),
                () -> !holders.hasIdsToHandOver());
    }

    /** Whether this node has nothing with a deadline, because a higher rank keeps its jobs. */
    public boolean isIdle() {
        return peers.placement().isOutranked()
                && replication.isEmpty()
                && store.memory() + format1.bytes() + pollers.bytes() + pauses.bytes() + tracking.bytes() == 0;
    }

    /** The number of jobs that are on the disk alone. */
    public long spilled() {
        return store.spilled();
    }

    /** The number of jobs that this node owns, or has yet to pass on for its retirement. */
    public long open() {
        return replication.whereabouts().remaining();
    }

    /** Does what the last inputs allow; returns whether something waits for a timeout. */
    public boolean advance() {
        onActive();
        boolean waits;
        do {
            waits = step();
        } while (replication.release()
                || post.hasLocal()
                || tracking.isDue()
                || store.keyQueues().hasChanged()
                || store.segments().needsInquiry());
        return waits || !store.changed().isEmpty();
    }

    /** Notices a freeze before any job is granted or taken. To be called for a tick that is left out, too. */
    public void onActive() {
        if (freezes.onActive()) {
            holders.onFrozen();
            replication.onThawed();
        }
        grants.withhold(replication.isRecovering());
    }

    private boolean step() {
        members.relay();
        if (mayWorkersDiffer) {
            mayWorkersDiffer = false;
            replication.servers().setWorkers(disk.isOn() ? grants.unrecordedWorkers() : 0);
        }
        leases.flush();
        // Jobs that have got their second copy are offered in the same turn.
        replication.release();
        boolean isMigrating = format1.advance();
        boolean isOperating = operations.advance();
        boolean waits;
        do {
            while (post.hasLocal()) {
                JobPost.Local own = post.nextLocal();
                onNote(peers.self(), own.note(), own.jobs());
            }
            waits = holders.advance();
            stopIfDue();
            submitter.advance();
            waits |= submitter.needsPolls();
            store.advanceKeys();
            grants.offerHere();
            waits |= workers.pull(pauses::holds);
            waits |= leaseCalls.advance();
            pollers.advance();
        } while (post.hasLocal());
        leases.flush();
        waits |= grants.offerElsewhere();
        waits |= store.advanceLeases(peers.isDraining(peers.self()));
        waits |= intake.advance();
        clockSteps.advance();
        compaction.advance();
        waits |= paging.advance();
        waits |= tracking.advance();
        waits |= replication.advance();
        return census.advance() || waits || isMigrating || isOperating;
    }

    /** To be called about once a second. */
    public void tick() {
        mayWorkersDiffer = true;
        members.tick();
        store.tick();
        tracking.tick();
        replication.tick();
        paging.tick();
        compaction.tick();
        clockSteps.tick();
        format1.tick();
        pauses.tick();
        retention.tick(rules, disk.isOn());
        room.tick();
        grants.tick();
        pollers.tick();
        holders.tick();
        resends.trim();
        submitter.fences().tick();
        submitted.expire();
    }

    private boolean hasWorkers(GroupQueue queue) {
        Group group = groups.get(queue.group);
        return group != null && group.workers() > 0;
    }

    /** The number of jobs that wait for workers that exist. */
    public long attended() {
        return store.queues().stream()
                .filter(queue -> hasWorkers(queue) && !pauses.holds(queue.group))
                .mapToLong(queue -> queue.queued() - (queue.scheduledBytes() > 0 ? queue.delayed() : 0))
                .sum();
    }

    /** The number of jobs that no session has. */
    public long queued() {
        return store.unleased() + store.spilled();
    }

    /** The memory of the jobs that this node owns, with their ids and keys. */
    public long bytes() {
        return store.memory();
    }

    /** The part of that which counts for {@code jobs.backlog-bytes}. */
    public long backlogBytes() {
        return store.bytes();
    }

    /** The number of ids that this node remembers. */
    public long ids() {
        return store.ids().heldCount();
    }

    /** The memory of the table of groups. */
    public long groupBytes() {
        return groups.bytes()
                + members.bytes()
                + metered.bytes()
                + retention.bytes()
                + paging.bytes()
                + grants.bytes()
                + pauses.bytes()
                + pollers.bytes()
                + leases.bytes()
                + leaseCalls.bytes()
                + leaseOwner.bytes()
                + tracking.bytes()
                + holders.bytes()
                + submitter.fences().bytes()
                + submitted.bytes()
                + submitted.lastJobsBytes();
    }

    /** The memory of the copies that this node keeps for others. */
    public long copyBytes() {
        return Math.max(0, replication.bodyBytes() - store.bytes())
                + store.ids().table().bytes()
                - IdTable.ENTRY_BYTES * ids()
                + format1.bytes();
    }

    /** The number of nodes that have a job once it is confirmed. */
    public int copies() {
        if (peers.placement().submitsJobs()) {
            return (int) peers.placement().jobOwners().stream()
                    .filter(peers::canStandBy)
                    .limit(2)
                    .count();
        }
        return rules.isDiskACopy() ? 2 : replication.copies();
    }

    /** The jobs on the disk alone that may lack a second copy. */
    public long unreplicated() {
        return rules.isDiskACopy() || store.spilled() == 0
                ? 0
                : Math.min(store.spilled(), replication.whereabouts().allSingleCopies());
    }

    /** The keys of all groups if no further one may begin; otherwise none. */
    public Set<String> groupsIfFull() {
        return groups.keysIfFull(store::has);
    }
}
