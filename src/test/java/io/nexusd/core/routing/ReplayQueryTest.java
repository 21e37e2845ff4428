package io.nexusd.core.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Interests.Replay;
import io.nexusd.bus.Interests.Replayed;
import io.nexusd.bus.Interests.TopicReplay;
import io.nexusd.core.store.History;
import io.nexusd.core.store.Store;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplayQueryTest {
    private static final int KEPT = 3;

    private final History history = new History(new Store("self"), KEPT, 1_000_000);
    private final ReplayQuery replays = new ReplayQuery(history, filters -> List.of());

    @Test
    void shouldReplayFromTheNumbersOfTheApplication() {
        record("a", 5);
        Replayed replayed = replays.of(replay(List.of("a"), Map.of("a", 3L), Map.of(), ""), Long.MAX_VALUE, 0);
        assertThat(replayed.exact()).isTrue();
        assertThat(sequences(replayed)).containsExactly(4L, 5L);
    }

    @Test
    void shouldReplayEverythingAndBeInexactForAnUnknownNumber() {
        record("a", 5);
        Replayed replayed = replays.of(replay(List.of("a"), Map.of("a", 1000L), Map.of(), ""), Long.MAX_VALUE, 0);
        assertThat(replayed.exact()).isFalse();
        assertThat(sequences(replayed)).containsExactly(3L, 4L, 5L);
    }

    @Test
    void shouldReplayFromTheLastMessage() {
        record("a", 5);
        Replayed replayed = replays.of(replay(List.of("+"), Map.of(), Map.of("a", 5L), "a4"), Long.MAX_VALUE, 0);
        assertThat(replayed.exact()).isTrue();
        assertThat(sequences(replayed)).containsExactly(5L);
    }

    @Test
    void shouldReplayEverythingWhenTheLastMessageIsNoLongerKept() {
        record("a", 5);
        record("other", 1);
        // All messages were written to the stream, but the application states that it has received only the first.
        Replayed replayed = replays.of(replay(List.of("a"), Map.of(), Map.of(), "a1"), Long.MAX_VALUE, 0);
        assertThat(replayed.exact()).isFalse();
        assertThat(sequences(replayed)).containsExactly(3L, 4L, 5L);
    }

    @Test
    void shouldBeExactByNumbersWhateverTheLastMessage() {
        record("a", 5);
        Replayed replayed = replays.of(replay(List.of("a"), Map.of("a", 4L), Map.of(), "unknown"), Long.MAX_VALUE, 0);
        assertThat(replayed.exact()).isTrue();
        assertThat(sequences(replayed)).containsExactly(5L);
    }

    @Test
    void shouldReplayFromTheWrittenNumbersByDefault() {
        record("a", 5);
        Replayed replayed = replays.of(replay(List.of("a"), Map.of(), Map.of("a", 4L), ""), Long.MAX_VALUE, 0);
        assertThat(replayed.exact()).isTrue();
        assertThat(sequences(replayed)).containsExactly(5L);
    }

    @Test
    void shouldReplayTopicsWithoutAPositionFromAMessageOn() {
        record("a", 5);
        record("b", 2);
        Replay request = replay(List.of("+"), Map.of(), Map.of("a", 4L), "");
        Replayed replayed = replays.of(request.withMissedAfter("a3"), Long.MAX_VALUE, 0);
        assertThat(replayed.exact()).isTrue();
        assertThat(sequences(replayed)).containsExactlyInAnyOrder(5L, 1L, 2L);

        Replayed unknown = replays.of(request.withMissedAfter("a1"), Long.MAX_VALUE, 0);
        assertThat(unknown.exact()).as("the message has left the history").isFalse();
        assertThat(sequences(unknown)).containsExactly(5L);
    }

    private void record(String topic, int count) {
        for (int i = 1; i <= count; i++) {
            history.record(
                    new Envelope(topic + i, topic, Bytes.EMPTY, "", 0, "n", false, "", 0, Map.of(), Envelope.NEVER));
        }
    }

    private static Replay replay(
            List<String> filters, Map<String, Long> after, Map<String, Long> writtenUpTo, String messageId) {
        return new Replay(filters, after, writtenUpTo, messageId, "", true, false);
    }

    private static List<Long> sequences(Replayed replayed) {
        return replayed.topics().stream()
                .map(TopicReplay::messages)
                .flatMap(List::stream)
                .map(numbered -> numbered.sequence())
                .toList();
    }
}
