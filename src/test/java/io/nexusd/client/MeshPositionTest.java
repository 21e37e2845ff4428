package io.nexusd.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class MeshPositionTest {
    private final MeshPosition position = new MeshPosition();

    @Test
    void shouldKeepTheHighestUnsignedNumberSinceTheLastPosition() {
        position.moveTo("first");
        position.received(ReceivedMessages.live("a", "m1", Long.MIN_VALUE));
        position.received(ReceivedMessages.live("b", "m2", 7));
        assertThat(position.lastSequences()).isEqualTo(Map.of("node", Long.MIN_VALUE));
        position.moveTo("second");
        assertThat(position.token()).isEqualTo("second");
        assertThat(position.lastSequences()).isEmpty();
    }

    @Test
    void shouldNotAdvanceWithARetainedMessage() {
        position.moveTo("first");
        position.received(ReceivedMessages.of(ReceivedMessage.Kind.RETAINED, "a", "m1", 9));
        assertThat(position.lastSequences()).isEmpty();
    }
}
