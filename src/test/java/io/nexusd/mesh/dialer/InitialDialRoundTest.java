package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Endpoint;
import java.util.List;
import org.junit.jupiter.api.Test;

class InitialDialRoundTest {
    private static final Endpoint FIRST = new Endpoint("10.0.0.1", 5671);
    private static final Endpoint SECOND = new Endpoint("10.0.0.2", 5671);

    private int finished;
    private final InitialDialRound round = new InitialDialRound(() -> finished++);

    @Test
    void shouldFinishOnceWhenEachEndpointWasTried() {
        round.expectEndpoints(List.of(FIRST, SECOND));
        round.tried(FIRST);
        assertThat(finished).isZero();
        round.tried(SECOND);
        round.finish();
        assertThat(finished).isOne();
    }

    @Test
    void shouldKeepNoEndpointsAfterItsEnd() {
        round.expectEndpoints(List.of(FIRST));
        round.finish();
        round.expectEndpoints(List.of(SECOND));
        assertThat(round.outstanding()).isZero();
    }
}
