package io.nexusd.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Gossip;
import io.nexusd.model.Endpoint;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.notes.Wire.Groups;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Roster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the operations of the cluster layer send in a full mesh and in a sparse one. */
class ClusterOperationsTest {
    private static final NodeId SELF = new NodeId("self");
    private static final NodeId NEAR = new NodeId("near");
    private static final NodeId FAR = new NodeId("far");

    private record Sent(NodeId to, Note note) {}

    private long nowNs;
    private final List<Sent> sent = new ArrayList<>();
    private final NotePeers peers =
            new NotePeers(SELF, new MeshClock(() -> nowNs, 0), (to, note) -> sent.add(new Sent(to, note)));
    private final Spread<NodeId, Long> spread =
            new Spread<>(peers, 10, Math::max, revisions -> List.of(news(revisions.get(FAR), false)));

    @BeforeEach
    void addMembers() {
        for (NodeId id : List.of(NEAR, FAR)) {
            peers.onUp(new NodeIdentity(id, "c", id.value(), new Endpoint("127.0.0.1", 1), 0, 2, "", 1));
        }
    }

    private void becomeSparse() {
        peers.setNeighbours(new Gossip.Neighbours(true, Set.of(NEAR)));
    }

    private static Note news(long revision, boolean isSparse) {
        Groups groups = Groups.newBuilder()
                .addAllRosters(List.of(Roster.newBuilder()
                        .setNode(FAR.value())
                        .setRevision(revision)
                        .setWhole(true)
                        .build()))
                .setSparse(isSparse)
                .build();
        return Note.newBuilder().setGroups(groups).build();
    }

    @Test
    void shouldAnnounceToAllAndRelayNothingInAFullMesh() {
        spread.announce(news(1, false));
        spread.relay(FAR, 2L);
        spread.relay(FAR, 3L, news(3, false));
        spread.flush();

        assertThat(sent).containsExactly(new Sent(NEAR, news(1, false)), new Sent(FAR, news(1, false)));
    }

    @Test
    void shouldRelayMergedChangesOnceAndMarkedToTheNeighboursOfASparseMesh() {
        becomeSparse();
        spread.relay(FAR, 3L);
        spread.relay(FAR, 2L, news(2, false));
        spread.flush();
        spread.flush();

        assertThat(sent).containsExactly(new Sent(NEAR, news(3, true)));
    }

    private void relayInBatches(long... revisions) {
        for (long revision : revisions) {
            spread.relayInBatches(FAR, revision, news(revision, true));
            spread.flush();
        }
    }

    @Test
    void shouldRelayALoneChangeAtOnceAndThoseThatFollowOnceToEachNeighbourInTurn() {
        peers.setNeighbours(new Gossip.Neighbours(true, Set.of(NEAR, FAR)));
        relayInBatches(1, 2, 3);
        assertThat(sent).containsExactly(new Sent(FAR, news(1, true)), new Sent(NEAR, news(1, true)));

        sent.clear();
        for (int tick = 0; tick < Spread.TURNS; tick++) {
            int before = sent.size();
            spread.tick();
            assertThat(sent).hasSizeLessThanOrEqualTo(before + 1);
        }
        assertThat(sent).containsExactlyInAnyOrder(new Sent(FAR, news(3, true)), new Sent(NEAR, news(3, true)));

        sent.clear();
        spread.tick();
        relayInBatches(4);
        assertThat(sent).containsExactly(new Sent(FAR, news(4, true)), new Sent(NEAR, news(4, true)));
    }

    @Test
    void shouldSendTheBatchesWithAnUrgentChange() {
        becomeSparse();
        relayInBatches(1, 5);
        spread.relay(FAR, 4L);
        spread.flush();
        for (int tick = 0; tick < Spread.TURNS; tick++) {
            spread.tick();
        }

        assertThat(sent).extracting(Sent::note).containsExactly(news(1, true), news(5, true));
    }

    @Test
    void shouldHoldBackNoChangeInADrain() {
        becomeSparse();
        relayInBatches(1, 2);

        peers.onDraining(SELF);
        spread.flush();

        assertThat(sent).extracting(Sent::note).containsExactly(news(1, true), news(2, true));
    }

    @Test
    void shouldTellOnlyTheConcernedMembersOfASparseMeshAndAllOfAFullOne() {
        Note note = Note.newBuilder().setSessionsWait(true).build();
        peers.waves().tell(List.of(FAR), note);
        assertThat(sent).containsExactly(new Sent(NEAR, note), new Sent(FAR, note));

        sent.clear();
        becomeSparse();
        peers.waves().tell(List.of(FAR), note);
        assertThat(sent).containsExactly(new Sent(FAR, note));
    }

    @Test
    void shouldRelayForASenderWhoseMeshIsSparseAlready() {
        spread.relay(FAR, 2L, news(2, true));
        spread.flush();

        assertThat(sent).containsExactly(new Sent(NEAR, news(2, false)), new Sent(FAR, news(2, false)));
    }

    @Test
    void shouldBriefAMemberOnceAndOnlyInASparseMesh() {
        Briefings<String, String> briefings = new Briefings<>(peers);
        briefings.addLasting("own", List.of("a"));
        briefings.addPassing("other", List.of("b"));
        assertThat(briefings.take(FAR)).isEmpty();

        becomeSparse();
        assertThat(briefings.take(FAR)).isEqualTo(Map.of("own", Set.of("a"), "other", Set.of("b")));
        assertThat(briefings.take(FAR)).isEmpty();

        nowNs += 2 * NotePeers.PATIENCE_NS;
        briefings.trim();
        briefings.forget(FAR);
        assertThat(briefings.take(FAR)).isEqualTo(Map.of("own", Set.of("a")));
    }

    @Test
    void shouldCountEachAnswerOfAPollOnceAndNameTheSilent() {
        Polls<Integer> polls = new Polls<>(peers, 0, 100, 1);
        List<String> replies = new ArrayList<>();
        polls.ask(
                List.of(NEAR, FAR),
                id -> {
                    polls.onAnswer(SELF, id, 1);
                    return Note.newBuilder().setConfused(true).build();
                },
                Integer::sum,
                (sum, silent) -> replies.add(sum + " without " + silent));
        polls.onAnswer(NEAR, 1, 10);
        polls.onAnswer(NEAR, 1, 10);
        assertThat(polls.advance()).isTrue();

        nowNs += 100;
        assertThat(polls.advance()).isFalse();
        assertThat(sent).extracting(Sent::to).containsExactly(NEAR, FAR);
        assertThat(replies).containsExactly("11 without [far]");
    }

    @Test
    void shouldCanvassAFullMeshAgainWhenAMemberLeaves() {
        Canvass canvass = new Canvass(peers);
        canvass.ask(List.of(NEAR, FAR), Note.newBuilder().setConfused(true).build(), id -> true);
        canvass.onAnswer(NEAR);
        canvass.ask(List.of(NEAR, FAR), Note.newBuilder().setConfused(true).build(), id -> true);
        assertThat(sent).hasSize(2);

        canvass.onDown(FAR);
        canvass.giveUp(FAR::equals);
        canvass.ask(List.of(NEAR), Note.newBuilder().setConfused(true).build(), id -> true);

        assertThat(sent).extracting(Sent::to).containsExactly(NEAR, FAR, NEAR);
        assertThat(canvass.isAnswered()).isFalse();
    }
}
