package io.nexusd.frontend.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetainedOrderTest {
    private static final long SECOND = 1_000_000_000L;

    private final RetainedOrder order = new RetainedOrder(64 * 1024);

    private void send(String subscriber, long timestampMs, String source, String payload) {
        order.onSent(
                subscriber,
                new Envelope(
                        "id", "t", Bytes.utf8(payload), "", timestampMs, source, true, "", 0, Map.of(), Envelope.NEVER),
                0);
    }

    @Test
    void shouldStayWithinItsMemory() {
        for (int i = 0; i < 1000; i++) {
            send("subscriber " + i, 1, "a", "online");
        }
        assertThat(order.bytes()).isEqualTo(64 * 1024);

        order.clear();
        assertThat(order.bytes()).isZero();
    }

    @Test
    void shouldCorrectOnlyASubscriberThatEndsWithAnOlderMessage() {
        send("disturbed", 2, "b", "online");
        send("disturbed", 2, "a", "offline");
        send("behind", 1, "a", "offline");
        send("repeated", 2, "b", "online");
        send("repeated", 1, "a", "offline");
        send("repeated", 2, "b", "online");
        send("cleared", 2, "b", "");
        send("cleared", 1, "a", "offline");

        assertThat(order.takeDue(0)).isEmpty();
        assertThat(order.takeDue(SECOND))
                .containsExactly(
                        new RetainedOrder.Correction("disturbed", "t", false),
                        new RetainedOrder.Correction("cleared", "t", true));
        assertThat(order.takeDue(2 * SECOND)).isEmpty();
    }
}
