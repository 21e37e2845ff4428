package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovedPeersTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private final RemovedPeers peers = new RemovedPeers();

    @Test
    void shouldRemovePeersThatNoSourceNamesWhenTheyAreDue() {
        peers.schedule(List.of(A, B), 100);
        assertThat(peers.nextDueMonoMs()).hasValue(100);
        assertThat(peers.takeDue(peer -> false, 99)).isEmpty();
        assertThat(peers.takeDue(B::equals, 100)).containsExactly(A);
        assertThat(peers.isRemoved(A)).isTrue();
        assertThat(peers.isRemoved(B)).isFalse();
        assertThat(peers.nextDueMonoMs()).isEmpty();
        assertThat(peers.takeDue(peer -> false, 200)).as("once").isEmpty();
    }

    @Test
    void shouldKeepAPeerThatWasHeard() {
        peers.schedule(List.of(A), 100);
        peers.heard(A);
        assertThat(peers.takeDue(peer -> false, 100)).isEmpty();
    }

    @Test
    void shouldAcceptAPeerAgainOnceItWasHeard() {
        peers.remove(A);
        assertThat(peers.isRemoved(A)).isTrue();
        peers.heard(A);
        assertThat(peers.isRemoved(A)).isFalse();
    }

    @Test
    void shouldBeBounded() {
        for (int i = 0; i < 5000; i++) {
            peers.remove(new NodeId("n" + i));
        }
        assertThat(peers.isRemoved(new NodeId("n0"))).isFalse();
        assertThat(peers.isRemoved(new NodeId("n4999"))).isTrue();
    }

    @Test
    void shouldRemoveAPeerThatDialsBackMeanwhile() {
        peers.schedule(List.of(A), 100);
        peers.connected(A);
        assertThat(peers.takeDue(peer -> false, 100)).containsExactly(A);
        peers.connected(A);
        assertThat(peers.isRemoved(A)).isFalse();
    }
}
