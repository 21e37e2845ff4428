package io.nexusd.core.jobs.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.core.cluster.TestPeers;
import io.nexusd.core.jobs.JobFixture;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.Found;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OwnerChoiceTest extends JobFixture {
    private final OwnerChoice choice = new OwnerChoice(peers, "w");
    private NodeId first;
    private NodeId second;
    private long serial;

    @BeforeEach
    void meetServers() {
        becomeSidecar();
        server("a");
        server("b");
        first = peers.placement().owners("w").get(0);
        second = peers.placement().owners("w").get(1);
    }

    private Optional<NodeId> choose() {
        return choice.choose(7, () -> ++serial);
    }

    private void search() {
        choice.onUnanswered(new NodeId("dead"));
        assertThat(choose()).isEmpty();
        assertThat(List.of(first, second))
                .map(server -> lastTo(server).getKeys().getNote().getSearch())
                .containsExactly(7L, 7L);
    }

    @Test
    void shouldAvoidAFullServerForTwoSeconds() {
        assertThat(choice.onRefused(first)).isTrue();
        assertAfter(2 * SECOND, () -> choose().orElseThrow().equals(first));
        choice.onRefused(first);
        assertThat(choice.onRefused(second)).isFalse();
        assertThat(choose()).contains(first);
    }

    @Test
    void shouldWaitForTheServerThatMayHaveTheJobs() {
        choice.onUnanswered(second);
        assertThat(choose()).contains(second);
        TestPeers.setLinked(peers, second, false);
        assertThat(choose()).isEmpty();
    }

    @Test
    void shouldChooseAgainWhenNoServerHasThem() {
        search();
        choice.onFound(first, serial, Found.NOT_HERE);
        choice.onFound(second, serial + 1, Found.OWNED);
        assertThat(choose()).isEmpty();
        choice.onFound(second, serial, Found.NOT_HERE);
        assertThat(choose()).contains(first);
    }

    @Test
    void shouldStopWaitingForSilentServers() {
        search();
        assertBeyond(5 * SECOND, () -> choose().isPresent());
    }

    @Test
    void shouldAskTheFirstServerThatReturns() {
        TestPeers.remove(peers, first);
        TestPeers.remove(peers, second);
        choice.onUnanswered(first);
        assertThat(choose()).isEmpty();
        NodeId returned = server("c");
        assertThat(choose()).isEmpty();
        assertThat(sentTo(returned)).hasSize(1);
    }
}
