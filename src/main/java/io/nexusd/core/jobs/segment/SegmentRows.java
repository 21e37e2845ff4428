package io.nexusd.core.jobs.segment;

import io.nexusd.bus.Storage.Range;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobStatus;
import io.nexusd.proto.jobs.SegmentHead;
import io.nexusd.proto.jobs.StoredJob;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The rows of segments in the data directory. A job has one row with its body, and after its first change a second row with its status, so
 * that a change neither reads nor rewrites the message. Does no I/O. Not thread-safe.
 */
final class SegmentRows {
    /** A row is numbered by the index of its segment, its slot, and one bit that marks a status. */
    private static final int ROWS_OF_SEGMENT = 2 * Segment.JOBS;

    private final JobDisk disk;
    private final MeshClock clock;

    /** The series whose rows count as jobs of this node. Rows never move, so those of a segment that was taken over still count as replicas. */
    private final Set<Series> own = new HashSet<>();

    private Series lastSeries;
    private String lastKey;

    SegmentRows(JobDisk disk, MeshClock clock) {
        this.disk = disk;
        this.clock = clock;
    }

    void addOwn(Series series) {
        if (disk.isOn()) {
            own.add(series);
        }
    }

    /** Forgets a series that has no segment left. */
    void removeOwn(Series series) {
        own.remove(series);
    }

    Table tableOf(Series series) {
        return own.contains(series) ? Table.SEGMENT_JOBS : Table.SEGMENT_REPLICAS;
    }

    /** Most rows follow one of the same series, and share its key. */
    private String key(Series series) {
        if (!series.equals(lastSeries)) {
            lastSeries = series;
            lastKey = series.key();
        }
        return lastKey;
    }

    static int indexOf(Row row) {
        return (int) (row.number() / ROWS_OF_SEGMENT);
    }

    static int slotOf(Row row) {
        return (int) (row.number() % ROWS_OF_SEGMENT / 2);
    }

    static boolean isStatus(Row row) {
        return row.number() % 2 == 1;
    }

    private static long numberOf(SegmentId id, int slot) {
        return (long) id.index() * ROWS_OF_SEGMENT + 2L * slot;
    }

    /** The rows of the jobs from one slot up to another, which is left out. */
    Range range(SegmentId id, int from, int to) {
        return new Range(tableOf(id.series()), key(id.series()), numberOf(id, from), numberOf(id, to) - 1);
    }

    List<Range> ranges(SegmentId id, BitSet slots) {
        List<Range> ranges = new ArrayList<>();
        int from = slots.nextSetBit(0);
        while (from >= 0) {
            int to = slots.nextClearBit(from);
            ranges.add(range(id, from, to));
            from = slots.nextSetBit(to);
        }
        return ranges;
    }

    void delete(Range rows) {
        disk.delete(rows.table(), rows.key(), rows.from(), rows.to());
    }

    void putBody(Segment segment, int slot, JobCopy job) {
        StoredJob.Builder state = StoredJob.newBuilder()
                .setNumber(job.message().number())
                .setBytes(Segment.bytes(job))
                .setKeyHash(segment.index().keyHash(slot))
                .setOrder(segment.index().order(slot));
        if (segment.revision(slot) != 0 || !job.status().equals(JobStatus.NEW)) {
            setStatus(state, segment.revision(slot), job.status());
        }
        OpenId id = segment.id(slot);
        if (id != null) {
            state.addId(id.high).addId(id.low).addId(id.messageHigh).addId(id.messageLow);
            if (id.expiresSecond != OpenId.NEVER) {
                state.setExpiresMs(disk.rowMs()
                        + TimeUnit.NANOSECONDS.toMillis(job.message().expiresNs() - clock.nowNs()));
            }
        }
        if (segment.isTracked(slot)) {
            TrackedIndex.Key key = TrackedIndex.Key.of(job.message().messageId());
            state.setTrackedMs(key.timeMs()).setTrackedHash(key.hash());
        }
        Series series = segment.id.series();
        disk.put(Row.ofJob(
                tableOf(series),
                key(series),
                numberOf(segment.id, slot),
                Bytes.wrap(state.build().toByteArray()),
                job));
    }

    void putStatus(Segment segment, int slot, JobStatus status) {
        StoredJob state = setStatus(StoredJob.newBuilder(), segment.revision(slot), status)
                .build();
        Series series = segment.id.series();
        disk.put(tableOf(series), key(series), numberOf(segment.id, slot) + 1, Bytes.wrap(state.toByteArray()), null);
    }

    private StoredJob.Builder setStatus(StoredJob.Builder state, long revision, JobStatus status) {
        long nowMs = disk.rowMs();
        return state.setStatus(SegmentCodec.encode(revision, status, nowMs, clock.nowNs()))
                .setWrittenMs(status.phase() == JobStatus.Phase.READY ? 0 : nowMs);
    }

    JobStatus statusOf(StoredJob state) {
        return state.hasStatus()
                ? SegmentCodec.decode(
                        state.getStatus(), disk.rowMs() - disk.correctionMs(state.getWrittenMs()), clock.nowNs())
                : JobStatus.NEW;
    }

    long expiresNsOf(StoredJob state) {
        return state.getExpiresMs() == 0
                ? Envelope.NEVER
                : clock.nowNs() + TimeUnit.MILLISECONDS.toNanos(state.getExpiresMs() - disk.rowMs());
    }

    /** Null for a row that the database has found damaged. */
    static StoredJob stateOf(Row row) {
        return row.state().isEmpty() ? null : RowStates.parse(row, StoredJob.parser());
    }

    void putHead(Segment segment) {
        SegmentHead head = SegmentCodec.encode(segment.head())
                .setChangedMs(disk.rowMs())
                .setHasIds(segment.hasHadIds)
                .build();
        disk.put(Table.SEGMENTS, key(segment.id.series()), segment.id.index(), Bytes.wrap(head.toByteArray()), null);
    }

    void deleteHead(SegmentId id) {
        disk.delete(Table.SEGMENTS, key(id.series()), id.index(), id.index());
    }
}
