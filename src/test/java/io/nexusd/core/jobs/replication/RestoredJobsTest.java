package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.jobs.segment.Assignment;
import io.nexusd.core.jobs.segment.SegmentReader;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.StoredServer;
import org.junit.jupiter.api.Test;

class RestoredJobsTest extends PartsFixture {
    private final RestoredJobs restored = new RestoredJobs(state);
    private final SegmentSync first = copy(GONE, null, 4);
    private final SegmentSync second = copy(GONE, null, 2);

    private void restore(boolean isBackup) {
        table.end(first.segment, 0);
        table.flush();
        new SegmentReader(table, disk, null).restore(disk.jobExtents());
        if (isBackup) {
            servers.restore(
                    serverRow(DirectoryAge.KEY, StoredServer.newBuilder().setChangedAt(disk.rowMs())));
        }
        servers.onRestored(true);
        restored.onRestored();
    }

    private void report(SegmentSync sync, String node, int lacking) {
        sync.reports.put(
                new NodeId(node), new SegmentSync.Report(Assignment.UNKNOWN, lacking, false, true, false, false));
    }

    @Test
    void shouldTellOnceHowManyJobsReturnAndHowManyHaveEnded() {
        restore(true);
        table.end(first.segment, 1);
        table.finish(second.segment);
        report(first, "a", 2);
        report(first, "b", 1);
        restored.onCompared();
        restored.onCompared();
        assertThat(effects.events).singleElement().asString().contains(": 1 of its jobs return", "and 3 are dropped");
    }

    @Test
    void shouldAlsoTellIfAsManyJobsReturnAsHaveEnded() {
        restore(true);
        table.finish(second.segment);
        report(first, "a", 2);
        restored.onCompared();
        assertThat(effects.events).singleElement().asString().contains(": 2 of its jobs return", "and 2 are dropped");
    }

    @Test
    void shouldSayNothingIfTheMeshHasAllJobsOfTheBackup() {
        restore(true);
        report(first, "a", 0);
        report(second, "a", 0);
        restored.onCompared();
        assertThat(effects.events).isEmpty();
    }

    @Test
    void shouldSayNothingAfterAPlainRestart() {
        restore(false);
        restored.onCompared();
        assertThat(effects.events).isEmpty();
    }
}
