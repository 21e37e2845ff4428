package io.nexusd.bridge.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bridge.route.RouteStatus.Phase;
import org.junit.jupiter.api.Test;

class RouteHealthTest {
    @Test
    void shouldStayClosedWhenPendingWorkEnds() {
        RouteHealth health = new RouteHealth("out");
        health.closed();

        health.blocked("the client was closed");
        health.interrupted("the connection was closed");
        health.running();

        assertThat(health.state().phase()).isEqualTo(Phase.CLOSED);
    }
}
