package io.nexusd.core.session.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.bus.MessageCounts;
import io.nexusd.core.flow.BoundedQueue.Offered;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.telemetry.Meters;
import org.junit.jupiter.api.Test;

class DeliveryQueueTest {
    @Test
    void shouldCountAMessageThatIsDroppedForAWaitingOne() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        DeliveryQueue queue = new DeliveryQueue(
                10, 1_000, 0, new Meters(registry), new QueueMemory(), () -> true, (message, loss) -> false);

        assertThat(queue.offer(message(900), BackpressurePolicy.BLOCK, 1000, evicted -> {}, 0))
                .isEqualTo(Offered.QUEUED);
        assertThat(queue.offer(message(200), BackpressurePolicy.BLOCK, 1000, evicted -> {}, 0))
                .isEqualTo(Offered.BLOCKED);
        assertThat(queue.offer(message(200), BackpressurePolicy.BLOCK, 1000, null, 0))
                .isEqualTo(Offered.QUEUED);
        assertThat(queue.drain()).hasSize(2);

        assertThat(MessageCounts.of(registry, "dropped")).isEqualTo(1);
    }

    private static QueuedMessage message(int payloadBytes) {
        Envelope envelope = Envelopes.of("m", "t", "x".repeat(payloadBytes), 0, Envelope.NEVER);
        return new QueuedMessage(envelope, 1, Kind.LIVE, false, 0);
    }
}
