package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.replication.Durability;
import io.nexusd.core.jobs.replication.IdStore;
import io.nexusd.core.jobs.replication.IdTable;
import io.nexusd.core.jobs.replication.Replication;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobData;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The jobs that this node owns and has in memory. Each {@link Transition} is a method here, except for those that keys cause, and passes its
 * change on to the segment of the job. With a disk, the memory is a cache: a job can leave it and return at any time while no worker has the
 * job. Does no I/O. Not thread-safe.
 */
public final class JobStore {
    /** Enough for an offer and a pull. */
    private static final long AVOID_NS = 250_000_000L;

    /** What the objects of an owned job take beyond its size in the backlog, which is that of a replica too. */
    private static final int OWNED_JOB_BYTES = 100;

    /** The entry of a job among those with a lifetime. */
    private static final int EXPIRY_BYTES = 40;

    /** The entry of a job among the leased or the unresolved ones. */
    private static final int INDEX_BYTES = 48;

    /** The jobs that leave the memory in a few milliseconds. As many stay for the workers until a handover. */
    private static final int VACATE_JOBS = 2048;

    private final NodeId self;
    private final MeshClock clock;
    private final JobEffects effects;
    private final JobTable table;
    private final JobOrigins origins;
    private final DiskBacklog backlog;
    private final Replication replication;
    private final OwnedSegments segments;
    private final LeaseWrites leaseWrites;
    private final Outcomes outcomes;
    private final Purges purges;
    private final LateAcknowledgements lateAcknowledgements;
    private final Screening screening = new Screening(this);

    /** The loaded jobs for which no wait has begun. */
    private final List<Job> loaded = new ArrayList<>();

    /** The successors since the last {@link #replace}. */
    private final List<Job> successors = new ArrayList<>();

    /** The reserved places that end with the next {@link #replace}. */
    private final List<Place> ending = new ArrayList<>();

    /** The further places of jobs that were admitted twice or are being relocated. They end with the job, since ending one of them earlier could end both. */
    private final Map<Job, List<Place>> twins = new HashMap<>();

    private Consumer<Job> onInherited = job -> {};
    private Consumer<GroupQueue> onQueueRemoved = queue -> {};
    private long chargedBytes;

    public JobStore(NotePeers peers, GroupTable groups, JobEffects effects, Replication replication) {
        self = peers.self();
        clock = peers.clock();
        this.effects = effects;
        this.replication = replication;
        backlog = new DiskBacklog(clock, groups.changes());
        table = new JobTable(peers, groups, backlog, replication.disk());
        origins = new JobOrigins(table);
        table.keyQueues.keepHoldsIn(replication.ids());
        leaseWrites = new LeaseWrites(clock, this::write);
        segments = new OwnedSegments(peers, groups, effects, this, replication.whereabouts());
        replication.setOwnership(segments);
        outcomes = new Outcomes(peers, replication);
        purges = new Purges(this, replication.reader());
        lateAcknowledgements = new LateAcknowledgements(this, replication.reader());
        table.onTrackedMoved = outcomes::onMoved;
    }

    /** Sets what gets each job that an earlier owner has had in memory, when it enters the store. */
    public void onInherited(Consumer<Job> action) {
        onInherited = action;
    }

    /** Sets what gets the queue of each group that is {@linkplain #remove removed}. */
    public void onQueueRemoved(Consumer<GroupQueue> action) {
        onQueueRemoved = action;
    }

    /** When the workers get a new job. */
    public enum Entry {
        AT_ONCE,
        /** After {@link #confirm}. */
        UNCONFIRMED,
        /** The same, and its row waits for {@link #writeRow}. */
        UNWRITTEN,
        /** The same, and after {@link #resolve}, because another owner may have admitted it too. */
        REPEATED,
        /** After {@link #resolve}, because a worker may have it since before a migration. */
        UNCERTAIN
    }

    /** Adds a new job. A {@code surplus} job leaves the memory once it is confirmed. */
    public Job admit(JobCopy copy, Entry entry, boolean isSurplus) {
        return admit(copy, entry, isSurplus, null);
    }

    /** Adds a job in the place of another one. It waits for {@link #replace}. */
    public void admitSuccessor(JobCopy copy, Place predecessor, boolean isSurplus) {
        successors.add(admit(copy, Entry.UNWRITTEN, isSurplus, predecessor));
    }

    private Job admit(JobCopy copy, Entry entry, boolean isSurplus, Place predecessor) {
        Job known = get(copy.id());
        if (known != null) {
            return known;
        }
        effects.entered(1);
        Series.Kind kind = OrderKey.of(copy.message()) != null
                ? Series.Kind.ORDERED
                : entry == Entry.REPEATED ? Series.Kind.REPEATED : Series.Kind.PLAIN;
        Place place = replication.admit(copy, kind, predecessor);
        Job job = table.add(copy, segments.onAdmitted(place), place.slot(), entry == Entry.UNCERTAIN);
        job.isSurplus = isSurplus;
        job.mayHaveTwin = entry == Entry.REPEATED;
        // A worker may have the twin, so the next owner has to ask about this job too.
        if (!isSurplus || job.mayHaveTwin) {
            offer(job);
        }
        if (entry != Entry.UNWRITTEN && entry != Entry.REPEATED) {
            writeRow(job);
        }
        if (entry == Entry.AT_ONCE || (entry == Entry.UNCERTAIN && job.status.isFailed())) {
            rest(job, Transition.ADMIT);
        } else {
            table.move(job, Transition.ADMIT, entry == Entry.UNCERTAIN ? State.UNCERTAIN : State.UNCONFIRMED, null, 0);
        }
        return job;
    }

    private void offer(Job job) {
        job.owned.known.set(job.slot);
        replication.offer(job.owned.segment, job.slot);
    }

    public void writeRow(Job job) {
        replication.write(job.owned.segment, job.slot);
    }

    /** Gives an unconfirmed job to the workers. */
    public void confirm(Job job) {
        if (job.mayHaveTwin && job.owned.isOwned) {
            segments.inquire();
            table.move(job, Transition.CONFIRM, State.UNCERTAIN, null, 0);
        } else {
            rest(job, Transition.CONFIRM);
        }
    }

    /** Whether another admission of a job is done or runs instead. A twin at this node would end with the job. */
    public boolean isSuperseded(JobId job, Segment segment) {
        return replication.twins().isDone(job)
                || (replication.twins().isReplaced(job, segment.id.series()) && !twins.containsKey(get(job)));
    }

    /** Ends a waiting job, and returns true, if it {@link #isSuperseded}. */
    public boolean yieldToTwin(Job job) {
        boolean yields = isSuperseded(job.id, job.owned.segment);
        if (yields) {
            job.receipt = null;
            drop(job, Removal.MOVED);
        }
        return yields;
    }

    /** Ends the failed jobs in memory of which another admission is done. No grant would end them. */
    void endFailedTwins() {
        if (!replication.twins().isEmpty()) {
            queues().stream()
                    .flatMap(queue -> queue.failed().stream())
                    .filter(job -> replication.twins().isDone(job.id))
                    .toList()
                    .forEach(this::yieldToTwin);
        }
    }

    /** Makes the waits that begin now cover the second copy of a job that was admitted earlier. */
    public void confirmAgain(Job job) {
        replication.confirmAgain(job.owned.segment, job.slot);
    }

    /** Gives a job the state that its status says, and takes it out of the memory if it is not to stay there. */
    private void rest(Job job, Transition transition) {
        table.rest(job, transition);
        unloadUnlessWanted(job);
    }

    private void unloadUnlessWanted(Job job) {
        if (!job.owned.isOwned || job.isSurplus) {
            unload(job);
        }
    }

    /**
     * Gives the uncertain jobs up to a serial to the workers, and returns whether later ones need a further inquiry. The jobs that wait for claims
     * are left out until {@link #onClaimsEnded}.
     */
    public boolean resolve(long lastSerial, Predicate<Job> awaitsClaims) {
        table.unresolved.removeIf(awaitsClaims);
        table.unresolved.stream()
                .filter(job -> job.serial <= lastSerial)
                .toList()
                .forEach(job -> rest(job, Transition.RESOLVE));
        return !table.unresolved.isEmpty();
    }

    /** A wait for the claims of workers has ended. Returns whether any job is uncertain. */
    public boolean onClaimsEnded() {
        for (GroupQueue queue : queues()) {
            table.unresolved.addAll(queue.jobs(State.UNCERTAIN));
            backlog.askAgainAbout(queue.group);
        }
        return !table.unresolved.isEmpty();
    }

    /** Whether a job waits for an inquiry, because an earlier admission of it may be done. */
    public boolean hasUncertainTwins() {
        return table.uncertainTwins > 0;
    }

    /**
     * Takes a job from the {@link DiskBacklog} into the memory.
     *
     * @param isInherited whether it counts as taken over from another node even if no worker can have it
     */
    void load(OwnedSegment owned, Item item, boolean isInherited) {
        JobCopy copy = item.job();
        int slot = item.slot();
        boolean mayRun = owned.doubtful.get(slot);
        backlog.charge(owned, copy.principal(), -Job.bytes(copy.message()));
        backlog.remove(owned, slot);
        Job known = get(copy.id());
        if (known != null) {
            effects.superseded();
            owned.reserved.set(slot);
            twins.computeIfAbsent(known, first -> new ArrayList<>(1)).add(new Place(owned.segment, slot));
            return;
        }
        Job job = table.add(copy, owned, slot, screening.take(owned, slot) || mayRun || isInherited);
        // The segment shares the error text of the store, which is charged only once.
        boolean sharesError = !job.status.error().isEmpty() && job.status.equals(copy.status());
        replication.cache(owned.segment, sharesError ? new Item(slot, item.revision(), job.copy()) : item);
        if (job.isInherited) {
            onInherited.accept(job);
        }
        // The next owner asks the workers only about the jobs that it knows to have been offered.
        boolean waits = !owned.segment.wasOffered(slot) && !copy.status().isFailed();
        offer(job);
        if (mayRun) {
            segments.inquireAboutLoaded();
            table.move(job, Transition.LOAD, State.UNCERTAIN, null, 0);
        } else if (waits) {
            loaded.add(job);
            table.move(job, Transition.LOAD, State.UNCONFIRMED, null, 0);
        } else {
            table.rest(job, Transition.LOAD);
        }
    }

    /** Gives the loaded jobs to the workers once disk and replicas know that they are offered. */
    void confirmLoaded() {
        if (!loaded.isEmpty()) {
            List<Job> jobs = List.copyOf(loaded);
            loaded.clear();
            durability().await(Durability.Scope.CHANGES, outcome -> confirmAll(jobs));
        }
    }

    private void confirmAll(List<Job> jobs) {
        for (Job job : jobs) {
            if (job.state == State.UNCONFIRMED) {
                confirm(job);
            }
        }
    }

    /** Takes a job that no worker has out of the memory. It continues on the disk, or with the next owner of its segment. */
    void unload(Job job) {
        JobCopy copy = job.copy();
        if (job.isInOrder()) {
            table.keyQueues.onUnloading(job);
        }
        table.close(job, Transition.UNLOAD);
        // No read is about to load a delayed or failed job, so nothing would free its body.
        if (!backlog().of(copy.group()).isCatchingUp || copy.status().phase() != JobStatus.Phase.READY) {
            replication.uncache(job.owned.segment, job.slot);
        }
        segments.onUnloaded(job.owned, job.slot, copy);
        takeTwins(job).forEach(segments::onUnreserved);
    }

    /** Takes the jobs that came last out of the memory while a condition holds, as far as they only wait and the disk has them. */
    void unloadNewest(BooleanSupplier isTooFull, int maxJobs) {
        List<Job> chosen = table.jobs.sequencedValues().reversed().stream()
                .filter(job -> job.isResting() && job.owned.segment.isOnDisk(job.slot))
                .limit(maxJobs)
                .toList();
        for (Iterator<Job> each = chosen.iterator(); each.hasNext() && isTooFull.getAsBoolean(); ) {
            unload(each.next());
        }
    }

    /**
     * Takes some jobs out of the memory ahead of a handover, and returns whether a further call is due. Workers are served between the calls, but
     * not while a handover takes out the rest.
     */
    public boolean vacate() {
        int before = table.jobs.size();
        unloadNewest(() -> table.jobs.size() > VACATE_JOBS, VACATE_JOBS);
        return before - table.jobs.size() == VACATE_JOBS;
    }

    /** Gives a failed or delayed job a place in a new segment, without a row. Its former place ends with the job, or by {@link #endFormerPlace}. */
    Job relocate(Job job) {
        JobCopy copy = job.owned.segment.inMemory(job.slot);
        List<Place> others = new ArrayList<>(takeTwins(job));
        others.add(job.place());
        job.owned.reserved.set(job.slot);
        table.close(job, Transition.UNLOAD);
        Job moved = addAgain(copy, job.place());
        moved.receipt = job.receipt;
        moved.owned.segment.setLateHolder(moved.slot, job.lateHolder());
        twins.put(moved, others);
        return moved;
    }

    private Job addAgain(JobCopy copy, Place former) {
        Place place = replication.admit(copy, former.segment().id.series().kind(), former);
        Job job = table.add(copy, segments.onAdmitted(place), place.slot(), false);
        // The segment and the store share one status.
        replication.cache(place.segment(), new Item(place.slot(), 0, job.copy()));
        offer(job);
        table.rest(job, Transition.LOAD);
        segments.onLasting(job.owned);
        return job;
    }

    /** A relocated job has got its row. */
    void endFormerPlace(Job job, Place former) {
        twins.computeIfPresent(job, (same, others) -> others.remove(former) && others.isEmpty() ? null : others);
        endReserved(former);
    }

    private List<Place> takeTwins(Job job) {
        return twins.isEmpty() || !twins.containsKey(job) ? List.of() : twins.remove(job);
    }

    /** Removes a job whose end another node has reported. */
    void onEnded(Job job) {
        if (job.state == State.LEASED) {
            holdKey(job);
        }
        drop(job, Removal.MOVED);
    }

    /** Makes the lease of a job part of its status, so that the next owner keeps the job from other workers. */
    void recordLease(Job job) {
        if (!job.isLeaseCopied) {
            leaseWrites.write(job);
        }
    }

    /** Ends the delays of a queue that have passed. */
    public void wake(GroupQueue queue) {
        long nowNs = clock.nowNs();
        while (queue.wakesBy(nowNs)) {
            Job job = queue.firstTimed();
            if (job.state == State.DELAYED && job.node != null) {
                table.move(job, Transition.WAKE, State.AVOIDING, job.node, nowNs + AVOID_NS);
            } else {
                table.move(job, Transition.WAKE, State.WAITING, null, 0);
            }
        }
    }

    /** Gives a job to a node. If that ends, the job stays with its worker for {@code holdMs}. */
    public void lease(Job job, NodeId node, int holdMs) {
        job.holdMs = holdMs;
        table.move(job, Transition.LEASE, State.LEASED, node, 0);
        job.isInSession = node.equals(self);
        if (job.isInSession) {
            leaseWrites.add(job);
        } else {
            leaseWrites.addRemote(job);
        }
        if (job.receipt != null && !node.equals(job.receipt.origin())) {
            job.receipt.settle(node, true);
            job.receipt = null;
        }
    }

    /** Notes that a node has got a job from an earlier owner. */
    public void claim(Job job, NodeId node, int attempt, int holdMs) {
        effects.superseded();
        continueAt(job, node, attempt, holdMs);
    }

    /** Grants a job again, to the node to which its worker has moved. */
    public void regrant(Job job, NodeId node, int attempt, int holdMs) {
        if (job.state == State.LEASED) {
            effects.entered(1);
        }
        job.isInSession = node.equals(self);
        if (!job.isInSession) {
            effects.forwarded(node, 1);
        }
        continueAt(job, node, attempt, holdMs);
    }

    /** An unconfirmed job may have no row yet. It needs one before it is claimed or merged. */
    private void writeIfUnconfirmed(Job job) {
        if (job.state == State.UNCONFIRMED) {
            job.isSurplus = false;
            offer(job);
            writeRow(job);
        }
    }

    private void continueAt(Job job, NodeId node, int attempt, int holdMs) {
        writeIfUnconfirmed(job);
        boolean isWritten = job.isLeaseCopied || job.status.hasLease() || node.equals(self);
        job.status = JobStatus.due(attempt - 1, 0, job.status.error(), 0);
        job.holdMs = holdMs;
        table.move(job, Transition.CLAIM, State.LEASED, node, 0);
        if (isWritten) {
            leaseWrites.write(job);
        } else {
            leaseWrites.addRemote(job);
        }
    }

    /** Sets the time for which a job that may be running stays with its worker, if the node of that one ends. */
    public void setHold(Job job, int holdMs) {
        if (job.holdMs != holdMs) {
            job.holdMs = holdMs;
            if (job.isLeaseCopied) {
                leaseWrites.write(job);
            }
        }
    }

    /** Keeps a job from the workers until the lease in its new status ends. */
    public void detach(Job job, JobStatus status) {
        endLease(job, status);
        rest(job, Transition.DETACH);
    }

    /** Remembers the holder of a lease that is about to end without a report. */
    public void noteLateHolder(Job job) {
        job.owned.segment.setLateHolder(job.slot, job.status.lease().holder());
    }

    /** Removes a detached job that its worker has done. */
    public void completeDetached(Job job, JobData result) {
        countEnd(job, true);
        replication.twins().onDone(job.id);
        effects.delivered(job.copy());
        end(job, Ending.done(0, result));
    }

    /** Ends a lease, and offers the job again when it is due: if it {@code avoidsNode}, first to the other nodes. */
    public void retry(Job job, JobStatus status, boolean avoidsNode) {
        endLease(job, status);
        if (avoidsNode && !job.isLeaving()) {
            long nowNs = clock.nowNs();
            table.move(job, Transition.RETRY, State.DELAYED, job.node, nowNs + status.delayMs(nowNs) * 1_000_000);
        } else {
            rest(job, Transition.RETRY);
        }
    }

    /** Ends a lease, and keeps the job for an operator. */
    public void fail(Job job, JobStatus status) {
        endLease(job, status);
        rest(job, Transition.FAIL);
    }

    private void endLease(Job job, JobStatus status) {
        if (job.state == State.LEASED && !job.isInSession) {
            effects.entered(1);
        }
        if (job.isLeaseCopied || !status.equals(job.status)) {
            setStatus(job, status);
        }
        job.isInSession = false;
        job.isLeaseCopied = false;
    }

    /** Gives a job that is neither leased nor failed the status of a later attempt. */
    public void merge(Job job, JobStatus status) {
        writeIfUnconfirmed(job);
        setStatus(job, status);
        if (job.state != State.UNCERTAIN || status.isFailed()) {
            rest(job, Transition.MERGE);
        } else {
            // A job with a delay need not wait for claims.
            table.unresolved.add(job);
        }
    }

    private void setStatus(Job job, JobStatus status) {
        if (status.isFailed()) {
            countEnd(job, false);
        } else if (endedAttempts(status) > endedAttempts(job.status)) {
            table.queueOf(job).redelivered++;
        }
        table.errors.release(job.status);
        job.status = table.errors.retain(status);
        if (status.isFailed() && !job.isLeaving()) {
            effects.failed(job.copy());
        }
        write(job, job.status);
        if (status.phase() != JobStatus.Phase.READY && !status.hasLease()) {
            segments.onLasting(job.owned);
        }
    }

    private static int endedAttempts(JobStatus status) {
        return status.deliveries() - (status.hasLease() ? 1 : 0);
    }

    private void write(Job job, JobStatus status) {
        replication.update(job.owned.segment, job.slot, status);
        job.revision = job.owned.segment.revision(job.slot);
    }

    /** Removes a job that a worker has done, or has turned into a dead letter. */
    public void complete(Job job, boolean isDone) {
        complete(job, isDone, Ending.NONE);
    }

    /** The same for a tracked job. */
    public void complete(Job job, boolean isDone, Ending outcome) {
        countEnd(job, isDone);
        replication.twins().onDone(job.id);
        drop(job, isDone ? Removal.DONE : Removal.MOVED, outcome);
    }

    /** Ends a tracked job that no worker has. Marks any other, which then gets no further attempt. */
    public void cancel(Job job) {
        if (!job.mayRun() && job.state != State.DETACHED) {
            replication.twins().onDone(job.id);
            drop(job, Removal.CANCELLED);
        } else if (!job.isCancelled()) {
            replication.cancel(job.owned.segment, job.slot, job.isLeaseCopied ? job.running() : job.status);
            job.revision = job.owned.segment.revision(job.slot);
            outcomes.onMoved(job);
        }
    }

    /** Ends a tracked job that is only on the disk, and that no worker has. */
    public void dropUnloaded(JobCopy job, Place place, Removal reason) {
        OwnedSegment owned = segments.of(place.segment());
        backlog.remove(owned, place.slot());
        owned.reserved.set(place.slot());
        replication.twins().onDone(job.id());
        effects.dropped(reason, job);
        endReserved(job, place, Ending.of(reason));
    }

    /** Gives a tracked job that the next {@link #replace} ends its outcome. */
    public void addOutcome(JobCopy job, Place place, Removal reason) {
        outcomes.add(job, place, Ending.of(reason));
    }

    private void countEnd(Job job, boolean isDone) {
        GroupQueue queue = table.queueOf(job);
        queue.progressNs = clock.nowNs();
        // The next owner counts the jobs that run during a handover.
        queue.done += isDone && !job.isLeaving() ? 1 : 0;
        queue.deadLetters += isDone || isExpired(job) || job.isLeaving() ? 0 : 1;
        settle(job, isDone);
        job.isDone = isDone;
    }

    /** Ends a job. The caller accounts for it. */
    public void end(Job job) {
        boolean isReported = job.isDone && job.state == State.LEASED && !job.node.equals(self);
        table.close(job, Transition.REMOVE);
        if (isReported) {
            replication.endReported(job.owned.segment, job.slot);
        } else {
            replication.end(job.owned.segment, job.slot);
        }
        takeTwins(job).forEach(this::endReserved);
        segments.onShrunk(job.owned);
    }

    /** A tracked job keeps its place until the replica has its outcome. */
    private void end(Job job, Ending outcome) {
        if (!job.isTracked || outcome.equals(Ending.NONE)) {
            end(job);
            return;
        }
        job.owned.reserved.set(job.slot);
        int attempts = Math.max(job.attempts(), outcome.attempts());
        endReserved(job.copy(), job.place(), new Ending(outcome.stage(), attempts, outcome.error(), outcome.result()));
        table.close(job, Transition.REMOVE);
        ending.addAll(takeTwins(job));
    }

    void endReserved(JobCopy job, Place place, Ending outcome) {
        outcomes.add(job, place, outcome);
        ending.add(place);
    }

    void endReserved(Place place) {
        replication.end(place.segment(), place.slot());
        segments.onUnreserved(place);
    }

    /** Removes a job, and counts it unless the node of its worker does. */
    public void drop(Job job, Removal reason) {
        drop(job, reason, job.isTracked ? Ending.of(reason) : Ending.NONE);
    }

    private void drop(Job job, Removal reason, Ending outcome) {
        if (reason == Removal.DELETED) {
            holdKey(job);
        }
        if (job.state != State.LEASED) {
            effects.dropped(reason, job.copy());
        }
        settle(job, false);
        end(job, outcome);
    }

    /**
     * Ends jobs in memory or on the disk. If successors or outcomes were added, the replica gets those first and ends the jobs with them, and this node
     * then does the same in one commit. So a kill leaves either a job or its successor. The caller accounts for the jobs.
     */
    public void replace(List<Place> replaced, Consumer<Durability.Outcome> proceed) {
        ending.addAll(replaced);
        for (Place place : replaced) {
            OwnedSegment owned = segments.of(place.segment());
            Job job = owned.job(place.slot());
            owned.reserved.set(place.slot());
            if (job == null) {
                backlog.remove(owned, place.slot());
            } else {
                holdKey(job);
                settle(job, false);
                table.close(job, Transition.REMOVE);
                ending.addAll(takeTwins(job));
            }
        }
        List<Job> added = List.copyOf(successors);
        successors.clear();
        List<Place> places = List.copyOf(ending);
        ending.clear();
        Outcomes.Batch batch = outcomes.takeBatch();
        if (added.isEmpty() && batch.isEmpty()) {
            places.forEach(this::endReserved);
            durability().await(Durability.Scope.CHANGES, proceed);
            return;
        }
        Runnable write = () -> {
            added.forEach(this::writeRow);
            places.forEach(this::endReserved);
            batch.write();
        };
        durability().awaitStoredReplicaFirst(write, stored -> {
            batch.onCommitted(stored);
            durability().await(Durability.Scope.CHANGES, outcome -> {
                confirmAll(added);
                proceed.accept(outcome);
            });
        });
    }

    /** Begins to store the new outcomes, and to read the tracked jobs of a purge. To be called before the replication advances. */
    public void advanceOutcomes() {
        purges.advance();
        if (outcomes.hasNew()) {
            replace(List.of(), outcome -> {});
        }
    }

    /** Runs an action, perhaps at once, when a wait of the {@link #durability} would cover the ends of tracked jobs so far. */
    public void whenEndsAreWritten(Runnable action) {
        advanceOutcomes();
        outcomes.whenWritten(action);
    }

    /** The same, with the ends of the tracked jobs that a purge has yet to read. */
    public void whenPurged(Runnable action) {
        purges.whenEnded(() -> whenEndsAreWritten(action));
    }

    /** Whether tracked jobs of a segment have left the store, and have yet to end. */
    boolean isEnding(Segment segment) {
        return outcomes.isEnding(segment) || purges.has(segment);
    }

    /** Drops up to a number of the oldest jobs of a group that are only on the disk, either the failed ones or the others. Returns their size. */
    long dropUnloaded(String group, boolean areFailed, long maxBytes, Removal reason) {
        long jobs = 0;
        long bytes = 0;
        for (OwnedSegment owned : List.copyOf(backlog.of(group).segments)) {
            BitSet slots = owned.unloaded();
            BitSet tracked = new BitSet(0);
            for (int slot = slots.nextSetBit(0); slot >= 0 && bytes < maxBytes; slot = slots.nextSetBit(slot + 1)) {
                if (owned.failed.get(slot) == areFailed) {
                    backlog.remove(owned, slot);
                    if (owned.segment.isTracked(slot)) {
                        tracked.set(slot);
                    } else {
                        replication.end(owned.segment, slot);
                    }
                    bytes += owned.segment.jobBytes();
                    jobs++;
                }
            }
            owned.reserved.or(tracked);
            purges.add(owned.segment, tracked, reason);
            if (bytes >= maxBytes) {
                break;
            }
        }
        effects.dropped(reason, group, jobs);
        return bytes;
    }

    /** The handler of a job that an operator removes is not interrupted. */
    private void holdKey(Job job) {
        if (job.isInOrder() && job.state == State.LEASED) {
            table.keyQueues.hold(job.copy(), job.node, clock.nowNs() + job.holdMs * 1_000_000L);
        } else if (job.isInOrder() && job.state == State.DETACHED) {
            table.keyQueues.hold(job.copy(), null, job.dueNs);
        } else if (job.isInOrder() && job.state == State.UNCERTAIN) {
            holdUncertainKey(job.copy());
        }
    }

    /** A lease is recorded only when it has lasted, so the first job of a key may run without one. */
    private void holdUncertainKey(JobCopy job) {
        long nowNs = clock.nowNs();
        if (job.status().hasLease()) {
            table.keyQueues.hold(job, null, job.status().inherited(nowNs).atNs());
        } else if (job.status().delayMs(nowNs) == 0 && !table.keyQueues.isOnHold(job)) {
            table.keyQueues.hold(job, null, nowNs + JobStatus.DEFAULT_LEASE_MS * 1_000_000L);
        }
    }

    /** Drops the jobs of a group that are neither running nor failed. */
    public void purge(String group, Removal reason) {
        dropUnloaded(group, false, Long.MAX_VALUE, reason);
        dropAll(
                group,
                reason,
                List.of(State.WAITING, State.DELAYED, State.BLOCKED, State.UNCERTAIN, State.UNCONFIRMED));
    }

    /** Drops all jobs of a group, and forgets it. */
    public void remove(String group, Removal reason) {
        purge(group, reason);
        dropUnloaded(group, true, Long.MAX_VALUE, reason);
        dropAll(group, reason, List.of(State.LEASED, State.DETACHED, State.FAILED));
        GroupQueue queue = table.queues.remove(group);
        if (queue != null) {
            table.changed.remove(queue);
            onQueueRemoved.accept(queue);
        }
    }

    private void dropAll(String group, Removal reason, List<State> states) {
        if (queue(group) != null) {
            states.forEach(state -> List.copyOf(queue(group).jobs(state)).forEach(job -> drop(job, reason)));
        }
    }

    /** Reports the outcome of a job to its publisher. */
    public void follow(Job job, Job.Receipt receipt) {
        job.receipt = receipt;
    }

    private static void settle(Job job, boolean isDelivered) {
        if (job.receipt != null) {
            job.receipt.settle(job.receipt.origin(), isDelivered);
            job.receipt = null;
        }
    }

    /** Blocks and unblocks ordered jobs after the last changes. To be called before any job is leased. */
    public void advanceKeys() {
        table.keyQueues.advance(this::awaitEnds);
    }

    /** Runs an action when disk and replicas have the ends so far. A tracked job ends on the disk later than in the store. */
    private void awaitEnds(Runnable proceed) {
        whenEndsAreWritten(() -> durability().awaitSuccess(proceed));
    }

    /** Writes the leases that have lasted; returns whether others wait for that. */
    public boolean advanceLeases(boolean isDraining) {
        return leaseWrites.advance(isDraining);
    }

    /** To be called about once a second. */
    public void tick() {
        for (Job job : table.expired()) {
            if (job.state != State.LEASED && !job.status.hasLease()) {
                drop(job, Removal.EXPIRED);
            }
        }
        table.keyQueues.endHolds(clock.nowNs());
        purges.tick();
        segments.tick();
        origins.trim();
    }

    public void setErrorLimit(long bytes) {
        table.errors.setLimit(bytes);
    }

    /** Adds to the {@link #memory}, or subtracts from it. */
    public void charge(long change) {
        chargedBytes += change;
    }

    public Durability durability() {
        return replication.durability();
    }

    public Outcomes outcomes() {
        return outcomes;
    }

    public LateAcknowledgements lateAcknowledgements() {
        return lateAcknowledgements;
    }

    public KeyQueues keyQueues() {
        return table.keyQueues;
    }

    public IdStore ids() {
        return replication.ids();
    }

    JobTable table() {
        return table;
    }

    /** The jobs that are only on the disk. */
    public DiskBacklog backlog() {
        return backlog;
    }

    public Screening screening() {
        return screening;
    }

    public OwnedSegments segments() {
        return segments;
    }

    /** Null for a job that is not in memory. */
    public Job get(JobId id) {
        return table.jobs.get(id);
    }

    /** The jobs in memory, by their serial. */
    public Collection<Job> all() {
        return Collections.unmodifiableCollection(table.jobs.values());
    }

    /** A copy of the jobs in memory that meet a condition. */
    public List<Job> select(Predicate<Job> condition) {
        return table.jobs.values().stream().filter(condition).toList();
    }

    public List<Job> leasedTo(NodeId node) {
        return List.copyOf(table.leasedByNode.getOrDefault(node, Set.of()));
    }

    /** The nodes to which jobs are leased. */
    public Set<NodeId> lessees() {
        return Collections.unmodifiableSet(table.leasedByNode.keySet());
    }

    public JobOrigins origins() {
        return origins.update();
    }

    /** Null for a group that has had no job here. */
    public GroupQueue queue(String group) {
        return table.queues.get(group);
    }

    public Collection<GroupQueue> queues() {
        return table.queues.values();
    }

    /** The queues that may have something to offer. The dispatch removes those that it has offered. */
    public Set<GroupQueue> changed() {
        return table.changed;
    }

    /** Whether no job is in memory. */
    public boolean isEmpty() {
        return table.jobs.isEmpty();
    }

    /** Whether this node has a job of a group, in any state. */
    public boolean has(String group) {
        return (queue(group) != null && queue(group).bytes > 0)
                || backlog.of(group).queued() + failed(group) > 0;
    }

    public boolean isExpired(Job job) {
        return !table.expiring.isEmpty()
                && job.message.expiresNs() != Envelope.NEVER
                && job.message.expiresNs() - clock.nowNs() <= 0;
    }

    /** The number of failed jobs of a group, in memory and on disk. */
    public long failed(String group) {
        return (queue(group) == null ? 0 : queue(group).failed().size())
                + backlog.of(group).failed();
    }

    /** The number of jobs in memory that are not leased. */
    public int unleased() {
        return table.jobs.size() - table.leased;
    }

    /** The number of jobs that are on disk alone. */
    public long spilled() {
        return backlog.jobs();
    }

    public long lastSerial() {
        return table.serial;
    }

    /** The size of the jobs in memory. */
    public long bytes() {
        return table.bytes;
    }

    /** The memory of the jobs and of all that belongs to them. */
    public long memory() {
        return table.bytes
                + (long) OWNED_JOB_BYTES * table.jobs.size()
                + (long) EXPIRY_BYTES * table.expiring.size()
                + (long) INDEX_BYTES * (table.leased + table.unresolved.size())
                + origins.bytes()
                + table.errors.bytes()
                + screening.bytes()
                + table.keyQueues.indexBytes()
                + IdTable.ENTRY_BYTES * ids().heldCount()
                + chargedBytes;
    }

    /** The size of the jobs of a publisher that has a limit, in memory and on disk. */
    public long bytesOf(String principal) {
        return table.byPrincipal.of(principal) + backlog.bytesOf(principal);
    }
}
