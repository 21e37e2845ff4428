package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.jobs.segment.Item;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentReader;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The segments that a new process finds on a disk. */
public final class Restarted implements SegmentReader.Listener {
    public final List<Segment> retimed = new ArrayList<>();
    public final SegmentTable table;
    public final SegmentReader reader;
    public final List<String> events = new ArrayList<>();
    private final FakeDisk disk;

    public Restarted(MeshClock clock, FakeDisk disk) {
        this.disk = disk;
        table = new SegmentTable(new NodeId("next"), clock, disk);
        reader = new SegmentReader(table, disk, this);
        List.of(Table.FINISHED_SEGMENTS, Table.SEGMENTS)
                .forEach(each -> disk.rows(each).forEach(table::restore));
        reader.restore(disk.jobExtents());
    }

    /** Lets the reader work until it needs the disk no more. */
    public void scan() {
        reader.start();
        do {
            reader.advance();
        } while (disk.answer());
    }

    public List<Item> read(Segment segment) {
        List<Item> items = new ArrayList<>();
        reader.read(segment, segment.bodies(), found -> items.addAll(found.orElseThrow()));
        disk.answer();
        return items;
    }

    /** All jobs, by their numbers. */
    public List<JobCopy> jobs() {
        return table.all().stream()
                .flatMap(segment -> read(segment).stream())
                .map(Item::job)
                .sorted(Comparator.comparingLong(job -> job.message().number()))
                .toList();
    }

    @Override
    public void onRead(Segment segment) {
        events.add("read " + segment.id.index());
    }

    @Override
    public void onDamaged(Segment segment, int jobs) {
        events.add("damaged " + jobs);
    }

    @Override
    public void onRetimed(Segment segment) {
        retimed.add(segment);
    }
}
