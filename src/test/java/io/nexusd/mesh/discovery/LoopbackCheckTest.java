package io.nexusd.mesh.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LoopbackCheckTest {
    private static final MulticastInterface ETH = new MulticastInterface("eth0", 2, "10.0.0.1", false);
    private static final MulticastInterface WLAN = new MulticastInterface("wlan0", 3, "10.0.1.1", false);

    private final LoopbackCheck check = new LoopbackCheck();

    private void send(int times) {
        for (int i = 0; i < times; i++) {
            check.sent(List.of(ETH, WLAN));
        }
    }

    @Test
    void shouldRejoinWithGrowingWaitsWhenOneNetworkIsSilent() {
        send(LoopbackCheck.MISSED);
        check.received("10.0.0.1");
        assertThat(check.isRejoinDue()).as("the other network is silent").isTrue();
        send(LoopbackCheck.MISSED);
        assertThat(check.isRejoinDue()).isFalse();
        assertThat(check.isRejoinDue()).isTrue();
    }

    @Test
    void shouldNotRejoinWhileItsBeaconsReturn() {
        send(LoopbackCheck.MISSED);
        check.received("10.0.0.1");
        check.received("10.0.1.1");
        assertThat(check.isRejoinDue()).isFalse();
        send(LoopbackCheck.MISSED);
        check.received("192.168.0.1");
        assertThat(check.isSilent()).as("an unknown source address").isFalse();
    }
}
