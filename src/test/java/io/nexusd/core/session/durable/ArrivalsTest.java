package io.nexusd.core.session.durable;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.model.Bytes;
import io.nexusd.model.SessionEpochs;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ArrivalsTest {
    private static final long SECOND = 1_000_000_000L;

    private final Arrivals arrivals = new Arrivals();

    private boolean defer(String key, int bytes, long nowNs) {
        return arrivals.defer(
                new Parcel(SessionEpochs.of(key, "owner", 1), Bytes.wrap(new byte[bytes]), List.of()), nowNs);
    }

    @BeforeEach
    void beginABurst() {
        for (int i = 0; i < Arrivals.BATCH; i++) {
            assertThat(defer("early" + i, 0, 0)).isFalse();
        }
    }

    @Test
    void shouldDeferUntilTheBurstPauses() {
        assertThat(defer("a", 0, 0)).isTrue();

        assertThat(arrivals.due(SECOND)).isEmpty();
        assertThat(arrivals.due(2 * SECOND)).containsExactly("a");
        assertThat(arrivals.take("a")).isPresent();
        assertThat(defer("b", 0, 2 * SECOND)).isFalse();
    }

    @Test
    void shouldBoundTheWaitAndTheMemory() {
        assertThat(defer("a", 8 << 20, 0)).isTrue();
        assertThat(defer("b", 8 << 20, 0)).isFalse();
        assertThat(defer("c", 0, 10 * SECOND)).isTrue();

        assertThat(arrivals.due(10 * SECOND)).containsExactly("a");
    }
}
