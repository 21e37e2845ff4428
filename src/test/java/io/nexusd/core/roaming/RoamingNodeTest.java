package io.nexusd.core.roaming;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Piece;
import io.nexusd.proto.notes.Wire.Seek;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Testaments;
import io.nexusd.proto.notes.Wire.Title;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What one node sends and keeps. The simulations of whole nodes have neither older versions nor a view of memory that is shared. */
class RoamingNodeTest {
    private static final NodeId SELF = new NodeId("self");
    private static final Title CLIENT = SessionEpochs.of("a", "owner", 1);
    private static final Title NAME = SessionEpochs.of(SessionEpochs.NAME_PREFIX + "a", "owner", 2);

    private record Sent(NodeId to, Note note) {}

    /** Keeps what arrives; nothing else is expected of it. */
    private static class Frontend implements RoamingNode.Frontend {
        final List<Parcel> arrived = new ArrayList<>();

        @Override
        public void onArrived(Parcel parcel) {
            arrived.add(parcel);
        }

        @Override
        public void onDecided(Roaming.Decided decided) {
            throw new AssertionError(decided);
        }

        @Override
        public void release(Roaming.Release release) {
            throw new AssertionError(release);
        }

        @Override
        public void onOutdated(Parcel parcel) {
            throw new AssertionError(parcel);
        }

        @Override
        public void onWillDue(Roaming.DueWill will) {
            throw new AssertionError(will);
        }

        @Override
        public void onWillSpent(Title epoch) {
            throw new AssertionError(epoch);
        }
    }

    private long nowNs;
    private final List<Sent> sent = new ArrayList<>();
    private final NotePeers peers = peers(SELF);
    private final Frontend frontend = new Frontend();
    private final RoamingNode node = new RoamingNode(peers, frontend);

    private NotePeers peers(NodeId self) {
        return new NotePeers(
                self, new MeshClock(() -> nowNs, 1_000_000_000L), (to, note) -> sent.add(new Sent(to, note)));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNs += 1_000_000_000L;
            node.advance();
        }
    }

    private <T> List<T> sentTo(NodeId member, Class<T> type) {
        return sent.stream()
                .filter(one -> one.to().equals(member))
                .flatMap(one -> one.note().getAllFields().values().stream())
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    @ParameterizedTest(name = "stated by {0}")
    @CsvSource({"holder, 1", "other, 0"})
    void shouldKeepTheCopyOfANameUntilAnotherNodeHasALaterEpoch(String stater, int continued) {
        NodeId holder = TestPeers.add(peers, "holder");
        TestPeers.add(peers, "other");
        Testament.Builder copy = Testament.newBuilder().setTitle(NAME).setWill(ByteString.copyFromUtf8("state"));
        node.onNote(
                holder,
                Note.newBuilder()
                        .setTestaments(Testaments.newBuilder().setOfNames(true).addChanges(copy))
                        .build());

        node.onNote(
                new NodeId(stater),
                RivalEpochs.note(List.of(NAME.toBuilder().setStamp(9).build())));
        node.onDown(holder, RemovalReason.DEAD);

        assertThat(frontend.arrived).hasSize(continued);
    }

    @ParameterizedTest(name = "its sender comes into reach: {0}")
    @ValueSource(booleans = {true, false})
    void shouldTakeASecondCopyOnlyWhenTheLogOfItsSenderCanBeRead(boolean isReached) {
        NodeId from = TestPeers.add(peers, "from");
        TestPeers.setLinked(peers, from, false);
        node.onRestored(CLIENT);
        Parcel copy = new Parcel(
                CLIENT.toBuilder().setStamp(9).build(), Bytes.utf8("state"), List.of(), Bytes.utf8("runs"), true);

        node.onNote(
                from, Parcels.cut(copy, 1, false, peers.clock()).next().notes().get(0));
        node.advance();
        assertThat(frontend.arrived).isEmpty();

        TestPeers.setLinked(peers, from, isReached);
        nowNs += isReached ? 0 : 1_000_000_000L;
        node.advance();
        assertThat(frontend.arrived).hasSize(1);
    }

    @ParameterizedTest(name = "its sender drains: {0}")
    @ValueSource(booleans = {true, false})
    void shouldNotKeepADrainWaitingWhileAnotherCopyCannotLeave(boolean isDraining) {
        NodeId silent = TestPeers.add(peers, "silent");
        NodeId from = TestPeers.add(peers, "from");
        RoamingNode heir = new RoamingNode(peers, new Frontend() {
            @Override
            public void release(Roaming.Release release) {}
        });
        heir.onRestored(CLIENT);
        heir.onNote(
                silent,
                Note.newBuilder()
                        .setSeek(Seek.newBuilder().setTitle(CLIENT.toBuilder().setStamp(9)))
                        .build());
        heir.advance();
        if (isDraining) {
            peers.onDraining(from);
        }
        Parcel copy = new Parcel(CLIENT, Bytes.utf8("state"), List.of(), Bytes.utf8("runs"), true);

        heir.onNote(
                from, Parcels.cut(copy, 7, false, peers.clock()).next().notes().get(0));
        heir.advance();
        assertThat(sentTo(from, Long.class)).isEmpty();
        nowNs += 1_000_000_000L;
        heir.advance();

        assertThat(sent.stream()
                        .map(Sent::note)
                        .filter(Note::hasSessionDeclined)
                        .map(Note::getSessionDeclined))
                .isEqualTo(isDraining ? List.of(7L) : List.of());
    }

    @Test
    void shouldPassOverAnHeirWithoutALinkForOneThatHasConfirmed() {
        NodeId proven = TestPeers.add(peers, "proven");
        TestPeers.setNeighbours(peers, proven);
        peers.onDraining(SELF);
        node.onReleased(new Roaming.Released(
                CLIENT, Optional.of(new Parcel(CLIENT, Bytes.EMPTY, List.of())), Optional.empty()));
        pass(1);
        node.onNote(
                proven,
                Note.newBuilder()
                        .setTaken(sentTo(proven, Piece.class).get(0).getSerial())
                        .build());
        NodeId distant = TestPeers.add(peers, "distant");
        TestPeers.setIdle(peers, distant);

        node.onReleased(
                new Roaming.Released(NAME, Optional.of(new Parcel(NAME, Bytes.EMPTY, List.of())), Optional.empty()));
        pass(4);

        assertThat(sentTo(distant, Piece.class)).hasSize(1);
        assertThat(sentTo(proven, Piece.class)).extracting(Piece::getTitle).containsExactly(CLIENT, NAME);
    }

    @Test
    void shouldCountAWillAtItsNodeAndAtOneStandby() {
        List.of("one", "other").forEach(name -> TestPeers.add(peers, name));
        node.onWillChanged(Testament.newBuilder()
                .setTitle(CLIENT)
                .setWill(ByteString.copyFromUtf8("offline"))
                .build());
        pass(2);

        assertThat(sent).hasSize(1);
        NotePeers ofStandby = peers(sent.get(0).to());
        TestPeers.add(ofStandby, SELF.value());
        RoamingNode standby = new RoamingNode(ofStandby, new Frontend());
        standby.onNote(SELF, sent.get(0).note());
        assertThat(standby.willBytes()).isPositive().isEqualTo(node.willBytes());
    }

    @Test
    void shouldForgetTheMessagesOfEarlierMovesWhileOthersKeepArriving() {
        NodeId from = TestPeers.add(peers, "from");
        Envelope first = arrive(from, "shared");
        assertThat(arrive(from, "shared")).isSameAs(first);
        for (int i = 0; i < 8; i++) {
            arrive(from, "other");
            pass(1);
        }

        assertThat(arrive(from, "shared")).isNotSameAs(first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMoveReplicasToAnotherZoneAndReleaseTheOldStandbyAfterTheAcknowledgement(boolean isName) {
        TestPeers.place(peers, SELF.value(), "a");
        NodeId near = TestPeers.place(peers, "near", "a");
        replicate(isName);
        NodeId far = TestPeers.place(peers, "far", "b");
        node.tick();
        pass(1);
        assertThat(sentTo(far, Testaments.class))
                .extracting(Testaments::getChangesCount)
                .containsExactly(1);
        assertThat(sentTo(near, Testaments.class)).hasSize(1);

        NotePeers ofStandby = peers(far);
        TestPeers.add(ofStandby, SELF.value());
        new RoamingNode(ofStandby, new Frontend())
                .onNote(SELF, sent.get(sent.size() - 1).note());
        node.onNote(far, sent.get(sent.size() - 1).note());
        pass(30);

        assertThat(sentTo(near, Testaments.class))
                .extracting(Testaments::getChangesCount)
                .containsExactly(1, 0);
        assertThat(sentTo(far, Testaments.class)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReplaceAStandbyThatDoesNotAcknowledge(boolean isName) {
        List.of("one", "other").forEach(name -> TestPeers.add(peers, name));
        replicate(isName);
        pass(11);

        assertThat(sent).extracting(Sent::to).hasSize(2).doesNotHaveDuplicates();
    }

    private void replicate(boolean isName) {
        Testament.Builder replica = Testament.newBuilder().setWill(ByteString.copyFromUtf8("state"));
        if (isName) {
            node.onNameChanged(replica.setTitle(NAME).build());
        } else {
            node.onWillChanged(replica.setTitle(CLIENT).build());
        }
        pass(1);
    }

    /** Returns the message of a new session as the frontend gets it. */
    private Envelope arrive(NodeId from, String messageId) {
        int serial = frontend.arrived.size();
        Envelope message =
                new Envelope(messageId, "t", Bytes.EMPTY, "", 0, "n", false, "", 0, Map.of(), Envelope.NEVER);
        Parcel parcel = new Parcel(SessionEpochs.of("a" + serial, "owner", 1), Bytes.EMPTY, List.of(message));
        node.onNote(
                from,
                Parcels.cut(parcel, serial, false, peers.clock()).next().notes().get(0));
        return frontend.arrived.get(serial).messages().get(0);
    }
}
