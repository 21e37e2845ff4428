package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import org.junit.jupiter.api.Test;

class LogOnceTest {
    private final LogOnce log = new LogOnce();
    private final NodeId peer = NodeId.random();

    @Test
    void shouldLogEachWarningOfEachPeerOnce() {
        assertThat(log.firstTime(peer, "ignored=1")).isTrue();
        assertThat(log.firstTime(peer, "ignored=2")).isTrue();
        assertThat(log.firstTime(NodeId.random(), "ignored=1")).isTrue();
        for (int i = 0; i < 3; i++) {
            assertThat(log.firstTime(peer, "ignored=1")).isFalse();
            assertThat(log.firstTime(peer, "ignored=2")).isFalse();
        }
    }

    @Test
    void shouldForgetTheOldestWarning() {
        for (int i = 0; i <= LogOnce.MAX_WARNINGS; i++) {
            assertThat(log.firstTime(peer, "text " + i)).isTrue();
        }
        assertThat(log.firstTime(peer, "text " + LogOnce.MAX_WARNINGS)).isFalse();
        assertThat(log.firstTime(peer, "text 0")).isTrue();
    }
}
