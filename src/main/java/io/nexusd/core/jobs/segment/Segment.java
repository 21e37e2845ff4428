package io.nexusd.core.jobs.segment;

import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.memory.Heap;
import io.nexusd.model.Bytes;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Tracked;
import java.util.BitSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * One node's copy of a run of jobs. Copies merge to the same result in any order and any number of times, so a note with a part of one may be
 * repeated, reordered or lost. Each body is in memory, on the disk, or in both. Only the {@link SegmentTable} changes a copy. Does no I/O. Not
 * thread-safe.
 */
public final class Segment {
    /** The jobs of a segment have the numbers, or slots, below this. */
    public static final int JOBS = 1024;

    /** The objects and entries around the record of a message. */
    private static final int JOB_OVERHEAD_BYTES = 240;

    /** The objects of its index when that is empty. */
    private static final int INDEX_BYTES = 340;

    /** The other objects and sets of a segment when it is small, and the sets in all parts of a node that grow with its slots. */
    private static final int OVERHEAD_BYTES = 730;

    private static final int SETS = 12;

    /** What its replication has yet to send, and what other nodes have reported of it. */
    private static final int SYNC_BYTES = 500;

    /** The further objects and sets at its owner. */
    private static final int OWNER_BYTES = 640;

    /** The entries of a segment in the tables and indexes of a node. */
    private static final int ENTRY_BYTES = 500;

    /** The bit of a revision that says that its job is cancelled. A later revision keeps it, and no revision without it is higher. */
    static final long CANCELLED = 1L << 62;

    private static final Bytes DEDUP_ID = Bytes.utf8(JobHeaders.DEDUP_ID);
    private static final Pattern MESSAGE_ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    public final SegmentId id;

    /** The bodies that have no row. */
    final BitSet unwritten = new BitSet(0);

    /** The ended jobs whose rows have yet to be deleted. */
    final BitSet obsolete = new BitSet(0);

    /** Whether the rows of earlier processes are known. */
    boolean isRead = true;

    /** When the head last changed. */
    long changedNs;

    /** Whether any job of this copy has had a deduplication id. It is known before the rows are read. */
    boolean hasHadIds;

    /** The overhead that the table has counted, and whether it is to count again. */
    long countedBytes;

    boolean isResized;

    private final BitSet ended = new BitSet(0);
    private final BitSet offered = new BitSet(0);
    private final BitSet bodies = new BitSet(0);
    private final SegmentIndex index = new SegmentIndex();
    private final SegmentMemory memory;
    private final SlotArray<JobCopy> inMemory = new SlotArray<>();
    private final SlotArray<OpenId> ids = new SlotArray<>();
    private final SlotNumbers revisions = SlotNumbers.ofLongs();
    private Assignment assignment;

    /** Null while no body is a tracked job or an outcome. */
    TrackedIndex tracked;

    private int size;

    private long errorBytes;

    /** The number and size of all bodies that this copy has had. */
    private long addedJobs;

    private long addedBytes;

    /** Creates an empty copy. */
    Segment(SegmentId id, Assignment assignment, SegmentMemory memory) {
        this.id = id;
        this.assignment = memory.assignments.of(assignment);
        this.memory = memory;
    }

    void onResized() {
        if (!isResized) {
            isResized = true;
            memory.resized.add(this);
        }
    }

    /** The memory that a job takes. */
    public static int bytes(int recordBytes) {
        return (int) Heap.ofArray(recordBytes) + JOB_OVERHEAD_BYTES;
    }

    public static int bytes(JobCopy job) {
        return bytes(job.message().records().size());
    }

    /** Adds what another head knows, and returns whether any of it was new. */
    boolean merge(Head other) {
        boolean isNew = isBehind(assignment, size, ended, offered, other);
        assignment =
                other.assignment().compareTo(assignment) > 0 ? memory.assignments.of(other.assignment()) : assignment;
        size = Math.max(size, other.size());
        offered.or(other.offered());
        BitSet ends = (BitSet) other.ended().clone();
        ends.andNot(ended);
        ends.stream().forEach(this::end);
        offered.andNot(ended);
        onResized();
        return isNew;
    }

    /** Whether the node with a head lacks anything of the head of this copy. */
    public boolean isAheadOf(Head other) {
        return isBehind(
                other.assignment(),
                other.size(),
                other.ended(),
                other.offered(),
                new Head(id, assignment, size, ended, offered));
    }

    private static boolean isBehind(Assignment assignment, int size, BitSet ended, BitSet offered, Head other) {
        BitSet news = (BitSet) other.offered().clone();
        news.andNot(offered);
        news.or(other.ended());
        news.andNot(ended);
        return !news.isEmpty() || other.size() > size || other.assignment().compareTo(assignment) > 0;
    }

    /** Adds a body that is in memory only, unless this copy has the job or its end. Returns whether it did. */
    boolean add(Item item) {
        int slot = item.slot();
        if (ended.get(slot) || bodies.get(slot)) {
            return false;
        }
        JobCopy job = item.job();
        OrderKey order = id.series().isOrdered() ? OrderKey.of(job.message()) : null;
        addBody(slot, job.message().number(), bytes(job));
        if (order != null) {
            index.addOrdered(slot, SegmentIndex.hash(order.key()), order.number());
        }
        addId(slot, job);
        if ((hasOutcomes() || Tracked.is(job.message()))
                && Tracked.isId(job.message().messageId())) {
            addTracked(slot, TrackedIndex.Key.of(job.message().messageId()));
        }
        setStatus(slot, item.revision(), job.status());
        unwritten.set(slot);
        hold(slot, job);
        return true;
    }

    private void addId(int slot, JobCopy job) {
        String stated = job.message().header(DEDUP_ID);
        if (!stated.isEmpty() && MESSAGE_ID.matcher(job.message().messageId()).matches()) {
            addId(
                    slot,
                    memory.digests.ofId(group(), job.message().topic(), job.principal(), stated),
                    UUID.fromString(job.message().messageId()),
                    job.message().expiresNs());
        }
    }

    void addId(int slot, UUID digest, UUID messageId, long expiresNs) {
        if (ids.get(slot) == null) {
            hasHadIds = true;
            ids.set(slot, new OpenId(this, slot, digest, messageId, OpenId.expirySecond(expiresNs)));
            memory.ids.add(ids.get(slot));
        }
    }

    void addTracked(int slot, TrackedIndex.Key key) {
        tracked = tracked == null ? new TrackedIndex() : tracked;
        tracked.add(slot, key);
        memory.tracked.update(this);
    }

    private void removeTracked(int slot) {
        tracked.remove(slot);
        if (tracked.isEmpty()) {
            memory.tracked.remove(tracked);
            tracked = null;
        }
    }

    void addBody(int slot, long messageNumber, int jobBytes) {
        bodies.set(slot);
        size = Math.max(size, slot + 1);
        addedJobs++;
        addedBytes += jobBytes;
        index.add(messageNumber);
    }

    /** Sets a status, unless this copy has a later one or lacks the body. Returns whether it did. */
    boolean update(int slot, long revision, JobStatus status) {
        boolean isNew = bodies.get(slot) && revision > revision(slot);
        if (isNew) {
            setStatus(slot, revision, status);
        }
        return isNew;
    }

    void setStatus(int slot, long revision, JobStatus status) {
        onResized();
        revisions.set(slot, revision);
        index.setStatus(slot, status);
        if (tracked != null && hasOutcomes()) {
            memory.tracked.update(this);
        }
        JobCopy job = inMemory(slot);
        if (job != null) {
            hold(slot, new JobCopy(job.group(), job.message(), status, job.principal()));
        }
    }

    /** Ends a job for good, whether or not this copy has its body. */
    void end(int slot) {
        if (!ended.get(slot)) {
            obsolete.set(slot, isRead ? bodies.get(slot) && !unwritten.get(slot) : slot < size);
            ended.set(slot);
            offered.clear(slot);
            forget(slot);
        }
    }

    /** The obsolete slots, and the ended ones between them, which have no rows. Workers end jobs out of order, and each run costs a deletion. */
    BitSet obsoleteRuns() {
        BitSet runs = new BitSet();
        int from = obsolete.nextSetBit(0);
        while (from >= 0) {
            int open = ended.nextClearBit(from + 1);
            runs.set(from, obsolete.previousSetBit(open - 1) + 1);
            from = obsolete.nextSetBit(open);
        }
        return runs;
    }

    /** Removes a body without ending its job. */
    void forget(int slot) {
        bodies.clear(slot);
        unwritten.clear(slot);
        revisions.set(slot, 0);
        index.remove(slot);
        if (tracked != null) {
            removeTracked(slot);
        }
        hold(slot, null);
        if (ids.get(slot) != null) {
            memory.ids.remove(ids.get(slot));
            ids.set(slot, null);
        }
        onResized();
    }

    /** Notes the holder of a lease that has ended without a report. That is no part of the copy, so no other node learns of it. */
    public void setLateHolder(int slot, long holder) {
        index.setLateHolder(slot, holder);
        onResized();
    }

    void offer(int slot) {
        offered.set(slot, !ended.get(slot));
    }

    void assign(Assignment next) {
        assignment = memory.assignments.of(next);
        onResized();
    }

    /** Puts a body into the memory, or with null removes it from there. */
    void hold(int slot, JobCopy job) {
        JobCopy before = inMemory(slot);
        if (before == null && job == null) {
            return;
        }
        inMemory.set(slot, job);
        count(job, 1);
        count(before, -1);
        onResized();
    }

    private void count(JobCopy job, int sign) {
        if (job != null) {

            errorBytes += (long) sign * job.status().error().length();
            memory.bodyBytes += (long) sign * bytes(job);
        }
    }

    public Head head() {
        return new Head(id, assignment, size, (BitSet) ended.clone(), (BitSet) offered.clone());
    }

    public Digest digest() {
        return new Digest(head(), bodies(), revisions.toArray(), isOnDisk(), isRead);
    }

    /** The jobs of which the node with a digest has neither the end, nor the body with the status of this copy. */
    public BitSet missingFrom(Digest other) {
        BitSet missing = bodies();
        missing.andNot(other.bodies());
        revisions.forEachNonZero(slot -> {
            if (has(slot) && other.revision(slot) < revision(slot)) {
                missing.set(slot);
            }
        });
        missing.andNot(other.head().ended());
        return missing;
    }

    /** Whether another copy has the body of an open job that this copy lacks. */
    public boolean lacksAnyOf(Digest other) {
        BitSet lacking = (BitSet) other.bodies().clone();
        lacking.andNot(bodies);
        lacking.andNot(ended);
        return !lacking.isEmpty();
    }

    public String group() {
        return id.series().group();
    }

    public boolean isOrdered() {
        return id.series().isOrdered();
    }

    public boolean hasOutcomes() {
        return id.series().hasOutcomes();
    }

    /** Whether this copy has the body of a tracked job, or an outcome, in a slot. */
    public boolean isTracked(int slot) {
        return tracked != null && tracked.has(slot);
    }

    public boolean isCancelled(int slot) {
        return (revision(slot) & CANCELLED) != 0;
    }

    public Assignment assignment() {
        return assignment;
    }

    public SegmentIndex index() {
        return index;
    }

    public int size() {
        return size;
    }

    /** A copy of the slots whose bodies this copy has. */
    public BitSet bodies() {
        return (BitSet) bodies.clone();
    }

    public boolean has(int slot) {
        return bodies.get(slot);
    }

    public int jobs() {
        return bodies.cardinality();
    }

    /** A number of its bodies, as operators count jobs: outcomes are none. */
    public long asJobs(long bodyCount) {
        return hasOutcomes() ? 0 : bodyCount;
    }

    public boolean hasJobs() {
        return !bodies.isEmpty();
    }

    /** Whether any known job has not ended. */
    public boolean hasOpenJobs() {
        return ended.nextClearBit(0) < size;
    }

    /** The number of open jobs that are known to exist, and that this copy lacks. */
    public int missingJobs() {
        return isRead ? size - ended.get(0, size).cardinality() - jobs() : 0;
    }

    public boolean hasEnded(int slot) {
        return ended.get(slot);
    }

    /** Whether every number has ended, so that the segment can never change again. */
    public boolean isFinished() {
        return ended.nextClearBit(0) >= JOBS;
    }

    public boolean wasOffered(int slot) {
        return offered.get(slot);
    }

    /** Whether this copy lacks an open job that a worker may have. */
    public boolean lacksOfferedJobs() {
        return offered.stream().anyMatch(slot -> !bodies.get(slot));
    }

    public boolean isRead() {
        return isRead;
    }

    /** Whether any body has a row. */
    public boolean hasRows() {
        return jobs() > unwritten.cardinality();
    }

    /** Whether each body has a row. */
    public boolean isOnDisk() {
        return unwritten.isEmpty();
    }

    public boolean isOnDisk(int slot) {
        return !unwritten.get(slot);
    }

    public long revision(int slot) {
        return revisions.get(slot);
    }

    /** Null for a job that is not in memory. */
    public JobCopy inMemory(int slot) {
        return inMemory.get(slot);
    }

    public boolean hasAnyInMemory() {
        return !inMemory.isEmpty();
    }

    /** Null unless this copy has the body of a job with a deduplication id. */
    public OpenId id(int slot) {
        return ids.get(slot);
    }

    public void forEachId(Consumer<OpenId> action) {
        ids.forEach(action);
    }

    /** Whether any body has a deduplication id, or may turn out to have one when the rows are read. */
    public boolean mayHaveIds() {
        return isRead ? !ids.isEmpty() : hasHadIds;
    }

    /** The size of all bodies that this copy has had. */
    public long addedBytes() {
        return addedBytes;
    }

    /** The mean size of a job. The size of a single job on the disk is not kept in memory. */
    public long jobBytes() {
        return addedBytes / Math.max(1, addedJobs);
    }

    /** The memory besides bodies and ids. An owner has a second array of the jobs in memory, and charges their errors elsewhere. */
    long overheadBytes(boolean isOwner) {
        return OVERHEAD_BYTES
                + INDEX_BYTES
                + ENTRY_BYTES
                + SYNC_BYTES
                + (long) SETS * size / Byte.SIZE
                + index.bytes()
                + (tracked == null ? 0 : tracked.bytes())
                + revisions.bytes()
                + ids.bytes()
                + inMemory.bytes()
                + (isOwner ? OWNER_BYTES + inMemory.bytes() : errorBytes);
    }

    @Override
    public String toString() {
        return id + " " + assignment + ", bodies " + bodies + ", size " + size;
    }
}
