package io.nexusd.mesh.dialer;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.codec.EncodedEnvelope;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HintedHandoffTest {
    private static final NodeId SUCCESSOR = new NodeId("successor");

    private final HintedHandoff handoff = new HintedHandoff();

    private static Outbox.Entry entry(String id, String topic) {
        Envelope envelope = new Envelope(id, topic, Bytes.EMPTY, "", 0, "n", false, "", 0, Map.of(), Envelope.NEVER);
        return new Outbox.Entry(envelope, EncodedEnvelope.EMPTY, true, List.of(), 0, 0);
    }

    private static List<String> ids(List<Outbox.Entry> entries) {
        return entries.stream().map(entry -> entry.envelope.messageId()).toList();
    }

    @Test
    void shouldReturnMessagesThatMatchTheInterestOfTheSuccessor() {
        handoff.keep(SUCCESSOR, List.of(entry("1", "a"), entry("2", "b"), entry("3", "a")), 100);
        assertThat(handoff.claim(SUCCESSOR, List.of("x/#"))).isEmpty();
        assertThat(ids(handoff.claim(SUCCESSOR, List.of("a")))).containsExactly("1", "3");
        assertThat(handoff.claim(new NodeId("other"), List.of("#"))).isEmpty();
        assertThat(handoff.size()).isEqualTo(1);
        assertThat(ids(handoff.claim(SUCCESSOR, List.of("+")))).containsExactly("2");
        assertThat(handoff.isEmpty()).isTrue();
    }

    @Test
    void shouldReturnUnclaimedMessagesWhenTheyExpire() {
        handoff.keep(SUCCESSOR, List.of(entry("1", "a")), 100);
        assertThat(handoff.takeExpired(99)).isEmpty();
        assertThat(ids(handoff.takeExpired(100))).containsExactly("1");
        assertThat(handoff.isEmpty()).isTrue();
    }

    @Test
    void shouldTakeBackTheMessagesOfARemovedSuccessor() {
        handoff.keep(SUCCESSOR, List.of(entry("1", "a")), 100);
        assertThat(ids(handoff.takeBack(SUCCESSOR))).containsExactly("1");
        assertThat(handoff.takeBack(SUCCESSOR)).isEmpty();
    }
}
