package io.nexusd.mesh.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.NodeId;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SuspicionTest {
    private static final NodeId SELF = new NodeId("self");
    private static final long SHORTEST_MS = 5_000;

    private final Suspicion suspicion = new Suspicion(1);

    private long timeoutMs(int otherWatchers) {
        return LongStream.rangeClosed(0, 100_000)
                .filter(nowMs -> suspicion.isProven(SELF, otherWatchers, SHORTEST_MS, nowMs))
                .findFirst()
                .orElse(Suspicion.NEVER);
    }

    @Test
    void shouldShortenTheTimeoutWithEachDistinctConfirmation() {
        suspicion.accuse(0);
        assertThat(suspicion.addAccuser(SELF, 0)).isTrue();
        assertThat(timeoutMs(7)).isEqualTo(20_000);
        assertThat(suspicion.addAccuser(new NodeId("a"), 0)).isTrue();
        assertThat(suspicion.addAccuser(new NodeId("a"), 0)).isFalse();
        assertThat(timeoutMs(7)).isBetween(10_000L, 11_000L);
        assertThat(timeoutMs(1)).as("nobody else can confirm").isEqualTo(SHORTEST_MS);
        assertThat(suspicion.addAccuser(new NodeId("b"), 0)).isTrue();
        assertThat(timeoutMs(7)).isEqualTo(SHORTEST_MS);
        assertThat(suspicion.addAccuser(new NodeId("c"), 0)).as("no news").isFalse();
    }

    @Test
    void shouldProveNothingByTheAccusationsOfOthers() {
        suspicion.addAccuser(new NodeId("a"), 0);
        suspicion.addAccuser(new NodeId("b"), 0);
        assertThat(timeoutMs(7)).isEqualTo(Suspicion.NEVER);
        suspicion.accuse(0);
        suspicion.withdraw();
        assertThat(timeoutMs(7)).isEqualTo(Suspicion.NEVER);
    }

    @Test
    void shouldBePatientAfterItsOwnPausesAndRecover() {
        OwnLag lag = new OwnLag();
        assertThat(lag.onTick(500, 1_000, 0)).isZero();
        assertThat(lag.onTick(500, 1_000, 10_500)).isEqualTo(10_000);
        assertThat(lag.awakeMs()).isEqualTo(1_000);
        assertThat(lag.patience()).isEqualTo(2);
        LongStream.rangeClosed(2, 20).forEach(i -> lag.onTick(500, 1_000, 10_500 * i));
        assertThat(lag.patience()).isEqualTo(OwnLag.MAX_PATIENCE);
        LongStream.rangeClosed(1, 14).forEach(i -> lag.onTick(500, 1_000, 210_000 + 500 * i));
        assertThat(lag.patience()).isEqualTo(1);
    }
}
