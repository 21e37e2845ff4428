package io.nexusd.frontend.admin.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.proto.views.Ledger;
import org.junit.jupiter.api.Test;

class LedgersTest {
    @Test
    void shouldBeBalancedIfEveryTargetHasAnOutcome() {
        assertThat(Ledgers.judged(ledger(10, 8, 2), ledger(10, 8, 2)).getState())
                .isEqualTo("balanced");
    }

    @Test
    void shouldTolerateAsManyMessagesAsHaveMoved() {
        assertThat(Ledgers.judged(ledger(110, 100, 5), ledger(10, 8, 2)).getState())
                .isEqualTo("moving");
    }

    @Test
    void shouldReportMessagesThatAreMissingWhileNothingMoves() {
        assertThat(Ledgers.judged(ledger(10, 8, 1), ledger(10, 8, 1)).getState())
                .isEqualTo("unbalanced");
    }

    private static Ledger ledger(long targets, long delivered, long queued) {
        return Ledger.newBuilder()
                .setTargets(targets)
                .putDelivered("local", delivered)
                .putQueued("subscribers", queued)
                .build();
    }
}
