package io.nexusd.core.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.store.Store;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayNodeTest {
    private static final long SECOND_NS = 1_000_000_000L;

    private final List<Note> sent = new ArrayList<>();
    private long nowNs;

    /** A member that is no neighbour takes silence as ordinary, and would raise its positions above what was not forwarded. */
    @ParameterizedTest
    @CsvSource({"300, news/#, true", "1, news/#, false", "300, other, false"})
    void shouldTellAMemberOfAHoleIfItsInterestWasUnknownForLong(int seconds, String filter, boolean isHole) {
        MeshClock clock = new MeshClock(() -> nowNs, SECOND_NS);
        NotePeers peers = new NotePeers(new NodeId("self"), clock, (to, note) -> sent.add(note));
        TestPeers.setNeighbours(peers);
        NodeId member = TestPeers.add(peers, "member", Rank.SERVER);
        ReplayNode node = new ReplayNode(
                peers,
                new Store("self"),
                "c",
                new ReplayLimits(1 << 20, 0, 30 * SECOND_NS),
                (peer, filters) -> true,
                event -> {});
        String id = UUID.randomUUID().toString();
        node.append(
                new Envelope(id, "news/a", Bytes.EMPTY, "self", 0, "", false, "", 0, Map.of(), Envelope.NEVER), nowNs);
        nowNs += seconds * SECOND_NS;

        node.onInterest(member, List.of(filter));

        assertThat(sent.stream().anyMatch(Note::hasHole)).isEqualTo(isHole);
    }
}
