package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.SegmentTable;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/** Tells the operator what has become of the jobs of a restored backup. Does no I/O. Not thread-safe. */
final class RestoredJobs {
    private final ReplicationParts parts;
    private final SegmentTable table;

    /** The jobs that were open in the backup, until they are reported. */
    private final Map<SegmentId, BitSet> open = new HashMap<>();

    RestoredJobs(ReplicationParts parts) {
        this.parts = parts;
        table = parts.table();
    }

    /** To be called after the heads were restored, and before any other node is met. */
    void onRestored() {
        for (Segment segment : table.all()) {
            if (parts.servers().isFromBackup() && !segment.isRead() && !segment.hasOutcomes()) {
                BitSet slots = new BitSet();
                slots.set(0, segment.size());
                slots.andNot(segment.head().ended());
                open.put(segment.id, slots);
            }
        }
    }

    /** The rows are read, and the servers in reach have answered. */
    void onCompared() {
        long ended = 0;
        long returned = 0;
        for (Map.Entry<SegmentId, BitSet> entry : open.entrySet()) {
            Segment segment = table.get(entry.getKey());
            ended += entry.getValue().stream()
                    .filter(slot -> segment == null || segment.hasEnded(slot))
                    .count();
            returned += segment == null ? 0 : onlyHere(parts.syncs().of(segment));
        }
        open.clear();
        if (ended + returned > 0) {
            parts.effects()
                    .warn(
                            "this data directory is a restored backup: " + returned
                                    + " of its jobs return that no other server had, and " + ended
                                    + " are dropped because the mesh knows that they have ended; JOBS REPUBLISH publishes those again");
        }
    }

    private static int onlyHere(SegmentSync sync) {
        return sync.reports.values().stream()
                .mapToInt(SegmentSync.Report::lacking)
                .reduce(sync.segment.jobs(), Math::min);
    }
}
