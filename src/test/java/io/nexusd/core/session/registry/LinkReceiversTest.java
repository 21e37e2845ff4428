package io.nexusd.core.session.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.nexusd.core.flow.ProducerThrottle.OtherReceivers;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.queue.NoOutlet;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.Meters;
import io.nexusd.testkit.TestSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkReceiversTest {
    private static final long SECOND = 1_000_000_000L;

    private final LinkReceivers receivers = new LinkReceivers();
    private final Session slow = session("slow");
    private final Session other = session("other");

    @Test
    void shouldFindNoOtherReceiverOfALinkForOneSubscriber() {
        receivers.note(slow, 0);
        receivers.note(slow, SECOND);
        assertThat(receivers.besides(slow, SECOND)).isSameAs(OtherReceivers.NONE);
    }

    @Test
    void shouldRememberARareOtherReceiverForSomeTime() {
        receivers.note(other, 0);
        for (int second = 1; second <= 20; second++) {
            receivers.note(slow, second * SECOND);
            assertThat(receivers.besides(slow, second * SECOND).areIdle()).isEqualTo(second <= 10);
        }
        receivers.note(other, 21 * SECOND);
        assertThat(receivers.besides(slow, 21 * SECOND).areIdle()).isTrue();
        assertThat(receivers.besides(other, 21 * SECOND).areIdle()).isTrue();
    }

    private static Session session(String id) {
        return new Session(
                Caller.anonymous("127.0.0.1:1", true),
                id,
                new SubscribeOptions("", List.of("t"), "", 0, false, false),
                new TestSettings().build().delivery(),
                new Meters(new SimpleMeterRegistry()),
                NoOutlet.INSTANCE);
    }
}
