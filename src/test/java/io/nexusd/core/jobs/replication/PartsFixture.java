package io.nexusd.core.jobs.replication;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.StoredServer;
import java.util.Optional;

/** The state of a replication that nothing advances, so that a test can set each part of it. */
abstract class PartsFixture extends HeadFixture {
    final SegmentTable table = new SegmentTable(SELF, clock, disk);
    final RecordedOwnership ownership = new RecordedOwnership();
    final Syncs syncs = new Syncs(peers, table, effects);
    final PeerLinks links = new PeerLinks(peers);
    final Servers servers = new Servers(peers, disk, effects, rules);
    final ReplicationParts state = new ReplicationParts(peers, table, disk, effects, freezes, syncs, links, servers);
    private int nextIndex;

    PartsFixture() {
        syncs.ownership = ownership;
        links.setEnabled(true);
    }

    /** Adds a copy with jobs, which have rows if the disk is on. The replica may be null. */
    SegmentSync copy(Series series, NodeId owner, NodeId replica, int jobs) {
        Segment segment = table.obtain(new SegmentId(series, nextIndex++), assignment(2, owner, replica));
        for (int i = 0; i < jobs; i++) {
            table.write(segment, table.admit(segment, series.isOrdered() ? ordered("k", 10L * nextIndex + i) : job()));
        }
        return syncs.of(segment);
    }

    SegmentSync copy(NodeId owner, NodeId replica, int jobs) {
        return copy(PLAIN, owner, replica, jobs);
    }

    /** The copy learns of one more job, without getting it. */
    void lackOneJob(SegmentSync sync) {
        table.merge(sync.segment, head(sync.segment.id, sync.segment.assignment(), sync.segment.size() + 1));
        syncs.isReviewDue = true;
    }

    static Row serverRow(String key, StoredServer.Builder server) {
        return new Row(Table.SERVERS, key, 0, Bytes.wrap(server.build().toByteArray()), Optional.empty());
    }
}
