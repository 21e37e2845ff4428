package io.nexusd.core.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.model.RemovalReason;
import io.nexusd.proto.notes.Wire.Fact;
import io.nexusd.proto.notes.Wire.Fact.Whereabouts;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OriginsTest {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final ReplayLimits LIMITS = new ReplayLimits(1 << 20, 0, 30 * SECOND_NS);

    private final List<Interrupted> interruptions = new ArrayList<>();

    @ParameterizedTest(name = "it has answered: {0}")
    @ValueSource(booleans = {true, false})
    void shouldReportAllTopicsOfASilentNodeUnlessItHasAnsweredSince(boolean hasAnswered) {
        List<Note> sent = new ArrayList<>();
        NotePeers peers =
                new NotePeers(new NodeId("self"), new MeshClock(() -> 0, SECOND_NS), (to, note) -> sent.add(note));
        NodeId member = TestPeers.add(peers, "member", Rank.SERVER);
        TestPeers.setNeighbours(peers, member);
        Origins origins = new Origins(peers, () -> LIMITS, interruptions::add);
        origins.onUp(peers.identity(member).orElseThrow());
        origins.get(member.value()).topics.add("news", 1);
        origins.get(member.value()).isSilent = true;
        origins.tick();
        if (hasAnswered) {
            origins.silences()
                    .onPage(origins.get(member.value()), sent.get(0).getFetch().getId());
        }

        origins.onDown(member, RemovalReason.REPLACED);

        assertThat(interruptions).extracting(Interrupted::topics).containsExactly(List.of(hasAnswered ? "news" : "#"));
    }

    @ParameterizedTest(name = "it is {0} s old")
    @CsvSource({"1, true", "10, false"})
    void shouldIgnoreAReportOfSilenceThatPrecedesItsOwnLink(int ageSeconds, boolean isSilent) {
        long[] nowNs = {0};
        MeshClock clock = new MeshClock(() -> nowNs[0], SECOND_NS);
        NotePeers peers = new NotePeers(new NodeId("self"), clock, (to, note) -> {});
        NodeId reporter = TestPeers.add(peers, "reporter", Rank.SERVER);
        NodeId member = TestPeers.add(peers, "member", Rank.SERVER);
        TestPeers.setNeighbours(peers, reporter, member);
        Origins origins = new Origins(peers, () -> LIMITS, interruptions::add);
        origins.onUp(peers.identity(member).orElseThrow());
        while (nowNs[0] < 20 * SECOND_NS) {
            nowNs[0] += SECOND_NS;
            origins.tick();
        }
        TestPeers.refuse(peers, member);

        Status.Builder report = Status.newBuilder()
                .setClock(clock.ago(ageSeconds * SECOND_NS))
                .addFacts(Fact.newBuilder()
                        .setOrigin(member.value())
                        .setWhereabouts(Whereabouts.AWAY)
                        .setSilent(true));
        new OriginMerge(peers, origins, new UnheardOrigins(peers, origins, () -> LIMITS), interruptions::add)
                .onStatus(reporter, Note.newBuilder().setStatus(report).build());

        assertThat(origins.get(member.value()).hasUnknownTopics()).isEqualTo(isSilent);
    }

    @Test
    void shouldLeaveItToOtherNeighboursToCallANodeSilentRightAfterAFreeze() {
        long[] nowNs = {0};
        NotePeers peers = new NotePeers(new NodeId("self"), new MeshClock(() -> nowNs[0], SECOND_NS), (to, note) -> {});
        TestPeers.setNeighbours(peers);
        Origins origins = new Origins(peers, () -> LIMITS, interruptions::add);
        assertThat(origins.leavesSilenceToOthers()).isFalse();

        nowNs[0] += 4 * SECOND_NS;
        origins.tick();
        assertThat(origins.leavesSilenceToOthers()).isTrue();

        nowNs[0] += SECOND_NS;
        assertThat(origins.leavesSilenceToOthers()).isFalse();
    }
}
