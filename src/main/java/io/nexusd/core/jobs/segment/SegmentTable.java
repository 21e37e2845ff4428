package io.nexusd.core.jobs.segment;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.FinishedSeries;
import io.nexusd.proto.jobs.SegmentHead;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.roaringbitmap.RoaringBitmap;

/**
 * The segments of one node, in memory and on its disk. This class alone deletes jobs: because they have ended, or in {@link #release}. Does no
 * I/O. Not thread-safe.
 */
public final class SegmentTable {
    /** How long ends are remembered: for a disk that returns, or else for a process that was cut off. */
    public static final long REMEMBERED_ON_DISK_NS = TimeUnit.DAYS.toNanos(30);

    private static final long REMEMBERED_NS = TimeUnit.DAYS.toNanos(1);

    final SegmentRows rows;
    private final JobDisk disk;
    private final MeshClock clock;
    private final NodeId self;
    private final Map<SegmentId, Segment> open = new LinkedHashMap<>();
    private final Map<Series, Map<Integer, Segment>> byNumbering = new HashMap<>();
    private final FinishedSegments finished;

    /** The segments whose heads differ from their rows. */
    private final Set<Segment> unflushed = new LinkedHashSet<>();

    /** The segments with bodies that the disk has had no room for. */
    private final Set<Segment> overflowing = new LinkedHashSet<>();

    private final Map<Series, Integer> countBySeries = new HashMap<>();
    private final SegmentMemory memory = new SegmentMemory();
    private long overheadBytes;

    /** No segment without jobs has last changed before this time. */
    private long oldestNs;

    public SegmentTable(NodeId self, MeshClock clock, JobDisk disk) {
        this.self = self;
        this.clock = clock;
        this.disk = disk;
        rows = new SegmentRows(disk, clock);
        finished = new FinishedSegments(disk, clock);
        oldestNs = clock.nowNs();
    }

    /** Takes a row of {@link Table#FINISHED_SEGMENTS} or {@link Table#SEGMENTS}. A {@link SegmentReader} finds the bodies later. */
    public void restore(Row row) {
        if (row.table() == Table.FINISHED_SEGMENTS) {
            finished.restore(row);
            return;
        }
        SegmentHead stored = RowStates.parse(row, SegmentHead.parser());
        Head head = SegmentCodec.decode(stored);
        Segment segment = obtain(head.id(), head.assignment());
        segment.merge(head);
        segment.hasHadIds = stored.getHasIds();
        segment.changedNs = clock.nowNs() + (stored.getChangedMs() - disk.rowMs()) * 1_000_000;
        unflushed.remove(segment);
    }

    /** Null for a segment that is finished or unknown. */
    public Segment get(SegmentId id) {
        return open.get(id);
    }

    /** The segments that are not finished, in the order in which this node has learned of them. */
    public Collection<Segment> all() {
        return Collections.unmodifiableCollection(open.values());
    }

    public FinishedSegments finished() {
        return finished;
    }

    /** Adds the segments that another node knows to have finished, and returns those of them that this node has as unfinished. */
    public List<Segment> merge(FinishedSeries stated) {
        RoaringBitmap news = finished.merge(stated);
        Map<Integer, Segment> unfinished =
                byNumbering.getOrDefault(FinishedSegments.seriesOf(stated).numbering(), Map.of());
        if (news.getLongCardinality() > unfinished.size()) {
            return unfinished.values().stream()
                    .filter(segment -> news.contains(segment.id.index()))
                    .toList();
        }
        return news.stream().mapToObj(unfinished::get).filter(Objects::nonNull).toList();
    }

    /** Begins a segment in which this node admits jobs. */
    public Segment begin(SegmentId id, Assignment assignment) {
        rows.addOwn(id.series());
        return obtain(id, assignment);
    }

    /** Returns the copy of a segment that is not finished. A new copy is empty. */
    public Segment obtain(SegmentId id, Assignment assignment) {
        return open.computeIfAbsent(id, first -> {
            Segment segment = new Segment(id, assignment, memory);
            segment.changedNs = clock.nowNs();
            countBySeries.merge(id.series(), 1, Integer::sum);
            byNumbering
                    .computeIfAbsent(id.series().numbering(), none -> new HashMap<>(2))
                    .put(id.index(), segment);
            count(segment);
            segment.onResized();
            onChanged(segment);
            return segment;
        });
    }

    private void count(Segment segment) {
        long bytes = segment.overheadBytes(segment.assignment().owner().equals(self));
        overheadBytes += bytes - segment.countedBytes;
        segment.countedBytes = bytes;
    }

    /** Has the next {@link #flush} write the head of a segment. */
    public void onChanged(Segment segment) {
        unflushed.add(segment);
    }

    /** Returns whether any part of a head was new. */
    public boolean merge(Segment segment, Head head) {
        boolean isNew = segment.merge(head);
        if (isNew) {
            onChanged(segment);
        }
        return isNew;
    }

    /** Adds the next job of a segment that this node has begun, and returns its slot. It is in memory only until {@link #write}. */
    public int admit(Segment segment, JobCopy job) {
        int slot = segment.size();
        segment.add(new Item(slot, 0, job));
        return slot;
    }

    /** Adds a job from another node, or only its status if this copy has the body. Returns whether anything was new. */
    public boolean merge(Segment segment, Item item, boolean toDisk) {
        boolean hadIds = segment.hasHadIds;
        if (!segment.add(item)) {
            return update(segment, item.slot(), item.revision(), item.job().status());
        }
        if (segment.hasHadIds && !hadIds) {
            onChanged(segment);
        }
        if (toDisk) {
            write(segment, item.slot());
            uncache(segment, item.slot());
        } else if (disk.isOn()) {
            overflowing.add(segment);
        }
        return true;
    }

    /** Gives a body its row, unless it has one or has ended. The head goes with it, because an earlier commit of the head would delay the row. */
    public void write(Segment segment, int slot) {
        if (disk.isOn() && !segment.isOnDisk(slot)) {
            segment.unwritten.clear(slot);
            rows.putBody(segment, slot, segment.inMemory(slot));
            onChanged(segment);
        }
    }

    /** Keeps a body that was read from the disk in memory too. */
    public void cache(Segment segment, Item item) {
        segment.hold(item.slot(), item.job());
    }

    /** Removes a body from the memory if it has a row. */
    public void uncache(Segment segment, int slot) {
        if (segment.isOnDisk(slot)) {
            segment.hold(slot, null);
        }
    }

    /** Sets the status of a job if its revision is higher, and returns whether it was. */
    public boolean update(Segment segment, int slot, long revision, JobStatus status) {
        boolean isNew = segment.update(slot, revision, status);
        if (isNew && segment.isOnDisk(slot)) {
            rows.putStatus(segment, slot, status);
        }
        return isNew;
    }

    /** A revision above that of a job. Its lower half names this process, since two owners may reach the same count. */
    public long nextRevision(Segment segment, int slot) {
        return ((segment.revision(slot) >>> Integer.SIZE) + 1) << Integer.SIZE
                | Integer.toUnsignedLong(self.hashCode());
    }

    /** The same, with the bit that says that the job is cancelled. */
    public long cancellingRevision(Segment segment, int slot) {
        return nextRevision(segment, slot) | Segment.CANCELLED;
    }

    public void end(Segment segment, int slot) {
        segment.end(slot);
        onChanged(segment);
    }

    /** Ends a job, and leaves its rows until the next change of its segment. */
    public void endInMemory(Segment segment, int slot) {
        segment.end(slot);
    }

    /** Ends the unused numbers. Only the admitting process knows which these are, because any other copy may lack jobs. */
    public void close(Segment segment) {
        for (int slot = segment.size(); slot < Segment.JOBS; slot++) {
            segment.end(slot);
        }
        onChanged(segment);
    }

    /** Notes that workers may get a job. */
    public void offer(Segment segment, int slot) {
        segment.offer(slot);
        if (!disk.isOn() || segment.isOnDisk(slot)) {
            onChanged(segment);
        }
    }

    public void assign(Segment segment, Assignment next) {
        segment.assign(next);
        onChanged(segment);
    }

    /** Deletes the jobs of a segment and keeps its head. The caller has made sure that two other nodes have them. */
    public void release(Segment segment) {
        segment.bodies().stream().forEach(segment::forget);
        rows.delete(rows.range(segment.id, 0, Segment.JOBS));
    }

    /** Reduces a finished segment to its entry in the ranges. */
    public void finish(Segment segment) {
        finished.add(segment.id);
        remove(segment);
    }

    private void remove(Segment segment) {
        if (!open.remove(segment.id, segment)) {
            return;
        }
        unflushed.remove(segment);
        byNumbering.computeIfPresent(segment.id.series().numbering(), (numbering, segments) -> {
            segments.remove(segment.id.index());
            return segments.isEmpty() ? null : segments;
        });
        rows.deleteHead(segment.id);
        rows.delete(rows.range(segment.id, 0, Segment.JOBS));
        overheadBytes -= segment.countedBytes;
        segment.countedBytes = 0;
        if (countBySeries.compute(segment.id.series(), (series, count) -> count == 1 ? null : count - 1) == null) {
            rows.removeOwn(segment.id.series());
        }
    }

    /** Passes the changed heads to the disk, together with the deletion of the ended jobs. */
    public void flush() {
        for (Segment segment : unflushed) {
            segment.changedNs = clock.nowNs();
            if (disk.isOn()) {
                rows.putHead(segment);
                rows.ranges(segment.id, segment.obsoleteRuns()).forEach(rows::delete);
            }
            segment.obsolete.clear();
        }
        unflushed.clear();
    }

    /** Writes all heads again, because the disk may have lost some. */
    void rewriteHeads() {
        unflushed.addAll(open.values());
    }

    /** Writes the bodies that have waited for room on the disk, and returns their segments. */
    public List<Segment> writeOverflow() {
        if (overflowing.isEmpty() || !disk.takesReplicas()) {
            return List.of();
        }
        List<Segment> written = List.copyOf(overflowing);
        overflowing.clear();
        for (Segment segment : written) {
            for (int slot : segment.unwritten.stream().toArray()) {
                write(segment, slot);
                if (!segment.assignment().owner().equals(self)) {
                    uncache(segment, slot);
                }
            }
        }
        return written;
    }

    /** Counts the memory of the segments that have changed, forgets old ends, and returns the segments that are removed. To be called about once a second. */
    public List<Segment> expire() {
        long ageNs = disk.isOn() ? REMEMBERED_ON_DISK_NS : REMEMBERED_NS;
        finished.expire(ageNs);
        for (Segment segment : memory.resized) {
            segment.isResized = false;
            if (segment.equals(get(segment.id))) {
                count(segment);
                noteAge(segment);
            }
        }
        memory.resized.clear();
        if (clock.nowNs() - oldestNs <= ageNs) {
            return List.of();
        }
        List<Segment> old = open.values().stream()
                .filter(segment -> segment.isRead
                        && !segment.hasJobs()
                        && clock.nowNs() - segment.changedNs > ageNs
                        && !unflushed.contains(segment))
                .toList();
        old.forEach(this::remove);
        oldestNs = clock.nowNs();
        open.values().forEach(this::noteAge);
        return old;
    }

    private void noteAge(Segment segment) {
        if (!segment.hasJobs() && segment.changedNs - oldestNs < 0) {
            oldestNs = segment.changedNs;
        }
    }

    /** The places that may have the tracked job with a valid id, or an outcome of it. */
    public List<Place> findTracked(String id) {
        return memory.tracked.find(TrackedIndex.Key.of(id));
    }

    /** The outcomes that have expired before a {@linkplain SegmentIndex#second second}. */
    public List<Place> outcomesExpiredBefore(int second) {
        return memory.tracked.expiredBefore(second);
    }

    public OpenIds ids() {
        return memory.ids;
    }

    /** The size of the bodies in memory. */
    public long bodyBytes() {
        return memory.bodyBytes;
    }

    /** The memory of heads, indexes and ranges. */
    public long overheadBytes() {
        return overheadBytes + finished.bytes() + memory.ids.bytes();
    }
}
