package io.nexusd.core.jobs;

import io.nexusd.bus.Jobs;
import io.nexusd.codec.JobCodec;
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
import io.nexusd.core.jobs.keys.KeyedJobs;
import io.nexusd.core.jobs.operations.GroupCensus;
import io.nexusd.core.jobs.operations.GroupWarnings;
import io.nexusd.core.jobs.operations.JobChanges;
import io.nexusd.core.jobs.operations.JobOperations;
import io.nexusd.core.jobs.replication.Adoption;
import io.nexusd.core.jobs.replication.JobHandover;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.replication.Restoration;
import io.nexusd.core.jobs.replication.Takeovers;
import io.nexusd.core.jobs.store.ClockSteps;
import io.nexusd.core.jobs.store.DiskRoom;
import io.nexusd.core.jobs.store.GroupQueue;
import io.nexusd.core.jobs.store.IdTable;
import io.nexusd.core.jobs.store.Job;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.JobRetention;
import io.nexusd.core.jobs.store.JobStore;
import io.nexusd.core.jobs.store.Paging;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.core.jobs.store.RunId;
import io.nexusd.core.jobs.volumes.JobVolumes;
import io.nexusd.model.DrainPhase;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobOutcome;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Capability;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Outcomes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The part of a node in the work queues: it owns the jobs that are published here, pulls jobs for its workers, and stands by for other
 * owners. Its own workers get jobs by the same notes as those of other nodes. After each input the caller invokes {@link #advance}. Does no
 * I/O. Not thread-safe.
 */
public final class JobNode {
    private final NotePeers peers;
    private final GroupTable groups;
    private final JobStore store;
    private final Room room;
    private final DiskRoom diskRoom;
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
    private final Adoption adoption;
    private final JobHandover handover;

    private final GroupCensus census;
    private final Restoration restoration;
    private final KeyedJobs keyed;
    private final Resends resends;
    private final Paging paging;
    private final ClockSteps clockSteps;
    private final Replication replication;

    private final JobVolumes volumes;
    private final Submitted submitted;
    private final Submitter submitter;
    private final LateJobs late;
    private final JobPost post;
    private final Freezes freezes;
    private JobRules rules;
    private boolean mayWorkersDiffer;
    private long roomBytes = Long.MAX_VALUE;

    public JobNode(NotePeers peers, JobRules rules, JobEffects effects, JobDisk disk) {
        this.peers = peers;
        post = new JobPost(peers);
        freezes = new Freezes(peers.clock());
        groups = new GroupTable(peers.clock(), disk);

        Takeovers takeovers = new Takeovers(disk);
        replication = new Replication(peers, this::store, this::volumes, takeovers);

        store = new JobStore(peers, groups, effects, disk, replication);
        JobParts parts = new JobParts(peers, groups, store, effects, disk, freezes);
        room = new Room(parts, () -> this.rules);
        diskRoom = new DiskRoom(peers.clock(), groups, store, effects, disk);
        admissions = new Admissions(groups, store, room, diskRoom, effects, disk, () -> this.rules);
        attempts = new Attempts(peers, groups, store);
        retention = new JobRetention(peers.clock(), groups, store, effects);
        groups.onFull(retention::evictGroups);
        warnings = new GroupWarnings(groups, store);
        pauses = new Pauses(
                peers,
                groups,
                disk,
                key -> Optional.ofNullable(store.queue(key)).ifPresent(store.changed()::add));

        JobChanges changes = new JobChanges(parts, () -> this.rules);
        operations = new JobOperations(parts, pauses, changes, () -> volumes().away());
        clockSteps = new ClockSteps(parts);

        intake = new Intake(parts, room, () -> this.rules);
        workers = new Workers(peers.clock(), post);
        leases = new Leases(peers, workers, attempts, effects);
        members = new GroupMembers(peers, groups, workers, new GroupMembers.Observer() {
            @Override
            public void onChanged(Group group, NodeId node, boolean isLearned) {
                mayWorkersDiffer = true;
                grants.offerAgain(store.queue(group.key), node);
                if (isLearned && !group.hasPlainMembers()) {
                    late.add(group, effects.missedBy(group.key, group.since()));
                }
            }

            @Override
            public void onOlder(Group group, long since) {
                if (!group.hasPlainMembers()) {
                    late.add(
                            group,
                            effects.missedBy(group.key, Math.max(since, groups.endedAt(group.key)), group.since()));
                }
            }
        });
        grants = new Grants(peers, groups, members, store, attempts, pauses, effects, post);
        handover = new JobHandover(parts, replication, grants);
        adoption = new Adoption(parts, room, grants, attempts, takeovers, handover, replication);
        leaseOwner = new LeaseOwner(parts, attempts, grants, post, adoption::hasCopy);
        leaseCalls = new LeaseCalls(peers, workers, leases, post);
        pollers = new Pollers(peers, members, leaseCalls, post);
        volumes = new JobVolumes(parts, replication, adoption, takeovers, () -> this.rules);
        paging = new Paging(parts, room, volumes::stays);
        census = new GroupCensus(peers, groups, store, pauses, disk, changes, volumes, () -> this.rules.isDiskACopy());
        restoration = new Restoration(parts, paging, takeovers);
        submitted = new Submitted(parts, admissions, intake, adoption, post, () -> this.rules);
        keyed = new KeyedJobs(
                parts,
                room,
                replication,
                handover,
                adoption,
                volumes,
                () -> this.rules,
                submitted::isBusy,
                this::mayLoad,
                post);
        submitter = new Submitter(parts, keyed.holders(), post, () -> this.rules);
        late = new LateJobs(parts, intake, submitter);
        resends = new Resends(peers.clock(), store, () -> this.rules);

        setRules(rules);
    }

    public void setRules(JobRules changed) {
        rules = changed;
        store.setErrorLimit(changed.backlogBytes() / 8);
        replication.setEnabled(changed.hasStandby());
        members.declare(changed.declared());
    }

    /** Sets the memory that is left for the jobs of other nodes, whatever the rules allow. */
    public void setRoom(long bytes) {
        roomBytes = bytes;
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

    public Intake intake() {
        return intake;
    }

    JobStore store() {
        return store;
    }

    public Submitter submitter() {
        return submitter;
    }

    public JobVolumes volumes() {
        return volumes;
    }

    public KeyedJobs keyed() {
        return keyed;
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

    public Restoration restoration() {
        return restoration;
    }

    public void onReported(Jobs.Reported reported) {
        reported.credits()
                .forEach((handle, credit) -> workers.find(handle).ifPresent(worker -> worker.setCredit(credit)));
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
            case REPORT -> {
                List<JobOutcome> outcomes = JobCodec.decodeOutcomes(
                        note.getReport().getOutcomesList(), peers.clock().nowNs());
                outcomes.forEach(outcome -> attempts.onOutcome(from, outcome));
                handover.onReport(from, outcomes);
            }
            case COPY -> {
                volumes.onCopy(note.getCopy());
                adoption.onCopy(from, note.getCopy(), jobs, rules.backlogBytes(), roomBytes);
            }
            case COPIED -> onCopied(from, note.getCopied());
            case VOLUMES -> volumes.onNote(from, note.getVolumes());
            case KEYS -> onKeys(from, note, jobs);
            case GROUPS -> members.onGroups(from, note);
            case CONFUSED -> members.greet(from, true);
            case INQUIRE -> onInquiry(from, note);
            case HOLDING -> grants.onHolding(from, note.getHolding());
            case DISCARD -> adoption.onDiscard(from);
            case TAKE_OVER -> adoption.onTakeOver(from, note.getTakeOver());
            case HANDED -> adoption.onHanded(from, note.getHanded(), jobs, roomBytes);
            case TOOK_OVER -> {
                if (note.getTookOver().getAccepted()) {
                    adoption.onTaken(
                            from,
                            note.getTookOver().getSerial(),
                            note.getTookOver().getSingleCopy());
                }
                handover.onTookOver(from, note.getTookOver());
            }
            case RETURNED -> volumes.onReturned(from, note);
            case SUCCEEDED -> {
                volumes.onSucceeded(from, note.getSucceeded());
                restoration.onSucceeded(from, note.getSucceeded());
            }
            case TAKEOVERS -> {
                adoption.onTakeovers(note.getTakeovers());
                if (note.getTakeovers().getHandedCount() > 0) {
                    volumes.onHanded(note.getTakeovers());
                } else if (note.getTakeovers().getReplicatedThrough() == 0) {
                    volumes.onTakeover(from);
                    restoration.onMet();
                }
            }
            case JOB_CONTROL -> operations.onNote(from, note.getJobControl());
            case CENSUS -> census.onCensus(from, note);
            case COUNTED -> {
                census.onCounted(from, note.getCounted());
                adoption.onCounted(from, note.getCounted().getId());
            }
            default -> {}
        }
    }

    private void onCopied(NodeId from, Wire.Verdict verdict) {
        boolean hadStandby = replication.node().isPresent();
        replication.onVerdict(from, verdict);
        if (hadStandby && replication.node().isEmpty()) {
            paging.onDeclined();
        }
    }

    private void onKeys(NodeId from, Note received, List<JobCopy> jobs) {
        KeyNote note = received.getKeys().getNote();
        switch (note.getKindCase()) {
            case SUBMISSIONS -> submitted.take(from, note, jobs, keyed.holders());
            case SEARCH -> submitted.onSearch(from, note);
            case VERDICTS, FOUND, SETTLED -> submitter.onNote(from, note);
            default -> keyed.onNote(from, received, jobs, roomBytes);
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
            case KIND_NOT_SET -> {}
        }
    }

    private void onInquiry(NodeId from, Note question) {
        Outcomes held = leases.holding(from, question.getInquire());
        Note answer = Note.newBuilder().setHolding(held).build();
        boolean hasClaimed = leaseCalls.onInquiry(from);
        if (!hasClaimed && held.getOutcomesCount() == 0 && !from.equals(peers.self())) {
            peers.waves().answer(from, question, answer);
        } else {
            // Later reports about these jobs must not overtake it.
            post.send(from, answer);
        }
    }

    /** To be called when the groups and volumes of the data directory are read. */
    public void onRestored() {
        grants.claims().onRestart(volumes.workers());
        // One commit has both, since a volume that has missed a generation counts as a backup.
        restoration.storeProcess();
        volumes.begin(restoration.generation());
    }

    /** Restarts the timeouts for claims and for other volumes. The node was unreachable while it read its data directory. */
    public void onStarted() {
        grants.claims().onRestart(volumes.workers());
        volumes.onStarted();
        restoration.onStarted();
    }

    /** The wall clock was set forward by this time, which may be negative. */
    public void onClockStep(long forwardMs) {
        clockSteps.onStep(forwardMs);
    }

    /** A member was added to the table of peers. */
    public void onUp(NodeId peer) {
        members.onUp(peer);
        adoption.onUp(peer);
        room.ordered().review();
        volumes.onReset(peer);
        keyed.holders().onChanged(peer, true);
        restoration.onMet();
    }

    /** A member is a new neighbour, or notes to or from it may have been lost. */
    public void onReset(NodeId peer) {
        pauses.greet(peer);
        volumes.onReset(peer);
        members.onReset(peer);
        workers.onReset(peer);
        pollers.onReset(peer);
        leaseCalls.onReset(peer);
        grants.onReset(peer);
        replication.standby().onReset(peer);
        handover.onReset(peer);
        keyed.holders().onChanged(peer, true);
        submitter.onReset(peer);
        restoration.onMet();
    }

    /** A member was removed. To be called before the table of peers forgets it. */
    public void onDown(NodeId peer, RemovalReason reason) {
        grants.claims().onLost(peer);
        members.onDown(peer, reason);
        workers.onDown(peer);
        pollers.onReset(peer);
        leaseCalls.onReset(peer);
        adoption.onDown(peer, reason);
        paging.onDown(peer);
        volumes.onDown(peer);
        grants.onDown(peer);
        keyed.holders().onChanged(peer, false);
        submitter.onReset(peer);
    }

    /** A drain has reached its handover, whose first phase has this time limit. */
    public void handOver(int withinMs) {
        handover.setTimeLimit(withinMs);
        proceed(DrainPhase.HANDOVER);
    }

    /** A drain has reached its handover, or a later phase. Jobs that do not run leave before, as soon as a member takes them. */
    public void proceed(DrainPhase phase) {
        handover.proceed(phase);
        if (phase == DrainPhase.HANDOVER) {
            mayWorkersDiffer = true;
        } else {
            // This node will not be there when the owners that are out of reach count as dead.
            adoption.adoptFromSilent();
        }
    }

    /** Whether this node has no job and no copy left, and its standby knows that. */
    public boolean isHandedOver() {
        return store.isEmpty()
                && paging.isDrained()
                && submitter.isEmpty()
                && store.ids().table().names().isEmpty()
                && !replication.standby().isBehind()
                && volumes.isSettled()
                && !needsAnotherStandby();
    }

    /** Whether the replicas that this node keeps for others have to move before it leaves. */
    public boolean needsAnotherStandby() {
        return adoption.keepsNeededCopies(volumes::hasOtherDisk);
    }

    /** Whether this node has nothing with a deadline, because a higher rank keeps its jobs. */
    public boolean isIdle() {
        return peers.placement().isOutranked()
                && store.memory() + store.spilled() + adoption.copyBytes() + pollers.bytes() + pauses.bytes() == 0;
    }

    /** The number of jobs that are on the disk alone. */
    public long spilled() {
        return store.spilled();
    }

    /** The number of jobs that this node owns. */
    public long open() {
        return store.all().size() + store.spilled();
    }

    /** Does what the last inputs allow; returns whether something waits for a timeout. */
    public boolean advance() {
        onActive();
        boolean waits;
        do {
            waits = step();
        } while (post.hasLocal() || store.keyQueues().hasChanged());
        return waits || !store.changed().isEmpty();
    }

    /** Notices a freeze before any job is granted or taken. To be called for a tick that is left out, too. */
    public void onActive() {
        if (freezes.onActive()) {
            keyed.holders().onFrozen();
        }
        grants.withhold(freezes.isThawing());
    }

    /** Whether this node knows which jobs of a run other nodes have taken while it was away. */
    private boolean isCurrent(RunId run) {
        return restoration.isCleared() && volumes.mayLoad(run);
    }

    private boolean mayLoad(RunId run) {
        return isCurrent(run) && !operations.pins(run);
    }

    private boolean step() {
        adoption.adoptFromEnded();
        members.relay();
        if (mayWorkersDiffer) {
            mayWorkersDiffer = false;
            volumes.noteWorkers(grants::unrecordedWorkers);
        }
        leases.flush();
        // Jobs that have got their second copy are offered in the same turn.
        replication.release();
        boolean isRestoring = restoration.advance(volumes::expectsServers);
        boolean isOperating = operations.advance(this::isCurrent);
        boolean waits;
        do {
            while (post.hasLocal()) {
                JobPost.Local own = post.nextLocal();
                onNote(peers.self(), own.note(), own.jobs());
            }
            waits = keyed.holders().advance();
            submitter.advance();
            waits |= !submitter.isEmpty();
            store.advanceKeys();
            grants.offerHere();
            waits |= workers.pull(pauses::holds);
            waits |= leaseCalls.advance();
            pollers.advance();
        } while (post.hasLocal());
        leases.flush();
        waits |= grants.offerElsewhere();
        waits |= handover.advance();
        handover.spread(rules.backlogBytes(), adoption.isCrowded(), paging::mayBeGivenBack);
        waits |= keyed.advanceSpill();
        waits |= store.advanceLeases(peers.isDraining(peers.self()));
        waits |= volumes.advance(run -> !operations.pins(run));
        waits |= replication.advance();
        restoration.noteStandby();
        waits |= intake.advance();
        clockSteps.advance();
        waits |= paging.advance(this::mayLoad, keyed::needsRows);
        adoption.passOnTakeovers();
        return census.advance() || waits || isRestoring || isOperating;
    }

    /** To be called about once a second. */
    public void tick() {
        mayWorkersDiffer = true;
        members.tick();
        store.tick();
        replication.tick();
        volumes.tick();
        pauses.tick();
        retention.tick(rules);
        room.tick();
        diskRoom.tick();
        grants.tick();
        pollers.tick();
        keyed.tick();
        resends.trim();
        submitter.fences().tick();
        submitted.expire();
        adoption.tick(rules.backlogBytes());
    }

    /** Removes up to this many jobs of groups that have no worker, but members on nodes of release 0.1. They stay in the ledger. */
    public List<JobCopy> takeStranded(Predicate<String> isPushed, int limit) {
        List<JobCopy> taken = new ArrayList<>();
        for (GroupQueue queue : store.queues()) {
            while (taken.size() < limit
                    && queue.oldest() != null
                    && !queue.oldest().hasOptions(peers.clock())
                    && !hasWorkers(queue)
                    && isPushed.test(queue.group)) {
                taken.add(queue.oldest().copy());
                store.transfer(queue.oldest());
            }
        }
        return taken;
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
        return store.queues().stream()
                        .mapToLong(queue -> (long) queue.queued()
                                + queue.jobs(Job.State.FAILED).size()
                                + queue.jobs(Job.State.DETACHED).size())
                        .sum()
                + store.spilled();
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
        return store.ids().table().bytes() / IdTable.ENTRY_BYTES
                - store.ids().table().of(IdTable.MARKS).size();
    }

    /** The memory of the table of groups. */
    public long groupBytes() {
        return groups.bytes()
                + adoption.twinBytes()
                + handover.bytes()
                + paging.bytes()
                + replication.bytes()
                + pauses.bytes()
                + pollers.bytes()
                + leaseCalls.bytes()
                + leaseOwner.bytes()
                + keyed.holders().bytes()
                + submitter.fences().bytes()
                + submitted.bytes()
                + store.doubts().bytes()
                + volumes.bytes();
    }

    /** The memory of the copies that this node keeps for others. */
    public long copyBytes() {
        return adoption.copyBytes();
    }

    /** The number of nodes that have a job once it is confirmed. */
    public int copies() {
        if (peers.placement().submitsJobs()) {
            return (int) peers.placement().jobOwners(Capability.JOBS).stream()
                    .filter(peers::canStandBy)
                    .limit(2)
                    .count();
        }
        return rules.isDiskACopy() ? 2 : replication.copies();
    }

    /** The spilled jobs that may lack a second copy. */
    public long unreplicated() {
        return rules.isDiskACopy() ? 0 : volumes.singleCopies();
    }
}
