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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.roaringbitmap.RoaringBitmap;

/**
 * The segments whose jobs have all ended, as ranges of indexes, with one record for each {@linkplain Series#numbering numbering}. Its size depends
 * on the number of processes and of open segments, not on that of groups or jobs, so it needs no cap. Does no I/O. Not thread-safe.
 */
public final class FinishedSegments {
    private static final int SERIES_BYTES = 400;

    private static final class Indexes {
        private final RoaringBitmap finished = new RoaringBitmap();
        private long changedNs;

        long bytes() {
            return finished.isEmpty() ? 0 : Math.max(SERIES_BYTES, finished.getLongSizeInBytes());
        }
    }

    private final JobDisk disk;
    private final MeshClock clock;
    private final Map<Series, Indexes> bySeries = new LinkedHashMap<>();

    /** The series that were stored since the last {@link #takeChangedWithin}. */
    private final Set<Series> changed = new LinkedHashSet<>();

    /** The series of a block that release 0.6 has given rows of their own. */
    private final List<Series> toBeJoined = new ArrayList<>(0);

    /** No series has last changed before this time. */
    private long oldestNs;

    private long bytes;

    FinishedSegments(JobDisk disk, MeshClock clock) {
        this.disk = disk;
        this.clock = clock;
        oldestNs = clock.nowNs();
    }

    void add(SegmentId segment) {
        Series numbering = segment.series().numbering();
        add(numbering, RoaringBitmap.bitmapOf(segment.index()), clock.nowNs());
        store(numbering);
    }

    /** Returns the indexes that were new. */
    private RoaringBitmap add(Series series, RoaringBitmap finished, long changedNs) {
        Indexes known = bySeries.get(series);
        RoaringBitmap news = known == null ? finished : RoaringBitmap.andNot(finished, known.finished);
        if (!news.isEmpty()) {
            known = bySeries.computeIfAbsent(series, first -> new Indexes());
            known.changedNs = known.finished.isEmpty() || changedNs - known.changedNs > 0 ? changedNs : known.changedNs;
            bytes -= known.bytes();
            known.finished.or(news);
            known.finished.runOptimize();
            bytes += known.bytes();
            noteAge(known);
        }
        return news;
    }

    private void noteAge(Indexes series) {
        oldestNs = series.changedNs - oldestNs < 0 ? series.changedNs : oldestNs;
    }

    public boolean contains(SegmentId segment) {
        Indexes known = bySeries.get(segment.series().numbering());
        return known != null && known.finished.contains(segment.index());
    }

    /** Adds what another node knows, and returns the indexes that were new. */
    RoaringBitmap merge(FinishedSeries stated) {
        RoaringBitmap news = merge(stated, 0);
        if (!news.isEmpty()) {
            store(seriesOf(stated).numbering());
        }
        return news;
    }

    void restore(Row row) {
        FinishedSeries stored = RowStates.parse(row, FinishedSeries.parser());
        merge(stored, disk.rowMs());
        Series series = seriesOf(stored);
        if (!series.equals(series.numbering())) {
            toBeJoined.add(series);
        }
    }

    /** To be called after the last row. */
    public void onRestored() {
        toBeJoined.stream().map(Series::numbering).distinct().forEach(this::store);
        toBeJoined.forEach(series -> disk.delete(Table.FINISHED_SEGMENTS, series.key(), 0, 0));
        toBeJoined.clear();
    }

    static Series seriesOf(FinishedSeries stated) {
        return new Series(stated.getGroup().intern(), stated.getSeries());
    }

    private RoaringBitmap merge(FinishedSeries stated, long nowMs) {
        RoaringBitmap finished = new RoaringBitmap();
        try {
            finished.deserialize(stated.getIndexes().asReadOnlyByteBuffer());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return add(seriesOf(stated).numbering(), finished, clock.nowNs() + (stated.getChangedMs() - nowMs) * 1_000_000);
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
                bytes -= series.getValue().bytes();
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
        return bytes;
    }
}
