package io.nexusd.core.jobs.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.jobs.segment.Segment;
import io.nexusd.core.jobs.segment.SegmentId;
import io.nexusd.core.jobs.segment.SegmentTable;
import io.nexusd.model.NodeId;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.jobs.Compare;
import io.nexusd.proto.jobs.SegmentDigest;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.ServerGreeting;
import io.nexusd.proto.jobs.StoredServer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a replication does with the segments of an earlier process. */
class ReplicationStartTest extends OwnerFixture {
    private final SegmentTable earlier = new SegmentTable(GONE, clock, disk);

    private SegmentId store(NodeId owner, int jobs) {
        Segment segment = earlier.begin(nextSegment(PLAIN), assignment(1, owner, null));
        jobs(PLAIN, jobs).forEach(job -> earlier.write(segment, earlier.admit(segment, job)));
        earlier.flush();
        return segment.id;
    }

    private void restoreServer(String key, StoredServer.Builder server) {
        replication.servers().restore(PartsFixture.serverRow(key, server));
    }

    private void start() {
        disk.rows(Table.SEGMENTS).forEach(replication::restore);
        replication.onRestored(disk.jobExtents(), true);
        replication.onStarted();
        join();
        run();
    }

    private static void greet(Peer peer) {
        peer.send(
                SegmentNote.newBuilder()
                        .setCompare(Compare.newBuilder()
                                .setGreeting(ServerGreeting.newBuilder().setDirectory("d"))),
                List.of());
    }

    @Test
    void shouldClaimStoredJobsOnceTheyAreReadAndRetryAFailedReadAtTheTick() {
        store(GONE, 2);
        disk.unreadable.add(Table.SEGMENT_JOBS);
        start();
        disk.unreadable.clear();
        review();
        assertThat(ownership.events).isEmpty();
        assertThat(replication.advance()).isTrue();
        tick();
        assertThat(ownership.segments.get(0).jobs()).isEqualTo(2);
    }

    @Test
    void shouldWaitForTheGreetingOfAServerThatWasRunning() {
        store(GONE, 1);
        restoreServer("d", StoredServer.newBuilder().setName("other").setPhase(StoredServer.Phase.RUNNING));
        start();
        Peer other = peer("other");
        run();
        assertThat(ownership.events).isEmpty();
        greet(other);
        run();
        assertThat(holders(ownership.segments.get(0))).isEqualTo("self other");
    }

    @Test
    void shouldOnlyCompareASegmentThatARunningNodeOwns() {
        Peer owner = peer("owner");
        store(owner.id, 2);
        disk.unreadable.add(Table.SEGMENT_JOBS);
        start();
        assertThat(owner.takeCompares())
                .flatMap(Compare::getDigestsList)
                .map(SegmentDigest::getUnread)
                .containsOnly(true);
        disk.unreadable.clear();
        tick();
        assertThat(owner.jobs()).isEqualTo(2);
        assertThat(ownership.events).isEmpty();
    }

    @Test
    void shouldReportABackupOnlyWhenItsRowsAreReadAndTheServersHaveAnswered() {
        Peer other = peer("other");
        store(GONE, 2);
        restoreServer(DirectoryAge.KEY, StoredServer.newBuilder().setChangedAt(disk.rowMs()));
        other.isSilent = true;
        start();
        assertThat(effects.events).isEmpty();
        other.isSilent = false;
        run();
        assertThat(effects.events).singleElement().asString().contains("restored backup: 2 of its jobs return");
    }

    @Test
    void shouldHoldBackTheJobsOfAnOutdatedDirectoryWithoutPolling() {
        store(GONE, 2);
        restoreServer("", StoredServer.newBuilder().setName("own"));
        restoreServer(DirectoryAge.KEY, StoredServer.newBuilder().setChangedAt(disk.rowMs() - 31 * DAY));
        greet(peer("other"));
        start();
        assertThat(effects.events).singleElement().asString().startsWith("2 stored jobs do not run");
        assertThat(ownership.events).isEmpty();
        assertThat(replication.advance()).isFalse();
        assertThat(replication.whereabouts().isMoving(GROUP)).isFalse();
        rules.holderWaitMs = 0;
        review();
        assertThat(ownership.events).containsExactly("owned 0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFindTheRowsThatARepairOfTheDiskHasLost(boolean hasReplica) {
        store(GONE, 2);
        List<Peer> replicas = hasReplica ? List.of(peer("replica")) : List.of();
        start();
        replicas.forEach(Peer::takeDigests);
        disk.lose(Table.SEGMENT_JOBS, row -> row.number() == 0);
        replication.onDiskRepaired();
        run();
        assertThat(effects.events).containsExactly(hasReplica ? "damaged 1 with replicas" : "damaged 1");
        assertThat(ownership.events).endsWith("merged 0");
        assertThat(replicas).allMatch(replica -> replica.takeDigests() == 1);
    }
}
