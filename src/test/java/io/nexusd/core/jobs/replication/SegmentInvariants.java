package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.sim.world.Stores;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What must hold between the segments of a node and what it has derived from them. */
public final class SegmentInvariants {
    private SegmentInvariants() {}

    /** No change of a segment has gone unnoticed: counting all again changes no total. */
    public static void checkTotals(Replication replication) {
        Syncs syncs = (Syncs) Stores.field(replication, "syncs");
        Map<SegmentTotals.State, List<Object>> counted = totals(syncs);
        syncs.all().forEach(syncs.totals::onChanged);
        assertThat(counted).isEqualTo(totals(syncs));
    }

    private static Map<SegmentTotals.State, List<Object>> totals(Syncs syncs) {
        return syncs.totals
                .all()
                .filter(bucket -> bucket.state.isRead())
                .collect(Collectors.toMap(
                        bucket -> bucket.state, bucket -> List.of(bucket.segments.size(), bucket.sum)));
    }

    /** Runs one step of the repairs of each link, as an answer does that leaves the window full. */
    public static void repairWithFullWindow(Replication replication) {
        for (PeerLink link : ((PeerLinks) Stores.field(replication, "links")).all()) {
            link.repairBytes += Integer.MAX_VALUE;
            link.isRepairDue = true;
            ((Repairs) Stores.field(replication, "repairs")).advance(link);
            link.repairBytes -= Integer.MAX_VALUE;
        }
    }

    /** The number of segments that each review has to visit. */
    public static long unsettled(Replication replication) {
        return ((Syncs) Stores.field(replication, "syncs"))
                .all().stream().filter(sync -> !sync.isSettled).count();
    }
}
