package io.nexusd.core.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.NodeId;
import io.nexusd.model.Rank;
import io.nexusd.proto.notes.Wire.RetainedStored;
import io.vertx.core.Future;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetainedCommitsTest extends JobFixture {
    private final RetainedRequests requests = new RetainedRequests(peers);
    private final RetainedCommits commits = new RetainedCommits(peers, requests, new RetainedReplicas(peers, requests));

    private Future<Void> publish() {
        commits.beginBurst();
        requests.add(message());
        Future<Void> stored = requests.endBurst();
        requests.advance();
        return stored;
    }

    private NodeId withDisk(String name) {
        return TestPeers.add(peers, name, Rank.SERVER_WITH_DISK);
    }

    @Test
    void shouldTryEachKeeperOfTheSameRank() {
        becomeSidecar();
        server("lower");
        List<NodeId> keepers = List.of(withDisk("a"), withDisk("b"));
        Future<Void> stored = publish();
        for (NodeId keeper : keepers) {
            requests.onAnswer(
                    keeper,
                    RetainedStored.newBuilder()
                            .setSerial(lastTo(keeper).getStoreRetained().getSerial())
                            .setRefusal("full")
                            .build());
            requests.advance();
        }
        assertThat(stored.cause()).hasMessage("the server b cannot store the retained message: full");
    }

    @Test
    void shouldWaitTenSecondsForASilentKeeper() {
        NodeId keeper = withDisk("a");
        Future<Void> stored = publish();
        requests.onReset(server("b"));
        requests.advance();
        assertThat(sentTo(keeper)).hasSize(1);
        TestPeers.setLinked(peers, keeper, false);
        assertBeyond(10 * SECOND, () -> !requests.advance());
        assertThat(stored.failed()).isTrue();
    }

    @Test
    void shouldFailWithoutAKeeperOnlyOnASidecar() {
        NodeId keeper = withDisk("a");
        TestPeers.refuse(peers, keeper);
        assertThat(publish().succeeded()).isTrue();
        becomeSidecar();
        assertThat(publish().cause()).isInstanceOf(RetainedPublishes.NoServerException.class);
    }
}
