package io.nexusd.core.jobs.segment;

import io.nexusd.core.jobs.JobFixture;
import io.nexusd.core.jobs.Restarted;
import java.util.Optional;

/** A table on the disk of the fixture. */
abstract class SegmentFixture extends JobFixture {
    static final Series SERIES = Series.of(GROUP, 1, Series.Kind.PLAIN);
    static final Assignment OWN = new Assignment(1, SELF, Optional.empty());

    final SegmentTable table = new SegmentTable(SELF, clock, disk);

    /** Begins a segment with jobs that are on the disk alone. */
    Segment written(int index, int jobs) {
        Segment segment = table.begin(new SegmentId(SERIES, index), OWN);
        for (int i = 0; i < jobs; i++) {
            int slot = table.admit(segment, job());
            table.write(segment, slot);
            table.uncache(segment, slot);
        }
        commit();
        return segment;
    }

    void commit() {
        table.flush();
        disk.answer();
    }

    Restarted restart() {
        commit();
        Restarted next = new Restarted(clock, disk);
        next.scan();
        return next;
    }
}
