package io.nexusd.core.jobs.segment;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.context.JobDisk;
import io.nexusd.core.jobs.context.RowStates;
import io.nexusd.model.Bytes;
import io.nexusd.proto.jobs.FinishedSeries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.roaringbitmap.RoaringBitmap;

/**
 * The segments whose jobs have all ended, as ranges of indexes. Its size depends on the number of processes and of open segments, not on the
 * number of jobs, so it needs no cap. Does no I/O. Not thread-safe.
 */
public final class FinishedSegments {
    private static final int SERIES_BYTES = 400;

    private static final class Indexes {
        private final RoaringBitmap finished = new RoaringBitmap();
        private long changedNs;
    }

    private final JobDisk disk;
    private final MeshClock clock;
    private final Map<Series, Indexes> bySeries = new LinkedHashMap<>();

    /** The series that were stored since the last {@link #takeChangedWithin}. */
    private final Set<Series> changed = new LinkedHashSet<>();

    /** No series has last changed before this time. */
    private long oldestNs;

    FinishedSegments(JobDisk disk, MeshClock clock) {
        this.disk = disk;
        this.clock = clock;
        oldestNs = clock.nowNs();
    }

    void add(SegmentId segment) {
        add(segment.series(), RoaringBitmap.bitmapOf(segment.index()), clock.nowNs());
        store(segment.series());
    }

    /** Returns the indexes that were new. */
    private RoaringBitmap add(Series series, RoaringBitmap finished, long changedNs) {
        Indexes known = bySeries.get(series);
        RoaringBitmap news = known == null ? finished : RoaringBitmap.andNot(finished, known.finished);
        if (!news.isEmpty()) {
            known = bySeries.computeIfAbsent(series, first -> new Indexes());
            known.changedNs = known.finished.isEmpty() || changedNs - known.changedNs > 0 ? changedNs : known.changedNs;
            known.finished.or(news);
            known.finished.runOptimize();
            noteAge(known);
        }
        return news;
    }

    private void noteAge(Indexes series) {
        oldestNs = series.changedNs - oldestNs < 0 ? series.changedNs : oldestNs;
    }

    public boolean contains(SegmentId segment) {
        Indexes known = bySeries.get(segment.series());
        return known != null && known.finished.contains(segment.index());
    }

    /** Adds what another node knows, and returns the indexes that were new. */
    RoaringBitmap merge(FinishedSeries stated) {
        RoaringBitmap news = merge(stated, 0);
        if (!news.isEmpty()) {
            store(new Series(stated.getGroup(), stated.getSeries()));
        }
        return news;
    }

    void restore(Row row) {
        merge(RowStates.parse(row, FinishedSeries.parser()), disk.rowMs());
    }

    private RoaringBitmap merge(FinishedSeries stated, long nowMs) {
        RoaringBitmap finished = new RoaringBitmap();
        try {
            finished.deserialize(stated.getIndexes().asReadOnlyByteBuffer());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return add(
                new Series(stated.getGroup().intern(), stated.getSeries()),
                finished,
                clock.nowNs() + (stated.getChangedMs() - nowMs) * 1_000_000);
    }

    private void store(Series series) {
        if (disk.isOn()) {
            changed.add(series);
            disk.put(
                    Table.FINISHED_SEGMENTS,
                    series.key(),
                    0,
                    Bytes.wrap(encode(series, disk.rowMs()).toByteArray()),
                    null);
        }
    }

    /** For a note, the series that have changed within a time. */
    public List<FinishedSeries> changedWithin(long ns) {
        return encodeChanged(bySeries.keySet(), ns);
    }

    /** For a note, the series that a node with a disk has stored since the last call, if a segment of them has finished within a time. */
    public List<FinishedSeries> takeChangedWithin(long ns) {
        List<FinishedSeries> recent = encodeChanged(changed, ns);
        changed.clear();
        return recent;
    }

    private List<FinishedSeries> encodeChanged(Set<Series> some, long ns) {
        return some.stream()
                .filter(series -> bySeries.containsKey(series) && clock.nowNs() - bySeries.get(series).changedNs <= ns)
                .map(series -> encode(series, 0))
                .toList();
    }

    private FinishedSeries encode(Series series, long nowMs) {
        Indexes known = bySeries.get(series);
        ByteBuffer indexes = ByteBuffer.allocate(known.finished.serializedSizeInBytes());
        known.finished.serialize(indexes);
        return FinishedSeries.newBuilder()
                .setGroup(series.group())
                .setSeries(series.name())
                .setIndexes(ByteString.copyFrom(indexes.array()))
                .setChangedMs(nowMs + (known.changedNs - clock.nowNs()) / 1_000_000)
                .build();
    }

    /** Forgets the series in which nothing has finished for a time. */
    void expire(long ageNs) {
        if (clock.nowNs() - oldestNs <= ageNs) {
            return;
        }
        bySeries.entrySet().removeIf(series -> {
            boolean isOld = clock.nowNs() - series.getValue().changedNs > ageNs;
            if (isOld) {
                disk.delete(Table.FINISHED_SEGMENTS, series.getKey().key(), 0, 0);
            }
            return isOld;
        });
        oldestNs = clock.nowNs();
        bySeries.values().forEach(this::noteAge);
    }

    public boolean isEmpty() {
        return bySeries.isEmpty();
    }

    long bytes() {
        return (long) SERIES_BYTES * bySeries.size();
    }
}
