package io.nexusd.core.roaming;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.SessionRowCodec;
import io.nexusd.core.cluster.RouterFixture;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.disk.Disk;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.SessionChanges;
import io.nexusd.sim.load.Simulated;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Simulated
class KeptSessionsTest {
    /** A draining keeper would at once continue the sessions of a holder that it cannot reach, although that has just written. */
    @ParameterizedTest(name = "draining {0}, linked {1}")
    @CsvSource({"false, false, true", "true, true, true", "true, false, false"})
    void shouldDeclineASnapshotThatItCannotConfirmBeforeItExits(boolean isDraining, boolean isLinked, boolean accepts) {
        RouterFixture router = new RouterFixture();
        NodeId holder = router.add("sidecar", Rank.SIDECAR);
        Disk disk = router.disk(false);
        KeptSessions kept = router.call(() -> new KeptSessions(router.peers, disk, router.bus.memory(), null, null));
        router.run(() -> TestPeers.setLinked(router.peers, holder, isLinked));
        if (isDraining) {
            router.peers.onDraining(router.peers.self());
        }

        router.run(() -> kept.onChanges(
                holder,
                SessionChanges.newBuilder()
                        .setSerial(1)
                        .setFirst(true)
                        .setLast(true)
                        .build()));

        assertThat(router.sentTo(holder))
                .filteredOn(Note::hasSessionsStored)
                .extracting(note -> note.getSessionsStored().getAccepted())
                .containsExactly(accepts);
    }

    @Test
    void shouldKeepTheSessionsOfAHolderThatIsNoMemberAnyMore() {
        RouterFixture router = new RouterFixture();
        NodeId holder = router.add("sidecar", Rank.SIDECAR);
        Disk disk = router.disk(false);
        KeptSessions kept = router.call(() -> new KeptSessions(router.peers, disk, router.bus.memory(), null, null));
        SessionChanges.Builder snapshot =
                SessionChanges.newBuilder().setSerial(1).setFirst(true).setLast(true);
        snapshot.addPutsBuilder().setKey("valve").setNumber(SessionRowCodec.HEAD);
        router.run(() -> kept.onChanges(holder, snapshot.build()));

        router.run(() -> kept.onDown(holder));

        assertThat(kept.holders()).isOne();
    }
}
