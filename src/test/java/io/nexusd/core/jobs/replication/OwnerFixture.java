package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.Series;
import io.nexusd.model.JobCopy;
import io.nexusd.model.Rank;
import io.nexusd.proto.admin.Peer;
import java.util.List;

/** A scripted mesh in which a recorder stands in for the store. */
abstract class OwnerFixture extends ScriptedMeshFixture {
    final RecordedOwnership ownership = new RecordedOwnership();

    OwnerFixture() {
        replication.setOwnership(ownership);
    }

    /** Makes this node the owner of a segment, whose former owner then leaves. */
    Segment own(Series series, int size, List<JobCopy> jobs) {
        Peer former = peer("former", Rank.SIDECAR);
        SegmentId id = nextSegment(series);
        former.give(head(id, assignment(2, SELF, null), size), jobs);
        former.leave();
        run();
        return ownership.segments.get(id.index());
    }

    Segment own(Series series, int jobs) {
        return own(series, jobs, jobs(series, jobs));
    }

    Segment own(int jobs) {
        return own(PLAIN, jobs);
    }

    /** The owner of a segment, and its replica if it has one. */
    static String holders(Segment segment) {
        Assignment assignment = segment.assignment();
        return assignment.owner().value()
                + assignment.replica().map(replica -> " " + replica.value()).orElse("");
    }

    void review() {
        replication.review();
        run();
    }
}
