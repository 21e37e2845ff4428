package io.nexusd.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.model.Bytes;
import io.nexusd.model.Endpoint;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LatecomersTest {
    private static final long START_MS = 1000;
    private static final long UNTIL_NS = Latecomers.KEEP_NS;
    private static final NodeId OLDER = new NodeId("older");
    private static final NodeId OTHER = new NodeId("other");

    private final Latecomers replay = new Latecomers(START_MS, () -> true, 3, 1_000_000);

    @Test
    void shouldReplayMatchingPublishesOnceAndInOrder() {
        replay.onMember(identity(OLDER, START_MS - 1));
        publish("1", "a/b");
        publish("2", "x");
        publish("3", "a/c");
        assertThat(ids(replay.replayTo(OLDER, List.of("$share/g/a/#"), 1))).containsExactly("1", "3");
        assertThat(replay.replayTo(OLDER, List.of("$share/g/#"), 2)).isEmpty();
    }

    @Test
    void shouldReplayNothingToNodesThatStartedLaterOrDoNotStateTheirStart() {
        replay.onMember(identity(OLDER, START_MS + 1));
        replay.onMember(identity(OTHER, 0));
        publish("1", "a");
        assertThat(replay.replayTo(OLDER, List.of("$share/g/#"), 1)).isEmpty();
        assertThat(replay.replayTo(OTHER, List.of("$share/g/#"), 1)).isEmpty();
    }

    @Test
    void shouldReplayNothingToANodeThatReturns() {
        replay.onMember(identity(OLDER, 1));
        publish("1", "a");
        assertThat(replay.replayTo(OLDER, List.of(), 1)).isEmpty();
        publish("2", "a");
        replay.onMember(identity(OLDER, 1));
        assertThat(replay.replayTo(OLDER, List.of("$share/g/a"), 2)).isEmpty();
    }

    @Test
    void shouldReplayAMessageOfAGroupToOneNodeOnly() {
        replay.onMember(identity(OLDER, 1));
        replay.onMember(identity(OTHER, 1));
        publish("1", "a");
        replay.keep(envelope("2", "a", Envelope.NEVER), List.of(), List.of("$share/g/a"), 0);
        assertThat(replay.replayTo(OLDER, List.of("$share/g/a"), 1))
                .extracting(Forwarding::receivers)
                .containsExactly(List.of(new Receiver(OLDER, false, List.of("$share/g/a"), 0)));
        assertThat(replay.replayTo(OTHER, List.of("$share/g/a"), 1)).isEmpty();
    }

    @Test
    void shouldLeaveOutSentAndExpiredPublishes() {
        replay.onMember(identity(OLDER, 1));
        replay.keep(envelope("1", "a", Envelope.NEVER), List.of(new Receiver(OLDER, true, List.of(), 0)), List.of(), 0);
        replay.keep(envelope("2", "a", 5), List.of(), List.of(), 0);
        publish("3", "a");
        assertThat(ids(replay.replayTo(OLDER, List.of("$share/g/a"), 6))).containsExactly("3");
    }

    @Test
    void shouldKeepTheNewestPublishesWithinTheLimitUntilTheEnd() {
        replay.start(0);
        replay.start(7);
        replay.onMember(identity(OLDER, 1));
        replay.onMember(identity(OTHER, 1));
        for (int i = 0; i < 5; i++) {
            publish(Integer.toString(i), "a");
        }
        assertThat(ids(replay.replayTo(OLDER, List.of("$share/g/a"), UNTIL_NS - 1)))
                .containsExactly("2", "3", "4");
        assertThat(replay.replayTo(OTHER, List.of("$share/g/a"), UNTIL_NS)).isEmpty();
    }

    private void publish(String id, String topic) {
        replay.keep(envelope(id, topic, Envelope.NEVER), List.of(), List.of(), 0);
    }

    private static List<String> ids(List<Forwarding> forwardings) {
        return forwardings.stream()
                .map(forwarding -> forwarding.envelope().messageId())
                .toList();
    }

    private static NodeIdentity identity(NodeId id, long startedAtMs) {
        return new NodeIdentity(id, "c", id.value(), new Endpoint("h", 1), 0, 2, "", startedAtMs);
    }

    private static Envelope envelope(String id, String topic, long expiresNs) {
        return new Envelope(id, topic, Bytes.EMPTY, "", 0, "n", false, "", 0, Map.of(), expiresNs);
    }
}
