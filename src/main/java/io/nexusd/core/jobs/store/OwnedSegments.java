package io.nexusd.core.jobs.store;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobEffects;
import io.nexusd.core.jobs.context.Removal;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.replication.Ownership;
import io.nexusd.core.jobs.replication.Whereabouts;
import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Place;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Turns the segments that this node owns into jobs of the store, and takes those away when another node owns them. Does no I/O. Not thread-safe. */
public final class OwnedSegments implements Ownership {
    /** After a takeover, the first jobs go before the reading and copying of the others for at most this time. */
    private static final long START_NS = 1_000_000_000L;

    private final NotePeers peers;
    private final GroupTable groups;
    private final JobEffects effects;
    private final JobStore store;
    private final Whereabouts whereabouts;
    private final Map<Segment, OwnedSegment> bySegment = new LinkedHashMap<>();

    /** The disowned segments with jobs that workers may yet claim. The next owner may not know that these have lost their node. */
    private final Set<Segment> unclaimed = new HashSet<>();

    private BooleanSupplier awaitsAnswers = () -> false;
    private Predicate<String> awaitsClaims = group -> false;
    private Consumer<String> onKeyedJobs = name -> {};
    private Consumer<OwnedSegment> onLastingJobs = owned -> {};
    private Consumer<Segment> onGrown = segment -> {};
    private Consumer<Segment> onJobsLeft = segment -> {};
    private boolean needsInquiry;

    /** Whether uncertain jobs have been loaded since the last inquiry, and whether further ones are being read. */
    private boolean hasLoadedDoubtful;

    private boolean isReadingDoubtful;

    /** The serial of the job with which the next inquiry covers as many jobs as the answers to the last one have named. */
    private long inquirySerial;

    /** Whether an inquiry may yet show that a waiting job is running. */
    private boolean isInDoubt;

    private long serial;
    private long startingUntilNs;

    OwnedSegments(NotePeers peers, GroupTable groups, JobEffects effects, JobStore store, Whereabouts whereabouts) {
        this.whereabouts = whereabouts;
        this.peers = peers;
        this.groups = groups;
        this.effects = effects;
        this.store = store;
        startingUntilNs = peers.clock().nowNs();
    }

    /** Sets the tests for whether nodes with workers have yet to answer an inquiry, and whether workers may yet claim the jobs of a group. */
    public void setWaits(BooleanSupplier forAnswers, Predicate<String> forClaims) {
        awaitsAnswers = forAnswers;
        awaitsClaims = forClaims;
    }

    /** Sets what gets the name of the group of each segment with ordered jobs or ids that this node begins to own. */
    public void onKeyedJobs(Consumer<String> action) {
        onKeyedJobs = action;
    }

    /** Sets what gets a segment that may have failed or retried jobs, when it changes. */
    void onLastingJobs(Consumer<OwnedSegment> action) {
        onLastingJobs = action;
    }

    /** Sets what gets each owned segment that may have got jobs, by an admission, a takeover or a merge. */
    public void onGrown(Consumer<Segment> action) {
        onGrown = action;
    }

    /** Sets what gets each segment that this node stops owning, or of which jobs have left the backlog on the disk. */
    public void onJobsLeft(Consumer<Segment> action) {
        onJobsLeft = action;
        store.backlog().onRemoved = action;
    }

    /** Returns the segment of a new job. */
    OwnedSegment onAdmitted(Place place) {
        onGrown.accept(place.segment());
        return of(place.segment());
    }

    /** A job of a segment has failed, or is delayed after an attempt. */
    void onLasting(OwnedSegment owned) {
        owned.hasLastingJobs = true;
        onLastingJobs.accept(owned);
    }

    /** Has the nodes with workers asked which jobs they have. */
    public void inquire() {
        isInDoubt = true;
        needsInquiry = true;
    }

    /** The same for a job that is uncertain until then. No worker gets the job meanwhile, so the inquiry may wait for further pages. */
    void inquireAboutLoaded() {
        isInDoubt = true;
        hasLoadedDoubtful = true;
    }

    void setReadingDoubtful(boolean isReading) {
        isReadingDoubtful = isReading;
    }

    /** A node has answered an inquiry with a number of jobs. The answer itself counts as one more. */
    public void onAnswer(int jobs) {
        inquirySerial += 1 + jobs;
    }

    /** An answer names all running jobs of its node, so an inquiry for each page would take quadratic time. */
    public boolean defersInquiry() {
        return hasLoadedDoubtful && isReadingDoubtful && store.lastSerial() < inquirySerial;
    }

    /** To be called about once a second. A slow disk defers no inquiry for longer. */
    void tick() {
        inquirySerial = 0;
    }

    public boolean needsInquiry() {
        return needsInquiry || (hasLoadedDoubtful && !defersInquiry());
    }

    /** Whether an inquiry is due, deferred or open. */
    private boolean lacksAnswers() {
        return needsInquiry || hasLoadedDoubtful || awaitsAnswers.getAsBoolean();
    }

    /** Whether an inquiry has become due since the last call. */
    public boolean takeNeedForInquiry() {
        if (!needsInquiry()) {
            return false;
        }
        needsInquiry = false;
        hasLoadedDoubtful = false;
        inquirySerial = store.lastSerial();
        return true;
    }

    /** Whether this node has just taken over jobs that are only on the disk. */
    boolean hasJustTakenOver() {
        return startingUntilNs - peers.clock().nowNs() > 0;
    }

    /** Whether the first of these jobs wait for the answers of the workers' nodes. */
    boolean isStarting() {
        return hasJustTakenOver() && (needsInquiry() || awaitsAnswers.getAsBoolean());
    }

    @Override
    public boolean isStarting(Segment segment) {
        GroupTable.Group group = groups.get(segment.group());
        GroupQueue queue = store.queue(segment.group());
        return hasJustTakenOver()
                && group != null
                && group.workers() > 0
                && (isStarting()
                        || queue == null
                        || queue.jobs(Job.State.LEASED).isEmpty());
    }

    /** Null for a segment that this node neither owns nor has a job of in memory. */
    OwnedSegment of(Segment segment) {
        return bySegment.get(segment);
    }

    Collection<OwnedSegment> all() {
        return bySegment.values();
    }

    /** The owned segments of a group. */
    public List<Segment> ofGroup(String group) {
        return whereabouts.segments(group).stream()
                .filter(this::owns)
                .sorted(Comparator.comparingLong(segment -> of(segment).serial))
                .toList();
    }

    public boolean owns(Segment segment) {
        return of(segment) != null && of(segment).isOwned;
    }

    /** Null unless the job in a slot is in the store. */
    public Job jobAt(Segment segment, int slot) {
        return of(segment) == null ? null : of(segment).job(slot);
    }

    /** Whether the job in a slot of an owned segment is in memory or counts as being on the disk. */
    public boolean isOpen(Segment segment, int slot) {
        return of(segment).job(slot) != null || of(segment).isUnloaded(slot);
    }

    /** Whether the job in a slot of an owned segment is only on the disk, although a worker may have it from an earlier owner. */
    public boolean isDoubtful(Segment segment, int slot) {
        return of(segment).doubtful.get(slot);
    }

    @Override
    public void onOwned(Segment segment, BitSet resting) {
        if (segment.hasOutcomes()) {
            return;
        }
        OwnedSegment owned = bySegment.computeIfAbsent(segment, first -> new OwnedSegment(segment, ++serial));
        owned.isOwned = true;
        owned.known.or(resting);
        if (segment.hasJobs()) {
            groups.obtain(segment.group(), peers.clock().next(), 0);
            update(owned);
            if (segment.index().hasFailed()) {
                // A worker may have acknowledged a failed job after all, or may yet do so.
                inquire();
            }
        }
        if (segment.isOrdered() && owned.hasUnloaded() && !hasJustTakenOver()) {
            startingUntilNs = peers.clock().nowNs() + START_NS;
        }
        if (segment.isOrdered() || segment.mayHaveIds()) {
            onKeyedJobs.accept(SharedFilter.nameOf(segment.group()));
        }
    }

    @Override
    public void onMerged(Segment segment) {
        if (segment.hasOutcomes()) {
            return;
        }
        groups.obtain(segment.group(), peers.clock().next(), 0);
        update(of(segment));
        store.screening().onMerged(of(segment));
        inquire();
    }

    /** Makes the store agree with a segment. */
    private void update(OwnedSegment owned) {
        Segment segment = owned.segment;
        DiskBacklog backlog = store.backlog();
        onGrown.accept(segment);
        for (Job job : owned.loaded()) {
            if (segment.hasEnded(job.slot)) {
                store.onEnded(job);
            } else if (job.revision != segment.revision(job.slot)
                    && job.state != Job.State.LEASED
                    && job.state != Job.State.UNCONFIRMED) {
                // It returns with the status of the other node.
                owned.known.clear(job.slot);
                store.unload(job);
            }
        }
        BitSet before = backlog.removeAll(owned);
        BitSet present = segment.bodies();
        present.andNot(owned.reserved);
        owned.loaded().forEach(job -> present.clear(job.slot));
        backlog.addAll(owned, present);
        long change = (long) present.cardinality() - before.cardinality();
        if (change > 0) {
            effects.entered(change);
        } else {
            effects.dropped(Removal.MOVED, segment.group(), -change);
        }
        if (segment.hasAnyInMemory()) {
            present.stream().forEach(slot -> loadFromMemory(owned, slot));
        }
        if (segment.index().hasFailed()) {
            onLasting(owned);
        }
        if (segment.isOrdered()) {
            store.keyQueues().onNumber(segment.index().lastOrder());
            if (owned.hasUnloaded()) {
                store.keyQueues().onJobsFound(SharedFilter.nameOf(segment.group()));
            }
        }
    }

    /** A job without a row takes its memory in any case. */
    private void loadFromMemory(OwnedSegment owned, int slot) {
        JobCopy job = owned.segment.inMemory(slot);
        if (job != null) {
            boolean isInherited = owned.segment.wasOffered(slot) && !owned.failed.get(slot);
            store.load(owned, new Item(slot, owned.segment.revision(slot), job), isInherited);
        }
    }

    @Override
    public BitSet onDisowned(Segment segment) {
        if (segment.hasOutcomes()) {
            return new BitSet(0);
        }
        OwnedSegment owned = of(segment);
        BitSet resting = resting(owned);
        unclaimed.removeIf(earlier -> !awaitsClaims.test(earlier.group()));
        if (awaitsClaims.test(segment.group())
                && (!owned.doubtful.isEmpty()
                        || owned.loaded().stream().anyMatch(job -> job.state == Job.State.UNCERTAIN))) {
            unclaimed.add(segment);
        }
        owned.isOwned = false;
        onJobsLeft.accept(segment);
        owned.known.clear();
        store.screening().onDisowned(owned);
        countLeaving(segment, store.backlog().removeAll(owned).cardinality());
        for (Job job : owned.loaded()) {
            if (job.state == Job.State.LEASED) {
                // The answers prove that every grant has arrived, so the next owner will learn of all leases.
                needsInquiry |= !job.isInSession;
                if (segment.assignment().owner().equals(peers.self())) {
                    store.recordLease(job);
                }
            } else if (job.state != Job.State.UNCONFIRMED) {
                store.unload(job);
            }
        }
        onShrunk(owned);
        return resting;
    }

    /**
     * The jobs that no worker can have, so that the next owner need not read them before it starts others. A job with a status may still get a
     * late report or a claim.
     */
    private BitSet resting(OwnedSegment owned) {
        isInDoubt &= lacksAnswers();
        if (isInDoubt || awaitsClaims.test(owned.segment.group())) {
            return new BitSet(0);
        }
        BitSet resting = owned.unloaded();
        resting.andNot(owned.doubtful);
        for (Job job : owned.loaded()) {
            resting.set(job.slot, job.isResting());
        }
        for (int slot = resting.nextSetBit(0); slot >= 0; slot = resting.nextSetBit(slot + 1)) {
            resting.set(slot, owned.segment.revision(slot) == 0);
        }
        return resting;
    }

    private void countLeaving(Segment segment, int jobs) {
        Assignment assignment = segment.assignment();
        NodeId next =
                assignment.owner().equals(peers.self()) ? assignment.replica().orElse(null) : assignment.owner();
        if (next == null || !peers.isMember(next)) {
            effects.dropped(Removal.MOVED, segment.group(), jobs);
        } else if (jobs > 0) {
            effects.forwarded(next, jobs);
        }
    }

    /** A job has left the memory. */
    void onUnloaded(OwnedSegment owned, int slot, JobCopy job) {
        if (owned.isOwned && owned.segment.has(slot)) {
            store.backlog().add(owned, slot);
            store.backlog().charge(owned, job.principal(), Job.bytes(job.message()));
        } else {
            countLeaving(owned.segment, 1);
            onShrunk(owned);
        }
    }

    /** A reserved job has ended, or the job that it repeats has left the memory. */
    void onUnreserved(Place place) {
        OwnedSegment owned = of(place.segment());
        owned.reserved.clear(place.slot());
        if (owned.isOwned && place.segment().has(place.slot())) {
            effects.entered(1);
            store.backlog().add(owned, place.slot());
        }
        onShrunk(owned);
    }

    /** To be called when a job has left a segment, or the segment has left this node. */
    void onShrunk(OwnedSegment owned) {
        if (owned.hasLastingJobs) {
            onLastingJobs.accept(owned);
        }
        if (!owned.isOwned && !owned.isInUse()) {
            bySegment.remove(owned.segment);
        }
    }

    @Override
    public boolean mayHandOver(Segment segment) {
        OwnedSegment owned = of(segment);
        return !(unclaimed.contains(segment) && awaitsClaims.test(segment.group()))
                && !store.isEnding(segment)
                && (owned == null || !lacksAnswers());
    }

    @Override
    public boolean isInUse(Segment segment) {
        return of(segment) != null;
    }

    @Override
    public boolean isPinned(String name) {
        return store.keyQueues().isInMove(name);
    }
}
